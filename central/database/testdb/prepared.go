package testdb

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
)

// preparedVariable names a directory that the test programs of one run share. The first of them leaves a stopped
// server with the migrated template there, and each starts a copy of it.
const preparedVariable = "TEST_DATABASE_DIR"

// preparedTemplate is the template's name in that server.
const preparedTemplate = "migrated"

// copyPrepared fills dir with a copy of the run's server.
func copyPrepared(ctx context.Context, runDir, dir string) error {
	lock, err := os.Open(runDir) //nolint:gosec // the tests' runner names it
	if err != nil {
		return err
	}
	defer func() { _ = lock.Close() }() // nothing is written to it
	if err := syscall.Flock(int(lock.Fd()), syscall.LOCK_EX); err != nil {
		return err
	}
	server := filepath.Join(runDir, "server")
	if _, err := os.Stat(server); err != nil { //nolint:gosec // as above
		if err := prepare(ctx, server); err != nil {
			return err
		}
	}
	out, err := exec.CommandContext(ctx, "cp", "-a", server+"/.", dir).CombinedOutput() //nolint:gosec // as above
	if err != nil {
		return fmt.Errorf("cp: %w: %s", err, out)
	}
	return nil
}

// prepare gives the directory its name only when the server in it is complete and stopped.
func prepare(ctx context.Context, server string) error {
	dir, err := os.MkdirTemp(filepath.Dir(server), "unfinished-")
	if err != nil {
		return err
	}
	b, err := runPostgres(ctx, dir)
	if err != nil {
		return err
	}
	p := &pool{start: func() (backend, error) { return b, nil }}
	template, err := p.makeTemplate(ctx)
	if err == nil {
		err = b.exec(ctx, "ALTER DATABASE "+template.name()+" RENAME TO "+preparedTemplate)
	}
	if err := errors.Join(err, b.stop()); err != nil {
		return err
	}
	return os.Rename(dir, server) //nolint:gosec // the tests' runner names it
}
