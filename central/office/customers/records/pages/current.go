package pages

import (
	"net/url"

	"github.com/a-h/templ"

	"meridian/central/office/customers/records"
	"meridian/central/office/kit/console"
	"meridian/internal/web"
)

// currentFilter keeps the customers that Home and the reports count.
const currentFilter = "current"

// countCustomers counts the customers who match a page's filters. more is set if the count stopped at its limit.
func countCustomers(r *console.Request, query url.Values) (n int, more bool, err error) {
	query.Del("do")
	query.Set("count", "true")
	var page records.Page
	err = fetch(r, apiPath, query, &page)
	return page.Total, page.Incomplete, err
}

// resemblesHome reports whether a reader would expect the list to count what Home counts, although it does not.
// Home can be narrowed to a branch, and to nothing else.
func resemblesHome(filter url.Values) bool {
	return len(filter) == 0 || len(filter) == 1 && filter.Has("branch")
}

// currentNote says why the list has more customers than Home. The browser asks for its numbers after the page has loaded.
func currentNote(r *console.Request) templ.Component {
	return currentView(web.Here(r, "after", "", "only", currentFilter), uncountedNote(r), currentLink(r))
}

func uncountedNote(r *console.Request) string {
	return web.T(r, "This list includes customers who have left or have no service yet. Home counts only the current ones.")
}

func currentLink(r *console.Request) string {
	return web.Here(r, "after", "", "only", "", currentFilter, "true")
}

// serveCurrentNote responds with the note and its numbers. A list that is too long to count gets none.
func serveCurrentNote(r *console.Request, filter url.Values) error {
	all, more, err := countCustomers(r, filter)
	if err != nil {
		return err
	}
	if more {
		return r.Fragment(currentView("", uncountedNote(r), currentLink(r)))
	}
	filter.Set(currentFilter, "true")
	current, _, err := countCustomers(r, filter)
	if err != nil {
		return err
	}
	text := web.T(r, "Current customers, as counted on Home: {current}. Customers who have left or have no service yet: {others}.",
		web.Number(r, current), web.Number(r, max(all-current, 0)))
	return r.Fragment(currentView("", text, currentLink(r)))
}
