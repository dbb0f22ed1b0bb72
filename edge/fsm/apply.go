package fsm

import (
	"cmp"
	"maps"
	"slices"

	"meridian/edge/command"
	"meridian/internal/pure/invariant"
)

// Apply executes one command. The same commands in the same order give the same
// state, entries and results on every replica. A command that cannot be executed
// says so by its result and changes nothing else.
func (s *State) Apply(c command.Command) command.Result {
	s.large.applying = true
	res := s.execute(c)
	s.finishLargeAccounts()
	s.large.applying = false
	s.countTouched()
	return res
}

func (s *State) execute(c command.Command) command.Result {
	if _, founding := c.(*command.Configure); !founding && !s.Configured {
		return command.Result{Code: command.NotConfigured}
	}
	if s.Fenced {
		return s.applyFenced(c)
	}
	if s.Gathering {
		return s.applyGathering(c)
	}
	switch c := c.(type) {
	case *command.Fence:
		return s.applyFence(c)
	case *command.Accounting:
		if !s.serving() {
			return command.Result{Code: command.NotConfigured}
		}
		return s.applyAccounting(c)
	case *command.Reserve:
		if !s.serving() {
			return command.Result{Code: command.NotConfigured}
		}
		return s.applyLogin(c)
	case *command.Event:
		if !s.serving() {
			return command.Result{Code: command.NotConfigured}
		}
		return s.applyEvent(c)
	case *command.Feed:
		return s.applyFeed(c)
	case *command.Tick:
		return s.applyTick(c)
	case *command.Configure:
		return s.applyConfigure(c)
	case *command.OpenEpoch:
		return s.applyOpenEpoch(c)
	case *command.Acked:
		return s.applyAcked(c)
	case *command.SetMode:
		return s.applySetMode(c)
	case *command.EffectsDone:
		return s.applyEffectsDone(c)
	case *command.CutAll:
		return s.applyCutAll(c)
	case *command.EndSession:
		return s.applyEndSession(c)
	case *command.Signs:
		return s.applySigns(c)
	case *command.Act:
		return s.applyAct(c)
	case *command.Credit:
		return s.applyCredit(c)
	case *command.Flows:
		return s.applyFlows(c)
	case *command.PortBlocks:
		return s.applyPortBlocks(c)
	case *command.Audit:
		return command.Result{}
	case *command.SetLevel:
		return s.applySetLevel(c)
	case *command.SetPolicy:
		return s.applySetPolicy(c)
	}
	invariant.Check(false, "command %T has no place in Apply", c)
	return command.Result{}
}

// serving tells whether there is a ledger to write to (the centre issued an epoch)
// and a time to write it by.
func (s *State) serving() bool { return s.Epoch != 0 && s.Now != 0 }

// applyConfigure founds the region; a second founding changes nothing.
func (s *State) applyConfigure(c *command.Configure) command.Result {
	if s.Configured {
		return command.Result{Code: command.Repeated}
	}
	s.Region, s.Policy, s.Level, s.Configured = c.Region, c.Policy, cmp.Or(c.Level, command.FirstLevel), true
	return command.Result{}
}

// applySetLevel raises the feature level; it is never lowered.
func (s *State) applySetLevel(c *command.SetLevel) command.Result {
	if c.Level <= s.Level {
		return command.Result{Code: command.Repeated}
	}
	if s.Level < command.LevelRetry && c.Level >= command.LevelRetry {
		s.reviewStopped()
	}
	s.Level = c.Level
	s.indexLargeAccounts()
	s.noteAllAddresses()
	s.setProfiles()
	s.setPaces()
	s.setSources()
	s.setAllFiles()
	s.wakeStandbys()
	return command.Result{}
}

// applySetPolicy replaces the policy. What is due already stays due at its time and
// is looked at by the new policy then.
func (s *State) applySetPolicy(c *command.SetPolicy) command.Result {
	if c.Policy.Validate() != nil {
		return command.Result{Code: command.OutOfOrder}
	}
	if c.Policy == s.Policy {
		return command.Result{Code: command.Repeated}
	}
	if c.Before != nil && *c.Before != s.Policy {
		return command.Result{Code: command.OutOfOrder}
	}
	bound := s.RenewalsBound()
	s.Policy = c.Policy
	if s.RenewalsBound() > bound { // a person has looked
		s.RenewalsHeld = false
	}
	return command.Result{}
}

