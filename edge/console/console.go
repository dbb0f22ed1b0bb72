// Package console is the NOC's console that every edge node serves. It needs neither the centre nor a leader, and it
// shows no balance.
//
// It owns the pages and the browser sessions. The pages read and change the region through the node's API, in process,
// so permissions and the audit log are the API's.
package console

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"strings"
	"time"

	"github.com/a-h/templ"

	"meridian/internal/setting/grant"
	"meridian/internal/web"
)

const textContext = web.Context("edge/console")

const (
	home       = grant.ConsolePath
	signInPath = home + "sign-in"
	// refreshEvery is how often a page that is left open reloads its figures.
	refreshEvery = 5 * time.Second
	// expiryWarning is how long before the end of a credential the pages say so.
	expiryWarning = 7 * 24 * time.Hour
)

// Reasons why Config.SignIn refuses. Any other error means a wrong login or credential.
var (
	ErrExpired   = errors.New("the regional credential has expired")
	ErrThrottled = errors.New("too many wrong tokens or credentials came from this address")
)

// Config is what the console needs of its node.
type Config struct {
	Region, Node string
	Logger       *slog.Logger

	// SignIn checks a login and the SHA-256 of a regional credential. It throttles and logs failures.
	SignIn func(r *http.Request, login string, secret [sha256.Size]byte) (grant.Grant, error)
	// Grant returns the present rights of a credential that has signed in.
	Grant func(secret [sha256.Size]byte) (grant.Grant, error)
	// API serves a request to the node's API for a user.
	API func(w http.ResponseWriter, r *http.Request, user grant.Grant)
}

// Page is a page that needs a signed-in user.
type Page struct {
	Pattern    string // as in http.ServeMux
	Permission grant.Permission
	title      string // in the navigation; empty for a page that is not there
	handle     func(*request) error
}

// Pages lists the pages, in the order of the navigation.
func Pages() []Page {
	return []Page{
		{"GET " + home + "{$}", grant.NetworkRead, web.Mark("Overview"), overviewPage},
		{"GET " + home + "alarms", grant.NetworkRead, web.Mark("Alarms"), alarmsPage},
		{"GET " + home + "requests", grant.NetworkRead, web.Mark("Requests"), requestsPage},
		{"GET " + home + "nas", grant.NetworkRead, web.Mark("NAS"), nasPage},
		{"GET " + nasForm, grant.NASWrite, "", nasFormPage},
		{"POST " + nasForm, grant.NASWrite, "", nasFormPage},
		{"GET " + outagesPath, grant.RegionsHelp, "", outagesPage},
		{"POST " + outagesPath, grant.RegionsHelp, "", outagesPage},
		{"GET " + repairPath, grant.RegionsHelp, "", repairPage},
		{"POST " + repairPath, grant.RegionsHelp, "", repairPage},
		{"GET " + home + "radius", grant.NetworkRead, web.Mark("RADIUS settings"), radiusPage},
		{"GET " + home + "test-login", grant.SessionsRead, web.Mark("Test a login"), testLoginPage},
		{"GET " + home + "pools", grant.NetworkRead, web.Mark("Address pools"), poolsPage},
		{"GET " + home + "sessions", grant.SessionsRead, web.Mark("Sessions"), sessionsPage},
		{"GET " + home + "logins", grant.SessionsRead, web.Mark("Login log"), loginsPage},
		{"GET " + packetsPath, grant.SessionsRead, "", packetsPage},
		{"GET " + home + "sessions/end", grant.SessionsDisconnect, "", endPage},
		{"POST " + home + "sessions/end", grant.SessionsDisconnect, "", endPage},
		{"GET " + creditPath, grant.RegionsHelp, "", creditPage},
		{"POST " + creditPath, grant.RegionsHelp, "", creditPage},
		{"GET " + cdrPath, grant.SessionsRead, web.Mark("CDR files"), cdrPage},
		{"POST " + cdrPath, grant.UsageImport, "", cdrPage},
		{"GET " + queuePath, grant.SessionsRead, "", queuePage},
		{"GET " + queuePath + "/fix", grant.UsageImport, "", withRows(fixPage)},
		{"POST " + queuePath + "/fix", grant.UsageImport, "", withRows(fixPage)},
		{"GET " + queuePath + "/replay", grant.UsageImport, "", withRows(replayPage)},
		{"POST " + queuePath + "/replay", grant.UsageImport, "", withRows(replayPage)},
		{"GET " + queuePath + "/discard", grant.UsageImport, "", withRows(discardPage)},
		{"POST " + queuePath + "/discard", grant.UsageImport, "", withRows(discardPage)},
	}
}

type console struct {
	Config
	sessions sessions
}

// New returns the handler of everything under grant.ConsolePath.
func New(cfg Config) http.Handler {
	c := &console{Config: cfg}
	mux := http.NewServeMux()
	mux.HandleFunc("GET "+signInPath, c.signIn)
	mux.HandleFunc("POST "+signInPath, c.signIn)
	mux.HandleFunc("POST "+home+"sign-out", c.signOut)
	for _, p := range Pages() {
		mux.HandleFunc(p.Pattern, c.serve(p))
	}
	mux.HandleFunc(home, c.serve(Page{Permission: grant.NetworkRead, handle: func(r *request) error {
		return &apiError{status: http.StatusNotFound, Message: web.T(r.ctx, "There is no such page.")}
	}}))
	return web.Site{Base: strings.TrimSuffix(home, "/"),
		Context: textContext}.Handler(mux)
}

