package cockroach

import (
	"context"

	"github.com/jackc/pgx/v5"

	"meridian/central/base/readahead"
	"meridian/central/core/ledger"
)

// The ledger's reads for all accounts of a batch. See package readahead.

// maxEntriesAhead bounds the entries that a batch keeps from one instant on. Accounts beyond it are read singly.
const maxEntriesAhead = 50_000

type (
	entriesFrom  int64
	archivedFrom int64
)

type accountRecord struct {
	ledger.Record
	account string
	at      int64
}

// withMore is a row with further columns after those that its reader knows.
type withMore struct {
	pgx.CollectableRow
	more []any
}

func (r withMore) Scan(into ...any) error { return r.CollectableRow.Scan(append(into, r.more...)...) }

func scanAccountRecord(r pgx.CollectableRow) (out accountRecord, err error) {
	out.Record, err = scanRecord(withMore{r, []any{&out.account, &out.at}})
	return out, err
}

// entriesAhead is RemainingOf for an account of a batch.
func (t ledgerStore) entriesAhead(
	ctx context.Context, account string, from, to int64, limit int,
) (records []ledger.Record, found bool, _ error) {
	readAll := func(ids []string) (map[string][]accountRecord, error) {
		all, err := rows(ctx, t.tx, "entries of accounts", scanAccountRecord, `SELECT region, epoch, seq, raw, hash,
				account, at_us FROM ledger_entries
			WHERE account = ANY($1::TEXT[]) AND account <> '' AND at_us >= $2 AND NOT suspense
			ORDER BY account, at_us, region, epoch, seq LIMIT $3`, ids, from, maxEntriesAhead)
		byAccount := readahead.Group(ids, all, func(r *accountRecord) string { return r.account })
		if len(all) == maxEntriesAhead {
			for _, id := range ids {
				if len(byAccount[id]) == 0 {
					delete(byAccount, id)
				}
			}
			delete(byAccount, all[len(all)-1].account)
		}
		return byAccount, err
	}
	all, found, err := readahead.Get(ctx, t.tx, entriesFrom(from), readahead.Account, account, readAll)
	for i := range all {
		if all[i].at < to && len(records) < limit {
			records = append(records, all[i].Record)
		}
	}
	return records, found, err
}

// nothingArchived reports whether an account of a batch is known to have no archived sums from an instant on.
func (t ledgerStore) nothingArchived(ctx context.Context, account string, from int64) (bool, error) {
	return readahead.Lacks(ctx, t.tx, archivedFrom(from), readahead.Account, account, func(ids []string) ([]string, error) {
		return rows(ctx, t.tx, "accounts with archived sums", pgx.RowTo[string], `SELECT DISTINCT account FROM archived_usage
			WHERE account = ANY($1::TEXT[]) AND day >= $2::DATE`, ids, dayNear(from, -1))
	})
}
