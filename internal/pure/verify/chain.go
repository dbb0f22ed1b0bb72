package verify

import (
	"errors"
	"fmt"

	"meridian/internal/pure/journal"
	"meridian/internal/pure/region/local"
)

// walk follows one region's ledger: first what the centre stores, then what only
// the region has.
type walk struct {
	forgetting
	a       *audit
	region  *Region
	reports []*report
	orders  map[string]bool // orders that the region's feed holds
	feed    feedState
	unread  bool // the stored entries could not be read to their end

	grants, nextGrants grants // of the checkpoint that is continued, and for the next one

	epoch    uint64
	seq      uint64
	hash     journal.Hash
	previous journal.Hash // last hash of the epoch before
	tail     bool         // beyond what the centre stores
	action   local.Action // of the entry before
	level    uint64       // the feature level that the ledger last stated, or 0

	totals   map[string]*totals // of the epoch, as the centre stores them
	ahead    map[string]*totals // copies that the tail raised further
	sessions map[journal.SessionKey]*ledgerSession
	nas      map[string]*nasOctets
	periods  map[string]period
	left     []string                    // accounts that moved to another region
	counted  map[countedKey]countedState // after the newest record of what is counted by period
	bore     map[string]*borne           // by subscription, of cuts that count by period
	least    least                       // of the newest minimum of a period
	group    group
	signed   []*signed
	bySeq    map[ledgerPlace][]*signed
	ends     map[uint64]end                         // of epochs that the walk has left
	late     map[uint64]map[journal.SessionKey]bool // sessions that late entries go on with, by epoch
	isLate   bool                                   // it follows late entries
	overrun  wide                                   // of the epoch
	began    int64                                  // when the newest epoch that is not the first did, Unix seconds
	closed   int64                                  // the epoch's watermark, Unix seconds
	dailyLag int64                                  // of that watermark
	newestAt int64                                  // of the newest entry, Unix microseconds
	parted   []parted
}

func (a *audit) newWalk() *walk {
	return &walk{
		a: a, feed: feedState{newest: map[feedEntity]uint64{}, orders: map[string]bool{}},
		totals: map[string]*totals{}, ahead: map[string]*totals{},
		sessions: map[journal.SessionKey]*ledgerSession{}, nas: map[string]*nasOctets{}, periods: map[string]period{}, counted: map[countedKey]countedState{}, bore: map[string]*borne{}, ends: map[uint64]end{},
		late: map[uint64]map[journal.SessionKey]bool{},
	}
}

// walkRegions checks each region's feed, its chain and everything that the entries say. A checkpoint is taken when all
// stored entries have been followed, and nothing else: late entries and the nodes' own are followed again next time.
func (a *audit) walkRegions() {
	var walks []*walk
	for i := range a.regions {
		w := a.walkStored(&a.regions[i])
		if a.saves {
			walks = append(walks, w)
		} else {
			w.finish() // at once, so that only one region's sessions are in memory
		}
	}
	if !a.saves || a.misfit != nil {
		return
	}
	next := a.save(walks)
	for _, w := range walks {
		w.finish()
	}
	a.next = next.withGrants(walks)
}

// walkStored follows the feed and the entries that the centre stores of a region.
func (a *audit) walkStored(region *Region) *walk {
	w := a.resumed[region.Name]
	if w == nil {
		w = a.newWalk()
	}
	w.region, w.reports = region, a.reports[region.Name]
	w.orders = a.readFeed(region, &w.feed)
	w.readHeads()
	w.readLate()
	w.resume()
	err := a.centre.Entries(a.ctx, region.Name, func(epoch, seq uint64, raw []byte, hash journal.Hash) error {
		w.stored(epoch, seq, raw, hash)
		return nil
	})
	if errors.Is(err, ErrRow) {
		a.v5.fail("%v", err)
		err = nil
	}
	w.unread = a.unread("the entries of "+region.Name, err, &a.v1, &a.v2, &a.v3, &a.v4, &a.v5, &a.v6, &a.v7, &a.v9)
	w.checkCursor()
	return w
}

