package acceptance

import (
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/http/cookiejar"
	"net/netip"
	"net/url"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"meridian/central/core/access"
	"meridian/central/office/network/nocaccess"
	"meridian/central/office/testkit"
	"meridian/edge/console"
	"meridian/internal/web/webtest"
	"meridian/radius"
	"meridian/radius/attr"
	"meridian/radius/coa"
)

// staffUser is a user of the real centre, with an API token and, if the role allows it, a credential for north.
type staffUser struct{ login, token, credential string }

func (s *stopped) newUser(role access.Role, regions ...string) staffUser {
	s.t.Helper()
	u := staffUser{login: string(role) + "-" + strings.ToLower(rand.Text()[:4])}
	var out struct{ Token, Credential string }
	testkit.NewClient(s.t, s.url(""), s.token).
		Post("/v1/users", map[string]any{"login": u.login, "role": role, "regions": append([]string{}, regions...),
			"new_token": true}, &out)
	got := testkit.NewClient(s.t, s.url(""), out.Token).Do("POST", nocaccess.Path, "", nocaccess.CredentialRequest{Region: "north"})
	if err := json.Unmarshal([]byte(got.Body), &out); err != nil {
		s.t.Fatal(err)
	}
	u.token, u.credential = out.Token, out.Credential
	return u
}

func (s *stopped) nodeURL(n int) string { return fmt.Sprintf("http://%s.1.%d:8090", s.net, n) }

// fed waits until every node has applied all that the centre has for the region. It ends with a classic user, whose
// row every release understands, and whose token therefore shows that the rows before it have arrived.
func (s *stopped) fed() {
	s.t.Helper()
	token := rand.Text()
	admin := testkit.NewClient(s.t, s.url(""), s.token)
	admin.Post("/v1/users", map[string]string{"login": "last-" + token[:6], "role": "auditor", "token": token}, nil)
	eventually(s.t, time.Minute, func() error {
		var regions struct {
			Regions []struct {
				Name string
				Last uint64 `json:"feed_last"`
			}
		}
		admin.Get("/v1/regions", &regions)
		for _, r := range regions.Regions {
			for n := 1; n <= nodes && r.Name == "north"; n++ {
				var status struct {
					Feed uint64 `json:"feed_version"`
				}
				if _, err := ask(s.t, "GET", s.nodeURL(n)+"/status", "", "", &status); err != nil || status.Feed < r.Last {
					return fmt.Errorf("north-%d has %d of %d feed rows: %w", n, status.Feed, r.Last, err)
				}
			}
		}
		for n := 1; n <= nodes; n++ {
			if status, err := ask(s.t, "GET", s.nodeURL(n)+"/v1/policy", token, "", nil); status != http.StatusOK {
				return fmt.Errorf("north-%d responds to the last user with %d: %w", n, status, err)
			}
		}
		return nil
	})
}

// TestNOCAndRolesAtTheEdge gives users of every built-in role their access at a real centre, stops the centre, and
// then uses the nodes.
func TestNOCAndRolesAtTheEdge(t *testing.T) {
	t.Parallel()
	net, dir := network(119), t.TempDir()
	if code := start(t, "demo", "--once", "--no-story", "--dir", dir, "--network", net, "--subscribers", "40").wait(t, 3*time.Minute); code != 0 {
		t.Fatalf("set-up ended with status %d", code)
	}
	for n := 1; n <= nodes; n++ {
		dialCentre(t, dir, n)
	}
	runStore(t, dir)
	s := &stopped{t: t, net: net, dir: dir, witness: filepath.Join(dir, "witness.jsonl"), token: readFile(t, dir, "keys", "admin.token")}
	s.startCentre()
	copy(s.region[:], startRegion(t, net, dir))
	load := start(t, "load", "--dir", dir, "--witness", s.witness, "--seconds", "0", "--sessions", "12")

	admin := testkit.NewClient(t, s.url(""), s.token)
	admin.Post("/v1/regions", `{"name":"elsewhere"}`, nil)
	nas := s.newNAS()
	s.beforeRepairs()
	users := map[access.Role][]staffUser{}
	for role := range access.BuiltInRoles() {
		users[role] = []staffUser{s.newUser(role), s.newUser(role, "north")}
	}
	stranger, leaver := s.newUser(access.Admin, "elsewhere"), s.newUser(access.NOC)
	s.fed()
	admin.Post("/v1/users/"+leaver.login+"/disable", `{}`, nil)
	s.fed()
	noc := users[access.NOC][1]
	listed, err := exec.CommandContext(t.Context(), binary, "ctl", "regional-credential", "list", "--url", s.url(""), "--token", noc.token).CombinedOutput()
	if err != nil || !strings.Contains(string(listed), s.nodeURL(2)+"/console/") || !strings.Contains(string(listed), `"active"`) {
		t.Errorf("ctl regional-credential list: %v: %s", err, listed)
	}
	s.goesOn(&ackCounter{path: s.witness})
	load.stop(t, time.Minute)
	s.centre.stop(t, promised)

	for _, token := range []string{stranger.token, leaver.token, leaver.credential} {
		if status, err := ask(t, "GET", s.nodeURL(1)+"/v1/nas", token, "", nil); status != http.StatusUnauthorized {
			t.Errorf("a user of another region, or a disabled one, gets %d, %v", status, err)
		}
	}
	for role, both := range users {
		for _, u := range both {
			s.walkRoutes(role, u)
			s.walkPages(role, u)
		}
	}
	s.nocMainPath(noc, nas)
	for _, p := range s.region {
		if strings.Contains(p.output(), noc.credential) {
			t.Error("a node has logged a regional credential")
		}
	}
	s.repairsWithoutTheCentre(noc)
}

