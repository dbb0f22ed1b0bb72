package suite_test

import (
	"bytes"
	"crypto/tls"
	"image"
	"image/color"
	"image/png"
	"net/http"
	"net/netip"
	"os"
	"slices"
	"strings"
	"time"

	"meridian/central/core/access"
	"meridian/central/office/selfcare/portal"
	"meridian/central/office/testkit"
	"meridian/replication/identity"
)

// company creates a unit with one service.
func (w portalWorld) company(name, parent, region string) testkit.Subscriber {
	w.T.Helper()
	s := testkit.Subscriber{Customer: w.customer(object{"kind": "company", "name": name, "parent": parent})}
	var made struct{ ID string }
	w.Post("/v1/accounts", object{"customer": s.Customer, "currency": "EUR"}, &made)
	s.Account = made.ID
	w.Post("/v1/subscriptions", object{"account": s.Account, "home": region, "login": strings.ToLower(name), "password": "secret", "offering": "home"}, &made)
	s.Subscription = made.ID
	return s
}

func view(w portalWorld) {
	head, agent := w.company("Harbour", "", "north"), w.User("northerner", access.Agent, "north")
	route := "/v1/customers/" + head.Customer + "/portal/view"
	cookie, err := http.ParseSetCookie(w.SubmitPage(agent, "/console/customers/"+head.Customer+"/self-care", "do", "view").Header.Get("Set-Cookie"))
	testkit.Must(w.T, err)
	v := w.site.With(cookie.Value)
	w.Pass(2 * time.Minute)
	w.Contains(v.Page("/my/").Text(), "You are viewing as Harbour")
	w.Contains(w.auditLog(), "POST "+route)
	w.Equal("the token is in the audit log", strings.Contains(w.auditLog(), v.Token), false)
	w.Equal("activity", w.sql(`SELECT count(*)::TEXT FROM portal_activity WHERE customer = $1`, head.Customer), "0")
	testkit.NewClient(w.T, "http://"+w.Server.PortalAddr(), v.Token).Refused(401, get, "/my/api/me", nil)

	w.company("Quay", head.Customer, "south")
	v.Refused(401, get, "/my/api/me", nil)
	agent.Refused(403, post, route, nil)

	w.Post("/v1/roles", `{"name":"blind","permissions":["portal:view","customers:read","money:read"]}`, nil)
	w.User("blind", "blind").Refused(403, post, route, nil)
	w.Post("/v1/roles", `{"name":"narrow","permissions":["portal:view","customers:read","money:read","personal:read"]}`, nil)
	narrow := w.User("narrow", "narrow")
	var me portal.Me
	v = w.site.View(narrow, head.Customer)
	if v.Get("/my/api/me", &me); !me.ReadOnly || slices.Contains(me.Capabilities, portal.Invoices) || !slices.Contains(me.Capabilities, portal.Expenses) {
		w.T.Errorf("an agent without invoices:read gets %+v", me)
	}
	w.Pass(16 * time.Minute)
	v.Refused(401, get, "/my/api/me", nil)
	v = w.site.View(narrow, head.Customer)
	w.Post("/v1/users/narrow/disable", nil, nil)
	v.Refused(401, get, "/my/api/me", nil)
}

