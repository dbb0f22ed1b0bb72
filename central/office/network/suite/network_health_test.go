package suite_test

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"meridian/central/core/access"
	"meridian/central/office/testkit"
)

func TestTheListOfNASHasTheirFigures(t *testing.T) {
	w, _ := startWithAccessPoints(t)
	w.Exec(`INSERT INTO region_contacts (region, heard_at, node, backlog) VALUES ('north', '2200-01-01', 'n1', 0)`)
	for _, figures := range []string{
		`"nodes":3,"logins":10,"refused":1`,
		`"nodes":2,"logins":500,"refused":400`, // another set of nodes
		`"nodes":2,"logins":530,"refused":409,"sessions":800,"silent":true`,
	} {
		done := make(chan int, 1)
		go func() { done <- len(w.Do("GET", "/v1/nas/aps/health", "", nil).Body) }()
		w.Await("the region is asked", func() bool {
			w.Exec(`UPDATE region_queries SET answer = $1 WHERE answer IS NULL`, []byte(`[{"id":"aps",`+figures+`}]`))
			return len(done) > 0
		})
	}
	w.Exec(`INSERT INTO nas_samples (nas, slot, sessions, logins, refused)
		SELECT 'aps', max(slot) - INTERVAL '168 hours', 950, 70, 70 FROM nas_samples`)
	w.Exec(`UPDATE region_contacts SET heard_at = '2020-01-01'`)
	noc := w.User("noc", access.NOC, "north")
	for _, page := range []string{"/console/regions/north", "/console/nas/aps"} {
		w.Contains(w.Page(noc, page).Text(), "Silent", "800", "Last week: 950", "25%", "10 of 40", "These figures were taken")
	}

	const route, token = "/v1/nas/aps/address-list", "twenty-characters-long"
	noc.Refused(400, "POST", route, `{"token":"short"}`)
	noc.Refused(400, "POST", route, `{"token":"`+token+`","block_unknown":true,"networks":["0.0.0.0/0"]}`)
	noc.Post(route, `{"token":"`+token+`"}`, nil)
	w.Contains(w.Page(noc, "/console/regions/north").Text(), "List fetched")
	w.Lacks(w.Do("GET", "/v1/audit", "", nil).Body+w.Text(`SELECT value FROM region_settings WHERE kind = 'address-list'`), token)
}

func TestARegionThatAnotherServerHearsIsNotRebuilt(t *testing.T) {
	c := testkit.Start(t)
	c.Ledger("north").Ingest(testkit.Watermark(c.Now()))
	heard := c.Env.Core.Regions.Wall().Add(time.Second)
	c.Exec(`INSERT INTO region_contacts (region, heard_at, node, backlog) VALUES ('north', $1, 'n1', 0)`, heard)
	body := testkit.Body{"region": "north", "reason": "site destroyed"}
	if r := c.Do(http.MethodPost, "/v1/regions/rebuild", "heard", body); !strings.Contains(r.Body, "node n1 is connected") {
		t.Errorf("while it is heard: %d %s", r.Status, r.Body)
	}
	c.Exec(`UPDATE region_contacts SET heard_at = $1`, heard.Add(-2*time.Minute))
	if r := c.Do(http.MethodPost, "/v1/regions/rebuild", "silent", body); !strings.Contains(r.Body, `"proposal"`) {
		t.Errorf("after its silence: %d %s", r.Status, r.Body)
	}
}
