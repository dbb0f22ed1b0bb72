package mass

import (
	"context"
	"errors"
	"slices"
	"time"

	"meridian/central/access"
	"meridian/central/api"
	"meridian/central/internal/corerows"
	"meridian/central/office/db"
	"meridian/central/office/events"
	"meridian/central/office/internal/moves"
	"meridian/central/office/notify"
	"meridian/central/store"
	"meridian/internal/contract"
	"meridian/internal/money"
)

// RetirePlan is the action of a wave of package retire. No request can name it.
const RetirePlan = "retire_plan"

// Events that tell a customer of a wave, and of its withdrawal. docs/admin/webhooks.md lists their data.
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
}

func waveAction() *Action {
	return &Action{Name: RetirePlan, Permission: access.BalancesAdjust, unit: corerows.BySubscription,
		estimate: (*worker).estimateMove, tries: true, apply: (*worker).announceMove, withdraw: (*worker).withdrawMove}
}

// Waves makes the mass changes of package retire.
type Waves struct{ s *service }

// Add begins the preview of a wave. The caller inserts its rows.
func (x Waves) Add(ctx context.Context, tx store.Tx, call *api.Call, forecast, name, day string) (MassChange, error) {
	c := x.s.newChange(call.User, MassTerms{Action: RetirePlan, When: day, Reason: name, Forecast: forecast})
	return x.s.begin(ctx, tx, call, &c)
}

// plannedMove is a row of the forecast.
type plannedMove struct {
	Move                       Move
	OldBill, NewBill, Discount money.Amount
}

func (w *worker) readMove(ctx context.Context, tx store.Tx, r *row) (plannedMove, error) {
	m, err := db.Row[plannedMove](ctx, tx, "read a planned move", `SELECT move::JSONB AS move, old_bill, new_bill, discount
		FROM plan_forecast_rows WHERE forecast = $1 AND subscription = $2 AND mass_change = $3`, w.Terms.Forecast, r.Unit, w.ID)
	if errors.Is(err, store.ErrNotFound) || err == nil && !w.Now().Before(m.Move.TellBy) {
		return m, refuse("it is too late for the notice")
	}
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
	switch made, err := w.imposeMove(ctx, tx, r, &m); {
	case err != nil:
		return err
	case made.Cost.LimitNeeded != "":
		return refuse("the credit limit does not cover the new plan")
	case len(made.Cost.AddOns) > 0:
		return refuse(addOnsEnd)
	}
	r.EffectiveAt, r.Amount, r.Monthly = m.Move.At, -m.Discount, m.NewBill-m.OldBill
	on, err := w.Notify.Enabled(ctx, tx)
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
	if err := w.discounts.Set(ctx, tx, r.Subscription, r.Target, "", nil); err != nil {
		return moves.Result{}, err
	}
	taper := slices.DeleteFunc(m.Move.Discounts, func(d contract.Discount) bool { return d.SetUp }) // of an older forecast
	return w.impose(ctx, tx, r, moves.Request{Move: moves.Move{
		Subscription: r.Subscription, Target: r.Target, Reason: w.Terms.Reason, At: m.Move.At, AtRenewal: true,
		Notice: true, Rise: m.NewBill - m.OldBill, Taper: taper,
	}})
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
	day := func(unix int64) string { return time.Unix(unix, 0).In(made.At.Location()).Format(time.DateOnly) }
	data := map[string]string{"offering": r.Target, "old": m.OldBill.String(), "from": day(made.At.Unix())}
	if steps := made.Taper; m.Discount > 0 && len(steps) > 0 {
		data["discount"], data["discount_until"] = m.Discount.String(), day(steps[len(steps)-1].Until-1)
	}
	if !made.LeaveBefore.IsZero() {
		data["leave_by"] = day(made.LeaveBefore.Unix() - 1)
	}
	return w.Events.Emit(ctx, tx, events.Event{Kind: EventRetiring, Customer: r.Customer, Account: r.Account,
		Subscription: r.Subscription, Amount: m.NewBill, Currency: money.Currency(r.Currency), Data: data})
}

func (w *worker) withdrawMove(ctx context.Context, tx store.Tx, r *row) error {
	return w.Flows.Cancel(ctx, tx, r.SalesOrder)
}
