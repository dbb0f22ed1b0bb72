package suite_test

import (
	"cmp"
	"context"
	"fmt"
	"html"
	"net/http"
	"net/url"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/core/ledger"
	"meridian/central/office/customers/offerings"
	"meridian/central/office/testkit"
	examples "meridian/deploy/catalog"
	"meridian/internal/format/sheet"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/rating"
)

// metered subscribes one person for each volume to the plan metered, at 1.00 per GB, and books that usage now.
func metered(t *testing.T, c *testkit.World, gigabytes ...int64) {
	t.Helper()
	var records []ledger.Record
	for i, gb := range gigabytes {
		s, now := c.Sell(testkit.Sale{Name: "M", Login: fmt.Sprint("m", i), Offering: "metered"}), time.Now()
		e := &journal.Entry{
			Region: "north", Epoch: 1, Seq: uint64(len(records)) + 1, At: now.UnixMicro(), Kind: journal.KindUsage,
			Account: s.Account, Subscription: s.Subscription, Cut: 1,
			Usage: &journal.UsageRecord{
				Number: 1, From: now.Unix(), To: now.Unix(), OutOctets: uint64(gb) * 1e9, Offering: "metered", OfferingVersion: 1,
				Slices: []rating.Slice{{Rule: "usage", Quantity: gb * 1e9, Amount: money.Amount(gb * money.Micro)}},
			},
		}
		records = append(records, ledger.Record{Region: e.Region, Epoch: e.Epoch, Seq: e.Seq, Raw: e.Encode(), Entry: e})
	}
	c.Tx(func(ctx context.Context, tx store.Tx) error { return c.Env.DB.Ledger(tx).AppendEntries(ctx, records) })
}

func publishExample(t *testing.T, c *testkit.World, file string) {
	t.Helper()
	text, err := os.ReadFile("../../../../deploy/catalog/" + file)
	testkit.Must(t, err)
	c.Post("/v1/offerings", string(text)+"valid_from: 2099-01-01T00:00:00Z\n", nil)
}

//meridian:deep
func TestAMarketerBuildsAnOfferingFromTheGalleryAndLaunchesIt(t *testing.T) {
	c := startWithLeadTime(t)
	metered(t, c, 4, 11, 12, 14, 30)
	b := c.Browser(access.Marketer)
	b.Open("/console/catalog")
	b.See("Home 100", "20.00 EUR a month", "1.00 EUR per 1 GB", "On sale")
	b.Click("New plan")
	b.See("Unlimited home internet for a monthly fee.", "Copy one of your plans")
	b.Check("catalog-gallery")
	b.Click("Home 100")
	const name = `<script>a: b # "10"`
	fill := func(pairs ...string) {
		for i := 0; i < len(pairs); i += 2 {
			b.Fill(pairs[i], pairs[i+1])
		}
	}
	fill("Name", name, "ID", "bundle-10", "Fee", "ten")
	for _, button := range []string{"Add data", "Add a discount", "Add a partner's share"} {
		b.Click(button)
	}
	b.See("Enter a number such as 20 or 19.90", "Fill in this field.", "The invoices appear here")
	fill("Fee", "12.50", "Allowance", "١٠", "Usage price", "0,50", "Promotion name", "Welcome", "Percentage off", "20",
		"Partner", "films", "Partner's share", "10")
	b.Click("Update the preview")
	b.Tick("Shared by the family", true)
	fill("They join on", "2031-01-01", "data · GB · Light", "12")
	b.Click("Update the preview")
	// The light user pays 1.00 for 2 GB beyond the allowance, and 10.00 for each of the first three fees.
	b.See("1 Feb 2031 21.00", "1 Mar 2031 11.00", "1 Apr 2031 13.50")
	b.Check("catalog-form")
	b.Click("Continue to launch")
	// 1, 2, 4 and 20 GB beyond the allowance cost 13.50.
	b.See(name, "12.50 EUR a month", "10 GB a month", "This is a new plan", "so far", "compared: 5 of 5", "71.00 EUR",
		"When it is published", "Not needed")
	b.Click("Publish")
	b.See("Version 1 is published", name, "north", "Not connected")

	b.Click("Edit as YAML")
	yaml := b.Value("YAML")
	b.Fill("YAML", strings.Replace(yaml, "price: 12.50", "price: cheap", 1))
	b.Click("Continue to launch")
	b.See("price: cheap", "write a decimal")
	b.Check("catalog-yaml")
	b.Fill("YAML", strings.Replace(yaml, "price: 12.50", "price: 14", 1))
	b.Click("Edit in the form")
	if fee, typed := b.Value("Fee"), b.Value("Name"); fee != "14.00" || typed != name {
		t.Errorf("the form has the fee %q and the name %q", fee, typed)
	}
	b.Click("Continue to launch")
	b.Fill("First day", "")
	b.Click("Change the start")
	b.See("12.50 EUR 14.00 EUR", "It starts within the lead time", "Needs a second person")
	b.Check("catalog-launch")
	b.Fill("Why is it urgent?", "The price was wrong")
	b.Click("Send for approval")
	b.See("Sent for approval", "Waiting for approval", "The price was wrong")
	launch := b.Path()
	b.Open("/console/catalog")
	b.Click("Delete draft")
	b.See("Its proposal keeps waiting")
	b.Axe()

	c.SignIn(b, c.User("boss", access.Admin))
	b.Open(launch)
	b.Click("Approve")
	b.See("Version 2", "Approved by boss", "Take-up", "12.50 EUR 14.00 EUR")
	b.Check("catalog-offering")
}

