package fsm

import (
	"iter"
	"maps"
	"slices"
	"strings"

	"meridian/edge/command"
	"meridian/edge/session"
	"meridian/internal/pure/journal"
)

// Terminate causes (RFC 2866 section 5.10) that the region itself finds.
const (
	causeLostService = 3
	causeNASReboot   = 11
)

// applyAccounting takes one report. Whatever is repeated, late or reordered, a
// session's usage is counted once: counters are cumulative.
func (s *State) applyAccounting(c *command.Accounting) command.Result {
	if s.backlogAt(backlogReserve) {
		return command.Result{Code: command.Overloaded}
	}
	nas := s.nas[c.NAS]
	if nas == nil {
		nas = &NAS{open: map[*Session]struct{}{}}
		nas.ID = strings.Clone(c.NAS)
		s.nas[nas.ID] = nas
	}
	if c.Status == command.On || c.Status == command.Off {
		if c.Details.Present {
			return s.applyDeviceBoot(nas, c)
		}
		return s.applyBoot(nas, c)
	}
	c = s.oriented(c)
	c, res := s.afterRouterMove(c)
	if c == nil {
		return res
	}
	report := session.Report{Event: c.Event, Seconds: c.Seconds, In: c.In, Out: c.Out, Giga: c.Giga}
	if c.Status == command.Start {
		report.Seconds = 0
	}
	if c.Details.Present {
		return s.applyDetailed(nas, c, report)
	}
	if s.Now != 0 && c.Event < s.seconds()-s.Policy.TombstoneLife {
		s.quarantine(c, tooOld)
		return command.Result{Code: command.Quarantined}
	}
	sess := s.findSession(c.NAS, c.SessionID, report)
	t := s.findTombstone(c, report, sess)
	if sess == nil && t == nil {
		if start, is := s.clockSet(c, report); is {
			report.Event = start + report.Seconds
			sess = s.findSession(c.NAS, c.SessionID, report)
			t = s.findTombstone(c, report, sess)
		}
	}
	if t != nil {
		return s.late(*t, c, report)
	}
	if sess != nil {
		return s.report(sess, nas, c, report)
	}
	c = s.withHolder(c)
	if s.turnsAway(nas, c, report) {
		return command.Result{Code: command.Quarantined}
	}
	sess = s.openSession(nas, c, report.Start())
	if s.Level >= command.LevelRedial && c.Status != command.Stop {
		s.admitSession(sess)
	}
	s.report(sess, nas, c, report)
	if s.Level < command.LevelRedial {
		s.enforceLimit(sess)
	}
	return command.Result{}
}

// turnsAway quarantines a request for which no session may be opened, and reports whether it did.
func (s *State) turnsAway(nas *NAS, c *command.Accounting, report session.Report) bool {
	if s.ofEndedEpoch(c, report) && !s.outlivesEpoch(nas, c, report) {
		s.quarantineOfEndedEpoch(c)
		s.holdAddressesOf(c)
		s.buryQuarantined(c, report)
		s.disconnectStranger(c, report.Start())
		return true
	}
	if why := s.full(len(nas.open)); why != "" {
		s.quarantine(c, why)
		s.buryQuarantined(c, report)
		return true
	}
	return false
}

// disconnectStranger asks for the end of a report's session that is not known as one.
func (s *State) disconnectStranger(c *command.Accounting, start int64) {
	key := journal.SessionKey{NAS: s.nas[c.NAS].ID, ID: strings.Clone(c.SessionID), Start: start}
	e := &Effect{Kind: EffectDisconnect, Session: key, Login: strings.Clone(c.Login), FramedIP: strings.Clone(c.FramedIP), Sent: s.sentOf(c)}
	if e.Sent.Known {
		e.CallingStation = strings.Clone(c.CallingStation)
	}
	s.queue(e)
}

// enforceLimit cuts off a new session for which there was no slot: several
// replicas may accept a login at the same moment.
func (s *State) enforceLimit(sess *Session) {
	sub := s.subscriptionOf(sess)
	if sub == nil || !sess.Open {
		return
	}
	if o := s.inForce(sub, s.seconds()).of(sess.Service); o != nil && s.openCount(sub, o) > o.own.SessionLimit {
		s.disconnect(sess)
	}
}

