package testkit

import (
	"crypto/rand"
	"html"
	"net/http"
	"net/http/httptest"
	"net/url"
	"regexp"
	"strings"

	"meridian/central/core/access"
	"meridian/internal/process/requests"
	"meridian/internal/web"
	"meridian/internal/web/webtest"
)

// Browser starts Chromium, signed in to the console as a new user with a role. Without regions, the user has all.
func (c *Centre) Browser(role access.Role, regions ...string) *webtest.Browser {
	c.t.Helper()
	b := webtest.New(c.t, "")
	c.SignIn(b, c.User(string(role)+"-"+strings.ToLower(rand.Text()[:4]), role, regions...))
	return b
}

// SignIn makes the pages that b opens from now on those of user. It skips the sign-in page and has no session.
func (c *Centre) SignIn(b *webtest.Browser, user User) {
	server := httptest.NewServer(requests.Handler(nil, c.Env.Console.As(user.Principal)))
	c.t.Cleanup(server.Close)
	b.Base = server.URL
}

// Page is the console's response to a request without a browser.
type Page struct {
	Status int
	Header http.Header
	Body   string
}

var markup = regexp.MustCompile(`<[^>]*>`)

// Text returns the page without its markup.
func (p Page) Text() string {
	return strings.Join(strings.Fields(web.Plain(html.UnescapeString(markup.ReplaceAllString(p.Body, " ")))), " ")
}

// Page gets a console page as user. It follows no redirect.
func (c *Centre) Page(user User, path string) Page { return c.page(user, http.MethodGet, path, nil) }

// SubmitPage posts a form to the console as user. Its fields come as name, value, name, value.
// The field _key is the idempotency key, and _step=confirm presses the main button of a confirmation.
func (c *Centre) SubmitPage(user User, path string, fields ...string) Page {
	return c.page(user, http.MethodPost, path, web.NewForm(fields...).Values)
}

func (c *Centre) page(user User, method, path string, form url.Values) Page {
	r := httptest.NewRequestWithContext(c.t.Context(), method, path, strings.NewReader(form.Encode()))
	r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	w := httptest.NewRecorder()
	c.Env.Console.As(user.Principal).ServeHTTP(w, r)
	return Page{Status: w.Code, Header: w.Header(), Body: w.Body.String()}
}
