package backup

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"time"

	"meridian/central/base/datakey"
	"meridian/central/database/cockroach"
	"meridian/central/database/embedded"
	"meridian/cmd/meridian/config"
	"meridian/cmd/meridian/install"
	"meridian/cmd/meridian/install/backup/anonymise"
	"meridian/cmd/meridian/install/backup/detach"
	"meridian/internal/process/clockfile"
)

// SandboxOptions say how a backup becomes a sandbox.
type SandboxOptions struct {
	Options   install.Options // its own addresses
	Anonymise bool
}

// Sandbox describes a sandbox that was made from a backup.
type Sandbox struct {
	Manifest
	Start   time.Time // of its clock
	Regions []string  // that get a local node
	Admin   string    // the login of keys/admin.token
}

// RestoreSandbox makes a sandbox of a backup, in an empty directory. After an error the directory is empty again, and
// after a crash nothing starts in it.
func RestoreSandbox(ctx context.Context, dir string, from File, o SandboxOptions, log *slog.Logger) (s Sandbox, err error) {
	return newSandbox(ctx, dir, o, log, func(staging string) (Manifest, error) {
		// Without these, the extracted files can neither start nor find production's database.
		return from.unpack(ctx, staging, install.StateFile, install.StoreURLFile, install.DataDir, install.RegionsDir)
	})
}

// source fills a directory with the files of a backup.
type source func(staging string) (Manifest, error)

func newSandbox(ctx context.Context, dir string, o SandboxOptions, log *slog.Logger, from source) (s Sandbox, err error) {
	d, err := install.Open(dir)
	if err != nil {
		return s, err
	}
	defer d.Close()
	if err := d.BeginSandbox(ctx, o.Options); err != nil {
		return s, err
	}
	staging := d.Resolve(restoreDir)
	err = s.build(ctx, d, from, staging, o.Anonymise, log)
	if err = errors.Join(err, os.RemoveAll(staging)); err != nil {
		return s, errors.Join(err, d.AbandonSandbox())
	}
	return s, d.FinishSandbox(s.Admin)
}

func (s *Sandbox) build(ctx context.Context, d *install.Dir, from source, staging string, invent bool, log *slog.Logger) (err error) {
	if err := errors.Join(os.RemoveAll(staging), os.Mkdir(staging, 0o700)); err != nil {
		return err
	}
	if s.Manifest, err = from(staging); err != nil {
		return err
	}
	if s.Start = s.SandboxTime; s.Start.IsZero() {
		s.Start = s.TakenAt.Add(time.Second) // TakenAt is rounded down
	}
	if err := d.ConfigureSandbox(staging, s.Start); err != nil {
		return err
	}
	config := d.Resolve(install.CentreConfig)
	cfg, err := peekResolved(config, nil) // the environment may name production's database
	if err != nil {
		return err
	}
	if err := newMirror().update(filepath.Join(staging, erasuresName), d.Resolve(cfg.ErasureFile)); err != nil {
		return err
	}
	if err := restoreLanguages(d, config, staging); err != nil {
		return err
	}
	if usage := filepath.Join(staging, install.ArchiveDir); exists(usage) {
		if err := errors.Join(syncTree(usage), os.Rename(usage, d.Resolve(install.ArchiveDir))); err != nil {
			return err
		}
	}
	dump := filepath.Join(staging, dumpName)
	if invent {
		if dump, err = anonymisedDump(ctx, d, staging, &cfg, log); err != nil {
			return fmt.Errorf("replace personal data: %w", err)
		}
	}
	return load(ctx, dump, d.Resolve(install.StoreDir), log, func(url string) error {
		cfg.StoreURL = url
		if err := s.detach(ctx, &cfg); err != nil {
			return err
		}
		return recordWith(ctx, &cfg, &Restored{Manifest: s.Manifest, CentreOnly: true}, log)
	})
}

// openPatiently connects for statements that change whole tables.
func openPatiently(ctx context.Context, url string) (*cockroach.DB, error) {
	cfg := cockroach.DefaultConfig()
	cfg.StatementTimeout, cfg.IdleInTx = time.Hour, time.Hour
	return cockroach.Open(ctx, url, cfg)
}

// anonymisedDump replaces the personal data in a scratch database, and dumps that. The sandbox is loaded from the new
// dump, because a database's files and its write-ahead log keep the old versions of rows.
func anonymisedDump(
	ctx context.Context, d *install.Dir, staging string, cfg *config.Central, log *slog.Logger,
) (string, error) {
	key, err := datakey.Load(cfg.DataKeyFile)
	if err != nil {
		return "", err
	}
	scratch, dump := filepath.Join(staging, install.StoreDir), filepath.Join(staging, "anonymised.dump")
	err = load(ctx, filepath.Join(staging, dumpName), scratch, log, func(url string) error {
		db, err := openPatiently(ctx, url)
		if err != nil {
			return err
		}
		defer db.Close()
		if err := key.Bind(ctx, db, db.DataKey); err != nil {
			return err
		}
		if err := detach.New(db, time.Now).ForgetServers(ctx); err != nil {
			return err
		}
		data := anonymise.Copy{DB: db, Key: key, RegionKeyDir: d.Resolve(cfg.Enrolment.RegionKeyDir),
			ArchiveDir: d.Resolve(install.ArchiveDir)}
		if err := data.Run(ctx); err != nil {
			return err
		}
		tools, err := embedded.ToolsFor(scratch)
		if err != nil {
			return err
		}
		return tools.Dump(ctx, url, dump, func(fix func() error) error { return fix() })
	})
	return dump, errors.Join(err, os.RemoveAll(scratch))
}

func (s *Sandbox) detach(ctx context.Context, cfg *config.Central) error {
	token, err := config.ReadSecret(cfg.BootstrapTokenFile)
	if err != nil {
		return err
	}
	clock, err := clockfile.Open(cfg.SandboxClock)
	if err != nil {
		return err
	}
	defer func() { _ = clock.Close() }() // it was only read
	db, err := openPatiently(ctx, cfg.StoreURL)
	if err != nil {
		return err
	}
	defer db.Close()
	if err := db.MarkSandbox(ctx, s.Start); err != nil {
		return err
	}
	c := detach.New(db, clock.Now)
	if err := c.ForgetServers(ctx); err != nil {
		return err
	}
	if err := c.ReleaseStaff(ctx); err != nil {
		return err
	}
	if s.Admin, err = c.ReplaceToken(ctx, cfg.BootstrapLogin, "sandbox", sha256.Sum256([]byte(token))); err != nil {
		return err
	}
	s.Regions, err = c.Regions(ctx)
	return err
}
