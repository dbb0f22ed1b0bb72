package regionactions

import (
	"context"
	"fmt"
	"strconv"
	"strings"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/internal/pure/money"
	"meridian/internal/pure/region/local"
)

// Route lists the actions, and Page shows them.
const (
	Route = "/v1/region-actions"
	Page  = "/console/region-actions"
)

// ToReview is the condition of List for the actions that wait for a reviewer. What customers and rules do while a
// region is connected is routine.
const ToReview = `reviewed_at IS NULL AND (offline OR actor = 'staff' OR conflict <> '')`

// RegionAction is something that a region did on its own authority.
type RegionAction struct {
	ID      string    `json:"id"`
	Region  string    `json:"region"`
	Node    string    `json:"node,omitempty"`
	At      time.Time `doc:"By the region's time." json:"at"`
	Kind    string    `doc:"Such as emergency_credit, voucher, nas_added, nas_changed, password_reset, binding_reset or bar_lifted." json:"kind"`
	By      string    `doc:"staff, customer, centre or region." json:"by"`
	User    string    `doc:"The staff login." json:"user,omitempty"`
	Reason  string    `json:"reason,omitempty" needs:"personal:read"`
	Offline bool      `doc:"The region was not connected to the centre." json:"offline"`
	Late    bool      `doc:"It was found on a disk of a lost region." json:"late,omitempty"`

	Customer     string          `json:"customer,omitempty"`
	Account      string          `json:"account,omitempty"`
	Subscription string          `json:"subscription,omitempty"`
	Login        string          `json:"login,omitempty" needs:"personal:read"`
	Target       string          `doc:"A NAS, a voucher's serial number, or the order that ended a lift." json:"target,omitempty"`
	Amount       string          `json:"amount,omitempty" needs:"money:read"`
	Currency     money.Currency  `json:"currency,omitempty" needs:"money:read"`
	Until        *time.Time      `json:"until,omitempty"`
	Changes      []RepairedValue `doc:"Of a NAS." json:"changes,omitempty" needs:"network:read"`
	MAC          string          `doc:"The address that a subscription was bound to by the repair." json:"mac,omitempty" needs:"personal:read"`

	Booked     bool       `json:"booked"`
	Conflict   string     `doc:"What the centre could not accept, such as repair_changed or voucher_spent." json:"conflict,omitempty"`
	ReviewedBy string     `json:"reviewed_by,omitempty"`
	ReviewedAt *time.Time `json:"reviewed_at,omitempty"`
}

// RepairedValue is one change of a NAS. That of the secret has no values.
type RepairedValue struct {
	Field  string `enum:"address,vendor,coa,secret" json:"field"`
	Before string `json:"before,omitempty"`
	After  string `json:"after,omitempty"`
}

type actionFilter struct {
	api.Page
	Show   string `doc:"The default is open: not reviewed, and done offline, by staff or with a conflict." enum:"open,conflicts,reviewed,all" json:"-" query:"show"`
	Region string `json:"-" query:"region"`
	Kind   string `json:"-" query:"kind"`
	User   string `doc:"A staff login." json:"-" query:"user"`
	Sort   string `doc:"The default is the newest first." enum:"at,-at" json:"-" query:"sort"`
}

// ActionReview marks actions as reviewed.
type ActionReview struct {
	IDs []string `json:"ids" maxItems:"200" minItems:"1" nullable:"false"`
}

// ReviewedActions counts the actions that were not reviewed before.
type ReviewedActions struct {
	Reviewed int64 `json:"reviewed"`
}

func (s *Service) routes() {
	const tag = "Revenue assurance"
	api.Get(s.env.API, api.Op{Path: Route, ID: "list-region-actions", Summary: "List what the regions did without the centre", Tag: tag,
		Permission: access.AssuranceManage, Or: []access.Permission{access.NetworkRead}, Scope: api.Filtered, Refs: api.Refs{"region": api.RegionRef}}, s.list)
	api.Post(s.env.API, api.Op{Path: Route + "/review", ID: "review-region-actions", Summary: "Mark actions of the regions as reviewed", Tag: tag,
		Description: "Nobody can review their own actions.", Permission: access.AssuranceManage, Scope: api.Filtered}, s.review)
}

// Name is the action's id in the API.
func (a *Action) Name() string { return fmt.Sprintf("%s/%d/%d", a.Region, a.Epoch, a.Seq) }

func (s *Service) list(ctx context.Context, c *api.Call, in actionFilter) (none api.List[RegionAction], _ error) {
	var where db.Where
	switch in.Show {
	case "all":
	case "conflicts":
		where.And(`conflict <> ''`)
	case "reviewed":
		where.And(`reviewed_at IS NOT NULL`)
	default:
		where.And(ToReview)
	}
	where.Filter(`region = ANY(?::TEXT[])`, c.User.Regions)
	where.Filter(`region = ?`, in.Region)
	where.Filter(`kind = ?`, in.Kind)
	where.Filter(`user_login = ?`, in.User)
	after, order := `(at, region, epoch, seq) < (?, ?, ?, ?)`, ` ORDER BY at DESC, region DESC, epoch DESC, seq DESC LIMIT `
	if in.Sort == "at" {
		after, order = `(at, region, epoch, seq) > (?, ?, ?, ?)`, ` ORDER BY at, region, epoch, seq LIMIT `
	}
	if err := where.After(in.After, after, new(time.Time), new(string), new(int64), new(int64)); err != nil {
		return none, err
	}
	limit := where.Arg(in.Limit + 1)
	rows, err := store.Read(ctx, s.env.Reports, "regionactions.list", func(ctx context.Context, tx store.Tx) ([]Action, error) {
		return List(ctx, tx, where.SQL()+order+limit, where.Args...)
	})
	if err != nil {
		return none, err
	}
	page := api.ListOf(rows, in.Limit, func(a Action) string { return db.Cursor(a.At, a.Region, a.Epoch, a.Seq) })
	items := db.Column(page.Items, view)
	return store.Read(ctx, s.env.DB, "regionactions.names", func(ctx context.Context, tx store.Tx) (api.List[RegionAction], error) {
		return api.List[RegionAction]{Items: items, Next: page.Next}, s.name(ctx, tx, items)
	})
}