// enforceStanding asks again for the end of a session that may not be online: its
// login was accepted just before, or the first Disconnect failed.
func (s *State) enforceStanding(sess *Session) {
	sub := s.subscriptionOf(sess)
	if sub == nil {
		if s.gone(sess) || s.isMoving(sess.Login) {
			s.disconnect(sess)
		}
		return
	}
	if sub.Terminated || (sub.stopped() || sub.Lapsed) && !sess.walled() && !s.lifted(sub) || s.endsByMove(sub, sess) || s.lacks(sub, sess) || s.trespasses(sub, sess) {
		s.disconnect(sess)
	}
}

// report counts, charges, and opens, closes or renews the session.
func (s *State) report(sess *Session, nas *NAS, c *command.Accounting, r session.Report) command.Result {
	s.beforeSession(sess)
	s.orphan(sess)
	s.near, s.nearVersions = sess.account, s.versionsOf(sess.Offering)
	c = s.withoutOldAddresses(sess, c, r)
	readdressed := s.Level < command.LevelRouters && sess.Cuts > 0 && sess.readdresses(c)
	if readdressed && sess.isDaily() {
		s.cut(sess) // with the old address
	}
	if s.Level >= command.LevelRouters && sess.changesAddresses(c) {
		s.noteAddressChange(sess, r.Event)
		s.leaveAddresses(sess)
	}
	s.followClock(sess, c, r)
	s.noteSpeeds(sess, c)
	before, owed, cuts := sess.Meter, sess.OverrunTotal, sess.Cuts
	d := s.advanceSession(sess, c, r)
	s.receipt.counted(sess, d)
	sess.Seen = max(sess.Seen, s.seconds())
	if s.takesAddress(sess.FramedIP, c) {
		fill(&sess.FramedIP, c.FramedIP)
	}
	fill(&sess.CallingStation, c.CallingStation)
	fill(&sess.NASPort, c.NASPort)
	s.keepSent(sess, c)
	s.noteIgnored(sess, c, before)
	s.noteAddresses(sess)
	s.followNetworks(sess, c)
	sess.outlives(c)
	if !sess.Open {
		s.afterwards(sess)
	}
	var left unpaid
	if d.In != 0 || d.Out != 0 || d.Seconds != 0 {
		if !sess.Open && !sess.Final && c.Details.Present {
			s.dropReauthentication(sess, c)
			s.yieldTo(sess, d)
		}
		s.countNAS(nas, d)
		if !s.takeBaseline(sess, c) {
			left = s.use(sess, before.Event, d)
		}
	} else if sess.Meter.Event > before.Event && len(sess.timeline) < mostTimeline { // the next usage is from here on
		s.noteReport(sess, before.Event, d)
	}
	unbounded := sess.OverrunTotal > owed && s.noteUnbounded(sess, d)
	if !sess.Open && !sess.Final && c.Status == command.Interim && d.Outcome == session.Counted && r.Event > before.Event && r.Start() >= nas.BootAt {
		if s.Level >= command.LevelRedial {
			s.comeBack(sess, c, d)
		} else {
			s.reopen(sess)
		}
	}
	if sess.Subscription == "" {
		s.reportHotspot(sess, c, d)
	}
	switch {
	case c.Status == command.Stop && sess.Open:
		sess.Cause = c.Cause
		s.close(sess, c.Cause, true)
	case c.Status == command.Stop:
		s.stopClosed(sess)
	case sess.Open:
		if sess.Meter.Event > before.Event {
			s.followClass(sess, c)
		}
		s.keepDaily(sess, readdressed)
		if unbounded || s.cutsNow(sess) {
			s.cut(sess)
		}
		s.resolveConflicts(sess)
		s.enforceSurplus(sess)
		s.renewHold(sess, left)
		s.enforceStanding(sess)
		s.renewGrant(sess)
	default:
		s.cut(sess)
	}
	s.recordChange(sess, cuts)
	s.askAgain(sess)
	s.look(sess)
	s.wakeSession(sess, s.nextSessionDue(sess))
	if d.Outcome == session.Repeated {
		return command.Result{Code: command.Repeated}
	}
	return command.Result{}
}

// stopClosed takes the Stop of a session that is closed already.
func (s *State) stopClosed(sess *Session) {
	first := !sess.Final
	if sess.Final = true; first && s.Level >= command.LevelAddresses {
		s.releaseAddresses(sess)
	}
	s.cut(sess)
}

