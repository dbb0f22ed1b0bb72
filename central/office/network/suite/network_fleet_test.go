package suite_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"meridian/central"
	"meridian/central/api"
	"meridian/central/core/access"
	"meridian/central/office/testkit"
	"meridian/replication/identity"
)

func TestAnOfflineRegionIsListedAsItLastReported(t *testing.T) {
	ca, err := identity.NewCA("test", time.Now(), 48*time.Hour)
	testkit.Must(t, err)
	bundle, err := ca.Issue(identity.Centre(), time.Now(), time.Hour)
	testkit.Must(t, err)
	dir := t.TempDir()
	testkit.Must(t, bundle.Save(dir, "centre"))
	c := testkit.Start(t, func(cfg *central.Config) {
		cfg.LinkTLS, cfg.CertFile, cfg.KeyFile, cfg.CAFile = nil, dir+"/centre.crt", dir+"/centre.key", dir+"/ca.crt"
	})
	left := time.Now().Add(-47 * time.Hour)
	c.Exec(`INSERT INTO region_contacts (region, heard_at, node, backlog) VALUES ('south', $1, 'south-1', 3)`, left)
	c.Exec(`INSERT INTO fleet_reports (name, kind, at, report) VALUES ('south', 'region', $1, $2::JSONB)`, left,
		`{"level":8,"nodes":[
		{"name":"south-1","responds":true,"version":"<blink>","max_level":9,"held_at":8,"offline":{"seconds":2592000,"limit":"backlog_age"}},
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

	c.Contains(fmt.Sprint(c.Env.Samples()), "region_feature_level", "region_offline_endurance_seconds", "south south-2 0.5.0")

	page := c.Page(c.User("boss", access.Admin), "/console/nodes")
	for _, want := range []string{"8, held; supports 9", "8 days, until a disk is full", "Centre"} {
		if !strings.Contains(page.Text(), want) || strings.Contains(page.Body, "<blink>") {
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
