package collections

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/orders"
	"meridian/central/database/db"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/kit/change"
	"meridian/central/office/kit/events"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/money"
	"meridian/internal/web"
	"meridian/internal/web/lang"
)

// PausePrefix starts the ids of the pauses that collections order.
const PausePrefix = "collection-"

// collecting marks the context of a run's own fees and write-offs, which its plan has accounted for.
type collecting struct{}

// work carries out the acts of one account in one transaction.
type work struct {
	*Service
	tx     store.Tx
	m      moment
	d      *debtor
	stored map[string]restriction // as they were read
	steps  []takenStep
	events []events.Event
}

func (s *Service) begin(tx store.Tx, m moment, d *debtor) *work {
	return &work{Service: s, tx: tx, m: m, d: d, stored: maps.Clone(d.restrictions)}
}

// collect takes an account's steps that are due. It reads the account again, so a payment that came after the run
// picked it counts, and one that commits meanwhile makes one of the two transactions start over.
func (s *Service) collect(ctx context.Context, tx store.Tx, account string) error {
	r, err := s.rules(ctx, tx)
	if err != nil {
		return err
	}
	found, err := s.load(ctx, tx, r, []string{account})
	if err != nil || len(found) == 0 {
		return err
	}
	w := s.begin(tx, r.moment, found[0])
	for _, v := range w.d.newlyOverdue(w.m) {
		w.steps = append(w.steps, takenStep{Invoice: v.ID, Step: overdueKey, Amount: v.Open})
		w.emit(invoices.EventOverdue, v.Open, map[string]string{"invoice": v.ID, "number": v.Number, "kind": string(v.Kind), "due": date(v.Due)})
	}
	if w.d.problem != "" {
		if _, err := db.Exec(ctx, tx, "clear a run's error", `DELETE FROM collection_steps WHERE account = $1 AND invoice = ''`, account); err != nil {
			return err
		}
	}
	return w.apply(context.WithValue(ctx, collecting{}, true), w.d.plan(w.m))
}

// restore lifts the restrictions that the accounts' debts no longer call for. Without any, it takes one statement.
func (s *Service) restore(ctx context.Context, tx store.Tx, accounts []string) error {
	return s.review(ctx, tx, accounts, false)
}

// restoreSettled is restore after money or a credit has arrived. A refund or a write-off lifts no suspension: the
// service would be charged again at once, and be in debt again.
func (s *Service) restoreSettled(ctx context.Context, tx store.Tx, accounts []string) error {
	return s.review(ctx, tx, accounts, true)
}

func (s *Service) review(ctx context.Context, tx store.Tx, accounts []string, settled bool) error {
	if ctx.Value(collecting{}) != nil {
		return nil
	}
	ids, err := db.Values[string](ctx, tx, "find restricted accounts", `SELECT account
		FROM collection_restrictions WHERE account = ANY($1::TEXT[])
		UNION SELECT payer FROM overdue_limits WHERE payer = ANY($1::TEXT[])`, accounts)
	if err != nil || len(ids) == 0 {
		return err
	}
	if settled {
		if _, err := db.Exec(ctx, tx, "note what settled a debt", `UPDATE collection_restrictions SET awaits_payment = $2
			WHERE account = ANY($1::TEXT[]) AND pause <> ''`, ids, invoices.WithoutPayment(ctx)); err != nil {
			return err
		}
	}
	r, err := s.rules(ctx, tx)
	if err != nil {
		return err
	}
	found, err := s.load(ctx, tx, r, ids)
	if err != nil {
		return err
	}
	for _, d := range found {
		w := s.begin(tx, r.moment, d)
		if err := w.apply(ctx, d.lift()); err != nil {
			return err
		}
		if d.late(r.today()) == 0 {
			if err := s.clearFlags(ctx, tx, d.Account); err != nil {
				return err
			}
		}
	}
	return nil
}

func (w *work) apply(ctx context.Context, acts []act) error {
	for i := range acts {
		a := &acts[i]
		for k, v := range a.debts {
			step := takenStep{Invoice: v.ID, Step: a.key, Action: a.action, Amount: a.amounts[k]}
			if err := w.onInvoice(ctx, &step); err != nil {
				return fmt.Errorf("%s on invoice %s: %w", a.action, v.Number, err)
			}
			w.steps = append(w.steps, step)
		}
		for _, r := range a.services {
			if err := w.onService(ctx, a.action, r); err != nil {
				return fmt.Errorf("%s on subscription %s: %w", a.action, r.Subscription, err)
			}
		}
		if a.action == Terminate {
			ids := db.Column(a.services, func(r restriction) string { return r.Subscription })
			if err := w.terminate(ctx, w.tx, ids); err != nil {
				return fmt.Errorf("terminate the services of account %s: %w", w.d.Account, err)
			}
		}
		w.announce(a)
	}
	if err := w.saveRestrictions(ctx); err != nil {
		return err
	}
	if err := w.saveSteps(ctx); err != nil || len(w.events) == 0 {
		return err
	}
	return w.env.Events.Emit(ctx, w.tx, w.events...)
}

