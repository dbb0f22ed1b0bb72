// Package console routes the staff console's pages. It checks the session and the page's permission, and gives each
// page a Request through which it calls the API as the signed-in user.
//
//	const textContext = web.Context("tickets")
//
//	pages := env.Console.Pages(textContext)
//	pages.Get("/console/tickets", access.TicketsRead, listPage) // see List
//	pages.Form("/console/tickets/{id}/reply", access.TicketsWrite, replyPage)
//
//	func replyPage(r *console.Request) error {
//		var t Ticket
//		if err := r.Get(web.Path("/v1/tickets", r.Param("id")), &t); err != nil {
//			return err // becomes a 403, 404 or 503 page
//		}
//		if r.Submitted() && r.Submit(web.Path("/v1/tickets", t.ID, "replies"), Reply{Text: r.Form.Get("text")}, nil) {
//			return r.Redirect(web.Path("/console/tickets", t.ID), web.T(r, "The reply was sent."))
//		}
//		return r.Render(t.Subject, replyForm(t, r.Form)) // with the input and its errors, if it was refused
//	}
//
// Name a form's fields like the route's JSON fields, so that each error appears beside its field.
// The components and translations are described in internal/web. The menu, Settings and the search box list a page
// once it is in central/office/insight/sitemap.
package console

import (
	"context"
	"log/slog"
	"net/http"
	"runtime/debug"
	"slices"
	"strings"
	"sync"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/core/access"
	"meridian/internal/process/requests"
	"meridian/internal/pure/invariant"
	"meridian/internal/pure/zones"
	"meridian/internal/web"
)

const textContext = web.Context("console")

// Addresses that the router and the frame refer to.
const (
	HomePath   = "/console/"
	SignInPath = "/console/sign-in" // receives the parameter next, the page that was asked for
	SearchPath = "/console/search"  // the search box appears for users who may open this page
)

// Config is what a Console needs.
type Config struct {
	API     *api.API
	Zone    string // the installation's time zone
	Timeout time.Duration
	Now     func() time.Time
	Log     *slog.Logger
}

// Console is the handler of everything under /console/. Register with it only while the server starts.
type Console struct {
	// Session returns the user of a request. A fault.Unauthenticated sends the browser to SignInPath.
	Session func(r *http.Request) (access.Principal, error)
	// BeforeExport is called before a list is handed over as a file. An error refuses the export.
	BeforeExport func(r *Request, e Export) error

	cfg     Config
	mux     *http.ServeMux
	handler http.Handler
	zones   sync.Map // *time.Location by name

	pages    []Page
	readable map[string]Page // the pages that answer GET, by path
	menu     func(r *Request) (menu, section []web.NavLink)
	status   []statusSource
	userMenu []web.Action
	advance  func(r *Request) []web.Action
	home     []homeSection

	extensions []any // of Extension types
}

// New returns a console without pages, in which nobody is signed in.
func New(cfg Config) *Console {
	c := &Console{cfg: cfg, mux: http.NewServeMux()}
	c.readable = map[string]Page{}
	c.Session = func(*http.Request) (access.Principal, error) {
		return access.Principal{}, fault.New(fault.Unauthenticated, "", "", "nobody is signed in", "sign in")
	}
	c.handler = web.Site{Base: "/console", Now: cfg.Now}.Handler(c.mux)
	c.mux.HandleFunc(HomePath, func(w http.ResponseWriter, r *http.Request) {
		c.serve(w, r, Page{Permission: access.SignedIn}, textContext, unknownPage)
	})
	return c
}

func unknownPage(r *Request) error {
	if r.HTTP.URL.Path == HomePath {
		return r.Render(web.T(r, "Home"), web.Header(web.Head{Title: web.T(r, "Home")}))
	}
	return fault.New(fault.NotFound, "", "", web.T(r, "There is no page at this address."), "")
}

// ServeHTTP implements http.Handler.
func (c *Console) ServeHTTP(w http.ResponseWriter, r *http.Request) { c.handler.ServeHTTP(w, r) }

// givenUser is the context key of the user of As. No network request can set it.
type givenUser struct{}

// As returns the console as one user sees it, without a session. It is for tests and benchmarks.
func (c *Console) As(user access.Principal) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		c.ServeHTTP(w, r.WithContext(context.WithValue(r.Context(), givenUser{}, user)))
	})
}

func (c *Console) user(r *http.Request) (access.Principal, error) {
	if user, ok := r.Context().Value(givenUser{}).(access.Principal); ok {
		return user, nil
	}
	return c.Session(r)
}

