package mass

import (
	"context"
	"slices"
	"strconv"
	"time"

	"meridian/central/base/readahead"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/corerows"
	"meridian/central/database/db"
	"meridian/central/office/kit/events"
	"meridian/central/office/platform/giveaway"
	"meridian/central/office/sales/changes/moves"
	"meridian/central/office/support/notify"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/money"
)

// RetirePlan is the action of a wave of package retire. No request can name it.
const RetirePlan = "retire_plan"

// Events that tell a customer of a wave, and of its withdrawal. docs/reference/events.md lists their data.
const (
	EventRetiring events.Kind = "plan.retiring"
	EventKept     events.Kind = moves.EventKept
)

// Move is what a forecast has planned for one service. Its times are in the plan's zone.
type Move struct {
	At        time.Time           `json:"at,omitzero"`
	TellBy    time.Time           `json:"tell_by,omitzero"`
	InTerm    bool                `json:"in_term,omitempty"`  // a minimum term does not prevent it
	Versions  map[string]uint32   `json:"versions,omitempty"` // the newest of both plans
	Discounts []contract.Discount `json:"discounts,omitempty"`
	Loses     []contract.Discount `json:"loses,omitzero"`     // see moves.Move
	AddOns    map[string]string   `json:"add_ons,omitempty"`  // the new plans of its add-ons, which move first
	FairUse   int64               `json:"fair_use,omitempty"` // the lower speed that its usage will cause, in bit/s
	Renews    string              `json:"renews,omitempty"`   // the first renewal, if that is on another day of the month
}

func waveAction() *Action {
	return &Action{Name: RetirePlan, Permission: access.BalancesAdjust, unit: corerows.BySubscription, readsAhead: true,
		estimate: (*worker).estimateMove, tries: true, apply: (*worker).announceMove, withdraw: (*worker).withdrawMove}
}

// Waves makes the mass changes of package retire.
type Waves struct{ s *service }

// Trial is a move that a forecast considers.
type Trial struct {
	Customer, Subscription, Offering, Target string
	Move                                     Move
}

// Try makes the checks of a wave's preview, and writes nothing. It returns why the wave would skip the move, or "".
func (x Waves) Try(ctx context.Context, tx store.Tx, t *Trial) (string, error) {
	w := &worker{service: x.s, trial: true}
	w.State = Previewing
	r := &row{Customer: t.Customer, Subscription: t.Subscription, Offering: t.Offering, Target: t.Target}
	err := w.checkMove(ctx, tx, r, &plannedMove{Move: t.Move})
	if f := refusal(err); f != nil {
		return f.Message, nil //nolint:nilerr // a refusal is the result
	}
	return "", err
}

func (w *worker) checkMove(ctx context.Context, tx store.Tx, r *row, m *plannedMove) error {
	made, err := w.imposeMove(ctx, tx, r, m)
	if err != nil {
		return err
	}
	if made.Cost.LimitNeeded != "" {
		return refuse("the credit limit does not cover the new plan")
	}
	return nil
}

// plannedMove is a row of the forecast.
type plannedMove struct {
	Move                       Move
	OldBill, NewBill, Discount money.Amount
	Subscription               string
}

func (w *worker) readMove(ctx context.Context, tx store.Tx, r *row) (m plannedMove, _ error) {
	const what = "read planned moves"
	read := func(ids []string) ([]plannedMove, error) {
		return db.Rows[plannedMove](ctx, tx, what, `SELECT move::JSONB AS move, old_bill, new_bill, discount, subscription
			FROM plan_forecast_rows WHERE forecast = $1 AND subscription = ANY($2::TEXT[]) AND mass_change = $3`,
			w.Terms.Forecast, ids, w.ID)
	}
	found, err := readahead.Rows(ctx, tx, what, readahead.Subscription, []string{r.Unit}, read,
		func(m *plannedMove) string { return m.Subscription })
	if err != nil {
		return m, err
	}
	if len(found) == 0 || !w.Now().Before(found[0].Move.TellBy) {
		return m, refuse("it is too late for the notice")
	}
	m = found[0]
	for id, version := range m.Move.Versions {
		if plan, err := w.Core.Catalog.Latest(ctx, tx, "offering", id); err != nil {
			return m, err
		} else if plan.Version != version {
			return m, refuse("a plan has a new version since the forecast")
		}
	}
	return m, err
}

