package aaa

import (
	"errors"
	"fmt"
	"testing"

	"meridian/edge/command"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
	"meridian/radius/attr"
	"meridian/radius/radtest"
	"meridian/radius/vendor"
)

// homeAndTalk is internet without a price of use, and calls: 0.06 a minute at home, 0.60 far away.
func homeAndTalk() *tariff.Offering {
	cents := func(n money.Amount) tariff.Price { return tariff.Price{Amount: n * micros / 100, Per: 60} }
	o := flat("package", 1)
	o.Services = []string{"voice"}
	o.Usage = append(o.Usage, tariff.Usage{Name: "calls", Service: "voice", Unit: tariff.Seconds,
		Destinations: []tariff.Destination{{Zone: "home", Prefixes: []string{"+49"}}, {Zone: "far", Prefixes: []string{"+1"}}},
		Rates:        []tariff.Rate{{Zone: "home", Price: cents(6)}, {Zone: "far", Price: cents(60)}}})
	o.Profile.InterimSeconds = 60
	o.Profiles = []tariff.NamedProfile{
		{Name: "near", Service: "voice", Profile: tariff.Profile{BarZones: []string{"far"}}},
		{Name: "slow", Profile: tariff.Profile{UpBps: 1_000_000, DownBps: 1_000_000}},
	}
	o.Switches = []tariff.Switch{
		{When: []tariff.Condition{{Kind: tariff.BalanceZero}}, Profile: "near"},
		{When: []tariff.Condition{{Kind: tariff.BalanceNegative}}, Profile: "slow"},
	}
	o.Reservation, o.Overrun = tariff.Reservation{TTLSeconds: 180}, tariff.Owed
	return o
}

// One gateway gives internet and calls. Over the wire, worked by hand: 1.20 are 120 s of a far
// call at 0.01. With nothing left the call that runs is ended by a Disconnect, another is refused,
// and the internet is left alone. Cut off, the region lends for calls at home: the first 60 s of
// one cost 0.06 that the subscriber has not, and a CoA slows the internet.
func TestLongDistanceStopsAtZeroAndTheInternetSlowsBelow(t *testing.T) {
	o := homeAndTalk()
	if err := errors.Join(o.Validate(), o.Publishable()); err != nil {
		t.Fatal(err)
	}
	b := newBRAS(t, ack)
	n := newNode(t, vendor.Mikrotik, o)
	gateway := n.region.nas(nasID, nasAddr, vendor.Mikrotik, b.Addr().String())
	gateway.Calls = "voice"
	n.feed(gateway, n.subscriber("user", "package"), &feed.Lease{Bucket: "cash-user", Account: "acc-user", Unit: "EUR", Epoch: 1, Granted: 1_200_000, Allowance: micros})
	newEffects(t, n.region, fastEffects(n.region), newSender(t))
	n.apply(&command.SetMode{Mode: command.Connected})
	told := 0
	// next waits for the NAS to be told something, and says what; the speed is of downloads.
	next := func() string {
		t.Helper()
		eventually(t, "the NAS is told", func() bool { got, _ := b.requests(); return len(got) > told })
		got, l := b.requests()
		told++
		p, err := vendor.Decode(vendor.Mikrotik, l)
		if err != nil || len(got) != told {
			t.Fatalf("the NAS was told %q, %v", got, err)
		}
		if p.DownBps > 0 {
			return fmt.Sprint(got[told-1], " ", p.DownBps)
		}
		return got[told-1]
	}
	login := func(id, called string) (*radtest.Session, string) {
		t.Helper()
		s, err := n.login(radtest.Login{User: "user", SessionID: id, CalledStation: called})
		var no *radtest.RejectError
		if errors.As(err, &no) {
			return nil, no.Message
		}
		if err != nil {
			t.Fatal(err)
		}
		return s, "accepted"
	}
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	want := func(what string, got, want any) {
		t.Helper()
		if got != want {
			t.Errorf("%s: %v, want %v", what, got, want)
		}
	}
	ctx := t.Context()
	net, said := login("net", "")
	want("internet", said, "accepted")
	want("its speed", net.Profile.DownBps, int64(100_000_000))
	must(net.Start(ctx, at(0)))
	far, said := login("far", "+15550100")
	want("a far call with 1.20", said, "accepted")
	want("is as long as they last", far.Profile.SessionTimeoutS, int64(120))
	must(far.Start(ctx, at(0)))

	n.tick(epoch1 + 120)
	must(far.Interim(ctx, at(120), radtest.Usage{SessionS: 120}))
	must(net.Interim(ctx, at(120), radtest.Usage{SessionS: 120, In: 1 << 20}))
	want("at zero", next(), "Disconnect-Request far")
	must(far.Stop(ctx, at(120), radtest.Usage{SessionS: 120}, attr.CauseAdminReset))
	_, said = login("again", "+15550100")
	want("another far call", said, RejectBarredZone.Message())

	n.apply(&command.SetMode{Mode: command.Isolated})
	_, said = login("again", "+15550100")
	want("a far call on loan", said, RejectBarredZone.Message())
	home, said := login("home", "+4930")
	want("a call at home on loan", said, "accepted")
	must(home.Start(ctx, at(120)))
	n.tick(epoch1 + 180)
	must(home.Interim(ctx, at(180), radtest.Usage{SessionS: 60}))
	must(net.Interim(ctx, at(180), radtest.Usage{SessionS: 180, In: 2 << 20}))
	want("below zero", next(), "CoA-Request net 1000000")
}
