package embedded

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"

	"github.com/jackc/pgx/v5"
)

// ErrNoDump says that a store is not a PostgreSQL, so this package cannot dump it.
var ErrNoDump = errors.New("the embedded database is CockroachDB")

// Tools are pg_dump and pg_restore of the version that wrote a store.
type Tools struct{ bin string }

// ToolsFor finds the programs for the store in dir.
func ToolsFor(dir string) (Tools, error) {
	if exists(filepath.Join(dir, "cockroach", "data")) {
		return Tools{}, ErrNoDump
	}
	pg := postgres{dir: filepath.Join(dir, "postgres")}
	if err := pg.findBinaries(); err != nil {
		return Tools{}, err
	}
	return Tools{pg.bin}, nil
}

// Dump writes the database at storeURL to file, in pg_dump's custom format. The dump shows the
// database at the instant at which around calls fix, which it must do once.
func (t Tools) Dump(ctx context.Context, storeURL, file string, around func(fix func() error) error) error {
	conn, err := pgx.Connect(ctx, storeURL)
	if err != nil {
		return fmt.Errorf("connect to the database: %w", err)
	}
	defer func() { _ = conn.Close(ctx) }() // it wrote nothing
	var snapshot string
	err = around(func() error {
		if _, err := conn.Exec(ctx, `BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY`); err != nil {
			return err
		}
		return conn.QueryRow(ctx, `SELECT pg_export_snapshot()`).Scan(&snapshot)
	})
	if err != nil {
		return err
	}
	return t.run(ctx, storeURL, "pg_dump", "--format=custom", "--compress=1", "--snapshot="+snapshot, "--file="+file)
}

// Load reads a dump into the empty database at storeURL.
func (t Tools) Load(ctx context.Context, storeURL, file string) error {
	if err := t.run(ctx, storeURL, "pg_restore", "--no-owner", "--no-privileges", "--single-transaction", file); err != nil {
		return err
	}
	conn, err := pgx.Connect(ctx, storeURL)
	if err != nil {
		return fmt.Errorf("connect to the database: %w", err)
	}
	_, err = conn.Exec(ctx, `ANALYZE`) // a dump has no planner statistics
	return errors.Join(err, conn.Close(ctx))
}

// run keeps the password out of the command line, which other users can read.
func (t Tools) run(ctx context.Context, storeURL, program string, args ...string) error {
	u, err := url.Parse(storeURL)
	if err != nil {
		return errors.New("the database's URL is malformed")
	}
	password, _ := u.User.Password()
	u.User = url.User(u.User.Username())
	args = append([]string{"--no-password", "--dbname=" + u.String()}, args...)
	cmd := exec.CommandContext(ctx, filepath.Join(t.bin, program), args...) //nolint:gosec // a program of the installed PostgreSQL
	cmd.Env = []string{"PATH=" + os.Getenv("PATH"), "LC_ALL=C", "PGPASSWORD=" + password}
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true} // Ctrl-C reaches it through ctx
	out, err := cmd.CombinedOutput()
	if errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("%s is not in %s: install PostgreSQL's client programs", program, t.bin)
	}
	if err != nil {
		return fmt.Errorf("%s: %w: %s", program, err, strings.TrimSpace(tail(out)))
	}
	return nil
}