// finish follows the late entries, and those that only the region has.
func (w *walk) finish() {
	if w.epoch < w.region.Epoch {
		w.beginEpoch(w.region.Epoch)
	}
	w.keepTotals()
	w.checkLate()
	if !w.unread {
		w.followTail()
		w.checkReached()
		w.checkParted()
		w.checkSigned()
	}
	w.keepRecords()
	w.keepMovedFees()
}

// stored takes an entry of the centre with the hash beside it.
func (w *walk) stored(epoch, seq uint64, raw []byte, hash journal.Hash) {
	a := w.a
	a.v5.checked++
	if epoch != w.epoch {
		if epoch < w.epoch || epoch > w.region.Epoch {
			a.v5.fail("%s: epoch %d follows epoch %d, but the newest epoch that the centre issued is %d", w.place(epoch, seq), epoch, w.epoch, w.region.Epoch)
		}
		w.beginEpoch(epoch)
	}
	if seq != w.seq+1 {
		a.v5.fail("%s follows %d/%d: %d entries are missing or out of order: the ledger has a gap", w.place(epoch, seq), epoch, w.seq, int64(seq)-int64(w.seq)-1)
	}
	if want := journal.Chain(w.hash, raw); want != hash {
		a.v5.fail("%s: the stored hash is %s, but the computed hash is %s: this entry or an earlier one was changed", w.place(epoch, seq), short(hash), short(want))
	}
	w.seq, w.hash = seq, hash
	w.compareHashes(hash)
	w.compareWithSigned()
	w.take(raw)
}

// compareHashes holds the centre's hash against what nodes say of the same place.
func (w *walk) compareHashes(hash journal.Hash) {
	for _, r := range w.reports {
		if r.Epoch != w.epoch || w.seq < r.Acked {
			continue
		}
		if w.seq == r.Acked {
			r.acked = true
			if r.AckedHash != hash {
				w.a.v5.fail("%s: %s had hash %s acknowledged, but the centre stores %s: the ledger was changed afterwards", w.place(w.epoch, w.seq), r.label, short(r.AckedHash), short(hash))
			}
			continue
		}
		if i := w.seq - r.Acked - 1; i < uint64(len(r.hashes)) && r.hashes[i] != hash {
			w.a.v5.fail("%s: %s has hash %s, but the centre stores %s: the two ledgers diverge here", w.place(w.epoch, w.seq), r.label, short(r.hashes[i]), short(hash))
		}
	}
}

// take decodes an entry, checks that it says its own place, and follows what it
// says.
func (w *walk) take(raw []byte) {
	a := w.a
	e, err := journal.DecodeEntry(raw)
	switch {
	case err != nil:
		a.v5.fail("%s cannot be read: %v", w.place(w.epoch, w.seq), err)
		w.arrive()
		return
	case e.Region != w.region.Name || e.Epoch != w.epoch || e.Seq != w.seq:
		a.v5.fail("%s identifies itself as %s: it was moved", w.place(w.epoch, w.seq), w.placeOf(&e))
	}
	if first := w.seq == 1; first != (e.Kind == journal.KindEpoch) {
		a.v5.fail("%s is of kind %s: an epoch's first entry, and only that one, must open the epoch", w.place(w.epoch, w.seq), e.Kind)
	} else if want := fmt.Sprintf("%x", w.previous); first && e.Ref != want {
		a.v5.fail("%s gives %.16s… as the previous epoch's last hash, but that hash is %.16s…", w.place(w.epoch, w.seq), e.Ref, want)
	}
	w.newestAt = e.At
	w.forgetSessions()
	if e.Kind == journal.KindEpoch && e.Epoch > 1 {
		w.began = e.At / 1_000_000
	}
	w.account(&e)
	w.arrive()
}

