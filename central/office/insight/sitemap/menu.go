package sitemap

import (
	"slices"
	"strings"

	"meridian/central/core/access"
	"meridian/central/office/kit/console"
	"meridian/internal/web"
)

// acquiredBranches is also in Settings, beside the other ways to bring customers in.
var acquiredBranches = page{label: web.Mark("Acquired branches"), path: "branches", owns: "new-branch",
	hint: web.Mark("Migration from another billing system")}

// daily is the menu above Settings. It has room for no further section.
var daily = []section{
	{web.Mark("Home"), []page{
		{label: web.Mark("Home"), path: ""},
		{label: web.Mark("Approvals"), path: "approvals"},
	}},
	{web.Mark("Customers"), []page{
		{label: web.Mark("Customers"), path: "customers", owns: "search"},
		{label: web.Mark("Accounts"), path: "accounts"},
		{label: web.Mark("Services"), path: "subscriptions"},
		{label: web.Mark("Service changes"), path: "orders", among: ownersAnd(access.ServicesWrite, access.NetworkRead)},
		{label: web.Mark("Mass changes"), path: "mass-changes", among: ownersAnd(access.CustomersWrite,
			access.ServicesWrite, access.BalancesAdjust, access.CreditWrite)},
		acquiredBranches,
	}},
	{web.Mark("Sales"), []page{
		{label: web.Mark("Orders"), path: "sales-orders", among: ownersAnd(access.SalesWrite, access.CreditWrite)},
		{label: web.Mark("Leads"), path: "leads", among: ownersAnd(access.SalesWrite)},
		{label: web.Mark("Terminations"), path: "terminations"},
		{label: web.Mark("Contracts"), path: "contracts"},
		{label: web.Mark("Equipment"), path: "equipment", owns: "equipment-rentals"},
		{label: web.Mark("Applicant checks"), path: "screening", owns: "credit-checks",
			hint: web.Mark("Duplicates, blocklist and credit checks")},
		{label: web.Mark("Dealers"), path: "dealers", national: true, also: access.MoneyRead, owns: "dealer-statements"},
	}},
	{web.Mark("Support"), []page{
		{label: web.Mark("Tickets"), path: "tickets"},
		{label: web.Mark("Outages"), path: "outages"},
		{label: web.Mark("Support mailbox"), path: "mailbox", national: true, also: access.TicketsWrite},
	}},
	{web.Mark("Payments"), []page{
		{label: web.Mark("Payments"), path: "payments", also: access.CustomersRead},
		{label: web.Mark("Cash desk"), path: "cash", also: access.MoneyRead, hint: web.Mark("Shifts and receipts")},
		{label: web.Mark("Bank statements"), path: "bank/imports", national: true, also: access.MoneyRead},
		{label: web.Mark("Unidentified payments"), path: "bank/unidentified", national: true, also: access.MoneyRead},
		{label: web.Mark("Terminals and agents"), path: "terminals", national: true, also: access.MoneyRead},
		{label: web.Mark("Duplicate payments"), path: "duplicate-payments", national: true, owns: "card-notices"},
		{label: web.Mark("Vouchers"), path: "vouchers", national: true, also: access.MoneyRead},
	}},
	{web.Mark("Billing"), []page{
		{label: web.Mark("Invoices"), path: "invoices"},
		{label: web.Mark("Billing runs"), path: "billing/runs", national: true, among: ownersAnd(access.InvoicesIssue),
			hint: web.Mark("Month end")},
		{label: web.Mark("Collections"), path: "collections/debtors", among: ownersAnd(access.CollectionsManage),
			hint: web.Mark("Debtors and reminders")},
		{label: web.Mark("Books"), path: "books", national: true, also: access.MoneyRead,
			hint: web.Mark("Trial balance, journal, receivables and tax report")},
	}},
	{web.Mark("Catalog"), []page{
		{label: web.Mark("Catalog"), path: "catalog", owns: "promotions plan-forecasts",
			among: ownersAnd(access.CatalogWrite, access.ServicesWrite, access.BooksRead),
			hint:  web.Mark("Plans, tariffs and prices")},
		{label: web.Mark("Plan advisor"), path: "advisor", also: access.CatalogRead, among: ownersAnd(access.SalesWrite)},
		{label: web.Mark("Campaigns"), path: "campaigns", national: true},
	}},
	{web.Mark("Network"), []page{
		{label: web.Mark("Regions"), path: "regions", owns: "nas nodes", hint: web.Mark("Nodes and routers (NAS)")},
		{label: web.Mark("Sessions"), path: "sessions", hint: web.Mark("Who is online")},
		{label: web.Mark("Login log"), path: "logins", hint: web.Mark("Why logins fail")},
		{label: web.Mark("Alarms"), path: "region-alarms"},
		{label: web.Mark("Test a login"), path: "test-login", also: access.PersonalRead},
		{label: web.Mark("IP lookup"), path: "ip-lookup", hint: web.Mark("Who had an IP address")},
	}},
	{web.Mark("Reports"), []page{
		{label: web.Mark("Reports"), path: "reports"},
		{label: web.Mark("Revenue assurance"), path: "assurance", national: true, also: access.MoneyRead, owns: "assurance-cases region-actions",
			hint: web.Mark("Fraud and lost revenue")},
		{label: web.Mark("Churn risk"), path: "churn", national: true, also: access.MoneyRead},
		{label: web.Mark("Audit log"), path: "audit", national: true, hint: web.Mark("Who changed what")},
	}},
}

