// Package migrated gives a test's new installation an embedded database that already has the schema.
//
// Creating and migrating a database takes most of the CPU time of the first meridian up. A copy takes almost none.
package migrated

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"sync"
	"testing"

	"meridian/central/database/embedded"
	"meridian/internal/testkit/loopback"
)

// Template is a migrated database without an installation. It is created at its first use.
type Template struct {
	Program string // the meridian that migrates it
	Dir     string // where it is kept; the caller removes it

	once sync.Once
	err  error
}

// CopyTo creates dir with a copy of the database. meridian up then creates the rest of the installation there.
func (p *Template) CopyTo(t testing.TB, dir string) {
	t.Helper()
	host, _, _ := net.SplitHostPort(loopback.Free(t))
	p.once.Do(func() { p.err = p.create(t.Context(), host) })
	if p.err != nil {
		t.Fatal("create the template of the database: ", p.err)
	}
	if err := os.Mkdir(dir, 0o700); err != nil {
		t.Fatal(err)
	}
	if err := run(t.Context(), "cp", "-a", p.installation()+"/.", dir); err != nil {
		t.Fatal(err)
	}
}

func (p *Template) installation() string { return filepath.Join(p.Dir, "template") }

func (p *Template) create(ctx context.Context, host string) error {
	if err := os.MkdirAll(p.installation(), 0o700); err != nil {
		return err
	}
	// Without this file, meridian up refuses a directory that has a database.
	state := filepath.Join(p.installation(), "installation.json")
	if err := os.WriteFile(state, []byte(`{"format": 1}`), 0o600); err != nil {
		return err
	}
	cfg := embedded.DefaultConfig()
	cfg.Dir = filepath.Join(p.installation(), "store")
	db, err := embedded.Start(ctx, cfg)
	if err != nil {
		return err
	}
	// init writes only the schema into the database. Its keys and configuration are not used.
	unused := filepath.Join(p.Dir, "unused")
	err = run(ctx, p.Program, "init", "--dir", unused, "--host", host, "--api", host, "--store-url", db.URL())
	return errors.Join(err, db.Close())
}

func run(ctx context.Context, program string, args ...string) error {
	out, err := exec.CommandContext(ctx, program, args...).CombinedOutput() //nolint:gosec // a test names it
	if err != nil {
		return fmt.Errorf("%s %s: %w\n%s", program, args[0], err, out)
	}
	return nil
}