// Who may do what at a node, beside admin.
const (
	watchers      = "operator auditor noc security"
	tracers       = watchers + " agent"
	disconnecters = "operator noc agent"
	clerks        = "operator auditor agent cashier finance security"
)

func may(who string, role access.Role) bool {
	return role == access.Admin || slices.Contains(strings.Fields(who), string(role))
}

func (s *stopped) walkRoutes(role access.Role, u staffUser) {
	node := testkit.NewClient(s.t, s.nodeURL(1), u.token)
	for who, routes := range map[string][]string{
		"": {"POST /v1/members", "DELETE /v1/members/none", "POST /v1/transfer", "POST /v1/confirm-time",
			"POST /v1/keys/reload", "POST /v1/keys/rotate", "PUT /v1/policy"},

		"noc": {"POST /v1/cdr/files", "POST /v1/cdr/errors/replay", "POST /v1/cdr/errors/discard", "POST /v1/emergency-credit", "POST /v1/vouchers/redeem",
			"POST /v1/repairs/password", "POST /v1/repairs/binding", "POST /v1/repairs/bar",
			"POST /v1/outages", "POST /v1/outages/end"},
		"operator noc": {"POST /v1/nas", "POST /v1/nas/change"},

		"operator finance":                 {"POST /v1/audit", "POST /v1/cut", "POST /v1/events"},
		"operator auditor finance analyst": {"GET /v1/audit"},

		watchers:                {"GET /v1/members", "GET /v1/keys", "GET /v1/policy", "GET /v1/traffic", "GET /v1/nas"},
		tracers:                 {"GET /v1/logins", "GET /v1/sessions", "GET /v1/uncharged", "GET /v1/repairs"},
		disconnecters:           {"POST /v1/sessions/disconnect", "POST /v1/sessions/clear"},
		clerks:                  {"GET /v1/subscriptions/sub000001/entries", "GET /v1/entries/entry%2Fnorth%2F1%2F1/why"},
		clerks + " analyst":     {"GET /v1/accounts/acc000001"},
		clerks + " noc":         {"GET /v1/subscriptions?login=user000001"},
		clerks + " noc analyst": {"GET /v1/subscriptions/sub000001"},
	} {
		for _, route := range routes {
			method, path, _ := strings.Cut(route, " ")
			got := node.Do(method, path, "", "not JSON")
			switch {
			case got.Status == http.StatusUnauthorized || (got.Status != http.StatusForbidden) != may(who, role),
				method == "GET" && path != "/v1/audit" && may(who, role) && got.Status != http.StatusOK && !strings.HasSuffix(path, "/why"),
				role == access.NOC && (strings.Contains(got.Body, "Charged") || strings.Contains(got.Body, "EUR")),
				role == access.Analyst && strings.Contains(got.Body, "user000"):
				s.t.Errorf("%s as %s: %d %.300s", route, u.login, got.Status, got.Body)
			}
		}
	}
}

