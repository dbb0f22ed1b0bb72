package aaa

import "testing"

const (
	device  = " user=ann mac=02:00:00:00:00:0a "
	onFirst = "login" + device + "id=a; start" + device + "id=a; sleep 60; interim" + device + "id=a time=60 out=100MB; sleep 20;"
)

func TestALineThatMovesIsOneSession(t *testing.T) {
	const once = "; charged ann 0.30; online ann 0; held ann 0; disconnects - 0; quarantined 0"
	var scripts []script
	for _, c := range [][4]string{ // what happens at the move, the new leg, and its session time a minute later
		{"same id, no Start", "", "at=2 id=a", "140"},
		{"same id, a Start", "start" + device + "at=2 id=a;", "at=2 id=a", "140"},
		{"same id, a login and a Start", "login" + device + "at=2; start" + device + "at=2 id=a;", "at=2 id=a", "140"},
		{"same id after a Stop", "stop" + device + "id=a time=80 out=110MB; start" + device + "at=2 id=a;", "at=2 id=a", "140"},
		{"the first NAS restarts", "on; sleep 0;", "at=2 id=a", "140"},
		{"new id, no Start", "", "at=2 id=b", "140"},
		{"new id after a Stop", "stop" + device + "id=a time=80 out=110MB; login" + device + "at=2; start" + device + "at=2 id=b;", "at=2 id=b", "140"},
		{"new id at the same NAS", "stop" + device + "id=a time=80 out=110MB; start" + device + "id=b;", "id=b", "140"},
		{"new id, the old Stop comes late", "start" + device + "at=2 id=b; stop" + device + "id=a time=80 out=110MB;", "at=2 id=b", "140"},
		{"new id, and staff clear the new session", "stop" + device + "id=a time=80 out=110MB; start" + device + "at=2 id=b; clear ann;", "at=2 id=b", "140"},
		{"the Start has the counters, and time begins anew", "start" + device + "at=2 id=b out=110MB;", "at=2 id=b", "60"},
	} {
		report := device + c[2] + " time=" + c[3]
		stop := "; stop" + report + " out=150MB"
		scripts = append(scripts, script{c[0], "generic coa", onFirst + c[1] + "sleep 60; interim" + report + " out=125MB; online ann 1; charged ann 0.25" +
			stop + once + stop + "; sleep 2000" + stop + " delay=2000" + once})
	}
	const moved = onFirst + "interim" + device + "at=2 id=a time=80 out=110MB;"
	playScripts(t, append(scripts, []script{
		{"behind one controller", "generic coa", "start" + device + "id=a nas=ap-1; sleep 60; interim" + device +
			"id=a nas=ap-1 time=60 out=100MB; start" + device +
			"id=a nas=ap-2; sleep 60; interim" + device + "id=a nas=ap-2 time=120 out=125MB; online ann 1; stop" +
			device + "id=a nas=ap-2 time=120 out=150MB" + once},
		{"a standby that names no station", "generic coa", `start user=ann id=a; sleep 60; interim user=ann id=a time=60 out=100MB; sleep 60
			stop user=ann at=2 id=a time=120 out=150MB` + once},
		{"a standby that names it otherwise", "generic coa",
			`start user=ann id=a mac=bng-1 ip=10.0.0.5; sleep 60; interim user=ann id=a time=60 out=100MB; sleep 60
			stop user=ann at=2 id=a mac=bng-2 ip=10.0.0.5 time=120 out=150MB` + once},
		{"a standby whose clock is behind", "generic coa", onFirst + "stop" + device + "at=2 id=a clock=-200 time=80 out=150MB" + once},
		{"there and back", "generic coa", moved + "stop" + device +
			"id=a time=79 out=105MB; online ann 1; sleep 60; start" + device + "id=a; sleep 60; interim" + device +
			"id=a time=200 out=125MB; online ann 1; stop" + device +
			"at=2 id=a time=140 out=120MB; online ann 1; stop" + device + "id=a time=200 out=150MB" + once},
		{"the counters begin anew", "generic coa", onFirst + "interim" + device +
			"at=2 id=a time=80 out=10MB; online ann 1; sleep 9; stop" + device + "at=2 id=a time=89 out=50MB" + once},
		{"time is charged once", "generic coa", "subscriber ann minutes 20;" + moved + "sleep 40; stop" + device +
			"at=2 id=a time=120 out=150MB; charged ann 0.12"},
		{"the Disconnect goes to the new NAS", "generic coa", moved + "bar ann; asked bras-2/a"},
		{"only the new NAS's restart ends it", "generic coa", moved + "on; sleep 1; online ann 1; on at=2; sleep 1; online ann 0"},
		{"more than the line can carry, without a login", "generic coa", "login" + device + "; start" + device + "id=a; sleep 600; stop" + device +
			"id=a time=600 out=2GB; start" + device + "id=b; sleep 60; stop" + device + "id=b time=60 out=2100MB; charged ann 4.20"},
	}...))
}

