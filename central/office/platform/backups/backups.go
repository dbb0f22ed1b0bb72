// Package backups watches the backups, and raises alarms when there is no recent one or when they would not survive the
// machine. Its page shows their state, and passes requests to meridian up, which makes them.
package backups

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"time"

	"meridian/central/office/kit/feature"
	"meridian/ops/metrics"
)

// Extension ends the name of every file that counts as a backup.
const Extension = ".backup"

// Metrics describes this package's metrics.
func Metrics() []metrics.Metric {
	return []metrics.Metric{{Name: "backup_age_seconds", Kind: metrics.Gauge, Help: "Age of the newest backup in backup.dir; absent if there is none."}}
}

type service struct {
	env *feature.Env
	cfg feature.Backups
}

// Register adds the routes, the page, the alarms and the metric.
func Register(env *feature.Env) {
	s := service{env, env.Backups}
	s.routes()
	s.alarms()
	registerPages(env.Console)
	env.Sample(func(context.Context) []metrics.Sample {
		if state := s.state(answers{}); state.Scheduled && len(state.Files) > 0 {
			return []metrics.Sample{{Name: "backup_age_seconds", Value: time.Since(state.Files[0].WrittenAt).Seconds()}}
		}
		return nil
	})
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
