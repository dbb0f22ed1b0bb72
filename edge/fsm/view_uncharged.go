package fsm

import "meridian/internal/pure/journal"

// UnchargedSession is an open session whose usage since its last record has no price. In, Out and Seconds count that
// usage only. It enters the ledger as journal.KindQuarantine with the next record.
type UnchargedSession struct {
	OnlineSession
	Detail string // as that entry will have it
}

// EachUncharged calls fn for the open sessions that have usage without a price, until fn returns false. The order is
// arbitrary, so commands must not use it.
func (s *State) EachUncharged(fn func(*UnchargedSession) bool) {
	for _, n := range s.nas {
		for sess := range n.open {
			if sess.Uncut == 0 || sess.walled() || sess.ofHotspot() || sess.Subscription != "" && sess.Offering != "" {
				continue
			}
			u := UnchargedSession{OnlineSession: sess.online(), Detail: s.unrated(sess)}
			if journal.ChargedOtherwise(u.Detail) {
				continue
			}
			u.In, u.Out, u.Seconds = u.In-sess.CutMeter.In, u.Out-sess.CutMeter.Out, u.Seconds-sess.CutMeter.Seconds
			if !fn(&u) {
				return
			}
		}
	}
}
