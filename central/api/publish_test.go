package api_test

import (
	"fmt"
	"net/url"
	"strings"
	"testing"
	"time"

	"meridian/central/core/access"
	"meridian/central/core/catalog"
	"meridian/internal/testkit/sim/memstore"
	"meridian/replication/link"
)

const (
	secondToken = "second-admin-token-of-enough-letters"
	free        = `{id: gift, name: Gift, currency: EUR, service: internet, recurring: [{name: fee, price: "0", every: 30 days}],
profile: {session_limit: 1, interim: 60s}, overrun: owed}`
)

func (c *client) secondAdmin() {
	c.user("second", access.Admin, secondToken)
}

func openProposals(c *client) int {
	open, err := c.sv.Approvals.Open(c.t.Context(), 10)
	if err != nil {
		c.t.Fatal(err)
	}
	return len(open)
}

func versions(c *client) int { return len(c.get(200, "/v1/offerings")["offerings"].([]any)) }

// A zero price is published by two persons: proposed by one, approved by another.
func TestZeroPriceNeedsASecondPerson(t *testing.T) { each(t, testZeroPrice) }

func testZeroPrice(t *testing.T, c *client) {
	c.secondAdmin()
	out := c.post(201, "/v1/offerings", adminToken, free)
	p, ok := out["proposal"].(map[string]any)
	if !ok || len(out["offerings"].([]any)) != 0 || versions(c) != 0 {
		t.Fatalf("answer %v, %d versions: want a proposal and nothing published", out, versions(c))
	}
	if says := fmt.Sprint(p["says"]); !strings.Contains(says, "costs nothing: gift: recurring[0] fee") {
		t.Errorf("it says %s", says)
	}
	if open := openProposals(c); open != 1 {
		t.Errorf("open %v", open)
	}
	body := `{"id":"` + p["id"].(string) + `","outcome":"approved"}`
	c.post(403, "/v1/proposals/decide", adminToken, body)
	c.post(403, "/v1/proposals/decide", clerkToken, body)
	c.post(400, "/v1/proposals/decide", secondToken, `{"id":"`+p["id"].(string)+`","outcome":"perhaps"}`)
	if versions(c) != 0 {
		t.Fatal("it is published by one person")
	}
	done := c.post(201, "/v1/proposals/decide", secondToken, body)
	if versions(c) != 1 || done["proposal"].(map[string]any)["decided_by"] != "second" || done["did"] == nil {
		t.Errorf("approved: %v, %d versions", done, versions(c))
	}
	c.post(409, "/v1/proposals/decide", secondToken, body)

	// A price that becomes zero, and one that was refused for its content anyway.
	c.post(201, "/v1/offerings", adminToken, offering)
	out = c.post(201, "/v1/offerings", adminToken, strings.Replace(offering, "1.00 per GB", "0 per GB", 1))
	p = out["proposal"].(map[string]any)
	c.post(201, "/v1/proposals/decide", adminToken, `{"id":"`+p["id"].(string)+`","outcome":"rejected","reason":"not now"}`)
	if n := versions(c); n != 2 || openProposals(c) != 0 {
		t.Errorf("after a proposal was taken back: %d versions", n)
	}
	c.post(400, "/v1/offerings", adminToken, strings.Replace(free, "EUR", "USD", 1))
}

// Within the lead time a region that is cut off would not have the version: it is
// refused, or asked for with a reason and approved by another admin.
func TestPublishingNeedsLeadTime(t *testing.T) {
	c := newClientWith(t, memstore.New(), catalog.Config{LeadTime: 72 * time.Hour})
	c.secondAdmin()
	c.post(201, "/v1/regions", adminToken, `{"name":"north"}`)
	at := func(d time.Duration) string {
		return offering + "valid_from: " + time.Now().Add(d).UTC().Format(time.RFC3339) + "\n"
	}
	for i, sheet := range []string{offering, at(time.Hour), at(72*time.Hour - time.Minute)} {
		status, out, _ := c.call("POST", "/v1/offerings", adminToken, fmt.Sprint("early-", i), sheet)
		if text := fmt.Sprint(out); status != 400 || !strings.Contains(text, "valid_from") || !strings.Contains(text, "or later, or ask with ?urgent=") {
			t.Errorf("%d, %v", status, out)
		}
	}
	c.post(201, "/v1/offerings", adminToken, at(72*time.Hour+time.Minute))
	c.post(409, "/v1/offerings?urgent=now", adminToken, offering)
	out := c.post(201, "/v1/offerings?cancel_scheduled=true&urgent="+url.QueryEscape("the price of the wrong decimal point"), adminToken, offering)
	p := out["proposal"].(map[string]any)
	if says := fmt.Sprint(p["says"]); !strings.Contains(says, "warning: prepaid: valid_from: version 1, which was to start on ") {
		t.Errorf("nobody is told that the version to come will not: %s", says)
	}
	if says := fmt.Sprint(p["says"]); p["reason"] != "the price of the wrong decimal point" || !strings.Contains(says, "starts within the lead time: prepaid") || versions(c) != 1 {
		t.Errorf("proposal %v", p)
	}
	c.post(201, "/v1/proposals/decide", secondToken, `{"id":"`+p["id"].(string)+`","outcome":"approved"}`)
	if versions(c) != 2 {
		t.Error("the approved version is not there")
	}
}

