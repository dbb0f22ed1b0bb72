package aaa

import (
	"fmt"
	"slices"
	"testing"

	"meridian/edge/fsm"
	"meridian/internal/pure/region/uptime"
	"meridian/radius/attr"
	"meridian/radius/nasprofile"
)

func TestCountersThatGoDown(t *testing.T) {
	const first = "subscriber ann unshaped 50; start" + device + "id=a; sleep 360; interim" + device + "id=a time=360 "
	const later = "; sleep 300; interim" + device + "id=a time="
	const stop = "; sleep 300; stop" + device + "id=a time=660 "
	playScripts(t, []script{
		{"a Stop without counters", "generic", first + "in=10MB out=90MB" + stop + "; charged ann 0.20; doubts 1"},
		{"a Stop with zeros", "generic", first + "in=10MB out=90MB" + stop + "in=0 out=0; charged ann 0.20; doubts 1"},
		{"a wrap", "generic", first + "out=4200MB" + stop + "out=105032704; charged ann 8.80; doubts 0"},
		{"a reset", "generic", first + "out=100MB" + later + "660 out=5MB; charged ann 0.20" + later + "960 out=50MB" +
			"; charged ann 0.30" + later + "1260 out=150MB; charged ann 0.50; doubts 1"},
		{"zeros of a line that has moved", "generic", first + "out=100MB; interim" + device + "at=2 id=a time=380 out=110MB" +
			"; sleep 300; stop" + device + "at=2 id=a time=680; charged ann 0.22"},
	})
}

func TestTwoSessionsWithOnePoolAddress(t *testing.T) {
	const pool = `setting pool main {"ipv4":["10.0.0.1-10.0.0.2"]}; login user=ann id=a; start user=ann id=a ip=10.0.0.1;`
	const ann, bob = " user=ann id=a ip=10.0.0.1 ", " user=bob id=b ip=10.0.0.1 "
	const lost = pool + "login user=bob id=x; clear ann; sleep 3700; start" + bob + "; sleep 60;"
	playScripts(t, []script{
		{"the older one reports again", "generic coa", lost + "conflict -; interim" + ann + "time=3760 out=1MB" +
			"; disconnected b; conflict 10.0.0.1/32; stop" + bob + "time=60; login user=bob id=c; given 10.0.0.2" +
			"; sleep 1900; conflict -"},
		{"the older one has ended unreported", "generic coa", pool + "sleep 60; start" + bob + "; sleep 60; interim" + bob +
			"time=60 out=1MB; disconnects - 0; conflict -"},
	})
}

func TestASubscriberCannotSignInToTheRouter(t *testing.T) {
	const ann, winbox = " user=ann ", " service=1 mac=192.0.2.50"
	const allow = `setting reply-offering prepaid-volume {"attributes":["Service-Type=`
	playScripts(t, []script{
		{"by its Service-Type", "generic", "refused" + ann + "service=6; refused" + ann + "service=7; refused" + ann + winbox +
			"; refused" + ann + "service=8 porttype=5; held ann 0"},
		{"by its MAC address", "mikrotik", "refused" + device + "service=1"},
		{"on a terminal line", "cisco", "refused" + ann + "portid=tty2 porttype=5"},
		{"without a Service-Type", "juniper", "refused" + ann + "mac=192.0.2.50"},
		{"the same at MikroTik", "mikrotik", "refused" + ann + "mac=192.0.2.50"},
		{"with only a name and a password", "juniper", "refused" + ann + "; refused" + ann + "service=2"},
		{"the same at Nokia", "nokia", "refused" + ann + "; refused" + ann + "porttype=5"},
		{"the same at Huawei", "huawei", "refused" + ann},
		{"on a terminal's number", "cisco", "refused" + ann + "; refused" + ann + "port=2 porttype=5; refused" + ann + "portid=ssh"},
		{"with a router's profile", "generic", "login" + ann + `; setting reply-nas bras-1 {"profile":"cisco"}; refused` + ann},
		{"a line's port", "juniper", "login" + ann + "portid=ge-1/0/0.100"},
		{"a line's port number", "cisco", "login" + ann + "port=7"},
		{"a tunnel's port", "cisco", "login" + ann + "service=2 port=7 porttype=5 mac=192.0.2.50"},
		{"an IP session's port", "cisco", "login" + ann + "service=5 portid=0/0/1/100 porttype=5 mac=192.0.2.50"},
		{"a line's MAC address", "nokia", "login" + ann + "mac=02:00:00:00:00:0a"},
		{"a line's Framed-Protocol", "huawei", "login" + ann + "ppp=1 porttype=5"},
		{"a hotspot", "mikrotik", "login" + device + "service=1 porttype=19; login" + device + "service=1 ip=10.5.50.2"},
		{"another vendor's hotspot", "coovachilli", "login" + device + "service=1"},
		{"VPN servers", "generic", "login" + ann + "mac=192.0.2.50; login" + ann + "mac=192.0.2.50 service=8 porttype=0"},
		{"a plan for staff", "mikrotik", allow + `Login-User"]}; refused` + ann + winbox + ";" + allow +
			`Administrative-User"]}; login` + ann + winbox},
	})
}

