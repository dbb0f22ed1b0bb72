package backup

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"io/fs"
	"log/slog"
	"os"
	"os/user"
	"path/filepath"
	"time"

	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/core/access/auditchain"
	"meridian/central/database/cockroach"
	"meridian/central/office/billing/entities"
	"meridian/central/office/platform/restored"
	"meridian/central/office/selfcare/portal"
	"meridian/cmd/meridian/cli/exitcode"
	"meridian/cmd/meridian/config"
	"meridian/cmd/meridian/install"
	"meridian/internal/process/clockfile"
)

// RecordInDir records that the database of a running or stopped installation was restored with
// the database's own tools.
func RecordInDir(ctx context.Context, dir string, log *slog.Logger) error {
	d, err := install.Load(dir)
	if err != nil {
		return err
	}
	if !d.Prepared || d.Kind == install.Node {
		return exitcode.Misuse("%s holds no centre: correct --dir, or give --config", dir)
	}
	locked, err := install.Open(dir)
	if errors.Is(err, install.ErrRunning) {
		return recordIn(ctx, dir, true, nil, log)
	}
	if err != nil {
		return err
	}
	defer locked.Close()
	return recordIn(ctx, dir, false, nil, log)
}

// RecordByConfig does the same for the centre server that a configuration file describes.
func RecordByConfig(ctx context.Context, config string, log *slog.Logger) error {
	return record(ctx, config, nil, log)
}

func recordIn(ctx context.Context, dir string, running bool, r *Restored, log *slog.Logger) (err error) {
	d, err := install.Load(dir)
	if err != nil {
		return err
	}
	if d.Kind == install.Single && !running {
		server, failed := d.StartStore(ctx, 0, log)
		if failed != nil {
			return failed
		}
		defer func() { err = errors.Join(err, server.Close()) }()
	}
	if r != nil && !r.CentreOnly && d.Node != nil {
		r.region = d.Node.Region
	}
	if err := record(ctx, d.Resolve(install.CentreConfig), r, log); err != nil || r == nil || d.Sandbox {
		return err
	}
	r.Admin, err = renewAdmin(ctx, d)
	return err
}

// record writes the restore to the audit log, ends all sessions, and holds the number series and the outgoing work of
// production. It then starts the audit checkpoint again, whose old value is kept in that row. r is nil for a restore by
// other tools.
func record(ctx context.Context, config string, r *Restored, log *slog.Logger) error {
	cfg, err := readRecordSettings(config)
	if err != nil {
		return exitcode.Misuse("%w", err)
	}
	return recordWith(ctx, &cfg, r, log)
}

func recordWith(ctx context.Context, cfg *config.Central, r *Restored, log *slog.Logger) error {
	now, series := time.Now, entities.HoldSeries
	if cfg.SandboxClock != "" {
		clock, err := clockfile.Open(cfg.SandboxClock)
		if err != nil {
			return err
		}
		defer func() { _ = clock.Close() }() // it was only read
		now, series = clock.Now, entities.ResumeSeries
	}
	key, err := access.LoadKey(cfg.AuditKeyFile)
	if err != nil {
		return err
	}
	row, err := auditRow(cfg.AuditCheckpointFile, r, now())
	if err != nil {
		return err
	}
	db, err := cockroach.Open(ctx, cfg.StoreURL, cockroach.DefaultConfig())
	if err != nil {
		return err
	}
	defer db.Close()
	if cfg.Migrate {
		if err := db.Migrate(ctx); err != nil {
			return err
		}
	}
	restore := restored.Restore{WithFiles: true} // other tools may have restored the whole machine
	if r != nil {
		restore = restored.Restore{BackupAt: r.TakenAt, Region: r.region}
	}
	err = db.Do(ctx, "restore.record", func(ctx context.Context, tx store.Tx) error {
		if err := restored.Record(ctx, tx, now(), restore); err != nil {
			return err
		}
		if err := portal.EndSessions(ctx, tx); err != nil {
			return err
		}
		if err := series(ctx, tx); err != nil {
			return err
		}
		return db.Access(tx).AppendAudit(ctx, []access.Audit{row})
	})
	if err != nil || key == nil {
		return err
	}
	if err := os.Remove(cfg.AuditCheckpointFile); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	chain := auditchain.Chain{Runner: db, Stores: db.AuditChain, Key: key, CheckpointFile: cfg.AuditCheckpointFile}
	sealer := auditchain.NewSealer(chain, 0, time.Now, log)
	for more := true; more && err == nil; {
		more, err = sealer.Step(ctx)
	}
	return err
}

// readRecordSettings resolves the paths and the URL that record needs. It loads no certificate,
// because those of an old backup may have expired.
func readRecordSettings(configFile string) (config.Central, error) {
	cfg, err := peekResolved(configFile, os.Environ())
	if err != nil {
		return cfg, err
	}
	if cfg.StoreURLFile != "" {
		cfg.StoreURL, err = config.ReadSecret(cfg.StoreURLFile)
	}
	if err == nil && cfg.StoreURL == "" {
		err = errors.New("the configuration names no database: set store_url or store_url_file")
	}
	return cfg, err
}

// peekResolved reads a centre's configuration, with the paths that a restore uses taken from the file's folder.
func peekResolved(configFile string, environ []string) (config.Central, error) {
	cfg, err := config.PeekCentral(configFile, environ)
	for _, path := range []*string{
		&cfg.StoreURLFile, &cfg.AuditKeyFile, &cfg.AuditCheckpointFile, &cfg.SandboxClock, &cfg.DataKeyFile, &cfg.BootstrapTokenFile,
		&cfg.ErasureFile,
	} {
		if *path != "" && !filepath.IsAbs(*path) {
			*path = filepath.Join(filepath.Dir(configFile), *path)
		}
	}
	return cfg, err
}

func auditRow(checkpointFile string, r *Restored, at time.Time) (access.Audit, error) {
	before, after := map[string]any{}, map[string]any{}
	checkpoint, err := os.ReadFile(checkpointFile) //nolint:gosec // named in the configuration
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return access.Audit{}, err
	}
	if json.Valid(checkpoint) {
		before["audit_checkpoint"] = json.RawMessage(checkpoint)
	}
	if u, err := user.Current(); err == nil {
		after["system_user"] = u.Username
	}
	if r != nil {
		after["backup_taken_at"], after["centre_only"] = r.TakenAt, r.CentreOnly
	}
	row := access.Audit{ID: rand.Text(), At: at.UnixMicro(), Operator: "system", Action: "restore", Object: "database"}
	if row.Before, err = json.Marshal(before); err != nil {
		return row, err
	}
	row.After, err = json.Marshal(after)
	return row, err
}
