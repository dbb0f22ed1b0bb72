package feature

import (
	"cmp"
	"time"
)

// Retention holds the settings that keep the database small.
type Retention struct {
	ArchiveDir   string        // shared by all servers; empty turns the archive off
	ArchiveAfter time.Duration // the age at which usage is archived; 0 archives only on request
	Sessions     time.Duration // how long session records are kept after their end; 0 is for ever
}

// RetentionInForce returns Retention, completed by what an admin has entered in the console.
func (e *Env) RetentionInForce() Retention {
	r := e.Retention
	if e.ChosenRetention != nil {
		chosen := e.ChosenRetention()
		r.ArchiveAfter, r.Sessions = cmp.Or(r.ArchiveAfter, chosen.ArchiveAfter), cmp.Or(r.Sessions, chosen.Sessions)
	}
	return r
}
