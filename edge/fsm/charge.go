package fsm

import (
	"math"
	"slices"

	"meridian/edge/balance"
	"meridian/edge/command"
	"meridian/edge/session"
	"meridian/internal/pure/charging"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/invariant"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/tariff"
	"meridian/internal/pure/verify"
)

// use rates what a report added and charges it. The version in force when the
// stretch began prices it, so a new price never reaches back before its start.
func (s *State) use(sess *Session, from int64, d session.Delta) (left unpaid) {
	uncut := sess.Uncut != 0
	if !uncut {
		sess.Uncut = max(s.seconds(), 1)
	}
	sub := s.subscriptionOf(sess)
	o := s.pricing(sess, sub, from)
	if o == nil {
		s.noteReport(sess, from, d)
		return left
	}
	if o = o.of(sess.Service); o == nil || sess.walled() || !o.reaches(sess.Called) || !rating.Timely(from, sess.Meter.Event, d.Seconds) ||
		s.leftToFlows(sess, o, from, sess.Meter.Event) || s.leftToFiles(sess, o) || s.leftToCredit(sess, o, from) {
		o = nowhere()
	} else if !s.payable(sess, sub, o, d) {
		o = nowhere()
		s.Anomalies++
	} else {
		s.noteSource(sess, o)
	}
	if sess.Offering != o.ID || sess.Version != o.Version {
		s.switchVersion(sess, o, d, from, uncut)
	} else if uncut && !s.keepsTimelines() && s.Mode != command.Isolated && (o.nextDay(sub, from, sess.Meter.Event) || o.nextDay(sub, sess.CutMeter.Event, from)) {
		s.cutBefore(sess, d, from)
	}
	if sess.rated != nil {
		s.promoted(sess, sub, o, from, d)
		s.turn(sess, sub, o, from, d)
	}
	s.noteReport(sess, from, d) // behind the cuts that leave it out
	for i := range o.meters {
		owed := sess.OverrunTotal
		if !s.useBy(sess, sub, o, i, from, d) {
			s.Anomalies++ // quantities and prices are bounded where they enter, and their product by payable
		}
		if sess.OverrunTotal > owed && s.Level >= command.LevelUnpaid {
			left = unpaid{first: left.first || i == 0, other: i > 0}
		}
	}
	x := sess.rated
	if x != nil && (len(x.back) > 0 || x.full()) {
		s.cut(sess)
	}
	if x != nil && x.freed {
		x.freed = false
		s.freed(sess.Account) // what was borrowed and is not spent after all is repaid first
	}
	s.passed(sess, sub, o, d)
	return left
}

// pricing is the version that prices a session's usage from an instant on, nil where none does.
func (s *State) pricing(sess *Session, sub *Subscription, from int64) *version {
	if sub == nil {
		return nil
	}
	if o := s.inForceThen(sub, from); o != nil {
		return o
	}
	// It began later, or its offering is not valid here yet: the session goes on as it is.
	if o := s.offeringVersion(sess.Offering, sess.Version); o != nil {
		return o
	}
	return s.inForce(sub, s.seconds())
}

// payable tells whether the price of what a session and its period come to by a report fits,
// with sums of a few such, 64 bits. Up to what a tariff has to bear it does; more than that says
// a NAS whose counter is wrong.
func (s *State) payable(sess *Session, sub *Subscription, o *version, d session.Delta) bool {
	for k, i := range o.meters {
		n, most := d.Seconds, o.plan.Unit(i).Most()
		all := sess.Meter.Seconds
		if o.plan.Unit(i) == tariff.Bytes {
			n, all = int64(d.In+d.Out), int64(sess.Meter.In+sess.Meter.Out)
		}
		if o.byPeriod(k) {
			if have := sub.countedOf(o, o.Usage[i].Name); have != nil {
				n += have.tally.Quantity
			}
		} else if all > most {
			if old := s.offeringVersion(sess.Offering, sess.Version).of(sess.Service); old != nil {
				n += old.tallyOf(sess, o.Usage[i].Name).Quantity
			}
		}
		if n <= most {
			continue
		}
		if price, err := o.plan.Dearest(i, n); err != nil || price > charging.MaxValue || n > math.MaxInt64/4 {
			return false
		}
	}
	return true
}

