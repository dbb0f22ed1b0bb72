// Package portal is the platform of self-care: sign-in, one-time codes, branding, and the kit on which features put
// customers' routes (under /my/api/) and pages (under /my/). See docs/development/design/office.md.
//
//	type pauseRequest struct {
//		Subscription string `json:"-" path:"subscription" own:"subscription"`
//	}
//
//	portal.Post(p, portal.Op{Path: "/my/api/services/{subscription}/pause", ID: "pause", Capability: portal.Pause}, pause)
//	p.Pages(textContext).Form("/my/services/{subscription}/pause", portal.Pause, pausePage)
//
// The staff's pages about self-care are in package pages.
package portal

import (
	"bytes"
	"context"
	"io"
	"net/http"
	"strings"
	"sync/atomic"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/office/customers/records"
	"meridian/central/office/kit/feature"
	"meridian/central/office/kit/throttle"
	"meridian/central/office/kit/tz"
	"meridian/central/office/staff/signin"
	"meridian/central/office/support/notify"
	"meridian/internal/web"
)

const textContext = web.Context("portal")

// Addresses.
const (
	HomePath   = "/my/"
	APIPath    = "/my/api/"
	SignInPath = "/my/sign-in"

	codePath     = "/my/sign-in/code"
	signOutPath  = "/my/sign-out"
	morePath     = "/my/more"
	passwordPath = "/my/password"
	logoPath     = "/my/logo"
	stylePath    = "/my/portal.css"
)

const (
	// atOnce is how many handlers run at a time for customers, and how many for strangers. Others wait, so that
	// self-care cannot take all of the staff API's capacity.
	atOnce = 24
	// maxAnonymousBody bounds a request to a route without a session, in bytes.
	maxAnonymousBody = 8 << 10
)

// Portal is self-care. Register with it only while the server starts.
type Portal struct {
	env       *feature.Env
	people    *records.Service
	notify    *notify.Service
	guard     *throttle.Guard
	passwords signin.Passwords
	zone      *time.Location

	api                 *api.API
	routes              map[string]*Route // by pattern
	kinds               map[string]OwnerFunc
	turns, publicTurns  chan struct{}
	wanted, wantedKnown chan wantedCode // a flood of anonymous requests must not fill the queue of known devices
	overBudget          atomic.Uint64   // refused codes

	mux           *http.ServeMux
	pages         []Page
	entries       []Entry
	home, banners []section
}

// Register adds sign-in, the frame's pages and the staff's routes.
func Register(env *feature.Env, people *records.Service, messages *notify.Service, guard *throttle.Guard) *Portal {
	p := &Portal{
		env: env, people: people, notify: messages, guard: guard, passwords: signin.NewPasswords(),
		zone:   tz.Of(env.Installation),
		routes: map[string]*Route{}, kinds: map[string]OwnerFunc{}, mux: http.NewServeMux(),
		turns: make(chan struct{}, atOnce), publicTurns: make(chan struct{}, atOnce),
		wanted: make(chan wantedCode, maxWanted), wantedKnown: make(chan wantedCode, maxWanted),
	}
	p.api = env.API.Separate(p.admit)
	p.builtInKinds()
	p.accountRoutes()
	p.staffRoutes()
	p.accountPages()
	for range codeSenders {
		env.Run(p.sendWanted)
	}
	p.outliveRestores()
	p.watchBudget()
	people.OnAccessChange(p.onAccessChange)
	env.Core.Access.OnReset(p.endIssued)
	env.Core.Changes.Subscribe(onNetworkPassword)
	env.Holds.OnRestore(EndSessions)
	people.Hold(records.Holder{Name: "self_care", Export: exportActivity, Own: exportActivity, Erase: erase, Merge: merge})
	return p
}

// URL returns the absolute address of a path, or "" if the configuration has none.
func (p *Portal) URL(path string) string { return p.env.PortalURL(path) }

// Audience says whose sessions a listener accepts.
type Audience bool

// Audiences.
const (
	CustomersOnly Audience = false
	WithViews     Audience = true // also agents who look on
)

// Handler serves everything under HomePath.
func (p *Portal) Handler(timeout time.Duration, audience Audience) http.Handler {
	pages := web.Site{Base: strings.TrimSuffix(HomePath, "/"), Zone: p.zone, Now: p.env.Now}.Handler(p.mux)
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		ctx, cancel := context.WithTimeout(r.Context(), timeout)
		defer cancel()
		if r = r.WithContext(visit{audience: audience}.in(ctx)); strings.HasPrefix(r.URL.Path, APIPath) {
			p.serveAPI(w, r)
		} else {
			pages.ServeHTTP(w, r)
		}
	})
}

func (p *Portal) serveAPI(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("Cache-Control", "no-store")
	w.Header().Set("X-Content-Type-Options", "nosniff")
	if http.NewCrossOriginProtection().Check(r) != nil {
		p.api.Refuse(w, r, fault.New(fault.Forbidden, "Origin", "", "the request came from another site", "call from the portal's own address, or from an app"))
		return
	}
	v, err := p.open(r)
	if err != nil {
		p.api.Refuse(w, r, err)
		return
	}
	if v.session == nil { // read first, so that slow strangers hold none of the API's places
		body, _ := io.ReadAll(io.LimitReader(r.Body, maxAnonymousBody+1)) // the route refuses a body that is cut or too long
		r.Body = io.NopCloser(bytes.NewReader(body))
	}
	p.api.ServeHTTP(w, r.WithContext(v.calling(r.Context(), r.URL.RequestURI())))
}
