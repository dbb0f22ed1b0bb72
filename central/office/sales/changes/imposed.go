package changes

import (
	"cmp"
	"context"
	"time"

	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/core/accounts"
	"meridian/central/core/orders"
	"meridian/central/database/db"
	"meridian/central/office/customers/addons"
	"meridian/central/office/customers/care"
	"meridian/central/office/kit/events"
	"meridian/central/office/sales/changes/moves"
	"meridian/central/office/sales/termination"
)

// heldImposed takes the place of heldSubscription, so that an imposed change keeps no other order out.
const heldImposed = "imposed"

// Move carries out or schedules a plan change that the provider has decided. The customer cannot cancel it, but it gives
// way to any other plan change or termination. If only its region is offline, it returns the result with the error.
func (f *Flows) Move(ctx context.Context, tx store.Tx, in moves.Request) (out moves.Result, _ error) {
	s := f.s
	d, err := s.draft(ctx, tx, access.Principal{}, &ChangeRequest{Process: PlanChange, Subscription: in.Subscription,
		Offering: in.Target, Date: Now, Channel: care.Channel, Cause: orders.ByOperator})
	if err != nil {
		return out, err
	}
	o := d.record
	sub, err := s.liveService(ctx, tx, o)
	if err != nil {
		return out, err
	}
	o.move, o.Replaces, o.Date, o.trial = &in.Move, sub.Offering, in.Date, in.Trial
	if in.Date != "" {
		if err := s.setTiming(ctx, tx, o, &sub); err != nil {
			return out, err
		}
	}
	if err := checkOtherMove(ctx, tx, o); err != nil {
		return out, err
	}
	if err := s.sell(ctx, tx, o, OfferRequest{Offering: in.Target}); err != nil {
		return out, err
	}
	subject := moves.Subject{Subscription: sub, Customer: o.Customer, Sold: o.Promotion, Quote: in.Quote, Trial: in.Trial}
	if out, err = s.planner.Check(ctx, tx, &subject, o.move); err != nil {
		return out, err
	}
	c := o.candidate(asked)
	c.at = s.ifAhead(sendTime(&out))
	if err := s.check(ctx, tx, c); err != nil {
		return out, err
	}
	if len(o.move.Given) > 0 {
		if err := s.planner.Discounts.CheckRegion(ctx, sub.Home); err != nil {
			return out, err
		}
	}
	if in.Trial {
		if !o.move.At.IsZero() {
			out.ScheduledAt = sendTime(&out)
		}
		return out, nil
	}
	o.move.Rise, out.Taper = out.Rise, o.move.Taper
	o.move.AddOnsStay = len(out.Effects.AddOns) == 0
	o.move.Told = !o.move.Notice && (out.Rise > 0 || len(out.Effects.Data()) > 0)
	if err := s.placeMove(ctx, tx, o, &out); err != nil {
		return out, err
	}
	out.LeaveBefore, err = s.waiveForRise(ctx, tx, o, cmp.Or(out.Order, out.Command), &out)
	if err != nil {
		return out, err
	}
	if o.move.Told {
		err = s.Events.Emit(ctx, tx, events.Event{Kind: moves.EventAltered, Customer: o.Customer, Account: o.Account,
			Subscription: o.Subscription, Amount: max(out.Rise, 0), Data: out.NoticeData(o.Offering)})
	}
	return out, err
}

// setTiming gives a move the timing rule of its order's date.
func (s *service) setTiming(ctx context.Context, tx store.Tx, o *record, sub *accounts.Subscription) (err error) {
	o.move.At, o.move.First, o.move.AtRenewal = time.Time{}, time.Time{}, o.Date == PeriodEnd
	if o.Date != "" && o.Date != Now {
		o.move.At, err = s.boundary(ctx, tx, o, sub, o.Date)
	}
	return err
}

// checkOtherMove refuses a second move of a service. Only a mass change may overtake the retirement of a plan.
func checkOtherMove(ctx context.Context, tx store.Tx, o *record) error {
	if free, err := knownUnheld(ctx, tx, o.Subscription); free || err != nil {
		return err
	}
	others, err := db.Rows[struct{ Move *moves.Move }](ctx, tx, "find an imposed change", `SELECT o.move::JSONB AS move
		FROM sales_holds AS h JOIN sales_orders AS o ON o.id = h.sales_order WHERE h.kind = $1 AND h.value = $2`,
		heldImposed, o.Subscription)
	if err != nil {
		return err
	}
	o.overtakes = len(others) > 0
	if o.overtakes && (o.move.Notice || !hasNotice(others[0].Move)) {
		return errHeld(heldImposed)
	}
	return nil
}

// hasNotice reports whether the customer was told of an imposed change. One of release 0.4.0 has no stored move.
func hasNotice(m *moves.Move) bool { return m == nil || m.Notice }

