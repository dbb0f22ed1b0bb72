package aaa

import (
	"fmt"
	"strings"
	"testing"

	"meridian/edge/fsm"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/region/loginrule"
	"meridian/internal/pure/tariff"
	"meridian/internal/setting/realm"
	"meridian/internal/setting/reply"
	"meridian/radius"
	"meridian/radius/attr"
	"meridian/radius/dictionary"
)

func (n *node) putSetting(kind feed.SettingKind, key, value string) {
	n.feed(feed.SettingRef{Kind: kind, Key: key}.Row(value))
	n.handler.Refresh()
}

// testedLogin checks that a test login predicts a real one, and returns its result, reason and attributes.
func (n *node) testedLogin(t *testing.T, login string) string {
	t.Helper()
	proposed := n.handler.counters.reserves.Load()
	out, err := n.handler.TestLogin(reply.TestLogin{NAS: nasID, Login: login, Type: reply.TypeHotspot, MAC: "m"})
	if err != nil || n.handler.counters.reserves.Load() != proposed {
		t.Fatalf("the test failed or wrote to the log: %v", err)
	}
	got, err := n.exchange(radius.CodeAccessRequest, n.server.AuthAddr(), func(b *attr.Builder, authenticator [16]byte) {
		b.String(attr.UserName, login)
		b.String(attr.CallingStationID, "m")
		b.Uint32(attr.NASPortType, attr.PortEthernet)
		b.UserPassword([]byte("pw-"+login), []byte(secret), authenticator)
	})
	sent := n.handler.replies.snap.Load().
		dictionary.Describe(without(got.Attributes,
		func(t attr.Type, _ []byte) bool { return t == attr.MessageAuthenticator }))
	if err != nil || fmt.Sprint(sent) != fmt.Sprint(out.Attributes) || (got.Code == radius.CodeAccessReject) != (out.Result == reply.Rejected) {
		t.Fatalf("the test says %+v, and the login gets %v %v: %v", out, got.Code, sent, err)
	}
	return fmt.Sprintf("%s:%s %v", out.Result, out.Reason, sent)
}