func (s *stopped) walkPages(role access.Role, u staffUser) {
	t := s.t
	if (u.credential != "") != may(watchers, role) {
		t.Errorf("%s has a credential: %t", u.login, u.credential != "")
	}
	if u.credential == "" {
		return
	}
	jar, _ := cookiejar.New(nil)
	open := func(method, path string, form url.Values) (int, string) {
		req, _ := http.NewRequestWithContext(t.Context(), method, s.nodeURL(1)+path, strings.NewReader(form.Encode()))
		req.Header.Set("Content-Type", "application/x-www-form-urlencoded")
		res, err := (&http.Client{Jar: jar}).Do(req)
		if err != nil {
			t.Fatal(err)
		}
		defer res.Body.Close()
		body, _ := io.ReadAll(res.Body)
		return res.StatusCode, string(body)
	}
	open("POST", "/console/sign-in", url.Values{"login": {u.login}, "credential": {u.credential}})
	currency := regexp.MustCompile(`\bEUR\b`) // not inside a form's random key
	for _, p := range console.Pages() {
		method, path, _ := strings.Cut(strings.TrimSuffix(p.Pattern, "{$}"), " ")
		want := http.StatusOK
		if strings.HasSuffix(path, "/end") && !may(disconnecters, role) {
			want = http.StatusForbidden
		}
		if p.Permission == "usage:import" && !may("noc", role) {
			want = http.StatusForbidden
		} else if p.Permission == "regions:help" && !may("noc", role) {
			want = http.StatusForbidden
		} else if p.Pattern == "POST /console/cdr" || p.Pattern == "POST /console/credit" { // without a file
			want = http.StatusBadRequest
		}
		forms := map[string]string{
			"/console/nas/edit": "operator noc", "/console/logins/repair": "noc", "/console/nas/outages": "noc",
		}
		if who, repairs := forms[path]; repairs && !may(who, role) {
			want = http.StatusForbidden
		} else if repairs && method == "POST" { // an empty form
			want = http.StatusConflict
		}
		if status, body := open(method, path, nil); p.Permission == "" || status != want || !strings.Contains(body, u.login) || currency.MatchString(body) {
			t.Errorf("%s as %s: %d %s", p.Pattern, u.login, status, body)
		}
	}
}

// testNAS sends with radclient, and accepts every Disconnect.
type testNAS struct {
	address     string
	disconnects chan string // their Acct-Session-Id
}

func (s *stopped) newNAS() testNAS {
	nas := testNAS{s.net + ".9.9", make(chan string, 16)}
	server, err := coa.NewServer(coa.ServerConfig{Addr: netip.MustParseAddrPort(nas.address + ":0"), Secret: []byte(secret)}, func(q coa.Request) coa.Answer {
		if q.Code == radius.CodeDisconnectRequest {
			nas.disconnects <- q.Attributes.Text(attr.AcctSessionID)
		}
		return coa.Answer{ACK: true}
	}, slog.New(slog.DiscardHandler))
	if err == nil {
		err = server.Start(s.t.Context())
	}
	if err != nil {
		s.t.Fatal(err)
	}
	s.t.Cleanup(func() { server.Close() })
	testkit.NewClient(s.t, s.url(""), s.token).Post("/v1/nas", map[string]string{
		"id": "bng-7", "region": "north", "address": nas.address, "vendor": "generic", "secret": secret, "coa": server.Addr().String()}, nil)
	return nas
}

func (s *stopped) nocMainPath(noc staffUser, nas testNAS) {
	t, from, began := s.t, "Packet-Src-IP-Address = "+nas.address, time.Now().Unix()
	account := func(status string, seconds int) {
		if out, ok := radclient(t, s.net+".1.3:1813", "acct", secret, append(usage("user000039", "lasting", status, began, seconds, 0, 0), from)...); !ok {
			t.Fatal(out)
		}
	}
	account("Start", 0)
	radclient(t, s.net+".1.1:1812", "auth", secret, from, `User-Name = "user000038"`, `User-Password = "mistyped"`)
	b := webtest.New(t, s.nodeURL(2))
	b.Open("/console/")
	b.Check("noc-sign-in")
	b.Fill("Login", noc.login)
	b.Fill("Regional credential", "my password")
	b.Click("Sign in")
	b.See("do not work here")
	b.Axe()
	b.Fill("Regional credential", noc.credential)
	b.Click("Sign in")
	b.See("3 of 3", "Centre unreachable")
	b.Check("noc-overview")
	for _, page := range [][3]string{
		{"Requests", "Wrong password", "requests"}, {"NAS", "bng-7", "nas"}, {"Login log", "Wrong password", "logins"},
		{"Sessions", "user0000", "sessions"},
	} {
		b.Click(page[0])
		b.See(page[1])
		b.Check("noc-" + page[2])
	}

	b.Fill("Login, IP, MAC or session id", "100.64.0.9")
	b.Fill("NAS", "bng-7")
	b.Click("Apply")
	b.See("1 open session")
	b.Click("Disconnect")
	b.See("Disconnect user000039", "lasting")
	b.Check("noc-disconnect")
	b.Click("Disconnect")
	b.See("Disconnect of user000039")
	eventually(t, time.Minute, func() error {
		if len(nas.disconnects) == 0 || <-nas.disconnects != "lasting" {
			return errors.New("the NAS got no Disconnect")
		}
		return nil
	})
	s.region[1].prints(t, `call="POST /v1/sessions/disconnect" outcome=done by=credential`, time.Minute)
	account("Stop", 1)
	eventually(t, time.Minute, func() error {
		if b.Open("/console/sessions?nas=bng-7"); !strings.Contains(b.Text(), "No open session was found") {
			return fmt.Errorf("the session has not ended: %s", b.Text())
		}
		return nil
	})
}
