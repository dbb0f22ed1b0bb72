package edge

import (
	"io"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"strings"
	"testing"
	"time"

	"meridian/edge/console"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/region/addrlist"
	"meridian/internal/setting/grant"
	"meridian/radius/attr"
)

// visitor is a browser without a screen, at one node's console.
type visitor struct {
	t      *testing.T
	base   string
	client *http.Client
}

func (r *nocRegion) visit(node int) *visitor {
	jar, _ := cookiejar.New(nil)
	return &visitor{r.t, r.url(node, "/console/"), &http.Client{Jar: jar}}
}

// expect opens a page, or submits a form to it, and checks the page that it ends at. A text with "!" must be absent.
func (v *visitor) expect(path string, form url.Values, status int, texts ...string) {
	v.t.Helper()
	var res *http.Response
	var err error
	if form == nil {
		res, err = v.client.Get(v.base + path)
	} else {
		res, err = v.client.PostForm(v.base+path, form)
	}
	if err != nil {
		v.t.Fatal(err)
	}
	defer res.Body.Close()
	body, _ := io.ReadAll(res.Body)
	if res.StatusCode != status || res.Header.Get("Content-Security-Policy") == "" {
		v.t.Fatalf("%s: status %d, want %d: %s", path, res.StatusCode, status, body)
	}
	for _, text := range texts {
		if text, absent := strings.CutPrefix(text, "!"); strings.Contains(string(body), text) == absent {
			v.t.Errorf("%s: %q should be absent: %t: %s", path, text, absent, body)
		}
	}
}

func signInForm(login, credential string) url.Values {
	return url.Values{"login": {login}, "credential": {credential}}
}

func (r *nocRegion) giveCredential(role string, life time.Duration, permissions ...grant.Permission) url.Values {
	r.t.Helper()
	r.give("mrc_"+role, grant.Grant{Kind: grant.Credential, Role: role, Permissions: permissions, Expires: time.Now().Add(life).Unix()})
	return signInForm(role, "mrc_"+role)
}

const (
	signInTitle = "NOC console of north"
	month       = 30 * 24 * time.Hour
)

func endPath(s SessionView) string {
	return "sessions/end?" + url.Values{"nas": {s.NAS}, "id": {s.ID}, "since": {s.Since.Format(time.RFC3339)}}.Encode()
}

func TestConsoleSignIn(t *testing.T) {
	r := newNOCRegion(t, 1)
	noc, v := r.giveCredential("noc", month, grant.Token.Permissions()...), r.visit(0)
	for _, p := range console.Pages() {
		var form url.Values
		method, path, _ := strings.Cut(strings.TrimSuffix(p.Pattern, "{$}"), " /console/")
		if method == "POST" {
			form = url.Values{"_step": {"confirm"}}
		}
		v.expect(path, form, http.StatusOK, signInTitle)
	}
	v.expect("sign-in", signInForm("op", nocToken), http.StatusUnauthorized, "API token do not work here", "!"+nocToken)
	v.expect("sign-in", signInForm("someone", "mrc_noc"), http.StatusUnauthorized, "login or credential is wrong", "!mrc_noc")
	v.expect("sign-in", r.giveCredential("late", -time.Second, grant.NetworkRead), http.StatusUnauthorized, "has expired")
	v.expect("sign-in?next=//example.com/", noc, http.StatusOK, "Alarms of this node", "!Your credential expires")
	v.expect("nothing", nil, http.StatusNotFound, "no such page")

	// The credential is a token too, but only for what the console can do.
	for path, want := range map[string]int{"/v1/sessions": http.StatusOK, "/v1/accounts/acc-ann": http.StatusForbidden, "/v1/audit": http.StatusForbidden} {
		if code, body := get(t, "GET", r.url(0, path), "mrc_noc"); code != want {
			t.Errorf("%s: %d %s", path, code, body)
		}
	}

	r.giveCredential("noc", 3*time.Hour, grant.NetworkRead)
	v.expect("sessions", nil, http.StatusForbidden, "sessions:read", "Your credential expires", "!Login log")
	v.expect("sign-out", url.Values{}, http.StatusOK, "You are signed out")
	v.expect("", nil, http.StatusOK, signInTitle)
	v.expect("sign-in?next=/console/nas", noc, http.StatusOK, "<h1><bdi>NAS")
	row := grant.Withdrawal(grant.Credential, "id-noc")
	r.put(feed.KindOperator, row.ID, row)
	v.expect("nas", nil, http.StatusOK, signInTitle)
}

