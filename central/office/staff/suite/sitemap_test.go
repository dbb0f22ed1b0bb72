package suite_test

import (
	"html"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"

	"meridian/central/core/access"
	"meridian/central/office/insight/sitemap"
	"meridian/central/office/kit/console"
	"meridian/central/office/testkit"
)

var anchor = regexp.MustCompile(`(?s)<a [^>]*href="([^"]*)"[^>]*>(.*?)</a>`)

// linksIn returns the labels and addresses of the links between two marks of a page.
func linksIn(page testkit.Page, from, to string) (labels, addresses []string) {
	_, part, _ := strings.Cut(page.Body, from)
	part, _, _ = strings.Cut(part, to)
	for _, m := range anchor.FindAllStringSubmatch(part, -1) {
		label, _, _ := strings.Cut(m[2], "<small")
		labels, addresses = append(labels, testkit.Page{Body: label}.Text()), append(addresses, html.UnescapeString(m[1]))
	}
	return labels, addresses
}

//meridian:deep
//meridian:norace
func TestSitemap(t *testing.T) {
	t.Parallel()
	c := testkit.Start(t)
	ann := c.Subscriber("Ann Lee", "ann", "north", "")
	users := map[access.Role]testkit.User{}
	for role := range access.BuiltInRoles() {
		users[role] = c.User("the-"+string(role), role)
	}
	admin, agent := users[access.Admin], users[access.Agent]

	t.Run("it names only pages that exist", func(t *testing.T) {
		pages := c.Env.Console.Registered()
		for _, path := range sitemap.Paths() {
			if !slices.ContainsFunc(pages, func(p console.Page) bool { return p.Path == path && p.Method == http.MethodGet }) {
				t.Errorf("no page is registered at %s", path)
			}
		}
	})
	t.Run("each role has its own menu of at most ten entries", func(t *testing.T) { testMenus(t, c, users) })
	t.Run("every listed page opens", func(t *testing.T) {
		for _, user := range []testkit.User{admin, users[access.Cashier], c.User("local", access.NOC, "north")} {
			openListed(t, c, user)
		}
	})
	t.Run("the search finds pages, settings and actions", func(t *testing.T) { testFinding(t, c, users, ann.Customer) })

	t.Run("the home page lists the role's work", func(t *testing.T) {
		finance, cashier := users[access.Finance], users[access.Cashier]
		cashier.Do("POST", "/v1/deposits", "", testkit.Body{"account": ann.Account, "amount": "5000.00", "currency": "EUR", "method": "card"})
		c.Post("/v1/tickets", testkit.Body{"customer": ann.Customer, "subject": "Slow", "text": "Slow in the evening", "category": "connection"}, nil)
		c.Post("/v1/outages", `{"title":"Cable","regions":["north"],"text":"A cable is cut."}`, nil)
		testkit.Contains(t, c.Page(finance, "/console/").Text(), "Requests for your approval 1", "Unassigned tickets 1")
		testkit.Contains(t, c.Page(agent, "/console/").Text(), "Ongoing outages 1", "Unassigned tickets 1")
		testkit.Lacks(t, c.Page(cashier, "/console/").Text(), "Requests for your approval", "tickets", "outages")
		testkit.Contains(t, c.Page(users[access.Marketer], "/console/").Text(), "Nothing waits for you.")
		for role, user := range users {
			if text := c.Page(user, "/console/").Text(); strings.Contains(text, "Not counted") {
				t.Errorf("%s: %s", role, text)
			}
		}

		// Whoever opens the customer learns of the outage, also without tickets:read.
		testkit.Contains(t, c.Page(cashier, "/console/customers/"+ann.Customer+"/statement").Text(), "Known outage: A cable is cut.")
		omar := c.Subscriber("Omar Haddad", "omar", "south", "")
		testkit.Lacks(t, c.Page(cashier, "/console/customers/"+omar.Customer).Text(), "outage")
	})
}

