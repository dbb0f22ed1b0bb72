package verify

import (
	"fmt"
	"maps"
	"strings"

	"meridian/internal/pure/journal"
)

// latePrefix begins the source of the journal of a late entry, which is posted when two
// persons have approved it: "late/<region>/<epoch>/<seq>".
const latePrefix = "late/"

func lateSource(region string, epoch, seq uint64) string {
	return fmt.Sprintf("%s%s/%d/%d", latePrefix, region, epoch, seq)
}

// ofEntry tells whether a journal is made from one entry.
func ofEntry(source string) bool {
	return strings.HasPrefix(source, entryPrefix) || strings.HasPrefix(source, latePrefix)
}

// end is where an epoch's ledger ends, and how it leaves what late entries go on with.
type end struct {
	seq      uint64
	hash     journal.Hash
	dailyLag int64
	sessions map[journal.SessionKey]*ledgerSession
	counted  map[countedKey]countedState
	bore     map[string]*borne
	closed   int64
	group    group
	at       int64 // of the last entry, Unix microseconds
}

// readLate finds the sessions that late entries go on with.
func (w *walk) readLate() {
	defer w.fitLate(w.lateSessions())
	err := w.a.centre.Late(w.a.ctx, w.region.Name, func(e LateEntry) error {
		if x, err := journal.DecodeEntry(e.Raw); err == nil && x.Usage != nil {
			if w.late[e.Epoch] == nil {
				w.late[e.Epoch] = map[journal.SessionKey]bool{}
			}
			w.late[e.Epoch][x.Session] = true
		}
		return nil
	})
	w.a.unread("the late entries of "+w.region.Name, err, &w.a.v2)
}

// end is the end of the epoch that the walk is in.
func (w *walk) end() end {
	at := end{seq: w.seq, hash: w.hash, at: w.newestAt, closed: w.closed, dailyLag: w.dailyLag,
		group: w.group, sessions: map[journal.SessionKey]*ledgerSession{}, counted: map[countedKey]countedState{}, bore: w.bore} // which the walk leaves
	for k := range w.late[w.epoch] {
		if s := w.sessions[k]; s != nil {
			was := *s
			was.parts = maps.Clone(s.parts)
			at.sessions[k] = &was
		}
	}
	if len(w.late[w.epoch]) > 0 {
		at.counted = maps.Clone(w.counted)
	}
	return at
}

// after follows the usage of an ended epoch's late entries from where its ledger ends.
func (w *walk) after(epoch uint64, at end) *walk {
	if at.sessions == nil { // an epoch of which the ledger has nothing
		at.sessions, at.counted, at.bore = map[journal.SessionKey]*ledgerSession{}, map[countedKey]countedState{}, map[string]*borne{}
	}
	return &walk{a: w.a, region: w.region, epoch: epoch, isLate: true, sessions: at.sessions, counted: at.counted, bore: at.bore,
		closed: at.closed, dailyLag: at.dailyLag, group: at.group, nas: map[string]*nasOctets{}}
}

// lateUsage checks a settled late entry's usage as that of accepted ones: dense, contiguous,
// priced as its version says, and charged once. What is not settled counts for nobody.
func (w *walk) lateUsage(seq uint64, e *journal.Entry, settled bool) {
	w.seq = seq
	if e.Kind == journal.KindWatermark {
		w.watermark(e)
	}
	if !settled {
		return
	}
	w.followLateFees(e)
	if !ofCut(e) {
		w.closeGroup()
	}
	switch e.Kind {
	case journal.KindUsage, journal.KindQuarantine:
		w.usage(e)
	case journal.KindCharge, journal.KindOverrun, journal.KindRefund, journal.KindReversed:
		w.charge(e)
	case journal.KindPromoted:
		if e.Cut != 0 {
			w.charge(e)
		}
	}
}

