package suite_test

import (
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"meridian/central/core/access"
	"meridian/central/office/network/iplookup"
	"meridian/central/office/testkit"
	"meridian/internal/pure/journal"
)

// natEvent is an event of the ports 2048 to 2559 on 10 March.
func natEvent(clock string, op journal.BlockOp, private, public, session string) journal.BlockEvent {
	return journal.BlockEvent{At: march("10 " + clock).Unix(), Op: op, Private: private, Public: public, First: 2048, Last: 2559, SessionID: session}
}

// natSpan is what a collector heard between two times of 10 March. Without times, the events came by RADIUS.
func natSpan(nas, from, to string, unbroken bool, events ...journal.BlockEvent) journal.Entry {
	p := journal.PortBlocks{NAS: nas, Events: events, Unbroken: unbroken}
	if from != "" {
		p.From, p.To = march("10 "+from).Unix(), march("10 "+to).Unix()
	}
	e := p.Entry()
	e.At = march("10 20:00").UnixMicro()
	return e
}

// natHistory has a public address of its own for each case. North is complete until 20 March, and south is behind.
func natHistory(t *testing.T) (*testkit.World, map[string]testkit.Subscriber) {
	t.Helper()
	c, people := testkit.Start(t), map[string]testkit.Subscriber{}
	for _, login := range strings.Fields("anna boris clara dina emil fred") {
		people[login] = c.Subscriber(strings.ToUpper(login[:1])+login[1:], login, "north", "50.00")
	}
	people["layla"] = c.Subscriber("ليلى حداد", "layla", "south", "50.00")
	session := func(login, nas, ip, from, to string) []journal.Entry {
		entries := (&line{Subscriber: people[login], id: login, ip: ip, start: march("10 " + from)}).record(march("10 "+to), 1000, 1)
		entries[0].Session.NAS, entries[1].Session.NAS = nas, nas
		return entries
	}
	const allocated, released, held, anna, boris = journal.BlockAllocated, journal.BlockReleased, journal.BlockHeld, "100.64.0.7", "100.64.0.8"
	whole := func(nas, private, public string) journal.Entry {
		return natSpan(nas, "09:00", "15:00", true, natEvent("10:00", allocated, private, public, ""), natEvent("10:30", released, private, public, ""))
	}
	other := natEvent("10:00", allocated, boris, "203.0.113.5", "")
	other.First, other.Last = 4096, 4607
	c.Ledger("north").Ingest(slices.Concat(
		session("anna", "bng-1", anna, "09:00", "14:00"), session("boris", "bng-1", boris, "09:00", "14:00"),
		session("clara", "bng-1", "100.64.1.1", "09:00", "10:20"), session("dina", "bng-2", "100.64.1.1", "09:00", "14:00"),
		[]journal.Entry{
			whole("cgn", anna, "203.0.113.5"), whole("cgn", anna, "203.0.113.5"), natSpan("cgn", "15:00", "15:01", true, other),
			natSpan("cgn", "15:01", "15:02", true, natEvent("10:00", allocated, anna, "203.0.113.6", ""),
				natEvent("11:00", allocated, boris, "203.0.113.6", "")),
			natSpan("lossy", "09:59", "10:00", true, natEvent("10:00", allocated, anna, "203.0.113.7", "")), natSpan("lossy", "10:00", "10:10", false),
			natSpan("lossy", "10:10", "10:30", true, natEvent("10:30", released, anna, "203.0.113.7", "")), natSpan("lossy", "10:40", "12:00", true),
			natSpan("silent", "09:59", "10:00", true, natEvent("10:00", allocated, anna, "203.0.113.8", "")), natSpan("silent", "10:00", "10:20", true),
			whole("cgn", "100.64.1.1", "203.0.113.9"), whole("bng-1", "100.64.1.1", "203.0.113.10"), whole("cgn", "100.64.2.2", "203.0.113.11"),
			natSpan("bng-2", "", "", false, natEvent("09:00", allocated, "100.64.1.1", "203.0.113.12", "dina"),
				natEvent("11:00", held, "100.64.1.1", "203.0.113.12", "dina")),
			testkit.Watermark(march("20 00:00")),
		})...)
	c.Ledger("south").
		Ingest(append(session("layla", "bng-9", anna, "09:00", "14:00"), whole("cgn-9", anna, "203.0.113.20"),
			testkit.Watermark(march("10 09:00")))...)

	// The fixed address 100.64.2.2 was Emil's until 10:20, and is Fred's since.
	for _, change := range [][3]string{{"emil", "100.64.2.2", "01 00:00"}, {"emil", "", "10 10:20"}, {"fred", "100.64.2.2", "10 10:20"}} {
		c.Post("/v1/subscriptions/address", map[string]string{"subscription": people[change[0]].Subscription, "address": change[1]}, nil)
		c.Exec(`UPDATE events SET at = $1 WHERE at > $2 AND id LIKE '%address%'`, march(change[2]), march("20 00:00"))
	}
	c.Exec(`UPDATE former_addresses SET until_at = $1`, march("10 10:20"))
	c.Exec(`UPDATE subscriptions SET created_at = $1`, march("01 00:00").UnixMicro())
	c.Post("/v1/nat-rules", map[string]any{
		"region": "north", "name": "cgn-1", "private": "100.64.0.0/25", "public": "198.51.100.1", "ports": 504,
		"from": march("10 10:00"),
	}, nil)
	caughtUp(t, c)
	return c, people
}