func TestSessionsEndWithoutCoA(t *testing.T) {
	const on, day = "setting daily-login bras-1 true;", "; sent 27 79200 93600"
	playScripts(t, []script{
		{"a flat rate", "pppd", "subscriber ann flat 0;" + on + "login user=ann" + day + "; sent 227 0 0"},
		{"little money", "pppd", "subscriber ann prepaid-volume 0.30;" + on + "login user=ann; sent 227 150MB 150000500" + day},
		{"more than 32 bits", "generic", on + "login user=ann; sent 227 4GB 4GB" + day},
		{"less time than a day", "pppd", "subscriber ann minutes 0.60;" + on + "login user=ann; sent 27 600 600"},
		{"more time than a day", "pppd", "subscriber ann minutes 600;" + on + "login user=ann" + day},
		{"the operator's own timeout", "pppd", on + `setting reply-nas bras-1 {"attributes":["Session-Timeout=600"]}` +
			"; login user=ann; sent 27 600 600"},
		{"without the setting", "generic", "login user=ann; sent 27 0 0; sent 227 0 0"},
		{"with CoA", "generic coa", on + "login user=ann; sent 27 0 0; sent 227 0 0"},
	})
}

func TestAccelPPPIsToldTheTimeThatIsLeft(t *testing.T) {
	s := newStage(t, "accel-ppp", true)
	s.playAll("subscriber ann minutes 20; login user=ann id=a; start user=ann id=a; sleep 100; interim user=ann id=a time=90")
	ef := &fsm.Effect{Kind: fsm.EffectLimit, Login: "ann", Limit: 500, Seconds: true}
	s.View(func(st *fsm.State) { ef.Session = st.OnlineOf("sub-ann")[0].Key })
	s.play("sleep", []string{"5"})
	current := (&Effects{log: s.node, handler: s.handler}).current(ef)
	for profile, want := range map[string]uint32{"accel-ppp": 405, "mikrotik": 500} {
		list, err := effectAttributes(ef, nasprofile.Builtin(profile), current)
		if got, _ := list.Uint32(attr.SessionTimeout); err != nil || got != want {
			t.Errorf("%s gets %d, want %d: %v", profile, got, want, err)
		}
	}
}

func TestCiscosMACAddressBinds(t *testing.T) {
	const login = " user=ann mac=0/0/1/100 ppp=1 cisco=client-mac-address=0200.0000."
	playScripts(t, []script{{"another device", "cisco",
		`setting login-rules nas: {"bind_mac":true}; login` + login + "000a; refused" + login + "000b; login" + login + "000a"}})
}

func TestHuaweisLinesAreGroupedByPort(t *testing.T) {
	var names []string
	for vlan := range 6 {
		names = append(names, fmt.Sprintf("slot=1;subslot=0;port=%d;vlanid=%d;", vlan/4, 100+vlan))
	}
	want := []uptime.Group{{Prefix: "slot=1;subslot=0;port=0", Sessions: 4}, {Prefix: "slot=1;subslot=0;port=1", Sessions: 2}}
	if got := uptime.Groups(names, ""); !slices.Equal(got, want) {
		t.Errorf("got %v", got)
	}
}
