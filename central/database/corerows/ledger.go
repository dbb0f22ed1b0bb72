package corerows

import (
	"context"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
)

// LedgerTotal is the number and the sum of the ledger entries of one kind and currency.
type LedgerTotal struct {
	Kind, Count, Amount int64
	Currency            string
}

// LedgerTotals adds up a region's entries in money that follow a place in its ledger.
func LedgerTotals(ctx context.Context, tx store.Tx, region string, epoch, seq uint64) ([]LedgerTotal, error) {
	return db.Rows[LedgerTotal](ctx, tx, "add up ledger entries", `SELECT e.kind::INT8 AS kind, a.currency, count(*) AS count,
			sum(e.amount)::INT8 AS amount
		FROM ledger_entries AS e JOIN accounts AS a ON a.id = e.account AND a.currency = e.unit
		WHERE e.region = $1 AND (e.epoch, e.seq) > ($2, $3) GROUP BY e.kind, a.currency`, region, int64(epoch), int64(seq))
}

// CorrectBalanceOrder adds differences to the copies of accounts' balances.
func CorrectBalanceOrder(ctx context.Context, tx store.Tx, accounts, currencies []string, differences []int64) error {
	return exec(ctx, tx, "correct the order of balances", `INSERT INTO balance_order AS o (account, currency, balance)
		SELECT account, currency, balance FROM unnest($1::TEXT[], $2::TEXT[], $3::INT8[]) AS t (account, currency, balance)
		ON CONFLICT (account, currency) DO UPDATE SET balance = o.balance + excluded.balance`, accounts,
		currencies, differences)
}

// ArchivedSince reports whether usage after an instant has left the database for the archive. No regions stands for all.
func ArchivedSince(ctx context.Context, tx store.Tx, regions []string, at time.Time) (bool, error) {
	return db.Value[bool](ctx, tx, "find archived usage", `SELECT EXISTS (SELECT 1 FROM archive_files WHERE region > ''
		AND NOT restored AND last_us > $2 AND (cardinality($1::TEXT[]) = 0 OR region = ANY($1::TEXT[])))`,
		append([]string{}, regions...), at.UnixMicro())
}

// LastEntry returns the newest entry of some kinds in a region's present epoch, or nil if it has none. It finds only
// watermarks and the epoch's first entry, which have an index.
func LastEntry(ctx context.Context, tx store.Tx, region string, kinds ...int16) ([]byte, error) {
	return db.Value[[]byte](ctx, tx, "read a region's last entry", `SELECT (SELECT raw FROM ledger_entries
		WHERE region = $1 AND epoch = (SELECT epoch FROM regions WHERE name = $1) AND kind = ANY($2::INT2[])
		AND kind IN (1, 27) ORDER BY seq DESC LIMIT 1)`, region, kinds)
}

// InSuspense returns those of the accounts of whose cash an ended epoch has a part: see buckets.State.InSuspense.
func InSuspense(ctx context.Context, tx store.Tx, accounts []string) ([]string, error) {
	return db.Values[string](ctx, tx, "read whose money is in suspense", `SELECT DISTINCT a.id
		FROM unnest($1::TEXT[]) AS a (id) JOIN leases AS l ON l.bucket = a.id || '/cash' JOIN regions AS r ON r.name = l.region
		WHERE (r.revoked OR l.epoch < r.epoch)
			AND l.granted + l.taken + l.borrowed - l.repaid - l.spent - l.returned > l.released`, accounts)
}
