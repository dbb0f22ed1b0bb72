package feature

import "time"

// Backups holds the settings that concern backups and restores of the database.
type Backups struct {
	Dir    string        // where backups are written; empty turns their alarm off
	MaxAge time.Duration // of the newest backup
	// ErasureFile lists the erased customers outside the database. It may be empty.
	ErasureFile string
	// Home is the directory of the centre's configuration file. meridian up reports on its backups there. It may be empty.
	Home string
}