func (w *work) onInvoice(ctx context.Context, step *takenStep) (err error) {
	switch {
	case step.Action == LateFee && step.Amount > 0:
		step.Detail, err = w.chargeFee(ctx, step.Invoice, step.Amount)
	case step.Action == Agency:
		step.Detail = w.d.policy.Agency
	case step.Action == WriteOff:
		step.Amount, err = w.writeOff(ctx, step.Invoice)
	}
	return err
}

// chargeFee issues a debit note that is due at once, and returns its id.
func (w *work) chargeFee(ctx context.Context, invoice string, fee money.Amount) (string, error) {
	v, err := w.invoices.Load(ctx, w.tx, invoice)
	if err != nil {
		return "", err
	}
	text := lang.Of(v.Language).Text("", web.Mark("Late fee for invoice")) + " "
	if !v.Kind.IsDocument() {
		text = "Late fee for "
	}
	note, err := invoices.DebitNote(v, invoices.Debit{Reason: text + v.Number, Amount: fee})
	if err != nil {
		return "", err
	}
	note.Date, note.Due = w.m.today(), w.m.today()
	err = w.invoices.Issue(ctx, w.tx, []*invoices.Invoice{note})
	if i := slices.IndexFunc(w.d.debts, func(planned *debt) bool { return planned.feeOf == invoice && planned.Number == "" }); i >= 0 {
		w.d.debts[i].Number = note.Number // the messages of this run name it
	}
	return note.ID, err
}

// writeOff writes off an invoice with its late fees, as far as the account still owes them, and returns the sum.
func (w *work) writeOff(ctx context.Context, invoice string) (sum money.Amount, err error) {
	if err := w.saveSteps(ctx); err != nil { // a fee of this very run counts too
		return 0, err
	}
	fees, err := db.Values[string](ctx, w.tx, "find late fees",
		`SELECT detail FROM collection_steps WHERE account = $1 AND invoice = $2 AND action = 'late_fee' AND detail <> '' ORDER BY step`, w.d.Account, invoice)
	if err != nil {
		return 0, err
	}
	for _, id := range append([]string{invoice}, fees...) {
		v, err := w.invoices.Load(ctx, w.tx, id)
		if err != nil {
			return 0, err
		}
		part, err := w.invoices.WriteOff(ctx, w.tx, v, 0, "collection policy")
		if err != nil && !fault.Is(err, fault.Conflict) { // a conflict: nothing is open, or credits that are not yet invoiced cover it
			return 0, err
		}
		sum += part
	}
	return sum, nil
}

func (w *work) onService(ctx context.Context, action Action, r restriction) (err error) {
	id := r.Subscription
	switch action {
	case SlowDown:
		return w.capSpeed(ctx, id, r.SpeedKbps*1000)
	case Suspend:
		now := w.d.restrictions[id]
		now.Pause = PausePrefix + w.env.NewID()
		w.d.restrictions[id] = now
		pause := orders.Pause{ID: now.Pause, Subscription: id, Cause: feed.PauseDebt}
		_, err = w.env.Door.Submit(ctx, w.tx, change.Pause(pause))
	case Restore:
		return w.liftFrom(ctx, r)
	}
	return err
}

func (w *work) capSpeed(ctx context.Context, subscription string, bps int64) error {
	if err := w.env.Core.Accounts.SetSpeedCapTx(ctx, w.tx, subscription, bps); err != nil {
		return err
	}
	return w.env.ServicesChanged(ctx, w.tx, subscription)
}

// liftFrom leaves a pause alone that staff have ended, or that the region has refused.
func (w *work) liftFrom(ctx context.Context, lifted restriction) error {
	id := lifted.Subscription
	if !w.d.live[id] {
		return nil
	}
	if lifted.SpeedKbps != 0 {
		if err := w.capSpeed(ctx, id, 0); err != nil {
			return err
		}
	}
	if lifted.Pause == "" {
		return nil
	}
	list, err := orders.Pauses(ctx, w.env.DB.Orders(w.tx), []string{id})
	if err == nil && slices.ContainsFunc(list, func(p orders.Pause) bool { return p.ID == lifted.Pause && p.Live() && !p.Ending }) {
		_, err = w.env.Door.Submit(ctx, w.tx, change.Resume(id, lifted.Pause))
	}
	return err
}

