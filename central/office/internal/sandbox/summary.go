package sandbox

import (
	"context"
	"slices"

	"meridian/central/office/db"
	"meridian/central/office/events"
	"meridian/central/office/jobs"
	"meridian/central/store"
	"meridian/internal/journal"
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

// charges adds up the ledgers' entries in money that follow the cursors.
func charges(ctx context.Context, tx store.Tx, after []cursor) ([]events.Total, error) {
	kinds := []journal.Kind{journal.KindRecurring, journal.KindOneTime, journal.KindOwed, journal.KindCredit, journal.KindCharge}
	names := []string{"fee.charged", "fee.charged", "fee.charged", "fee.refunded", "usage.charged"}
	number := func(n uint64) int64 { return int64(n) }
	return db.Rows[events.Total](ctx, tx, "add up charges", `SELECT k.name AS kind, a.currency, count(*) AS count, sum(e.amount)::INT8 AS amount
		FROM unnest($1::TEXT[], $2::INT8[], $3::INT8[]) AS c (region, epoch, seq)
		JOIN ledger_entries AS e ON e.region = c.region AND (e.epoch, e.seq) > (c.epoch, c.seq)
		JOIN unnest($4::INT8[], $5::TEXT[]) AS k (kind, name) ON k.kind = e.kind
		JOIN accounts AS a ON a.id = e.account AND a.currency = e.unit GROUP BY k.name, a.currency ORDER BY k.name, a.currency`,
		db.Column(after, func(c cursor) string { return c.Region }), db.Column(after, func(c cursor) int64 { return number(c.Epoch) }),
		db.Column(after, func(c cursor) int64 { return number(c.Seq) }), db.Column(kinds, func(k journal.Kind) int64 { return int64(k) }), names)
}
