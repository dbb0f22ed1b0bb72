package suite_test

import (
	"reflect"
	"testing"
	"time"

	"meridian/central/api"
	"meridian/central/core/access"
	"meridian/central/office/testkit"
)

func TestSitesOfAnOfflineRegion(t *testing.T) {
	c := testkit.Start(t)
	left := time.Now().Add(-time.Hour)
	c.Exec(`INSERT INTO region_contacts (region, heard_at, node, backlog) VALUES ('south', $1, 'south-1', 3)`, left)
	c.Exec(`INSERT INTO fleet_reports (name, kind, at, report) VALUES ('south', 'region', $1, $2::JSONB)`, left,
		`{"level":9,"nodes":[
		{"name":"south-1","responds":true,"site":"centre","radius":{"auth":"192.0.2.11:1812","acct":"192.0.2.11:1813"}},
		{"name":"south-2","responds":true,"site":"east","radius":{"auth":"198.51.100.11:1812","acct":"198.51.100.11:1813"}},
		{"name":"south-3","responds":true,"site":"east","radius":{"auth":"0.0.0.0:1812","acct":"0.0.0.0:1813",
			"interfaces":["198.51.100.12/24"],"site_address":"198.51.100.10"}}]}`)
	type verdict struct {
		Region, Survives string
		Fatal            []string `json:"stops_without"`
	}
	var list api.List[verdict]
	c.Get("/v1/network/sites", &list)
	if want := []verdict{{"south", "no", []string{"east"}}}; !reflect.DeepEqual(list.Items, want) {
		t.Errorf("got %+v, want %+v", list.Items, want)
	}
	noc := c.User("northerner", access.NOC, "north")
	if noc.Get("/v1/network/sites", &list); len(list.Items) != 0 {
		t.Errorf("a user of north sees %+v", list)
	}
	noc.Refused(404, "GET", "/v1/network/sites?region=south", "")

	boss := c.User("boss", access.Admin)
	c.Contains(c.Page(boss, "/console/regions").Text(), "Survives the loss of a site", "Losing any of these stops it", "east")
	c.Post("/v1/nas", `{"id":"bras","region":"south","address":"10.0.0.1","vendor":"mikrotik","secret":"a-long-shared-secret"}`, nil)
	c.Contains(c.Page(boss, "/console/nas/bras/connect").Text(), "Any node of the site",
		"address=198.51.100.10 ", "address=198.51.100.11 ", "address=198.51.100.12 ", "address=192.0.2.11 ")
}
