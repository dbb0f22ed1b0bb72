// Package multiply makes a benchmark's database larger by copying its only region, with all customers and their history.
// It knows no money rule: it renames rows, and repairs the sums, numbers and hashes that span them.
//
// The ids of the region's customers, accounts and subscriptions must contain the region's name. It needs PostgreSQL,
// and no centre may run meanwhile.
package multiply

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"
	"golang.org/x/sync/errgroup"

	"meridian/central/base/datakey"
)

const (
	workers   = 2
	maxCopies = 256 // see shiftID
)

// Job says what to copy.
type Job struct {
	URL string
	Key *datakey.Key
	// Regions has the existing region, and then the name of each copy. All names have the same length.
	Regions []string
	Say     func(format string, args ...any)

	sharedIDs map[string]bool
}

// Run makes the copies. After an error the database is unusable.
func (j *Job) Run(ctx context.Context) error {
	for _, name := range j.Regions {
		if len(name) != len(j.Regions[0]) || len(j.Regions) > maxCopies {
			return fmt.Errorf("regions %v: give at most %d names of one length", j.Regions, maxCopies)
		}
	}
	return j.connected(ctx, func(conn *pgx.Conn) error {
		if err := j.prepare(ctx, conn); err != nil {
			return fmt.Errorf("prepare the copy: %w", err)
		}
		tables, err := listTables(ctx, conn)
		if err != nil {
			return err
		}
		if err := without(ctx, conn, func() error { return j.copyTables(ctx, tables) }, foreignKeys); err != nil {
			return err
		}
		_, err = conn.Exec(ctx, endEpochs)
		return err
	})
}

func (j *Job) copyTables(ctx context.Context, tables []table) error {
	all, ctx := errgroup.WithContext(ctx)
	all.SetLimit(workers)
	for _, t := range tables {
		all.Go(func() error {
			if err := j.connected(ctx, func(conn *pgx.Conn) error { return j.copyTable(ctx, conn, &t) }); err != nil {
				return fmt.Errorf("copy table %s: %w", t.Name, err)
			}
			return nil
		})
	}
	return all.Wait()
}

func (j *Job) connected(ctx context.Context, use func(*pgx.Conn) error) error {
	cfg, err := pgx.ParseConfig(j.URL)
	if err != nil {
		return err
	}
	cfg.RuntimeParams["default_transaction_isolation"] = "read committed"
	cfg.RuntimeParams["maintenance_work_mem"] = "1GB"
	conn, err := pgx.ConnectConfig(ctx, cfg)
	if err != nil {
		return err
	}
	defer func() { _ = conn.Close(ctx) }() // its work is committed
	return use(conn)
}