func lookUpPort(c *testkit.Client, address string, when time.Time) string {
	query := url.Values{"at": {when.Format(time.RFC3339)}}
	ip, port, _ := strings.Cut(address, ":")
	if query.Set("ip", ip); port != "" {
		query.Set("port", port)
	}
	var out iplookup.Lookup
	c.Get("/v1/ip-lookup?"+query.Encode(), &out)
	var parts []string
	for _, h := range out.Holders {
		parts = append(parts, h.Login+" "+string(h.Match))
	}
	for _, u := range out.Unmatched {
		parts = append(parts, u.Private)
	}
	for i, d := range out.Doubts {
		if out.Why[i] != "" {
			parts = append(parts, string(d))
		}
	}
	if !out.Complete {
		parts = append(parts, "incomplete")
	}
	return strings.Join(parts, ", ")
}

//meridian:deep
//meridian:norace
func TestWhoWasBehindTheNAT(t *testing.T) {
	t.Parallel()
	c, people := natHistory(t)
	north := c.User("nora", access.Security, "north").Client
	check := func(address, at, want string) {
		t.Helper()
		want = strings.TrimPrefix(strings.TrimSuffix(want, ", incomplete")+", incomplete", ", ") // south is not searched
		if got := lookUpPort(north, address, march("10 "+at)); got != want {
			t.Errorf("%s at %s: %q, want %q", address, at, got, want)
		}
	}
	for _, tc := range [][3]string{
		{"203.0.113.5:2559", "10:15", "anna confirmed"},
		{"203.0.113.5:2560", "10:15", ""},
		{"203.0.113.5:2559", "10:31", ""},
		{"203.0.113.5:2559", "10:30", "anna probable, near_boundary"},
		{"203.0.113.5", "10:15", "anna ambiguous, boris ambiguous, no_port"},
		{"203.0.113.6:2559", "10:45", "anna probable, release_lost"},
		{"203.0.113.7:2559", "10:15", "anna probable, records_lost, incomplete"},
		{"203.0.113.7:2559", "11:00", "records_lost, incomplete"},
		{"203.0.113.8:2559", "10:15", "anna confirmed"},
		{"203.0.113.8:2559", "10:25", "anna probable, not_reported_since, incomplete"},
		{"203.0.113.9:2559", "10:15", "clara probable, dina probable, several_holders"},
		{"203.0.113.10:2559", "10:15", "clara confirmed"},
		{"203.0.113.10:2559", "10:20", "clara probable, dina probable, several_holders, near_boundary"},
		{"203.0.113.10:2559", "10:25", "dina probable, other_session"},
		{"203.0.113.11:2559", "10:15", "emil assigned"},
		{"203.0.113.11:2559", "10:20", "fred probable, emil probable, several_holders, near_boundary"},
		{"203.0.113.11:2559", "10:25", "fred assigned"},
		{"203.0.113.12:2559", "10:15", "dina confirmed"},
		{"203.0.113.12:2559", "13:00", "dina probable, release_lost"},
		{"203.0.113.12:2559", "14:01", ""},
		{"203.0.113.20:2559", "10:15", ""},
		{"198.51.100.1:4552", "10:15", "anna confirmed"},
		{"198.51.100.1:5055", "10:15", "anna confirmed"},
		{"198.51.100.1:5056", "10:15", "boris confirmed"},
		{"198.51.100.1:4551", "10:15", "100.64.0.6"},
		{"198.51.100.1:1023", "10:15", ""},
		{"198.51.100.1:4552", "09:59", ""},
		{"198.51.100.1:4552", "10:00", "anna probable, near_boundary"},
		{"198.51.100.1", "10:15", "anna ambiguous, boris ambiguous, no_port"},
		{"100.64.0.7:443", "10:15", "anna confirmed"},
		{"100.64.2.2", "10:15", "emil assigned"},
	} {
		check(tc[0], tc[1], tc[2])
	}
	if got := lookUpPort(c.Client, "203.0.113.20:2559", march("10 10:15")); got != "layla probable, region_incomplete, incomplete" {
		t.Errorf("in a region that is behind: %q", got)
	}
	c.Settle("south", testkit.Watermark(march("20 00:00")))
	caughtUp(t, c)
	for _, tc := range [][3]string{
		{"203.0.113.5:2559", "10:15", "anna confirmed"},
		{"203.0.113.5:2560", "10:15", ""},
		{"203.0.113.7:2559", "11:00", "records_lost, incomplete"},
		{"203.0.113.8:2559", "10:25", "anna probable, not_reported_since, incomplete"},
	} {
		if got := lookUpPort(c.Client, tc[0], march("10 "+tc[1])); got != tc[2] {
			t.Errorf("in all regions, %s at %s: %q, want %q", tc[0], tc[1], got, tc[2])
		}
	}
	if n := c.Number(`SELECT count(*) FROM audit_log WHERE operator = 'nora' AND object = 'ip/203.0.113.5' AND after LIKE '%"port":2560%'`); n != 1 {
		t.Errorf("%d audit rows have the port, want 1", n)
	}
	for _, port := range []string{"0", "65536", "http"} {
		if got := c.Refused(http.StatusBadRequest, http.MethodGet, "/v1/ip-lookup?ip=203.0.113.5&port="+port, nil); got.Field != "port" {
			t.Errorf("port %s: %+v", port, got)
		}
	}

	changeNATRules(t, c)
	check("198.51.100.1:4552", "10:15", "anna confirmed")
	check("198.51.100.1:1600", "13:00", "dina confirmed")
	c.Post("/v1/nat-rules/remove", map[string]string{"region": "north", "name": "cgn-1"}, nil)
	check("198.51.100.1:4552", "10:15", "records_lost") // it may now be an address of the exporter lossy
	if n := c.Number(`SELECT count(*) FROM audit_log WHERE object = 'nat-rule/north/cgn-1' AND before LIKE '%100.64.0.0/25%'`); n != 2 {
		t.Errorf("%d audit rows have the rule before its end and its removal, want 2", n)
	}

	export := func(login string) string {
		return c.Do(http.MethodGet, "/v1/customers/"+people[login].Customer+"/export", "", nil).Body
	}
	if got := export("dina"); !strings.Contains(got, "203.0.113.12") || strings.Contains(got, "203.0.113.9") ||
		!strings.Contains(export("emil"), "100.64.2.2") {
		t.Errorf("the exports lack an address, or have a block that may be another's: %s", got)
	}
	c.Post("/v1/subscriptions/address", map[string]string{"subscription": people["fred"].Subscription, "address": "100.64.2.3"}, nil)
	c.Exec(`UPDATE subscriptions SET terminated = TRUE WHERE id = $1`, people["fred"].Subscription)
	check("100.64.2.2", "10:25", "fred assigned")
	c.Post("/v1/customers/"+people["fred"].Customer+"/erase", nil, nil)
	check("100.64.2.2", "10:25", "")

	cfg := c.Config
	cfg.Housekeeping.Sessions = time.Since(march("11 00:00"))
	testkit.Serve(t, cfg)
	testkit.Eventually(t, "port blocks and former addresses expire", func() bool {
		return c.Number(`SELECT (SELECT count(*) FROM nat_events) + (SELECT count(*) FROM nat_spans) + (SELECT count(*) FROM former_addresses)`) == 0
	})
}

