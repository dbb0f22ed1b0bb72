package aaa

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"meridian/edge/command"
	"meridian/edge/fsm"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/region/loginrule"
	"meridian/radius"
	"meridian/radius/attr"
)

// playRules plays a script as playScripts does, with further steps:
//
//	rules JSON, nasrules JSON, alias NAME LOGIN, id TYPE VALUE LOGIN [WITHIN], binding LOGIN JSON
//	ask OUTCOME attributes: an Access-Request whose password is pw=…, if any. OUTCOME is a login or a reject's reason.
func playRules(t *testing.T, scripts map[string]string) {
	t.Helper()
	for name, steps := range scripts {
		t.Run(name, func(t *testing.T) {
			s := newStage(t, "generic", true)
			steps = "subscriber ann two 20; subscriber bob two 20;" + steps
			for step := range strings.FieldsFuncSeq(steps, func(r rune) bool { return r == '\n' || r == ';' }) {
				s.step = step
				if words := strings.Fields(step); len(words) > 0 {
					s.playRule(words[0], words[1:])
				}
			}
		})
	}
}

func (s *stage) playRule(op string, a []string) {
	put := func(kind feed.SettingKind, key, value string) {
		s.want(json.Valid([]byte(value)), true)
		s.feed(feed.SettingRef{Kind: kind, Key: key}.Row(value))
		s.handler.Refresh()
	}
	switch op {
	case "rules":
		put(loginrule.KindRules, loginrule.RulesKey(""), a[0])
	case "nasrules":
		put(loginrule.KindRules, loginrule.RulesKey(nasID), a[0])
	case "alias":
		put(loginrule.KindAlias, a[0], show("sub-"+a[1]))
	case "id":
		put(loginrule.KindIdentifier, loginrule.Identifier{Type: a[0], Value: a[1], Within: strings.Join(a[3:], "")}.Key(), show("sub-"+a[2]))
	case "binding":
		put(loginrule.KindBinding, "sub-"+a[0], a[1])
	case "ask":
		s.want(s.askByRules(a[1:]), a[0])
	default:
		s.play(op, a)
	}
}

func (s *stage) askByRules(attributes []string) string {
	before := s.handler.Stats()
	reply, err := s.exchange(radius.CodeAccessRequest, s.server.AuthAddr(), func(b *attr.Builder, authenticator [16]byte) {
		for _, a := range attributes {
			switch name, v, _ := strings.Cut(strings.ReplaceAll(a, "_", " "), "="); name {
			case "pw":
				b.UserPassword([]byte(v), []byte(secret), authenticator)
			case "circuit":
				b.VSAString(vendorDSLForum, dslCircuitID, v)
			case "remote":
				b.VSAString(vendorRedback, redbackRemoteID, strings.ReplaceAll(v, "^", "\x00"))
			case "imsi":
				b.VSAString(vendor3GPP, gppIMSI, v)
			case "ppp":
				b.Uint32(attr.FramedProtocol, attr.ProtocolPPP)
			case "authorize":
				b.Uint32(attr.ServiceType, serviceAuthorizeOnly)
			default:
				s.attribute(b, name, v)
			}
		}
	})
	s.want(err, nil)
	if reply.Code == radius.CodeAccessAccept {
		s.tick(s.now.Add(1))
		return strings.TrimPrefix(subscriptionOfClass(reply.Attributes), "sub-")
	}
	var counts []uint64
	for _, n := range before.RejectsByReason() {
		counts = append(counts, n)
	}
	after := s.handler.Stats()
	for why, n := range after.RejectsByReason() {
		if n > counts[why] {
			return why.String()
		}
	}
	return "uncounted"
}

