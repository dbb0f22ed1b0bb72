package fsm

import (
	"testing"

	"meridian/edge/command"
)

// grantedAll may skip the trial debit only if that debit would not raise the grant.
func TestGrantedAllAgreesWithTheTrialDebit(t *testing.T) {
	r := newRegion(t, 10*eur, perGigabyte())
	r.onlineNow("s1")
	c := &command.Accounting{NAS: "nas", SessionID: "s1", Login: "u", Status: command.Interim, Giga: true, CallingStation: "aa", Details: dualStack()}
	skipped := 0
	for range 20 {
		c.Seconds += 60
		c.Event, c.Out = t0+c.Seconds, c.Out+7_654_321
		r.s.Apply(c)
		sess := r.s.bySessionID.first("nas", "s1")
		sub := r.s.subscriptionOf(sess)
		o := r.s.inForce(sub, r.s.seconds()).of(sess.Service)
		at, err := r.s.ahead(sess, sub, o)
		if err != nil {
			t.Fatal(err)
		}
		all, granted := sess.usedOf(o)+r.s.affordable(sub, o, at, sess.Hold, mostGrantedBytes), sess.details.granted
		for _, short := range []int64{-1, 0, 1, 1000, 1_000_000} {
			sess.details.granted = all - short
			if r.s.grantedAll(sess, sub, o) {
				skipped++
				if short > 0 {
					t.Fatalf("a grant %d bytes short of the money was taken for complete", short)
				}
			}
		}
		sess.details.granted = granted
	}
	if skipped != 40 {
		t.Errorf("the trial debit was skipped for %d of 40 complete grants", skipped)
	}
}
