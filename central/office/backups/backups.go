// Package backups watches the directory that backups are written to, and raises an alarm when
// the newest is too old. Its page shows their state, and passes requests to meridian up, which makes them.
package backups

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"meridian/central/office/feature"
	"meridian/ops/alarm"
	"meridian/ops/metrics"
)

// Extension ends the name of every file that counts as a backup.
const Extension = ".backup"

// Metrics describes this package's metrics.
func Metrics() []metrics.Metric {
	return []metrics.Metric{{Name: "backup_age_seconds", Kind: metrics.Gauge, Help: "Age of the newest backup in backup.dir; absent if there is none."}}
}

// Register adds the routes, the page, the alarm and the metric. The last two are silent unless backups are scheduled.
func Register(env *feature.Env) {
	registerRoutes(env)
	registerPages(env.Console)
	started := time.Now()
	env.Alarm(alarm.Definition{Name: "backup_overdue", Severity: alarm.Warning,
		Means: "The newest backup is older than backup.max_age. A restore would lose everything since then."},
		func(context.Context) error { return overdue(watched(env.Backups), started, time.Now()) })
	env.Sample(func(context.Context) []metrics.Sample {
		if at := Newest(watched(env.Backups).Dir); !at.IsZero() {
			return []metrics.Sample{{Name: "backup_age_seconds", Value: time.Since(at).Seconds()}}
		}
		return nil
	})
}

// watched adds the directory of the schedule that an admin has turned on in the console.
func watched(cfg feature.Backups) feature.Backups {
	if home := Home(cfg.Home); cfg.Dir == "" && home.Scheduled() {
		cfg.Dir = home.DefaultDir()
	}
	return cfg
}

// firstBackupWithin is how long a server waits for the first backup. It is short, or else a
// server that is restarted daily would never report that there is none.
const firstBackupWithin = time.Hour

func overdue(cfg feature.Backups, started, now time.Time) error {
	if cfg.Dir == "" {
		return nil
	}
	switch at := Newest(cfg.Dir); {
	case at.IsZero() && now.Sub(started) > min(cfg.MaxAge, firstBackupWithin):
		return fmt.Errorf("%s has no backup, or cannot be read", cfg.Dir)
	case !at.IsZero() && now.Sub(at) > cfg.MaxAge:
		return fmt.Errorf("the newest backup in %s was written at %s", cfg.Dir, at.UTC().Format(time.RFC3339))
	}
	return nil
}

// Newest returns when the newest backup in dir was written, or the zero time if there is none.
func Newest(dir string) time.Time {
	if files := list(dir); len(files) > 0 {
		return files[0].WrittenAt
	}
	return time.Time{}
}

// BackupFile is a backup in the directory of backups.
type BackupFile struct {
	Name      string    `json:"name"`
	Bytes     int64     `json:"bytes"`
	WrittenAt time.Time `json:"written_at"`
}

// list returns the backups in dir, the newest first.
func list(dir string) []BackupFile {
	files := []BackupFile{}
	entries, _ := os.ReadDir(dir) // a directory that cannot be read has no usable backup
	for _, e := range entries {
		if filepath.Ext(e.Name()) != Extension {
			continue
		}
		if info, err := e.Info(); err == nil && info.Size() > 0 {
			files = append(files, BackupFile{Name: e.Name(), Bytes: info.Size(), WrittenAt: info.ModTime().UTC()})
		}
	}
	slices.SortFunc(files, func(a, b BackupFile) int { return b.WrittenAt.Compare(a.WrittenAt) })
	return files
}
