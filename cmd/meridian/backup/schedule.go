package backup

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"sync"
	"time"

	"meridian/central/office/backups"
	"meridian/cmd/meridian/install"
	"meridian/cmd/meridian/settings"
)

const (
	trialDir = "trial.tmp"
	// retryAfter is the longest pause after a scheduled backup has failed.
	retryAfter = 15 * time.Minute
	// The scheduler's own names in the directory of backups. Neither counts as a backup.
	unfinishedName = "meridian-scheduled" + partial
	rejectedName   = "meridian-scheduled.rejected"
)

// scheduledName matches the only files that the retention deletes.
var scheduledName = regexp.MustCompile(`^meridian-scheduled-\d{8}-\d{6}\.backup$`)

// Supervise makes the scheduled and requested backups of a running installation, and resumes its node if a
// backup has left it paused. It returns when ctx ends.
func Supervise(ctx context.Context, d *install.Dir, verify Verifier, log *slog.Logger) {
	if d.Kind != install.Single {
		return
	}
	var guard sync.WaitGroup
	defer guard.Wait()
	guard.Go(func() { guardPause(ctx, d) })
	cfg, err := centreSettings(d)
	if err != nil {
		log.Error("backups are not scheduled", "error", err)
		return
	}
	s := scheduler{plan: cfg.Backup, home: backups.Home(d.Resolve(".")), configured: cfg.Backup.Dir != "", log: log}
	if s.plan.Dir = s.home.DefaultDir(); s.configured {
		s.plan.Dir = d.Resolve(cfg.Backup.Dir)
	}
	s.run(ctx, func() error { return scheduled(ctx, d, s.plan, verify, log) })
}

// scheduler decides when a backup is made, and reports to the console.
type scheduler struct {
	plan       settings.Backup
	home       backups.Home
	configured bool // the configuration names the directory
	log        *slog.Logger
}

func (s scheduler) on() bool { return s.plan.Every > 0 && (s.configured || s.home.Scheduled()) }

func (s scheduler) run(ctx context.Context, backUp func() error) {
	if s.on() && s.plan.PassphraseFile == "" {
		s.log.Warn("scheduled backups hold all keys in clear text: set backup.passphrase_file")
	}
	s.report(false, nil)
	next := time.Now().Add(min(s.plan.Every, time.Until(backups.Newest(s.plan.Dir).Add(s.plan.Every))))
	for sleep(ctx, time.Second) {
		if !s.home.Requested() && (!s.on() || time.Now().Before(next)) {
			continue
		}
		next = time.Now().Add(s.plan.Every)
		s.report(true, nil)
		err := s.home.EndRequest()
		if err == nil {
			err = backUp()
		}
		if err != nil && ctx.Err() == nil {
			s.log.Error("the scheduled backup failed", "error", err)
			next = time.Now().Add(min(s.plan.Every, retryAfter))
		}
		s.report(false, err)
	}
}

func (s scheduler) report(running bool, failure error) {
	r := backups.SchedulerReport{EverySeconds: int64(s.plan.Every / time.Second), Keep: s.plan.Keep, Encrypted: s.plan.PassphraseFile != "", Running: running}
	if failure != nil {
		r.Error, r.FailedAt = failure.Error(), time.Now().UTC()
	}
	if err := s.home.Report(r); err != nil {
		s.log.Warn("the console cannot be told about backups", "error", err)
	}
}

// scheduled makes one backup. Older ones are deleted only after it has passed its trial.
func scheduled(ctx context.Context, d *install.Dir, plan settings.Backup, verify Verifier, log *slog.Logger) error {
	passphrase, err := configuredPassphrase(d)
	if err != nil {
		return err
	}
	file := File{filepath.Join(plan.Dir, unfinishedName), passphrase}
	if err := errors.Join(os.MkdirAll(plan.Dir, 0o700), os.RemoveAll(file.Path)); err != nil {
		return err
	}
	m, err := write(ctx, d, true, file, log)
	if err != nil {
		return err
	}
	if plan.Trial {
		if err := Trial(ctx, file, d.Resolve(trialDir), verify, log); err != nil {
			return errors.Join(fmt.Errorf("trial restore of %s: %w", rejectedName, err), publish(file.Path, filepath.Join(plan.Dir, rejectedName)))
		}
	}
	name := "meridian-scheduled-" + stamp(m.TakenAt) + backups.Extension
	if err := publish(file.Path, filepath.Join(plan.Dir, name)); err != nil {
		return err
	}
	return prune(plan.Dir, name, plan.Keep)
}

// prune keeps the backup just made, and the newest others up to keep in all.
func prune(dir, made string, keep int) error {
	entries, err := os.ReadDir(dir)
	for _, e := range slices.Backward(entries) {
		if !scheduledName.MatchString(e.Name()) || e.Name() == made {
			continue
		}
		if keep--; keep < 1 {
			err = errors.Join(err, os.Remove(filepath.Join(dir, e.Name())))
		}
	}
	return err
}
