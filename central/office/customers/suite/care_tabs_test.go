package suite_test

import (
	"net/http"
	"regexp"
	"strings"
	"testing"

	"meridian/central/core/access"
	"meridian/central/office/testkit"
)

var (
	tabBar  = regexp.MustCompile(`(?s)<nav class="tabs".*?</nav>`)
	viewBar = regexp.MustCompile(`(?s)<nav class="views".*?</nav>`)
	tabLink = regexp.MustCompile(`(?s)<a .*?</a>`)
)

// tabsOf returns the labels of a page's tabs.
func tabsOf(page testkit.Page) string { return labelsOf(tabBar, page) }

func labelsOf(bar *regexp.Regexp, page testkit.Page) string {
	var labels []string
	for _, link := range tabLink.FindAllString(bar.FindString(page.Body), -1) {
		labels = append(labels, testkit.Page{Body: link}.Text())
	}
	return strings.Join(labels, ", ")
}

func TestCustomerPageShowsTheTabsThatFeaturesAdd(t *testing.T) {
	c := testkit.Shared(t)
	const page = "/console/customers/tess"
	subscriber(c, "tess", "Tess Lee", "north", nil)

	admin := c.User("boss", access.Admin)
	tabs := tabsOf(c.Page(admin, page))
	c.Equal("an admin's tabs", tabs, "Overview, Statement, Invoices, Sessions, Orders, Support, Details")
	if n := strings.Count(tabs, ",") + 1; n > 7 {
		t.Errorf("the customer page has %d tabs: put a new view into one of the seven", n)
	}
	for view, want := range map[string]string{
		"": "", "/statement": "", // only an imported customer has the view Old system
		"/credit": "Invoices, Collections, Credit, Billing", "/equipment": "Orders, Contracts, Equipment",
		"/history": "Tickets, Messages, History", "/details": "Details, Self-care",
	} {
		c.Equal("the views beside "+view, labelsOf(viewBar, c.Page(admin, page+view)), want)
	}

	// Each label comes from the translations of its own feature, whichever feature renders the page.
	admin.Principal.Language = "ru"
	for _, path := range []string{page + "/history", page + "/tickets"} {
		c.Equal("the Russian tabs of "+path, tabsOf(c.Page(admin, path)), "Обзор, Выписка, Счета, Сессии, Заказы, Поддержка, Сведения")
		c.Equal("the Russian views of "+path, labelsOf(viewBar, c.Page(admin, path)), "Обращения, Сообщения, История")
	}

	c.Post("/v1/roles", `{"name":"reader","permissions":["customers:read"]}`, nil)
	c.Post("/v1/roles", `{"name":"biller","permissions":["customers:read","money:read","invoices:read"]}`, nil)
	reader, biller := c.User("reader", "reader"), c.User("biller", "biller")
	c.Equal("the invoices without invoices:read", c.Page(reader, page+"/invoices").Status, http.StatusForbidden)
	c.Equal("a reader's tabs", tabsOf(c.Page(reader, page)), "Overview, Support, Details")
	c.Equal("the invoices with invoices:read", c.Page(biller, page+"/invoices").Status, http.StatusOK)
	c.Contains(tabsOf(c.Page(biller, page)), "Invoices")
}
