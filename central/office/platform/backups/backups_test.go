//meridian:norace

package backups

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"meridian/central/base/datakey"
	"meridian/central/office/kit/feature"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// installation describes a case. Its zero value is a new installation of meridian up, in its first hour.
type installation struct {
	name                             string
	external, sandbox, off, later    bool
	dir, file                        string // the configured directory, and a file among the backups
	age                              time.Duration
	elsewhere, used                  bool
	confirmed                        string
	overdue, needsDisk, needsProving bool
}

func (c installation) state(t *testing.T) BackupState {
	home := Home(t.TempDir())
	s := service{&feature.Env{DataKey: datakey.New()},
		feature.Backups{Home: string(home), Dir: c.dir, MaxAge: 26 * time.Hour}}
	if c.sandbox {
		s.env.Sandbox = &feature.Sandbox{}
	}
	must(t, os.Mkdir(home.path("keys"), 0o700))
	must(t, os.Mkdir(home.DefaultDir(), 0o700))
	if !c.external {
		must(t, home.Report(SchedulerReport{EverySeconds: 86400}))
		must(t, home.SetSchedule(!c.off))
		must(t, os.WriteFile(home.path(PassphraseFile), []byte("right\n"), 0o600))
	}
	if c.used {
		must(t, home.NotePassphraseUse())
	}
	if file := filepath.Join(home.DefaultDir(), c.file); c.file != "" {
		must(t, os.WriteFile(file, []byte("x"), 0o600))
		must(t, os.Chtimes(file, time.Time{}, time.Now().Add(-c.age)))
	}
	hash, err := s.hash([]byte(c.confirmed))
	must(t, err)
	return s.state(answers{Elsewhere: c.elsewhere, Passphrase: hash})
}

func TestWhatTheAlarmsAskFor(t *testing.T) {
	for _, c := range []installation{
		{name: "new", needsDisk: true, needsProving: true},
		{name: "on another disk", dir: "/dev/backups", needsProving: true},
		{name: "copied and confirmed", elsewhere: true, confirmed: "right"},
		{name: "the passphrase has changed", elsewhere: true, confirmed: "earlier", needsProving: true},
		{name: "the first never came", elsewhere: true, confirmed: "right", later: true, file: "a.backup.partial",
			overdue: true},
		{name: "the newest is recent", elsewhere: true, confirmed: "right", later: true, file: "a.backup",
			age: 25 * time.Hour},
		{name: "the newest is old", elsewhere: true, confirmed: "right", file: "a.backup", age: 27 * time.Hour,
			overdue: true},
		{name: "turned off", off: true, overdue: true},
		{name: "turned off, and answered", off: true, elsewhere: true, later: true, file: "a.backup",
			age: 99 * time.Hour},
		{name: "own backups with its passphrase", off: true, elsewhere: true, used: true, needsProving: true},
		{name: "an external database", external: true, overdue: true},
		{name: "an external database, answered", external: true, elsewhere: true, later: true},
		{name: "its watched directory is missing", external: true, elsewhere: true, later: true, dir: "/dev/backups",
			overdue: true},
		{name: "a sandbox", sandbox: true, off: true, later: true},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := c.state(t)
			if err := overdue(s, c.later); (err != nil) != c.overdue {
				t.Errorf("backup_overdue: %v", err)
			}
			raised := c.needsDisk || c.needsProving
			if s.NeedsDisk != c.needsDisk || s.NeedsPassphrase != c.needsProving || (atRisk(s) != nil) != raised {
				t.Errorf("needs a disk: %t, the passphrase: %t; backup_at_risk: %v", s.NeedsDisk, s.NeedsPassphrase,
					atRisk(s))
			}
		})
	}
}
