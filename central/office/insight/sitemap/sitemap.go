// Package sitemap says where each page of the console belongs. It serves the menu, Settings, the search for pages and
// actions, and the home page with its list of work.
//
// A page for daily work joins a section in menu.go, and one that is set once joins a group in settings.go. A task that
// users may search for goes into actions.go, and a queue that people must empty into work.go.
package sitemap

import (
	"slices"
	"strings"

	"meridian/central/core/access"
	"meridian/central/office/kit/console"
	"meridian/internal/web"
)

const textContext = web.Context("sitemap")

const settingsPath = "/console/settings"

// Register adds the menu and the pages. Sections of the home page that are registered later appear below the work.
func Register(c *console.Console) {
	p := c.Pages(textContext)
	p.Get(console.HomePath, access.SignedIn, homePage)
	p.Get(settingsPath, access.SignedIn, settingsPage)
	p.Home(access.SignedIn, workSection)
	p.Menu(navigation)
	console.Extend(p, console.Finder{Find: suggest, List: func(q string) string { return web.URL(settingsPath, "q", q) }})
}

// page is a place in the console. Its texts are in English, through web.Mark.
type page struct {
	label string
	path  string // below /console/, with any query
	hint  string // what it is for; the search reads it too

	// A user finds the page if they may open it, and meet these two conditions.
	national bool
	also     access.Permission
	// If set, only users with one of these have it in the menu, in Settings or on the home page.
	among []access.Permission

	owns string // other first parts of paths that belong to it, separated by spaces
}

// section is an entry of the menu, or a group of Settings.
type section struct {
	label string
	pages []page
}

// ownersAnd returns the permissions of those who work with a page, and that of auditors, who read everything.
func ownersAnd(owners ...access.Permission) []access.Permission {
	return append(owners, access.AuditRead)
}

func (p page) href() string { return console.HomePath + p.path }

// pattern returns the path under which the page is registered.
func (p page) pattern() string {
	if do, ok := strings.CutPrefix(p.path, forCustomer); ok {
		return "/console/customers/{id}/" + do
	}
	if strings.HasPrefix(p.path, "reports/") {
		return "/console/reports/{name}"
	}
	if p.path == contractText {
		return "/console/contract-templates/{language}"
	}
	path, _, _ := strings.Cut(p.href(), "?")
	return path
}

func (p page) allowed(r *console.Request) bool {
	return r.CanOpen(p.pattern()) && (!p.national || !r.User.Limited()) && (p.also == "" || r.Can(p.also))
}

func (p page) listed(r *console.Request) bool {
	return p.allowed(r) && (p.among == nil || slices.ContainsFunc(p.among, r.Can))
}

func (p page) link(r *console.Request) web.Cell {
	return web.Link(web.T(r, p.label), p.href()).WithNote(web.T(r, p.hint))
}

// keep returns the sections with those of their pages that pass. It leaves out empty sections.
func keep(r *console.Request, sections []section, passes func(page, *console.Request) bool) (out []section) {
	for _, s := range sections {
		if pages := slices.DeleteFunc(slices.Clone(s.pages), func(p page) bool { return !passes(p, r) }); len(pages) > 0 {
			out = append(out, section{s.label, pages})
		}
	}
	return out
}

// Paths returns the registered path of every page that the package names, for tests.
func Paths() (paths []string) {
	for _, s := range slices.Concat(daily, settings, []section{{pages: actions}, {pages: figures}}) {
		for _, p := range s.pages {
			paths = append(paths, p.pattern())
		}
	}
	for _, q := range queues {
		paths = append(paths, q.pattern())
	}
	return paths
}
