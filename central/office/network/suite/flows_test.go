package suite_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"meridian/central/api"
	"meridian/central/core/access"
	"meridian/central/office/network/exporters"
	"meridian/central/office/testkit"
)

func TestExportersAndClassTablesAreSetUpAndChecked(t *testing.T) {
	t.Parallel()
	c := testkit.Start(t)
	c.Subscriber("Ada", "ada", "north", "1.00")
	noc := c.User("nina", access.NOC, "north")
	for i, id := range []string{"border", "probe"} {
		noc.Post("/v1/nas", testkit.Body{
			"id": id, "region": "north", "address": fmt.Sprint("192.0.2.", i+1), "vendor": "mikrotik",
			"secret": "a-long-secret",
		}, nil)
	}
	c.Contains(c.Page(noc, "/console/nas/border/flows").Text(), "No flows are taken")
	c.SubmitPage(noc, "/console/nas/border/flows/edit", "use", "charge", "direction", "auto", "networks", "100.64.0.0/24\n203.0.113.7")
	var n exporters.NASFlows
	noc.Get("/v1/nas/border/flows", &n)
	c.Equal("exporter", fmt.Sprint(n.Exporter.Charge, n.Exporter.Networks), "true [100.64.0.0/24 203.0.113.7/32]")
	c.Contains(c.Page(noc, "/console/nas/border/flows").Text(), "port=2055 version=ipfix", "does not respond")

	const tables = "/v1/traffic-classes"
	c.SubmitPage(noc, "/console/traffic-classes/edit", "region", "north", "default", "world", "content", "192.0.2.0/24 local\r\n198.51.100.0/24 peering")
	file, later := []byte("prefix;class\n198.51.100.0/24;local\n"), c.Now().Add(time.Hour).UTC().Truncate(time.Second)
	noc.Post(tables, testkit.Body{"region": "north", "from": later, "content": file}, nil)
	var list api.List[exporters.ClassTable]
	noc.Get(tables, &list)
	if len(list.Items) != 2 {
		t.Fatalf("tables: %+v", list.Items)
	}
	c.Equal("tables", fmt.Sprint(list.Items[0].State, list.Items[0].Prefixes, list.Items[1].State), "scheduledmap[local:1]current")
	c.Equal("classes without a plan", fmt.Sprint(list.Items[1].Unpriced), "[local peering]")
	c.Contains(c.Page(noc, "/console/traffic-classes").Text(), "No plan has these classes")
	var table exporters.ClassTable
	noc.Get(tables+"/table?region=north", &table)
	c.Equal("rows", fmt.Sprint(table.Rows), "[{192.0.2.0/24 local} {198.51.100.0/24 peering}]")

	for _, bad := range []struct {
		path, want string
		body       testkit.Body
	}{
		{"/v1/nas/probe/flows", "never charged", testkit.Body{"charge": true, "sampled": true}},
		{"/v1/nas/probe/flows", "flows of NAS border", testkit.Body{"source": "192.0.2.1"}},
		{"/v1/nas/probe/flows", "host bits", testkit.Body{"networks": []string{"10.0.0.1/8"}}},
		{tables, "cannot change all regions", testkit.Body{"content": file}},
		{tables, "in the past", testkit.Body{"region": "north", "content": file, "from": later.Add(-2 * time.Hour)}},
		{tables, "file:3: prefix", testkit.Body{"region": "north", "content": append(file, "10.0.0/8;local\n"...)}},
		{tables, "rows[0].class", testkit.Body{"region": "north", "rows": []testkit.Body{{"prefix": "::/0", "class": "=1"}}}},
		{tables + "/remove", "has begun", testkit.Body{"region": "north", "from": table.From}},
	} {
		if r := noc.Do(http.MethodPost, bad.path, strings.Map(keyRune, bad.want),
			bad.body); r.Status < http.StatusBadRequest ||
			!strings.Contains(r.Body, bad.want) {
			t.Errorf("%s: %d %s", bad.want, r.Status, r.Body)
		}
	}
	noc.Post(tables+"/remove", testkit.Body{"region": "north", "from": later}, nil)
	c.Lacks(c.Page(noc, "/console/traffic-classes").Text(), "Scheduled")
	c.SubmitPage(noc, "/console/nas/border/flows/edit", "use", "none")
	c.Contains(c.Page(noc, "/console/nas/border/flows").Text(), "No flows are taken")
}

func keyRune(r rune) rune {
	if r < 'a' || r > 'z' {
		return '-'
	}
	return r
}

//meridian:deep
func TestBrowserFlows(t *testing.T) {
	c, _ := startWithAccessPoints(t)
	b := c.Browser(access.NOC, "north")
	b.Open("/console/nas/aps/flows")
	b.Click("Take its flows")
	b.Check("nas-flows-form")
	b.Click("Save")
	b.See("Source of charged bytes")
	b.Check("nas-flows")
	b.Open("/console/traffic-classes/edit")
	b.Check("traffic-classes-form")
	b.Fill("Prefixes", "192.0.2.0/24 local")
	b.Click("Publish a table")
	b.See("In force", "local: 1")
	b.Check("traffic-classes")
}
