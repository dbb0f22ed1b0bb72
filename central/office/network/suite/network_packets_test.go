package suite_test

import (
	"encoding/json"
	"net/http"
	"strings"
	"testing"

	"meridian/central/core/access"
	"meridian/central/office/testkit"
	"meridian/internal/setting/packetlog"
)

func TestPacketsAtTheCentre(t *testing.T) {
	c := testkit.Start(t)
	ann := c.Subscriber("Ann", "ann", "north", "")
	c.Exec(`INSERT INTO region_contacts (region, heard_at, node, backlog) VALUES ('north', '2200-01-01', 'n1', 0)`)
	answer, err := json.Marshal(packetlog.Page{MissingNodes: []string{"n3"}, Packets: []packetlog.Packet{{
		Node: "n1", NAS: "bng", Login: "ann", Subscription: ann.Subscription, Session: "s1", Status: "Stop", Result: packetlog.Acknowledged,
		Request: packetlog.PacketContent{Attributes: []packetlog.PacketAttribute{{Name: "NAS-Port-Id", Value: "<b>eth0"}}},
		Usage:   &packetlog.PacketUsage{Out: 1000, Charges: []packetlog.PacketCharge{{Unit: "EUR", Amount: "0.0275"}}},
	}}})
	testkit.Must(t, err)
	// asked responds to the centre's queries as north would.
	asked := func(call func() string) string {
		done := make(chan string, 1)
		go func() { done <- call() }()
		testkit.Eventually(t, "the call ends", func() bool {
			c.Exec(`UPDATE region_queries SET answer = $1 WHERE answer IS NULL AND kind = $2`, answer, packetlog.QueryKind)
			return len(done) > 0
		})
		return <-done
	}
	const route = "/v1/network/packets?region=north&q=ann"
	admin, noc := c.User("ada", access.Admin), c.User("nick", access.NOC)
	page := asked(func() string { return c.Page(admin, "/console/logins/packets?region=north&nas=bng&id=s1").Body })
	for _, want := range []string{"0.0275", "NAS-Port-Id = &lt;b&gt;eth0", "n3"} {
		if !strings.Contains(page, want) {
			t.Errorf("the session's page lacks %q: %s", want, page)
		}
	}
	if got := asked(func() string { return noc.Do("GET", route, "", nil).Body }); !strings.Contains(got, "eth0") || strings.Contains(got, "0.0275") {
		t.Errorf("without money:read: %s", got)
	}
	c.Refused(http.StatusBadRequest, "GET", "/v1/network/packets", nil)
	c.User("sam", access.Admin, "south").Refused(http.StatusForbidden, "GET", route, nil)

	c.Exec(`UPDATE subscriptions SET terminated = true WHERE id = $1`, ann.Subscription)
	c.Post("/v1/customers/"+ann.Customer+"/erase", `{}`, nil)
	if got := asked(func() string { return c.Do("GET", route, "", nil).Body }); !strings.Contains(got, `"items":[]`) || !strings.Contains(got, "n3") {
		t.Errorf("after the erasure: %s", got)
	}
}
