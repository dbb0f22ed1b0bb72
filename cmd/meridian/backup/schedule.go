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

// Supervise makes the scheduled backups of a running installation, and resumes its node if a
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
	plan := cfg.Backup
	if plan.Dir == "" || plan.Every == 0 {
		return
	}
	plan.Dir = d.Resolve(plan.Dir)
	if plan.PassphraseFile == "" {
		log.Warn("scheduled backups hold all keys in clear text: set backup.passphrase_file")
	}
	for pause := min(plan.Every, time.Until(backups.Newest(plan.Dir).Add(plan.Every))); sleep(ctx, pause); {
		next := time.Now().Add(plan.Every)
		if err := scheduled(ctx, d, plan, verify, log); err != nil && ctx.Err() == nil {
			log.Error("the scheduled backup failed", "error", err)
			next = time.Now().Add(min(plan.Every, retryAfter))
		}
		pause = max(time.Second, time.Until(next))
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