func ownListener(w portalWorld) {
	_, me := w.person("Ivan")
	url := "http://" + w.Server.PortalAddr()
	staff := testkit.NewClient(w.T, url, testkit.AdminToken)
	for _, path := range []string{
		"/v1/customers", "/console/", "/console/sign-in", "/metrics", "/openapi.json", "/debug/pprof/",
		"/my/../v1/customers", "/my/api/v1/customers",
	} {
		w.Equal(path, staff.Do(get, path, "", nil).Status, 404)
	}
	staff.Refused(401, get, "/my/api/me", nil)
	me.Refused(401, get, "/v1/customers", nil)
	w.Contains(testkit.NewClient(w.T, url, me.Token).Do(get, "/", "", nil).Body, "Ivan")

	var spec struct{ Paths map[string]map[string]object }
	staff.Get("/my/api/openapi.json", &spec)
	for _, r := range w.Server.Office().Portal.Routes() {
		w.Equal(r.Pattern(), spec.Paths[r.Path][strings.ToLower(r.Method)]["x-capability"], string(r.Capability))
	}

	for _, path := range []string{"/my/api/sign-out", "/my/sign-out"} {
		r, _ := http.NewRequest(post, url+path, nil)
		r.Close = true
		r.Header.Set("Cookie", portal.SessionCookie+"="+me.Token)
		r.Header.Set("Sec-Fetch-Site", "cross-site")
		resp, err := http.DefaultClient.Do(r)
		testkit.Must(w.T, err)
		resp.Body.Close()
		w.Equal("another site's request to "+path, resp.StatusCode, 403)
	}

	cfg := w.Config
	cfg.Portal.Listen = "0.0.0.0:443"
	w.Contains(cfg.Validate().Error(), "portal.http_cert_file")

	bundle, err := w.CA.Issue(identity.Centre(), time.Now(), time.Hour)
	testkit.Must(w.T, err)
	cfg.Portal.Listen, cfg.Portal.CertFile, cfg.Portal.KeyFile = "127.0.0.1:0", w.T.TempDir()+"/my.crt", w.T.TempDir()+"/my.key"
	os.WriteFile(cfg.Portal.CertFile, bundle.CertPEM, 0o600)
	os.WriteFile(cfg.Portal.KeyFile, bundle.KeyPEM, 0o600)
	cfg.Security.TrustedProxies = []netip.Prefix{netip.MustParsePrefix("127.0.0.1/32")}
	me.Post("/my/api/password", object{"password": password}, nil)
	r, _ := http.NewRequest(post, "https://"+testkit.Serve(w.T, cfg).Server.PortalAddr()+"/my/sign-in",
		strings.NewReader("login="+me.Phone[1:]+"&password="+password))
	r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	r.Header.Set("X-Forwarded-For", "192.0.2.44")
	resp, err := (&http.Transport{DisableKeepAlives: true, TLSClientConfig: &tls.Config{InsecureSkipVerify: true}}).RoundTrip(r)
	testkit.Must(w.T, err)
	resp.Body.Close()
	w.Contains(resp.Header.Get("Set-Cookie"), "; Secure")
	w.Contains(w.auditLog(), "192.0.2.44")
}

func logo() []byte {
	var file bytes.Buffer
	png.Encode(&file, image.NewPaletted(image.Rect(0, 0, 40, 40), color.Palette{color.RGBA{0x0b, 0x7a, 0x75, 0xff}}))
	return file.Bytes()
}

func branding(w portalWorld) {
	for field, value := range (object{"colour": "red;}", "name": "two\nlines", "off": []string{"always"}, "image": []byte("<svg/>"), "codes_per_hour": 0}) {
		w.Equal("the refused field", w.Refused(400, post, "/v1/portal", object{field: value}).Field, field)
	}
	var s portal.Settings
	w.Post("/v1/portal", object{"name": "<b>Net</b>", "colour": "#FFEE00", "image": logo()}, &s)
	w.Contains(w.stranger.Page("/my/sign-in").Body, "&lt;b&gt;Net", s.Logo, "colour=%23ffee00")
	w.Equal("the logo's type", w.stranger.Page(s.Logo).Header.Get("Content-Type"), "image/png")

	page := w.SubmitPage(w.User("designer", access.Admin), "/console/portal",
		"name", "Net", "colour", "#000000", "on", "tickets", "remove_logo", "true", "codes_per_number", "5", "codes_per_hour", "1 000")
	defer w.site.SwitchOff()
	w.Equal("saving the form", page.Status, 303)
	w.Equal("the removed logo", w.stranger.Page(s.Logo).Status, 404)
	_, me := w.person("Jamil")
	w.Contains(me.Do(get, "/my/api/me", "", nil).Body, `"capabilities":["tickets"]`)
}