// nextDay tells whether an instant is of another day than one before it, by the calendar or
// counted from when the subscription began. A record that gets no timeline has
// the reports of one day, or one that goes over its end: another version may give, or count, by days.
func (v *version) nextDay(sub *Subscription, before, now int64) bool {
	if v.plan == nil || len(v.Windows)+len(v.Allowances) > 0 {
		return false
	}
	day, second := v.plan.Local(before)
	today, time := v.plan.Local(now)
	_, began := v.plan.Local(sub.Contract.Activated)
	return day != today || second < began && time >= began
}

// addSlice adds to the slice of the same rule: a version has few.
func addSlice(list *[]rating.Slice, x rating.Slice) {
	for i := range *list {
		if have := &(*list)[i]; have.Rule == x.Rule {
			have.Quantity += x.Quantity
			have.Amount += x.Amount
			return
		}
	}
	*list = append(*list, x)
}

func addPart(list *[]verify.Part, bucket string, amount int64) {
	if amount == 0 {
		return
	}
	for i := range *list {
		if (*list)[i].Bucket == bucket {
			(*list)[i].Amount += amount
			return
		}
	}
	*list = append(*list, verify.Part{Bucket: bucket, Amount: amount})
}

// pay takes amount out of a bucket: first what the session holds of it, then what
// is available, then, while isolated, the offline allowance.
func (s *State) pay(sess *Session, b *balance.Bucket, amount int64) {
	s.beforeBucket(b)
	whole := amount
	addPart(&sess.Pending, b.ID, amount)
	for i := range sess.Hold {
		if h := &sess.Hold[i]; h.Bucket == b.ID {
			n := min(h.Amount, amount)
			b.Capture(n)
			h.Amount -= n
			amount -= n
		}
	}
	sess.Hold = slices.DeleteFunc(sess.Hold, func(h verify.Part) bool { return h.Amount == 0 })
	if lack := amount - b.Available(); lack > 0 {
		s.borrow(b, lack)
	}
	if b.Made != nil && b.Made.Pool != "" {
		b.Made.Use(sess.Subscription, whole)
	}
	if paid := b.Charge(amount); paid != amount { // the message is only built when it is needed
		invariant.Check(false, "bucket %s pays %d of %d", b.ID, paid, amount)
	}
}

// borrow raises B within the allowance, with its entry.
func (s *State) borrow(b *balance.Bucket, want int64) int64 {
	if s.moves(b.Account) {
		return 0
	}
	s.beforeBucket(b)
	n := b.Borrow(want)
	if n > 0 {
		s.emit(journal.Entry{Kind: journal.KindBorrowed, Account: b.Account, Bucket: b.ID, Unit: b.Unit, Amount: n, Detail: lentBy(b)})
	}
	return n
}

// lentBy is the allowance whose next periods lend what a bucket borrows; "" for the
// account's money, to which the region lends.
func lentBy(b *balance.Bucket) string {
	if b.Made == nil {
		return ""
	}
	return b.Made.Allowance
}

// overrun records usage that nothing could pay: priced in full, never taking a
// bucket below zero.
func (s *State) overrun(sess *Session, o *version, component int, quantity int64, amount money.Amount) {
	addSlice(&sess.Overruns, rating.Slice{Rule: rating.Rule(o.Offering, &o.Usage[component]), Quantity: quantity, Amount: amount})
	sess.OverrunTotal += amount
	s.OverrunSum += amount
	if !sess.Key.OfFlows() { // nothing can disconnect a fixed address, so flows have no bound
		s.OverrunWorst = max(s.OverrunWorst, sess.OverrunTotal)
	}
}

