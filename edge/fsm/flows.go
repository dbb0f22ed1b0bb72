package fsm

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"meridian/edge/command"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/tariff"
)

const (
	runRecord  = "flows/run/"  // and a collector's run: its last number, and when that came
	hourRecord = "flows/hour/" // and a NAS: the hour, a space, and the State of its journal.FlowTotals so far
)

// batchAge is the seconds for which a batch is taken. Its run is remembered for longer, so it is never taken twice.
const batchAge = 86400

// mostFlowBytes is more than a holder's flows can carry in one direction: a day at 100 Gbit/s.
const mostFlowBytes = 1 << 50

// applyFlows takes a collector's batch, once.
func (s *State) applyFlows(c *command.Flows) command.Result {
	now, key := s.seconds(), runRecord+c.Run
	last, _, known := s.run(key)
	switch {
	case !s.serving() || s.Level < command.LevelFlows:
		return command.Result{Code: command.NotConfigured}
	case !c.Valid():
		return refusal(command.ReasonMalformed)
	case c.Number <= last:
		return command.Result{Code: command.Repeated}
	case c.Made <= now-batchAge || c.Made > now+clockAhead || s.Since != 0 && c.Made <= s.Since+clockAhead:
		return refusal(command.ReasonEventTime)
	case s.backlogAt(backlogReserve):
		return command.Result{Code: command.Overloaded}
	case !s.claimFlows(c):
		return refusal(command.ReasonEventTime)
	}
	if s.putRecord(key, fmt.Sprint(c.Number, now)); !known {
		s.wakeRecord(key, runEnd(now))
	}
	totals := s.flowTotals(c.NAS)
	totals.Add(c.Counts)
	for i := range c.Usage {
		s.takeFlow(c.NAS, &c.Usage[i], &totals)
	}
	s.putRecord(hourRecord+c.NAS, strconv.FormatInt(totals.Hour, 10)+" "+string(totals.Entry().State))
	s.writeSamples(c)
	return command.Result{}
}

func runEnd(heard int64) int64 { return heard + clockAhead + batchAge }

func (s *State) run(key string) (number uint64, heard int64, known bool) {
	value, known := s.records[key]
	if known {
		_, _ = fmt.Sscan(value, &number, &heard) // applyFlows wrote it
	}
	return number, heard, known
}

// flowTotals returns the totals of a NAS in this hour, after it has written those of an earlier one.
func (s *State) flowTotals(nas string) journal.FlowTotals {
	key, hour := hourRecord+nas, hourOf(s.seconds())
	if t, ok := s.storedTotals(nas); ok && t.Hour == hour {
		return t
	}
	s.flowsDue(key)
	s.wakeRecord(key, hour+markEach)
	return journal.FlowTotals{NAS: nas, Hour: hour}
}

func (s *State) storedTotals(nas string) (journal.FlowTotals, bool) {
	hour, state, ok := strings.Cut(s.records[hourRecord+nas], " ")
	e := journal.Entry{Session: journal.SessionKey{NAS: nas}, State: []byte(state)}
	e.Session.Start, _ = strconv.ParseInt(hour, 10, 64) // applyFlows wrote it
	t, err := e.FlowTotals()
	return t, ok && err == nil
}

// flowsDue writes the totals of an hour that is over, or forgets a run or address changes that are too old to matter.
func (s *State) flowsDue(key string) {
	if nas, ok := strings.CutPrefix(key, hourRecord); ok {
		if t, stored := s.storedTotals(nas); stored {
			s.emit(t.Entry())
		}
	} else if _, heard, _ := s.run(key); strings.HasPrefix(key, runRecord) && runEnd(heard) > s.seconds() {
		s.wakeRecord(key, runEnd(heard))
		return
	}
	s.dropRecord(key)
}

// takeFlow counts the flows of one holder and class, and charges them if flows are the NAS's source.
func (s *State) takeFlow(nas string, u *command.FlowUsage, t *journal.FlowTotals) {
	sub, bytes, from := s.subscriptions.get(u.Subscription), u.Up+u.Down, min(u.From, u.To)
	source := s.sources[nas]
	switch {
	case max(u.Up, u.Down) > mostFlowBytes:
		s.Anomalies++
		journal.AddCount(&t.Dropped, 1)
		return
	case bytes == 0:
		return
	case u.Subscription == "":
		if journal.AddCount(&t.Ambiguous, bytes); source.covers(from, u.To) && s.timely(u.To) {
			s.emit(journal.Entry{
				Kind: journal.KindQuarantine, Detail: "address " + u.Address + " changed its holder during the flow",
				Session: journal.SessionKey{NAS: nas, ID: journal.FlowsPrefix + u.Address, Start: from},
				Usage:   &journal.UsageRecord{From: from, To: u.To, InOctets: u.Up, OutOctets: u.Down, Service: u.Service},
			})
		}
		return
	case sub == nil:
		journal.AddCount(&t.Unattributed, bytes)
		return
	case s.wildFlows(sub, nas, u):
		s.Anomalies++
		journal.AddCount(&t.Dropped, 1)
		s.quarantineFlow(nas, sub, u, journal.DetailBadCounters)
		return
	}
	journal.AddCount(&t.Bytes, bytes)
	if u.Fixed {
		here, elsewhere := s.linesOf(sub, nas, from)
		if here { // a meter with an address counts as traffic that no session has
			u = new(*u)
			u.Fixed = false
		} else {
			journal.AddCount(&t.Fixed, bytes)
		}
		if !here && (elsewhere || s.hasDiameter(sub, u)) { // the NAS that carries the line charges it
			return
		}
	}
	if !source.covers(from, u.To) || from < int64(sub.cutOver) { // RADIUS or the old billing system is the source
		return
	}
	if s.flowsUnderCredit(sub, nas, u) {
		return
	}
	if u.Fixed && s.overlaps(sub, nas, u) {
		s.countOverlap(nas, bytes)
		return
	}
	if why := s.unchargeable(sub, u); why != "" {
		s.quarantineFlow(nas, sub, u, why)
		return
	}
	s.near = s.accounts.get(sub.Account)
	if o := s.classOf(sub, nas, u); o != nil {
		s.noteClass(nas, source, o.aside())
		s.chargeFlow(sub, o, nas, u)
		journal.AddCount(&t.Charged, bytes)
	}
}

