package customers_test

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"strings"
	"testing"
	"time"

	"meridian/central/access"
	"meridian/central/ledger"
	"meridian/central/office/internal/fixture"
	"meridian/central/office/offerings"
	"meridian/central/office/officetest"
	"meridian/central/store"
	"meridian/internal/journal"
	"meridian/internal/money"
	"meridian/internal/rating"
)

// metered subscribes one person for each volume to the plan metered, at 1.00 per GB, and books that usage now.
func metered(t *testing.T, c *fixture.World, gigabytes ...int64) {
	t.Helper()
	var records []ledger.Record
	for i, gb := range gigabytes {
		var made struct{ Subscribers []officetest.Subscriber }
		c.Post("/v1/subscribers", fmt.Sprintf(`{"subscribers":[{"name":"M","login":"m%d","password":"secret","home":"north","offering":"metered"}]}`, i), &made)
		s, now := made.Subscribers[0], time.Now()
		e := &journal.Entry{
			Region: "north", Epoch: 1, Seq: uint64(len(records)) + 1, At: now.UnixMicro(), Kind: journal.KindUsage, Account: s.Account, Subscription: s.Subscription, Cut: 1,
			Usage: &journal.UsageRecord{
				Number: 1, From: now.Unix(), To: now.Unix(), OutOctets: uint64(gb) * 1e9, Offering: "metered", OfferingVersion: 1,
				Slices: []rating.Slice{{Rule: "usage", Quantity: gb * 1e9, Amount: money.Amount(gb * money.Micro)}},
			},
		}
		records = append(records, ledger.Record{Region: e.Region, Epoch: e.Epoch, Seq: e.Seq, Raw: e.Encode(), Entry: e})
	}
	c.Tx(func(ctx context.Context, tx store.Tx) error { return c.Env.DB.Ledger(tx).AppendEntries(ctx, records) })
}

func publishExample(t *testing.T, c *fixture.World, file string) {
	t.Helper()
	text, err := os.ReadFile("../../../../../deploy/catalog/" + file)
	fixture.Must(t, err)
	c.Post("/v1/offerings", string(text)+"valid_from: 2099-01-01T00:00:00Z\n", nil)
}

//meridian:deep
func TestAMarketerCreatesPreviewsAndPublishesAnOffering(t *testing.T) {
	c := startWithLeadTime(t)
	metered(t, c, 4, 11, 12, 14, 30)
	publishExample(t, c, "demo/family.yaml")
	b := c.Browser(access.Marketer)
	b.Open("/console/catalog")
	b.See("Home 100", "20.00 EUR a month", "1.00 EUR per 1 GB", "On sale")
	b.Click("New plan")
	const name = `<script>a: b # "10"`
	for label, value := range map[string]string{
		"Name": name, "ID": "bundle-10", "Fee": "ten", "Download speed": "100", "Upload speed": "40", "Allowance": "١٠", "Usage price": "0,50",
		"Promotion name": "Welcome", "Percentage off": "20", "Number of periods": "3",
	} {
		b.Fill(label, value)
	}
	b.Fill("A partial period costs", "The whole fee")
	b.Click("Check and preview")
	b.See("Enter a number such as 20 or 19.90")
	b.Check("catalog-form")
	b.Fill("Fee", "12.50")
	b.Click("Check and preview")
	// The fee is 10.00 after the discount. 1, 2, 4 and 20 GB beyond the allowance cost 13.50.
	b.See(name, "12.50 EUR a month", "10 GB a month", "so far", "compared: 5 of 5", "71.00 EUR", "63.50 EUR", "Pay more: 1 · Pay less: 4", "after the lead time")
	b.Check("catalog-review")
	b.Click("Publish")
	b.See("Version 1 is published", name, "price: 12.50", "north", "Not connected")

	b.Click("Edit as YAML")
	yaml := b.Value("YAML")
	b.Fill("YAML", strings.Replace(yaml, "price: 12.50", "price: cheap", 1))
	b.Click("Check and preview")
	b.See("Line 9", "price: cheap", "write a decimal")
	b.Check("catalog-yaml")
	b.Fill("YAML", strings.NewReplacer("price: 12.50", "price: 14", "valid_from:", "# valid_from:").Replace(yaml))
	b.Click("Edit in the form")
	if fee, typed := b.Value("Fee"), b.Value("Name"); fee != "14.00" || typed != name {
		t.Errorf("the form has the fee %q and the name %q", fee, typed)
	}
	b.Click("Check and preview")
	b.See("rises from 12.50 to 14.00", "It starts within the lead time", "needs a second person")
	b.Fill("Why is it urgent?", "The price was wrong")
	b.Click("Send for approval")
	b.See("Sent for approval", "Waiting for approval")
	b.Check("catalog-list")
	b.Click("Delete draft")
	b.See("Its proposal keeps waiting")
	b.Check("catalog-delete")
	b.Open("/console/catalog/bundle-10")
	b.See("A new version waits for approval", "The price was wrong")
	b.Check("catalog-offering")
}

func TestAnOfferingThatTheFormCannotShowOpensAsYAML(t *testing.T) {
	t.Parallel()
	c := fixture.Start(t)
	publishExample(t, c, "demo/family.yaml")
	mona := c.User("mona", access.Marketer)
	page := c.Page(mona, "/console/catalog/drafts/new?from=family&copy=true")
	if text := page.Text(); !strings.Contains(text, "the form cannot show") || !strings.Contains(text, "id: family-copy") || !strings.Contains(text, "per_child: 2MB") {
		t.Errorf("a copy of family: %s", text)
	}
	var content offerings.Content
	mona.Get("/v1/catalog/template?from=family&copy=true", &content)
	saved := c.SubmitPage(mona, "/console/catalog/drafts/new", "yaml", content.YAML, "step", "form")
	if text := c.Page(mona, saved.Header.Get("Location")).Text(); !strings.Contains(text, "per_child: 2MB") {
		t.Errorf("after asking for the form: %s", text)
	}
	file := c.Page(c.User("omar", access.Agent), "/console/catalog/family?download=yaml")
	if !strings.HasPrefix(file.Body, "id: family\n") || !strings.Contains(file.Header.Get("Content-Disposition"), "family-v1.yaml") {
		t.Errorf("the download: %+v", file)
	}
}

func TestAColleaguesChangeLosesNoInput(t *testing.T) {
	t.Parallel()
	c := fixture.Start(t)
	mona := c.User("mona", access.Marketer)
	form := func(name string, more ...string) []string {
		return append([]string{"id", "x", "name", name, "currency", "EUR", "fee", "9", "revision", "1"}, more...)
	}
	path := c.SubmitPage(mona, "/console/catalog/drafts/new", form("First", "step", "save")...).Header.Get("Location")
	c.SubmitPage(c.User("mark", access.Marketer), path, form("Second", "step", "save")...)
	refused := c.SubmitPage(mona, path, form("=1+1", "step", "save")...)
	if refused.Status != http.StatusConflict || !strings.Contains(refused.Body, `value="=1+1"`) || !strings.Contains(refused.Text(), "has changed the draft") {
		t.Fatalf("status %d: %s", refused.Status, refused.Text())
	}
	c.SubmitPage(mona, path, form("=1+1", "step", "fork")...)
	c.SubmitPage(mona, path+"/delete", "_step", "confirm")
	if text := c.Page(mona, "/console/catalog?q=PAY").Text(); !strings.Contains(text, "=1+1") || strings.Contains(text, "Second") || strings.Contains(text, "Home 100") || !strings.Contains(text, "Pay as you go") {
		t.Errorf("the catalog: %s", text)
	}
}
