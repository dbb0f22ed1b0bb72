package backups

import (
	"bytes"
	"cmp"
	"context"
	"os"
	"path/filepath"
	"syscall"
	"time"

	"meridian/central/base/store"
	"meridian/central/office/kit/settings"
)

// maxListed is how many backups a response names.
const maxListed = 30

// BackupState describes the backups that this server of the centre can see.
type BackupState struct {
	Dir       string           `doc:"On the centre's machine." json:"dir,omitempty"`
	Fixed     bool             `doc:"The configuration names the directory, so the schedule cannot be changed here." json:"fixed"`
	Scheduled bool             `doc:"Backups are expected, and the alarm backup_overdue watches them." json:"scheduled"`
	Overdue   bool             `doc:"The newest backup is older than backup.max_age." json:"overdue"`
	Scheduler *SchedulerReport `doc:"Absent if Meridian does not make the backups, as with an external database." json:"scheduler,omitempty"`
	Files     []BackupFile     `doc:"The newest 30, newest first." json:"files" nullable:"false"`

	Elsewhere       bool   `doc:"An admin has said that backups are kept on another machine by other means." json:"elsewhere"`
	PassphraseFile  string `doc:"Has the passphrase of the backups that Meridian makes." json:"passphrase_file,omitempty"`
	NeedsBackups    bool   `doc:"None are scheduled, and nobody has said that they are made otherwise." json:"needs_backups"`
	NeedsDisk       bool   `doc:"They would be lost with the installation's disk." json:"needs_disk"`
	NeedsPassphrase bool   `doc:"Nobody has shown that the passphrase is kept elsewhere." json:"needs_passphrase"`
}

// answers are what admins have said about the backups. They are in the database, so they hold for all servers.
type answers struct {
	Elsewhere  bool   `json:"elsewhere"`
	Passphrase []byte `json:"passphrase"` // a keyed hash of the one that was confirmed
}

func answersRow() settings.Row {
	return settings.Row{Table: "backup_settings", Column: "body", Key: settings.Key{"id": "answers"}}
}

func loadAnswers(ctx context.Context, tx store.Tx) (answers, error) {
	return settings.Load(ctx, tx, answersRow(), answers{})
}

func (s service) state(said answers) BackupState {
	home := Home(s.cfg.Home)
	out := BackupState{Dir: s.cfg.Dir, Fixed: s.cfg.Dir != "", Scheduler: home.report(), Elsewhere: said.Elsewhere}
	own := false // meridian up makes them regularly
	if out.Scheduler != nil {
		on, _ := home.Schedule()
		own = out.Scheduler.EverySeconds > 0 && (on || out.Fixed)
		out.Dir, out.PassphraseFile = cmp.Or(out.Dir, home.DefaultDir()), s.passphraseFile()
	}
	out.Scheduled = own || out.Fixed
	if full, err := filepath.Abs(out.Dir); err == nil && out.Dir != "" {
		out.Dir = full
	}
	out.Files = list(out.Dir)
	out.Files = out.Files[:min(len(out.Files), maxListed)]
	if s.cfg.MaxAge == 0 {
		return out
	}
	out.Overdue = len(out.Files) > 0 && time.Since(out.Files[0].WrittenAt) > s.cfg.MaxAge
	if s.env.Sandbox == nil {
		out.NeedsBackups = !out.Scheduled && !said.Elsewhere
		out.NeedsDisk = own && !said.Elsewhere && device(out.Dir) == device(s.cfg.Home)
		out.NeedsPassphrase = (own || home.has(usedFile)) && !s.isPassphrase(said.Passphrase)
	}
	return out
}

func (s service) passphraseFile() string {
	return cmp.Or(s.cfg.PassphraseFile, Home(s.cfg.Home).path(PassphraseFile))
}

func (s service) hash(passphrase []byte) ([]byte, error) {
	return s.env.DataKey.Sum("backup passphrase", bytes.TrimSpace(passphrase))
}

// isPassphrase reports whether a hash is that of the passphrase which encrypts the next backup.
func (s service) isPassphrase(hash []byte) bool {
	passphrase, err := os.ReadFile(s.passphraseFile())
	if err != nil {
		return false
	}
	want, err := s.hash(passphrase)
	return err == nil && bytes.Equal(hash, want)
}

// device identifies the file system that has a directory, or that would have it once it is created.
func device(dir string) uint64 {
	var stat syscall.Stat_t
	for syscall.Stat(dir, &stat) != nil && dir != filepath.Dir(dir) {
		dir = filepath.Dir(dir)
	}
	return uint64(stat.Dev) //nolint:unconvert // its type differs between platforms
}