func TestLoginNames(t *testing.T) {
	playRules(t, map[string]string{
		"case 14: letter case, with one session limit": `subscriber c14 prepaid-volume 20; ask unknown user=C14 pw=pw; rules {"ignore_case":true}
			ask password user=C14 pw=PW; ask c14 user=C14 pw=pw mac=A; start user=C14 id=a mac=A; ask session_limit user=c14 pw=pw mac=B`,
		"case 15: a realm": `rules {"realms":["isp.example"]}; ask ann user=ann@ISP.example pw=pw; ask bob user=isp.example\bob pw=pw
			ask unknown user=ann@other.example pw=pw; subscriber ann@isp.example flat 0; ask ann@isp.example user=ann@isp.example pw=pw`,
		"spaces": `rules {}; ask unknown user=_ann pw=pw; rules {"trim":true}; ask ann user=_ann_ pw=pw`,
		"two logins that fold to one": `subscriber Иван flat 0; rules {"ignore_case":true}; ask Иван user=иВАН pw=pw; subscriber ИВАН flat 0
			ask unknown user=иВАН pw=pw; ask Иван user=Иван pw=pw; ask ИВАН user=ИВАН pw=pw`,
		"the NAS's rules replace the region's": `rules {"ignore_case":true}; nasrules {"trim":true}; ask unknown user=ANN pw=pw`,
		"an alias wins, and pays without Class": `subscriber cy two 20; alias ann cy; ask cy user=ann pw=pw; sleep 4000
			start user=ann id=a; sleep 60; interim user=ann id=a time=60 in=1MB; charged cy 0.002; charged ann 0; bar cy; disconnected a`,
		"an alias in any case": `alias Ivanov bob; rules {"ignore_case":true}; ask bob user=IVANOV pw=pw`,
		"Authorize-Only": `ask no_credential user=ann authorize; rules {"authorize_only":true}; ask ann user=ann authorize
			ask no_credential user=ann; ask password user=ann authorize pw=x; bar bob; ask barred user=bob authorize`,
	})
}

func TestLoginIdentifiers(t *testing.T) {
	const ipoe, mac = `rules {"no_password":true,"identify_by":["mac","circuit","remote","port"]};`, "02:00:00:00:16:0A"
	playRules(t, map[string]string{
		"case 16: a MAC as the login": "subscriber " + mac + " flat 0; ask no_credential user=" + mac + ";" + ipoe +
			"ask " + mac + " user=" + mac + " pw=; ask " + mac + " user=" + mac + "; ask " + mac + " user=0200.0000.160a pw=pw",
		"a name alone still needs its password": ipoe + `id mac 02:00:00:00:00:01 bob; ask no_credential user=ann; ask password user=ann pw=x mac=020000000001
			ask ann user=ann pw=pw mac=020000000001; ask bob mac=02-00-00-00-00-01`,
		"a typed name is not the device's MAC": ipoe + `id mac 02:00:00:00:00:01 bob; ask unknown user=020000000001 mac=020000000002
			ask unknown user=020000000001 ppp; subscriber 998901234567 flat 0; ask unknown mac=99:89:01:23:45:67`,
		"a NAS that needs passwords": `rules {"identify_by":["mac"]}; id mac 02:00:00:00:00:01 bob; ask no_credential user=020000000001
			ask password user=020000000001 pw=x; ask bob user=020000000001 pw=pw; id port 7 ann bras-1; ask unknown port=7 pw=pw`,
		"option 82 and ports": ipoe +
			`subscriber cy flat 0; id circuit eth1 ann 0x0061; id circuit eth1 cy; id remote sw2 bob; id port 7 cy bras-1; id port 8 bob other
			ask ann circuit=eth1 remote=^a; ask cy circuit=eth1 remote=sw2; ask bob circuit=eth2 remote=sw2; ask cy cisco=circuit-id-tag=eth1
			ask cy port=7; ask unknown port=8`,
		"3GPP": `rules {"no_password":true,"identify_by":["imsi","msisdn"]}; id imsi 001010000000001 ann; id msisdn 15550100 bob
			ask ann user=void imsi=001010000000001 mac=15550100; ask bob user=void imsi=001010000000002 mac=+15550100`,
		"accounting without the identifier": ipoe + `subscriber cy flat 0; id circuit eth1 cy; id port 7 bob bras-1; ask cy user=dhcp circuit=eth1 id=a port=7
			start user=dhcp id=a port=7; online cy 1; online bob 0`,
		"a running session stays with its owner": ipoe +
			`id port 7 ann bras-1; start id=a port=7; sleep 60; interim id=a port=7 time=60 in=1MB; id port 7 bob bras-1
			sleep 60; stop id=a port=7 time=120 in=2MB; charged ann 0.004; charged bob 0; start id=b port=7; online bob 1`,
		"Class wins": ipoe + `id port 7 bob bras-1; start user=x id=a port=7 class=sub-ann/two@1; online ann 1`,
	})
}

