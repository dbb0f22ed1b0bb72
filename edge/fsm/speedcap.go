package fsm

import (
	"strconv"
	"strings"

	"meridian/edge/command"
	"meridian/internal/pure/tariff"
)

// A speed cap slows a subscription's main service down, whatever its offering says. It comes with the subscription's
// feed row, and applies on top of the profile in force.

// cappedProfile starts the profile name of a session that is or was under a cap. Alone, it means that the NAS must be
// sent the speeds again. No profile of an offering has a slash in its name.
const cappedProfile = "/cap/"

// cappable reports whether a cap applies to a service. Calls have no speed.
func (v *version) cappable() bool { return v.serves == v.Service && !v.zoned }

// capped returns a profile with its speeds lowered to the subscription's cap.
func (sub *Subscription) capped(o *version, p *tariff.Profile) *tariff.Profile {
	if sub.rare == nil || sub.rare.speedCap == 0 || !o.cappable() {
		return p
	}
	slow, limit := *p, sub.rare.speedCap
	for _, bps := range [...]*int64{&slow.UpBps, &slow.DownBps} {
		if *bps == 0 || *bps > limit {
			*bps = limit
		}
	}
	return &slow
}

// setSpeedCap takes the cap of a feed row, and sends the new speeds to the sessions that are open.
func (s *State) setSpeedCap(sub *Subscription, bps int64) {
	if s.Level < command.LevelSpeedCap || bps == sub.seldom().speedCap {
		return
	}
	sub.keeps().speedCap = bps
	for _, sess := range sub.open() {
		if o := s.inForce(sub, s.seconds()).of(sess.Service); o != nil && o.cappable() {
			s.beforeSession(sess)
			sess.profile = cappedProfile
			s.switchCapped(sub, sess, o)
		}
	}
}

// underCap reports whether the session's speeds are, or once were, set by a cap.
func (sub *Subscription) underCap(sess *Session) bool {
	return sub.rare != nil && sub.rare.speedCap != 0 || strings.HasPrefix(sess.profile, cappedProfile)
}

// switchCapped is switchProfile for a session that is underCap. It always sends both speeds, because the offering may
// have none that would replace the cap.
func (s *State) switchCapped(sub *Subscription, sess *Session, o *version) {
	name, p := s.profile(sub, o)
	if p.BarService { // it stops new sessions only
		name, p = "", &o.own
	}
	name = cappedProfile + strconv.FormatInt(sub.seldom().speedCap, 10) + "/" + name
	if name == sess.profile {
		return
	}
	p = sub.capped(o, p)
	up, down := said(p.UpBps, true), said(p.DownBps, true)
	s.queueProfile(sess, &Effect{Kind: EffectProfile, UpBps: up, DownBps: down, Garden: p.Garden, Profile: name})
}

// unsureAfter is the profile name of a session whose NAS did not take a profile.
func unsureAfter(name string) string {
	if strings.HasPrefix(name, cappedProfile) {
		return cappedProfile
	}
	return unsure
}
