package config

import (
	"time"

	"meridian/central/office/kit/feature"
)

// Backup is the part of the centre's configuration that schedules and watches backups.
type Backup struct {
	Dir            string        `yaml:"dir" doc:"directory for backups, best on another disk; if empty, meridian up writes them to backups in the installation's directory"`
	Every          time.Duration `yaml:"every" doc:"time between the backups that meridian up makes of its embedded database; 0s if you write them yourself" min:"0s" max:"8784h"`
	Keep           int           `yaml:"keep" doc:"how many scheduled backups are kept" min:"1" max:"1000"`
	MaxAge         time.Duration `yaml:"max_age" doc:"age of the newest *.backup file in dir at which the alarm backup_overdue is raised; 0s turns the alarms about backups off" min:"0s" max:"17568h"`
	PassphraseFile string        `yaml:"passphrase_file" doc:"file with the passphrase that encrypts backups; if empty, they use one that meridian up generates" is:"secret file"`
	Trial          bool          `yaml:"trial" doc:"check each scheduled backup by a trial restore"`
}

func defaultBackup() Backup {
	return Backup{Every: 24 * time.Hour, Keep: 7, MaxAge: 26 * time.Hour, Trial: true}
}

// ReadSecret returns the one line of a file that holds a token, a URL or a passphrase.
func ReadSecret(path string) (string, error) { return secret(path) }

func (l *loader) backups(s Central) feature.Backups {
	if b := s.Backup; b.Dir != "" && b.MaxAge != 0 && b.MaxAge <= b.Every && !l.faulty("backup.max_age") {
		l.fault("backup.max_age", "%s is not longer than backup.every (%s): allow for the time that a backup takes", b.MaxAge, b.Every)
	}
	return feature.Backups{Dir: l.path(s.Backup.Dir), MaxAge: s.Backup.MaxAge,
		PassphraseFile: l.path(s.Backup.PassphraseFile), ErasureFile: l.path(s.ErasureFile), Home: l.path(".")}
}
