package backup

import (
	"context"
	"errors"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"time"

	"meridian/cmd/meridian/cli/exitcode"
	"meridian/cmd/meridian/install"
)

// SandboxOfDump is RestoreSandbox for a dump of an external database. keys is the directory of a centre server, or a
// copy of its centre.yaml and keys.
func SandboxOfDump(ctx context.Context, dir, dump, keys string, o SandboxOptions, log *slog.Logger) (Sandbox, error) {
	return newSandbox(ctx, dir, o, log, func(staging string) (m Manifest, err error) {
		if m.TakenAt, err = dumpTime(dump); err != nil {
			return m, err
		}
		if err := stageKeys(keys, staging); err != nil {
			return m, exitcode.Misuse("--keys: %w: give the directory that has the centre's centre.yaml and keys", err)
		}
		whole, err := filepath.Abs(dump)
		if err != nil {
			return m, err
		}
		return m, os.Symlink(whole, filepath.Join(staging, dumpName))
	})
}

// dumpTime checks a dump's format, and returns when the file was last written. Nothing in it is newer.
func dumpTime(path string) (time.Time, error) {
	const magic = "PGDMP"
	f, err := os.Open(path) //nolint:gosec // the user's own file
	if err != nil {
		return time.Time{}, exitcode.Misuse("--from: %w", err)
	}
	defer func() { _ = f.Close() }() // it was only read
	head := make([]byte, len(magic))
	if _, err := io.ReadFull(f, head); err != nil || string(head) != magic {
		return time.Time{}, exitcode.Misuse("%s is not in pg_dump's custom format: make it with pg_dump --format=custom", path)
	}
	info, err := f.Stat()
	if err != nil {
		return time.Time{}, err
	}
	return info.ModTime().UTC().Truncate(time.Second), nil
}

// stageKeys lays out a centre's configuration, keys and list of erasures as a backup has them.
func stageKeys(dir, staging string) error {
	dir, err := filepath.Abs(dir)
	if err != nil {
		return err
	}
	cfg, err := peekResolved(filepath.Join(dir, install.CentreConfig), nil)
	if err != nil {
		return err
	}
	for _, name := range []string{install.CentreConfig, install.KeysDir} {
		err = errors.Join(err, os.Symlink(filepath.Join(dir, name), filepath.Join(staging, name)))
	}
	erasures := cfg.ErasureFile
	if !filepath.IsAbs(erasures) {
		erasures = filepath.Join(dir, erasures)
	}
	if cfg.ErasureFile == "" || !exists(erasures) {
		return errors.Join(err, os.WriteFile(filepath.Join(staging, erasuresName), nil, 0o600))
	}
	return errors.Join(err, os.Symlink(erasures, filepath.Join(staging, erasuresName)))
}
