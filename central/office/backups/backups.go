// Package backups watches the directory that backups are written to, and raises an alarm when
// the newest is too old. It does not make backups.
package backups

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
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

// Register adds the alarm and the metric. Both are silent unless a directory is configured.
func Register(env *feature.Env) {
	started := time.Now()
	env.Alarm(alarm.Definition{Name: "backup_overdue", Severity: alarm.Warning,
		Means: "The newest backup is older than backup.max_age. A restore would lose everything since then."},
		func(context.Context) error { return overdue(env.Backups, started, time.Now()) })
	env.Sample(func(context.Context) []metrics.Sample {
		if at := Newest(env.Backups.Dir); !at.IsZero() {
			return []metrics.Sample{{Name: "backup_age_seconds", Value: time.Since(at).Seconds()}}
		}
		return nil
	})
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
func Newest(dir string) (at time.Time) {
	entries, _ := os.ReadDir(dir) // a directory that cannot be read has no usable backup
	for _, e := range entries {
		if filepath.Ext(e.Name()) != Extension {
			continue
		}
		if info, err := e.Info(); err == nil && info.Size() > 0 && info.ModTime().After(at) {
			at = info.ModTime()
		}
	}
	return at
}
