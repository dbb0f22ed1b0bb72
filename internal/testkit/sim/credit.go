package sim

import (
	"context"
	"fmt"
	"math"
	"slices"

	"meridian/central/base/store"
	"meridian/central/core/buckets"
	"meridian/central/core/ledger"
	"meridian/central/core/payments"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/verify"
)

// Credit is Default with credit limits, promised payments and adjustments. Some subscribers leave or move.
func Credit(seed uint64) Config {
	cfg := Default(seed)
	cfg.Credit = true
	cfg.Faults.Leave, cfg.Faults.Move = 30*int(seed%2), 30*(cfg.Regions-1)
	return cfg
}

// credit changes an account's limit or adjusts it, and reports whether it did. The auditor counts a higher limit and
// a credit like a deposit, and a lower limit and a debit like a chargeback.
func (o *office) credit(p *subscriber) bool {
	if !o.w.cfg.Credit || o.w.rng.IntN(2) == 0 {
		return false
	}
	if slices.ContainsFunc(o.w.people, func(x *subscriber) bool { return x.account == p.account && o.leaving[x.id] }) {
		return false
	}
	amount, terms := money.Amount(o.w.rng.IntN(3*money.Micro)+1), o.terms[p.account]
	pay, change := o.services.Payments, int64(0)
	var step func(ctx context.Context, tx store.Tx) error
	switch pick := o.w.rng.IntN(6); {
	case pick < 2 && o.metered(p.account): // the auditor does not follow fees that are booked as owed
		terms.Postpaid, terms.Limit = true, int64(amount)*int64(min(o.w.rng.IntN(4), 1))
		step = func(ctx context.Context, tx store.Tx) error {
			return pay.SetCreditLimitTx(ctx, tx, payments.CreditLimit{Account: p.account, Amount: money.Amount(terms.Limit), Postpaid: true})
		}
	case pick < 3:
		terms.Promised = int64(amount) * int64(o.w.rng.IntN(2))
		step = func(ctx context.Context, tx store.Tx) error {
			return pay.SetPromisedTx(ctx, tx, p.account, money.Amount(terms.Promised))
		}
	default:
		kinds := []payments.AdjustmentKind{
			payments.ManualCharge, payments.LateFee, payments.InvoiceTax, payments.DebitNote, payments.ManualCredit,
			payments.CreditNote, payments.WriteOff,
		}
		o.serial++
		a := payments.Adjustment{
			Key: fmt.Sprint("adjust-", o.serial), Account: p.account, Kind: kinds[o.w.rng.IntN(len(kinds))],
			Amount: amount/3 + 1, Reason: "simulated",
		}
		if change = int64(a.Amount); a.Kind.IsDebit() {
			change = -change
		}
		step = func(ctx context.Context, tx store.Tx) error {
			_, err := pay.AdjustTx(ctx, tx, a)
			return err
		}
	}
	for range 1 + o.w.rng.IntN(2) { // a repetition has no effect
		if err := o.store.Do(context.Background(), "sim", step); err != nil {
			o.w.audit.fail("credit of account %s: %v", p.account, err)
		}
	}
	change += terms.Total() - o.terms[p.account].Total()
	o.terms[p.account] = terms
	o.deposits[p.account] += money.Amount(max(change, 0))
	o.claimed[p.account] += money.Amount(max(-change, 0))
	return true
}

// metered reports whether an account has never had a fee. In this world no order changes an offering.
func (o *office) metered(account string) bool {
	return !slices.ContainsFunc(o.w.people, func(p *subscriber) bool { return p.account == account && p.offering != "volume" })
}

// debtsPaid sums the overrun that the centre has collected from an account, and what it has refunded of that.
func (o *office) debtsPaid(account string) (paid, refunded int64) {
	err := o.store.View(context.Background(), "sim", func(ctx context.Context, tx store.Tx) error {
		list, err := ledger.MovementsOf(ctx, o.store.Ledger(tx), account, 0, math.MaxInt64, math.MaxInt)
		for _, m := range list {
			if m.Kind == journal.DebtPaid {
				paid, refunded = paid+int64(max(-m.Amount, 0)), refunded+int64(max(m.Amount, 0))
			}
		}
		return err
	})
	if err != nil {
		o.w.audit.fail("read the movements of account %s: %v", account, err)
	}
	return paid, refunded
}

// follow counts what an entry leaves unpaid.
func (b *books) follow(e *journal.Entry) {
	switch {
	case e.Kind == journal.KindOwed, e.Kind == journal.KindOverrun && e.Detail != "absorbed":
		b.owed[e.Account] += e.Amount
	case e.Kind == journal.KindReversed && e.Detail != "absorbed":
		b.owed[e.Account] -= e.Amount
	}
}

// ownClaims checks what the centre claims by itself: each unit of overrun once, and the limit of an account that has
// left. It adds both to b.claimed.
func (a *auditor) ownClaims(b *books, c *verify.CentreBucket) error {
	o := a.w.office
	paid, refunded := o.debtsPaid(c.Account)
	if lateEntries := a.w.cfg.Faults.Restore > 0; !lateEntries && paid-refunded+c.Owed != b.owed[c.Account] {
		return fmt.Errorf("account %s owes %d by its entries; the centre collected %d, refunded %d and still claims %d",
			c.Account, b.owed[c.Account], paid, refunded, c.Owed)
	}
	b.claimed[c.Account] += paid + c.Owed
	b.received[c.Account] += refunded
	limit := o.terms[c.Account].Total()
	if !slices.ContainsFunc(a.w.people, func(p *subscriber) bool { return p.account == c.Account && !b.over[p.id] }) {
		b.claimed[c.Account] += limit
		limit = 0
	}
	if c.CreditLimit != limit {
		return fmt.Errorf("account %s should have a credit limit of %d, and has %d", c.Account, limit, c.CreditLimit)
	}
	return nil
}

// notMoney is what the general ledger shows as owed to an account and its statement does not: the credit limit, and
// the open claims of lowered limits and adjustments.
func (o *office) notMoney(ctx context.Context, tx store.Tx, account string) (int64, error) {
	states, err := o.store.Buckets(tx).Load(ctx, []string{buckets.CashID(account)})
	if err != nil {
		return 0, err
	}
	sum := states[0].Terms.Total()
	for _, c := range states[0].Claims {
		if c.Kind.IsMovement() {
			sum += c.Open()
		}
	}
	return sum, nil
}
