package changes

import (
	"cmp"
	"context"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/core/accounts"
	"meridian/central/core/orders"
	"meridian/central/core/regions"
	"meridian/central/database/db"
	"meridian/central/office/customers/care"
	"meridian/central/office/customers/offerings/minterm"
	"meridian/central/office/customers/timeline"
	"meridian/central/office/network/loginrules"
	"meridian/central/office/sales/equipment"
	"meridian/central/office/sales/termination"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/money"
	"meridian/internal/pure/region/loginrule"
	"meridian/internal/setting/reply"
	"meridian/internal/web"
)

// handOver gives a service to another customer. It is only for a ChangeRequest: it becomes a termination and a
// connection with the same login, in one transaction.
const handOver Process = "handover"

// handover is such a request after the checks that write nothing.
type handover struct {
	sub       accounts.Subscription
	old, next *record
	paidUntil time.Time // by the old holder
	rented    []equipment.Rental
	term      *Term    // that passes to the new holder
	passed    []string // the types of identifiers that pass to the new holder
}

func (in *ChangeRequest) keptTypes() []string {
	return strings.Fields(strings.ReplaceAll(in.KeepIdentifiers, ",", " "))
}

func (in *ChangeRequest) checkHandover() error {
	var faults fault.Collector
	require(&faults, "customer", in.Customer != "")
	for _, f := range [][2]string{{"offering", in.Offering}, {"date", in.Date}, {"region", in.Region}, {"login", in.Login},
		{"promo_code", in.PromoCode}, {"part", in.Part}} {
		faults.Need(f[1] == "", f[0], "", "this process does not take the field", "omit the field")
	}
	personal := []string{loginrule.MAC, loginrule.IMSI, loginrule.MSISDN, loginrule.Alias}
	for _, kind := range in.keptTypes() {
		faults.Need(slices.Contains(personal, kind), "keep_identifiers", kind,
			"not a type of personal identifier", "use mac, imsi, msisdn or alias")
	}
	return faults.Err()
}

func (s *service) planHandover(
	ctx context.Context, tx store.Tx, user access.Principal, in *ChangeRequest,
) (*handover, error) {
	if err := in.checkHandover(); err != nil {
		return nil, err
	}
	leaving := ChangeRequest{Process: Termination, Subscription: in.Subscription, Reason: cmp.Or(in.Reason, "moving"),
		Note: in.Note}
	d, err := s.draft(ctx, tx, user, &leaving)
	if err != nil {
		return nil, err
	}
	ofLine := []string{loginrule.Circuit, loginrule.Remote, loginrule.Port}
	h := &handover{old: d.record, passed: append(ofLine, in.keptTypes()...)}
	if h.sub, err = s.liveService(ctx, tx, h.old); err != nil {
		return nil, err
	}
	if h.next, err = s.newOrder(ctx, tx, NewConnection, in.Customer, ""); err != nil {
		return nil, err
	}
	o := h.next
	o.Steps, o.Step, h.old.Step, o.takenOver = []Step{Activation}, Activation, Activation, h
	o.Region, o.Offering, o.Login, o.IPAddress = h.sub.Home, h.sub.Offering, h.sub.Login, h.sub.Address
	o.Account, o.Password = in.Account, in.Password
	if err := s.mayHandOver(ctx, tx, user, h); err != nil {
		return nil, err
	}
	if h.paidUntil, err = s.paidDays(ctx, tx, &h.sub); err != nil {
		return nil, err
	}
	if h.rented, err = equipment.Rented(ctx, tx, []string{h.sub.ID}); err != nil {
		return nil, err
	}
	if in.TakeOverTerm {
		if err := s.takeOverTerm(ctx, tx, h); err != nil || h.term != nil {
			return h, err
		}
	}
	return h, s.offerTerm(ctx, tx, o, "")
}

// mayHandOver asks the region too. Otherwise the old holder would be charged, and their password work, until it is back.
func (s *service) mayHandOver(ctx context.Context, tx store.Tx, user access.Principal, h *handover) error {
	open, err := s.DB.Orders(tx).OpenOf(ctx, []string{h.sub.ID})
	switch {
	case err != nil:
		return err
	case h.next.Customer == h.old.Customer:
		return fault.Bad("customer", h.next.Customer, "this customer already has the service", "choose the new holder")
	case h.sub.MovingTo != "" || slices.ContainsFunc(open, func(c orders.Order) bool {
		return c.Action == feed.ActionChange
	}):
		return errHeld(heldSubscription)
	case !ownedBy(h.old.rule().Owner, user) || !ownedBy(h.next.rule().Owner, user):
		return fault.New(fault.Forbidden, "", "", "this step belongs to another role", "ask a colleague with that role")
	}
	if _, err := s.customer(ctx, tx, h.next); err != nil {
		return err
	}
	if err := s.check(ctx, tx, h.next.candidate(asked)); err != nil {
		return err
	}
	limited, cancel := context.WithTimeout(ctx, regions.AskTimeout)
	defer cancel()
	if body, err := s.Core.Regions.Ask(limited, h.sub.Home, feed.QueryLive, h.sub.ID); err != nil || len(body) == 0 {
		return conflict("the service's region does not respond", "hand the service over when the region is back")
	}
	return nil
}

// paidDays returns until when the old holder pays in any case, so that no day is charged twice.
func (s *service) paidDays(ctx context.Context, tx store.Tx, sub *accounts.Subscription) (time.Time, error) {
	x, err := care.Position(ctx, tx, s.Env, sub)
	if err != nil {
		return time.Time{}, err
	}
	until, err := timeline.HandoverDate(ctx, tx, s.Env, sub.ID, &x)
	return s.ifAhead(until), err
}

