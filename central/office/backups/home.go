package backups

import (
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"time"
)

// Home is the directory of an installation. The centre and meridian up are separate processes, and tell each other
// about backups through files in it. An empty Home has no files.
type Home string

const (
	reportFile   = "backup.report"   // meridian up writes it
	requestFile  = "backup.request"  // it exists until meridian up starts the backup
	scheduleFile = "backup.schedule" // it exists while the console has turned on the schedule
	defaultDir   = "backups"
)

// SchedulerReport is what meridian up says about the backups that it makes.
type SchedulerReport struct {
	EverySeconds int64     `doc:"backup.every. With 0, backups are made on request only." json:"every_seconds"`
	Keep         int       `json:"keep"`
	Encrypted    bool      `json:"encrypted"`
	Running      bool      `doc:"A backup is being made, or was asked for." json:"running"`
	Error        string    `doc:"Why the last backup failed. Absent after a success or a restart." json:"error,omitempty"`
	FailedAt     time.Time `json:"failed_at,omitzero"`
}

func (h Home) path(name string) string { return filepath.Join(string(h), name) }

func (h Home) has(name string) bool {
	_, err := os.Stat(h.path(name))
	return h != "" && err == nil
}

func (h Home) set(name string, on bool) error {
	if on {
		return os.WriteFile(h.path(name), nil, 0o600)
	}
	if err := os.Remove(h.path(name)); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}

// DefaultDir is where backups go if the configuration names no directory.
func (h Home) DefaultDir() string { return h.path(defaultDir) }

// Scheduled reports whether the console has turned on scheduled backups into DefaultDir.
func (h Home) Scheduled() bool { return h.has(scheduleFile) }

// Requested reports whether the console has asked for a backup.
func (h Home) Requested() bool { return h.has(requestFile) }

// EndRequest records that the backup which was asked for has started.
func (h Home) EndRequest() error { return h.set(requestFile, false) }

// Report replaces the report of meridian up.
func (h Home) Report(r SchedulerReport) error {
	text, err := json.Marshal(r)
	if err == nil {
		err = os.WriteFile(h.path(reportFile+".tmp"), text, 0o600)
	}
	if err != nil {
		return err
	}
	return os.Rename(h.path(reportFile+".tmp"), h.path(reportFile))
}

// report returns nil unless meridian up makes this installation's backups.
func (h Home) report() *SchedulerReport {
	var r SchedulerReport
	if text, err := os.ReadFile(h.path(reportFile)); h == "" || err != nil || json.Unmarshal(text, &r) != nil {
		return nil
	}
	r.Running = r.Running || h.Requested()
	return &r
}