// account follows one entry in every sum.
func (w *walk) account(e *journal.Entry) {
	w.closeLeast(e.Ref)
	source := ""
	postings := postingsOf(e, w.region.Name, false)
	if postings != nil && !w.tail {
		source = sourceOf(w.region.Name, w.epoch, w.seq)
		if w.a.suspended[source] {
			postings = postingsOf(e, w.region.Name, true)
		}
		w.a.bins[binOf(source)].sub(digest(source, postings))
	}
	if !w.tail {
		w.a.earn(e, false)
	}
	if !ofCut(e) {
		w.closeGroup()
	}
	w.followFees(e)
	switch e.Kind {
	case journal.KindUsage, journal.KindQuarantine:
		w.usage(e)
	case journal.KindNASTotals:
		w.octets(e.Session.NAS).totals += e.Usage.InOctets + e.Usage.OutOctets
	case journal.KindCharge, journal.KindOverrun, journal.KindRefund, journal.KindReversed:
		w.charge(e)
	case journal.KindPromoted:
		if e.Cut != 0 {
			w.charge(e)
		}
	case journal.KindRecurring, journal.KindOneTime, journal.KindCredit, journal.KindOwed:
		w.recurring(e)
	case journal.KindBegun:
		w.carried(e)
	case journal.KindOrder:
		w.order(e)
	case journal.KindBonus, journal.KindBonusBack:
		w.bonus(e)
	case journal.KindWatermark:
		w.watermark(e)
	case journal.KindReleased:
		w.left = append(w.left, e.Account)
	}
	w.raise(e, source)
}

// arrive compares the nodes whose ledger ends at the place that was reached.
func (w *walk) arrive() {
	for _, r := range w.reports {
		if r.Epoch == w.epoch && r.Seq == w.seq && !r.walked {
			r.walked = true
			w.closeGroup()
			w.closeLeast("")
			w.compareEdge(r)
		}
	}
}

// beginEpoch leaves what an ended epoch's ledger says when it was cut off: a cut whose
// charges never came, hours that count usage which was not cut.
func (w *walk) beginEpoch(epoch uint64) {
	w.ends[w.epoch] = w.end()
	w.keepTotals()
	w.group, w.least = group{}, least{}
	clear(w.nas)
	w.counted, w.bore = map[countedKey]countedState{}, map[string]*borne{} // the next goes on from what the centre had when it was given
	w.previous, w.hash, w.epoch, w.seq = w.hash, journal.Hash{}, epoch, 0
	w.totals, w.overrun, w.closed = map[string]*totals{}, wide{}, 0
	for _, s := range w.sessions {
		s.overrun = 0
	}
}

// checkCursor compares the region's cursor with the last entry stored.
func (w *walk) checkCursor() {
	r := w.region
	switch {
	case w.epoch == r.Epoch && (r.Seq != w.seq || r.Hash != w.hash):
		w.a.v5.fail("region %s: the cursor is at %d/%d with hash %s, but the last stored entry is %d with %s: the end of the ledger differs from what was accepted", r.Name, r.Epoch, r.Seq, short(r.Hash), w.seq, short(w.hash))
	case w.epoch != r.Epoch && (r.Seq != 0 || r.Hash != journal.Hash{}):
		w.a.v5.fail("region %s: the cursor is at %d/%d, but no entry of epoch %d is stored: %d are missing", r.Name, r.Epoch, r.Seq, r.Epoch, r.Seq)
	}
}

// followTail goes on with the entries that only the region has, as its furthest
// node keeps them.
func (w *walk) followTail() {
	w.tail = true
	for _, r := range w.reports {
		if r.Epoch != w.epoch || r.Seq <= w.seq || r.Acked > w.seq {
			continue
		}
		for i, e := range r.Entries {
			place := r.Acked + 1 + uint64(i)
			if place <= w.seq || i >= len(r.hashes) {
				continue
			}
			w.seq = place
			w.hash = r.hashes[i]
			w.a.v5.checked++
			w.compareNodes(r)
			w.compareWithSigned()
			w.take(e.Raw)
		}
	}
}

