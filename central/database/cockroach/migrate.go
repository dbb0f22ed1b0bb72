package cockroach

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"embed"
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"sync"
	"time"

	"github.com/jackc/pgx/v5"

	"meridian/central/database/internal/seam"
)

//go:embed migrations/*.sql
var migrationFiles embed.FS

// ErrMigration: the database's schema is not the one of this program.
var ErrMigration = errors.New("schema migration")

const (
	migrationLease = 2 * time.Minute        // a runner that died lets others in after this
	migrationPoll  = 100 * time.Millisecond // while another runner has the lease
	migrationLock  = time.Second            // for which a statement waits for its table, and all others behind it
	migrationLocks = 60                     // times that it does

	migrationReports = 5 * time.Second
)

// bootstrap makes the two tables that migrating itself needs.
func bootstrap() []string {
	return []string{
		`CREATE TABLE IF NOT EXISTS schema_migrations (name TEXT NOT NULL PRIMARY KEY, checksum TEXT NOT NULL, applied_at INT8 NOT NULL)`,
		`CREATE TABLE IF NOT EXISTS schema_lease (id INT2 NOT NULL PRIMARY KEY, holder TEXT NOT NULL, expires_at INT8 NOT NULL)`,
		`INSERT INTO schema_lease (id, holder, expires_at) VALUES (1, '', 0) ON CONFLICT (id) DO NOTHING`,
	}
}

// migrator is one run of migrations.
type migrator struct {
	db     *DB
	files  fs.FS         // migrations/*.sql
	lease  time.Duration // how long others wait for a runner that died
	before func(file string)
	holder string
	logged time.Time // the last report of progress

	spreadOnPostgres bool
}

// Migrate brings the schema up to this program's: each file of migrations is one
// idempotent statement, run on its own and recorded with its checksum. Any number
// of servers may call it at once, and others may serve meanwhile; a lease row lets
// one work at a time, is kept while that one lives, and passes on 2 minutes after
// it died. It fails with ErrMigration when a file that was applied has changed
// since, or if the schema floor is above this release. Files that another version of
// the program has applied are left alone, and so are those that wait for upgrade steps.
func (db *DB) Migrate(ctx context.Context) error {
	return db.MigrateWith(ctx, seam.Migration{Files: migrationFiles, Lease: migrationLease, Before: func(string) {}})
}

// MigrateWith is Migrate with other files or another lease, for this package's tests.
func (db *DB) MigrateWith(ctx context.Context, with seam.Migration) error {
	m := migrator{db: db, files: with.Files, lease: with.Lease, before: with.Before, spreadOnPostgres: with.SpreadOnPostgres}
	return m.run(ctx)
}

func (m *migrator) run(ctx context.Context) error {
	conn, err := m.db.pool.acquire(ctx)
	if err != nil {
		return fmt.Errorf("migrate: %w", connected(err))
	}
	c := conn.Conn()
	defer func() { // with its setting
		end, done := context.WithTimeout(context.WithoutCancel(ctx), rollbackTimeout)
		defer done()
		_ = c.Close(end) // the pool forgets it either way
		conn.Release()
	}()
	limits := parameters{
		"statement_timeout": "0", // an index on a large table takes as long as it takes
		"lock_timeout":      milliseconds(min(m.db.cfg.LockTimeout, migrationLock)),
	}
	statements := bootstrap()
	if m.db.Pooled() {
		stateOf(c.PgConn()).local = limits.statement(true)
	} else {
		for name, value := range limits {
			statements = append([]string{`SET ` + name + ` = ` + value}, statements...)
		}
	}
	for _, sql := range statements {
		if err := execAlone(ctx, c, sql); err != nil {
			return fmt.Errorf("prepare migrations: %w", classify(err))
		}
	}
	if err := unlockNewTables(ctx, c); err != nil {
		return fmt.Errorf("prepare migrations: %w", classify(err))
	}
	m.holder = rand.Text()
	if err := m.take(ctx, c); err != nil {
		return err
	}
	work, cancel := context.WithCancelCause(ctx)
	var keeper sync.WaitGroup
	keeper.Go(func() { m.keep(work, cancel) })
	err = m.apply(work, c)
	if lost := context.Cause(work); err != nil && lost != nil && ctx.Err() == nil {
		err = errors.Join(lost, err)
	}
	cancel(nil)
	keeper.Wait()
	release, done := context.WithTimeout(context.WithoutCancel(ctx), rollbackTimeout)
	defer done()
	_, relErr := m.db.pool.Exec(release, `UPDATE schema_lease SET holder = '', expires_at = 0 WHERE id = 1 AND holder = $1`, m.holder)
	return errors.Join(err, relErr)
}

// keep renews the lease, on a connection of its own: one statement may take longer
// than the lease lasts. When the lease is lost, the work is stopped.
func (m *migrator) keep(ctx context.Context, cancel context.CancelCauseFunc) {
	t := time.NewTicker(m.lease / 4)
	defer t.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-t.C:
		}
		tag, err := m.db.pool.Exec(ctx, `UPDATE schema_lease SET expires_at = $2 WHERE id = 1 AND holder = $1`,
			m.holder, time.Now().Add(m.lease).UnixMicro())
		if err == nil && tag.RowsAffected() != 1 {
			cancel(fmt.Errorf("%w: another server took over the migration lock: start this server again", ErrMigration))
			return
		}
		// A failure to renew is tried again; if it lasts, step finds out.
	}
}