// changeNATRules ends the rule cgn-1 at noon, and gives its public address to the addresses of one NAS.
func changeNATRules(t *testing.T, c *testkit.World) {
	t.Helper()
	c.Post("/v1/nas", map[string]string{"id": "bng-2", "region": "north", "address": "192.0.2.2", "vendor": "generic", "secret": "a-long-shared-secret"}, nil)
	for _, tc := range []struct {
		status        int
		field, change string
	}{
		{http.StatusConflict, "public", `"region":"south"`},
		{http.StatusConflict, "name", `"name":"cgn-1"`},
		{http.StatusBadRequest, "private", `"private":"100.64.0.7/25"`},
		{http.StatusBadRequest, "public", `"private":"100.64.0.0/24"`},
		{http.StatusBadRequest, "ports", `"ports":65000`},
		{http.StatusBadRequest, "shared_by", `"shared_by":129`},
		{http.StatusBadRequest, "nas", `"nas":"bng-7"`},
		{http.StatusBadRequest, "until", `"until":"2001-01-01T00:00:00Z"`},
	} {
		fields := []string{tc.change}
		for _, field := range []string{`"region":"north"`, `"name":"next"`, `"private":"100.64.1.0/25"`, `"public":"198.51.100.1"`, `"ports":504`} {
			if key, _, _ := strings.Cut(field, ":"); !strings.HasPrefix(tc.change, key) {
				fields = append(fields, field)
			}
		}
		if got := c.Refused(tc.status, http.MethodPost, "/v1/nat-rules", fmt.Sprintf("{%s}", strings.Join(fields, ","))); got.Field != tc.field {
			t.Errorf("%s: %+v", tc.change, got)
		}
	}
	noc := c.User("nick", access.NOC, "north")
	c.SubmitPage(noc, "/console/nat-rules/end?region=north&name=cgn-1", "until", "2026-03-10T12:00")
	c.SubmitPage(noc, "/console/nat-rules/add", "region", "north", "name", "next", "nas", "bng-2", "private", "100.64.1.0/25", "public", "198.51.100.1",
		"ports", "504", "from", "2026-03-10T12:00")
	if text := c.Page(noc, "/console/nat-rules").Text(); !strings.Contains(text, "100.64.1.0/25") {
		t.Errorf("the list lacks the new rule: %s", text)
	}
	if got := c.User("sami", access.NOC, "south").Do(http.MethodGet, "/v1/nat-rules", "", nil).Body; strings.Contains(got, "north") {
		t.Errorf("a user of south sees %s", got)
	}
}

