package pages

import (
	"cmp"
	"context"
	"io"
	"net"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/a-h/templ"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/core/access"
	"meridian/central/office/customers/care/frame"
	"meridian/central/office/customers/records"
	"meridian/central/office/customers/records/idfile"
	"meridian/central/office/customers/records/ownfields"
	"meridian/central/office/kit/console"
	"meridian/internal/pure/feed"
	"meridian/internal/web"
)

const suggestions = "8"

// searchPage opens the only match, and otherwise lists the matches.
func searchPage(r *console.Request) error {
	var found records.Page
	q, reads := r.Query("q"), r.Can(access.CustomersRead)
	if q != "" && reads {
		if err := r.Get(web.URL(apiPath, "q", q, "limit", suggestions), &found); err != nil && !fault.Is(err, fault.Invalid) {
			return err
		}
	}
	var others []web.Cell
	var list string // of the first kind that has matches
	for _, finder := range console.Extensions[console.Finder](r) {
		if cells := finder.Part.Find(r, q); len(cells) > 0 {
			others, list = append(others, cells...), cmp.Or(list, finder.Part.List(q))
		}
	}
	switch {
	case r.Suggesting():
		cells := make([]web.Cell, len(found.Items))
		for i := range found.Items {
			c := &found.Items[i]
			cells[i] = customerCell(r, c.ID, c.Name).
				WithNote(web.Join(r, numbers(c), strings.Join(c.Regions, ", "), web.LTR(r, first(c.Phones)), foundBy(r, c)))
		}
		return r.Fragment(web.Suggestions(append(cells, others...)))
	case len(found.Items) == 0 && len(others) == 1:
		return r.Redirect(others[0].Href, "")
	case len(found.Items) == 0 && len(others) > 1:
		return r.Redirect(list, "")
	case len(found.Items) == 1 && len(others) == 0 && !found.Incomplete:
		return r.Redirect(frame.Link(found.Items[0].ID, ""), "")
	case !reads:
		return r.Render(web.T(r, "Search"), web.Header(web.Head{Title: web.T(r, "Search")}), web.Empty(web.T(r, "Nothing found")))
	}
	return listCustomers(r, others)
}

// chosenAction returns the page of the customer that the parameter do names: the user has picked an action, and now
// picks the customer.
func chosenAction(r *console.Request) string {
	if do := r.Query("do"); r.CanOpen(listPath + "/{id}/" + do) {
		return do
	}
	return ""
}

// isAddress reports whether text is an IP or MAC address.
func isAddress(text string) bool {
	_, err := net.ParseMAC(text)
	return err == nil || net.ParseIP(text) != nil
}

func first(values []string) string {
	if len(values) == 0 {
		return ""
	}
	return values[0]
}

func numbers(c *records.Summary) string {
	list := make([]string, len(c.Accounts))
	for i := range c.Accounts {
		list[i] = cmp.Or(c.Accounts[i].Number, c.Accounts[i].ID)
	}
	if c.AccountCount > len(list) {
		list = append(list, "…")
	}
	return strings.Join(list, ", ")
}

// foundBy explains a match that the row itself does not show.
func foundBy(ctx context.Context, c *records.Summary) string {
	if slices.Contains([]string{"", "name", "account", "id"}, c.MatchedBy) {
		return ""
	}
	return web.T(ctx, "Found by: {field}", label(ctx, c.MatchedBy))
}

func customersPage(r *console.Request) error { return listCustomers(r, nil) }