// request is one request of a signed-in user.
type request struct {
	*console
	ctx    context.Context
	w      http.ResponseWriter
	http   *http.Request
	user   grant.Grant
	status status
}

func (c *console) serve(p Page) http.HandlerFunc {
	return func(w http.ResponseWriter, hr *http.Request) {
		user, ok := c.signedIn(hr)
		if !ok {
			web.Redirect(w, hr, web.URL(signInPath, "next", hr.URL.RequestURI()), web.Info, "")
			return
		}
		r := &request{console: c, ctx: hr.Context(), w: w, http: hr, user: user}
		err := r.get("/status", &r.status)
		switch {
		case err != nil:
		case user.Can(p.Permission):
			err = p.handle(r)
		default:
			err = &apiError{status: http.StatusForbidden, Message: web.T(r.ctx, "Your role lacks the permission {name}.", p.Permission)}
		}
		if err != nil {
			r.fail(err)
		}
	}
}

func (r *request) fail(err error) {
	var refused *apiError
	if !errors.As(err, &refused) {
		r.Logger.ErrorContext(r.ctx, "console page failed", "path", r.http.URL.Path, "error", err)
		refused = &apiError{status: http.StatusInternalServerError, Message: web.T(r.ctx, "The page failed. The node's log has the cause.")}
	}
	title := web.T(r.ctx, "This page cannot be shown")
	if err := r.render(refused.status, title, web.Group(web.Header(web.Head{Title: title}), web.Notice(web.Bad, "", refused.Error()),
		web.RequestID(r.ctx))); err != nil {
		http.Error(r.w, refused.Error(), refused.status)
	}
}

func (r *request) render(code int, title string, content templ.Component) error {
	ctx := r.ctx
	frame := web.Frame{
		Title: web.Join(ctx, title, r.Node), Brand: web.T(ctx, "Meridian NOC"), Status: r.status.tags(ctx, r.Node),
		User:     web.Join(ctx, r.user.Login, r.user.Role),
		UserMenu: []web.Action{{Label: web.T(ctx, "Sign out"), Href: home + "sign-out", Post: true}},
	}
	if r.user.Can(grant.SessionsRead) {
		frame.Search = web.Search{Action: home + "sessions", Placeholder: web.T(ctx, "Find a session by login, IP or MAC")}
	}
	nav := web.NavGroup{Title: web.T(ctx, "Region {name}", r.Region)}
	for _, p := range Pages() {
		path := strings.TrimSuffix(strings.TrimPrefix(p.Pattern, "GET "), "{$}")
		current := r.http.URL.Path == path || path != home && strings.HasPrefix(r.http.URL.Path, path+"/")
		nav.Links = append(nav.Links, web.NavLink{Label: web.T(ctx, p.title), Href: path, Current: current, Hide: p.title == "" || !r.user.Can(p.Permission)})
	}
	frame.Nav = []web.NavGroup{nav}
	if ends := time.Unix(r.user.Expires, 0); r.user.Expires != 0 && time.Until(ends) < expiryWarning { //meridian:wallclock
		frame.Status = append(frame.Status, web.Tag(web.Warn, web.T(ctx, "Your credential expires {when}", web.Ago(web.RealTime(ctx), ends))))
	}
	return web.Render(r.w, r.http, code, web.Layout(frame, content))
}

// apiError is a refusal of the node's API.
type apiError struct {
	status                int
	Code, Message, Remedy string
}

func (e *apiError) Error() string { return strings.TrimSuffix(e.Message+": "+e.Remedy, ": ") }

// code returns the code of an API refusal, or "".
func code(err error) string {
	if e, ok := errors.AsType[*apiError](err); ok {
		return e.Code
	}
	return ""
}

func (r *request) get(path string, out any) error { return r.call(http.MethodGet, path, nil, out) }

func (r *request) call(method, path string, in, out any) error {
	body, err := json.Marshal(in)
	if err != nil {
		return fmt.Errorf("write the request for %s: %w", path, err)
	}
	req, err := http.NewRequestWithContext(r.ctx, method, path, bytes.NewReader(body))
	if err != nil {
		return fmt.Errorf("call %s: %w", path, err)
	}
	req.RemoteAddr = r.http.RemoteAddr
	got := &response{header: http.Header{}, status: http.StatusOK}
	r.API(got, req, r.user)
	if got.status != http.StatusOK {
		refused := &apiError{status: got.status}
		if err := json.Unmarshal(got.Bytes(), refused); err != nil {
			return fmt.Errorf("read the status %d of %s: %w", got.status, path, err)
		}
		return refused
	}
	if err := json.Unmarshal(got.Bytes(), out); err != nil {
		return fmt.Errorf("read the response of %s: %w", path, err)
	}
	return nil
}

// response collects what the API writes.
type response struct {
	bytes.Buffer
	header http.Header
	status int
}

func (r *response) Header() http.Header    { return r.header }
func (r *response) WriteHeader(status int) { r.status = status }
