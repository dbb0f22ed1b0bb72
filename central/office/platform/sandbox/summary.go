package sandbox

import (
	"cmp"
	"context"
	"slices"

	"meridian/central/base/store"
	"meridian/central/database/corerows"
	"meridian/central/database/db"
	"meridian/central/office/kit/events"
	"meridian/central/office/kit/jobs"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
)

// ClockSummary is one kind of thing that happened during an advance.
type ClockSummary struct {
	Kind     string `doc:"fee.charged, fee.refunded, usage.charged, job.failed, or a kind of customer event." json:"kind"`
	Count    int64  `json:"count"`
	Amount   string `json:"amount,omitempty" needs:"money:read"`
	Currency string `json:"currency,omitempty" needs:"money:read"`
}

// summarise counts what has happened since the advance began. A failure costs only the summary.
func (s *service) summarise(ctx context.Context, r *record) []ClockSummary {
	totals, err := store.Read(ctx, s.Reports, "sandbox.summary", func(ctx context.Context, tx store.Tx) ([]events.Total, error) {
		totals, err := charges(ctx, tx, r.Ledgers)
		if err != nil {
			return nil, err
		}
		happened, err := events.Totals(ctx, tx, r.From)
		if err != nil {
			return nil, err
		}
		states, err := jobs.Count(ctx, tx)
		return slices.Concat(totals, happened, []events.Total{{Kind: "job.failed", Count: states[jobs.Failed]}}), err
	})
	if err != nil && ctx.Err() == nil {
		s.Log.Warn("the advance cannot be summarised", "error", err)
	}
	return db.Column(slices.DeleteFunc(totals, func(t events.Total) bool { return t.Count == 0 }), func(t events.Total) ClockSummary {
		line := ClockSummary{Kind: string(t.Kind), Count: t.Count}
		if t.Amount != 0 {
			line.Amount, line.Currency = t.Amount.String(), string(t.Currency)
		}
		return line
	})
}

// charges adds up the fees and usage that follow the cursors.
func charges(ctx context.Context, tx store.Tx, after []cursor) (out []events.Total, _ error) {
	names := map[journal.Kind]events.Kind{
		journal.KindRecurring: "fee.charged", journal.KindOneTime: "fee.charged", journal.KindOwed: "fee.charged",
		journal.KindCredit: "fee.refunded", journal.KindCharge: "usage.charged",
	}
	for _, c := range after {
		totals, err := corerows.LedgerTotals(ctx, tx, c.Region, c.Epoch, c.Seq)
		if err != nil {
			return nil, err
		}
		for _, t := range totals {
			kind, currency := names[journal.Kind(t.Kind)], money.Currency(t.Currency)
			if kind == "" {
				continue
			}
			i := slices.IndexFunc(out, func(o events.Total) bool { return o.Kind == kind && o.Currency == currency })
			if i < 0 {
				i, out = len(out), append(out, events.Total{Kind: kind, Currency: currency})
			}
			out[i].Count, out[i].Amount = out[i].Count+t.Count, out[i].Amount+money.Amount(t.Amount)
		}
	}
	slices.SortFunc(out, func(a, b events.Total) int {
		return cmp.Or(cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.Currency, b.Currency))
	})
	return out, nil
}
