package creditcontrol

import (
	"bytes"
	"cmp"
	"net/netip"
	"slices"
	"testing"

	"github.com/fiorix/go-diameter/v4/diam"
	"github.com/fiorix/go-diameter/v4/diam/avp"

	"meridian/edge/aaa"
	"meridian/edge/command"
	"meridian/edge/fsm"
	"meridian/internal/format/diameter"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/money"
	"meridian/internal/pure/region/loginrule"
	"meridian/internal/setting/diameter/peer"
)

const mb = int64(1_000_000)

func named(kind int, name string) *diam.AVP {
	return group(avp.SubscriptionID, one(avp.SubscriptionIDType, kind), one(avp.SubscriptionIDData, name))
}

func mscc(members ...*diam.AVP) *diam.AVP {
	return group(avp.MultipleServicesCreditControl, members...)
}
func wants(members ...*diam.AVP) *diam.AVP { return group(avp.RequestedServiceUnit, members...) }
func used(members ...*diam.AVP) *diam.AVP  { return group(avp.UsedServiceUnit, members...) }

func data(rating int, bytes int64) *diam.AVP {
	return mscc(one(avp.RatingGroup, rating), wants(one(avp.CCTotalOctets, bytes)))
}

func calling(uri string) *diam.AVP {
	return group(tgpp|avp.ServiceInformation, group(tgpp|avp.IMSInformation, one(tgpp|avp.CalledPartyAddress, uri)))
}

func TestDataSessions(t *testing.T) {
	r := newRegion(t, patience)
	c, anna := r.connect(), named(1, "001010000000001")
	for range 2 {
		c.expect(ccr("three", 1, 0, anna, data(1, 100*mb), data(2, 200*mb), data(3, 50*mb), data(99, mb)),
			"2001 456{431{421=100000000} 448=60 869=20000000 432=1 2001} 456{431{421=200000000} 448=60 869=40000000 "+
				"432=2 2001} 456{432=3 4012} 456{432=99 5031}")
	}
	// As Open5GS reports: no total, time beside the bytes, and a Requested-Action. The second report is of the same group.
	c.expect(ccr("three", 3, 1, anna, one(avp.RequestedAction, 0),
		mscc(one(avp.RatingGroup, 1), used(one(avp.CCTime, 1), one(avp.CCInputOctets, mb*4/10), one(avp.CCOutputOctets, mb*6/10))),
		mscc(one(avp.RatingGroup, 1), one(avp.ServiceIdentifier, 7), used(one(avp.CCTotalOctets, mb)))), "2001")
	// The last 99 bytes cost less than a micro-unit.
	c.expect(ccr("rest", 1, 0, anna, data(1, 999*mb)), "2001 456{431{421=298000099} 448=60 430{449=0} 432=1 2001}")
	c.expect(ccr("rest", 3, 1, anna), "2001")

	c.expect(ccr("none", 1, 0, anna), "2001")
	c.expect(ccr("none", 2, 1, anna, mscc(one(avp.RatingGroup, 1), one(avp.ServiceIdentifier, 7))), "2001 456{432=1 2001}")
	c.expect(ccr("none", 2, 2, anna, mscc(wants())), "2001 456{431{421=10000000} 448=60 869=2000000 2001}")
	c.expect(ccr("single", 1, 0, group(avpSubscriptionExtension, one(avpSubscriptionE164+1, "001010000000001")),
		wants()), "2001 431{421=10000000} 448=60 869=2000000")
	c.expect(ccr("stranger", 1, 0, named(1, "001019999999999"), data(1, mb)), "5030")

	r.noQuorum.Store(true)
	c.expect(ccr("none", 2, 3, anna, mscc(wants())), "E 3004")

	var log []string
	for _, l := range r.aaa.Logins(func(*aaa.LoginRecord) bool { return true }, 10) {
		log = append(log, l.Login+" "+l.Result+" "+l.Reason)
	}
	if slices.Sort(log); !slices.Equal(log, []string{" dropped unavailable", "001019999999999 rejected unknown", "anna accepted "}) {
		t.Errorf("the login log is %q", log)
	}
	if got := r.aaa.NASTraffic()["pgw"]; got.Logins != 6 || got.Rejected != 1 || got.LastHeard.IsZero() {
		t.Errorf("the NAS's counters are %+v", got)
	}
	if got := r.Stats(); got.Connections != 1 || got.Answers[Answered{"initial", diameter.UserUnknown}] != 1 {
		t.Errorf("the counters are %+v", got)
	}
}

func TestCalls(t *testing.T) {
	r := newRegion(t, patience)
	r.subscribe("ben", 8)
	r.set(loginrule.KindAlias, "sip:benjamin@example.net", "ben")
	c, ben, thirty := r.connect(), named(2, "sip:benjamin@example.net"), wants(one(avp.CCTime, 30))
	c.expect(ccr("abroad", 1, 0, ben, calling("tel:+1-555-0100"), mscc(thirty)), "5031 456{5031} failed=456")
	c.expect(ccr("name", 1, 0, ben, calling("sip:carl@example.net"), mscc(thirty)), "5031 456{5031} failed=456")
	london := calling("sip:+442071234567@example.net")
	c.expect(ccr("call", 1, 0, ben, london, mscc(thirty, one(avp.ServiceIdentifier, 1000))), "2001 456{431{420=8} 448=60 430{449=0} 439=1000 2001}")
	c.expect(ccr("call", 2, 1, ben, london, mscc(thirty, one(avp.ServiceIdentifier, 1000), used(one(avp.CCTime, 8)))), "4012 456{439=1000 4012}")
}

