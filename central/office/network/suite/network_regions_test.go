package suite_test

import (
	"strings"
	"testing"
	"time"

	"meridian/central/api"
	"meridian/central/core/access"
	"meridian/central/office/network/live"
	"meridian/central/office/testkit"
	"meridian/replication/link"
)

func TestEveryServerKnowsAHeartbeat(t *testing.T) {
	first := testkit.Start(t)
	second := testkit.Serve(t, first.Config)
	testkit.Eventually(t, "the second server sees north online", func() bool {
		first.Env.Core.Regions.Health(t.Context(), "north", link.Health{BacklogEntries: 12})
		var list api.List[live.RegionState]
		second.Get("/v1/network/regions", &list)
		return list.Items[0].State == live.Online && list.Items[0].Backlog == 12 && list.Items[1].State == live.Unheard
	})
}

//meridian:deep
func TestNetworkPages(t *testing.T) {
	c := testkit.Start(t)
	c.Exec(`INSERT INTO region_contacts (region, heard_at, node, backlog) VALUES ('south', $1, 'south-1', 3)`, time.Now().Add(-49*time.Hour))
	c.Post("/v1/nas", `{"id":"south-bng","region":"south","address":"192.0.2.9","vendor":"generic","secret":"a long secret"}`, nil)

	t.Run("a user of one region learns nothing of another", func(t *testing.T) {
		noc := c.User("northerner", access.NOC, "north")
		if page := c.Page(noc, "/console/regions"); page.Status != 200 || strings.Contains(page.Body, "south") {
			t.Errorf("status %d: %s", page.Status, page.Text())
		}
		for _, path := range []string{
			"/v1/network/regions/south", "/v1/network/sessions?region=south", "/v1/network/logins?region=south",
			"/v1/nas/south-bng",
		} {
			noc.Refused(403, "GET", path, nil)
		}
		if got := noc.Do("GET", "/v1/network/sessions", "", nil); got.Status != 200 || strings.Contains(got.Body, "south") {
			t.Errorf("sessions: %+v", got)
		}
	})

	t.Run("a cashier sees that a region is offline, without a link", func(t *testing.T) {
		page := c.Page(c.User("cashier", access.Cashier), "/console/")
		if !strings.Contains(page.Text(), "south offline for 2 days") || strings.Contains(page.Body, "/console/regions") {
			t.Error(page.Text())
		}
	})

	t.Run("an export that would lack a region is refused", func(t *testing.T) {
		page := c.Page(c.User("boss", access.Admin), "/console/sessions?export=csv")
		if page.Status != 503 || !strings.Contains(page.Text(), "Region south is not connected") {
			t.Errorf("status %d: %s", page.Status, page.Text())
		}
	})

	b := c.Browser(access.NOC)
	b.Open("/console/regions")
	b.See("Never connected", "2 days ago")
	b.Click("south offline for 2 days")
	b.See("The centre does not hear this region.", "Cannot disconnect")
	b.Check("region-offline")

	b.Click("Add a NAS")
	b.Check("nas-add")
	for label, value := range map[string]string{"Name": "bng-1", "Address": "<script>", "Vendor": "mikrotik", "Shared secret": "a long secret"} {
		b.Fill(label, value)
	}
	b.Click("Save")
	b.See("Not an IP address.")
	if b.Value("Address") != "<script>" || b.Value("Shared secret") != "" {
		t.Error("the form must keep its input, except the secret")
	}
	b.Fill("Address", "192.0.2.1")
	b.Fill("Shared secret", "a long secret")
	b.Click("Save")
	b.See("NAS bng-1 was added.")

	b.Open("/console/regions/south")
	b.Click("bng-1")
	b.Click("Edit")
	b.Fill("CoA address", "192.0.2.1:3799")
	b.Fill("Service of its calls", "voice")
	b.Click("Save")
	var got live.NAS
	c.Get("/v1/nas/bng-1", &got)
	if want := (live.NAS{ID: "bng-1", Region: "south", Address: "192.0.2.1", Vendor: "mikrotik", CoA: "192.0.2.1:3799", Calls: "voice"}); got != want {
		t.Errorf("got %+v, want %+v", got, want)
	}

	b.Click("bng-1")
	b.Click("Remove")
	b.See("Open sessions Unknown")
	b.Check("nas-remove")
	b.Click("Remove NAS bng-1")
	b.See("NAS bng-1 was removed.")
	c.Refused(404, "GET", "/v1/nas/bng-1", nil)
}