func testMenus(t *testing.T, c *testkit.World, users map[access.Role]testkit.User) {
	want := map[access.Role]string{
		access.Admin:    "Home, Customers, Sales, Support, Payments, Billing, Catalog, Network, Reports, Settings",
		access.Agent:    "Home, Customers, Sales, Support, Payments, Billing, Catalog, Network",
		access.Cashier:  "Home, Customers, Payments, Billing",
		access.Marketer: "Home, Catalog, Reports",
		access.NOC:      "Home, Customers, Support, Network, Reports, Settings",
	}
	for role, user := range users {
		menu, _ := linksIn(c.Page(user, "/console/"), `<nav class="side"`, "</nav>")
		if got := strings.Join(menu, ", "); len(menu) > 10 || want[role] != "" && got != want[role] {
			t.Errorf("the menu of %s is %s; a new page belongs in a section or in Settings", role, got)
		}
	}
	for _, language := range []string{"ru", "ar"} {
		menu, _ := linksIn(c.Page(users[access.Admin], "/console/?lang="+language), `<nav class="side"`, "</nav>")
		if len(slices.Compact(slices.Sorted(slices.Values(menu)))) != 10 {
			t.Errorf("two entries have one name: %s", menu)
		}
	}
	for path, want := range map[string]string{
		"/console/billing/new-run": "Billing", "/console/billing/tax": "Settings", "/console/bank/upload": "Payments",
		"/console/collections/dry-run": "Billing", "/console/collections/policies": "Settings", "/console/approvals/mine": "Home",
		"/console/branches": "Customers", "/console/new-branch": "Customers", "/console/mass-changes": "Customers",
	} {
		_, current, _ := strings.Cut(c.Page(users[access.Admin], path).Body, `aria-current="page">`)
		if !strings.HasPrefix(current, want) {
			t.Errorf("at %s the menu marks %.20q, want %s", path, current, want)
		}
	}
}

// openListed follows the menu, the pages of each section, Settings, and the links of the home page.
func openListed(t *testing.T, c *testkit.World, user testkit.User) {
	home := c.Page(user, "/console/")
	_, menu := linksIn(home, `<nav class="side"`, "</nav>")
	_, paths := linksIn(home, "Your work", "</main>")
	for _, entry := range menu {
		_, pages := linksIn(c.Page(user, entry), `<nav class="section"`, "</nav>")
		paths = append(append(paths, entry), pages...)
	}
	_, settings := linksIn(c.Page(user, "/console/settings"), `<div class="index"`, "</main>")
	for _, path := range slices.Compact(slices.Sorted(slices.Values(append(paths, settings...)))) {
		if page := c.Page(user, path); page.Status != http.StatusOK && page.Status != http.StatusSeeOther {
			t.Errorf("%s at %s: status %d: %s", user.Principal.Role, path, page.Status, page.Text())
		}
	}
}

func testFinding(t *testing.T, c *testkit.World, users map[access.Role]testkit.User, ann string) {
	admin, russian := users[access.Admin], users[access.Admin]
	russian.Principal.Language = "ru"
	for _, tc := range []struct {
		user    testkit.User
		q, want string
	}{
		{admin, "tax", "/console/billing/tax"},
		{admin, "VAT", "/console/billing/tax"},
		{admin, "MRR", "/console/reports/recurring-revenue"},
		{russian, "arpu", "/console/reports/arpu?period=last_30_days"},
		{admin, "hotspot", "/console/vouchers/new?kind=hotspot"},
		{admin, "discount", "/console/settings?q=discount"},
		{admin, "smtp", "/console/notifications/channels"},
		{admin, "webhook", "/console/webhooks"},
		{admin, "acquired branches", "/console/branches"}, // one match, although it is in the menu and in Settings
		{admin, "change the plan", "/console/customers?do=change-plan"},
		{admin, "Ann", "/console/customers/" + ann}, // not "Announce an outage"
		{admin, "reminders", "/console/settings?q=reminders"},
		{russian, "налоги", "/console/billing/tax"},
		{russian, "НДС", "/console/billing/tax"},
		{russian, "vat", "/console/billing/tax"},
		{users[access.Marketer], "campaigns", "/console/campaigns"},
		{users[access.Marketer], "Ann", ""},
		{users[access.Agent], "webhooks", ""},
	} {
		page := c.Page(tc.user, "/console/search?q="+url.QueryEscape(tc.q))
		if got := page.Header.Get("Location"); got != tc.want || tc.want == "" && page.Status != http.StatusOK {
			t.Errorf("%s searches %q: status %d, led to %q, want %q", tc.user.Principal.Role, tc.q, page.Status, got, tc.want)
		}
	}
	testkit.Contains(t, c.Page(admin, "/console/search?suggest=1&q=ann").Text(), "Ann Lee", "Announce an outage")
	testkit.Contains(t, c.Page(admin, "/console/settings?q=remind").Text(), "Collections", "Collection policies")
	testkit.Contains(t, c.Page(admin, "/console/customers?do=change-plan&q=ann").Body, "Choose the customer", "/console/customers/"+ann+"/change-plan")
	testkit.Lacks(t, c.Page(users[access.Cashier], "/console/customers?do=change-plan").Body, "/change-plan")

	c.Post("/v1/customers", `{"kind":"company","name":"Tax Office"}`, nil)
	testkit.Contains(t, c.Page(admin, "/console/search?q=tax").Body, "Tax Office", "Also found:", `href="/console/billing/tax"`)
}