func TestRepliesFollowTheSettings(t *testing.T) {
	n := newNode(t, "mikrotik", prepaid("p", tariff.Bytes, micros, 1<<30, 1<<30))
	n.feed(n.subscriber("ann", "p"), cash("ann", 3*micros), n.subscriber("bob", "p"))
	expect := func(login string, parts ...string) {
		t.Helper()
		got := n.testedLogin(t, login)
		for _, part := range parts {
			if text, absent := strings.CutPrefix(part, "!"); strings.Contains(got, text) == absent {
				t.Errorf("%s: want %s in %s", login, part, got)
			}
		}
	}
	expect("nobody", "rejected:unknown")
	expect("ann", "accepted:", "10M/50M", "!Chargeable")

	n.putSetting(reply.KindNAS, nasID, `{"attributes": ["Framed-MTU = 1400", "Idle-Timeout = 9"]}`)
	n.putSetting(reply.KindOffering, "p", `{"attributes": ["Framed-MTU = 1450", "Mikrotik-Rate-Limit = {up_rate} {up_rate 200%}"]}`)
	n.putSetting(reply.KindSubscription, "sub-ann", `{"attributes": ["Framed-MTU = 1492", "Acme-Name = {login}"]}`)
	if problems := n.handler.InForce().Problems; len(problems) != 1 {
		t.Errorf("before the dictionary arrives, the problems are %q", problems)
	}
	n.putSetting(reply.KindDictionary, "acme", `"VENDOR Acme 32473\nATTRIBUTE Acme-Name 1 string Acme\n"`)
	expect("ann", "{Idle-Timeout 9} {Mikrotik-Rate-Limit 10M 20M} {Framed-MTU 1492} {Acme-Name ann}", "!1400", "!10M/50M")

	const garden = `{"filter": "pay", "speed_kbps": 512, "minutes": 10, "attributes": ["Mikrotik-Rate-Limit = 1G"], `
	n.putSetting(reply.KindGarden, reply.GardenKey, garden+`"reasons": ["no_balance"]}`)
	expect("bob", "rejected:no_balance") // the NAS has no CoA address
	n.putSetting(reply.KindGarden, reply.GardenKey, garden+`"reasons": ["unpaid"], "nas": ["`+nasID+`"]}`)
	expect("bob", "rejected:no_balance")
	n.putSetting(reply.KindGarden, reply.GardenKey, garden+`"reasons": ["no_balance"], "nas": ["`+nasID+`"]}`)
	expect("bob", "garden:no_balance", "{Filter-Id pay}", "512k/512k", "{Session-Timeout 600}", "{Framed-MTU 1400}", ";garden", "!1G", "!Total-Limit")

	n.putSetting(reply.KindProfile, "mikrotik", `{"accept": ["Session-Timeout = {time}", "Acct-Interim-Interval = {interim}", "Port-Limit = 1"],
		"coa": ["Mikrotik-Rate-Limit = {up_rate}"], "identify": ["User-Name", "Calling-Station-Id"]}`)
	expect("ann", "{Port-Limit 1}", "!Total-Limit")
	expect("bob", "rejected:no_balance") // the profile cannot confine a session

	s := n.handler.replies.snap.Load()
	ef := &fsm.Effect{Kind: fsm.EffectProfile, Session: journal.SessionKey{ID: "s"}, Login: "ann", CallingStation: "m", UpBps: 1000}
	list, err := effectAttributes(ef, s.profiles["mikrotik"], authorized{extras: s.extras(nasID, "p", "sub-ann")})
	if got := fmt.Sprint(dictionary.Builtin().Describe(list)); err != nil || got != "[{User-Name ann} {Calling-Station-Id m} {Mikrotik-Rate-Limit 1k 2k}]" {
		t.Errorf("the CoA is %s: %v", got, err)
	}
	n.putSetting(reply.KindNAS, nasID, `{"profile": "cisco"}`)
	expect("ann", "Cisco-Account-Info")
}

func TestTestLoginAndSettingsShowRulesAndRoutes(t *testing.T) {
	n := newNode(t, "generic", prepaid("p", tariff.Bytes, micros, 1<<30, 1<<30))
	n.feed(n.subscriber("02005e005301", "p"), cash("02005e005301", micros))
	sealed := n.seal("home-secret", realm.SecretAAD("old"))
	n.putSetting(loginrule.KindRules, loginrule.RulesKey(nasID), `{"identify_by": ["mac"], "no_password": true}`)
	n.putSetting(realm.KindRoute, "old", show(realm.Route{Region: "north", Realms: []string{"old"}, TimeoutMS: 1000,
		Servers: []realm.Server{{Auth: n.server.AuthAddr().String(), Acct: n.server.AcctAddr().String(), Secret: sealed}}}))
	for want, login := range map[string]reply.TestLogin{
		"accepted:":              {NAS: nasID, Type: reply.TypeIPoE, MAC: "0200.5E00.5301"},
		"rejected:no_credential": {NAS: nasID, Type: reply.TypeIPoE, MAC: "0200.5E00.5302", Login: "02005e005301"},
		"proxied:":               {NAS: nasID, Login: "eve@old"},
		"dropped:unknown_nas":    {NAS: "other"},
	} {
		if out, err := n.handler.TestLogin(login); err != nil || out.Result+":"+out.Reason != want {
			t.Errorf("want %s, got %+v, %v", want, out, err)
		}
	}
	s := n.handler.InForce()
	text := show(s)
	if len(s.Routes) != 1 || s.Rules.NoPassword || !s.NAS[0].Rules.NoPassword ||
		strings.Contains(text, show(sealed)) || strings.Contains(text, "home-secret") || strings.Contains(text, secret) {
		t.Error(text)
	}
}