// cutsNow tells whether what an open session has used is cut at its report: it was used while
// the centre could not be told (see applySetMode), has come in many reports, or has cost much.
func (s *State) cutsNow(sess *Session) bool {
	if sess.Uncut == 0 || s.Mode == command.Connected && sess.Uncut < s.ModeSince/1_000_000 {
		return sess.Uncut != 0
	}
	if len(sess.timeline) >= mostTimeline {
		return true
	}
	if s.Policy.CutAmount == 0 {
		return false
	}
	cost := sess.overrunning()
	for _, p := range sess.Pending {
		if s.bucket(p.Bucket).Unit.IsMoney() {
			cost += p.Amount
		}
	}
	return cost >= s.Policy.CutAmount
}

// look sees what a report, or its usage, has changed for the subscriber: thresholds
// and the profile in force.
func (s *State) look(sess *Session) {
	sub := s.subscriptionOf(sess)
	if sub == nil {
		return
	}
	if o := s.inForce(sub, s.seconds()); o != nil && len(o.Thresholds)+len(o.Switches) > 0 {
		s.notice(sub, o)
		s.switchProfile(sub, sess, o)
	} else if sub.underCap(sess) {
		s.switchProfile(sub, sess, o)
	}
}

func fill(field *string, value string) {
	if value != "" && value != *field {
		*field = strings.Clone(value) // the command's texts lie in one piece
	}
}

// findSession finds an open or closed session by its start, not by arrival order:
// the one whose start lies nearest within the tolerance.
func (s *State) findSession(nas, id string, r session.Report) *Session {
	var best *Session
	for sess := s.bySessionID.first(nas, id); sess != nil; sess = sess.later {
		start := sess.Key.Start
		if r.Seconds < 0 { // the report does not say when it began: the newest that began before it
			if start <= r.Event+session.StartTolerance {
				best = sess
			}
			continue
		}
		if session.SameStart(start, r.Start()) && (best == nil || abs(start-r.Start()) < abs(best.Key.Start-r.Start())) {
			best = sess
		}
	}
	return best
}

func abs(n int64) int64 { return max(n, -n) }

// openSession begins a session, whatever its first report is: a Start, or an
// Interim or Stop whose Start was lost.
func (s *State) openSession(nas *NAS, c *command.Accounting, start int64) *Session {
	sess := &Session{
		Key:   journal.SessionKey{NAS: nas.ID, ID: strings.Clone(c.SessionID), Start: start},
		Login: strings.Clone(c.Login), Open: true, Seen: s.seconds(), Service: nas.gives(c.Called),
	}
	fill(&sess.CallingStation, c.CallingStation)
	fill(&sess.NASPort, c.NASPort)
	if s.Level >= command.LevelRouters { // its first address is no change
		fill(&sess.FramedIP, c.FramedIP)
	}
	sess.Meter.Event = start
	sess.CutMeter.Event = start
	s.afterwards(sess)
	if sub := s.logins.get(c.Login); sub != nil {
		sess.Subscription, sess.Account = sub.ID, sub.Account
		if o := s.inForce(sub, s.seconds()).of(sess.Service); o != nil {
			sess.Called = strings.Clone(s.number(o, c.Called))
		}
	} else {
		s.markHotspot(sess)
	}
	s.unpackRating(sess)
	s.share(sess)
	s.addSession(sess)
	s.startNASHour(nas)
	nas.Sessions++
	s.adopt(sess)
	s.wakeSession(sess, s.nextSessionDue(sess))
	return sess
}

// addSession puts a session into every index.
func (s *State) addSession(sess *Session) {
	s.beforeSession(sess)
	s.sessions[sess.Key] = sess
	if sess.ofFlows() {
		s.addMeter(sess)
		return
	}
	if sess.credit != nil && sess.credit.head != nil {
		s.heads[sess.Key.ID] = sess
	}
	s.bySessionID.add(sess)
	s.legs.add(sess)
	if x := sess.rarely(); x != nil && x.ignored {
		s.ignoring[sess] = struct{}{}
	}
	if sess.Open {
		s.indexOpen(sess)
	} else {
		s.closed.add(sess)
	}
}

func (s *State) indexOpen(sess *Session) {
	s.holdWatermark(sess)
	if n := s.nas[sess.nas()]; n != nil {
		n.open[sess] = struct{}{}
	}
	if sub := s.subscriptionOf(sess); sub != nil {
		sub.addOpen(sess)
	} else if sess.Subscription != "" {
		s.strays[sess] = struct{}{}
	}
}

