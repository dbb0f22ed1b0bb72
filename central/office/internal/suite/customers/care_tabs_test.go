package customers_test

import (
	"net/http"
	"regexp"
	"strings"
	"testing"

	"meridian/central/access"
	"meridian/central/office/internal/fixture"
	"meridian/central/office/officetest"
)

var (
	tabBar  = regexp.MustCompile(`(?s)<nav class="tabs".*?</nav>`)
	tabLink = regexp.MustCompile(`(?s)<a .*?</a>`)
)

// tabsOf returns the labels of a page's tabs.
func tabsOf(page officetest.Page) string {
	var labels []string
	for _, link := range tabLink.FindAllString(tabBar.FindString(page.Body), -1) {
		labels = append(labels, officetest.Page{Body: link}.Text())
	}
	return strings.Join(labels, ", ")
}

func TestCustomerPageShowsTheTabsThatFeaturesAdd(t *testing.T) {
	t.Parallel()
	const page = "/console/customers/ann"
	c := fixture.Start(t)
	subscriber(c, "ann", "Ann Lee", "north", nil)

	// Only an imported customer has the tab Old system.
	admin := c.User("boss", access.Admin)
	const all = "Overview, Statement, Invoices, Sessions, Orders, Tickets, Equipment, Contracts, Self-care, Credit, " +
		"Collections, Billing, Messages, History, Details"
	c.Equal("an admin's tabs", tabsOf(c.Page(admin, page)), all)

	// Each label comes from the translations of its own feature, whichever feature renders the page.
	admin.Principal.Language = "ru"
	for _, path := range []string{page, page + "/tickets"} {
		c.Equal("the Russian tabs of "+path, tabsOf(c.Page(admin, path)),
			"Обзор, Выписка, Счета, Сессии, Заказы, Обращения, Оборудование, Договоры, Личный кабинет, Кредит, "+
				"Взыскание, Расчёты, Сообщения, История, Сведения")
	}

	c.Post("/v1/roles", `{"name":"reader","permissions":["customers:read"]}`, nil)
	c.Post("/v1/roles", `{"name":"biller","permissions":["customers:read","money:read","invoices:read"]}`, nil)
	reader, biller := c.User("reader", "reader"), c.User("biller", "biller")
	c.Equal("the invoices without invoices:read", c.Page(reader, page+"/invoices").Status, http.StatusForbidden)
	c.Equal("a reader's tabs", tabsOf(c.Page(reader, page)), "Overview, Messages, History, Details")
	c.Equal("the invoices with invoices:read", c.Page(biller, page+"/invoices").Status, http.StatusOK)
	c.Contains(tabsOf(c.Page(biller, page)), "Invoices")
}
