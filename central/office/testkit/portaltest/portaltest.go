// Package portaltest signs customers in to the self-care of an testkit.Centre, and reads the codes sent to them.
package portaltest

import (
	"context"
	"fmt"
	"hash/crc32"
	"io"
	"net/http"
	"net/http/httptest"
	"regexp"
	"strings"
	"sync"
	"testing"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/customers/records"
	"meridian/central/office/selfcare/portal"
	"meridian/central/office/testkit"
	"meridian/internal/web"
	"meridian/internal/web/webtest"
)

// Site is a centre's self-care, with an SMS gateway on loopback.
type Site struct {
	t      testing.TB
	centre *testkit.Centre

	mu    sync.Mutex
	codes map[string][]string // unread, by phone number without the plus sign
	texts map[string]string   // all messages, in the same way
}

var codeInText = regexp.MustCompile(`: (\d{6}|\d{8}) `)

// New sets up the centre's SMS channel, and raises the cap on codes to one number.
func New(t testing.TB, c *testkit.Centre) *Site {
	t.Helper()
	s := &Site{t: t, centre: c, codes: map[string][]string{}, texts: map[string]string{}}
	gateway := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		s.mu.Lock()
		defer s.mu.Unlock()
		to, text := strings.TrimPrefix(r.URL.Query().Get("to"), "+"), r.URL.Query().Get("text")
		s.texts[to] += text + "\n"
		if m := codeInText.FindStringSubmatch(text); m != nil {
			s.codes[to] = append(s.codes[to], m[1])
		}
	}))
	t.Cleanup(gateway.Close)
	c.Post("/v1/notification-channels/sms", map[string]any{
		"enabled": true, "gateway": "http", "from": "Test", "url": gateway.URL + "/?to={to}&text={text}",
	}, nil)
	c.Post("/v1/portal", `{"codes_per_number":1000}`, nil)
	return s
}

// NextCode waits for a code to a phone number, and returns the latest one.
func (s *Site) NextCode(phone string) (code string) {
	s.t.Helper()
	phone = strings.TrimPrefix(phone, "+")
	testkit.Eventually(s.t, "a code reaches "+phone, func() bool {
		s.mu.Lock()
		defer s.mu.Unlock()
		if unread := s.codes[phone]; len(unread) > 0 {
			code, s.codes[phone] = unread[len(unread)-1], nil
		}
		return code != ""
	})
	return code
}

// AwaitText waits for a message to a phone number that contains part.
func (s *Site) AwaitText(phone, part string) {
	s.t.Helper()
	testkit.Eventually(s.t, part+" reaches "+phone, func() bool {
		s.mu.Lock()
		defer s.mu.Unlock()
		return strings.Contains(s.texts[strings.TrimPrefix(phone, "+")], part)
	})
}

// SwitchOff switches these capabilities off, and all others on.
func (s *Site) SwitchOff(off ...portal.Capability) {
	s.t.Helper()
	s.centre.Post("/v1/portal", portal.SettingsChange{Off: new(append([]portal.Capability{}, off...))}, nil)
}

// Client calls routes and pages with one session.
type Client struct {
	*testkit.Client
	Token, Phone string
	Device       string // the token of a known device
	site         *Site
}

// With returns a client with a session's token. An empty token is a stranger's.
func (s *Site) With(token string) *Client {
	return &Client{Client: testkit.NewClient(s.t, s.centre.URL, token), Token: token, site: s}
}

