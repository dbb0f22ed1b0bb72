package aaa

import (
	"reflect"
	"testing"

	"meridian/edge/command"
	"meridian/edge/fsm"
	"meridian/internal/pure/tariff"
	"meridian/radius/attr"
	"meridian/radius/coa"
	"meridian/radius/vendor"
)

// meteredOnline opens a prepaid session at a NAS of the vendor, and reports most of its first grant as used.
func meteredOnline(t *testing.T, b *bras, vendorName string) (*region, *Effects) {
	t.Helper()
	o := prepaid("p", tariff.Bytes, micros, 1<<30, 20<<30)
	o.Profile.Garden = "open"
	r := newRegion(t)
	r.feed(r.nas(nasID, nasAddr, vendorName, b.Addr().String()), o, r.subscriber("user", "p"), cash("user", 30*micros))
	e := newEffects(t, r, fastEffects(r), newSender(t))
	if res := r.apply(&command.Reserve{NAS: nasID, Key: fsm.ReserveKey(nasID, "s", "", "", "user"), SessionID: "s", Login: "user"}); res.Code != command.OK {
		t.Fatalf("%+v", res)
	}
	r.online(nasID, "user", "s")
	r.apply(&command.Accounting{
		NAS: nasID, SessionID: "s", Login: "user", Status: command.Interim, Event: epoch1 + 600, Seconds: 600,
		Out: 19 << 30, Giga: true,
	})
	eventually(t, "the new limit is off the queue", func() bool { return e.Stats().Committed == 1 })
	return r, e
}

// CoovaChilli would take the speed limits off and stop its interim updates.
func TestNewLimitRepeatsTheProfileForAGenericNAS(t *testing.T) {
	b := newBRAS(t, ack)
	meteredOnline(t, b, vendor.Generic)
	_, l := b.requests()
	got, err := vendor.Decode(vendor.Generic, l)
	got.FramedIP = vendor.Profile{}.FramedIP // it names the session
	want := vendor.Profile{
		UpBps: 10_000_000, DownBps: 50_000_000, Garden: "open", InterimS: interimOf(600, false, "user"),
		VolumeLimitBytes: affordable(30*micros, micros, 1<<30),
	}
	if err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, %v\nwant %+v", got, err, want)
	}
}

func TestNASThatCannotRaiseAVolumeIsOnlyDisconnected(t *testing.T) {
	for _, name := range []string{vendor.Mikrotik, vendor.AccelPPP} {
		t.Run(name, func(t *testing.T) {
			b := newBRAS(t, ack)
			r, e := meteredOnline(t, b, name)
			r.apply(&command.Accounting{
				NAS: nasID, SessionID: "s", Login: "user", Status: command.Interim, Event: epoch1 + 1200, Seconds: 1200,
				Out: 31 << 30, Giga: true,
			})
			eventually(t, "the Disconnect is off the queue", func() bool { return e.Stats().Committed == 2 })
			if got, _ := b.requests(); len(got) != 1 || got[0] != "Disconnect-Request s" || e.Stats().Failed != 0 {
				t.Errorf("sent %q, counters %s", got, show(e.Stats()))
			}
		})
	}
}

func TestDisconnectIsRepeatedWithoutAnUnsupportedAddress(t *testing.T) {
	b := newBRAS(t, func(n int) coa.Answer { return coa.Answer{ACK: n == 2, Cause: coa.CauseUnsupportedAttribute} })
	r := newRegion(t)
	r.feed(r.nas(nasID, nasAddr, vendor.Generic, b.Addr().String()), flat("flat", 2), r.subscriber("user", "flat"))
	r.online(nasID, "user", "s")
	e := newEffects(t, r, fastEffects(r), newSender(t))
	r.bar("user")
	eventually(t, "the NAS acknowledges", func() bool { return e.Stats().Acked == 1 })
	if got, l := b.requests(); len(got) != 2 || l.Has(attr.FramedIPAddress) || l.Text(attr.UserName) != "user" {
		t.Errorf("sent %q, last %v", got, l)
	}
}
