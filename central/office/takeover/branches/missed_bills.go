package branches

import (
	"context"
	"time"

	"meridian/central/base/store"
	"meridian/central/office/billing/runs"
	"meridian/central/office/kit/jobs"
	"meridian/internal/pure/money"
)

// missedFees sums the fees that fell due between the extract and a time. The region charges them at the cut-over.
func (l *loader) missedFees(u *unit, until time.Time) (sum money.Amount) {
	for i := range u.subscriptions {
		sub, first := &u.subscriptions[i], u.target.Subscriptions[i].FirstDay
		begins := time.Unix(first, 0).In(l.pack.Location())
		due := begins
		if sub.Terms.Arrears {
			due = periodEnd(begins, sub.Terms.Period)
		}
		if first != 0 && !due.After(until) {
			sum += l.agreedFee(sub, begins)
		}
	}
	return sum
}

// missedInvoice returns when an account gets the invoice of a billing day that has passed since the extract, or the zero
// time if it has missed none. That is the next midnight, which leaves the region time to charge the fees.
func (l *loader) missedInvoice(u *unit) (time.Time, error) {
	if l.forecast == nil || !l.forecast.scheduled {
		return time.Time{}, nil
	}
	cycle, err := l.forecast.invoices.Keeping(u.profile)
	if err != nil {
		return time.Time{}, err
	}
	now := l.Now()
	missed := cycle.Ends(l.midnight(l.pack.Branch.ExtractedAt).Add(-time.Second), 1)[0]
	tomorrow := l.midnight(now).AddDate(0, 0, 1)
	if missed.After(now) || l.missedFees(u, missed) == 0 || !tomorrow.Before(cycle.Ends(now, 1)[0]) {
		return time.Time{}, nil
	}
	return tomorrow, nil
}

func (l *loader) scheduleMissedInvoices(ctx context.Context, tx store.Tx, units []unit) error {
	var requests []jobs.Request
	for i := range units {
		at, err := l.missedInvoice(&units[i])
		if err != nil {
			return err
		}
		if !at.IsZero() {
			requests = append(requests, runs.MissedInvoice(units[i].target.ID, at))
		}
	}
	_, err := l.Jobs.Enqueue(ctx, tx, requests...)
	return err
}
