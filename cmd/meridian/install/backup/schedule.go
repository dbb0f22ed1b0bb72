package backup

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"sync"
	"syscall"
	"time"

	"meridian/central/database/embedded"
	"meridian/central/office/platform/backups"
	"meridian/cmd/meridian/config"
	"meridian/cmd/meridian/install"
)

const (
	trialDir = "trial.tmp"
	// firstAfter delays the first backup of a new installation, which is empty at its start.
	firstAfter = 10 * time.Minute
	// retryAfter is the longest pause after a scheduled backup has failed.
	retryAfter = 15 * time.Minute
	// The scheduler's own names in the directory of backups. Neither counts as a backup.
	unfinishedName = "meridian-scheduled" + partial
	rejectedName   = "meridian-scheduled.rejected"
)

// scheduledName matches the only files that the retention deletes.
var scheduledName = regexp.MustCompile(`^meridian-scheduled-\d{8}-\d{6}\.backup$`)

func homeOf(d *install.Dir) backups.Home { return backups.Home(d.Resolve(".")) }

// Scheduler decides when a backup is made, and reports to the console.
type Scheduler struct {
	dir        *install.Dir
	plan       config.Backup
	home       backups.Home
	configured bool // the configuration names the directory
	log        *slog.Logger
}

// NewScheduler prepares the backups before the centre starts, whose alarms ask about them at once. It returns nil for
// an installation that has no embedded database.
func NewScheduler(d *install.Dir, log *slog.Logger) *Scheduler {
	if d.Kind != install.Single {
		return nil
	}
	s := &Scheduler{dir: d, home: homeOf(d), log: log}
	if err := s.prepare(); err != nil {
		log.Error("backups cannot be prepared", "error", err)
	}
	s.report(false, nil)
	return s
}

// prepare turns the schedule on, unless an admin has decided otherwise or this is a sandbox.
func (s *Scheduler) prepare() error {
	cfg, err := centreSettings(s.dir)
	s.plan, s.configured = cfg.Backup, cfg.Backup.Dir != ""
	s.plan.Dir = s.dir.Resolve(cmp.Or(s.plan.Dir, s.home.DefaultDir()))
	if err != nil {
		return err
	}
	if _, decided := s.home.Schedule(); !decided && !s.dir.Sandbox {
		err = s.home.SetSchedule(true)
	}
	_, _, failed := ensurePassphrase(s.dir)
	return errors.Join(err, failed)
}

// Begin is called once the database runs. It returns the directory of the scheduled backups and the file of their
// passphrase. Both are empty if none are made.
func (s *Scheduler) Begin() (dir, passphraseFile string) {
	if s == nil || !s.on() {
		return "", ""
	}
	if _, err := embedded.ToolsFor(s.dir.Resolve(install.StoreDir)); errors.Is(err, embedded.ErrNoDump) {
		s.log.Warn("backups are not scheduled", "error", errors.Join(err, s.home.SetSchedule(false)))
		return "", ""
	}
	return s.plan.Dir, s.dir.Resolve(cmp.Or(s.plan.PassphraseFile, backups.PassphraseFile))
}

// Run makes the scheduled and requested backups, and resumes the node if a backup has left it paused. It returns when
// ctx ends.
func (s *Scheduler) Run(ctx context.Context, verify Verifier) {
	if s == nil {
		return
	}
	var guard sync.WaitGroup
	defer guard.Wait()
	guard.Go(func() { guardPause(ctx, s.dir) })
	if err := encryptOld(ctx, s.dir, s.plan.Dir); err != nil {
		s.log.Error("earlier backups cannot be encrypted", "error", err)
	}
	s.run(ctx, func() error {
		if !s.configured {
			if err := checkRoom(s.dir); err != nil {
				return err
			}
		}
		return scheduled(ctx, s.dir, s.plan, verify, s.log)
	})
}

func (s *Scheduler) on() bool {
	on, _ := s.home.Schedule()
	return s.plan.Every > 0 && (s.configured || on)
}

// firstWait is the time from the start to the first scheduled backup.
func (s *Scheduler) firstWait() time.Duration {
	newest := backups.Newest(s.plan.Dir)
	if newest.IsZero() && s.on() && !s.configured {
		return min(s.plan.Every, firstAfter)
	}
	return min(s.plan.Every, time.Until(newest.Add(s.plan.Every)))
}

// checkRoom refuses a backup into the installation's directory that could fill the database's disk. It needs room for
// the file, and for its trial restore.
func checkRoom(d *install.Dir) error {
	var size uint64
	for _, name := range []string{install.StoreDir, install.DataDir, install.ArchiveDir} {
		size += treeSize(d.Resolve(name))
	}
	var disk syscall.Statfs_t
	if err := syscall.Statfs(d.Resolve("."), &disk); err != nil {
		return err
	}
	if free := disk.Bavail * uint64(disk.Bsize); free < 2*size { //nolint:gosec // a block's size is positive
		return fmt.Errorf("the disk has %d MiB free, and a backup may need %d: "+
			"free some space, or set backup.dir to another disk", free>>20, 2*size>>20)
	}
	return nil
}

func (s *Scheduler) run(ctx context.Context, backUp func() error) {
	next := time.Now().Add(s.firstWait())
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

func (s *Scheduler) report(running bool, failure error) {
	r := backups.SchedulerReport{EverySeconds: int64(s.plan.Every / time.Second), Keep: s.plan.Keep, Encrypted: true,
		Running: running}
	if failure != nil {
		r.Error, r.FailedAt = failure.Error(), time.Now().UTC()
	}
	if err := s.home.Report(r); err != nil {
		s.log.Warn("the console cannot be told about backups", "error", err)
	}
}

// scheduled makes one backup. Older ones are deleted only after it has passed its trial.
func scheduled(ctx context.Context, d *install.Dir, plan config.Backup, verify Verifier, log *slog.Logger) error {
	passphrase, _, err := usePassphrase(d)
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
