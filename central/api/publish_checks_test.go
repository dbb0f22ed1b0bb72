package api_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"meridian/central/core/catalog"
	"meridian/internal/testkit/sim/memstore"
)

func startingIn(days int) string {
	return offering + "valid_from: " + time.Now().UTC().AddDate(0, 0, days).Format(time.DateOnly) + "T00:00:00Z\n"
}

func TestAScheduledVersionIsCancelledOnlyOnRequest(t *testing.T) {
	for _, x := range []struct {
		name, query, file string
		status            int
	}{
		{"an edit for now", "", offering, 409},
		{"an earlier day", "", startingIn(10), 409},
		{"asked for", "?cancel_scheduled=true", offering, 201},
		{"declined", "?cancel_scheduled=false", offering, 409},
		{"a later day", "", startingIn(40), 201},
		{"repeated in the file", "", startingIn(10) + "---\n" + startingIn(30), 201},
	} {
		t.Run(x.name, func(t *testing.T) {
			c := newClient(t, memstore.New())
			c.post(201, "/v1/offerings", adminToken, offering)
			c.post(201, "/v1/offerings", adminToken, startingIn(30))
			c.post(x.status, "/v1/offerings"+x.query, adminToken, x.file)
		})
	}
}

func TestAnApprovalKeepsAVersionThatWasScheduledMeanwhile(t *testing.T) {
	c := newClientWith(t, memstore.New(), catalog.Config{LeadTime: 72 * time.Hour})
	c.secondAdmin()
	proposal := c.post(201, "/v1/offerings?urgent=today", adminToken, offering)["proposal"].(map[string]any)
	c.post(201, "/v1/offerings", adminToken, startingIn(30))
	c.post(409, "/v1/proposals/decide", secondToken, fmt.Sprintf(`{"id":%q,"outcome":"approved"}`, proposal["id"]))
	if n := versions(c); n != 1 {
		t.Errorf("%d versions are published, want 1", n)
	}
}

func TestRegionsOfAPlanMustExist(t *testing.T) {
	c := newClient(t, memstore.New())
	c.post(201, "/v1/regions", adminToken, `{"name":"north"}`)
	const plan = "id: flat\nname: Flat\ncurrency: EUR\nservice: internet\noverrun: owed\n" +
		"profile: {session_limit: 1, interim: 60s}\nrecurring: [{name: fee, every: month, price: 20}]\n"
	for field, more := range map[string]string{
		"flat.eligibility.regions": "eligibility: {regions: [north, %s]}",
		"flat.promotions[0].offer.regions": "promotions: [{id: half, name: Half, kind: discount, percent: 50%%, applies: [fee], " +
			"offer: {to: anyone, regions: [%s]}}]",
	} {
		status, out, _ := c.call("POST", "/v1/offerings", adminToken, fmt.Sprint("typo-", len(field)), plan+fmt.Sprintf(more, "nroth"))
		if text := fmt.Sprint(out); status != 400 || !strings.Contains(text, field) || !strings.Contains(text, "use one of: north") {
			t.Errorf("%s: %d, %v", field, status, out)
		}
	}
	c.post(201, "/v1/offerings", adminToken, plan+"eligibility: {regions: [north]}")
}
