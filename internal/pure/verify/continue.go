package verify

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"meridian/internal/pure/journal"
)

// Position says how far a region's ledger and feed have been checked.
type Position struct {
	Region string       `json:"Region"`
	Epoch  uint64       `json:"Epoch"` // of the last entry, or zero
	Seq    uint64       `json:"Seq"`   // the same
	Hash   journal.Hash `json:"Hash"`
	At     int64        `json:"At"`   // of that entry, Unix microseconds
	Feed   uint64       `json:"Feed"` // the last feed row

	// The checkpoint has the grants of this epoch up to this feed row.
	GrantEpoch uint64 `json:"GrantEpoch"`
	GrantFeed  uint64 `json:"GrantFeed"`
}

// Checkpoint is what a check that passed leaves for the next one.
type Checkpoint struct {
	Positions []Position
	State     []byte // the sums, sessions and recent fees at those positions
}

// Mark identifies a view of the centre's database, so that a later view can leave out the journals that it had.
type Mark struct {
	Installation int64 `json:"Installation"` // when the database was created, Unix microseconds

	// Of the journals that no entry posts, the view had all that were stored before Since, and those in Seen.
	Since int64    `json:"Since"` // by the database's clock, Unix microseconds
	Seen  []string `json:"Seen"`
}

var (
	// ErrMisfit is wrapped by an error that says why a checkpoint cannot be continued.
	ErrMisfit = errors.New("the checkpoint cannot be continued")
	// ErrChanged is wrapped by an error that names an entry whose hash is not the checkpoint's.
	ErrChanged = errors.New("the ledger was changed after it was verified")
)

// continuation is the part of an audit that deals with checkpoints.
type continuation struct {
	saves   bool
	resumed map[string]*walk // by region; nil unless a checkpoint is continued
	misfit  error            // why it cannot be continued
	next    *Checkpoint
}

func (c *continuation) continued() bool { return c.resumed != nil }

// Continue runs the checks of Check without a witness, and returns a checkpoint if all of them pass. If from is nil,
// it checks everything. An error wraps ErrMisfit.
//
// Otherwise centre must leave out what from has covered: the entries and feed rows up to its positions, and the
// journals of the view in which it was taken. It may also leave out the grants and signed checkpoints up to the
// positions, and the revenue by day.
//
// A checkpoint forgets old sessions, orders and bonuses. A correct entry that names one of them can therefore fail a
// check, so only Check can confirm a failure.
func Continue(
	ctx context.Context, centre CentreReader, edges []EdgeReport, opt Options, from *Checkpoint,
) ([]Finding, *Checkpoint, error) {
	returned := map[journal.SessionKey]bool{}
	for again := false; ; again = true {
		a := newAudit(ctx, centre, nil, opt, returned)
		a.saves = true
		if err := a.load(from); err != nil {
			return nil, nil, fmt.Errorf("%w: %w", ErrMisfit, err)
		}
		a.run(edges)
		if a.misfit != nil {
			return nil, nil, fmt.Errorf("%w: %w", ErrMisfit, a.misfit)
		}
		if len(returned) > 0 && !again { // see forgetting
			continue
		}
		findings := a.findings()
		if slices.ContainsFunc(findings, func(f Finding) bool { return !f.OK }) {
			return findings, nil, nil
		}
		return findings, a.next, nil
	}
}

// fitCheckpoint returns an error if the centre or a node is behind the checkpoint.
func (a *audit) fitCheckpoint() error {
	for _, name := range sortedKeys(a.resumed) {
		w := a.resumed[name]
		i := slices.IndexFunc(a.regions, func(r Region) bool { return r.Name == name })
		if i < 0 {
			return fmt.Errorf("the centre has no region %s", name)
		}
		if r := &a.regions[i]; w.isAfter(r.Epoch, r.Seq) || r.FeedLast < w.feed.last {
			return fmt.Errorf("the centre has less of region %s than at the checkpoint, as after a restore", name)
		}
		for _, r := range a.reports[name] {
			if w.isAfter(r.Epoch, r.Seq) || r.Epoch == w.grants.epoch && r.FeedVersion < w.grants.feed {
				return errors.New(r.label + " is behind the checkpoint")
			}
		}
	}
	return nil
}

// isAfter reports whether the walk is beyond an entry.
func (w *walk) isAfter(epoch, seq uint64) bool {
	return epoch < w.epoch || epoch == w.epoch && seq < w.seq
}

// passed reports whether the walk has left a stored entry behind. Late entries are not stored ones.
func (w *walk) passed(epoch, seq uint64) bool {
	return w.isAfter(epoch, seq) && (epoch == w.epoch || seq <= w.ends[epoch].seq)
}

// resume compares the nodes and their signatures with the checkpoint's last entry, as if that had just been read.
func (w *walk) resume() {
	if w.seq == 0 {
		return
	}
	for _, r := range w.reports {
		// Such a node's hash at the checkpoint is chained from the acknowledged one, and is compared in its place.
		r.acked = r.Epoch == w.epoch && r.Acked < w.seq
	}
	w.compareHashes(w.hash)
	w.compareWithSigned()
	w.arrive()
}

// lateSessions counts the sessions that late entries name in the epochs that the walk has left.
func (w *walk) lateSessions() (n int) {
	for epoch, sessions := range w.late {
		if epoch < w.epoch {
			n += len(sessions)
		}
	}
	return n
}

// fitLate gives up the checkpoint if late entries name more sessions than before: it has not kept their state.
func (w *walk) fitLate(before int) {
	if w.lateSessions() != before {
		w.a.misfit = fmt.Errorf("region %s has new late entries of an earlier epoch", w.region.Name)
	}
}

// grants are the granted totals of an epoch's leases as of a feed row.
type grants struct {
	epoch, feed uint64
	byBucket    map[string]int64
}

// grantedAt returns the grants that a node has applied. Those of the node that is furthest behind are kept for the
// next checkpoint.
func (w *walk) grantedAt(r *report) (map[string]int64, error) {
	newer, err := w.a.centre.GrantedAt(w.a.ctx, r.Region, r.Epoch, r.FeedVersion)
	if err != nil || !w.a.saves {
		return newer, err
	}
	granted := map[string]int64{}
	if r.Epoch == w.grants.epoch {
		maps.Copy(granted, w.grants.byBucket)
	}
	maps.Copy(granted, newer)
	if next := &w.nextGrants; r.Epoch > next.epoch || r.Epoch == next.epoch && r.FeedVersion < next.feed {
		*next = grants{r.Epoch, r.FeedVersion, granted}
	}
	return granted, nil
}

// noteLimits says on each line what a continued check has not looked at.
func (a *audit) noteLimits() {
	if !a.continued() {
		return
	}
	for _, c := range []*check{&a.v1, &a.v4, &a.v6} {
		c.note("older rows count by the checkpoint's sums")
	}
	a.v2.note("only records after the checkpoint, compared with %d days of fees and %d days of bonuses",
		keptDays, keptBonusDays)
	if n := len(a.returned); n > 0 {
		a.v2.note("%d sessions began too long ago to be compared with records before the checkpoint", n)
	}
	a.v5.note("only entries after the checkpoint")
	a.v7.note("only journals after the checkpoint; revenue by day is left to the full check")
	a.v9.note("only rows after the checkpoint, compared with %d days of orders", keptDays)
}
