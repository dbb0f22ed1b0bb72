package invoices

import (
	"context"
	"maps"
	"slices"
	"strconv"
	"time"

	"meridian/central/base/observe"
	"meridian/central/base/store"
	"meridian/central/core/payments"
	"meridian/central/database/db"
	"meridian/central/office/kit/events"
	"meridian/central/office/kit/jobs"
	"meridian/central/office/platform/projection"
	"meridian/internal/pure/money"
)

// Allocate compares the accounts' funds with what is allocated to their open items, and allocates or releases the
// difference. It runs by itself with every payment, chargeback and adjustment.
func (s *Service) Allocate(ctx context.Context, tx store.Tx, accounts []string) error {
	return s.allocate(ctx, tx, accounts, nil, true)
}

// AllocateRefunded is Allocate after refunds, which may also make a write-off of unbilled charges needless.
func (s *Service) AllocateRefunded(ctx context.Context, tx store.Tx, accounts []string) error {
	return s.Allocate(context.WithValue(ctx, refunding{}, true), tx, accounts)
}

// allocate stops after one statement if nothing is open or written off, and the funds cannot have shrunk. arrived has
// the ids of new payments and returned deposits.
func (s *Service) allocate(ctx context.Context, tx store.Tx, accounts []string, arrived map[string]bool, mayShrink bool) error {
	var recovering []string
	if len(arrived) > 0 {
		recovering = accounts
	}
	p, err := readOpen(ctx, tx, accounts, recovering...)
	if err != nil || len(p.docs) == 0 && !mayShrink {
		return err
	}
	if err := p.readFunds(ctx, tx, accounts); err != nil {
		return err
	}
	p.refunded = byRefund(ctx)
	for _, funds := range p.funds {
		for _, f := range funds {
			f.fresh = arrived[f.Source]
		}
	}
	if err := s.solve(ctx, tx, p); err != nil {
		return err
	}
	if err := s.save(ctx, tx, p, s.env.Now(), nil); err != nil || !mayShrink {
		return err
	}
	return s.notifyOpen(ctx, tx, p)
}

// observe allocates in the transaction that changes an account's funds.
func (s *Service) observe(ctx context.Context, tx store.Tx, changes []observe.Change) error {
	if ctx.Value(ownAdjustment{}) != nil {
		return nil
	}
	var accounts []string
	arrived, mayShrink, writesOff := map[string]bool{}, false, false
	for i := range changes {
		switch c := &changes[i]; c.Kind {
		case observe.PaymentReceived:
			accounts, arrived[c.Payment] = append(accounts, c.Account), true
		case observe.PaymentReversed, observe.AdjustmentPosted:
			if accounts, mayShrink = append(accounts, c.Account), true; c.Action == string(payments.DepositReleased) {
				arrived[c.Movement] = true
			}
			writesOff = writesOff || c.Action == string(payments.WriteOff)
		}
	}
	if len(accounts) == 0 {
		return nil
	}
	if writesOff && len(arrived) == 0 {
		ctx = context.WithValue(ctx, writingOff{}, true)
	}
	return s.allocate(ctx, tx, accounts, arrived, mayShrink)
}

// ObserveMovements allocates after a region's bonuses, transfers, expiries and cash. It is a projection.MovementObserver.
func (s *Service) ObserveMovements(ctx context.Context, tx store.Tx, accounts []string) error {
	if rebuilding, err := projection.Rebuilding(ctx, tx); err != nil || rebuilding {
		return err
	}
	return s.Allocate(ctx, tx, accounts)
}

// sweep is a step of the daily job that allocates what no observer saw: debts and payments from a server of an earlier
// version, and movements that arrived while the projections were rebuilt.
func (s *Service) sweep(ctx context.Context, tx store.Tx, _ *jobs.Job, p *jobs.Progress) error {
	const batch = 200
	accounts, err := db.Values[string](ctx, tx, "list debtors", `SELECT DISTINCT account FROM (
		(SELECT DISTINCT account FROM invoices WHERE open > 0 AND account > $1 ORDER BY account LIMIT $2)
		UNION ALL (SELECT DISTINCT account FROM claims AS c
		WHERE account > $1 AND kind IN ('opening_debt', 'migration_debit', 'deposit_held', 'chargeback')
			AND (kind = 'chargeback' AND at_us <= `+sinceSQL+` OR kind <> 'chargeback' AND NOT EXISTS (SELECT 1 FROM invoice_shares AS s
				WHERE s.account = c.account AND s.kind IN ('opening_debt', 'deposit'))) ORDER BY account LIMIT $2)
		) AS u ORDER BY account LIMIT $2`, p.Checkpoint, batch)
	if p.Finished = len(accounts) < batch; err != nil || len(accounts) == 0 {
		return err
	}
	p.Checkpoint, p.Done = accounts[len(accounts)-1], p.Done+int64(len(accounts))
	return s.ObserveMovements(ctx, tx, accounts)
}

