package config

import (
	"time"

	"meridian/central/office/kit/feature"
)

// Archive is the part of the centre's configuration that moves old usage to files.
type Archive struct {
	Dir   string        `yaml:"dir" doc:"directory for the archive files, the same shared one on every server; empty turns the archive off"`
	After time.Duration `yaml:"after" doc:"age at which a daily job archives usage, such as 2160h (90 days): at least 24h, or 0s to archive only with meridian archive run" min:"0s" max:"876000h"`
}

func (l *loader) retention(s Central) feature.Retention {
	const day = 24 * time.Hour
	switch a := s.Archive; {
	case a.After <= 0 || l.faulty("archive.after"):
	case a.After < day:
		l.fault("archive.after", "%s is less than a day: use at least 24h, or 0s", a.After)
	case a.Dir == "":
		l.fault("archive.after", "has no effect without archive.dir: set both")
	}
	if s.KeepSessions > 0 && s.KeepSessions < day {
		l.fault("keep_sessions", "%s is less than a day: use at least 24h, or 0s for ever", s.KeepSessions)
	}
	return feature.Retention{ArchiveDir: l.path(s.Archive.Dir), ArchiveAfter: s.Archive.After, Sessions: s.KeepSessions}
}