// SignIn signs a customer in with a code by SMS. A customer without a phone gets one, as if long ago.
func (s *Site) SignIn(customer string) *Client {
	s.t.Helper()
	records, err := store.Read(s.t.Context(), s.centre.Env.DB, "read a customer", func(ctx context.Context, tx store.Tx) (map[string]*records.Record, error) {
		return s.centre.Server.Office().Customers.Unmasked(ctx, tx, []string{customer})
	})
	if err != nil || records[customer] == nil {
		s.t.Fatalf("customer %s: %v", customer, err)
	}
	phones := records[customer].Phones
	if len(phones) == 0 {
		phones = []string{fmt.Sprintf("+491%010d", crc32.ChecksumIEEE([]byte(customer)))}
		s.centre.Post("/v1/customers/change", map[string]any{"customer": customer, "phones": phones}, nil)
		s.EndWait(customer)
	}
	s.mu.Lock()
	delete(s.codes, strings.TrimPrefix(phones[0], "+"))
	s.mu.Unlock()
	var session portal.Session
	s.With("").Post("/my/api/sign-in/code", map[string]string{"login": phones[0]}, nil)
	s.With("").Post("/my/api/sign-in", map[string]any{"login": phones[0], "code": s.NextCode(phones[0]), "remember": true}, &session)
	c := s.With(session.Token)
	c.Phone, c.Device = phones[0], session.Device
	return c
}

// EndWait lets a customer transfer at once after a change of contacts, in a test that cannot let a day pass.
func (s *Site) EndWait(customer string) {
	s.t.Helper()
	if err := s.centre.Env.DB.Do(s.t.Context(), "end a wait", func(ctx context.Context, tx store.Tx) error {
		_, err := db.Exec(ctx, tx, "end a wait", `DELETE FROM portal_waits WHERE customer = $1`, customer)
		return err
	}); err != nil {
		s.t.Fatal(err)
	}
}

// View opens self-care read-only as an agent.
func (s *Site) View(agent testkit.User, customer string) *Client {
	s.t.Helper()
	var session portal.Session
	agent.Post(web.Path("/v1/customers", customer, "portal", "view"), nil, &session)
	return s.With(session.Token)
}

// Code asks for a fresh code and returns it.
func (c *Client) Code(purpose portal.Purpose) string {
	c.site.t.Helper()
	c.Post("/my/api/codes", map[string]any{"purpose": purpose}, nil)
	return c.site.NextCode(c.Phone)
}

// ContactCode asks for the code that proves a new phone number, and returns it.
func (c *Client) ContactCode(phone string) string {
	c.site.t.Helper()
	c.Post("/my/api/codes", map[string]any{"purpose": portal.ForNewContact, "contact": phone}, nil)
	return c.site.NextCode(phone)
}

// Browser starts Chromium with the width of a phone and the client's session.
func (c *Client) Browser() *webtest.Browser {
	c.site.t.Helper()
	b := webtest.New(c.site.t, c.site.centre.URL)
	if b.Resize(375, 740); c.Token != "" {
		b.SetCookie(portal.SessionCookie, c.Token)
	}
	return b
}

// Page gets a page. It follows no redirect.
func (c *Client) Page(path string) testkit.Page {
	c.site.t.Helper()
	return c.page(http.MethodGet, path, "")
}

// SubmitPage posts a form, as testkit.Centre.SubmitPage does.
func (c *Client) SubmitPage(path string, fields ...string) testkit.Page {
	c.site.t.Helper()
	return c.page(http.MethodPost, path, web.NewForm(fields...).Values.Encode())
}

func (c *Client) page(method, path, form string) testkit.Page {
	t := c.site.t
	t.Helper()
	r, err := http.NewRequestWithContext(t.Context(), method, c.site.centre.URL+path, strings.NewReader(form))
	if err != nil {
		t.Fatal(err)
	}
	r.Close = true
	r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	r.Header.Set("Cookie", portal.SessionCookie+"="+c.Token+"; "+portal.DeviceCookie+"="+c.Device)
	resp, err := http.DefaultTransport.RoundTrip(r)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = resp.Body.Close() }()
	body, err := io.ReadAll(resp.Body)
	if err != nil {
		t.Fatal(err)
	}
	return testkit.Page{Status: resp.StatusCode, Header: resp.Header, Body: string(body)}
}
