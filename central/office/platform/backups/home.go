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
	scheduleFile = "backup.schedule" // if it exists, the schedule is on unless it says off
	usedFile     = "backup.sealed"   // it exists once the installation's passphrase has encrypted a backup
	defaultDir   = "backups"
	off          = "off"

	// PassphraseFile is where meridian up keeps the passphrase that it has generated.
	PassphraseFile = "keys/backup.passphrase" //nolint:gosec // a file's name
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

func (h Home) replace(name string, content []byte) error {
	if err := os.WriteFile(h.path(name+".tmp"), content, 0o600); err != nil {
		return err
	}
	return os.Rename(h.path(name+".tmp"), h.path(name))
}

// DefaultDir is where backups go if the configuration names no directory.
func (h Home) DefaultDir() string { return h.path(defaultDir) }

// Schedule reports whether backups into DefaultDir are scheduled, and whether that was ever decided.
func (h Home) Schedule() (on, decided bool) {
	text, err := os.ReadFile(h.path(scheduleFile))
	decided = h != "" && err == nil
	return decided && string(text) != off, decided
}

// SetSchedule turns those backups on or off.
func (h Home) SetSchedule(on bool) error {
	if on {
		return h.replace(scheduleFile, nil)
	}
	return h.replace(scheduleFile, []byte(off))
}

// NotePassphraseUse records that a backup cannot be restored without the installation's passphrase.
func (h Home) NotePassphraseUse() error { return os.WriteFile(h.path(usedFile), nil, 0o600) }

// Requested reports whether the console has asked for a backup.
func (h Home) Requested() bool { return h.has(requestFile) }

// EndRequest records that the backup which was asked for has started.
func (h Home) EndRequest() error {
	if err := os.Remove(h.path(requestFile)); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}

// Report replaces the report of meridian up.
func (h Home) Report(r SchedulerReport) error {
	text, err := json.Marshal(r)
	if err != nil {
		return err
	}
	return h.replace(reportFile, text)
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
