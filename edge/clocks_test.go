package edge

import (
	"fmt"
	"net/netip"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"meridian/edge/fsm"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
	"meridian/internal/pure/verify"
	"meridian/internal/testkit/loopback"
	"meridian/radius/radtest"
	"meridian/radius/vendor"
)

const day = 24 * time.Hour

// wrongClocks gives each node a clock that can be set wrong.
func wrongClocks(r *region) []*atomic.Int64 {
	out := make([]*atomic.Int64, len(r.cfgs))
	for i := range r.cfgs {
		by := &atomic.Int64{}
		out[i], r.cfgs[i].ClockOffset = by, func() time.Duration { return time.Duration(by.Load()) }
	}
	return out
}

func (r *region) time() (now time.Time) {
	r.leader().store.View(func(s *fsm.State) { now = time.UnixMicro(s.Now) })
	return now
}

// paidUntil is the end of the only subscription's period, 0 when it is not known.
func (r *region) paidUntil() (until int64) {
	r.leader().store.View(func(s *fsm.State) {
		if v, ok := s.Subscription("sub"); ok {
			until = v.PaidUntil
		}
	})
	return until
}

// moves waits until region time moves, and tells that it is about real time.
func (r *region) moves(after string) {
	r.t.Helper()
	was := r.time()
	r.until("region time moves after "+after, func() bool { return r.time().After(was) })
	if off := time.Until(r.time()).Abs(); off > 10*time.Minute {
		r.t.Fatalf("after %s region time is %s off", after, off)
	}
}

// stands waits until the leader refuses its clocks, and tells that region time has
// not moved since and that accounting goes on.
func (r *region) stands(tr *traffic, after string) {
	r.t.Helper()
	r.until("the alarm fires after "+after, func() bool { _, bad := raised(r.leader(), "clock_jump"); return bad })
	was := r.time()
	r.goesOn(tr, after)
	r.goesOn(tr, after)
	if now := r.time(); !now.Equal(was) {
		r.t.Fatalf("after %s region time went from %s to %s", after, was, now)
	}
}

func (r *region) feedFlatRate() {
	r.t.Helper()
	offering := &tariff.Offering{
		ID: "flat", Version: 1, Name: "Flat", Currency: "EUR", Service: "internet",
		Recurring: tariff.EachDays(10*money.Micro, 30), Profile: tariff.Profile{SessionLimit: 2, InterimSeconds: 60}, Overrun: tariff.Owed,
	}
	bring := r.feeder()
	bring(feed.KindOffering, feed.OfferingKey("flat", 1), offering)
	bring(feed.KindLease, "a/cash", &feed.Lease{Bucket: "a/cash", Account: "a", Unit: "EUR", Epoch: 1, Granted: int64(1000 * money.Micro)})
	bring(feed.KindSubscription, "sub", &feed.Subscription{ID: "sub", Account: "a", Login: "u", Offering: "flat"})
}

// The leader's clock, a majority's, all of them and drifting ones: no renewal runs
// early, accounting goes on, the alarms fire, a fail-over lets nothing through, and
// region time goes on by itself when the clocks are right, or when a person confirms
// them.
func TestWrongClocksRenewNothingEarlyAndStopNoAccounting(t *testing.T) {
	r := bareRegion(t, 3)
	by := wrongClocks(r)
	r.begin()
	set := func(d time.Duration, which ...int) {
		for _, i := range which {
			by[i].Store(int64(d))
		}
	}
	at := func(n *Node) int {
		for i, o := range r.nodes {
			if o == n {
				return i
			}
		}
		return -1
	}
	r.feedFlatRate()
	r.until("the first period is paid", func() bool { return r.paidUntil() != 0 })
	first := r.paidUntil()
	tr := r.traffic(2)
	r.moves("the beginning")

	lead := at(r.leader())
	set(400*day, lead)
	r.until("the skew is an alarm", func() bool { _, bad := raised(r.leader(), "clock_skew"); return bad })
	r.moves("the leader's clock ran ahead")
	r.goesOn(tr, "the leader's clock ran ahead")

	set(400*day, 0, 1, 2)
	r.stands(tr, "all clocks ran ahead")
	r.stop(lead)
	r.stands(tr, "a fail-over")
	for i := range r.cfgs {
		r.stop(i)
	}
	for i := range r.cfgs {
		if i != lead {
			r.start(i)
		}
	}
	r.stands(tr, "all nodes were started anew")
	if got := r.paidUntil(); got != first {
		t.Fatalf("a period was charged early: paid until %d, then %d", first, got)
	}
	set(0, 0, 1, 2)
	r.start(lead)
	r.moves("the clocks were set right")
	r.until("the alarm is over", func() bool { _, bad := raised(r.leader(), "clock_jump"); return !bad })

	for _, c := range []struct {
		what string
		by   [3]time.Duration // the leader's first
	}{
		{"the leader's clock went back a day", [3]time.Duration{-day, 0, 0}},
		{"the clocks drifted apart", [3]time.Duration{70 * time.Second, -90 * time.Second, 2 * time.Minute}},
	} {
		r.until("the clocks are seen to agree", func() bool { return r.leader().clockSkew() == nil })
		lead := at(r.leader())
		before, _ := raised(r.leader(), "clock_skew") // it is held up for a while
		for i, d := range c.by {
			set(d, (lead+i)%3)
		}
		r.until("the skew is an alarm after "+c.what, func() bool {
			a, bad := raised(r.leader(), "clock_skew")
			return bad && a.Detail != before.Detail
		})
		r.moves(c.what)
		r.goesOn(tr, c.what)
		set(0, 0, 1, 2)
	}

	set(-day, 0, 1, 2)
	was := r.time()
	r.goesOn(tr, "all clocks went back a day")
	if now := r.time(); now.Before(was) {
		t.Fatalf("region time went back from %s to %s", was, now)
	}
	set(0, 0, 1, 2)
	if got := r.paidUntil(); got != first {
		t.Fatalf("a period was charged early: paid until %d, then %d", first, got)
	}

	r.check(tr)

	tr = r.traffic(2)
	set(40*day, 0, 1, 2)
	r.stands(tr, "all clocks ran ahead again")
	r.until("what is due by the confirmed time is charged", func() bool {
		return r.leader().ConfirmTime() == nil && r.paidUntil() > first // a next leader has to be told again
	})
	r.goesOn(tr, "the time was confirmed") // what is older than tombstones is recorded and acknowledged
}