// compareNodes holds the other nodes' hashes of a place against one's.
func (w *walk) compareNodes(r *report) {
	for _, o := range w.reports {
		if o == r || o.Epoch != w.epoch || w.seq <= o.Acked {
			continue
		}
		if i := w.seq - o.Acked - 1; i < uint64(len(o.hashes)) && o.hashes[i] != w.hash {
			w.a.v6.fail("%s: %s has hash %s, %s has %s: the replicas diverge here", w.here(), o.label, short(o.hashes[i]), r.label, short(w.hash))
		}
	}
}

// checkReached says which nodes the ledger could not be followed to.
func (w *walk) checkReached() {
	if len(w.reports) == 0 || !w.reports[0].walked {
		w.a.blind++
	}
	for _, r := range w.reports {
		switch {
		case r.Epoch != w.epoch && !r.walked:
			w.a.v5.note("%s is still in epoch %d", r.label, r.Epoch)
		case r.Acked > w.region.Seq && r.Epoch == w.region.Epoch:
			w.a.v5.fail("%s had %d/%d acknowledged, but the centre's cursor is at %d: %d acknowledged entries are lost at the centre", r.label, r.Epoch, r.Acked, w.region.Seq, r.Acked-w.region.Seq)
		case !r.walked:
			w.a.v5.fail("%s is at %d/%d, but the entries end at %d: its totals cannot be checked", r.label, r.Epoch, r.Seq, w.seq)
		case r.Acked > 0 && !r.acked:
			w.a.v5.fail("%s had %d/%d acknowledged, but the centre stores no such entry", r.label, r.Epoch, r.Acked)
		}
	}
}

// checkTail checks a node's own entries: dense after what was acknowledged, and
// chained from its hash to the head.
func (a *audit) checkTail(r *report) {
	place := func(seq uint64) string { return fmt.Sprintf("entry %s/%d/%d at %s", r.Region, r.Epoch, seq, r.label) }
	if r.Acked > r.Seq || r.Seq == 0 {
		a.v5.fail("%s: its ledger ends at %d/%d, but %d was acknowledged: the epoch entry is missing, or the ledger was rolled back", r.label, r.Epoch, r.Seq, r.Acked)
		return
	}
	if r.Acked == 0 && r.AckedHash != (journal.Hash{}) {
		a.v5.fail("%s: nothing was acknowledged in epoch %d, but its hash is %s", r.label, r.Epoch, short(r.AckedHash))
	}
	hash := r.AckedHash
	for i, e := range r.Entries {
		want := r.Acked + 1 + uint64(i)
		if e.Seq != want {
			a.v5.fail("%s is where entry %d should be: the node's segments have a gap", place(e.Seq), want)
			return
		}
		hash = journal.Chain(hash, e.Raw)
		r.hashes = append(r.hashes, hash)
	}
	if got := r.Acked + uint64(len(r.Entries)); got != r.Seq {
		a.v5.fail("%s is the last one stored, but the ledger ends at %d: %d entries are not in the node's segments", place(got), r.Seq, int64(r.Seq)-int64(got))
		return
	}
	if hash != r.Head {
		a.v5.fail("%s: the entries after %d hash to %s, but the ledger's last hash is %s: an entry was changed on the node", place(r.Seq), r.Acked, short(hash), short(r.Head))
	}
}

func (w *walk) place(epoch, seq uint64) string {
	if w.isLate {
		return fmt.Sprintf("late entry %s/%d/%d", w.region.Name, epoch, seq)
	}
	return fmt.Sprintf("entry %s/%d/%d", w.region.Name, epoch, seq)
}

func (w *walk) here() string { return w.place(w.epoch, w.seq) }

func (w *walk) placeOf(e *journal.Entry) string {
	return fmt.Sprintf("entry %s/%d/%d", e.Region, e.Epoch, e.Seq)
}

func short(h journal.Hash) string { return fmt.Sprintf("%x…", h[:6]) }
