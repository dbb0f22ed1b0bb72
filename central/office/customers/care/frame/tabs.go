package frame

import (
	"cmp"
	"slices"

	"github.com/a-h/templ"

	"meridian/central/office/customers/care/status"
	"meridian/central/office/kit/console"
	"meridian/internal/web"
)

// Tab is a view of the customer. A feature adds its own with console.Extend. Users see it if they may open its page.
// It appears within one of the tabs of tabGroups.
type Tab struct {
	Label string // in English, through web.Mark
	Page  string // the part of the path after /console/customers/{id}/
	Order int

	Or   string                        // optional: a second page of the tab, for users who may not open the first
	Show func(o *status.Overview) bool // optional: whether this customer has the tab
}

// tabGroups are the tabs, each with the pages of its views. A view that is not listed joins the last one.
var tabGroups = []struct {
	label string
	pages []string
}{
	{web.Mark("Overview"), []string{""}},
	{web.Mark("Statement"), []string{"statement", "imported"}},
	{web.Mark("Invoices"), []string{"invoices", "collections", "credit", "billing"}},
	{web.Mark("Sessions"), []string{"sessions"}},
	{web.Mark("Orders"), []string{"orders", "contracts", "equipment"}},
	{web.Mark("Support"), []string{"tickets", "messages", "history"}},
	{web.Mark("Details"), []string{"details", "self-care"}},
}

// placeOf returns a view's tab, and its position there.
func placeOf(page string) (tab, position int) {
	for tab, g := range tabGroups {
		if position = slices.Index(g.pages, page); position >= 0 {
			return tab, position
		}
	}
	tab = len(tabGroups) - 1
	return tab, len(tabGroups[tab].pages)
}

// views returns the links that the user may open, for each tab.
func views(r *console.Request, o *status.Overview) [][]web.NavLink {
	link := func(page string) web.NavLink {
		href := Link(o.ID, page)
		return web.NavLink{Href: href, Current: href == r.HTTP.URL.EscapedPath(),
			Hide: page != "" && !r.CanOpen("/console/customers/{id}/"+page)}
	}
	all := console.Extensions[Tab](r)
	slices.SortStableFunc(all, func(a, b console.Extension[Tab]) int {
		_, first := placeOf(a.Part.Page)
		_, second := placeOf(b.Part.Page)
		return cmp.Or(cmp.Compare(first, second), cmp.Compare(a.Part.Order, b.Part.Order))
	})
	out := make([][]web.NavLink, len(tabGroups))
	for _, e := range all {
		l := link(e.Part.Page)
		if second := link(e.Part.Or); e.Part.Or != "" && (l.Hide || second.Current) {
			l = second
		}
		if l.Label = web.T(e.Words(r), e.Part.Label); !l.Hide && (e.Part.Show == nil || e.Part.Show(o)) {
			tab, _ := placeOf(e.Part.Page)
			out[tab] = append(out[tab], l)
		}
	}
	return out
}

// Tabs links the customer's tabs, and the views of the current one. A tab with one view has that view's name.
func Tabs(r *console.Request, o *status.Overview) templ.Component {
	var tabs []web.NavLink
	var below templ.Component
	for i, links := range views(r, o) {
		if len(links) < 2 {
			tabs = append(tabs, links...)
			continue
		}
		tab := web.NavLink{Label: web.T(r, tabGroups[i].label), Href: links[0].Href,
			Current: slices.ContainsFunc(links, func(l web.NavLink) bool { return l.Current })}
		if tabs = append(tabs, tab); tab.Current {
			below = web.Views(tab.Label, links...)
		}
	}
	return web.Group(web.Tabs(web.T(r, "Customer"), tabs...), below)
}
