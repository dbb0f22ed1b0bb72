package aaa

import (
	"encoding/json"
	"strings"
	"testing"
	"time"

	"meridian/edge/packets"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/region/loginrule"
	"meridian/internal/setting/packetlog"
	"meridian/radius"
	"meridian/radius/attr"
	"meridian/radius/radtest"
	"meridian/radius/vendor"
	"meridian/replication/seal"
)

const recordedStation = "02:00:5e:00:53:01"

// recordingNode returns a node with a record, and what lists the packets of recordedStation.
func recordingNode(t *testing.T) (*node, func() []packetlog.Packet) {
	t.Helper()
	ring, err := seal.NewRing([]seal.Key{{ID: 1, Bytes: [32]byte{1}}})
	if err != nil {
		t.Fatal(err)
	}
	var n *node
	cfg := testConfig()
	cfg.Record, err = packets.Open(packets.Config{
		Dir: t.TempDir(), Ring: ring, Keep: time.Hour, Bytes: 16 << 20, Logger: quiet(), Spare: func() int64 { return 1 << 30 },
		Identify: func(e *packets.Entry, name string) bool { return n.handler.Identify(e, name) },
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(cfg.Record.Close)
	n = newNodeWith(t, cfg, vendor.Generic, flat("flat", 9))
	n.feed(n.subscriber("ann", "flat"))
	return n, func() []packetlog.Packet {
		found, err := n.handler.Packets(t.Context(), PacketSearch{
			Keys: []packets.Key{packets.StationKey(recordedStation)}, Match: func(*packets.Entry) bool { return true }, Limit: 99,
		})
		if err != nil {
			t.Fatal(err)
		}
		return found
	}
}

func TestNoMethodLeavesASecretInTheRecord(t *testing.T) {
	n, recorded := recordingNode(t)
	for _, method := range []radtest.Method{radtest.PAP, radtest.CHAP, radtest.MSCHAP2} {
		if _, err := n.login(radtest.Login{User: "ann", Method: method, CallingStation: recordedStation}); err != nil {
			t.Fatal(err)
		}
	}
	found := recorded()
	for _, p := range found {
		for _, a := range append(p.Request.Attributes, p.Reply.Attributes...) {
			if strings.HasPrefix(a.Value, "0x") {
				t.Errorf("%s is kept as %s", a.Name, a.Value)
			}
		}
	}
	if len(found) != 3 {
		t.Errorf("%d logins are recorded", len(found))
	}
}

func TestWhichNamesAreRecorded(t *testing.T) {
	for _, c := range []struct {
		why, name string
		status    attr.AcctStatus // 0 for a login
		kept      bool
	}{
		{"a login in another case", "Ann ", 0, true},
		{"a password in the wrong field", "pw-ann", 0, false},
		{"the device's address", "0200.5e00.5301", 0, true},
		{"a session that another server accepted", "guest", attr.AcctStart, true},
		{"the Stop of a refused login", "pw-ann", attr.AcctStop, false},
		{"the code of a card", "1234-5678-9012-3456", attr.AcctStart, false},
	} {
		t.Run(c.why, func(t *testing.T) {
			n, recorded := recordingNode(t)
			code, to := radius.CodeAccountingRequest, n.server.AcctAddr()
			if c.status == 0 {
				code, to = radius.CodeAccessRequest, n.server.AuthAddr()
			}
			if _, err := n.exchange(code, to, func(b *attr.Builder, authenticator [16]byte) {
				b.String(attr.UserName, c.name)
				b.String(attr.CallingStationID, recordedStation)
				b.String(attr.AcctSessionID, "1")
				if c.status == 0 {
					b.UserPassword([]byte("ann"), []byte(secret), authenticator)
				} else {
					b.Uint32(attr.AcctStatusType, uint32(c.status))
				}
			}); err != nil {
				t.Fatal(err)
			}
			found := recorded()
			shown, _ := json.Marshal(found)
			if len(found) != 1 || strings.Contains(string(shown), c.name) != c.kept {
				t.Errorf("the name should be kept: %t: %s", c.kept, shown)
			}
		})
	}
}

func TestANameIsNotRecordedBecauseItsLineIsKnown(t *testing.T) {
	const circuit, rules = "olt-7/0/12", `{"no_password":true,"identify_by":["circuit"]}`
	for name, kept := range map[string]bool{"pw-ann": false, "ann": true, circuit + "@town": true} {
		n, recorded := recordingNode(t)
		id := loginrule.Identifier{Type: loginrule.Circuit, Value: circuit}
		n.feed(feed.SettingRef{Kind: loginrule.KindRules, Key: loginrule.RulesKey("")}.Row(rules))
		n.feed(feed.SettingRef{Kind: loginrule.KindIdentifier, Key: id.Key()}.Row(`"sub-ann"`))
		n.handler.Refresh()
		request := func(b *attr.Builder, _ [16]byte) {
			b.String(attr.UserName, name)
			b.String(attr.CallingStationID, recordedStation)
			b.VSAString(vendorDSLForum, dslCircuitID, circuit)
			b.String(attr.AcctSessionID, "1")
		}
		if _, err := n.exchange(radius.CodeAccessRequest, n.server.AuthAddr(), request); err != nil {
			t.Fatal(err)
		}
		if _, err := n.exchange(radius.CodeAccountingRequest, n.server.AcctAddr(), func(b *attr.Builder, a [16]byte) {
			request(b, a)
			b.Uint32(attr.AcctStatusType, uint32(attr.AcctStart))
		}); err != nil {
			t.Fatal(err)
		}
		found := recorded()
		for _, p := range found {
			shown, _ := json.Marshal(p)
			if p.Subscription != "sub-ann" || strings.Contains(string(shown), `"`+name+`"`) != kept {
				t.Errorf("the name %q should be kept: %t: %s", name, kept, shown)
			}
		}
		if len(found) != 2 {
			t.Errorf("%d packets are recorded", len(found))
		}
	}
}
