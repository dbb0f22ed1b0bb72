package fsm

import (
	"meridian/internal/pure/journal"
	"meridian/internal/pure/tariff"
)

// Authorization is all that a session is allowed at present. A CoA repeats it for a NAS that resets omitted values.
type Authorization struct {
	UpBps, DownBps int64 // 0 = no limit
	Garden         string
	Interim        int   // seconds between accounting requests
	InterimExact   bool  // as in Login
	Limit          int64 // total since the session's start, 0 = none
	Seconds        bool  // Limit counts seconds, not octets
	Elapsed        int64 // seconds since the session's start

	Subscription, Offering string
}

// Authorization returns what a session is allowed, or false if it or its offering is unknown. It changes nothing.
func (s *State) Authorization(key journal.SessionKey) (Authorization, bool) {
	sess, _ := s.sessionNamed(key)
	if sess == nil {
		return Authorization{}, false
	}
	return s.authorizationOf(sess, key.NAS)
}

func (s *State) authorizationOf(sess *Session, nas string) (Authorization, bool) {
	sub := s.subscriptions.get(sess.Subscription)
	if sub == nil {
		return Authorization{}, false
	}
	o := s.inForce(sub, s.seconds()).of(sess.Service)
	if o == nil {
		return Authorization{}, false
	}
	_, p := s.profile(sub, o)
	if p.BarService { // it stops new sessions only: this one keeps the profile that it has
		if p = o.named[sess.profile]; p == nil {
			p = &o.own
		}
	}
	p = sub.capped(o, p)
	return Authorization{
		UpBps: p.UpBps, DownBps: p.DownBps, Garden: p.Garden, Interim: int(s.interim(o, nas)), InterimExact: s.paceAt(nas).Step > 0,
		Limit: sess.told(), Seconds: o.metersIn(tariff.Seconds), Subscription: sub.ID, Offering: o.ID,
		Elapsed: sess.Meter.Seconds + max(s.seconds()-sess.Seen, 0),
	}, true
}
