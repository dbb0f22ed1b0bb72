package regions

import (
	"context"

	"meridian/central/core/ledger"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/verify"
)

// Late entries are those of an ended epoch that the centre had not accepted when it
// ended: found on a disk, in a file, or on a node that came back. They are kept apart
// from the ledger, whose chain goes on with the next epoch, until two persons approve
// what becomes of them.

// LateLedger is how far an ended epoch's ledger is known beyond its end. It goes on from
// the last accepted entry, by the same chain.
type LateLedger struct {
	Region     string
	Epoch      uint64
	Seq        uint64 // last late entry, the last accepted one before there is any
	Hash       journal.Hash
	Forks      uint64 // entries that part from it
	Approved   uint64 // last late entry that may be settled, 0 = none
	ApprovedAt int64  // Unix microseconds
	Reason     string
}

// LateEntry is a late entry with what became of it: Counted + Lost + Void is its amount.
type LateEntry struct {
	ledger.Record
	Fault      string // why its content cannot be settled, "" when it can
	ReceivedAt int64  // Unix microseconds

	SettledAt int64 // Unix microseconds, 0 = not yet
	Counted   int64 // is the owner's: taken from what was in suspense, or added to it
	Lost      int64 // the operator's: spent of what had been given back before
	Void      int64 // counts for nobody: done again or refused since, or cannot be settled
	Carried   bool  // no newer epoch had begun: the next one goes on from it
	Summed    bool  // the revenue by component, and so the partners' shares, include it
	Why       string
}

// Fork is an entry that an ended epoch's ledger does not have at its place.
type Fork struct {
	Region     string
	Epoch, Seq uint64
	Hash       journal.Hash
	Raw        []byte
	Reason     string
	ReceivedAt int64 // Unix microseconds
}

// Source is the journal source of a late entry.
func (e *LateEntry) Source() string { return LateSource(e.Region, e.Epoch, e.Seq) }

// Verified is the record of it that the checks compare.
func (e *LateEntry) Verified() verify.LateEntry {
	return verify.LateEntry{RawEntry: verify.RawEntry{Epoch: e.Epoch, Seq: e.Seq, Raw: e.Raw}, Hash: e.Hash, Settled: e.SettledAt != 0,
		Counted: e.Counted, Lost: e.Lost, Void: e.Void, Summed: e.Summed}
}

// Balance is what a settled late entry adds to what its owner has, in its unit.
func (e *LateEntry) Balance() int64 {
	switch k := e.Entry.Kind; {
	case k.Spends():
		return -e.Counted
	case k.TakesIn(), k == journal.KindBorrowed:
		return e.Counted
	}
	return 0
}

// Owed is what a settled late entry adds to what its owner owes.
func (e *LateEntry) Owed() int64 {
	switch {
	case e.Entry.Kind == journal.KindOwed, e.Entry.Kind == journal.KindOverrun && !absorbed(e.Entry):
		return e.Counted
	case e.Entry.Kind == journal.KindReversed && !absorbed(e.Entry):
		return -e.Counted
	}
	return 0
}

// LateStore keeps late entries. Nothing of it is deleted, and an entry is settled once.
type LateStore interface {
	// Late returns an ended epoch's late ledger, or store.ErrNotFound; in a writing
	// transaction other writers of it wait.
	Late(ctx context.Context, region string, epoch uint64) (LateLedger, error)
	// SaveLate writes a late ledger, new or not.
	SaveLate(ctx context.Context, l LateLedger) error
	// PutLate adds late entries; store.ErrExists when a place is taken.
	PutLate(ctx context.Context, entries []LateEntry) error
	// LateHash returns the hash of a late entry, or store.ErrNotFound.
	LateHash(ctx context.Context, region string, epoch, seq uint64) (journal.Hash, error)
	// PutForks keeps entries that part from a late ledger; those that are there stay. It
	// returns how many are new.
	PutForks(ctx context.Context, forks []Fork) (int, error)
	// Forks lists what parts from a late ledger, by (seq, hash), at most limit.
	Forks(ctx context.Context, region string, epoch uint64, limit int) ([]Fork, error)
	// PutLateHeads keeps heads of an ended epoch that came after its end; those that are
	// there stay.
	PutLateHeads(ctx context.Context, heads []SignedHead) error
	// LateHeads lists what was signed of an ended epoch after a seq, before its end and
	// since, in any order, at most limit.
	LateHeads(ctx context.Context, region string, epoch, after uint64, limit int) ([]LateHead, error)
	// LateEntries lists an ended epoch's late entries after a seq, at most limit.
	LateEntries(ctx context.Context, region string, epoch, after uint64, limit int) ([]LateEntry, error)
	// LateAccounts lists accounts, after one of them, of which late entries up to a seq
	// are not settled, at most limit.
	LateAccounts(ctx context.Context, region string, epoch, upTo uint64, after string, limit int) ([]string, error)
	// LateOf lists an account's late entries up to a seq that are not settled, at most
	// limit, by seq.
	LateOf(ctx context.Context, region string, epoch, upTo uint64, account string, limit int) ([]LateEntry, error)
	// SettleLate writes what became of entries; store.ErrConflict when one was settled
	// before.
	SettleLate(ctx context.Context, entries []LateEntry) error
	// LateSettled lists an account's late entries settled in [from, to), Unix
	// microseconds, by (settled, region, epoch, seq), at most limit.
	LateSettled(ctx context.Context, account string, from, to int64, limit int) ([]LateEntry, error)
	// LateBefore sums what late entries in a unit that were settled before an instant
	// added to what an account has, and owes.
	LateBefore(ctx context.Context, account string, unit journal.Unit, before int64) (balance, owed int64, err error)
	// LateService lists settled late entries, of which a next epoch takes over what they
	// did for subscriptions, as ledger.Store's ServiceOf.
	LateService(ctx context.Context, subscriptions []string) ([]journal.Entry, error)
	// SessionCharges tells which of an account's sessions, by the key's text, were charged
	// by other regions' ledgers or this one's newer epochs, or by corrections of usage
	// that came too late.
	SessionCharges(ctx context.Context, region string, epoch uint64, account string, sessions []string) ([]Elsewhere, error)
}

// Elsewhere is a session that was charged by another ledger too.
type Elsewhere struct {
	Session string // journal.SessionKey's text
	By      string // what charged it
}

func absorbed(e *journal.Entry) bool { return e.Detail == "absorbed" }