func (s *State) unindexOpen(sess *Session) {
	s.releaseWatermark(sess)
	if n := s.nas[sess.nas()]; n != nil {
		delete(n.open, sess)
	}
	delete(s.strays, sess)
	if sub := s.subscriptionOf(sess); sub != nil {
		sub.removeOpen(sess)
	}
}

// close ends a session: what is uncut is cut, what is held is released, and it is
// remembered. final says that the NAS itself ended it.
func (s *State) close(sess *Session, cause uint32, final bool) {
	if sess.ofFlows() {
		s.closeMeter(sess)
		return
	}
	s.beforeSession(sess)
	s.dropCreditEffect(sess)
	s.refuseHeld(sess)
	sess.Open, sess.Final, sess.Cause = false, final, cause
	s.unindexOpen(sess)
	s.closed.add(sess)
	s.releaseAddresses(sess)
	s.cut(sess)
	s.releaseHold(&sess.Hold, sess.Account)
	s.wakeSession(sess, s.nextSessionDue(sess))
	s.wakeLeaving(s.subscriptionOf(sess))
	if sub := s.subscriptionOf(sess); sub != nil && !final {
		s.beforeSubscription(sub)
		x := sub.keeps()
		x.quiet = max(x.quiet, sess.Seen+s.Policy.StaleAfter)
	}
}

// reopen takes back a close that was only inferred: the session reports on.
func (s *State) reopen(sess *Session) {
	s.beforeSession(sess)
	sess.Open, sess.Cause, sess.Disconnect = true, 0, false
	if s.Level >= command.LevelReopened {
		sess.HoldUntil = 0 // its hold ended with it
	}
	s.closed.remove(sess)
	s.indexOpen(sess)
	s.wakeSession(sess, s.nextSessionDue(sess))
}

// forget drops a closed session.
func (s *State) forget(sess *Session) {
	s.beforeSession(sess)
	delete(s.sessions, sess.Key)
	s.bySessionID.remove(sess)
	s.legs.remove(sess)
	s.closed.remove(sess)
	delete(s.ignoring, sess)
	if sess.credit != nil && sess.credit.head != nil {
		s.dropCreditEffect(sess)
		delete(s.heads, sess.Key.ID)
	}
}

// applyBoot takes an Accounting-On or -Off: the NAS has no session left that
// began before. It costs the same for one session and for 20 000: they are closed
// by the following ticks, bootSweep in each second of region time.
func (s *State) applyBoot(nas *NAS, c *command.Accounting) command.Result {
	if c.Event <= nas.BootAt {
		return command.Result{Code: command.Repeated}
	}
	nas.BootAt = c.Event
	s.wakeNASBoot(nas, max(s.seconds(), 1))
	return command.Result{}
}

// removeNAS ends the sessions of a NAS that is taken out of the registry, as if it had restarted:
// nobody reports of them any more.
func (s *State) removeNAS(n *NAS) {
	n.BootAt = max(n.BootAt, s.seconds())
	for sess := range n.open {
		n.BootAt = max(n.BootAt, sess.Key.Start+1) // by the NAS's clock, which may be ahead
	}
	s.wakeNASBoot(n, max(s.seconds(), 1))
}

// bootSweep is how many sessions of a restarted NAS are closed at once.
const bootSweep = 500

func (s *State) sweepBoot(n *NAS) {
	before := least(maps.Keys(n.open), bootSweep+1, s.forgotten,
		func(a, b *Session) int { return compareSession(a.Key, b.Key) })
	if len(before) > bootSweep {
		before = before[:bootSweep]
		s.wakeNASBoot(n, s.seconds()+1)
	}
	for _, sess := range before {
		s.close(sess, causeNASReboot, false)
	}
}

// least returns the n least of the items that fit, in order, without sorting the others.
func least[T any](items iter.Seq[T], n int, fits func(T) bool, compare func(a, b T) int) []T {
	var out []T
	bounded := false // out[n-1] is the n-th so far
	cut := func() {
		slices.SortFunc(out, compare)
		bounded = len(out) >= n
		out = out[:min(n, len(out))]
	}
	for x := range items {
		if !fits(x) || bounded && compare(x, out[n-1]) > 0 {
			continue
		}
		if out = append(out, x); len(out) >= 2*n {
			cut()
		}
	}
	cut()
	return out
}

func (s *State) sessionKeys() []journal.SessionKey {
	keys := make([]journal.SessionKey, 0, len(s.sessions))
	for k := range s.sessions {
		keys = append(keys, k)
	}
	slices.SortFunc(keys, compareSession)
	return keys
}
