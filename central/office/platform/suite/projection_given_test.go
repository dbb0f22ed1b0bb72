package suite_test

import (
	"slices"
	"testing"

	"meridian/central/office/network/cgnat"
	"meridian/central/office/testkit"
	"meridian/internal/pure/journal"
)

func TestLookupCorrectsClocksAndFindsGivenNetworks(t *testing.T) {
	c := testkit.Start(t)
	anna, boris := c.Subscriber("Anna", "anna", "north", "50.00"), c.Subscriber("Boris", "boris", "north", "50.00")
	session := func(s testkit.Subscriber, ip, from, to string, m journal.Remarks) []journal.Entry {
		l := line{Subscriber: s, id: ip + from, ip: ip, ipv6: m.Append("", 0), start: march("10 " + from)}
		return l.record(march("10 "+to), 1000, 1)
	}
	off := func(least, most int64) journal.Remarks {
		return journal.Remarks{Clock: journal.Clock{Least: least, Most: most}}
	}
	c.Ledger("north").Ingest(slices.Concat(
		session(anna, "10.0.0.1", "10:04", "11:04", off(240, 240)), session(boris, "10.0.0.1", "11:06", "12:04", off(240, 240)),
		session(anna, "10.0.0.2", "09:56", "10:56", off(-240, -240)),
		session(anna, "10.0.0.3", "10:00", "11:04", off(0, 240)),
		session(anna, "10.0.0.4", "09:56", "10:56", journal.Remarks{Clock: journal.Clock{Least: -240, Unknown: true}}),
		session(boris, "10.0.0.5", "10:00", "11:00", journal.Remarks{Given: []string{"2001:db8:100::/56"}, Routes: "203.0.113.32/29"}),
		[]journal.Entry{testkit.Watermark(march("20 00:00"))})...)
	c.Ledger("south").Ingest(testkit.Watermark(march("20 00:00")))
	c.Post("/v1/radius/attributes", map[string]any{"subscription": anna.Subscription,
		"attributes": []string{`Framed-Route += "198.51.100.0/24"`}}, nil)
	c.Exec(`UPDATE region_settings SET version = $1 WHERE kind = 'reply-subscription'`, march("10 10:00").UnixMilli())
	caughtUp(t, c)

	for _, tc := range []struct {
		name, ip, at, want string
		doubt              cgnat.Doubt
	}{
		{"fast: before the NAS's start", "10.0.0.1", "10:01", "north anna confirmed", ""},
		{"fast: between two holders", "10.0.0.1", "11:01", "", ""},
		{"fast: the next holder", "10.0.0.1", "11:03", "north boris confirmed", ""},
		{"slow: before the true start", "10.0.0.2", "09:58", "", ""},
		{"slow: after the NAS's end", "10.0.0.2", "10:58", "north anna confirmed", ""},
		{"set during the session", "10.0.0.3", "10:30", "north anna confirmed", ""},
		{"set during the session: near its end", "10.0.0.3", "11:02", "north anna probable", cgnat.ClockUnknown},
		{"not measured", "10.0.0.4", "10:30", "north anna probable", cgnat.ClockUnknown},
		{"not measured: after the NAS's end", "10.0.0.4", "10:58", "north anna probable", cgnat.ClockUnknown},
		{"a prefix that only the Accept had", "2001:db8:100::5", "10:30", "north boris confirmed", ""},
		{"a reported route", "203.0.113.34", "10:30", "north boris confirmed", ""},
		{"that route after the session", "203.0.113.34", "11:30", "", ""},
		{"a fixed route without a session", "198.51.100.9", "12:00", "north anna assigned", ""},
		{"that route before the attributes changed", "198.51.100.9", "09:00", "", cgnat.GivenLater},
	} {
		got, out := lookUp(c.Client, tc.ip, march("10 "+tc.at))
		doubt := append(out.Doubts, "")[0]
		if got != tc.want || doubt != tc.doubt || out.Complete != (tc.doubt != cgnat.GivenLater) {
			t.Errorf("%s: %q, doubts %v, complete %v; want %q, %q", tc.name, got, out.Doubts, out.Complete, tc.want, tc.doubt)
		}
	}

	c.Post("/v1/radius-access/north/proxy-routes", map[string]any{"name": "old", "unknown": true,
		"servers": []map[string]string{{"auth": "127.0.9.9:1812", "secret": "a-shared-secret"}}}, nil)
	if _, out := lookUp(c.Client, "10.0.0.1", march("10 11:01")); out.Complete || !slices.Contains(out.Doubts, cgnat.Proxied) {
		t.Errorf("nobody, beside a home server: doubts %v, complete %v", out.Doubts, out.Complete)
	}
	if got, out := lookUp(c.Client, "10.0.0.1", march("10 10:01")); got != "north anna confirmed" || !out.Complete {
		t.Errorf("a holder, beside a home server: %q, complete %v", got, out.Complete)
	}
}