// Page is a registered page.
type Page struct {
	Method, Path string
	Permission   access.Permission // empty only if Public
	Public       bool
}

// Registered lists the pages in the order of registration.
func (c *Console) Registered() []Page { return slices.Clone(c.pages) }

// Handler serves a page. An error that it returns becomes an error page.
type Handler func(r *Request) error

// Pages registers one feature's pages.
type Pages struct {
	console *Console
	texts   web.Context
}

// Pages starts a feature's pages. Its context selects the wording of their texts.
func (c *Console) Pages(texts web.Context) Pages {
	return Pages{c, texts}
}

// Get adds a page. The path is as in http.ServeMux, except that a final slash matches nothing below it.
func (p Pages) Get(path string, need access.Permission, h Handler) {
	p.add(Page{Method: http.MethodGet, Path: path, Permission: need}, h)
}

// Post adds the target of a form or button.
func (p Pages) Post(path string, need access.Permission, h Handler) {
	p.add(Page{Method: http.MethodPost, Path: path, Permission: need}, h)
}

// Form adds a page that also receives its own form. See Request.Submitted.
func (p Pages) Form(path string, need access.Permission, h Handler) {
	p.Get(path, need, h)
	p.Post(path, need, h)
}

// Public adds a page that needs no session. Its Request has no User, and renders in the bare layout.
func (p Pages) Public(method, path string, h Handler) {
	p.add(Page{Method: method, Path: path, Public: true}, h)
}

// add panics on a mistake in the program, as http.ServeMux does.
func (p Pages) add(page Page, h Handler) {
	invariant.Check(page.Public || page.Permission.Known(), "the page %s names no permission", page.Path)
	invariant.Check(strings.HasPrefix(page.Path, HomePath), "the page %s is not under %s", page.Path, HomePath)
	c, pattern := p.console, page.Method+" "+page.Path
	if strings.HasSuffix(pattern, "/") {
		pattern += "{$}"
	}
	c.pages = append(c.pages, page)
	if page.Method == http.MethodGet {
		c.readable[page.Path] = page
	}
	c.mux.HandleFunc(pattern, func(w http.ResponseWriter, r *http.Request) { c.serve(w, r, page, p.texts, h) })
}

func (c *Console) serve(w http.ResponseWriter, req *http.Request, page Page, texts web.Context, h Handler) {
	requests.Route(req.Context(), req.Pattern)
	ctx, cancel := context.WithTimeout(req.Context(), c.cfg.Timeout)
	defer cancel()
	req = req.WithContext(ctx)

	r := &Request{W: w, Form: web.NewForm(), console: c}
	var err error
	if !page.Public {
		r.User, err = c.user(req)
		r.signedIn = err == nil
	}
	r.Context = web.WithLocale(ctx, c.locale(req, r.User, texts))
	r.HTTP = req.WithContext(r.Context)
	if err == nil {
		err = r.run(page, h)
	}
	if err != nil {
		r.fail(err)
	}
}

func (r *Request) run(page Page, h Handler) (err error) {
	defer func() {
		if p := recover(); p != nil {
			r.console.cfg.Log.ErrorContext(r, "a page panicked", slog.String("path", page.Path), slog.Any("panic", p),
				slog.String("stack", string(debug.Stack())))
			err = fault.New(fault.Internal, "", "", "", "")
		}
	}()
	if !page.Public && !r.Can(page.Permission) {
		return r.forbidden(page.Permission)
	}
	if page.Public {
		web.OpenToAll(r.W, r.HTTP)
	}
	if r.Form, err = web.ReadForm(r.HTTP); err != nil {
		return fault.Bad("", "", web.FormProblem(r, err), "")
	}
	return h(r)
}

// locale prefers the language picked in the browser to the profile's, and that to the browser's own.
func (c *Console) locale(r *http.Request, user access.Principal, first web.Context) web.Locale {
	l := web.LocaleOf(r.Context())
	l.Context = first
	if web.ChosenLanguage(r) == "" && web.IsLanguage(user.Language) {
		l.Language = user.Language
	}
	for _, name := range []string{c.cfg.Zone, user.Zone} {
		if zone := c.zone(name); zone != nil {
			l.Zone = zone
		}
	}
	return l
}

// zone returns nil for an empty or unknown name.
func (c *Console) zone(name string) *time.Location {
	if known, ok := c.zones.Load(name); ok {
		return known.(*time.Location)
	}
	zone, err := zones.Load("", name)
	if name == "" || err != nil {
		return nil
	}
	c.zones.Store(name, zone)
	return zone
}
