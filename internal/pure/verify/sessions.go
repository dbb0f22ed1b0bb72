package verify

import (
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/rating"
)

// ledgerSession is what a region's entries say of a session so far.
type ledgerSession struct {
	seen        int64 // region time of its last entry, Unix microseconds
	records     uint32
	epoch       uint64 // of the newest record
	counters    Counters
	offering    offeringKey
	after       rating.State         // rating state after the newest record, of one without parts
	parts       map[string]partState // the same by component, of a record with parts
	overrun     int64                // of the epoch, micro-units
	imported    bool                 // see isImported
	unbounded   bool                 // the conditions of the overrun bound did not hold, or are not recorded
	bore        borne                // by all its cuts that count nothing by period
	units       int64                // of a sale: taken from allowances, less what was refunded
	quarantined Counters             // of reports that were recorded without a charge
	late        bool                 // such reports there were
}

// borne is what was charged in money and what overran, less what was given back of each.
type borne struct{ paid, owed wide }

// nasOctets compares a NAS's hourly totals with its sessions' records.
type nasOctets struct{ totals, recorded uint64 }

func (w *walk) octets(nas string) *nasOctets {
	n := w.nas[nas]
	if n == nil {
		n = &nasOctets{}
		w.nas[nas] = n
	}
	return n
}

// group is a cut whose charges are being read.
type group struct {
	open    bool
	place   string
	session journal.SessionKey
	cut     uint32
	due     wide              // what its slices are priced at
	paid    wide              // charges and overrun, less refunds
	covers  map[string]*cover // by bucket of an allowance that its slices name, or of a promotion's budget
	counted string            // subscription that has counted a part of it by period
}

// countedKey names what a usage component of a subscription is counted over: versions
// of an offering go on with one count.
type countedKey struct {
	subscription, component, offering string
	period                            int64
}

// countedState is where a count stands after the newest record.
type countedState struct {
	rating.State
	version uint32
	at      position
}

func (w *walk) session(k journal.SessionKey) *ledgerSession {
	s := w.sessions[k]
	if s == nil {
		s = &ledgerSession{}
		w.sessions[k] = s
		if w.forgotten > 0 && k.Start <= w.newestForgotten {
			w.a.returned[k] = true
		}
	}
	s.seen = w.newestAt
	return s
}

// usage follows a usage record: dense in number, contiguous in counters, priced
// as its version says.
func (w *walk) usage(e *journal.Entry) {
	v, u, s := &w.a.v2, e.Usage, w.session(e.Session)
	now := Counters{In: u.CumulativeIn, Out: u.CumulativeOut, Seconds: u.CumulativeSeconds}
	if u.Number == 0 {
		if e.Kind != journal.KindQuarantine {
			v.fail("%s: usage record of session %s has number 0: they are numbered from 1", w.here(), e.Session)
		}
		if e.IsImplausible() { // its counters are the session's, without what was refused
			now.add(Counters{In: u.InOctets, Out: u.OutOctets, Seconds: u.Seconds})
		}
		s.quarantined.raise(now)
		s.late = true
		return
	}
	v.checked++
	w.a.usageRecords++
	baseline := u.Number == 1 && e.Kind == journal.KindQuarantine && e.IsFreeUsage()
	if baseline && s.epoch < w.epoch { // a flat-rate session goes on in a new epoch
		*s = ledgerSession{seen: s.seen, quarantined: s.quarantined, late: s.late}
	}
	s.epoch = w.epoch
	if u.Number != s.records+1 {
		v.fail("%s: usage record %d of session %s follows record %d: one is missing or duplicated", w.here(), u.Number, e.Session, s.records)
	}
	from := s.counters
	if now.In-u.InOctets != from.In || now.Out-u.OutOctets != from.Out || now.Seconds-u.Seconds != from.Seconds {
		v.fail("%s: usage record %d of session %s reaches %d/%d octets and %d s by adding %d/%d and %d s, but the previous record ended at %d/%d and %d s: usage is missing or counted twice",
			w.here(), u.Number, e.Session, now.In, now.Out, now.Seconds, u.InOctets, u.OutOctets, u.Seconds, from.In, from.Out, from.Seconds)
	}
	if !e.Session.OfFlows() {
		w.octets(e.Session.NAS).recorded += u.InOctets + u.OutOctets
	}
	w.inPeriod(e)
	due := w.priceRecord(e, s)
	s.records, s.counters, s.imported = u.Number, now, isImported(e)
	s.unbounded = s.unbounded || e.Remarks().Unbounded
	w.group = group{open: true, place: w.here(), session: e.Session, cut: u.Number, due: due}
	for i := range u.Parts {
		if u.Parts[i].Period != 0 {
			w.group.counted = e.Subscription
		}
		w.cover(w.a.prices[offeringKey{u.Offering, u.OfferingVersion}], u.Offering, &u.Parts[i])
	}
}

