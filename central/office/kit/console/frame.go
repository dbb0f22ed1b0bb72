package console

import (
	"cmp"
	"context"
	"time"

	"github.com/a-h/templ"

	"meridian/central/core/access"
	"meridian/internal/web"
)

// Menu sets the source of the side menu and of the current section's pages. It runs for every page, so it must be cheap.
func (p Pages) Menu(links func(r *Request) (menu, section []web.NavLink)) { p.console.menu = links }

type statusSource struct {
	need access.Permission
	tags func(r *Request) []web.Cell
}

// Status adds tags to the top bar of users who hold a permission. tags runs for every page, so it must be cheap.
func (p Pages) Status(need access.Permission, tags func(r *Request) []web.Cell) {
	p.console.status = append(p.console.status, statusSource{need, tags})
}

type homeSection struct {
	need    access.Permission
	content func(r *Request) templ.Component
	texts   web.Context
}

// Home adds a section to the home page of users who hold a permission.
func (p Pages) Home(need access.Permission, content func(r *Request) templ.Component) {
	p.console.home = append(p.console.home, homeSection{need, content, p.texts})
}

// HomeSections returns what features have added to the user's home page.
func (r *Request) HomeSections() templ.Component {
	var parts []templ.Component
	for _, s := range r.console.home {
		if r.Can(s.need) {
			own := *r
			own.Context = Extension[homeSection]{texts: s.texts}.Words(r.Context)
			parts = append(parts, s.content(&own))
		}
	}
	return web.Group(parts...)
}

// UserMenu adds entries to the menu under the user's name. Their labels are in English, through web.Mark.
func (p Pages) UserMenu(actions ...web.Action) {
	p.console.userMenu = append(p.console.userMenu, actions...)
}

// Advance sets the ways to move the clock that a sandbox's banner offers to a user.
func (p Pages) Advance(actions func(r *Request) []web.Action) { p.console.advance = actions }

// CanOpen reports whether a page is registered under path, with its wildcards, and the user may open it.
func (r *Request) CanOpen(path string) bool {
	p, exists := r.console.readable[path]
	return exists && (p.Public || r.Can(p.Permission))
}

// RoleName returns the name of a role as pages show it.
func RoleName(ctx context.Context, role access.Role) string {
	names := map[access.Role]string{
		access.Admin: web.Mark("Admin"), access.Writer: web.Mark("Operator"), access.ReadOnly: web.Mark("Auditor"),
		access.Agent: web.Mark("Agent"), access.Cashier: web.Mark("Cashier"), access.Finance: web.Mark("Finance"),
		access.Marketer: web.Mark("Marketer"), access.NOC: web.Mark("NOC"), access.Analyst: web.Mark("Analyst"), access.Security: web.Mark("Security"),
	}
	return cmp.Or(web.T(ctx, names[role]), string(role))
}

// frameTimeout bounds the badges and status tags, so that they cannot hold up a page.
const frameTimeout = 5 * time.Second

func (r *Request) frame(title string) web.Frame {
	ctx, cancel := context.WithTimeout(r.Context, frameTimeout)
	defer cancel()
	brief := *r
	brief.Context = ctx

	f := web.Frame{Title: title, User: web.Join(r, cmp.Or(r.User.Name, r.User.Login), RoleName(r, r.User.Role))}
	menu := []web.NavLink{{Label: web.T(r, "Home"), Href: HomePath}}
	if r.console.menu != nil {
		menu, f.Section = r.console.menu(&brief)
	}
	f.Nav = []web.NavGroup{{Links: menu}}
	if r.CanOpen(SearchPath) {
		f.Search = web.Search{Action: SearchPath, Suggest: true, Placeholder: web.T(r, "Search customers, invoices, pages and actions")}
	}
	for _, s := range r.console.status {
		if r.Can(s.need) {
			f.Status = append(f.Status, s.tags(&brief)...)
		}
	}
	if r.console.advance != nil {
		f.Advance = r.console.advance(r)
	}
	for _, a := range r.console.userMenu {
		a.Label = web.T(r, a.Label)
		f.UserMenu = append(f.UserMenu, a)
	}
	return f
}
