package projection

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"meridian/central/base/store"
	"meridian/central/core/buckets"
	"meridian/central/database/db"
	"meridian/internal/pure/journal"
)

// Values of Status.Cause.
const (
	causeOverLimit  = "over_limit"  // a fee has exceeded the credit limit
	causeCreditUsed = "credit_used" // nothing is left of the limit for usage
	CauseInDebt     = "in_debt"     // the plan charges into debt, and the balance is negative
)

// cutOffRecheck is the longest wait between two checks of a service that its credit limit has stopped. The payment that
// resumes it leaves no ledger entry.
const cutOffRecheck = time.Minute

// cutOff records that the region, at its time at, does not serve a subscription because of the credit limit.
func (c *statusChanges) cutOff(r *statusRow, cause string, at, now time.Time) {
	r.Cause = cause
	c.setUnpaid(r, &at, at)
	wait := cutOffRecheck
	if r.UnpaidSince != nil {
		wait = min(max(at.Sub(*r.UnpaidSince)/4, minRecheck), wait)
	}
	r.CheckAt = new(earliest(*r.CheckAt, now.Add(wait)))
}

// noteSpending remembers an account that may have used up its credit by an entry.
func (b *batch) noteSpending(e *journal.Entry) {
	ended := e.Kind == journal.KindUsage && e.Usage.TerminateCause != 0
	if e.Account != "" && (ended || e.Kind.Spends() || e.Kind == journal.KindOverrun || e.Kind == journal.KindReturned) {
		b.spenders[e.Account] = true
	}
}

// findExhausted keeps those of the batch's spenders that are postpaid, and whose region has run out of their money or
// has asked for more.
func (p *Projector) findExhausted(ctx context.Context, tx store.Tx, b *batch) error {
	if len(b.spenders) == 0 {
		return nil
	}
	postpaid, err := p.env.Core.Payments.PostpaidTx(ctx, tx, slices.Sorted(maps.Keys(b.spenders)))
	if err != nil {
		return err
	}
	maps.DeleteFunc(postpaid, func(_ string, is bool) bool { return !is })
	if len(postpaid) == 0 {
		return nil
	}
	states, err := p.env.DB.Buckets(tx).Load(ctx, db.Column(slices.Sorted(maps.Keys(postpaid)), buckets.CashID))
	if err != nil {
		return fmt.Errorf("read the buckets of postpaid accounts: %w", err)
	}
	for i := range states {
		if slices.ContainsFunc(states[i].Leases, func(l buckets.Lease) bool {
			return l.Region == states[i].Home && !l.Ended && (l.Wanted > l.Totals.G || l.Totals.Out() == 0)
		}) {
			b.exhausted = append(b.exhausted, states[i].Account)
		}
	}
	return nil
}

// checkExhausted has the regions asked about the services of accounts.
func (p *Projector) checkExhausted(ctx context.Context, tx store.Tx, accounts []string) error {
	if len(accounts) == 0 {
		return nil
	}
	_, err := db.Exec(ctx, tx, "check services without credit",
		`UPDATE subscription_status SET check_at = $2, version = version + 1
		WHERE subscription IN (SELECT id FROM published.subscriptions WHERE account = ANY($1::TEXT[]) AND NOT terminated)`,
		accounts, p.env.CoreNow())
	return err
}