// takeOverTerm gives the new order the running term that ends last, if there is one.
func (s *service) takeOverTerm(ctx context.Context, tx store.Tx, h *handover) error {
	terms, err := Terms(ctx, tx, h.old.Customer, h.sub.ID, s.Now())
	if err != nil || len(terms) == 0 {
		return err
	}
	id, err := db.Value[string](ctx, tx, "find a term's order", `SELECT max(id) FROM sales_orders
		WHERE customer = $1 AND subscription = $2 AND term_ends_at = $3`, h.old.Customer, h.sub.ID, terms[0].EndsAt)
	if err != nil {
		return err
	}
	signed, err := s.load(ctx, tx, access.Principal{}, id)
	if err != nil {
		return err
	}
	o := h.next
	h.term, o.Offered, o.FeePassed = &terms[0], true, true
	o.TermMonths, o.TermFrom = signed.TermMonths, cmp.Or(signed.TermFrom, *signed.ActivatedAt)
	o.TermUntil = signed.TermUntil
	if h.term.ExitFee != "" || !h.term.WaivedUntil.IsZero() {
		o.ExitFee, o.Declining = cmp.Or(signed.ExitFee, h.term.ExitFee), signed.Declining
	}
	return nil
}

func (s *service) previewHandover(ctx context.Context, c *api.Call, in *ChangeRequest) (out Preview, _ error) {
	h, err := store.Read(ctx, s.DB, "sales.handover", func(ctx context.Context, tx store.Tx) (*handover, error) {
		return s.planHandover(ctx, tx, c.User, in)
	})
	if err != nil {
		return out, err
	}
	o := h.next
	out = Preview{Term: h.term, PaidUntil: h.paidUntil, Termination: &termination.Preview{}, Cost: &care.Preview{}}
	if h.term != nil {
		*out.Termination, err = s.Termination.QuoteWithoutFee(ctx, c, h.sub.ID)
	} else {
		out.NewTerm = minterm.MinimumTerm{Months: o.TermMonths, ExitFee: o.ExitFee, Declining: o.Declining}
		*out.Termination, err = s.Termination.Quote(ctx, c, []string{h.sub.ID}, time.Time{})
	}
	if err != nil {
		return out, err
	}
	if out.Card, err = s.cardOfEnd(ctx, h.sub.ID, time.Time{}, out.Termination); err != nil {
		return out, err
	}
	target := web.URL(web.Path("/v1/customers", o.Customer, "service-preview"), "offering", o.Offering, "account", o.Account,
		"region", o.Region, "deposit", equipment.Deposits(h.rented).String(), "continues", "true", "paid_until",
		timeText(h.paidUntil), "barred", strconv.FormatBool(h.sub.Barred), "card", "true")
	_, err = s.API.Do(ctx, c.User, api.Local{Method: http.MethodGet, Target: target, From: c.From}, out.Cost)
	return out, err
}

func (s *service) handOver(ctx context.Context, tx store.Tx, c *api.Call, in *ChangeRequest) (Change, error) {
	h, err := s.planHandover(ctx, tx, c.User, in)
	if err != nil {
		return Change{}, err
	}
	o := h.next
	plan, err := s.Core.Catalog.Latest(ctx, tx, "offering", o.Offering)
	if err != nil {
		return Change{}, err
	}
	if o.Account, err = s.accountFor(ctx, tx, o, in.Account, plan.Currency); err != nil {
		return Change{}, err
	}
	if err := s.endHolding(ctx, tx, h, plan.Currency); err != nil {
		return Change{}, err
	}
	if err := s.sendDraft(ctx, tx, o); err != nil {
		return Change{}, err
	}
	c.Object = "subscription/" + h.sub.ID
	out := Change{Subscription: o.Subscription, Account: o.Account, Termination: h.old.Termination, Contract: o.Contract}
	return out, s.passLine(ctx, tx, h)
}

// endHolding ends the old subscription, and frees its login, fixed address and equipment for the new one.
func (s *service) endHolding(ctx context.Context, tx store.Tx, h *handover, currency money.Currency) error {
	o := h.next
	if err := s.vacate(ctx, tx, &h.sub, o.ID); err != nil {
		return err
	}
	items := equipment.Reservation{Order: o.ID, Customer: o.Customer, Region: o.Region, Currency: currency}
	for _, r := range h.rented {
		if _, err := s.Equipment.Return(ctx, tx, equipment.Return{Rental: r.ID, Condition: equipment.Returned}); err != nil {
			return err
		}
		items.Items = append(items.Items, equipment.Wanted{Serial: r.Serial, Deposit: r.Deposit})
	}
	if _, err := s.Equipment.Reserve(ctx, tx, items); err != nil {
		return err
	}
	return s.carryOut(ctx, tx, h.old, "")
}

// passLine gives the new subscription what belongs to the line rather than to its holder.
func (s *service) passLine(ctx context.Context, tx store.Tx, h *handover) error {
	from, to := h.sub.ID, h.next.Subscription
	if h.term != nil {
		if err := termination.PassFees(ctx, tx, from, to, h.next.Language); err != nil {
			return err
		}
	}
	if err := loginrules.PassIdentifiers(ctx, s.Env, tx, from, to, h.passed); err != nil {
		return err
	}
	if err := loginrules.HandedOver(ctx, s.Env, tx, to, s.Wall()); err != nil {
		return err
	}
	if err := s.Customers.PassServiceFields(ctx, tx, from, to, false); err != nil {
		return err
	}
	return s.passSettings(ctx, tx, from, to, reply.KindSubscription)
}