// priceRecord checks a record's rating and returns what it charges.
func (w *walk) priceRecord(e *journal.Entry, s *ledgerSession) wide {
	v, u := &w.a.v2, e.Usage
	if e.Undoes() {
		return w.undo(e)
	}
	if len(u.Parts) > 0 {
		return w.priceParts(e, s)
	}
	var quantity, amount wide
	for _, slice := range u.Slices {
		quantity, amount = quantity.plus(slice.Quantity), amount.plus(int64(slice.Amount))
	}
	version := offeringKey{u.Offering, u.OfferingVersion}
	before := s.after
	if version != s.offering {
		before = w.wentOn(s, version, w.a.metering(version), u.Before)
	}
	if s.records == 0 && continuesElsewhere(e) {
		before = u.Before
	}
	if u.Before != before {
		v.fail("%s: usage record %d of session %s starts from %d units and %d micro-units, but the previous record ended at %d and %d",
			w.here(), u.Number, e.Session, u.Before.Quantity, u.Before.Charged, before.Quantity, before.Charged)
	}
	if s.offering != version || len(u.Slices) > 0 {
		s.parts = nil
	}
	s.offering = version
	s.after = rating.State{Quantity: u.Before.Quantity + int64(quantity.lo), Charged: u.Before.Charged + moneyOf(amount)}
	if e.Kind == journal.KindUsage {
		w.reprice(e, quantity, amount)
	}
	return amount
}

// ofCut tells whether an entry belongs to the cut whose record stands before it.
func ofCut(e *journal.Entry) bool {
	k := e.Kind
	return k == journal.KindCharge || k == journal.KindOverrun || k == journal.KindRefund || k == journal.KindReversed || k == journal.KindPromoted && e.Cut != 0
}

// bear follows who bears what a session was charged, or a subscription by sessions that
// count by period: nothing is given back that was not paid, and nothing forgiven that was
// not owed.
func (w *walk) bear(e *journal.Entry) {
	s, amount := &w.session(e.Session).bore, wideOf(e.Amount)
	if w.group.counted != "" {
		s = w.borneBy(w.group.counted)
	}
	switch e.Kind {
	case journal.KindCharge:
		s.paid = s.paid.sum(amount)
	case journal.KindRefund:
		s.paid = s.paid.minus(amount)
	case journal.KindOverrun:
		s.owed = s.owed.sum(amount)
	case journal.KindReversed:
		s.owed = s.owed.minus(amount)
	}
	if s.paid.negative() || s.owed.negative() {
		w.a.v4.fail("%s: %s of %d %s for session %s: that leaves %s paid and %s owed: more is refunded than was paid or owed", w.here(), e.Kind, e.Amount, e.Unit, e.Session, s.paid, s.owed)
	}
}

func (w *walk) borneBy(subscription string) *borne {
	b := w.bore[subscription]
	if b == nil {
		b = &borne{}
		w.bore[subscription] = b
	}
	return b
}

// charge takes a charge or an overrun of the cut whose record stands before it.
func (w *walk) charge(e *journal.Entry) {
	g := &w.group
	if !g.open || g.session != e.Session || g.cut != e.Cut || e.Cut == 0 {
		w.a.v2.fail("%s: %s of %d %s for record %d of session %s does not follow that usage record: usage is charged twice or without a record",
			w.here(), e.Kind, e.Amount, e.Unit, e.Cut, e.Session)
		return
	}
	if e.Unit.IsMoney() && e.Kind != journal.KindPromoted {
		w.bear(e)
	}
	switch {
	case w.bearUnits(e):
	case e.Kind == journal.KindPromoted && !e.Unit.IsMoney(): // one of a promotion's times
	case e.Kind == journal.KindPromoted && g.covers[e.Bucket] != nil:
		g.covers[e.Bucket].paid = g.covers[e.Bucket].paid.plus(e.Amount)
	case e.Kind == journal.KindPromoted:
		w.a.v2.fail("%s: %d %s of promotion budget %s are used for record %d of session %s, whose slices do not name it", w.here(), e.Amount, e.Unit, e.Bucket, e.Cut, e.Session)
	case e.Kind == journal.KindRefund || e.Kind == journal.KindReversed:
		g.paid = g.paid.minus(wideOf(e.Amount))
	case e.Unit.IsMoney():
		g.paid = g.paid.plus(e.Amount)
	case g.covers[e.Bucket] == nil:
		w.a.v2.fail("%s: %d %s of bucket %s are charged for record %d of session %s, whose slices do not name it", w.here(), e.Amount, e.Unit, e.Bucket, e.Cut, e.Session)
	default:
		g.covers[e.Bucket].paid = g.covers[e.Bucket].paid.plus(e.Amount)
	}
	if e.Kind != journal.KindOverrun {
		return
	}
	w.overrun = w.overrun.plus(e.Amount)
	if s := w.session(e.Session); !addAmount(&s.overrun, e.Amount) {
		w.a.v4.fail("%s: overrun of session %s overflows 64 bits", w.here(), e.Session)
	}
}