// unchargeable says why nobody can charge a subscription's flows, or is "".
func (s *State) unchargeable(sub *Subscription, u *command.FlowUsage) string {
	switch {
	case !s.timely(u.To):
		return "the flows are too old, or dated in the future"
	case sub.Terminated:
		return "the flows arrived after the subscription had ended"
	case s.Level >= command.LevelHolders && u.To+holderSlack < sub.Contract.Activated && sub.cutOver == 0:
		return "the flows are from before the subscription began"
	case s.moves(sub.Account):
		return "the flows arrived while the account moved"
	}
	return ""
}

func (s *State) quarantineFlow(nas string, sub *Subscription, u *command.FlowUsage, why string) {
	if s.Level < command.LevelBearers {
		return
	}
	now := s.seconds()
	s.emit(journal.Entry{
		Kind: journal.KindQuarantine, Detail: why, Account: sub.Account, Subscription: sub.ID,
		Session: journal.SessionKey{NAS: nas, ID: journal.FlowsPrefix + sub.ID, Start: now},
		Usage:   &journal.UsageRecord{From: now, To: now, InOctets: u.Up, OutOctets: u.Down, Service: u.Service},
	})
}

func (s *State) timely(at int64) bool { return !s.expired(at) && at <= s.seconds()+clockAhead }

// linesOf reports whether a subscription has had a RADIUS session since some time, at a NAS and at others.
func (s *State) linesOf(sub *Subscription, nas string, since int64) (here, elsewhere bool) {
	for _, list := range [...][]*Session{sub.open(), s.closed[sub.ID]} {
		for _, sess := range list {
			if s.isLine(sess) && sess.Called == "" && (sess.Open || sess.Meter.Event > since) {
				here, elsewhere = here || sess.nas() == nas, elsewhere || sess.nas() != nas
			}
		}
	}
	return here, elsewhere
}

// classOf is the version as the service has it that prices a flow: its class, or else the service that the NAS gives.
// It is nil if that is priced by time, or if RADIUS charges the subscriber's bytes.
func (s *State) classOf(sub *Subscription, nas string, u *command.FlowUsage) *version {
	whole := cmp.Or(s.inForceThen(sub, u.To), s.inForce(sub, s.seconds()))
	line := whole.of(s.nas[nas].gives(""))
	if line != nil && line.counts(tariff.Seconds) && line.counts(tariff.Bytes) {
		return nil
	}
	o := line
	if u.Service != "" {
		o = cmp.Or(whole.of(u.Service), line)
	}
	if o == nil || o.counts(tariff.Seconds) {
		return nil
	}
	return o
}

func (s *State) noteClass(nas string, x *flowSource, class string) {
	if class != "" && len(x.Classes) < tariff.MaxComponents && !slices.Contains(x.Classes, class) {
		x.Classes = append(x.Classes, class)
		s.saveSource(nas, x)
	}
}

func (s *State) writeSamples(c *command.Flows) {
	var list []journal.Sample
	for _, x := range c.Samples {
		sub := s.subscriptions.get(x.Subscription)
		if sub == nil || x.Slot%journal.SlotSeconds != 0 || !s.timely(x.Slot) || max(x.Up, x.Down) > mostFlowBytes {
			continue
		}
		if here, _ := s.linesOf(sub, c.NAS, x.Slot); !here &&
			slices.ContainsFunc(sub.open(), func(l *Session) bool { return s.isLine(l) && s.exports(l.nas()) }) {
			continue // the exporter that carries the line measures it
		}
		if o := cmp.Or(s.inForceThen(sub, x.Slot), s.inForce(sub, s.seconds())); o != nil {
			x.Account, x.Offering, x.Version = sub.Account, o.ID, o.Version
			list = append(list, x)
		}
	}
	if len(list) > 0 {
		s.emit(journal.SamplesEntry(c.NAS, list))
	}
}

func (s *State) applyPortBlocks(c *command.PortBlocks) command.Result {
	switch {
	case !s.serving() || s.Level < command.LevelFlows:
		return command.Result{Code: command.NotConfigured}
	case !c.Valid():
		return refusal(command.ReasonMalformed)
	case s.backlogAt(backlogFull):
		return command.Result{Code: command.Overloaded}
	}
	s.emit(s.correctedBlocks(c).Entry())
	return command.Result{}
}
