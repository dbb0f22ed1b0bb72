// Package emergency sets the limits of the credit that a cut-off region may give, and books what it gave.
// See docs/network/outage-help.md.
package emergency

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"strings"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/office/billing/postpaid"
	"meridian/central/office/kit/feature"
	"meridian/central/office/kit/loop"
	"meridian/central/office/kit/readtx"
	"meridian/central/office/platform/regionactions"
	"meridian/central/office/platform/regionsettings"
	"meridian/internal/pure/money"
	"meridian/internal/pure/region/local"
	"meridian/internal/pure/tariff"
)

const (
	route       = "/v1/emergency-credit"
	defaultDays = 3
	day         = 86400
	// overLimit is the conflict of a credit beyond the limits that are in force when it is booked.
	overLimit = "over_limit"
)

// EmergencyLimits say how much a region may lend in any 30 days.
type EmergencyLimits struct { //nolint:revive // the name is public in the API's schema
	Region     string         `doc:"Empty for every region that has no limits of its own." json:"region,omitempty"`
	Currency   money.Currency `doc:"Accounts in another currency get no credit. The default is the installation's." json:"currency,omitempty"`
	PerAccount string         `doc:"The most for one account. Zero turns emergency credit off." json:"per_account"`
	PerStaff   string         `doc:"The most that one staff user gives." json:"per_staff"`
	PerRegion  string         `doc:"The most that a region gives in all." json:"per_region"`
	Days       int64          `doc:"After so many days the unused part is withdrawn. The default is 3." json:"days,omitempty" maximum:"30" minimum:"1"`
	Customers  bool           `doc:"Customers may take it themselves, on a node's page." json:"customers,omitempty"`
}

type service struct {
	*feature.Env
	wake loop.Signal
}

// Register adds the routes and the page.
func Register(env *feature.Env, actions *regionactions.Service) {
	s := service{env, loop.NewSignal()}
	const tag = "Credit and adjustments"
	readtx.Get(env, api.Op{Path: route, ID: "list-emergency-credit-limits", Summary: "List the limits of emergency credit", Tag: tag,
		Permission: access.MoneyRead, Scope: api.National}, s.list)
	api.Post(env.API, api.Op{Path: route, ID: "set-emergency-credit-limits", Summary: "Set the limits of emergency credit", Tag: tag,
		Description: "A region that is cut off keeps the limits that it has.", Permission: access.BillingConfigure,
		And: []access.Permission{access.MoneyRead}, Scope: api.National, MayWait: true}, s.set)
	actions.Book(local.EmergencyCredit, s.book)
	loop.Start(env, loop.Loop{Name: "tell the regions who gets no emergency credit", RealTime: true, Every: 10 * time.Minute, Wake: s.wake, Step: s.sendDenied})
	registerPages(env.Console)
}

func limitsRef(region string) regionsettings.Ref {
	return regionsettings.Ref{Kind: local.CreditSetting, Region: region, Key: local.CreditKey}
}

func public(region string, l *local.CreditLimits) EmergencyLimits {
	return EmergencyLimits{Region: region, Currency: l.Currency, PerAccount: money.Amount(l.Account).String(), PerStaff: money.Amount(l.Staff).String(),
		PerRegion: money.Amount(l.Region).String(), Days: l.Seconds / day, Customers: l.Customers}
}

func (service) list(ctx context.Context, tx store.Tx, _ *api.Call, _ struct{}) (api.List[EmergencyLimits], error) {
	items, err := regionsettings.List[local.CreditLimits](ctx, tx, local.CreditSetting)
	out := api.List[EmergencyLimits]{Items: []EmergencyLimits{}}
	for i := range items {
		out.Items = append(out.Items, public(items[i].Region, &items[i].Value))
	}
	return out, err
}