func TestOtherSessionsOfADeviceAreChargedInFull(t *testing.T) {
	const both = "; charged ann 0.50"
	const stopped = onFirst + "stop" + device + "id=a time=80 out=100MB;"
	playScripts(t, []script{
		{"a redial", "generic coa", stopped + "login" + device + "; start" + device + "id=b; sleep 90; stop" + device + "id=b time=90 out=150MB" + both},
		{"a redial whose Start is late, after a short session", "generic coa",
			"login" + device + "; start" + device + "id=a; sleep 4; stop" + device + "id=a time=4 out=10MB; login" + device +
				"; sleep 4; start" + device + "id=b; sleep 90; stop" + device + "id=b time=94 out=240MB" + both},
		{"a redial whose Start is lost", "generic coa", stopped + "sleep 90; stop" + device + "id=b time=90 out=150MB" + both},
		{"a NAS that counts more time than has passed", "generic coa",
			"login" + device + "; start" + device + "id=a; stop" + device + "id=a time=10 out=100MB; sleep 1; login" +
				device + "; start" + device + "id=b; stop" + device + "id=b time=10 out=150MB" + both},
		{"the same with Event-Timestamp", "generic coa", "start" + device + "id=a clock=0; stop" + device + "id=a clock=0 time=600 out=100MB; start" + device +
			"id=b clock=0; stop" + device + "id=b clock=0 time=600 out=150MB" + both},
		{"only Stops", "generic coa", "stop" + device + "id=a time=600 out=100MB; stop" + device + "id=b time=600 out=150MB" + both},
		{"a roam that begins anew", "generic coa", stopped + "start" + device + "at=2 id=b; sleep 90; stop" + device + "at=2 id=b time=90 out=150MB" + both},
		{"the same under the same id", "generic coa", onFirst + "start" + device + "at=2 id=a; sleep 90; stop" + device + "at=2 id=a time=90 out=150MB" + both},
		{"two links of multilink PPP", "generic coa", "subscriber ann two 20; start" + device + "id=a ppp=1; sleep 60; interim" + device +
			"id=a ppp=1 time=60 out=100MB; interim" + device + "id=b ppp=1 time=60 out=150MB; online ann 2" + both},
		{"two clients behind one address", "generic coa", `subscriber ann two 20; start user=ann mac=192.0.2.7 id=a; sleep 60
			interim user=ann mac=192.0.2.7 id=a time=60 out=100MB; interim user=ann mac=192.0.2.7 id=b time=60 out=150MB; online ann 2` + both},
		{"another subscriber with the device and the id", "generic coa",
			onFirst + "interim user=bob mac=02:00:00:00:00:0a at=2 id=a time=80 out=150MB; charged ann 0.20; charged bob 0.30"},
	})
}

func TestADualStackLineIsOneSession(t *testing.T) {
	const v4, v6 = device + "id=a ip=10.0.0.5 ", device + "id=b delegated=2001:db8:6::/56 "
	const one = "online ann 1; disconnects - 0; live ann 10.0.0.5; live ann 2001:db8:6::/56; sleep 60;"
	const ipoe = "login" + device + "port=1; start" + v4 + "; sleep 5;"
	const ppp = "login" + device + "port=1 ppp=1; start" + v4 + "ppp=1; sleep 5;"
	const use = "interim" + v4 + "time=65 out=100MB; interim" + v6 + "time=60 out=50MB; online ann 1;"
	const second = "login" + device + "port=2; start" + v6 + ";"
	playScripts(t, []script{
		{"IPoE: each stack counts its own traffic", "generic coa", ipoe + "start" + v6 + ";" + one + use + "charged ann 0.30; held ann 0.05"},
		{"IPoE with a second login", "generic coa", ipoe + second + one + use + "charged ann 0.30; disconnects - 0; held ann 0.05"},
		{"a second login that asks for IPv6", "generic coa", ipoe + "login" + v6 + "port=2; online ann 1; start" + v6 + ";" + one},
		{"IPv6 first", "generic coa", "login" + device + "; start" + v6 + "; login" + device + "port=2; start" + v4 + ";" + one + use + "charged ann 0.30"},
		{"the second Start is lost", "generic coa", ipoe + "sleep 60;" + use + "charged ann 0.30; disconnects - 0"},
		{"PPP counts both", "mikrotik coa", ppp + "start" + v6 + ";" + one + use + "charged ann 0.20; stop" + v4 +
			"time=65 out=100MB; online ann 0; stop" + v6 + "time=60 out=50MB; charged ann 0.20"},
		{"PPP with a second login", "mikrotik coa", ppp + "login" + device + "port=2 id=b; online ann 1; start" + v6 + ";" + one + use + "charged ann 0.20"},
		{"the last money serves both", "mikrotik coa", "subscriber ann prepaid-volume 0.05;" + ppp + second + one},
		{"time is charged once", "generic coa", "subscriber ann minutes 20;" + ipoe + second + one + use + "charged ann 0.065"},
		{"the line ends with its last stack", "generic coa",
			ipoe + second + one + "stop" + v4 + "time=65 out=100MB; online ann 1; stop" + v6 +
				"time=60 out=50MB; online ann 0; held ann 0; charged ann 0.30"},
		{"a new lease of one stack", "generic coa", ipoe + second + one + use + "start" + device +
			"id=c delegated=2001:db8:7::/56; sleep 60; interim" + device +
			"id=c time=60 out=60MB; online ann 1; charged ann 0.42"},
		{"a bar ends both", "generic coa", ipoe + second + "bar ann; asked bras-1/a bras-1/b"},
		{"a standby takes both over", "generic coa", ipoe + second + one + use + "sleep 60; interim" + v6 + "at=2 time=120 out=60MB; interim" + v4 +
			"at=2 time=125 out=140MB; online ann 1; charged ann 0.40; bar ann; asked bras-2/a bras-2/b"},
		{"another device gets no share of the slot", "generic coa", ipoe + "refused user=ann mac=02:00:00:00:00:0b port=2"},
	})
}