//meridian:deep
//meridian:norace
func TestNATPages(t *testing.T) {
	c, _ := natHistory(t)
	b := c.Browser(access.Admin)
	b.Open("/console/nat-rules")
	b.Check("nat-rules")
	b.Click("Add a rule")
	b.Check("nat-rule-add")
	b.Open("/console/ip-lookup?ip=203.0.113.6&port=2559&at=2026-03-10+10:45")
	b.Click("Look up")
	b.See("Anna", "Probable", "2048–2559", "gave up this port is missing")
	b.Axe()
	b.Screenshot("nat-lookup")

	b.Language("ar")
	b.Open("/console/ip-lookup?ip=198.51.100.1&at=2026-03-10+10:15")
	b.Click("بحث")
	b.See("Anna", "Boris", "غير محدَّد", "اطلب منفذ المصدر")
	b.Axe()
	b.Screenshot("nat-lookup-ar")
}

func TestTheLookupIsNotFinalOnPartialEvidence(t *testing.T) {
	t.Parallel()
	c := testkit.Start(t)
	anna := c.Subscriber("Anna", "anna", "north", "50.00")
	const private, lostService = "100.64.0.7", 3
	session := line{Subscriber: anna, id: "s", ip: private, start: march("10 09:00")}
	entries := session.record(march("10 14:00"), 1000, lostService)
	for _, public := range []string{"203.0.113.1", "203.0.113.2"} {
		entries = append(entries, natSpan("cgn", "09:00", "15:00", true,
			natEvent("10:00", journal.BlockAllocated, private, public, ""),
			natEvent("10:30", journal.BlockReleased, private, public, "")))
	}
	for i, op := range []journal.BlockOp{journal.MarkUnread, journal.MarkTranslated, journal.MarkTranslated} {
		mark := journal.BlockEvent{At: march("10 09:30").Unix(), Op: op, Public: fmt.Sprint("203.0.113.", i+1)}
		entries = append(entries, natSpan("cgn", "", "", false, mark))
	}
	entries = append(entries, natSpan("cgn", "15:00", "15:10", false), testkit.Watermark(march("20 00:00")))
	c.Ledger("north").Ingest(entries...)
	c.Ledger("south").Ingest(testkit.Watermark(march("20 00:00")))
	caughtUp(t, c)
	for _, tc := range [][3]string{
		{"203.0.113.1:2559", "10 10:15", "anna probable, records_not_read, incomplete"},
		{"203.0.113.2:2559", "10 10:15", "anna confirmed"},
		{"203.0.113.3:2559", "10 10:15", "records_not_read, incomplete"},
		{"203.0.113.4:2559", "10 10:15", ""},
		{"203.0.113.4:2559", "10 15:30", "records_lost, incomplete"},
		{"203.0.113.3:2559", "12 10:15", ""},
		{private, "10 14:05", "session_end_lost, incomplete"},
		{private, "10 15:30", ""},
	} {
		c.Equal(tc[0]+" at "+tc[1], lookUpPort(c.Client, tc[0], march(tc[1])), tc[2])
	}
}