// view leaves Data out, which may hold a code or a sealed secret.
func view(a Action) RegionAction {
	out := RegionAction{ID: a.Name(), Region: a.Region, Node: a.Node, At: a.At.UTC(), Kind: string(a.Kind), By: string(a.Actor), User: a.UserLogin,
		Reason: a.Reason, Offline: a.Offline, Late: a.Late, Account: a.Account, Subscription: a.Subscription, Target: a.Target,
		Booked: a.Booked, Conflict: a.Conflict, ReviewedBy: a.ReviewedBy, ReviewedAt: a.ReviewedAt}
	if a.Amount != 0 {
		out.Amount, out.Currency = a.Amount.String(), a.Currency
	}
	if a.EndsAt > 0 && a.EndsAt < lastMicro/1e6 {
		out.Until = new(time.Unix(a.EndsAt, 0).UTC())
	}
	if a.Kind != local.NASAdded && a.Kind != local.NASChanged && a.Kind != local.BindingReset {
		return out
	}
	r, _ := local.ReadRepair(a.Data) // an unreadable one has a conflict
	for _, v := range []RepairedValue{
		{"address", r.Before.Address, r.After.Address}, {"vendor", r.Before.Vendor, r.After.Vendor},
		{"coa", r.Before.CoA, r.After.CoA},
	} {
		if v.After != "" {
			out.Changes = append(out.Changes, v)
		}
	}
	if out.MAC = r.After.MAC; len(r.After.Secret) > 0 {
		out.Changes = append(out.Changes, RepairedValue{Field: "secret"})
	}
	return out
}

// name adds the logins and the customers.
func (s *Service) name(ctx context.Context, tx store.Tx, items []RegionAction) error {
	rows := s.env.Core.Accounts.Stores(tx)
	subscriptions, err := rows.Subscriptions(ctx, db.Column(items, func(a RegionAction) string { return a.Subscription }))
	if err != nil {
		return fmt.Errorf("read the subscriptions of actions: %w", err)
	}
	accounts, err := rows.Accounts(ctx, db.Column(items, func(a RegionAction) string { return a.Account }))
	if err != nil {
		return fmt.Errorf("read the accounts of actions: %w", err)
	}
	logins, customers := map[string]string{}, map[string]string{}
	for i := range subscriptions {
		logins[subscriptions[i].ID] = subscriptions[i].Login
	}
	for _, a := range accounts {
		customers[a.ID] = a.Customer
	}
	for i := range items {
		items[i].Login, items[i].Customer = logins[items[i].Subscription], customers[items[i].Account]
	}
	return nil
}

func (s *Service) review(ctx context.Context, tx store.Tx, c *api.Call, in ActionReview) (out ReviewedActions, _ error) {
	for _, id := range in.IDs {
		a, err := load(ctx, tx, c.User, id)
		switch {
		case err != nil:
			return out, err
		case a.ReviewedAt != nil:
			continue
		case a.UserLogin == c.User.Login:
			return out, fault.New(fault.Conflict, "ids", id, "this action is your own", "ask a colleague to review it")
		case !a.Booked:
			return out, fault.New(fault.Conflict, "ids", id, "the centre has not booked this action yet", "try again in a moment")
		}
		c.Object = "region/" + a.Region
		if _, err := db.Exec(ctx, tx, "mark an action as reviewed", `UPDATE region_actions SET reviewed_by = $4, reviewed_at = $5
			WHERE region = $1 AND epoch = $2 AND seq = $3`, a.Region, a.Epoch, a.Seq, c.User.Login, s.env.Now()); err != nil {
			return out, err
		}
		out.Reviewed++
	}
	return out, nil
}

// load reads the action with a Name.
func load(ctx context.Context, tx store.Tx, user access.Principal, id string) (*Action, error) {
	region, rest, _ := strings.Cut(id, "/")
	first, second, _ := strings.Cut(rest, "/")
	epoch, _ := strconv.ParseInt(first, 10, 64) // no action has the number 0
	seq, _ := strconv.ParseInt(second, 10, 64)
	if !user.InRegion(region) {
		return nil, fault.New(fault.Forbidden, "ids", id, "the action is outside your regions", "ask a colleague of that region")
	}
	found, err := List(ctx, tx, `region = $1 AND epoch = $2 AND seq = $3`, region, epoch, seq)
	switch {
	case err != nil:
		return nil, err
	case len(found) == 0:
		return nil, fault.Missing("ids", id, "the action", "choose one from the list of actions")
	}
	return &found[0], nil
}