// cut writes the usage record of what the session used since the last one, and
// the charges that name it.
func (s *State) cut(sess *Session) {
	if sess.Uncut == 0 {
		return
	}
	s.beforeSession(sess)
	s.setDailyHour(sess, 0)
	sess.Cuts++
	u := s.usageRecord(sess)
	base := journal.Entry{
		Account: sess.Account, Subscription: sess.Subscription, Session: sess.Key, Cut: sess.Cuts,
	}
	e := base
	e.Kind, e.Usage, e.Detail = journal.KindUsage, u, s.adjusts(sess)
	if sess.Subscription == "" || sess.Offering == "" {
		e.Kind, e.Detail = journal.KindQuarantine, s.unrated(sess)
		s.receipt.cutUnrated(sess, e.Detail)
	}
	e.Quantity, e.Ref = sess.sold(), sess.ref()
	s.emit(e)
	o := s.offeringVersion(sess.Offering, sess.Version)
	for _, p := range sess.Pending {
		if p.Amount == 0 { // taken back since
			continue
		}
		b := s.bucket(p.Bucket)
		s.beforeBucket(b)
		b.Cut(p.Amount)
		e := base
		e.Kind, e.Bucket, e.Unit, e.Amount = journal.KindCharge, b.ID, b.Unit, p.Amount
		if feed.IsBudget(b.ID) {
			s.cutLimit(o, b, e)
			continue
		}
		s.emit(e)
	}
	for _, over := range sess.Overruns {
		e := base
		e.Kind, e.Unit, e.Amount, e.Quantity = journal.KindOverrun, journal.Unit(o.Currency), int64(over.Amount), over.Quantity
		e.Ref, e.Detail = over.Rule, string(o.Overrun)
		s.emit(e)
	}
	if sess.rated != nil {
		s.cutParts(sess, o, base)
	}
	sess.Pending, sess.Overruns, sess.Slices, sess.timeline = nil, nil, nil, nil
	if sess.remarks != nil {
		sess.remarks.OneWay = nil
	}
	if sess.Open {
		s.behind.move(sess.CutMeter.Event, sess.Meter.Event)
	}
	sess.CutMeter, sess.CutBefore, sess.Uncut = sess.Meter, sess.Rating, 0
}

func (s *State) usageRecord(sess *Session) *journal.UsageRecord {
	u := &journal.UsageRecord{
		Number: sess.Cuts, From: sess.CutMeter.Event, To: sess.Meter.Event,
		InOctets: sess.Meter.In - sess.CutMeter.In, OutOctets: sess.Meter.Out - sess.CutMeter.Out,
		Seconds:      sess.Meter.Seconds - sess.CutMeter.Seconds,
		CumulativeIn: sess.Meter.In, CumulativeOut: sess.Meter.Out, CumulativeSeconds: sess.Meter.Seconds,
		FramedIP: sess.FramedIP, NASPort: sess.NASPort, CallingStation: sess.CallingStation,
		Before: sess.CutBefore, Slices: rating.Canonical(sess.Slices),
	}
	if !sess.Open {
		u.TerminateCause = sess.Cause
	}
	u.Service = sess.Service
	if o := s.offeringVersion(sess.Offering, sess.Version); o != nil {
		u.Service, u.Offering, u.OfferingVersion, u.TariffHash = sess.servedBy(o), o.ID, o.Version, o.plan.Hash
		if sess.rated != nil {
			u.Parts = sess.rated.record()
		}
	}
	if len(u.Parts) > 0 || s.Level >= command.LevelCalled {
		u.CalledStation = sess.Called
	}
	if sess.timeline.Divides(u) {
		u.Timeline = sess.timeline
	}
	return u
}

// quarantine records a report that no session can take: it is
// acknowledged and kept, and charges nothing.
func (s *State) quarantine(c *command.Accounting, why string) {
	s.emit(s.quarantineEntry(c, why))
}

func (s *State) quarantineEntry(c *command.Accounting, why string) journal.Entry {
	if c.Details.InGarden {
		why = journal.DetailGarden
	}
	s.receipt.uncharged(why)
	r := session.Report{Event: c.Event, Seconds: c.Seconds}
	e := journal.Entry{
		Kind: journal.KindQuarantine, Detail: why, Ref: s.quarantineRef(c),
		Session: journal.SessionKey{NAS: c.NAS, ID: c.SessionID, Start: r.Start()},
		Usage: &journal.UsageRecord{
			From: r.Start(), To: c.Event, InOctets: c.In, OutOctets: c.Out, Seconds: max(c.Seconds, 0),
			CumulativeIn: c.In, CumulativeOut: c.Out, CumulativeSeconds: max(c.Seconds, 0), FramedIP: c.FramedIP,
		},
	}
	e.Account, e.Subscription = s.ownerOfRecord(c)
	return e
}
