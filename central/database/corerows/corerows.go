// Package corerows holds the statements by which the office changes rows of the core's tables: its marks, numbers
// and sign-ins. None of them moves money. A feature calls these functions and never writes such a table itself.
package corerows

import (
	"context"

	"meridian/central/base/store"
	"meridian/central/database/cockroach"
)

// CorrectionKeys are the keys of corrections, column by column.
type CorrectionKeys struct {
	Accounts, Regions      []string
	Epochs, Seqs, Versions []int64
}

// MarkCorrections records the generation of the projections that includes the corrections.
func MarkCorrections(ctx context.Context, tx store.Tx, generation int64, k CorrectionKeys) error {
	return exec(ctx, tx, "mark corrections", `UPDATE corrections AS c SET projected = $1
		FROM unnest($2::TEXT[], $3::TEXT[], $4::INT8[], $5::INT8[], $6::INT8[]) AS t (account, region, epoch, seq, version)
		WHERE c.account = t.account AND c.region = t.region AND c.epoch = t.epoch AND c.seq = t.seq AND c.version = t.version`,
		generation, k.Accounts, k.Regions, k.Epochs, k.Seqs, k.Versions)
}

// MarkLateEntries records the generation of the projections that includes the late entries.
func MarkLateEntries(ctx context.Context, tx store.Tx, generation int64, regions []string, epochs, seqs []int64) error {
	return exec(ctx, tx, "mark late entries", `UPDATE late_entries AS l SET projected = $1
		FROM unnest($2::TEXT[], $3::INT8[], $4::INT8[]) AS t (region, epoch, seq)
		WHERE l.region = t.region AND l.epoch = t.epoch AND l.seq = t.seq`, generation, regions, epochs, seqs)
}

// MarkBooked marks journals as posted to the general ledger, and returns how many were not marked before.
func MarkBooked(ctx context.Context, tx store.Tx, sources []string) (int64, error) {
	return cockroach.Exec(ctx, tx, "claim journals",
		`UPDATE journals SET booked = true WHERE source = ANY($1::TEXT[]) AND booked IS NULL`, sources)
}

// RemainingExcess is an SQL expression: the open excess of the account that the restore finding f is about.
const RemainingExcess = `(SELECT coalesce(sum(c.amount - c.served), 0)::INT8 FROM claims AS c
	WHERE f.kind = 'excess' AND c.bucket = f.subject || '/cash' AND c.kind = 'restore_excess')`

// MissingMoney is the whole excess of the restore finding f. It leaves out settled claims that are over a day older
// than the finding, which are those of an earlier restore.
const MissingMoney = `(SELECT coalesce(sum(c.amount), 0)::INT8 FROM claims AS c
	WHERE f.kind = 'excess' AND c.bucket = f.subject || '/cash' AND c.kind = 'restore_excess'
		AND (c.served < c.amount OR c.at_us > f.at_us - 86400000000))`

// ReviewFindings closes the restore findings of a kind, or of all kinds, that have no excess left. It returns how many.
func ReviewFindings(ctx context.Context, tx store.Tx, kind string) (int64, error) {
	return cockroach.Exec(ctx, tx, "review findings", `UPDATE restore_findings AS f SET reviewed = true
		WHERE NOT f.reviewed AND $1::TEXT IN ('', f.kind) AND `+RemainingExcess+` = 0`, kind)
}

// ReplaceResponse replaces the body of an idempotency record.
func ReplaceResponse(ctx context.Context, tx store.Tx, operator, key string, body []byte) error {
	return exec(ctx, tx, "scrub a stored response",
		`UPDATE idempotency SET body = $3 WHERE operator = $1 AND key = $2`, operator, key, body)
}

func exec(ctx context.Context, tx store.Tx, what, sql string, args ...any) error {
	_, err := cockroach.Exec(ctx, tx, what, sql, args...)
	return err
}

// LateReady selects the late entries that count. Those without an account are never settled, so an action among them
// counts once it is approved.
const LateReady = `(settled_at <> 0 OR kind = 29 AND account = ''
	AND seq <= (SELECT l.approved FROM late_ledgers AS l WHERE l.region = late_entries.region AND l.epoch = late_entries.epoch))`