// checkLate follows the late entries of the region's ended epochs: each chains to the
// last accepted one, and is posted as far as it counts, once, when it is settled.
func (w *walk) checkLate() {
	a := w.a
	epoch, at := uint64(0), end{}
	var usage *walk
	here := func(e *LateEntry) string {
		return fmt.Sprintf("late entry %s/%d/%d", w.region.Name, e.Epoch, e.Seq)
	}
	err := a.centre.Late(a.ctx, w.region.Name, func(e LateEntry) error {
		a.late++
		if e.Epoch != epoch {
			epoch, at = e.Epoch, w.ends[e.Epoch]
			switch {
			case e.Epoch == w.region.Epoch && w.region.Closed:
				at = w.end()
			case e.Epoch >= w.region.Epoch:
				a.v5.fail("%s: epoch %d has not ended", here(&e), e.Epoch)
			}
			usage = w.after(e.Epoch, at)
		}
		if e.Seq != at.seq+1 {
			a.v5.fail("%s follows %d: the late entries have a gap after the last accepted entry", here(&e), at.seq)
		}
		if want := journal.Chain(at.hash, e.Raw); want != e.Hash {
			a.v5.fail("%s: the stored hash is %s, but the computed hash is %s: the entry belongs to another ledger, or was changed", here(&e), short(e.Hash), short(want))
		}
		at.seq, at.hash = e.Seq, e.Hash
		w.compareLate(here(&e), &e)
		w.lateSums(here(&e), &e)
		if x, err := journal.DecodeEntry(e.Raw); err == nil {
			usage.lateUsage(e.Seq, &x, e.Settled)
		}
		return nil
	})
	a.unread("the late entries of "+w.region.Name, err, &a.v1, &a.v5, &a.v7)
}

// lateSums checks what became of a late entry, and asks for its journal.
func (w *walk) lateSums(here string, e *LateEntry) {
	a := w.a
	x, err := journal.DecodeEntry(e.Raw)
	if !e.Settled {
		if err != nil || x.Account != "" { // else there is nothing to settle
			a.unsettled++
		}
		if e.Counted != 0 || e.Lost != 0 || e.Void != 0 {
			a.v1.fail("%s has %d applied, %d written off and %d void, but it was never settled", here, e.Counted, e.Lost, e.Void)
		}
		return
	}
	if err != nil {
		a.v5.fail("%s is settled and cannot be read: %v", here, err)
		return
	}
	if e.Counted < 0 || e.Lost < 0 || e.Void < 0 || wideOf(e.Counted).plus(e.Lost).plus(e.Void) != wideOf(x.Amount) {
		a.v1.fail("%s of %d: %d applied, %d written off and %d void do not add up to that amount", here, x.Amount, e.Counted, e.Lost, e.Void)
	}
	if e.Summed {
		part := x
		part.Amount = e.Counted + e.Lost
		a.earn(&part, true)
	}
	if x.Unit.IsMoney() {
		a.epochLoss = a.epochLoss.plus(e.Lost)
	}
	if postings := latePostings(&x, w.region.Name, e); postings != nil {
		source := lateSource(w.region.Name, e.Epoch, e.Seq)
		a.bins[binOf(source)].sub(digest(source, postings))
	}
}

// latePostings are the postings that a settled late entry must have: of what counts as
// any entry's, of what is lost with the operator in the subscriber's place. What was
// repaid serves a claim, and is posted as that.
func latePostings(x *journal.Entry, region string, e *LateEntry) []journal.Posting {
	if x.Kind == journal.KindRepaid {
		return nil
	}
	part := *x
	part.Amount = e.Counted
	out := postingsOf(&part, region, false)
	part.Amount = e.Lost
	for _, p := range postingsOf(&part, region, false) {
		if p.Amount > 0 {
			p.Account = journal.EpochLoss
		}
		out = append(out, p)
	}
	return out
}

// traceLate names the late entries whose journals differ from what they ask for.
func (a *audit) traceLate(region string, differ map[uint32]bool, journals map[string][]journal.Posting) bool {
	err := a.centre.Late(a.ctx, region, func(e LateEntry) error {
		source := lateSource(region, e.Epoch, e.Seq)
		x, err := journal.DecodeEntry(e.Raw)
		if err != nil || !e.Settled || !differ[binOf(source)] {
			return nil
		}
		want := latePostings(&x, region, &e)
		got, found := journals[source]
		switch {
		case want == nil:
			return nil
		case !found:
			a.v7.fail("%s (%s of %d %s) is settled and has no journal", source, x.Kind, x.Amount, x.Unit)
		case digest(source, want) != digest(source, got):
			a.v7.fail("%s should post %s, but its journal has %s", source, describe(want), describe(got))
		}
		delete(journals, source)
		return nil
	})
	return a.unread("the late entries of "+region+" again", err, &a.v7)
}
