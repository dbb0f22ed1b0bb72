package suite_test

import (
	"encoding/json"
	"html"
	"io"
	"net/http"
	"net/http/cookiejar"
	"net/netip"
	"net/url"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"meridian/central"
	"meridian/central/office/testkit"
	"meridian/internal/web"
)

const password = "correct horse battery"

// signInWorld is a centre behind a trusted proxy.
// Its clock moves only by wait, so that no one-time code expires by itself.
type signInWorld struct {
	*testkit.World
	ahead atomic.Int64
}

func startSignIn(t *testing.T, changes ...func(*central.Config)) *signInWorld {
	w := &signInWorld{}
	began := time.Now()
	w.World = testkit.Start(t, append(changes, func(cfg *central.Config) {
		cfg.OfficeClock = func() time.Time { return began.Add(time.Duration(w.ahead.Load())) }
		cfg.Security.TrustedProxies = []netip.Prefix{netip.MustParsePrefix("127.0.0.0/8")}
	})...)
	return w
}

func (w *signInWorld) wait(d time.Duration) { w.ahead.Add(int64(d)) }

// clerk creates an agent who has the password.
func (w *signInWorld) clerk(login string) testkit.User {
	user := w.User(login, "agent")
	w.Post(web.Path("/v1/users", login, "sign-in", "password"), map[string]string{"password": password}, nil)
	return user
}

// visitor is a browser without scripts at an address. It follows redirects.
type visitor struct {
	t          testing.TB
	base, from string
	client     *http.Client
}

func (w *signInWorld) visitor(from string) *visitor {
	jar, _ := cookiejar.New(nil)
	return &visitor{t: w.T, base: w.URL, from: from, client: &http.Client{Jar: jar, Transport: &http.Transport{DisableKeepAlives: true}}}
}

// page is where a request ended.
type page struct {
	testkit.Page
	t   testing.TB
	url *url.URL
}

func (v *visitor) do(method, address string, form url.Values, header ...string) page {
	v.t.Helper()
	if strings.HasPrefix(address, "/") {
		address = v.base + address
	}
	r, err := http.NewRequestWithContext(v.t.Context(), method, address, strings.NewReader(form.Encode()))
	testkit.Must(v.t, err)
	r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	r.Header.Set("X-Forwarded-For", v.from)
	for i := 0; i < len(header); i += 2 {
		r.Header.Set(header[i], header[i+1])
	}
	resp, err := v.client.Do(r)
	testkit.Must(v.t, err)
	defer resp.Body.Close()
	body, _ := io.ReadAll(resp.Body)
	return page{testkit.Page{Status: resp.StatusCode, Header: resp.Header, Body: string(body)}, v.t, resp.Request.URL}
}

func (v *visitor) get(address string) page { return v.do(http.MethodGet, address, nil) }

func (v *visitor) post(address string, fields ...string) page {
	return v.do(http.MethodPost, address, web.NewForm(fields...).Values)
}

func (v *visitor) signIn(login, password string) page {
	return v.post("/console/sign-in?next=/console/profile", "login", login, "password", password)
}

func (v *visitor) signedIn() bool { return v.get("/console/profile").url.Path == "/console/profile" }

// is checks the page's status, path and texts.
func (p page) is(status int, path string, texts ...string) page {
	p.t.Helper()
	if p.Status != status || p.url.Path != path {
		p.t.Fatalf("got %d at %s, want %d at %s: %s", p.Status, p.url, status, path, p.Text())
	}
	for _, text := range texts {
		if !strings.Contains(p.Text(), text) {
			p.t.Fatalf("%s lacks %q: %s", path, text, p.Text())
		}
	}
	return p
}

func (p page) isProfile(texts ...string) page {
	p.t.Helper()
	return p.is(http.StatusOK, "/console/profile", texts...)
}

// find returns the first group of a pattern in the page's markup.
func (p page) find(pattern string) string {
	p.t.Helper()
	m := regexp.MustCompile(pattern).FindStringSubmatch(p.Body)
	if m == nil {
		p.t.Fatalf("no %s in %s", pattern, p.Body)
	}
	return html.UnescapeString(m[1])
}

func (w *signInWorld) auditLog() string {
	var log json.RawMessage
	w.Get("/v1/audit", &log)
	return string(log)
}