// Each version is shown with the regions that have it and those that do not yet.
func TestCatalogStatus(t *testing.T) {
	c := newClient(t, memstore.New())
	c.post(201, "/v1/regions", adminToken, `{"name":"north"}`)
	c.post(201, "/v1/regions", adminToken, `{"name":"south"}`)
	c.post(201, "/v1/regions", adminToken, `{"name":"west"}`)
	c.post(201, "/v1/offerings", adminToken, offering)
	for n := 1; n > 0; {
		var err error
		if n, err = c.sv.Sequencer.Step(t.Context()); err != nil {
			t.Fatal(err)
		}
	}
	number := uint64(0)
	for _, d := range c.get(200, "/v1/catalog/status")["versions"].([]any)[0].(map[string]any)["regions"].([]any) {
		number = uint64(d.(map[string]any)["number"].(float64))
	}
	c.sv.Regions.Health(t.Context(), "north", link.Health{FeedVersion: number})
	c.sv.Regions.Health(t.Context(), "south", link.Health{FeedVersion: number - 1})
	out := c.get(200, "/v1/catalog/status?offering=prepaid")
	v := out["versions"].([]any)[0].(map[string]any)
	states := ""
	for _, d := range v["regions"].([]any) {
		states += fmt.Sprint(d.(map[string]any)["region"], " ", d.(map[string]any)["state"], "; ")
	}
	if states != "north applied; south waiting; west unheard; " || v["applied"] != 1.0 || v["in_force"] != true || out["tzdata"] == "" {
		t.Errorf("%s in %v", states, out)
	}
	if list := c.get(200, "/v1/catalog/status?offering=other")["versions"].([]any); len(list) != 0 {
		t.Errorf("of an offering that is not there: %v", list)
	}
}

// A correction is proposed by one admin, approved by another, and then done page by
// page, under the proposal's id only.
func TestRerateNeedsASecondPerson(t *testing.T) { each(t, testRerate) }

func testRerate(t *testing.T, c *client) {
	c.post(201, "/v1/offerings", adminToken, offering)
	c.post(201, "/v1/offerings", adminToken, strings.Replace(offering, "1.00 per GB", "0.50 per GB", 1))
	c.secondAdmin()
	ask := func(more string) string {
		return `{"offering":"prepaid","version":1,"corrected":2,"to":"2100-01-01T00:00:00Z","undercharge":"waive"` + more + `}`
	}
	if out := c.post(201, "/v1/rerate", adminToken, ask("")); out["dry_run"] != true || out["records"] != 0.0 || out["refunded"] != "0.00" {
		t.Errorf("dry run %v", out)
	}
	c.post(403, "/v1/rerate", clerkToken, ask(""))
	c.post(400, "/v1/rerate", adminToken, strings.Replace(ask(""), `"corrected":2`, `"corrected":1`, 1))
	c.post(404, "/v1/rerate", adminToken, strings.Replace(ask(""), `"corrected":2`, `"corrected":7`, 1))
	p := c.post(201, "/v1/rerate", adminToken, ask(`,"propose":true,"reason":"a decimal point"`))["proposal"].(map[string]any)
	run := `{"run":"` + p["id"].(string) + `"}`
	if says := fmt.Sprint(p["says"]); !strings.Contains(says, "prepaid version 1 rated for all accounts") || p["reason"] != "a decimal point" {
		t.Errorf("proposal %v", p)
	}
	c.post(404, "/v1/rerate", adminToken, run)
	c.post(403, "/v1/proposals/decide", adminToken, `{"id":"`+p["id"].(string)+`","outcome":"approved"}`)
	c.post(201, "/v1/proposals/decide", secondToken, `{"id":"`+p["id"].(string)+`","outcome":"approved"}`)
	if out := c.post(201, "/v1/rerate", adminToken, run); out["dry_run"] != false || out["run"] != p["id"] {
		t.Errorf("run %v", out)
	}
	c.post(400, "/v1/rerate", adminToken, `{"run":"`+p["id"].(string)+`","account":"a1"}`)
}

