package network_test

import (
	"strings"
	"testing"
	"time"

	"meridian/central/access"
	"meridian/central/api"
	"meridian/central/office/internal/fixture"
)

func TestAnOfflineRegionIsListedAsItLastReported(t *testing.T) {
	c := fixture.Start(t)
	left := time.Now().Add(-47 * time.Hour)
	c.Exec(`INSERT INTO region_contacts (region, heard_at, node, backlog) VALUES ('south', $1, 'south-1', 3)`, left)
	c.Exec(`INSERT INTO fleet_reports (name, kind, at, report) VALUES ('south', 'region', $1, $2::JSONB)`, left,
		`{"level":8,"nodes":[
		{"name":"south-1","responds":true,"version":"<b>","max_level":9,"held_at":8,"offline":{"seconds":2592000,"limit":"backlog_age"}},
		{"name":"south-2","responds":true,"version":"0.5.0","max_level":9,"offline":{"seconds":864000,"limit":"disk"}}]}`)
	type member struct {
		Region, Name string
		Responds     bool
		Ends         time.Time `json:"certificate_ends"`
		Days         float64   `json:"offline_days"`
		Limit        string    `json:"offline_limit"`
	}
	var list api.List[member]
	c.Get("/v1/network/nodes", &list)
	if len(list.Items) != 3 {
		t.Fatalf("%+v", list)
	}
	if server := list.Items[0]; server.Region != "" || !server.Responds || !server.Ends.After(time.Now()) {
		t.Errorf("the server: %+v", server)
	}
	if want := (member{Region: "south", Name: "south-1", Days: 8, Limit: "disk"}); list.Items[1] != want {
		t.Errorf("got %+v, want %+v", list.Items[1], want)
	}

	page := c.Page(c.User("boss", access.Admin), "/console/nodes")
	for _, want := range []string{"8, held; supports 9", "8 days, until a disk is full", "Centre"} {
		if !strings.Contains(page.Text(), want) || strings.Contains(page.Body, "<b>") {
			t.Errorf("want %q in: %s", want, page.Text())
		}
	}

	noc := c.User("northerner", access.NOC, "north")
	if noc.Get("/v1/network/nodes", &list); len(list.Items) != 0 {
		t.Errorf("a user of north sees %+v", list)
	}
	noc.Refused(403, "POST", "/v1/regions/raise-level", `{"region":"north","level":9}`)
	c.Refused(409, "POST", "/v1/regions/raise-level", `{"region":"south","level":9}`)
	c.Refused(404, "POST", "/v1/regions/raise-level", `{"region":"west","level":9}`)
}
