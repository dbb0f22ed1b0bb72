package portal

import (
	"cmp"
	"fmt"
	"net/http"
	"runtime/debug"
	"slices"
	"strings"

	"github.com/a-h/templ"

	"meridian/central/base/fault"
	"meridian/internal/process/requests"
	"meridian/internal/pure/invariant"
	"meridian/internal/web"
)

// Page is a registered page.
type Page struct {
	Method, Path string
	Capability   Capability
	Public       bool
}

// Registered lists the pages in the order of registration.
func (p *Portal) Registered() []Page { return slices.Clone(p.pages) }

// Handler serves a page. An error that it returns becomes an error page.
type Handler func(r *Request) error

// Pages registers one feature's pages.
type Pages struct {
	portal *Portal
	texts  web.Context
}

// Pages starts a feature's pages. Its context selects the wording of their texts.
func (p *Portal) Pages(texts web.Context) Pages {
	return Pages{p, texts}
}

// Get adds a page.
func (p Pages) Get(path string, c Capability, h Handler) {
	p.add(Page{http.MethodGet, path, c, false}, h)
}

// Post adds the target of a form or button.
func (p Pages) Post(path string, c Capability, h Handler) {
	p.add(Page{http.MethodPost, path, c, false}, h)
}

// Form adds a page that also receives its own form.
func (p Pages) Form(path string, c Capability, h Handler) {
	p.Get(path, c, h)
	p.Post(path, c, h)
}

// Public adds a page that needs no session, and has no navigation.
func (p Pages) Public(method, path string, h Handler) { p.add(Page{method, path, Always, true}, h) }

func (p Pages) add(page Page, h Handler) {
	invariant.Check(page.Capability == Always || slices.Contains(Capabilities(), page.Capability), "the page %s names no capability", page.Path)
	invariant.Check(strings.HasPrefix(page.Path, HomePath), "the page %s is not under %s", page.Path, HomePath)
	pattern := page.Method + " " + page.Path
	if strings.HasSuffix(pattern, "/") {
		pattern += "{$}"
	}
	p.portal.pages = append(p.portal.pages, page)
	p.portal.mux.Handle(pattern, p.handler(page, h))
}

func (p Pages) handler(page Page, h Handler) http.HandlerFunc {
	return func(w http.ResponseWriter, req *http.Request) {
		requests.Route(req.Context(), req.Pattern)
		v, err := p.portal.open(req)
		r := &Request{W: w, Form: web.NewForm(), Viewing: v.viewing(), portal: p.portal, visit: v, member: v.session != nil && !page.Public}
		l := web.LocaleOf(req.Context())
		// The console's translations have the refusals of the staff routes behind the customers' ones.
		l.Context = p.texts
		if s := v.session; s != nil {
			r.Customer, r.Name = s.Customer, s.record.Name
			if web.ChosenLanguage(req) == "" && web.IsLanguage(s.record.Language) && !r.Viewing {
				l.Language = s.record.Language
			}
		}
		r.Context = web.WithLocale(req.Context(), l)
		r.HTTP = req.WithContext(r.Context)
		if err == nil {
			err = r.run(page, h)
		}
		if err != nil {
			r.fail(err)
		}
	}
}

func (r *Request) run(page Page, h Handler) (err error) {
	defer func() {
		if p := recover(); p != nil {
			err = fmt.Errorf("panic: %v\n%s", p, debug.Stack())
		}
	}()
	if err := r.visit.allow(page.Capability, page.Public, r.Submitted() && !page.Public && page.Path != signOutPath); err != nil {
		return err
	}
	if page.Public {
		web.OpenToAll(r.W, r.HTTP)
	}
	if r.Form, err = web.ReadForm(r.HTTP); err != nil {
		return fault.Bad("", "", web.FormProblem(r, err), "")
	}
	r.takeCodes()
	return h(r)
}

// Icon is the outline of a picture in the navigation bar, as an SVG path in a square of 24.
type Icon string

// Icons.
const (
	IconPay      Icon = "M5 5h14a2 2 0 0 1 2 2v10a2 2 0 0 1-2 2H5a2 2 0 0 1-2-2V7a2 2 0 0 1 2-2zM3 10h18M7 15h3"
	IconServices Icon = "M2 9a15 15 0 0 1 20 0M5.5 12.5a10 10 0 0 1 13 0M9 16a5 5 0 0 1 6 0M12 19.5v.1"
	IconHelp     Icon = "M6 4h12a2 2 0 0 1 2 2v9a2 2 0 0 1-2 2H9l-5 4V6a2 2 0 0 1 2-2zM8 9h8M8 12.5h5"
	iconHome     Icon = "M4 10.5 12 3l8 7.5V20h-5v-6H9v6H4z"
	iconMore     Icon = "M4 6h16M4 12h16M4 18h16"
)

// Entry is a link in the navigation bar if it has an Icon, and otherwise on the page More.
type Entry struct {
	Label      string // in English, through web.Mark
	Path       string
	Capability Capability
	Order      int // on the page More, each hundred is a group
	Icon       Icon

	texts web.Context
}

// Nav adds entries to the navigation.
func (p Pages) Nav(entries ...Entry) {
	for _, e := range entries {
		e.texts = p.texts
		p.portal.entries = append(p.portal.entries, e)
	}
	slices.SortStableFunc(p.portal.entries, func(a, b Entry) int { return cmp.Compare(a.Order, b.Order) })
}

// Part returns a feature's part of a page, or nil.
type Part func(r *Request) (templ.Component, error)

type section struct {
	order      int
	capability Capability
	texts      web.Context
	part       Part
}

// Home adds a card to the home page.
func (p Pages) Home(order int, c Capability, part Part) {
	p.portal.home = append(p.portal.home, section{order, c, p.texts, part})
	slices.SortStableFunc(p.portal.home, func(a, b section) int { return cmp.Compare(a.order, b.order) })
}

// Banner adds a notice above every page of a signed-in customer, so it must be cheap.
func (p Pages) Banner(c Capability, part Part) {
	p.portal.banners = append(p.portal.banners, section{0, c, p.texts, part})
}