// closeGroup compares a cut's charges with its price. It is called when the cut is
// known to be complete: at the next record, at an epoch's end and where a node
// stands. A cut at the end of what the centre has may still be on its way.
func (w *walk) closeGroup() {
	g := &w.group
	if g.open && g.due != g.paid {
		w.a.v2.fail("%s: usage record %d of session %s is priced at %s micro-units, its charges and overrun sum to %s: off by %s",
			g.place, g.cut, g.session, g.due, g.paid, g.paid.minus(g.due))
	}
	for _, bucket := range sortedKeys(g.covers) {
		if c := g.covers[bucket]; c.known && c.due != c.paid {
			w.a.v2.fail("%s: usage record %d of session %s takes %s of bucket %s by its version's terms, %s are charged: off by %s",
				g.place, g.cut, g.session, c.due, bucket, c.paid, c.paid.minus(c.due))
		}
	}
	*g = group{}
}

// compareSessions holds a node's live sessions against the ledger at the same
// place.
func (w *walk) compareSessions(r *report) {
	v := &w.a.v2
	live, units := map[string]uint64{}, map[string]journal.Unit{}
	for i := range r.Buckets {
		units[r.Buckets[i].ID] = r.Buckets[i].Unit
	}
	for i := range r.Sessions {
		s := &r.Sessions[i]
		v.checked++
		var have ledgerSession
		if l := w.sessions[s.Key]; l != nil {
			have = *l
		}
		cut := Counters{In: s.CutIn, Out: s.CutOut, Seconds: s.CutSeconds}
		if s.Cuts != have.records || cut != have.counters {
			v.fail("session %s at %s reports %d records up to %d/%d octets and %d s, but the ledger has %d up to %d/%d and %d s: usage is lost or counted twice",
				s.Key, r.label, s.Cuts, cut.In, cut.Out, cut.Seconds, have.records, have.counters.In, have.counters.Out, have.counters.Seconds)
		}
		if s.In < s.CutIn || s.Out < s.CutOut || s.Seconds < s.CutSeconds {
			v.fail("session %s at %s counts %d/%d octets and %d s, less than its last record's %d/%d and %d s: counters went down",
				s.Key, r.label, s.In, s.Out, s.Seconds, s.CutIn, s.CutOut, s.CutSeconds)
		}
		if !s.Key.OfFlows() {
			live[s.Key.NAS] += s.In - s.CutIn + s.Out - s.CutOut
		}
		w.comparePending(r, s, &have, units)
	}
	w.compareTombstones(r)
	for _, nas := range sortedKeys(w.nas) {
		if n := w.nas[nas]; n.recorded+live[nas] < n.totals {
			v.fail("NAS %s of region %s: its hourly totals up to entry %d count %d octets, but its sessions have %d in records and %d not yet recorded: %d are hidden",
				nas, w.region.Name, w.seq, n.totals, n.recorded, live[nas], n.totals-n.recorded-live[nas])
		}
	}
}

// comparePending prices what a session has used since its last record.
func (w *walk) comparePending(r *report, s *EdgeSession, have *ledgerSession, units map[string]journal.Unit) {
	pending := wideOf(s.PendingOverrun)
	for _, p := range s.Pending {
		if units[p.Bucket].IsMoney() && !feed.IsBudget(p.Bucket) {
			pending = pending.plus(p.Amount)
		}
	}
	if s.In == s.CutIn && s.Out == s.CutOut && s.Seconds == s.CutSeconds && !pending.isZero() {
		w.a.v2.fail("session %s at %s has %s micro-units pending, and used nothing since record %d: usage is charged twice", s.Key, r.label, pending, s.Cuts)
	}
	if s.Offering == "" {
		return
	}
	version := offeringKey{s.Offering, s.Version}
	if len(s.Parts) > 0 {
		w.compareParts(r, s, have, version, pending)
		return
	}
	if have.records > 0 && version == have.offering && s.CutBefore != have.after {
		w.a.v2.fail("session %s at %s continues from %d units and %d micro-units, but its last record ended at %d and %d",
			s.Key, r.label, s.CutBefore.Quantity, s.CutBefore.Charged, have.after.Quantity, have.after.Charged)
	}
	if got := wideOf(int64(s.Rated.Charged)).minus(wideOf(int64(s.CutBefore.Charged))); got != pending {
		w.a.v2.fail("session %s at %s was charged %s micro-units since record %d, %s are pending: off by %s", s.Key, r.label, got, s.Cuts, pending, pending.minus(got))
	}
	w.repriceLive(r, s, version)
}
