package creditcontrol

import (
	"fmt"
	"net/netip"
	"reflect"
	"strings"
	"testing"

	"github.com/fiorix/go-diameter/v4/diam"
	"github.com/fiorix/go-diameter/v4/diam/avp"

	"meridian/edge/command"
	"meridian/internal/format/diameter"
	"meridian/internal/setting/diameter/peer"
)

func onAPN(name string) *diam.AVP {
	v6 := netip.MustParseAddr("2001:db8:cafe:1::1")
	return group(tgpp|avp.ServiceInformation, group(tgpp|avp.PSInformation, one(avp.CalledStationID, name),
		one(tgpp|avp.PDPAddress, "\x00\x01\x0a\x2d\x00\x02"), one(tgpp|avp.PDPAddress, "\x00\x02"+string(v6.AsSlice()))))
}

func TestAMobileCoresSessions(t *testing.T) {
	r := newRegion(t, patience)
	c, anna := r.connect(), named(1, "001010000000001")
	r.set(peer.Kind, "pgw", peer.Peer{APNs: []peer.APNRule{{APN: "ims", Service: peer.Exempt},
		{APN: "tv", Service: "television"}}})
	asks, internet := mscc(wants(one(avp.CCTotalOctets, mb))), onAPN("internet")
	const quota = "2001 456{431{421=10000000} 448=60 869=2000000 2001}"
	c.expect(ccr("tv", 1, 0, anna, asks, onAPN("tv")), "5031 456{5031} failed=456")
	c.expect(ccr("s", 1, 0, anna, asks, internet), quota)
	c.expect(ccr("s", 2, 1, anna, mscc(used(one(avp.CCTotalOctets, mb))), internet), quota)
	c.expect(ccr("s", 2, 2, anna, mscc(wants(), one(avpReportingReason, 2)), internet), "2001 456{2001}")

	service := func(id int) *diam.AVP { return mscc(one(avp.RatingGroup, 1), one(avp.ServiceIdentifier, id), wants()) }
	const half = " 456{431{421=5000000} 448=60 869=1000000 439=%d 432=1 2001}"
	c.expect(ccr("s", 2, 3, anna, service(7), service(8), internet), fmt.Sprintf("2001"+half+half, 7, 8))

	r.noQuorum.Store(true)
	c.expect(ccr("ims", 1, 0, anna, asks, onAPN("IMS.mnc001.mcc001.gprs")), "2001 456{431{421=1073741824} 448=3600 2001}")
}

func TestAPeerIsAnsweredInItsRealm(t *testing.T) {
	r := newRegion(t, patience)
	c := r.connect()
	for _, tc := range [][2]string{{"ocs.example", "ocs.example"}, {peer.OwnRealm, "localdomain"}, {"", "test"}} {
		r.set(peer.Kind, "pgw", peer.Peer{Realm: tc[0]})
		c.ends(diam.DisconnectPeer)
		c = r.dial("127.0.0.1", &r.plain)
		request := hello()
		request.AddAVP(one(avp.OriginRealm, "localdomain"))
		realm, err := c.expect(request, "2001").FindAVP(avp.OriginRealm, 0)
		if must(t, err); !strings.HasPrefix(string(realm.Data.Serialize()), tc[1]) {
			t.Errorf("with the setting %q: %v", tc[0], realm)
		}
	}
}

func FuzzBearer(f *testing.F) {
	f.Add(diameter.Find(onAPN("Internet").Data.Serialize(), tgpp|avp.PSInformation))
	f.Fuzz(func(t *testing.T, b []byte) {
		r := request{credit: command.Credit{Kind: command.CreditInitial, NAS: "pgw", SessionID: "s"}}
		r.readBearer(b)
		back, err := command.Decode(command.Encode(&r.credit))
		if err != nil || !r.credit.Valid() || !reflect.DeepEqual(back, &r.credit) {
			t.Errorf("%x gives %+v, and after encoding %+v, %v", b, r.credit, back, err)
		}
	})
}