// listCustomers shows the search's other matches above the list.
func listCustomers(r *console.Request, others []web.Cell) error {
	choices, err := loadChoices(r)
	if err != nil {
		return err
	}
	var incomplete, none, explain bool
	list := console.List[records.Summary]{
		Title: web.T(r, "Customers"), Path: apiPath, Columns: customerColumns(r, false), ExportColumns: customerColumns(r, true),
		Filters: slices.Concat([]web.Field{{Name: "q", Label: web.T(r, "Find"), Type: "search"},
			{Name: currentFilter, Label: web.T(r, "Current customers"), Type: "checkbox"},
			{Name: "kind", Label: web.T(r, "Kind"), Options: options(r, "individual", "company")}}, choices.filters()),
		Actions: []web.Action{
			{Label: web.T(r, "New customer"), Href: newPath, Primary: true, Hide: !r.Can(access.CustomersWrite)},
			{Label: web.T(r, "Possible duplicates"), Href: listPath + "/duplicates", Hide: !r.CanOpen(listPath + "/duplicates")},
		},
		Empty: web.T(r, "There are no customers yet. Create one, or import a file with meridian ctl import subscribers."),
		Fetch: func(query url.Values) (api.List[records.Summary], error) {
			query.Del("do")
			query.Set("services", strconv.FormatBool(r.Query("only") == ""))
			if !query.Has("q") && !query.Has("sort") {
				query.Set("sort", "-created")
			}
			var page records.Page
			err := fetch(r, apiPath, query, &page)
			incomplete, none = page.Incomplete, err == nil && len(page.Items) == 0
			return page.List, err
		},
		Above: templ.ComponentFunc(func(ctx context.Context, w io.Writer) error {
			switch {
			case incomplete:
				return web.Notice(web.Warn, "", web.T(ctx, "More customers may match than one search can show. Add a word or more digits.")).Render(ctx, w)
			case r.Query("q") != "" && !r.Can(access.PersonalRead):
				return web.Notice(web.Info, "", web.T(ctx, "Your role can search by account number only.")).Render(ctx, w)
			case none && isAddress(r.Query("q")) && r.CanOpen("/console/sessions"):
				return web.Notice(web.Info, "", web.T(ctx, "The address of a session that has just begun is not in the search yet."),
					web.Action{Label: web.T(ctx, "Search open sessions"), Href: web.URL("/console/sessions", "q", r.Query("q"))}).Render(ctx, w)
			case explain && !none:
				return currentNote(r).Render(ctx, w)
			}
			return nil
		}),
	}
	if r.Query("q") == "" {
		list.Count = func(query url.Values) (int, bool, error) { return countCustomers(r, query) }
	}
	if chosenAction(r) != "" {
		list.Title, list.Filters = web.T(r, "Choose the customer"), append(list.Filters, web.Field{Name: "do", Type: "hidden"})
	}
	list.Filters = append(list.Filters, web.Field{Name: "parent", Type: "hidden"})
	if len(others) > 0 {
		links := make([]web.Action, len(others))
		for i, c := range others {
			links[i] = web.Action{Label: c.Text, Href: c.Href}
		}
		list.Above = web.Group(web.Notice(web.Neutral, "", web.T(r, "Also found:"), links...), list.Above)
	}
	values := func(c *records.Summary) ownfields.Values { return ofRecord(&c.Record) }
	if err := withOwnFields(r, &list, ownfields.Customer, values); err != nil {
		return err
	}
	filter := setFilters(r, list.Filters)
	explain = resemblesHome(filter) && r.Can(access.ReportsRead) // other users have no such figure on Home
	if explain && r.Query("only") == currentFilter {
		return serveCurrentNote(r, filter)
	}
	list = idfile.WithIDs(func(c records.Summary) []string { return []string{c.ID} }, list)
	return serveSelectable(r, func(c *records.Summary) (string, string) { return c.ID, c.Name }, list)
}

// customerColumns are for the page or for a file, which has plain values in more columns.
func customerColumns(r *console.Request, file bool) []web.Column[records.Summary] {
	type row = records.Summary
	personal, money := r.Can(access.PersonalRead), r.Can(access.MoneyRead)
	name := web.Column[row]{Title: web.T(r, "Name"), Cell: func(c row) web.Cell {
		kind := ""
		if c.Kind == "company" {
			kind = label(r, cmp.Or(c.Unit, c.Kind))
		}
		return customerCell(r, c.ID, c.Name).WithNote(web.Join(r, kind, strings.Join(c.Tags, ", "), foundBy(r, &c)))
	}}
	if personal {
		name.Sort = "name"
	}
	return []web.Column[row]{
		name,
		{Title: web.T(r, "Kind"), Hide: !file, Cell: func(c row) web.Cell { return web.Text(label(r, cmp.Or(c.Unit, c.Kind))) }},
		{Title: web.T(r, "Account"), Cell: func(c row) web.Cell { return web.Text(numbers(&c)) }},
		{Title: web.T(r, "Phone"), Hide: !personal || file, Cell: func(c row) web.Cell { return web.ID(first(c.Phones)) }},
		{Title: web.T(r, "Plan"), Hide: file, Cell: func(c row) web.Cell { return planCell(r, &c) }},
		{Title: web.T(r, "Region"), Cell: func(c row) web.Cell { return regionCell(&c) }},
		{Title: web.T(r, "Status"), Cell: func(c row) web.Cell { return statusCell(r, &c, !file) }},
		{Title: web.T(r, "Balance"), Numeric: true, Hide: !money, Cell: func(c row) web.Cell { return balanceOf(r, &c) }},
		{Title: web.T(r, "Currency"), Hide: !money || !file, Cell: func(c row) web.Cell {
			if c.AccountCount != 1 {
				return web.Cell{}
			}
			return web.Text(c.Accounts[0].Currency)
		}},
		{Title: web.T(r, "Tags"), Hide: !file, Cell: func(c row) web.Cell { return web.Text(strings.Join(c.Tags, ", ")) }},
		{Title: web.T(r, "Created"), Sort: "created", Cell: func(c row) web.Cell { return dayCell(r, c.CreatedAt) }},
		{Title: web.T(r, "Plan"), Hide: !file, Cell: func(c row) web.Cell { return planCell(r, &c) }},
	}
}

// overallStatus shows the status that most needs attention.
func overallStatus(ctx context.Context, statuses []string) web.Cell {
	for _, status := range []string{feed.BlockedSuspended, records.Unpaid, records.Barred, records.Active, feed.BlockedPaused, records.Terminated} {
		if slices.Contains(statuses, status) {
			return statusTag(ctx, status)
		}
	}
	return web.Tag(web.Neutral, web.T(ctx, "No services"))
}

// balanceOf links to the accounts if there are several: money in one does not pay for another.
func balanceOf(ctx context.Context, c *records.Summary) web.Cell {
	switch c.AccountCount {
	case 0:
		return web.Cell{}
	case 1:
		return web.MoneyCell(ctx, c.Accounts[0].Balance, c.Accounts[0].Currency)
	}
	return web.Link(web.N(ctx, c.AccountCount, "{n} account", "{n} accounts"), web.URL("/console/accounts", "customer", c.ID))
}