// A rounding rule is published, and what it does not do is said with it: to who publishes,
// and to the second person who is asked.
func TestPublishingWarns(t *testing.T) {
	each(t, func(t *testing.T, c *client) {
		const rule, says = "rounding: {mode: half-up, places: 2}, overrun: owed", "still charged to six decimal places"
		out := c.post(201, "/v1/offerings", adminToken, offering+"rounding: {mode: half-up, places: 2}\n")
		if told := fmt.Sprint(out["offerings"]); versions(c) != 1 || !strings.Contains(told, says) {
			t.Errorf("%d versions; it says %s", versions(c), told)
		}
		p, _ := c.post(201, "/v1/offerings", adminToken, strings.Replace(free, "overrun: owed", rule, 1))["proposal"].(map[string]any)
		if told := fmt.Sprint(p["says"]); !strings.Contains(told, "warning: gift: rounding") || !strings.Contains(told, says) {
			t.Errorf("the proposal says %s", told)
		}
	})
}

// A version that was published for later does not come when a newer one holds: who publishes that
// is told. Versions in one sheet are numbered as they come into force, however they are listed.
func TestPublishingTellsOfAVersionThatWillNotCome(t *testing.T) {
	c := newClient(t, memstore.New())
	now := time.Now().UTC()
	from := func(years int) string {
		return offering + "valid_from: " + now.AddDate(years, 0, 0).Format(time.RFC3339) + "\n"
	}
	said := func(sheet string) string {
		list := c.post(201, "/v1/offerings?cancel_scheduled=true", adminToken, sheet)["offerings"].([]any)
		return fmt.Sprint(list[0].(map[string]any)["warnings"])
	}
	const gone = "which was to start on"
	for _, x := range []struct {
		sheet string
		told  bool
	}{{from(2) + "---\n" + from(1), false}, {offering, true}, {from(2), false}, {from(1) + "---\n" + from(2) + "# the same again\n", false}, {from(1), true}} {
		if got := said(x.sheet); strings.Contains(got, gone) != x.told {
			t.Errorf("%s\nsays %s", x.sheet, got)
		}
	}
}

// Publishing says where each service is rated: by which regions' NAS, or where its events are
// sold. What has a price and no NAS is warned of.
func TestPublishingSaysWhereItIsRated(t *testing.T) {
	c := newClient(t, memstore.New())
	sheet := `{id: package, name: Package, currency: EUR, service: internet, services: [voice, sms, tv],
usage: [{name: calls, service: voice, unit: seconds, rates: [{price: "0.06 per minute"}]}, {name: texts, service: sms, unit: events, rates: [{price: "0.05"}]}],
profile: {session_limit: 1, interim: 60s}, reservation: {ttl: 180s}, overrun: owed}`
	said := func() string {
		o := c.post(201, "/v1/offerings", adminToken, sheet)["offerings"].([]any)[0].(map[string]any)
		return fmt.Sprint(o["rated_by"], " ", o["warnings"])
	}
	c.post(201, "/v1/regions", adminToken, `{"name":"north"}`)
	c.post(201, "/v1/nas", clerkToken, `{"id":"n1","region":"north","address":"127.0.2.1","vendor":"generic","secret":"nas-secret-word"}`)
	const internet, rest = "[map[of:sessions regions:[north] service:internet] ", " map[of:events service:sms] map[of:sessions service:tv]] "
	want := internet + "map[of:sessions service:voice]" + rest + "[service voice: no NAS provides it, so none of its usage is rated: assign it to a NAS with meridian ctl nas]"
	if got := said(); got != want {
		t.Errorf("without a gateway:\n%s, want\n%s", got, want)
	}
	c.post(201, "/v1/nas/services", clerkToken, `{"nas":"n1","calls":"voice"}`)
	if got, want := said(), internet+"map[of:sessions regions:[north] service:voice]"+rest+"<nil>"; got != want {
		t.Errorf("with one:\n%s, want\n%s", got, want)
	}
}

// What counts by period keeps its periods: those that run cannot be cut short.
func TestPeriodsOfAComponentStay(t *testing.T) {
	c := newClient(t, memstore.New())
	weekly := strings.Replace(offering, "unit: bytes,", "unit: bytes, min_period: 2.00, every: week, counted: period,", 1)
	c.post(201, "/v1/offerings", adminToken, weekly)
	status, out, _ := c.call("POST", "/v1/offerings", adminToken, "monthly", strings.Replace(weekly, "every: week", "every: month", 1))
	if text := fmt.Sprint(out); status != 400 || !strings.Contains(text, "prepaid.usage[0].every") || !strings.Contains(text, "a new name") {
		t.Errorf("%d, %v", status, out)
	}
}
