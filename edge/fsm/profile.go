package fsm

import (
	"math"

	"meridian/edge/command"
	"meridian/internal/pure/tariff"
)

// NoLimit is the speed of an effect that takes a limit off; 0 leaves the speed as it is.
const NoLimit = math.MaxInt64

// unsure stands for the profile of a session of which the NAS may have another than
// it was to have: no profile has this name.
const unsure = "/"

// profile finds the profile in force for a service of a subscription: of the switches that
// lead to one of the service and whose conditions all hold the first, or else what a threshold
// has switched to, or its own ("").
func (s *State) profile(sub *Subscription, o *version) (name string, p *tariff.Profile) {
	for i := range o.Switches {
		if p = o.named[o.Switches[i].Profile]; p == nil {
			continue
		}
		holds := true
		for _, c := range o.Switches[i].When {
			holds = holds && s.holds(sub, o, c)
		}
		if holds {
			return o.Switches[i].Profile, p
		}
	}
	if name = s.chosen(sub, o); name != "" {
		return name, o.named[name]
	}
	return "", &o.own
}

// holds tells whether a condition holds now.
func (s *State) holds(sub *Subscription, o *version, c tariff.Condition) bool {
	switch c.Kind {
	case tariff.AllowanceUsed:
		a := o.Allowance(c.Allowance)
		if a == nil {
			return false
		}
		b := s.allowanceBucket(sub, a)
		used := b == nil || b.Over(s.seconds()) || o.Left(a, b.Available()+b.H) == 0
		return used && !s.keepsVolume(sub, o, a.Unit)
	case tariff.BalanceZero:
		return s.moneyLeft(sub, o) <= 0
	case tariff.BalanceNegative:
		return s.moneyLeft(sub, o) < 0
	case tariff.Overdue:
		since := sub.seldom().overdue
		return since != 0 && s.seconds() >= since+int64(c.Days)*86400
	case tariff.Turbo:
		return s.turbo(sub)
	case tariff.InWindow:
		in, _ := o.plan.InWindow(o.plan.Window(c.Window), s.seconds())
		return in
	}
	return false
}

// switchProfile tells the NAS of a session when another profile has come into force
// than it was told, and ends a call to a zone that is barred now. One whose service is
// barred takes no new sessions; those that run go on as they are. So does one whose service
// has no speed.
func (s *State) switchProfile(sub *Subscription, sess *Session, o *version) {
	if o = o.of(sess.Service); o == nil || !sess.Open {
		return
	}
	if o.cappable() && sub.underCap(sess) {
		s.switchCapped(sub, sess, o)
		return
	}
	if !o.switched {
		return
	}
	if o.zoned { // a call has no speed
		if s.bars(sub, o, sess.Called) {
			s.disconnect(sess)
		}
		return
	}
	name, p := s.profile(sub, o)
	up, down := said(p.UpBps, o.limitsUp), said(p.DownBps, o.limitsDown)
	if name == sess.profile || p.BarService || up == 0 && down == 0 && p.Garden == "" {
		return
	}
	s.queueProfile(sess, &Effect{Kind: EffectProfile, UpBps: up, DownBps: down, Garden: p.Garden, Profile: name})
}

// said is the speed that a NAS is told of a profile: one without a limit takes off what
// another of the service may have set.
func said(bps int64, limits bool) int64 {
	if bps == 0 && limits {
		return NoLimit
	}
	return bps
}

// atLevel makes the profiles of all of a version's services again for a feature level, and returns the version.
func (v *version) atLevel(level uint64) *version {
	v.profiles(level)
	for _, other := range v.others {
		other.profiles(level)
	}
	return v
}

// setProfiles follows a new feature level.
func (s *State) setProfiles() {
	for _, list := range s.offerings {
		for _, v := range list {
			v.atLevel(s.Level)
		}
	}
}

// profiles makes the named profiles of the service whole: what one leaves out is the
// service's own. Below command.LevelClosed, a speed that is left out is no limit.
func (v *version) profiles(level uint64) {
	v.up, v.down = v.own.UpBps, v.own.DownBps
	v.limitsUp, v.limitsDown = v.up > 0, v.down > 0
	v.named = map[string]*tariff.Profile{}
	for i := range v.Profiles {
		if of := v.Profiles[i].Service; of != v.serves && (of != "" || v.serves != v.Service) {
			continue
		}
		p := v.Profiles[i].Profile
		if level >= command.LevelClosed {
			p.UpBps, p.DownBps = p.SpeedsOver(&v.own)
		}
		if p.SessionLimit == 0 {
			p.SessionLimit = v.own.SessionLimit
		}
		if p.InterimSeconds == 0 {
			p.InterimSeconds = v.own.InterimSeconds
		}
		if p.Pool == "" {
			p.Pool = v.own.Pool
		}
		if p.Garden == "" {
			p.Garden = v.own.Garden
		}
		v.named[v.Profiles[i].Name] = &p
		if !p.BarService { // nothing runs by that
			v.up, v.down = fastest(v.up, p.UpBps), fastest(v.down, p.DownBps)
			v.limitsUp, v.limitsDown = v.limitsUp || p.UpBps > 0, v.limitsDown || p.DownBps > 0
		}
	}
}

// fastest is the greater of two speeds; 0 is no limit.
func fastest[T int64 | uint64](a, b T) T {
	if a == 0 || b == 0 {
		return 0
	}
	return max(a, b)
}
