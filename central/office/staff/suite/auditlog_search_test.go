package suite_test

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/office/staff/auditlog"
	"meridian/central/office/testkit"
	"meridian/internal/web"
)

var day = time.Date(2020, 3, 1, 0, 0, 0, 0, time.UTC)

// withRows adds entries a, b, c… to the log, one an hour from day on. Each has user, action, object, before, after.
func withRows(t *testing.T, c *testkit.World, rows ...[5]string) {
	t.Helper()
	var lines []access.Audit
	for i, r := range rows {
		lines = append(lines, access.Audit{ID: string(rune('a' + i)), At: day.Add(time.Duration(i) * time.Hour).UnixMicro(),
			Operator: r[0], From: "192.0.2.1", Action: r[1], Object: r[2], Before: []byte(r[3]), After: []byte(r[4])})
	}
	c.Tx(func(ctx context.Context, tx store.Tx) error { return c.Env.DB.Access(tx).AppendAudit(ctx, lines) })
}

// search returns the ids of the entries of 2020 that match, read in pages of two.
func search(c *testkit.World, filters ...string) (ids string) {
	for after := ""; ; {
		var page auditlog.Result
		c.Get(web.URL("/v1/audit/search", slices.Concat([]string{"limit", "2", "after", after, "until", "2021-01-01T00:00:00Z"}, filters)...), &page)
		for _, e := range page.Items {
			ids += e.ID
		}
		if after = page.Next; after == "" {
			return ids
		}
	}
}

func TestSearch(t *testing.T) {
	c := testkit.Shared(t)
	omar := c.User("omar", access.Agent)
	var long strings.Builder // does not compress into an index entry
	for i := range 2000 {
		fmt.Fprintf(&long, "%x,", i*2654435761)
	}
	withRows(t, c,
		[5]string{"anna", "POST /v1/customers", "customer/1", `null`, `{"name":"Иван Петров"}`},
		[5]string{"anna", "POST /v1/customers/change", "customer/1", `{"name":"Иван Петров"}`, `{"name":"\u003cscript\u003e"}`},
		[5]string{"omar", "POST /v1/customers", "customer/12", `null`, `{"name":"' OR 1=1 100%"}`},
		[5]string{"omar", "sign-in", "user/omar", `null`, `null`},
		[5]string{"admin", "POST /v1/users/omar/sign-in/link", "operator/" + omar.Principal.ID, `null`, `not JSON`},
		[5]string{"admin", "POST /v1/offerings", "offering/" + long.String(), `null`, `"` + long.String() + `needle"`},
	)
	for _, x := range []struct {
		want    string
		filters []string
	}{
		{"fedcba", nil},
		{"ba", []string{"user", "anna"}},
		{"ca", []string{"action", "POST /v1/customers"}},
		{"cba", []string{"action", "CUSTOMERS"}},
		{"d", []string{"action", "sign-in"}},
		{"e", []string{"action", "POST /v1/users/{login}/sign-in/link"}},
		{"ba", []string{"object", "customer/1"}},
		{"cba", []string{"object", "customer/"}},
		{"ed", []string{"object", "user/omar"}},
		{"ba", []string{"q", "иван петров"}},
		{"b", []string{"q", "<Script>"}},
		{"c", []string{"q", "' or 1=1"}},
		{"c", []string{"q", "%"}},
		{"", []string{"q", "_"}},
		{"f", []string{"q", "needle"}},
		{"cb", []string{"since", "2020-03-01T01:00:00Z", "until", "2020-03-01T03:00:00Z"}},
		{"c", []string{"user", "omar", "q", "name", "since", "2020-01-01T00:00:00Z"}},
	} {
		if got := search(c, x.filters...); got != x.want {
			t.Errorf("%q finds %q, want %q", x.filters, got, x.want)
		}
	}

	var listed auditlog.Result
	var whole auditlog.Entry
	c.Get("/v1/audit/search?q=needle", &listed)
	c.Get("/v1/audit/f", &whole)
	if !listed.Items[0].Truncated || string(listed.Items[0].After) != "null" || !strings.HasSuffix(string(whole.After), `needle"`) {
		t.Error("a large value is not left to the entry's own route")
	}
	c.Refused(404, http.MethodGet, "/v1/audit/none", nil)
	c.Refused(400, http.MethodGet, "/v1/audit/search?since=2021-01-01T00:00:00Z&until=2020-01-01T00:00:00Z", nil)
	c.Refused(400, http.MethodGet, "/v1/audit/search?after=x", nil)
	omar.Refused(403, http.MethodGet, "/v1/audit/search", nil)

	// A reader who may not see the values can neither get them nor search in them.
	omar.Principal.Permissions = []access.Permission{access.AuditRead}
	if text := c.Page(omar, "/console/audit?user=anna").Text(); !strings.Contains(text, "customer/1") || strings.Contains(text, "Иван") {
		t.Errorf("got %s", text)
	}
	if text := c.Page(omar, web.URL("/console/audit", "q", "Иван")).Text(); !strings.Contains(text, "Nothing matches") {
		t.Errorf("got %s", text)
	}
}

func TestLongSearchPausesAndContinues(t *testing.T) {
	c := testkit.Start(t)
	c.Exec(`INSERT INTO audit_log (id, at_us, operator, origin, action, object, before, after, chain_seq)
		SELECT i::TEXT || ' ', i, 'anna', '', 'x', '', 'null', CASE WHEN i IN (1, 25, 26, 27) THEN '"needle"' ELSE 'null' END, 1
		FROM generate_series(1, 50026) AS s (i)`) // the first request stops at 27
	if got := search(c, "q", "needle"); got != "27 26 25 1 " {
		t.Errorf("found %q", got)
	}
	if text := c.Page(c.User("eva", access.Security), "/console/audit?q=needle&user=anna").Text(); !strings.Contains(text, "The next page searches further") {
		t.Errorf("the page hides that the search paused: %s", text)
	}
}

//meridian:deep
//meridian:norace
func TestAuditLogPages(t *testing.T) {
	c := testkit.Start(t)
	anna := c.Subscriber("Анна Петрова", "anna", "north", "30.00")
	c.Post("/v1/deposits", map[string]string{"account": anna.Account, "amount": "29.90", "currency": "EUR", "method": "desk"}, nil)
	withRows(t, c, [5]string{"=1+1", "sign-in failed", "user/admin", `null`, `{"reason":"wrong password"}`},
		[5]string{"omar", "POST /v1/customers/change", "customer/" + anna.Customer,
			`{"kind":"individual","name":"Анна Петрова"}`, `{"kind":"individual","name":"<script>alert(1)</script>"}`})

	b := c.Browser(access.Security)
	b.Open("/console/")
	b.Click("Reports")
	b.Click("Audit log")
	b.See("Sign-in failed", "reason: wrong password", "29.90")
	b.Check("audit")
	if csv := b.Download("CSV"); !strings.Contains(csv, "'=1+1") || !strings.Contains(csv, "Анна Петрова → <script>") {
		t.Errorf("the export is %s", csv)
	}
	b.Fill("Action", "Sign-in failed")
	b.Fill("Until", "2020-03-01T00:01")
	b.Click("Apply")
	b.See("wrong password")
	b.NotSee("29.90")
	b.Open("/console/audit?q=alert&object=customer/" + anna.Customer)
	b.Open(b.Eval(`document.querySelector("tbody a").getAttribute("href")`))
	b.See("Анна Петрова <script>alert(1)</script> Changed")
	b.Check("audit-entry")
	b.Open("/console/audit?since=yesterday")
	b.See("Enter a valid date")
}
