package aaa

import (
	"math"
	"net/netip"
	"testing"
	"time"

	"meridian/radius"
	"meridian/radius/attr"
	"meridian/radius/vendor"
)

// A count guards the login path where a time could not. The fewest of many tries counts, because the race detector
// empties pools at random.
func TestAllocationsPerLogin(t *testing.T) {
	r := newRegion(t)
	r.feed(r.nas(nasID, nasAddr, vendor.Mikrotik, ""), flat("flat", 2), r.subscriber("ann", "flat"))
	h := newHandler(t, r, testConfig())
	list := attributes(t, func(b *attr.Builder) {
		b.String(attr.UserName, "ann")
		b.UserPassword([]byte("pw-ann"), []byte(secret), fuzzAuthenticator)
	})
	packet, err := radius.AppendRequest(nil, radius.CodeAccessRequest, 1, fuzzAuthenticator, list, []byte(secret), true)
	if err != nil {
		t.Fatal(err)
	}
	client, source := &radius.Client{ID: nasID, Vendor: vendor.Mikrotik, Secret: []byte(secret)}, netip.MustParseAddrPort(nasAddr+":5")
	fewest := math.Inf(1)
	for range 50 {
		fewest = min(fewest, testing.AllocsPerRun(1, func() {
			radius.Direct(h, client, false, source, packet, time.Now(), func(a radius.Answer) {
				if a.Dropped || radius.Code(a.Packet[0]) != radius.CodeAccessAccept {
					t.Errorf("not accepted: %+v", a)
				}
			})
		}))
	}
	const most = 15 // with those of radius.Direct
	if fewest > most {
		t.Errorf("a flat-rate PAP login allocates %v times, at most %d are expected", fewest, most)
	}
}