func (w *work) saveRestrictions(ctx context.Context) (err error) {
	for _, id := range slices.Sorted(maps.Keys(w.d.restrictions)) {
		switch r := w.d.restrictions[id]; {
		case r == w.stored[id]:
		case r.none():
			_, err = db.Exec(ctx, w.tx, "remove a restriction", `DELETE FROM collection_restrictions WHERE account = $1 AND subscription = $2`, r.Account, id)
		default:
			_, err = db.Exec(ctx, w.tx, "store a restriction",
				`INSERT INTO collection_restrictions (account, subscription, speed_kbps, pause, terminating, awaits_payment)
				VALUES ($1, $2, $3, $4, $5, $6) ON CONFLICT (account, subscription) DO UPDATE
				SET speed_kbps = excluded.speed_kbps, pause = excluded.pause, terminating = excluded.terminating, awaits_payment = excluded.awaits_payment`,
				r.Account, id, r.SpeedKbps, r.Pause, r.Terminating, r.AwaitsPayment)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// saveSteps fails on a step that is stored already, which undoes its second effect.
func (w *work) saveSteps(ctx context.Context) error {
	if len(w.steps) == 0 {
		return nil
	}
	text := func(get func(takenStep) string) []string { return db.Column(w.steps, get) }
	_, err := db.Exec(ctx, w.tx, "store collection steps", `INSERT INTO collection_steps (account, at, invoice, step, action, amount, detail)
		SELECT $1::TEXT, $2::TIMESTAMPTZ, invoice, step, action, amount, detail
		FROM unnest($3::TEXT[], $4::TEXT[], $5::TEXT[], $6::INT8[], $7::TEXT[]) AS t (invoice, step, action, amount, detail)`,
		w.d.Account, w.env.Now(), text(func(s takenStep) string { return s.Invoice }), text(func(s takenStep) string { return s.Step }),
		text(func(s takenStep) string { return string(s.Action) }), db.Column(w.steps, func(s takenStep) int64 { return int64(s.Amount) }),
		text(func(s takenStep) string { return s.Detail }))
	w.steps = nil
	return err
}

// emit keeps the events of one transaction in their order.
func (w *work) emit(kind events.Kind, amount money.Amount, data map[string]string) {
	maps.DeleteFunc(data, func(_, value string) bool { return value == "" })
	w.events = append(w.events, events.Event{Kind: kind, At: w.env.Now().Add(time.Duration(len(w.events)) * time.Microsecond),
		Customer: w.d.Customer, Account: w.d.Account, Amount: amount, Currency: w.d.Currency, Data: data})
}

func (w *work) announce(a *act) {
	if a.silent {
		return
	}
	data := map[string]string{"subscriptions": strings.Join(db.Column(a.services, func(r restriction) string { return r.Subscription }), ",")}
	if a.action == Restore {
		data["undone"], data["cause"] = string(SlowDown), w.d.cause()
		if slices.ContainsFunc(a.services, func(r restriction) bool { return r.Pause != "" }) {
			data["undone"] = string(Suspend)
		}
		w.emit(EventRestored, a.overdue, data)
		return
	}
	// The message names all that makes up its amount.
	debts := a.debts
	if a.action != WriteOff {
		debts = slices.Concat(slices.DeleteFunc(slices.Clone(w.d.debts), func(v *debt) bool { return v.Number == "" || v.owed() == 0 }), a.debts)
	}
	var numbers []string
	oldest := debts[0].Due
	for _, v := range debts {
		if !slices.Contains(numbers, v.Number) {
			numbers = append(numbers, v.Number)
		}
		if v.Due.Before(oldest) {
			oldest = v.Due
		}
	}
	data["action"], data["invoices"] = string(a.action), strings.Join(numbers, ", ")
	data["due"], data["days"] = date(oldest), strconv.Itoa(int(w.m.today().Sub(oldest)/day))
	if a.next != nil {
		data["next_action"], data["next_date"] = string(w.d.policy.Steps[a.next.step].Action), date(a.next.at)
	}
	switch a.action {
	case LateFee:
		data["fee"] = invoices.AmountText(a.total(), w.d.Currency)
	case SlowDown:
		data["speed_kbps"] = strconv.FormatInt(a.services[0].SpeedKbps, 10)
	case Agency:
		data["agency"] = w.d.policy.Agency
	}
	w.emit(EventStep, a.overdue, data)
}

func (a *act) total() (sum money.Amount) {
	for _, amount := range a.amounts {
		sum += amount
	}
	return sum
}

func date(t time.Time) string { return t.Format(time.DateOnly) }
