package throttle

import (
	"context"
	"crypto/sha256"
	"fmt"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
)

const purgeBatch = 1000

// counter counts events in a window that opens with the first of them.
type counter struct {
	id     []byte
	limit  int64
	window time.Duration
	usage
}

type usage struct {
	Used   int64
	EndsAt time.Time
}

// newCounter hashes the name, which spreads the keys and bounds what a stranger's input can store.
func newCounter(limit int64, window time.Duration, name ...string) *counter {
	sum := sha256.Sum256(fmt.Appendf(nil, "%q", name))
	return &counter{id: sum[:16], limit: limit, window: window}
}

func (c *counter) full() bool { return c.Used >= c.limit }

func (g *Guard) load(ctx context.Context, tx store.Tx, counters ...*counter) error {
	now := g.env.Wall()
	for _, c := range counters {
		rows, err := db.Rows[usage](ctx, tx, "read a throttle", `SELECT used, ends_at FROM throttles WHERE id = $1 AND ends_at > $2`, c.id, now)
		if err != nil {
			return err
		}
		c.usage = usage{EndsAt: now.Add(c.window)}
		if len(rows) > 0 {
			c.usage = rows[0]
		}
	}
	return nil
}

// add changes counters that were loaded in the same transaction.
func (g *Guard) add(ctx context.Context, tx store.Tx, n int64, counters ...*counter) error {
	for _, c := range counters {
		var err error
		if c.Used += n; c.Used <= 0 {
			_, err = db.Exec(ctx, tx, "clear a throttle", `DELETE FROM throttles WHERE id = $1`, c.id)
		} else {
			_, err = db.Exec(ctx, tx, "save a throttle", `INSERT INTO throttles (id, used, ends_at) VALUES ($1, $2, $3)
				ON CONFLICT (id) DO UPDATE SET used = excluded.used, ends_at = excluded.ends_at`, c.id, c.Used, c.EndsAt)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// purge walks the table and deletes the counters whose window is over.
func (g *Guard) purge(ctx context.Context) error {
	now := g.env.Wall()
	for after := []byte{}; ; {
		ids, err := store.Read(ctx, g.env.DB, "throttle.expired", func(ctx context.Context, tx store.Tx) ([][]byte, error) {
			return db.Values[[]byte](ctx, tx, "expired throttles", `SELECT id FROM throttles
				WHERE id > $1 AND ends_at <= $2 ORDER BY id LIMIT $3`, after, now, purgeBatch)
		})
		if err != nil || len(ids) == 0 {
			return err
		}
		err = g.env.DB.Do(ctx, "throttle.purge", func(ctx context.Context, tx store.Tx) error {
			_, err := db.Exec(ctx, tx, "delete throttles", `DELETE FROM throttles WHERE id = ANY($1::BYTEA[]) AND ends_at <= $2`, ids, now)
			return err
		})
		if err != nil {
			return err
		}
		after = ids[len(ids)-1]
	}
}
