// Package archive moves old usage from the centre's database to files, and back. See docs/admin/archive.md.
//
// A file holds consecutive entries of one epoch and day, so the ledger's hash chain runs through it. Usage records
// and their charges then leave the database with their journals, and sums take their place. Entries that describe
// a contract or a debt stay, because a new epoch and re-rating read them however old they are.
package archive

import (
	"context"
	"time"

	"meridian/central/core/ledger"
	"meridian/internal/pure/journal"
)

// Epoch says how far an epoch's ledger may be archived.
type Epoch struct {
	Region string
	Epoch  uint64
	Ready  uint64 // the last entry that is in the projections, the checkpoints and the books
}

// Change is what moving a file's entries changes in the database.
type Change struct {
	Records   []ledger.Record
	Journals  []journal.Journal       // of Records
	Summaries []journal.Journal       // stand for Journals
	Sums      map[string][]ledger.Sum // stand for Records, by account
}

// Store is the database's side of the archive.
type Store interface {
	// Epochs lists all epochs by region and number.
	Epochs(ctx context.Context) ([]Epoch, error)
	// Generation numbers the rebuilds of the projections. Epoch.Ready only rises within one.
	Generation(ctx context.Context) (int64, error)
	// Files lists the files that match, by region, epoch and position.
	Files(ctx context.Context, f Filter) ([]File, error)
	// LastFile returns the newest file of an epoch, or the zero File.
	LastFile(ctx context.Context, region string, epoch uint64) (File, error)
	// Entries lists the stored entries of an epoch from first to last.
	Entries(ctx context.Context, region string, epoch, first, last uint64) ([]ledger.Record, error)
	// Journals returns the journals that exist of the sources, by source.
	Journals(ctx context.Context, sources []string) (map[string]*journal.Journal, error)
	// Counted lists the records from which a new epoch would resume the subscriptions' counters.
	Counted(ctx context.Context, subscriptions []string) ([]ledger.Counted, error)
	// AddFile records a new file as restored. It returns store.ErrExists if the epoch has a file from that entry on.
	AddFile(ctx context.Context, f File) error
	// Mark sets whether a file is restored, and reports whether that is a change. Restoring sets KeptUntil to at.
	// The opposite changes nothing while KeptUntil is after at.
	Mark(ctx context.Context, f File, restored bool, at time.Time) (bool, error)
	// Remove replaces the records and journals of a change with its sums and summaries. Return undoes that.
	Remove(ctx context.Context, f File, c Change) error
	Return(ctx context.Context, f File, c Change) error
}

// Filter selects files. Its zero value selects all.
type Filter struct {
	Region   string    `json:"Region"`
	From     time.Time `json:"From"`     // a date
	To       time.Time `json:"To"`       // a date, which is excluded
	Restored bool      `json:"Restored"` // only those that are restored
}