// placeMove sends a new move, or saves its order for later.
func (s *service) placeMove(ctx context.Context, tx store.Tx, o *record, planned *moves.Result) error {
	if o.move.At.IsZero() {
		err := s.carryOut(ctx, tx, o, "")
		planned.Command = o.Command
		return err
	}
	if err := s.DataKey.Err(); err != nil {
		return err
	}
	if err := s.open(ctx, tx, o); err != nil {
		return err
	}
	o.move.At, planned.Order, planned.ScheduledAt = planned.At, o.ID, sendTime(planned)
	if err := s.scheduleDraft(ctx, tx, draft{record: o, at: planned.ScheduledAt}); err != nil {
		return err
	}
	return s.save(ctx, tx, o)
}

// sendTime returns when a move goes to its region.
func sendTime(planned *moves.Result) time.Time {
	if planned.Renewal {
		return justBefore(planned.At).UTC()
	}
	return planned.At.UTC()
}

// waiveForRise lets a customer whose bill rises or speed falls leave without the exit fees of the service and of its add-ons.
func (s *service) waiveForRise(ctx context.Context, tx store.Tx, o *record, order string, planned *moves.Result) (time.Time, error) {
	if !planned.Frees {
		return time.Time{}, nil
	}
	return s.waiveFees(ctx, tx, &o.Order, order, planned.At)
}

func (s *service) waiveFees(ctx context.Context, tx store.Tx, o *Order, order string, rise time.Time) (time.Time, error) {
	account, err := addons.Read(ctx, tx, s.Env, o.Account)
	if err != nil {
		return time.Time{}, err
	}
	ids := db.Column(account.Ending(nil, o.Subscription), func(sub accounts.Subscription) string { return sub.ID })
	return termination.WaiveForOrder(ctx, tx, order, append(ids, o.Subscription), rise)
}

// watchPrices keeps the promise of a price notice to a service that is being moved to the plan: it may leave for free.
func (s *service) watchPrices(ctx context.Context, tx store.Tx, e events.Event) error {
	if e.Data["leave_by"] == "" {
		return nil
	}
	waiting, err := db.Rows[struct {
		Order
		Move *moves.Move
	}](ctx, tx, "find the moves to a plan", `SELECT o.id, o.account, o.subscription, o.offering, o.move::JSONB AS move
		FROM sales_holds AS h JOIN sales_orders AS o ON o.id = h.sales_order
		WHERE h.kind IN ('subscription', 'imposed') AND h.value = $1 AND o.offering = $2 AND o.move IS NOT NULL`,
		e.Subscription, e.Data["offering"])
	if err != nil {
		return err
	}
	for i := range waiting {
		o := &waiting[i]
		zone, err := s.zoneOf(ctx, tx, o.Offering)
		if err != nil {
			return err
		}
		if _, err := s.waiveFees(ctx, tx, &o.Order, o.ID, o.Move.At.In(zone)); err != nil {
			return err
		}
	}
	return nil
}

// reviewMove checks a saved move again, and brings its discounts and its waiver up to date.
func (s *service) reviewMove(ctx context.Context, tx store.Tx, o *record, due time.Time) (moves.Result, error) {
	sub, err := s.liveService(ctx, tx, o)
	if err != nil {
		return moves.Result{}, err
	}
	subject := moves.Subject{Subscription: sub, Customer: o.Customer, Sold: o.Promotion, Sending: due}
	planned, err := s.planner.Check(ctx, tx, &subject, o.move)
	if err != nil {
		return planned, err
	}
	_, err = s.waiveForRise(ctx, tx, o, o.ID, &planned)
	return planned, err
}

// sendMove sends a saved move if it is still due by an instant, and otherwise schedules it.
func (s *service) sendMove(ctx context.Context, tx store.Tx, o *record, due time.Time) error {
	planned, err := s.reviewMove(ctx, tx, o, due)
	if err != nil {
		return err
	}
	if at := sendTime(&planned); at.After(s.Now()) {
		if at.After(due) {
			o.move.At = planned.At
			s.schedule(ctx, o, at)
			return nil
		}
		o.notBefore = at.Unix()
	}
	// After the renewal, the old plan's next period is paid. A cheaper plan still counts from its date: see late.go.
	if planned.Renewal && planned.Rise >= 0 {
		o.expires = planned.At.Unix()
	}
	if o.move.KeepsAddOns() {
		waits, err := s.sendAddOnsFirst(ctx, tx, o, due)
		if err != nil {
			return err
		}
		if waits {
			return nil
		}
	}
	return s.send(ctx, tx, o)
}

// redateMove gives a scheduled move the date that a clerk has chosen.
func (s *service) redateMove(ctx context.Context, tx store.Tx, o *record, date string) error {
	sub, err := s.liveService(ctx, tx, o)
	if err != nil {
		return err
	}
	o.Date, o.ScheduledAt = date, nil
	if err := s.setTiming(ctx, tx, o, &sub); err != nil {
		return err
	}
	if err := s.sendMove(ctx, tx, o, s.Now()); err != nil || o.ScheduledAt == nil {
		return err
	}
	return s.recheck(ctx, tx, o)
}

// Imposed reports whether a service waits for an imposed change.
func (*Flows) Imposed(ctx context.Context, tx store.Tx, subscription string) (bool, error) {
	return db.Value[bool](ctx, tx, "find an imposed change",
		`SELECT EXISTS (SELECT 1 FROM sales_holds WHERE kind = $1 AND value = $2)`, heldImposed, subscription)
}