// save stores what a plan has changed, and emits its events after the given ones.
func (s *Service) save(ctx context.Context, tx store.Tx, p *plan, now time.Time, emit []events.Event) error {
	if err := insertItems(ctx, tx, p.items); err != nil {
		return err
	}
	batch, n := s.env.NewID(), 0
	c := columns[allocation]{rows: p.changes}
	c.text("account", func(a allocation) string { return a.Account })
	c.text("id", func(allocation) string { n++; return batch + "-" + strconv.Itoa(n) })
	c.text("invoice", func(a allocation) string { return a.Invoice })
	c.text("debtor", func(a allocation) string { return a.Debtor })
	c.text("kind", func(a allocation) string { return a.Kind })
	c.text("source", func(a allocation) string { return a.Source })
	c.amount("amount", func(a allocation) money.Amount { return a.Amount })
	c.time("at", "TIMESTAMPTZ", func(allocation) time.Time { return now })
	if err := c.insert(ctx, tx, "invoice_allocations"); err != nil {
		return err
	}
	touched := map[string]bool{}
	for _, a := range p.changes {
		touched[a.Invoice] = true
	}
	var changed []*Invoice
	for _, id := range slices.Sorted(maps.Keys(p.before)) {
		v, was := p.docs[id], p.before[id]
		if touched[id] || v.Credited != was.Credited {
			changed = append(changed, v)
		}
		if kind := transition(&was, v); kind != "" && v.Kind.IsDocument() {
			e := v.event(kind)
			e.Amount = v.Open
			emit = append(emit, e)
		}
	}
	if err := updateOpen(ctx, tx, changed); err != nil {
		return err
	}
	if err := s.adjust(ctx, tx, append(p.transfers(batch), p.reversals(batch)...)); err != nil {
		return err
	}
	if err := s.notifySettled(ctx, tx, changed); err != nil {
		return err
	}
	if len(emit) > 0 {
		if err := s.env.Events.Emit(ctx, tx, emit...); err != nil {
			return err
		}
	}
	if branches := p.reopenedBranches(); len(branches) > 0 {
		return s.allocate(ctx, tx, branches, nil, false)
	}
	return nil
}

// reopenedBranches lists the accounts whose shares their payer's money no longer covers. The plan may not have read
// their own credit, which must now pay those shares.
func (p *plan) reopenedBranches() (accounts []string) {
	for _, a := range p.changes {
		if a.Amount < 0 && a.Account != a.Debtor && p.docs[a.Invoice].Open > 0 {
			accounts = append(accounts, a.Debtor)
		}
	}
	slices.Sort(accounts)
	return slices.Compact(accounts)
}

// transition names the event of a document's change, if it has one.
func transition(was, now *Invoice) events.Kind {
	switch {
	case was.Open > 0 && now.State == Paid:
		return EventPaid
	case was.Open == 0 && now.Open > 0:
		return EventReopened
	}
	return ""
}

func updateOpen(ctx context.Context, tx store.Tx, docs []*Invoice) error {
	if len(docs) == 0 {
		return nil
	}
	c := columns[*Invoice]{rows: docs}
	c.text("id", func(v *Invoice) string { return v.ID })
	c.text("state", func(v *Invoice) string { return string(v.State) })
	c.amount("open", func(v *Invoice) money.Amount { return v.Open })
	c.amount("credited", func(v *Invoice) money.Amount { return v.Credited })
	c.amount("written_off", func(v *Invoice) money.Amount { return v.WrittenOff })
	_, from, args := c.source()
	if _, err := db.Exec(ctx, tx, "settle invoices", `UPDATE invoices SET state = t.state, open = t.open, credited = t.credited, written_off = t.written_off
		FROM `+from+` WHERE invoices.id = t.id`, args...); err != nil {
		return err
	}
	shares := partsOf(docs, func(v *Invoice) []Share { return v.Shares })
	shares.text("account", func(s part[Share]) string { return s.v.Account })
	shares.amount("open", func(s part[Share]) money.Amount { return s.v.Open })
	_, from, args = shares.source()
	_, err := db.Exec(ctx, tx, "settle shares", `UPDATE invoice_shares AS s SET open = t.open FROM `+from+`
		WHERE s.invoice = t.invoice AND s.account = t.account AND s.open <> t.open`, args...)
	return err
}

// transfers moves the money with which one account has settled another's share, or moves it back after a release.
// A branch thus has its credit limit again when the company pays.
func (p *plan) transfers(batch string) (out []payments.Adjustment) {
	for i, a := range p.changes {
		if a.Account == a.Debtor {
			continue
		}
		from, to := a.Account, a.Debtor
		if a.Amount < 0 {
			from, to = to, from
		}
		key, reason := "invoice/transfer/"+batch+"-"+strconv.Itoa(i+1), p.docs[a.Invoice].Number
		out = append(out, payments.Adjustment{Key: key + "/from", Account: from, Kind: payments.PaidFor, Amount: abs(a.Amount), Reason: reason},
			payments.Adjustment{Key: key + "/to", Account: to, Kind: payments.PaidBy, Amount: abs(a.Amount), Reason: reason})
	}
	return out
}
