package feature

import "time"

// Backups holds the settings that concern backups and restores of the database.
type Backups struct {
	Dir            string        // where backups are written; empty for the installation's own directory
	MaxAge         time.Duration // of the newest backup; zero turns the alarms off
	PassphraseFile string        // empty for the one that meridian up generates
	// ErasureFile lists the erased customers and the revocations outside the database. It may be empty.
	ErasureFile string
	// Home is the directory of the centre's configuration file. meridian up reports on its backups there. It may be empty.
	Home string
	// AdminTokenHash is the hash of this server's bootstrap token, whose holder releases the staff after a restore.
	AdminTokenHash []byte
}