func TestEvents(t *testing.T) {
	r := newRegion(t, patience)
	r.subscribe("ben", 5)
	c := r.connect()
	event := func(id string, action int, more ...*diam.AVP) *diam.Message {
		return ccr(id, 4, 0, append(more, one(avp.UserName, "ben"), one(avp.RequestedAction, action))...)
	}
	const cost = " 423{445{447=30000 429=-6} 425=978}"
	sms := mscc(wants(one(avp.CCServiceSpecificUnits, int64(1))))
	c.expect(event("price", 3), "2001"+cost)
	c.expect(event("check", 2), "2001 422=0")
	london, minutes := calling("tel:+442071234567"), wants(one(avp.CCTime, 600))
	c.expect(event("call", 3, london, minutes), "2001 423{445{447=6000000 429=-6} 425=978}")
	c.expect(event("call", 2, london, minutes), "2001 422=1")
	c.expect(event("call", 0, london, minutes), "5031 failed=456")
	c.expect(event("a", 0, sms), "2001 456{431{417=1} 2001}"+cost)
	receipt, err := c.expect(event("a", 0, sms), "2001 456{431{417=1} 2001}"+cost).FindAVP(avp.RefundInformation, diameter.Vendor3GPP)
	must(t, err)
	c.expect(event("b", 0), "4012")
	c.expect(event("check", 2), "2001 422=1")
	c.expect(event("refund", 1, receipt), "2001"+cost)
	c.expect(event("c", 0), "2001 431{417=1}"+cost)
	c.expect(event("money", 0, wants(group(avp.CCMoney))), "5031 failed=413")
}

func TestReauthorisationAndAbort(t *testing.T) {
	r := newRegion(t, patience)
	c := r.connect()
	c.expect(ccr("s", 1, 0, one(avp.UserName, "anna"), data(1, 999*mb)), "2001 456{431{421=300000099} 448=60 430{449=0} 432=1 2001}")
	asked := func(code, result uint32) {
		t.Helper()
		m := c.next()
		body := wire(t, m)[diameter.HeaderSize:]
		if m.Header.CommandCode != code || string(diameter.Find(body, avp.SessionID)) != "s" || string(diameter.Find(body, avp.DestinationHost)) != "pgw.test" {
			t.Fatalf("got %s, want command %d", m, code)
		}
		c.send(wire(t, m.Answer(result)))
		eventually(t, func() (done bool) {
			r.View(func(s *fsm.State) { done = len(s.CreditEffects(1, func(string) bool { return true })) == 0 })
			return done
		})
	}
	r.feed(feed.KindLease, "anna/cash", &feed.Lease{Bucket: "anna/cash", Account: "anna", Unit: "EUR", Epoch: 1, Granted: int64(5 * money.Micro)})
	r.apply(&command.Tick{Meta: meta(), Clocks: []int64{meta().At + 1_000_000}})
	asked(diam.ReAuth, diam.LimitedSuccess)
	r.feed(feed.KindOrder, "bar", &feed.Order{ID: "bar", Subscription: "anna", Action: feed.ActionBar})
	asked(diam.AbortSession, diam.Success)
	c.expect(ccr("s", 2, 1, data(1, mb)), "4010 456{432=1 4010}")
}

// FuzzRequest wants a valid command or an error code for any bytes, and an answer that can be read back.
func FuzzRequest(f *testing.F) {
	f.Add(wire(f, hello()))
	f.Add(wire(f, ccr("s", 2, 1, named(1, "00101"), calling("tel:+44"), data(1, mb), mscc(used(one(avp.CCTime, 8), one(avp.CCInputOctets, mb))))))
	f.Add(wire(f, ccr("s", 4, 0, one(avp.RequestedAction, 1), wants(), one(tgpp|avp.RefundInformation, "r"), group(avp.ProxyInfo))))
	f.Fuzz(func(t *testing.T, b []byte) {
		m, err := diameter.NewReader(bytes.NewReader(b)).Next()
		if err != nil {
			return
		}
		r := readRequest(&m)
		if r.code == 0 && m.Command == diameter.CreditControl {
			r.readCredit(m.Body, &served{Peer: new(peer.Peer)})
			if r.credit.NAS = "nas"; r.code == 0 && !r.credit.Valid() {
				t.Fatalf("the command is not valid: %+v", r.credit)
			}
			if _, err := command.Decode(command.Append(nil, &r.credit)); err != nil {
				t.Fatal(err)
			}
		} else if r.code == 0 {
			r.capabilities(m.Body, false)
		}
		var w diameter.Writer
		r.code = cmp.Or(r.code, diameter.Success)
		r.write(&w, &peer.Listener{Host: "n1", Realm: "test"}, netip.IPv6Loopback())
		answer, err := diameter.NewReader(bytes.NewReader(w.B)).Next()
		if err != nil || answer.HopByHop != m.HopByHop || answer.Fault == 0 && diameter.Uint32(diameter.Find(answer.Body, avp.ResultCode)) != r.code {
			t.Fatalf("the answer is %+v, %v", answer, err)
		}
	})
}