// fit says how well a path below /console/ belongs to the page: not at all if it is 0.
func (p page) fit(path string) int {
	first, _, _ := strings.Cut(path, "/")
	own, _, _ := strings.Cut(p.path, "/")
	switch {
	case strings.HasPrefix(path+"/", p.path+"/"):
		return 2 + len(p.path)
	case first == own && first != "profile", slices.Contains(strings.Fields(p.owns), first):
		return 1
	}
	return 0
}

// locate returns the section and the page to which a path belongs, or -1 twice.
func locate(sections []section, path string) (inSection, atPage int) {
	inSection, atPage = -1, -1
	best := 0
	for i, s := range sections {
		for k, p := range s.pages {
			if n := p.fit(path); n > best {
				inSection, atPage, best = i, k, n
			}
		}
	}
	return inSection, atPage
}

// navigation returns the user's menu, and the pages of the section that they are in.
func navigation(r *console.Request) (menu, pages []web.NavLink) {
	sections, groups := keep(r, daily, page.listed), keep(r, settings, page.listed)
	all := slices.Concat(sections, groups)
	current, at := locate(all, strings.TrimPrefix(r.HTTP.URL.Path, console.HomePath))
	for i, s := range sections {
		menu = append(menu, web.NavLink{Label: web.T(r, s.label), Href: s.pages[0].href(), Current: i == current,
			Icon: strings.ToLower(s.label)})
	}
	if approvals.allowed(r) && !web.Background(r.HTTP) {
		menu[0].Count, _ = approvals.count(r, &responses{}) // a page is still useful without its badge
	}
	if len(groups) > 0 {
		menu = append(menu, web.NavLink{Label: web.T(r, "Settings"), Href: settingsPath, Icon: "settings",
			Current: current >= len(sections) || r.HTTP.URL.Path == settingsPath})
	}
	// The page of one object, such as a customer, has tabs of its own.
	if current < 0 || len(all[current].pages) < 2 || strings.Contains(strings.TrimSuffix(r.HTTP.Pattern, "{$}"), "{") {
		return menu, nil
	}
	for i, p := range all[current].pages {
		pages = append(pages, web.NavLink{Label: web.T(r, p.label), Href: p.href(), Current: i == at})
		if p.path == approvals.path {
			pages[i].Count = menu[0].Count
		}
	}
	return menu, pages
}
