package backups

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
	"time"

	"meridian/central/base/store"
	"meridian/central/office/kit/feature"
	"meridian/ops/alarm"
)

// firstBackupWithin is how long a server waits for the first backup. It is short, or else a
// server that is restarted daily would never report that there is none.
const firstBackupWithin = time.Hour

func (s service) alarms() {
	started, said := time.Now(), s.watchAnswers()
	watch := func(problem func(BackupState) error) func(context.Context) error {
		return func(ctx context.Context) error {
			if s.cfg.MaxAge == 0 {
				return nil
			}
			if known := said(ctx); known != nil {
				return problem(s.state(*known))
			}
			return nil // the database has its own alarms
		}
	}
	s.env.Alarm(alarm.Definition{Name: "backup_overdue", Severity: alarm.Warning,
		Means: "There is no backup that is younger than backup.max_age. A restore would lose everything since the last."},
		watch(func(state BackupState) error {
			return overdue(state, time.Since(started) > min(s.cfg.MaxAge, firstBackupWithin))
		}))
	s.env.Alarm(alarm.Definition{Name: "backup_at_risk", Severity: alarm.Warning,
		Means: "The backups or their passphrase may exist only on the installation's disk, and would be lost with it."},
		watch(atRisk))
}

// watchAnswers returns a function that reads the answers only when they have changed. It returns nil until it could.
func (s service) watchAnswers() func(context.Context) *answers {
	var known atomic.Pointer[answers]
	var current atomic.Bool
	changed := feature.Probe{State: `SELECT max(body) FROM backup_settings WHERE id = 'answers'`, Every: time.Second}
	s.env.When(changed, func() { current.Store(false) })
	return func(ctx context.Context) *answers {
		if !current.Swap(true) {
			if said, err := store.Read(ctx, s.env.DB, "backups.answers", loadAnswers); err == nil {
				known.Store(&said)
			} else {
				current.Store(false)
			}
		}
		return known.Load()
	}
}

func overdue(s BackupState, firstIsDue bool) error {
	switch {
	case s.NeedsBackups:
		return errors.New("no backups are scheduled: schedule them, or say at " + page + " that you make your own")
	case !s.Scheduled:
		return nil
	case s.Overdue:
		return fmt.Errorf("the newest backup in %s was written at %s", s.Dir, s.Files[0].WrittenAt.Format(time.RFC3339))
	case len(s.Files) == 0 && firstIsDue:
		return fmt.Errorf("%s has no backup, or cannot be read", s.Dir)
	}
	return nil
}

func atRisk(s BackupState) error {
	var steps []string
	if s.NeedsDisk {
		steps = append(steps, "set backup.dir to another disk, or say that you copy the backups")
	}
	if s.NeedsPassphrase {
		steps = append(steps, "keep a copy of the passphrase, and confirm it")
	}
	if steps == nil {
		return nil
	}
	return fmt.Errorf("%s; see %s", strings.Join(steps, "; "), page)
}
