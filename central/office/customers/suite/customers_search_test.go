package suite_test

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	"meridian/central/core/access"
	"meridian/central/core/accounts/imports"
	"meridian/central/office/customers/records"
	"meridian/central/office/testkit"
)

func TestSearch(t *testing.T) {
	t.Parallel()
	c := testkit.Start(t)
	subscriber(c, "apetrova", "Anna Petrova", "north", object{"phone": "+44 7700 900123", "email": "Anna.P@example.com", "ip_address": "192.0.2.7"})
	subscriber(c, "apetrova2", "Anna-Maria O'Brien Müller", "south", object{"phone": "8 (916) 555-01-23"})
	subscriber(c, "fedor", "Ёлкин Фёдор Петрович", "north", object{"phone": "+7 495 790-01-23"})
	subscriber(c, "ahmad", "أَحْمَد عبدالله الحسن", "south", object{"phone": "٠٥٠١٢٣٤٥٦٧"})
	for i, name := range []string{"<script>alert(1)</script>", "=1+1", "' OR 1=1 %_"} {
		c.Post("/v1/customers", object{"id": fmt.Sprint("odd", i), "kind": "individual", "name": name}, nil)
	}
	c.Exec(`INSERT INTO network_sessions VALUES ('fedor', now(), 'north', 'bng', 's1', 'fedor', '', now(), 0, 0, 0, 0,
		'', '', '', 'aa:bb:cc:00:11:22', '', '', '')`)
	c.Exec(`INSERT INTO session_addresses VALUES ('2001:db8:1::/56', now(), 'ahmad', 'south', 'bng', 's2', now(), now())`)
	number := get(c.Client, "ahmad").Accounts[0].Number

	finds(t, c.Client, map[string]string{
		"anna": "apetrova apetrova2", "PETROVA anna": "apetrova", "pe an": "apetrova", "anna anna": "",
		"muller obrien ann": "apetrova2", "anna petrova maria": "",
		"елкин": "fedor", "федор ЁЛК": "fedor", "петрович ф": "fedor", "احمد": "ahmad", "عبد الله": "ahmad", "حسن أحمد": "ahmad",
		"+447700900123": "apetrova", "07700 900123": "apetrova", "0044 (0)7700-900-123": "apetrova", "+7 916 5550123": "apetrova2", "+966 50 123 4567": "ahmad",
		"0123": "apetrova apetrova2 fedor", "00123": "apetrova fedor", "0900123": "apetrova", "٤٥٦٧": "ahmad", "+33 1100 900123": "", "123": "",
		"anna.p@EXAMPLE.com": "apetrova", "apetrova": "apetrova", "APETR": "apetrova apetrova2", number: "ahmad",
		"192.0.2.7": "apetrova", "192.0.2.8": "", "2001:db8:1:2::9": "ahmad", "AABB.CC00.1122": "fedor",
		"<script>": "odd0", "=1+1": "odd1 odd2", "' OR 1=1": "odd2", "%": "", "!": "",
	})
	c.Post("/v1/customers/change", `{"customer":"apetrova","name":"Anna Smith"}`, nil)
	finds(t, c.Client, map[string]string{"smith": "apetrova", "petrova": ""})
	c.Refused(http.StatusBadRequest, http.MethodGet, "/v1/customers?q="+strings.Repeat("a", 201), nil)

	finds(t, c.User("north", access.Agent, "north").Client, map[string]string{
		"anna": "apetrova", "0123": "apetrova fedor", number: "", "ahmad": "", "2001:db8:1:2::9": "", "script": "",
	})
	analyst := c.User("analyst", access.Analyst)
	finds(t, analyst.Client, map[string]string{"anna": "", "0123": "", "anna.p@example.com": "", "apetr": "", "192.0.2.7": "", number: "ahmad"})
	for _, path := range []string{
		"customers?search=ann", "customers?sort=name", "subscriptions?login=fedor", "subscriptions?sort=login",
		"customers/fedor/personal", "customers/fedor/export",
	} {
		analyst.Refused(http.StatusForbidden, http.MethodGet, "/v1/"+path, nil)
	}
	for _, path := range []string{"customers", "customers/apetrova", "accounts", "subscriptions", "customers/apetrova/structure"} {
		body := analyst.Do(http.MethodGet, "/v1/"+path, "", nil).Body
		if !strings.Contains(body, `"id"`) ||
			slices.ContainsFunc([]string{"Anna", "•", `"login"`, "192.0.2"},
				func(s string) bool { return strings.Contains(body, s) }) {
			t.Errorf("an analyst gets %s: %s", path, body)
		}
	}
}

func TestSearchPagesThroughCommonNames(t *testing.T) {
	t.Parallel()
	c := testkit.Start(t)
	for _, table := range []string{"customers", "accounts", "subscriptions"} {
		c.Exec("ANALYZE " + table) // the planner knows only the empty tables, as in the minute after a first import
	}
	const batches = 3
	for batch := range batches {
		rows := make([]imports.Row, imports.MaxRows)
		for i := range rows {
			n := batch*len(rows) + i
			rows[i] = imports.Row{
				Name: fmt.Sprintf("Ivan Ivanov%03d Petrovich", n%300), Login: fmt.Sprint("u", n), Password: "secret",
				Offering: "metered", Region: "north",
			}
			if n%100 == 99 {
				rows[i].Name, rows[i].Region = fmt.Sprintf("Ivanov%03d Oleg", n%300), "south"
			}
		}
		c.Post("/v1/imports/subscribers", object{"rows": rows}, nil)
	}
	for query, want := range map[string]int{
		"q=ivanov00&limit=7": 40, "q=ivanov00&limit=7&sort=-name": 40, "q=ivanov+ol&limit=5": 12,
		"q=iv&region=south": 12, "q=pet+ivan+ivanov1&limit=150": 396, "q=ivanov+zz": 0,
	} {
		ids := strings.Fields(listed(c.Client, "/v1/customers?"+query))
		if slices.Sort(ids); len(ids) != want || len(slices.Compact(ids)) != want {
			t.Errorf("%s: %d customers, want %d different ones", query, len(ids), want)
		}
	}
	var first, last records.Page
	c.Get("/v1/customers?q=ivan&limit=500", &first)
	c.Get("/v1/customers?q=ivan&limit=500&after="+first.Next, &last)
	if first.Incomplete || !last.Incomplete || len(last.Items) != 500 || last.Next != "" {
		t.Errorf("the last page has %d customers, incomplete %v", len(last.Items), last.Incomplete)
	}
}
