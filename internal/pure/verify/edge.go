package verify

import (
	"fmt"

	"meridian/internal/pure/journal"
)

// point is what a region's furthest node and the ledger show of a lease at one
// place: the node's own available, and everything else derived.
type point struct {
	granted, available int64
	taken, borrowed    int64 // T, B − P by the entries
	spent, returned    int64 // S, X by the entries
	pending, held      wide  // by the sessions and reservations
}

// compareEdge compares a node with the ledger at the place where it stands.
func (w *walk) compareEdge(r *report) {
	granted, err := w.grantedAt(r)
	if w.a.unread("the grants to "+r.Region, err, &w.a.v1) {
		return
	}
	w.compareBuckets(r, granted)
	w.compareSessions(r)
	w.compareOverrun(r)
}

// compareBuckets checks a node's totals by grants, entries, sessions and
// reservations.
func (w *walk) compareBuckets(r *report, granted map[string]int64) {
	v := &w.a.v1
	pending, held := map[string]wide{}, map[string]wide{}
	for i := range r.Sessions {
		for _, p := range r.Sessions[i].Pending {
			pending[p.Bucket] = pending[p.Bucket].plus(p.Amount)
		}
	}
	for _, h := range r.Reservations {
		held[h.Bucket] = held[h.Bucket].plus(h.Held)
	}
	furthest := w.reports[0] == r
	has := make(map[string]bool, len(r.Buckets))
	for i := range r.Buckets {
		b := &r.Buckets[i]
		has[b.ID] = true
		v.checked++
		var t totals
		if sums := w.at(b.ID); sums != nil {
			t = *sums
		}
		w.compareTotals(r, b, granted[b.ID], &t)
		if got := wideOf(b.U); got != pending[b.ID] {
			v.fail("bucket %s at %s: the unrecorded total (U) is %s, but its sessions have %s pending: off by %s", b.ID, r.label, got, pending[b.ID], got.minus(pending[b.ID]))
		}
		if got := wideOf(b.H); got != held[b.ID] {
			v.fail("bucket %s at %s: the reserved total (H) is %s, but its reservations hold %s: off by %s", b.ID, r.label, got, held[b.ID], got.minus(held[b.ID]))
		}
		w.checkSpending(r, b, &t)
		if furthest {
			w.a.points[leaseKey{r.Region, r.Epoch, b.ID}] = point{
				granted: granted[b.ID], available: b.Available(), taken: t.T, borrowed: t.debt(), spent: t.S, returned: t.X,
				pending: pending[b.ID], held: held[b.ID],
			}
		}
	}
	w.missingBuckets(r, granted, has)
}

// compareTotals compares G with the grants that the node has applied, and the
// totals with the entries.
func (w *walk) compareTotals(r *report, b *EdgeBucket, granted int64, t *totals) {
	v := &w.a.v1
	if b.G != granted {
		v.fail("bucket %s at %s: the granted total (G) is %d, but %d was granted up to feed row %d: off by %d", b.ID, r.label, b.G, granted, r.FeedVersion, b.G-granted)
	}
	for _, c := range []struct {
		name      string
		edge, sum int64
	}{{"T", b.T, t.T}, {"S", b.S, t.S}, {"X", b.X, t.X}, {"B", b.B, t.B}, {"P", b.P, t.P}} {
		if c.edge != c.sum {
			v.fail("bucket %s at %s: %s is %d, the entries up to %d/%d sum to %d: off by %d", b.ID, r.label, c.name, c.edge, r.Epoch, r.Seq, c.sum, c.edge-c.sum)
		}
	}
}

// missingBuckets finds leases that a node should have and has not.
func (w *walk) missingBuckets(r *report, granted map[string]int64, has map[string]bool) {
	for _, id := range w.names() {
		if !has[id] {
			w.a.v1.fail("bucket %s: entries of region %s change its totals, but %s has no such bucket", id, r.Region, r.label)
		}
	}
	for _, id := range sortedKeys(granted) {
		if !has[id] && granted[id] > 0 {
			w.a.v1.fail("bucket %s: %d were granted to region %s up to feed row %d, %s has no such bucket", id, granted[id], r.Region, r.FeedVersion, r.label)
		}
	}
}

