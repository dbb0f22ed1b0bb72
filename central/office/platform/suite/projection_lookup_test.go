package suite_test

import (
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"meridian/central/core/access"
	"meridian/central/office/network/iplookup"
	"meridian/central/office/testkit"
)

// addressHistory is a centre whose regions are complete until 20 March.
func addressHistory(t *testing.T) *testkit.World {
	t.Helper()
	c := testkit.Start(t)
	anna, boris := c.Subscriber("Anna <script>", "anna", "north", "50.00"), c.Subscriber("Борис Орлов", "boris", "north", "50.00")
	layla := c.Subscriber("ليلى حداد", "layla", "south", "50.00")
	c.Post("/v1/subscriptions/address", map[string]string{"subscription": boris.Subscription, "address": "192.0.2.17"}, nil)
	c.Exec(`UPDATE subscriptions SET created_at = $1`, march("01 00:00").UnixMicro())
	c.Exec(`UPDATE events SET at = $1 WHERE id LIKE '%address%'`, march("01 00:00"))

	moving := &line{Subscriber: anna, id: "a1", ip: "10.0.0.7", ipv6: "2001:db8:1::2 2001:db8:1::/64 2001:db8:100::/56", start: march("10 10:00")}
	entries := moving.record(march("10 11:00"), 1000, 0)
	moving.ip = "10.0.0.8"
	c.Ledger("north").Ingest(slices.Concat(entries, moving.record(march("10 12:00"), 1000, 1),
		(&line{Subscriber: boris, id: "b1", ip: "10.0.0.7", start: march("10 11:30")}).record(march("10 14:00"), 1000, 1),
		(&line{Subscriber: anna, id: "a2", ip: "10.0.0.9", start: march("20 10:00")}).record(march("20 11:00"), 1000, 0),
		append(entries[:0:0], testkit.Watermark(march("20 00:00"))))...)
	c.Ledger("south").Ingest(append(
		(&line{Subscriber: layla, id: "l1", ip: "10.0.0.7", start: march("10 09:00")}).
			record(march("10 10:45"), 1000, 1), testkit.Watermark(march("25 00:00")))...)
	caughtUp(t, c)
	return c
}

func lookUp(c *testkit.Client, ip string, when time.Time) (summary string, out iplookup.Lookup) {
	c.Get("/v1/ip-lookup?"+url.Values{"ip": {ip}, "at": {when.Format(time.RFC3339)}, "reason": {"case 4711"}}.Encode(), &out)
	var parts []string
	for _, h := range out.Holders {
		parts = append(parts, h.Region+" "+h.Login+" "+string(h.Match))
	}
	return strings.Join(parts, ", "), out
}

func TestWhoHadThisAddress(t *testing.T) {
	c := addressHistory(t)
	for _, tc := range []struct{ ip, at, want string }{
		{"10.0.0.7", "10 10:30", "north anna confirmed, south layla confirmed"},
		{"::ffff:10.0.0.7", "10 11:00", "north anna confirmed"},
		{"10.0.0.7", "10 11:15", "north anna probable"}, // as below level 9, her record does not say when she changed
		{"10.0.0.7", "10 12:15", "north boris confirmed"},
		{"10.0.0.7", "10 14:01", ""},
		{"10.0.0.8", "10 10:30", ""},
		{"10.0.0.8", "10 11:45", "north anna probable"},
		{"10.0.0.8", "10 12:00", "north anna confirmed"},
		{"2001:DB8:1:0::2", "10 11:45", "north anna confirmed"},
		{"2001:db8:100:ff:1:2:3:4", "10 10:00", "north anna confirmed"},
		{"2001:db8:100:100::1", "10 10:30", ""},
		{"192.0.2.17", "10 10:30", "north boris assigned"},
	} {
		if got, out := lookUp(c.Client, tc.ip, march(tc.at)); got != tc.want || !out.Complete {
			t.Errorf("%s at %s: %q, complete %v; want %q", tc.ip, tc.at, got, out.Complete, tc.want)
		}
	}

	// North is offline, and its watermark is before the time.
	got, out := lookUp(c.Client, "10.0.0.9", march("20 11:30"))
	if north := out.Regions[0]; got != "north anna probable" || out.Complete || north.Complete ||
		!north.CompleteUntil.Equal(march("20 00:00")) || !out.Regions[1].Complete {
		t.Errorf("%q, %+v", got, out)
	}
	if got, out := lookUp(c.User("sara", access.Security, "south").Client, "10.0.0.7",
		march("10 10:30")); got != "south layla confirmed" || len(out.Regions) != 1 {
		t.Errorf("a user of south gets %q, %+v", got, out.Regions)
	}
	if got, out := lookUp(c.User("sam", access.Security, "south").Client, "10.0.0.8", march("10 11:45")); got != "" || out.Complete || out.NotSearched != 1 {
		t.Errorf("for an address of north, a user of south gets %q, %+v", got, out)
	}
	if n := c.Number(`SELECT count(*) FROM audit_log WHERE operator = 'sara' AND object = 'ip/10.0.0.7' AND after LIKE '%case 4711%'`); n != 1 {
		t.Errorf("%d audit rows, want 1", n)
	}
	c.Exec(`INSERT INTO epochs (region, epoch, prev_hash, seq, hash, raft_term, started_at)
		SELECT region, 2, hash, 0, hash, 0, $1::INT8 FROM epochs WHERE region = 'south'`, march("26 00:00").UnixMicro())
	c.Exec(`INSERT INTO projection_cursors (region, epoch, seq, watermark) VALUES ('south', 2, 0, $1)`, march("28 00:00").Unix())
	south := c.User("samir", access.Security, "south").Client
	for when, lost := range map[string]bool{"24 23:00": false, "25 12:00": true, "27 00:00": false} {
		if _, out := lookUp(south, "10.0.0.7", march(when)); out.Regions[0].Lost != lost || out.Regions[0].Complete == lost {
			t.Errorf("around a restore, at %s: %+v", when, out)
		}
	}
	for query, field := range map[string]string{"": "ip", "ip=10.0.0.7:443": "ip", "ip=%27+OR+1%3D1": "ip", "ip=10.0.0.7&at=2999-01-01T00:00:00Z": "at"} {
		if got := c.Refused(http.StatusBadRequest, http.MethodGet, "/v1/ip-lookup?"+query, nil); got.Field != field {
			t.Errorf("%s: %+v", query, got)
		}
	}
}

//meridian:deep
//meridian:norace
func TestLookupPage(t *testing.T) {
	c := addressHistory(t)
	b := c.Browser(access.Security)
	b.Open("/console/ip-lookup")
	b.Fill("IP address", "10.0.0.7")
	b.Fill("Date and time", "last night")
	b.Click("Look up")
	b.See("Enter a date and a time")
	b.Fill("Date and time", "2026-03-10 13:30 +03:00")
	b.Click("Look up")
	b.See("Anna <script>", "ليلى حداد", "Confirmed", "10:00:00")
	b.NotSee("Борис", "incomplete")
	b.Axe()
	b.Screenshot("ip-lookup")

	b.Language("ar")
	b.Fill("عنوان IP", "10.0.0.9")
	b.Fill("التاريخ والوقت", "2026-03-20 11:30")
	b.Click("بحث")
	b.See("Anna <script>", "مرجَّح", "غير مكتملة")
	b.Axe()
	b.Screenshot("ip-lookup-ar")
}