func (s service) set(ctx context.Context, tx store.Tx, c *api.Call, in EmergencyLimits) (EmergencyLimits, error) {
	l := local.CreditLimits{Currency: cmp.Or(in.Currency, s.Installation.Currency), Seconds: cmp.Or(in.Days, defaultDays) * day, Customers: in.Customers}
	if l.Currency.Validate() != nil {
		return in, fault.Bad("currency", string(l.Currency), "the currency is not valid", "give a code such as EUR")
	}
	var problems fault.Collector
	parse := func(field, text string) int64 {
		value, err := money.Parse(strings.TrimSpace(text))
		problems.Need(err == nil && value >= 0 && value <= tariff.MaxPrice && value%l.Currency.MinorUnit() == 0, field,
			text, "this is not a valid limit", "write a number such as 25.00")
		return int64(value)
	}
	l.Account, l.Staff, l.Region = parse("per_account", in.PerAccount), parse("per_staff", in.PerStaff), parse("per_region", in.PerRegion)
	if err := problems.Err(); err != nil {
		return in, err
	}
	if l.Region < l.Account {
		return in, fault.Bad("per_region", in.PerRegion, "the region's limit is below that of one account", "raise it, or lower the account's")
	}
	old, err := regionsettings.Get[local.CreditLimits](ctx, tx, limitsRef(in.Region))
	if err != nil {
		return in, err
	}
	if l.Account > 0 && (old == nil || old.Currency != l.Currency || l.Account > old.Account || l.Staff > old.Staff || l.Region > old.Region) {
		api.Count(ctx, api.Value{Limit: access.PaymentsTake, Object: "emergency-credit", Amount: money.Amount(l.Region), Currency: l.Currency})
	}
	tx.AfterCommit(s.wake.Poke)
	c.Object = "emergency-credit/" + in.Region
	return public(in.Region, &l), regionsettings.Put(ctx, s.Env, tx, limitsRef(in.Region), l)
}

// maxDenied accounts fit into one row of the feed.
const maxDenied = 20_000

// sendDenied keeps the regions' list of the accounts whose credit class allows no credit.
func (s service) sendDenied(ctx context.Context) error {
	denied, err := store.Read(ctx, s.Reports, "emergency.denied", func(ctx context.Context, tx store.Tx) ([]string, error) {
		if limits, err := regionsettings.List[local.CreditLimits](ctx, tx, local.CreditSetting); err != nil || len(limits) == 0 {
			return nil, err
		}
		return postpaid.DeniedCredit(ctx, tx, s.Env, maxDenied)
	})
	if err != nil {
		return err
	}
	return s.DB.Do(ctx, "emergency.deny", func(ctx context.Context, tx store.Tx) error {
		ref := regionsettings.Ref{Kind: local.DeniedSetting, Key: local.CreditKey}
		sent, err := regionsettings.Get[[]string](ctx, tx, ref)
		if err != nil || slices.Equal(*cmp.Or(sent, new([]string)), denied) {
			return err
		}
		return regionsettings.Put(ctx, s.Env, tx, ref, denied)
	})
}

// book sends a credit back to its region, so that a new epoch counts it, and checks it against the limits. The entry
// that follows the action has booked the loan.
func (s service) book(ctx context.Context, tx store.Tx, a *regionactions.Action) (conflict string, _ error) {
	if a.Amount > tariff.MaxPrice {
		return overLimit, nil
	}
	lent, err := regionactions.CreditsBefore(ctx, tx, a)
	if err != nil {
		return "", err
	}
	limits, err := regionsettings.Get[local.CreditLimits](ctx, tx, limitsRef(a.Region))
	if err == nil && limits == nil {
		limits, err = regionsettings.Get[local.CreditLimits](ctx, tx, limitsRef(""))
	}
	if err != nil {
		return "", err
	}
	left, _ := cmp.Or(limits, &local.CreditLimits{}).
		Left(local.Lent{Account: lent.Account, Staff: lent.Staff, Region: lent.Region, Count: lent.Count},
			a.Actor == local.Staff)
	if a.Amount > left {
		conflict = overLimit
	}
	slot := regionsettings.Ref{Kind: local.GivenSetting, Region: a.Region, Key: strconv.FormatInt(lent.Ever%local.MaxCredits, 10)}
	return conflict, regionsettings.Put(ctx, s.Env, tx, slot,
		local.Given{ID: a.ID, Account: a.Account, User: a.UserID, Amount: int64(a.Amount), At: a.At.Unix()})
}