func TestBindings(t *testing.T) {
	const a, b = " user=ann pw=pw mac=02:00:00:00:00:0a", " user=ann pw=pw mac=02-00-00-00-00-0B"
	playRules(t, map[string]string{
		"learned, kept in a dump, and reset": `rules {"bind_mac":true}; ask password user=ann pw=x mac=020000000009; ask ann` + a + `; sleep 1; ask bound` + b +
			`; ask bound user=ann pw=pw; ask ann` + a + `; binding ann {"reset":5}; ask ann` + b + `; ask bound` + a +
			`; binding ann {"exempt":true,"reset":6}; ask ann` + a,
		"a line": `subscriber cy flat 0; rules {"bind_line":true}; ask cy user=cy pw=pw portid=ge1 port=1; ask cy user=cy pw=pw portid=ge1 port=2
			ask bound user=cy pw=pw portid=ge2`,
		"set by staff, without rules": `binding ann {"mac":"02:00:00:00:00:0b"}; ask bound` + a + `; ask ann` + b,
		"a refused login teaches nothing": `subscriber cy two 0; rules {"bind_mac":true}; ask no_balance user=cy pw=pw mac=02:00:00:00:00:0a
			pays cy 5; ask cy user=cy pw=pw mac=02:00:00:00:00:0b`,
	})
}

func TestOneNameWithAServiceAtEachDevice(t *testing.T) {
	playRules(t, map[string]string{
		"by MAC": `alias ann#02:00:00:00:00:02 bob; ask ann user=ann pw=pw mac=02-00-00-00-00-01; ask bob user=ann pw=pw mac=02-00-00-00-00-02
			sleep 4000; start user=ann id=a mac=02-00-00-00-00-02; online bob 1; online ann 0; ask password user=ann pw=x mac=02-00-00-00-00-02`,
	})
}

func TestTwoFirstLoginsAtOnce(t *testing.T) {
	s := newStage(t, "generic", false)
	s.play("subscriber", []string{"ann", "flat", "0"})
	var reasons []command.Reason
	for _, mac := range []string{"02:00:00:00:00:0a", "02:00:00:00:00:0b"} {
		learn := loginrule.Learned{Place: loginrule.Place{MAC: mac}}
		reasons = append(reasons, s.apply(&command.Reserve{NAS: nasID, Login: "ann", CallingStation: mac, Key: fsm.ReserveKey(nasID, "", mac, "", "ann"),
			Details: command.Details{Present: true, Learn: learn}}).Reason)
	}
	if !slices.Equal(reasons, []command.Reason{command.ReasonNone, command.ReasonBound}) {
		t.Errorf("the reasons are %v", reasons)
	}
}

func TestRulesTrustNeitherEAPNorUnsignedAuthorizeOnly(t *testing.T) {
	s := newStage(t, "generic", false)
	s.play("subscriber", []string{"ann", "flat", "0"})
	s.playRule("rules", []string{`{"no_password":true,"identify_by":["port"],"authorize_only":true}`})
	s.playRule("id", []string{"port", "7", "ann", nasID})
	identify := func(name string, fill func(*attr.Builder)) (candidate, Reject) {
		var b attr.Builder
		fill(&b)
		list, err := b.List()
		s.want(err, nil)
		return s.handler.identify(&radius.Request{Client: &radius.Client{ID: nasID}, Attributes: list}, []byte(name))
	}
	_, why := identify("nobody", func(b *attr.Builder) {
		b.Uint32(attr.NASPort, 7)
		b.Bytes(attr.EAPMessage, []byte{2, 1, 0, 4})
	})
	s.want(why, RejectUnknown)
	v, _ := identify("ann", func(b *attr.Builder) { b.Uint32(attr.ServiceType, serviceAuthorizeOnly) })
	s.want(v.user, "ann")
	s.want(v.trusted, false)
}

func TestAnEAPSessionIsChargedByClassAndDisconnectedByItsOuterName(t *testing.T) {
	s := newStage(t, "generic", true)
	const session = " user=bob id=a class=sub-ann/two@1" + classEAP
	for _, step := range []string{"subscriber ann two 20", "subscriber bob two 20", "login user=bob", "start" + session, "sleep 60",
		"interim time=60 in=1MB" + session, "charged ann 0.002", "charged bob 0"} {
		words := strings.Fields(step)
		s.play(words[0], words[1:])
	}
	s.bar("ann")
	s.View(func(st *fsm.State) { s.want(st.Effects(1)[0].Sent.UserName, "bob") })
}
