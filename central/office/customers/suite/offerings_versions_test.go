package suite_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"reflect"
	"strings"
	"testing"
	"time"

	"meridian/central/api"
	"meridian/central/core/access"
	"meridian/central/core/catalog"
	"meridian/central/office/customers/offerings"
	"meridian/central/office/testkit"
	"meridian/internal/pure/tariff"
)

const evening = `id: evening/50
name: "<script>' OR 1=1"
currency: EUR
zone: Europe/Berlin
service: internet
one_time: [{name: setup, price: 5}]
recurring: [{name: fee, price: 19.90, every: 30 days}]
usage: [{name: data, unit: bytes, rates: [{price: 2.00 per GB}]}]
allowances: [{name: included, unit: bytes, amount: 50GB, every: 30 days}]
promotions: [{id: half, name: Half price, kind: discount, percent: 50%, periods: 3, applies: [fee]}]
profile: {down: 100Mbit, up: 40Mbit, session_limit: 1, interim: 5m}
reservation: {quota: 100MB, ttl: 15m}
overrun: owed
`

func TestTheListSummarizesTheVersionOnSale(t *testing.T) {
	t.Parallel()
	c := testkit.Start(t)
	c.Subscriber("Ann", "ann", "north", "")
	c.Subscriber("Bob", "bob", "south", "")
	c.Post("/v1/offerings", evening, nil)
	c.Post("/v1/offerings", strings.Replace(evening, "19.90", "24.90", 1)+"valid_from: 2099-01-01\n", nil)

	var first, second api.List[offerings.Offering]
	c.Get("/v1/catalog/offerings?limit=1", &first)
	c.Get("/v1/catalog/offerings?subscribers=true&after="+first.Next, &second)
	days30 := offerings.Every{Count: 30, Unit: "day"}
	want := offerings.Offering{State: offerings.OnSale, Latest: 2, ChangesAt: time.Date(2098, 12, 31, 23, 0, 0, 0, time.UTC), Summary: offerings.Summary{
		ID: "evening/50", Version: 1, Name: "<script>' OR 1=1", Currency: "EUR", Service: "internet",
		ValidFrom: first.Items[0].ValidFrom, DownBps: 100e6, UpBps: 40e6,
		Fees: []offerings.Fee{{Name: "fee", Price: "19.90", Every: days30}}, SetupFees: []offerings.Fee{{Name: "setup", Price: "5.00"}},
		Allowances: []offerings.Allowance{{Name: "included", Unit: "bytes", Amount: "50GB", Quantity: 50e9, Every: days30}},
		Usage:      []offerings.Price{{Name: "data", Unit: "bytes", Price: "2.00", Per: "1GB"}},
		Promotions: []offerings.Promotion{{Name: "Half price", Kind: "discount", Percent: "50%", Periods: 3}},
	}}
	if !reflect.DeepEqual(first.Items, []offerings.Offering{want}) {
		t.Errorf("got  %+v\nwant %+v", first.Items, want)
	}
	if l := second.Items; len(l) != 2 || second.Next != "" || l[0].ID != "home" || *l[0].Subscribers != 2 || *l[1].Subscribers != 0 {
		t.Errorf("second page: %+v", second)
	}
}

func TestAVersionIsReadBackAndPublishesTheSameOffering(t *testing.T) {
	t.Parallel()
	c := testkit.Start(t)
	c.Post("/v1/offerings", evening, nil)
	c.Post("/v1/offerings", strings.Replace(evening, "19.90", "24.90", 1), nil)
	read := func(version int) (out offerings.Published) {
		c.Get(fmt.Sprintf("/v1/offerings/%s?version=%d", url.PathEscape("evening/50"), version), &out)
		return out
	}
	first, second := read(1), read(2)
	if !strings.Contains(first.YAML, "price: 19.90") || len(second.Changes) != 1 || !strings.Contains(second.Changes[0], "19.90 to 24.90") {
		t.Errorf("version 1:\n%s\nchanges of version 2: %q", first.YAML, second.Changes)
	}
	c.Post("/v1/offerings", first.YAML, nil)
	if third := read(3); third.YAML != first.YAML {
		t.Errorf("published again:\n%s\nwant\n%s", third.YAML, first.YAML)
	}
	if got := c.Refused(http.StatusNotFound, http.MethodGet, "/v1/offerings/home?version=2", nil); got.Field != "version" {
		t.Errorf("an unknown version: %+v", got)
	}
	c.Refused(http.StatusNotFound, http.MethodGet, "/v1/offerings/none", nil)
}

// The file holds the example offerings of b42dbaf as that version stores them in the table offerings.
//
//meridian:deep
func TestOfferingsStoredByTheReleasedVersionAreReadBack(t *testing.T) {
	t.Parallel()
	c := testkit.Start(t)
	analyst := c.User("ana", access.Analyst)
	file, err := os.ReadFile("testdata/released_offerings.jsonl")
	if err != nil || strings.Count(string(file), "\n") < 15 {
		t.Fatal("the file is incomplete: ", err)
	}
	for body := range strings.Lines(string(file)) {
		var stored tariff.Offering
		body = strings.TrimSpace(body)
		testkit.Must(t, json.Unmarshal([]byte(body), &stored))
		c.Exec(`INSERT INTO offerings (id, version, valid_from, body, hash, published_at) VALUES ($1, $2, $3, $4, $5, 1)`,
			stored.ID, int64(stored.Version), stored.ValidFrom, body, make([]byte, 32))
		var got offerings.Published
		c.Get("/v1/offerings/"+stored.ID, &got)
		again, err := catalog.Parse("read back", []byte(got.YAML))
		if err != nil {
			t.Fatalf("%v\n%s", err, got.YAML)
		}
		again[0].Version, again[0].TZData = stored.Version, stored.TZData
		if text, err := json.Marshal(&again[0]); err != nil || string(text) != body {
			t.Errorf("%s would be stored as\n%s\nwant\n%s", stored.ID, text, body)
		}
		if page := c.Page(analyst, "/console/catalog/"+stored.ID); page.Status != http.StatusOK {
			t.Errorf("the page of %s: %s", stored.ID, page.Text())
		}
	}
}