func TestAnIgnoredDisconnectIsRepeated(t *testing.T) {
	const report = "sleep 60; interim" + device + "id=a "
	const first = onFirst + "bar ann; asked bras-1/a; ignoring 0;"
	playScripts(t, []script{
		{"at each report", "mikrotik coa", first + report + "time=140; asked bras-1/a; ignoring 1;" + report +
			"time=200; asked bras-1/a; ignoring 1; stop" + device + "id=a time=201; ignoring 0"},
		{"not for a report from before", "mikrotik coa", first + "sleep 9; interim" + device + "id=a time=79 delay=10; asked; ignoring 0"},
		{"until the reason is gone", "mikrotik coa", "subscriber ann prepaid-volume 0.20;" + onFirst +
			"asked bras-1/a;" + report + "time=140; asked bras-1/a; ignoring 1; pays ann 9;" +
			report + "time=200; asked; ignoring 0; online ann 1"},
		{"one by staff", "mikrotik coa", onFirst + "end ann; asked bras-1/a;" + report + "time=140; asked bras-1/a; ignoring 1"},
		{"one beyond the session limit", "mikrotik coa",
			onFirst + "start user=ann mac=B id=b; asked bras-1/b; sleep 60; interim user=ann id=b time=60; asked bras-1/b; ignoring 1"},
	})
}

func TestWhoAuthenticatedPays(t *testing.T) {
	const mac = " mac=02:00:00:00:00:0a "
	const paid = "; sleep 9; stop id=a time=9 out=500MB user=bob" + mac + "; charged ann 1; charged bob 0"
	const login, start = "eap ann bob" + mac + ";", "start id=a user=bob" + mac
	playScripts(t, []script{
		{"the outer identity is another's login", "generic", login + start + "; online ann 1" + paid},
		{"who has just logged in too", "generic", "login user=bob mac=B;" + login + start + "; start id=b user=bob mac=B; online bob 1" + paid},
		{"the NAS strips the realm", "generic", "eap ann BOB@isp" + mac + ";" + start + paid},
		{"the Start is lost and the reservation has ended", "generic", login + "sleep 600; interim id=a time=600 user=bob" + mac + paid},
		{"cached keys at another access point", "generic", login + "sleep 7200; start at=2 id=a user=bob" + mac +
			"; stop at=2 id=a time=9 out=500MB user=bob; charged ann 1; charged bob 0"},
		{"no station", "generic", "eap ann bob; start id=a user=bob" + paid},
		{"a station only in the login", "generic", login + "start id=a user=bob" + paid},
		{"a roam", "generic", login + start + "; sleep 60; stop at=2 id=a time=60 out=500MB user=bob" + mac + "; charged ann 1; charged bob 0; online ann 0"},
		{"the owner of the name logs in from that device", "generic", login + "sleep 5; login user=bob" + mac +
			"; sleep 600; stop id=a time=600 out=500MB user=bob" + mac + "; charged bob 1; charged ann 0"},
		{"Class wins", "generic",
			login + "sleep 600; stop id=a time=9 out=500MB class=sub-bob/prepaid-volume@1 user=bob" + mac +
				"; charged bob 1; charged ann 0"},
		{"two behind one address", "generic", `eap ann anonymous mac=192.0.2.7[500]; eap bob anonymous mac=192.0.2.7[501]
			sleep 9; stop id=b time=9 out=1MB user=anonymous mac=192.0.2.7[501]; ` +
			`stop id=a time=9 out=500MB user=anonymous mac=192.0.2.7[500]; charged ann 1; charged bob 0.002`},
		{"anonymous on a flat rate", "generic", "subscriber ann flat 0; eap ann anonymous" + mac + "; start id=a user=anonymous" + mac + "; online ann 1"},
	})
}