// A NAS that does not say when something happened is dated by arrival. Its session is
// one, and each octet charged once, also when the node that takes its next report has a
// wrong clock, or all of them have. People log in there, too.
func TestWrongClocksSplitNoSession(t *testing.T) {
	r := bareRegion(t, 3)
	by := wrongClocks(r)
	r.begin()
	nasAddr := netip.MustParseAddrPort(loopback.Free(t)).Addr()
	bring := r.feeder()
	bring(feed.KindNAS, "nas", r.nas(nasAddr))
	bring(feed.KindOffering, "o@1", &tariff.Offering{ID: "o", Version: 1, Name: "o", Currency: "EUR", Service: "internet",
		Usage: tariff.PerUnit(tariff.Bytes, money.Micro, 1_000_000), Reservation: tariff.Reservation{Quota: 1000, TTLSeconds: 600},
		Profile: tariff.Profile{SessionLimit: 9, InterimSeconds: 60}, Overrun: tariff.Owed})
	bring(feed.KindLease, "a/cash", &feed.Lease{Bucket: "a/cash", Account: "a", Unit: "EUR", Epoch: 1, Granted: int64(1000 * money.Micro)})
	bring(feed.KindSubscription, "u", &feed.Subscription{ID: "u", Account: "a", Login: "u", Offering: "o", Password: r.cfgs[0].Ring.Seal(nil, []byte("pw"), []byte(feed.PasswordAAD("u")))})

	began, octets := time.Now(), uint64(0)
	report := func(n *Node, after string) {
		t.Helper()
		octets += 1_000_000
		r.until("a login is accepted after "+after, func() bool { return login(t, n, nasAddr, "u") == "accepted" })
		nas := nasOf(t, n, nasAddr)
		defer nas.Close()
		s, err := nas.Adopt("s", "u", vendor.Profile{})
		if err != nil {
			t.Fatal(err)
		}
		r.until("a report is answered after "+after, func() bool {
			return s.Interim(t.Context(), time.Time{}, radtest.Usage{SessionS: 100 + uint32(time.Since(began).Seconds()), Out: octets}) == nil
		})
		var report verify.EdgeReport
		r.leader().store.View(func(s *fsm.State) { report = s.Report() })
		if s, b := report.Sessions, report.Buckets[0]; len(s) != 1 || s[0].Out != octets || b.S+b.U != int64(octets) {
			t.Fatalf("after %s: %d sessions, %d charged; want one of %d octets, each charged once", after, len(s), b.S+b.U, octets)
		}
	}
	report(r.nodes[0], "the beginning")
	all := func(d time.Duration) {
		for i := range by {
			by[i].Store(int64(d))
		}
	}
	all(400 * day)
	report(r.leader(), "all clocks ran ahead")
	was := r.leader()
	r.until("another leader has looked at the clocks", func() bool {
		lead := r.leader()
		if lead == was {
			_ = lead.store.Raft().TransferLeadership(t.Context()) // which may take effect although it fails
		}
		_, refused := raised(lead, "clock_jump")
		return lead != was && (refused || time.Until(r.time()) > day)
	})
	report(r.leader(), "a fail-over of a region that has only begun")
	report(r.followers()[0], "a fail-over of a region that has only begun")
	all(-day)
	report(r.leader(), "all clocks went back")
	report(r.followers()[0], "all clocks went back")
	all(0)
	for _, d := range []time.Duration{400 * day, -day, time.Minute} {
		for _, n := range []*Node{r.leader(), r.followers()[0]} {
			i := slices.Index(r.nodes, n)
			by[i].Store(int64(d))
			report(n, fmt.Sprintf("the clock of %s was wrong by %s", n.cfg.Node, d))
			by[i].Store(0)
		}
	}
	for i := range r.cfgs {
		r.stop(i)
	}
	all(400 * day)
	for i := range r.cfgs {
		r.start(i)
	}
	report(r.leader(), "all nodes were started with clocks that are ahead")
	report(r.followers()[0], "all nodes were started with clocks that are ahead")
}