func TestConsoleFindsAndEndsSessions(t *testing.T) {
	r, log := loggedRegion(t)
	disconnects := r.strictNAS()
	const hostile = `<script>' OR 1=1`
	r.account(attr.AcctInterim, "ann", "a1", 1000, dualStack)
	r.account(attr.AcctInterim, hostile, "=1+1", 0, nil)
	r.login(0, "bob", "mistyped", nocSecret, false)
	r.expectLogins(0, "login=bob", "north-1 bob rejected password")
	v := r.visit(0)
	v.expect("sign-in", r.giveCredential("noc", month, grant.Credential.Permissions()...), http.StatusOK)
	for _, q := range []string{"ANN", "198.51.100.8", "2001:db8:100:ff::1", "0200.5e00.530a", "a1"} {
		v.expect("sessions?q="+q, nil, http.StatusOK, "1 open session", "198.51.100.8")
	}
	v.expect("sessions?q=nobody", nil, http.StatusOK, "No open session was found")
	v.expect("sessions?q="+url.QueryEscape(hostile), nil, http.StatusOK, "1 open session", "&lt;script&gt;", "!<script>")
	v.expect("logins?q=bob&refused=true", nil, http.StatusOK, "Wrong password")
	v.expect("requests?span=24h", nil, http.StatusOK, "Wrong password")
	v.expect("nas", nil, http.StatusOK, "Active", "sessions?nas=nas")

	ann, confirm := endPath(r.expectSessions("id=a1", "a1").Sessions[0]), url.Values{"_step": {"confirm"}}
	v.expect(ann, nil, http.StatusOK, "Disconnect ann")
	v.expect(ann, url.Values{}, http.StatusOK, "Disconnect ann")
	forged, _ := http.NewRequest("POST", v.base+ann, strings.NewReader(confirm.Encode()))
	forged.Header = http.Header{"Content-Type": {"application/x-www-form-urlencoded"}, "Sec-Fetch-Site": {"cross-site"}}
	res, err := v.client.Do(forged)
	if err != nil {
		t.Fatal(err)
	}
	res.Body.Close()
	if res.StatusCode != http.StatusForbidden || r.expectSessions("id=a1", "a1").Sessions[0].Disconnecting {
		t.Fatalf("disconnected without confirmation, or by another site: %d", res.StatusCode)
	}
	v.expect(ann, confirm, http.StatusOK, "Disconnect of ann")
	if got := <-disconnects; got.Text(attr.AcctSessionID) != "a1" {
		t.Errorf("Disconnect %v", got)
	}
	if line := log.call(t); line["operator"] != "noc" || line["call"] != "POST /v1/sessions/disconnect" || line["login"] != "ann" ||
		line["outcome"] != "done" || line["by"] != "credential" || line["from"] == "" {
		t.Errorf("the audit line is %v", line)
	}

	r.put(feed.KindNAS, "nas", &feed.NAS{ID: "nas", Address: r.source.String(), Secret: r.nas(r.source).Secret})
	v.expect(ann, confirm, http.StatusConflict, "no CoA address")
	v.expect(ann+"&how=clear", confirm, http.StatusOK, "The session of ann has ended")
	v.expect(ann+"&how=clear", confirm, http.StatusOK, "already ended")
}

//meridian:deep
func TestConsoleWithoutQuorum(t *testing.T) {
	r := newNOCRegion(t, 3)
	r.strictNAS()
	r.account(attr.AcctInterim, "ann", "a1", 1000, dualStack)
	ann := endPath(r.expectSessions("", "a1").Sessions[0])
	noc := r.giveCredential("noc", month, grant.Credential.Permissions()...)
	r.setting(addrlist.Kind, "nas", addrlist.Settings{TokenHash: addrlist.Hash("router")})
	r.stop(0)
	r.stop(1)
	r.until("the node has no leader", func() bool { return r.nodes[2].Status().Leader == "" })
	v := r.visit(2)
	v.expect("sign-in", noc, http.StatusOK, "hears no leader", "1 of 3", "Not responding")
	v.expect("sessions", nil, http.StatusOK, "hears no leader", "198.51.100.8")
	for _, page := range []string{"requests", "nas", "logins"} {
		v.expect(page, nil, http.StatusOK, "north-1, north-2")
	}
	v.expect(ann, nil, http.StatusOK, "cannot end any", `!value="confirm"`)
	r.until("a stale node gives no address list", func() bool {
		code, body := get(t, "GET", r.url(2, "/v1/address-lists/nas"), "router")
		return code == http.StatusServiceUnavailable && strings.Contains(body, "no contact with a leader")
	})
}
