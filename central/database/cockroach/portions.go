package cockroach

import (
	"context"

	"github.com/jackc/pgx/v5"
)

// maxStatement is how many bytes of long columns one statement carries, the last row
// aside. CockroachDB takes no message above 16 MiB (sql.conn.max_read_buffer_message_size),
// and a feed has rows of a megabyte for each region.
const maxStatement = 8 << 20

// portions hands rows over in order, as many at a time as one statement carries.
func portions[T any](in []T, size func(T) int, do func(from int, part []T) error) error {
	for from := 0; from < len(in); {
		to, sum := from, 0
		for to < len(in) && sum < maxStatement {
			sum += size(in[to])
			to++
		}
		if err := do(from, in[from:to]); err != nil {
			return err
		}
		from = to
	}
	return nil
}

// maxRead is how many bytes of long columns someRows keeps, the last row aside.
const maxRead = 32 << 20

// someRows reads the first rows of a query, at least one if there is any: those that
// follow after maxRead bytes are passed over and take no memory.
func someRows[T any](ctx context.Context, t *tx, what string, size func(T) int, scan func(pgx.CollectableRow) (T, error), sql string, args ...any) ([]T, error) {
	kept, sum := 0, 0
	out, err := rows(ctx, t, what, func(r pgx.CollectableRow) (v T, err error) {
		if sum >= maxRead {
			return v, nil
		}
		v, err = scan(r)
		kept, sum = kept+1, sum+size(v)
		return v, err
	}, sql, args...)
	return out[:min(kept, len(out))], err
}