func TestTheVendorsIntervalCounts(t *testing.T) {
	const online = "login" + device + "; start" + device + "id=a;"
	playScripts(t, []script{
		{"any other", "cisco coa", online + "interval 60 72; bound 1.025"},
		{"Junos", "juniper coa", online + "interval 600 600; bound 9.125; sleep 700; held ann 0.05; refused user=ann mac=B ppp=1" +
			"; sleep 800; login user=ann mac=B ppp=1"},
		{"Nokia", "nokia coa", online + "interval 300 300; bound 4.625; sleep 400; refused user=ann mac=B ppp=1"},
		{"time is granted until after the next reports", "juniper coa", "subscriber ann minutes 20;" + online + "limit 2920 2920"},
		{"a profile that is chosen for the NAS", "generic coa", "setting reply-nas bras-1 {\"profile\":\"juniper\"};" + online + "interval 600 600"},
		{"an edited profile", "generic coa", "setting radius-profile generic " +
			profileWith(`,"min_interim":200,"interim_step":90`) + ";" + online + "interval 270 270"},
		{"one without intervals has its vendor's", "juniper coa", "setting radius-profile juniper " + profileWith("") + ";" + online + "interval 600 600"},
		{"the bound does not fall", "juniper coa", "setting radius-profile juniper " +
			profileWith(`,"min_interim":60`) + ";" + online + "interval 60 72; bound 9.125"},
		{"Nokia's own counters", "nokia coa", online + "sleep 9; stop" + device +
			"id=a time=9 alc19=1MB alc20=1MB alc21=3MB alc21=2MB alc22=2MB alc117=1MB alc83=99MB; charged ann 0.02"},
		{"beside the standard ones", "nokia coa", online + "sleep 9; stop" + device + "id=a time=9 out=10MB alc21=10MB; charged ann 0.02"},
	})
}

func profileWith(fields string) string {
	return `{"accept":["Session-Timeout={time}","Acct-Interim-Interval={interim}"],"identify":["Acct-Session-Id"]` + fields + "}"
}

func TestAnAddressIsGivenOnce(t *testing.T) {
	const pool = `setting pool main {"ipv4":["10.0.0.1-10.0.0.99"],"delegated":"2001:db8::/54"};`
	const vpn, fixed = " user=ann mac=192.0.2.7", `setting reply-subscription sub-ann {"attributes":["Delegated-IPv6-Prefix=`
	playScripts(t, []script{
		{"two clients behind one address", "generic", pool + "login" + vpn +
			"; given 10.0.0.1; start id=a ip=10.0.0.1" + vpn + "; login" + vpn + "; given 10.0.0.2"},
		{"both before either starts", "generic", pool + "login" + vpn + "; given 10.0.0.1; login" + vpn + "; given 10.0.0.2"},
		{"the replaced one goes on for hours", "generic", pool + "login" + vpn + "; start id=a ip=10.0.0.1" + vpn +
			"; login" + vpn + "; start id=b ip=10.0.0.2" + vpn +
			"; sleep 3000; interim id=b time=3000" + vpn + "; interim id=a time=3000" + vpn + "; sleep 3000; login" + vpn + "; given 10.0.0.3"},
		{"after its Stop the address is its own again", "generic", pool + "login" + vpn + "; start id=a ip=10.0.0.1" +
			vpn + "; stop id=a time=1" + vpn + "; login" + vpn + "; given 10.0.0.1"},
		{"a device that redials keeps it", "generic", pool + "login" + device + "port=1; start id=a" + device +
			"port=1; login" + device + "port=2; given 10.0.0.1"},
		{"a fixed prefix wins", "generic",
			pool + fixed + `2001:db8:ffff:100::/56"]}; login user=ann; given 2001:db8:ffff:100::/56; login user=bob; given 2001:db8::/56`},
		{"a fixed prefix is taken out of the pool", "generic", fixed + `2001:db8::/55"]};` + pool + "login user=bob; given 2001:db8:0:200::/56"},
		{"a smaller one too", "generic", pool + fixed + `2001:db8:0:10::/60"]}; login user=bob; given 2001:db8:0:100::/56`},
		{"and from whoever has it", "generic coa",
			pool + "login user=bob; start user=bob id=a delegated=2001:db8::/56;" + fixed +
				`2001:db8::/56"]}; sleep 60; interim user=bob id=a time=60; asked bras-1/a`},
	})
}