var (
	pageInput  = regexp.MustCompile(`<input [^>]*>|<select [^>]*>|<option [^>]*>`)
	attributes = regexp.MustCompile(`([\w-]+)(?:="([^"]*)")?`)
)

// formOf returns what a browser would submit from a page, as name, value, name, value, after some changes.
func formOf(page testkit.Page, changes ...string) (fields []string) {
	_, body, _ := strings.Cut(page.Body, "<main")
	name := ""
	for _, element := range pageInput.FindAllString(body, -1) {
		has := url.Values{}
		for _, m := range attributes.FindAllStringSubmatch(element, -1) {
			has.Set(m[1], html.UnescapeString(m[2]))
		}
		name = cmp.Or(has.Get("name"), name)
		if sent := has.Has("selected") || has.Has("input") && (has.Get("type") != "checkbox" || has.Has("checked")); sent && !slices.Contains(changes, name) {
			fields = append(fields, name, has.Get("value"))
		}
	}
	return append(fields, changes...)
}

//meridian:deep
func TestEveryExampleOpensInTheFormAndIsSavedAsItWas(t *testing.T) {
	t.Parallel()
	c := testkit.Start(t)
	mona := c.User("mona", access.Marketer)
	canonical := func(content offerings.Content) string {
		var checked offerings.Checked
		mona.Post("/v1/catalog/check", content, &checked)
		list, err := sheet.Read("draft", []byte(checked.YAML), nil)
		testkit.Must(t, err)
		return string(sheet.Write(&list[0]))
	}
	for i, e := range examples.Examples() {
		var want offerings.Content
		mona.Get("/v1/catalog/template?example="+e.Name, &want)
		mona.Principal.Language = []string{"en", "ru", "ar"}[i%3]
		page := c.Page(mona, "/console/catalog/drafts/new?example="+e.Name)
		if n := strings.Count(page.Body, `<td class="num"`); n != 14*3 {
			t.Errorf("%s has %d amounts in its preview: %s", e.Name, n, page.Text())
		}
		saved := c.SubmitPage(mona, "/console/catalog/drafts/new", formOf(page, "step", "save")...)
		var got offerings.Draft
		mona.Get(strings.Replace(saved.Header.Get("Location"), "/console", "/v1", 1), &got)
		c.Equal(e.Name, canonical(*got.Content), canonical(want))
	}
}

func TestACopyKeepsWhatTheFormCannotShow(t *testing.T) {
	c := testkit.Shared(t)
	publishExample(t, c, "demo/family.yaml")
	mona := c.User("mona", access.Marketer)
	page := c.Page(mona, "/console/catalog/drafts/new?from=family&copy=true")
	c.Contains(page.Text(), "The form keeps them as they are", "thresholds[0].name: four fifths used")
	saved := c.SubmitPage(mona, "/console/catalog/drafts/new", formOf(page, "allowances[0].name", "own data", "step", "yaml")...)
	c.Contains(c.Page(mona, saved.Header.Get("Location")).Text(), "id: family-copy", "per_child: 2MB", "on: own data", "allowance: own data")

	var old offerings.Draft // as the first form saved it
	mona.Post(drafts, offerings.Content{Form: &offerings.Form{ID: "old", Name: "Old", Currency: "EUR", Fee: "oops"}}, &old)
	c.Contains(c.Page(mona, "/console/catalog/drafts/"+old.ID).Body, `value="oops"`, "Enter a number such as 20")

	file := c.Page(c.User("omar", access.Agent), "/console/catalog/family?download=yaml")
	if !strings.HasPrefix(file.Body, "id: family\n") || !strings.Contains(file.Header.Get("Content-Disposition"), "family-v1.yaml") {
		t.Errorf("the download: %+v", file)
	}
}

