package frame

import (
	"cmp"
	"slices"

	"github.com/a-h/templ"

	"meridian/central/office/care/status"
	"meridian/central/office/console"
	"meridian/internal/web"
)

// Tab is a view of the customer. A feature adds its own with console.Extend. Users see it if they may open its page.
type Tab struct {
	Label string // in English, through web.Mark
	Page  string // the part of the path after /console/customers/{id}/
	Order int

	Or   string                        // optional: a second page of the tab, for users who may not open the first
	Show func(o *status.Overview) bool // optional: whether this customer has the tab
}

// Tabs links the views of the customer that the user may open.
func Tabs(r *console.Request, o *status.Overview) templ.Component {
	link := func(page string) web.NavLink {
		href := Link(o.ID, page)
		return web.NavLink{Href: href, Current: href == r.HTTP.URL.EscapedPath(),
			Hide: page != "" && !r.CanOpen("/console/customers/{id}/"+page)}
	}
	tabs := console.Extensions[Tab](r)
	slices.SortStableFunc(tabs, func(a, b console.Extension[Tab]) int { return cmp.Compare(a.Part.Order, b.Part.Order) })
	links := make([]web.NavLink, len(tabs))
	for i, e := range tabs {
		l := link(e.Part.Page)
		if second := link(e.Part.Or); e.Part.Or != "" && (l.Hide || second.Current) {
			l = second
		}
		l.Label, l.Hide = web.T(e.Words(r), e.Part.Label), l.Hide || e.Part.Show != nil && !e.Part.Show(o)
		links[i] = l
	}
	return web.Tabs(web.T(r, "Customer"), links...)
}