// execAlone runs one statement outside a transaction, again when another session
// was making the same thing: both servers then report a failure of the catalog
// that a second run finds settled.
func execAlone(ctx context.Context, c *pgx.Conn, sql string, args ...any) error {
	if local := stateOf(c.PgConn()).local; local != "" && len(args) == 0 {
		sql = local + ";\n" + sql // one message is one transaction
	}
	var err error
	for n := 1; n <= 5; n++ {
		_, err = c.Exec(ctx, sql, args...)
		switch sqlState(err) {
		case codeSerialization, codeDeadlock, codeUnique, "42P07", "42710", "XX000":
			if perr := pause(ctx, n); perr != nil {
				return perr
			}
			continue
		}
		return err
	}
	return err
}

// take waits until this runner holds the lease row.
func (m *migrator) take(ctx context.Context, c *pgx.Conn) error {
	poll := time.NewTicker(migrationPoll)
	defer poll.Stop()
	for {
		now := time.Now()
		tag, err := c.Exec(ctx, `UPDATE schema_lease SET holder = $1, expires_at = $2 WHERE id = 1 AND expires_at < $3`,
			m.holder, now.Add(m.lease).UnixMicro(), now.UnixMicro())
		if err != nil && sqlState(err) != codeSerialization {
			return fmt.Errorf("take the migration lease: %w", classify(err))
		}
		if err == nil && tag.RowsAffected() == 1 {
			return nil
		}
		select {
		case <-ctx.Done():
			return fmt.Errorf("wait for the migration lease: %w", ctx.Err())
		case <-poll.C:
		}
	}
}

func (m *migrator) apply(ctx context.Context, c *pgx.Conn) error {
	applied := make(map[string]string)
	r, err := c.Query(ctx, `SELECT name, checksum FROM schema_migrations`)
	if err != nil {
		return fmt.Errorf("read schema_migrations: %w", err)
	}
	var name, sum string
	if _, err := pgx.ForEachRow(r, []any{&name, &sum}, func() error { applied[name] = sum; return nil }); err != nil {
		return fmt.Errorf("read schema_migrations: %w", err)
	}
	if applied[floorMigration] != "" {
		if err := checkFloor(ctx, c); err != nil {
			return err
		}
	}
	files, err := fs.Glob(m.files, "migrations/*.sql") // sorted by name
	if err != nil {
		return err
	}
	var refused error
	for i, file := range files {
		body, err := fs.ReadFile(m.files, file)
		if err != nil {
			return err
		}
		digest := sha256.Sum256(body)
		checksum := hex.EncodeToString(digest[:])
		if before, done := applied[file]; done {
			if before != checksum {
				return fmt.Errorf("%w: %s was applied with checksum %.12s…, but this build has %.12s…: run the matching build, or restore the file and add a new migration",
					ErrMigration, file, before, checksum)
			}
			continue
		}
		if err := m.step(ctx, c, file, string(body), checksum); err != nil {
			refused = errors.Join(refused, err)
			if !m.db.cfg.MigratePastRefusals || sqlState(err) == "" {
				return refused
			}
		}
		m.report(ctx, i+1, len(files))
	}
	switch {
	case isCockroach(c):
		return errors.Join(refused, m.spread(ctx, c, files, hashSharded))
	case m.spreadOnPostgres:
		return errors.Join(refused, m.spread(ctx, c, files, ""))
	}
	return refused
}

// report logs the first step and the last, and one in between every few seconds.
func (m *migrator) report(ctx context.Context, done, total int) {
	if log := m.db.cfg.MigrationLog; log != nil && (done == total || time.Since(m.logged) >= migrationReports) {
		m.logged = time.Now()
		log.InfoContext(ctx, "migrating the schema", "done", done, "total", total)
	}
}

// execPatiently changes the schema, and tries again while a transaction keeps the table.
func execPatiently(ctx context.Context, c *pgx.Conn, sql string) error {
	err := execAlone(ctx, c, sql)
	for n := 1; n < migrationLocks && sqlState(err) == codeLockTimeout; n++ {
		if err = pause(ctx, n); err == nil {
			err = execAlone(ctx, c, sql)
		}
	}
	if sqlState(err) == codeLockTimeout {
		err = fmt.Errorf("a transaction keeps its table: wait until it is done, such as a backup, and start again: %w", err)
	}
	return err
}

// step runs one file and records it, while the lease is still ours.
func (m *migrator) step(ctx context.Context, c *pgx.Conn, file, sql, checksum string) error {
	if waits, err := waitsForSteps(ctx, c, sql); err != nil || waits {
		return err
	}
	now := time.Now()
	tag, err := c.Exec(ctx, `UPDATE schema_lease SET expires_at = $2 WHERE id = 1 AND holder = $1`, m.holder, now.Add(m.lease).UnixMicro())
	if err != nil && sqlState(err) != codeSerialization { // the keeper has just renewed it
		return fmt.Errorf("keep the migration lease: %w", classify(err))
	}
	if err == nil && tag.RowsAffected() != 1 {
		return fmt.Errorf("%w: another server took over the migration lock: start this server again", ErrMigration)
	}
	m.before(file)
	if err := execPatiently(ctx, c, sql); err != nil {
		return fmt.Errorf("%w: %s: %w", ErrMigration, file, err)
	}
	if err := execAlone(ctx, c, `INSERT INTO schema_migrations (name, checksum, applied_at) VALUES ($1, $2, $3) ON CONFLICT (name) DO NOTHING`,
		file, checksum, now.UnixMicro()); err != nil {
		return fmt.Errorf("record %s: %w", file, err)
	}
	return nil
}