func TestALaunchTellsSubscribersOnce(t *testing.T) {
	t.Parallel()
	c := startWithLeadTime(t)
	mona, boss := c.User("mona", access.Marketer), c.User("boss", access.Admin)
	mona.Refused(http.StatusConflict, http.MethodPost, "/v1/offerings/home/notice", `{}`)
	account := c.Text(`SELECT account FROM subscriptions`)
	c.Post("/v1/accounts/"+account+"/credit-limit", map[string]string{"amount": "21", "kind": "fixed"}, nil)
	editor := c.Page(mona, "/console/catalog/drafts/new?from=home")
	launch := c.SubmitPage(mona, "/console/catalog/drafts/new", formOf(editor, "recurring[0].price", "22")...).Header.Get("Location")
	page := c.Page(mona, launch)
	c.Contains(page.Text(), "Subscribers who get this version: 1.", "20.00 EUR 22.00 EUR", "Needs a second person",
		"Sent when the version is published", "north Not published yet 1")
	c.Contains(page.Text(), "They pay now They will pay Applies from 20.00 EUR a month",
		"fixed credit limit would be too small: at least 1", account)
	c.SubmitPage(mona, launch, formOf(page)...)
	var waiting struct{ Items []struct{ Says []string } }
	boss.Get("/v1/approvals", &waiting)
	c.Contains(fmt.Sprint(waiting), "home: present subscribers (1) pay 22.00 a month", "in place of 20.00", "too small")
	c.Lacks(c.Page(mona, launch).Body, `value="approved"`)
	c.SubmitPage(boss, launch, formOf(c.Page(boss, launch), "decision", "approved")...)
	c.Equal("the draft's address leads to", c.Page(mona, launch).Header.Get("Location"), "/console/catalog/home")
	c.Contains(c.Page(mona, "/console/catalog/home").Text(), "Approved by boss", "Asked by mona")

	for range 2 {
		c.SubmitPage(mona, "/console/catalog/notice?offering=home&version=2")
	}
	c.Await("the notice", func() bool {
		return strings.Contains(c.Page(mona, "/console/catalog/home").Text(), "Notice to customers Sent")
	})
	c.Equal("notices", c.Number(`SELECT count(*) FROM events WHERE kind = 'price.changed'`), int64(1))
}

func TestALargePlanIsNotReadForEveryPage(t *testing.T) {
	t.Parallel()
	c := testkit.StartAt(t, time.Now())
	ann := c.Subscriber("Ann", "ann", "north", "")
	grow := func(from, to int) {
		c.Exec(`INSERT INTO subscriptions (id, account, home, login, password, offering, barred, terminated, version, created_at)
			SELECT 's' || n::TEXT, account, 'south', 'l' || n::TEXT, password, offering, false, false, 1, created_at
			FROM subscriptions, generate_series($2::INT8, $3::INT8) AS n WHERE id = $1`, ann.Subscription, from, to)
	}
	figures := func(user testkit.User) string {
		var home offerings.Published
		var results struct {
			Pending bool
			Takers  struct{ Services, Sampled int }
		}
		user.Get("/v1/offerings/home", &home)
		user.Get("/v1/offerings/home/results", &results)
		return fmt.Sprint(home.Subscribers, results)
	}
	mona, nora := c.User("mona", access.Marketer), c.User("nora", access.Marketer, "north")
	grow(1, 5000)
	c.Want("map[north:1 south:5000] {true {0 0}}", figures(mona))
	c.Await("the results", func() bool { return figures(mona) == "map[north:1 south:5000] {false {5001 2000}}" })
	grow(5001, 5001)
	c.Want("map[north:1 south:5000] {false {5001 2000}}", figures(mona))
	c.Await("one region's results", func() bool { return figures(nora) == "map[north:1] {false {1 1}}" })
	c.Pass(61 * time.Minute)
	c.Await("new figures", func() bool { return figures(mona) == "map[north:1 south:5001] {false {5002 2000}}" })
}

func TestAColleaguesChangeLosesNoInput(t *testing.T) {
	c := testkit.Shared(t)
	mina := c.User("mina", access.Marketer)
	form := func(name string, more ...string) []string {
		return formOf(c.Page(mina, "/console/catalog/drafts/new?view=form"),
			append([]string{"name", name, "recurring[0].price", "9", "revision", "1"}, more...)...)
	}
	path := c.SubmitPage(mina, "/console/catalog/drafts/new", form("First", "step", "save")...).Header.Get("Location")
	c.SubmitPage(c.User("mark", access.Marketer), path, form("Second", "step", "save")...)
	refused := c.SubmitPage(mina, path, form("=1+1", "step", "save")...)
	if refused.Status != http.StatusConflict || !strings.Contains(refused.Body, `value="=1+1"`) || !strings.Contains(refused.Text(), "has changed the draft") {
		t.Fatalf("status %d: %s", refused.Status, refused.Text())
	}
	c.SubmitPage(mina, path, form("=1+1", "step", "fork")...)
	c.SubmitPage(mina, path+"/delete", "_step", "confirm")
	if text := c.Page(mina, "/console/catalog?q=PAY").Text(); !strings.Contains(text, "=1+1") ||
		strings.Contains(text, "Second") || strings.Contains(text, "Home 100") || !strings.Contains(text, "Pay as you go") {
		t.Errorf("the catalog: %s", text)
	}
}