// checkSpending checks that a bucket was never overspent, now and on the way.
func (w *walk) checkSpending(r *report, b *EdgeBucket, t *totals) {
	v := &w.a.v4
	v.checked++
	if n := b.Available(); n < 0 {
		v.fail("bucket %s at %s: available is %d: %d more is reserved or spent than the bucket has", b.ID, r.label, n, -n)
	}
	if b.U < 0 || b.H < 0 {
		v.fail("bucket %s at %s: the unrecorded total (U) is %d and the reserved total (H) is %d: neither may be negative", b.ID, r.label, b.U, b.H)
	}
	allowance := b.Allowance
	if c := w.a.buckets[b.ID]; c != nil {
		allowance = max(allowance, c.Allowance)
	}
	if debt := b.B - b.P; debt < 0 || debt-t.Loans > allowance {
		v.fail("bucket %s at %s: %d is borrowed and not repaid, but the offline allowance is %d: off by %d", b.ID, r.label, debt, allowance, debt-allowance)
	}
	if t.PeakDebt > allowance {
		v.fail("%s: bucket %s had %d borrowed and not repaid, but the offline allowance is %d: %d too much", w.place(r.Epoch, t.PeakSeq), b.ID, t.PeakDebt, allowance, t.PeakDebt-allowance)
	}
	if n := wideOf(t.Low).plus(b.G); n.negative() {
		v.fail("%s: bucket %s spent and returned %d more than it was credited locally and borrowed, but only %d was granted: overspent by %s", w.place(r.Epoch, t.LowSeq), b.ID, -t.Low, b.G, wide{}.minus(n))
	}
}

// compareOverrun derives sum and worst case of the overrun and holds them against
// what the node says and against the bound.
func (w *walk) compareOverrun(r *report) {
	v := &w.a.v4
	sum := w.overrun
	var worst, bounded, outside worstOverrun // of all sessions, of those with a bound, and of those whose NAS broke a condition
	perSession := func(key journal.SessionKey, n int64, imported bool) {
		if key.OfFlows() { // nothing can disconnect a fixed address, so flows have no bound
			return
		}
		worst.add(key, n)
		if l := w.sessions[key]; l != nil && l.unbounded && !imported && r.OverrunBound >= 0 && n > r.OverrunBound {
			outside.add(key, n)
		} else if !imported {
			bounded.add(key, n)
		}
	}
	live := map[string]bool{}
	for i := range r.Sessions {
		s := &r.Sessions[i]
		sum = sum.plus(s.PendingOverrun)
		n, imported := s.PendingOverrun, false
		if l := w.sessions[s.Key]; l != nil {
			n, imported = n+l.overrun, l.imported && s.PendingOverrun == 0
		}
		live[s.Key.String()] = true
		perSession(s.Key, n, imported)
	}
	for k, s := range w.sessions {
		if s.overrun > 0 && !live[k.String()] {
			perSession(k, s.overrun, s.imported)
		}
	}
	if got := wideOf(r.OverrunSum); got != sum {
		v.fail("%s reports %s micro-units of overrun in total, but entries and sessions sum to %s: off by %s", r.label, got, sum, got.minus(sum))
	}
	if worst.amount != r.OverrunWorst {
		v.fail("%s reports that no session overran by more than %d micro-units, but session %s overran by %d", r.label, r.OverrunWorst, worst.session, worst.amount)
	}
	if r.OverrunBound >= 0 && bounded.amount > r.OverrunBound {
		v.fail("session %s of region %s overran by %d micro-units, the bound is %d: %d too much",
			bounded.session, r.Region, bounded.amount, r.OverrunBound, bounded.amount-r.OverrunBound)
	}
	if w.reports[0] != r {
		return
	}
	bound := "no bound, because an offering sets no speed"
	if r.OverrunBound >= 0 {
		bound = "bound " + wideOf(r.OverrunBound).String()
	}
	if outside.amount > 0 {
		bound += fmt.Sprintf("; FINDING: session %s overran by %d, which the bound does not cover: "+
			"check that its NAS obeys a Disconnect, reports on time and keeps to the speed", outside.session, outside.amount)
	}
	if worst.amount > max(bounded.amount, outside.amount) {
		bound += fmt.Sprintf("; at most %d in one record of a CDR file, which has no bound", worst.amount)
	}
	v.note("%s: no bucket below zero, offline credit always within its limit; overrun %s micro-units in total, at most %d in one session, %s", r.Region, sum, bounded.amount, bound)
}