func (w *worker) estimateMove(ctx context.Context, tx store.Tx, r *row) error {
	m, err := w.readMove(ctx, tx, r)
	if err != nil {
		return err
	}
	if err := w.checkMove(ctx, tx, r, &m); err != nil {
		return err
	}
	r.EffectiveAt, r.Amount, r.Monthly = m.Move.At, -m.Discount, m.NewBill-m.OldBill
	on, err := readahead.Once(ctx, tx, "channels", func() ([]notify.Channel, error) { return w.Notify.Enabled(ctx, tx) })
	if err != nil {
		return err
	}
	to, err := w.Deps.Customers.Masked(ctx, tx, r.Customer)
	if !slices.ContainsFunc(on, func(by notify.Channel) bool {
		return by == notify.Email && len(to.Emails) > 0 || by == notify.SMS && len(to.Phones) > 0
	}) {
		r.Note = "no e-mail or SMS reaches the customer, so send a letter"
	}
	return err
}

// imposeMove schedules the plan change with the forecast's discounts, which replace any on the new plan.
func (w *worker) imposeMove(ctx context.Context, tx store.Tx, r *row, m *plannedMove) (moves.Result, error) {
	if r.EffectiveAt = m.Move.At; !m.Move.InTerm {
		if err := w.checkTerm(ctx, tx, r); err != nil {
			return moves.Result{}, err
		}
	}
	if !w.trial {
		if err := w.discounts.Set(ctx, tx, r.Subscription, r.Target, "", nil); err != nil {
			return moves.Result{}, err
		}
	}
	taper := slices.DeleteFunc(slices.Clone(m.Move.Discounts), func(d contract.Discount) bool { return d.SetUp }) // of an older forecast
	move := moves.Move{
		Subscription: r.Subscription, Target: r.Target, Reason: w.Terms.Reason, At: m.Move.At, AtRenewal: true,
		Notice: true, Rise: m.NewBill - m.OldBill, Taper: taper, Throttled: m.Move.FairUse != 0, Loses: m.Move.Loses,
	}
	if w.State == Previewing { // later the add-ons' moves must be scheduled
		move.Along = m.Move.AddOns
	}
	return w.impose(ctx, tx, r, moves.Request{Move: move})
}

// announceMove schedules the plan change, and tells the customer.
func (w *worker) announceMove(ctx context.Context, tx store.Tx, r *row) error {
	m, err := w.readMove(ctx, tx, r)
	if err != nil {
		return err
	}
	made, err := w.imposeMove(ctx, tx, r, &m)
	if err != nil {
		return err
	}
	if err := giveaway.Give(ctx, tx, w.Env, w.gift(r, giveaway.Discount, m.Discount)); err != nil {
		return err
	}
	day := func(unix int64) string { return time.Unix(unix, 0).In(made.At.Location()).Format(time.DateOnly) }
	data := made.NoticeData(r.Target)
	data["old"] = m.OldBill.String()
	if steps := made.Taper; m.Discount > 0 && len(steps) > 0 {
		data["discount"], data["discount_until"] = m.Discount.String(), day(steps[len(steps)-1].Until-1)
	}
	if m.Move.FairUse != 0 {
		data["fair_use_bps"] = strconv.FormatInt(m.Move.FairUse, 10)
	}
	if m.Move.Renews != "" {
		data["renews"] = m.Move.Renews
	}
	return w.Events.Emit(ctx, tx, events.Event{Kind: EventRetiring, Customer: r.Customer, Account: r.Account,
		Subscription: r.Subscription, Amount: m.NewBill, Currency: money.Currency(r.Currency), Data: data})
}

func (w *worker) withdrawMove(ctx context.Context, tx store.Tx, r *row) error {
	return w.Door.Withdraw(ctx, tx, r.SalesOrder)
}