func (s *State) applyAcked(c *command.Acked) command.Result {
	if c.Epoch != s.Epoch || c.Seq > s.Seq {
		return command.Result{Code: command.OutOfOrder}
	}
	if c.Seq <= s.Acked {
		return command.Result{Code: command.Repeated}
	}
	s.Acked, s.AckedHash = c.Seq, c.Hash
	s.trimStretches()
	return command.Result{}
}

// applySetMode changes the mode. When the link returns, each session is cut at its next
// report, so that the centre sees soon what was used meanwhile, but not all at once.
func (s *State) applySetMode(c *command.SetMode) command.Result {
	if c.Mode == s.Mode {
		return command.Result{Code: command.Repeated}
	}
	if s.Mode == command.Connected {
		s.wakeStandbys()
	}
	s.Mode, s.ModeSince = c.Mode, s.Now
	return command.Result{}
}

// applyTick moves region time to the median of the nodes' clocks, never
// backwards, and handles what is due, at most Policy.DuePerTick items in order.
func (s *State) applyTick(c *command.Tick) command.Result {
	if res := s.moveTime(c); res.Code != command.OK {
		return res
	}
	s.wakeChanged()
	// Timers that moved are not counted: a replica restored from a snapshot does
	// not have them, and must handle the same items in the same tick.
	done := false
	for handled := int64(0); handled < s.Policy.DuePerTick; {
		t, ok := s.timers.due(s.seconds())
		if !ok {
			done = true
			break
		}
		if s.handleTimer(t) {
			handled++
		}
	}
	s.flushNASHours()
	if done && s.changing == 0 {
		s.closePeriods()
	}
	return command.Result{}
}

func (s *State) moveTime(c *command.Tick) command.Result {
	if len(c.Clocks) == 0 {
		return command.Result{Code: command.OutOfOrder}
	}
	clocks := slices.Clone(c.Clocks)
	slices.Sort(clocks)
	s.Now = max(s.Now, clocks[(len(clocks)-1)/2])
	s.tombs.pass(s.seconds())
	s.markNewVersions()
	return command.Result{}
}

// applyCutAll cuts the sessions that have uncut usage, the oldest first.
func (s *State) applyCutAll(c *command.CutAll) command.Result {
	if c.Limit <= 0 {
		return command.Result{}
	}
	for _, sess := range least(maps.Values(s.sessions), c.Limit, func(sess *Session) bool { return sess.Uncut != 0 },
		func(a, b *Session) int {
			return cmp.Or(cmp.Compare(a.cutOrder(), b.cutOrder()), compareSession(a.Key, b.Key))
		}) {
		s.cut(sess)
	}
	return command.Result{}
}

func (s *State) applyEffectsDone(c *command.EffectsDone) command.Result {
	for _, d := range c.Done {
		e := s.effects[d.ID]
		if e == nil {
			continue
		}
		if s.takeOff(e); e.ofCredit() {
			s.creditEffectDone(e, d.Outcome)
			continue
		}
		sess, leg := s.sessionNamed(e.Session)
		if sess != nil && s.Level >= command.LevelRedial {
			s.settleEffect(sess, e, d.Outcome)
		}
		if sess == nil || !sess.Open || e.Kind == EffectLimit {
			continue
		}
		if e.Kind == EffectProfile {
			if d.Outcome == command.EffectFailed && sess.profile == e.Profile { // the next report tries again
				s.beforeSession(sess)
				sess.profile = unsureAfter(e.Profile)
			}
			continue
		}
		switch d.Outcome {
		case command.EffectNoSession:
			if leg == nil || !s.loseLeg(sess, leg) {
				s.close(sess, causeLostService, false)
			}
		case command.EffectFailed:
			s.beforeSession(sess)
			sess.Disconnect = false
		}
	}
	return command.Result{}
}
