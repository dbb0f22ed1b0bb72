package corerows

import (
	"context"
	"slices"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/cockroach"
)

// The topics of changes whose keys are accounts.
const (
	ServicesChanged = cockroach.ServicesChanged
	SellerChanged   = cockroach.SellerChanged
)

// The topics of changes whose keys are days. Each is also the name of a daily roll-up.
const (
	FeesChanged     = "fees" // all charges but usage
	UsageChanged    = "usage"
	TrafficChanged  = "traffic"
	InvoicesChanged = "invoices"
	TaxesChanged    = "taxes"
)

// The topics of the monthly rows of services.
const (
	MonthsChanged = "months"     // one account's rows; see NoteMonths
	MonthsStale   = "all months" // the rows of any account, from the day in the key on
)

// NoteMonths records that the monthly rows of each account have changed from its day on. The key is the first such
// month as YYYY-MM, a space, and the account. The zero day stands for all months.
func NoteMonths(ctx context.Context, tx store.Tx, since map[string]time.Time) error {
	var keys []string
	for account, day := range since {
		// A plan's time zone can be ahead of that of the reports.
		keys = append(keys, day.AddDate(0, 0, -1).Format("2006-01 ")+account)
	}
	return NoteChanges(ctx, tx, keys, MonthsChanged)
}

// Changes is a subquery with the changes that the reports' roll-ups have not taken in.
const Changes = `(SELECT topic, key, id FROM rollup_changes)`

// NoteChanges records that the source of a roll-up has changed, for each key in each topic. Call it in the transaction
// of the change. It only inserts rows of its own, so writers never wait for each other.
func NoteChanges(ctx context.Context, tx store.Tx, keys []string, topics ...string) error {
	if len(keys) == 0 {
		return nil
	}
	return exec(ctx, tx, "note changes for the roll-ups", `INSERT INTO rollup_changes (topic, key)
		SELECT t.topic, k.key FROM unnest($1::TEXT[]) AS t (topic) CROSS JOIN unnest($2::TEXT[]) AS k (key)`,
		topics, slices.Compact(slices.Sorted(slices.Values(keys))))
}

// NoteDays is NoteChanges for dates.
func NoteDays(ctx context.Context, tx store.Tx, days []time.Time, topics ...string) error {
	days = slices.CompactFunc(slices.SortedFunc(slices.Values(days), time.Time.Compare), time.Time.Equal)
	keys := make([]string, len(days))
	for i, day := range days {
		keys[i] = day.Format(time.DateOnly)
	}
	return NoteChanges(ctx, tx, keys, topics...)
}

// ForgetChanges removes the changes with the given topics, keys and ids.
func ForgetChanges(ctx context.Context, tx store.Tx, topics, keys, ids []string) error {
	if len(ids) == 0 {
		return nil
	}
	// IS TRUE makes PostgreSQL hash the ids. As a join they would be compared in pairs, whatever the table's size.
	return exec(ctx, tx, "forget changes", `DELETE FROM rollup_changes WHERE topic = ANY($1::TEXT[]) AND key = ANY($2::TEXT[])
		AND (id IN (SELECT t.id FROM unnest($3::TEXT[]) AS t (id))) IS TRUE`, topics, keys, ids)
}
