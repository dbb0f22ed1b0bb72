package suite_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/pquerna/otp/totp"

	"meridian/central"
	"meridian/central/core/access"
	"meridian/central/office/staff/signin"
	"meridian/central/office/testkit"
	"meridian/internal/web"
)

const (
	signInPath = "/console/sign-in"
	codePath   = "/console/sign-in/code"
	home       = "192.0.2.1"
)

func TestSignInAndOut(t *testing.T) {
	w := startSignIn(t)
	w.clerk("anna")
	v := w.visitor(home)
	asked := v.get("/console/profile?x=1").is(200, signInPath)
	if next := asked.url.Query().Get("next"); next != "/console/profile?x=1" {
		t.Errorf("next is %q", next)
	}
	for _, login := range []string{"anna", "nobody", "admin", "a\x00\xff", "' OR 1=1"} {
		v.signIn(login, "not the password").is(401, signInPath, "The login or password is wrong")
	}
	v.signIn(" anna ", password).isProfile("This browser", home)

	console, _ := url.Parse(w.URL + "/console/")
	stolen := w.visitor(home)
	stolen.client.Jar.SetCookies(console, v.client.Jar.Cookies(console))
	if !stolen.signedIn() {
		t.Fatal("the cookies are not the session")
	}
	v.post("/console/sign-out").is(200, signInPath, "You are signed out")
	if v.signedIn() || stolen.signedIn() {
		t.Error("the session outlives its sign-out")
	}
	log := w.auditLog()
	w.Contains(log, `"action":"sign-in"`, `"action":"sign-out"`, "wrong password", "unknown login",
		"the user has no password")
	if strings.Contains(log, "nobody") {
		t.Error("the audit log has an unknown login, which may be a password")
	}
}

func TestCookiesAndRedirects(t *testing.T) {
	w := startSignIn(t)
	w.clerk("anna")
	v := w.visitor(home)
	v.client.CheckRedirect = func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }
	form := web.NewForm("login", "anna", "password", password).Values
	got := v.do(http.MethodPost, signInPath+"?next=//example.com/console/", form, "X-Forwarded-Proto", "https")
	if to := got.Header.Get("Location"); to != "/console/" {
		t.Errorf("redirected to %q", to)
	}
	cookies := (&http.Response{Header: got.Header}).Cookies()
	for _, c := range cookies {
		if !c.HttpOnly || !c.Secure || c.SameSite != http.SameSiteLaxMode || c.Path != "/console/" {
			t.Errorf("cookie %v", c)
		}
	}
	if len(cookies) != 2 {
		t.Errorf("cookies: %v", cookies)
	}
	v.do(http.MethodPost, signInPath, form, "Sec-Fetch-Site", "cross-site").is(403, signInPath)
}

func TestSessionsEnd(t *testing.T) {
	w := startSignIn(t)
	w.clerk("anna")
	fresh := func() *visitor {
		v := w.visitor(home)
		v.signIn("anna", password).isProfile()
		return v
	}
	busy, idle := fresh(), fresh()
	for i := range 14 {
		w.wait(50 * time.Minute)
		idle.do(http.MethodGet, "/console/profile", nil, "X-Background", "1")
		if !busy.signedIn() || (i == 1 && idle.signedIn()) {
			t.Fatalf("after %d min the wrong session is alive", 50*(i+1))
		}
	}
	if w.wait(21 * time.Minute); busy.signedIn() {
		t.Error("a session outlives session_max")
	}

	v := fresh()
	w.Post("/v1/users/anna/disable", nil, nil)
	v.signIn("anna", password).is(401, signInPath)
	w.Post("/v1/users/anna/enable", nil, nil)
	if v.signedIn() {
		t.Error("enabling the user revived a session")
	}

	other, v := fresh(), fresh()
	v.post(v.get("/console/profile").find(`action="(/console/profile/sessions/[^"]+)"`)).isProfile("That browser is signed out")
	if other.signedIn() {
		t.Error("an ended session lives")
	}

	other = fresh()
	const path, next = "/console/profile/password", "новый пароль для входа"
	v.post(path, "current", "wrong", "password", next, "repeat", next).is(422, path, "not your current password")
	v.post(path, "current", password, "password", next, "repeat", "other").is(422, path, "differ")
	v.post(path, "current", password, "password", "short", "repeat", "short").is(422, path, "12 to 128")
	v.post(path, "current", password, "password", next, "repeat", next).isProfile("Your password is changed")
	if other.signedIn() {
		t.Error("a session outlives a change of password")
	}
	other.signIn("anna", password).is(401, signInPath)
	other.signIn("anna", next).isProfile()
}

// enrol turns two-step sign-in on, and returns the seed and a source of current codes.
func (w *signInWorld) enrol(v *visitor) (seed string, code func() string) {
	const path = "/console/profile/two-step"
	form := v.get(path).is(200, path)
	seed, sealed := form.find(`<pre dir="ltr">(\w+)</pre>`), form.find(`name="seed" value="([^"]+)"`)
	code = func() string {
		code, err := totp.GenerateCode(seed, w.Env.Now())
		testkit.Must(w.T, err)
		return code
	}
	v.post(path, "seed", sealed, "code", "12345", "current", password).is(422, path, "code is wrong", seed)
	v.post(path, "seed", sealed, "code", code(), "current", "wrong").is(422, path, "not your current password")
	v.post(path, "seed", sealed, "code", code(), "current", password).isProfile("Two-step sign-in is on")
	return seed, code
}

func TestTwoStepSignIn(t *testing.T) {
	w := startSignIn(t)
	w.clerk("anna")
	v, other := w.visitor(home), w.visitor(home)
	v.signIn("anna", password)
	seed, code := w.enrol(v)

	other.signIn("anna", password).is(200, codePath)
	if other.signedIn() {
		t.Fatal("the password alone signs in")
	}
	other.post(codePath, "code", code()).is(422, codePath, "used already")
	w.wait(30 * time.Second)
	other.post(codePath+"?next=/console/profile", "code", code()).isProfile()

	late := w.visitor(home)
	late.signIn("anna", password).is(200, codePath)
	late.post(codePath, "code", code()).is(422, codePath, "used already")
	w.wait(6 * time.Minute)
	late.post(codePath, "code", code()).is(200, signInPath, "took too long")

	// A link replaces the password, not the code.
	var link signin.Link
	w.Post("/v1/users/anna/sign-in/link", nil, &link)
	late.post(link.Path, "password", password, "repeat", password).is(200, codePath)

	// Neither new addresses nor new sign-ins buy more guesses: two are spent.
	for i := range 9 {
		thief := w.visitor(fmt.Sprintf("198.51.100.%d", i))
		thief.signIn("anna", password).is(200, codePath)
		if got := thief.post(codePath, "code", "12345").Status; (got == 429) != (i == 8) {
			t.Fatalf("guess %d has status %d", i, got)
		}
	}
	w.holdsNone(seed, password)

	w.Post("/v1/users/anna/sign-in/reset", `{"totp":true}`, nil)
	late.signIn("anna", password).isProfile("Two-step sign-in Off")
	w.enrol(late)
	late.post("/console/profile/two-step/off", "current", password).isProfile("Two-step sign-in is off")
	other.signIn("anna", password).isProfile()
}

// holdsNone fails if the audit log, a stored response or a sign-in table has one of the secrets.
func (w *signInWorld) holdsNone(secrets ...string) {
	w.T.Helper()
	for _, query := range []string{`SELECT body FROM idempotency`, `SELECT convert_to(object || before || after, 'UTF8') FROM audit_log`,
		`SELECT totp_seed FROM staff_credentials`, `SELECT convert_to(password, 'UTF8') FROM staff_credentials`, `SELECT hash FROM staff_tickets`} {
		rows := testkit.Values[[]byte](w.T, w.Env.DB, query)
		if len(rows) == 0 {
			w.T.Fatalf("no row: %s", query)
		}
		for _, secret := range secrets {
			if strings.Contains(fmt.Sprintf("%s", rows), secret) {
				w.T.Errorf("%s has %q", query, secret)
			}
		}
	}
}

func TestSetPasswordLink(t *testing.T) {
	w := startSignIn(t, func(cfg *central.Config) { cfg.DataKeyFile = "" })
	const route, path = "/v1/users/admin/sign-in/link", "/console/set-password"
	var old, expired, link, replayed signin.Link
	v := w.visitor(home)
	w.Post(route, nil, &expired)
	w.wait(25 * time.Hour)
	v.get(expired.Path).is(404, path, "expired")
	w.Post(route, nil, &old)
	for _, into := range []*signin.Link{&link, &replayed} {
		if err := json.Unmarshal([]byte(w.Do(http.MethodPost, route, "key", nil).Body), into); err != nil {
			t.Fatal(err)
		}
	}
	if link.Path == "" || replayed.Path != "" || replayed.Login != "admin" {
		t.Fatalf("got %+v, then %+v", link, replayed)
	}
	v.get(old.Path).is(404, path)
	v.get(link.Path).is(200, path)
	v.post(link.Path, "password", "admin-password-1", "repeat", "admin-password-1").is(422, path, "too easy")
	v.post(link.Path, "password", password, "repeat", password).is(200, "/console/", "Your password is set")
	w.visitor(home).post(link.Path, "password", password+"!", "repeat", password+"!").is(404, path)
	w.visitor(home).signIn("admin", password).isProfile()
	w.holdsNone(link.Path[strings.LastIndex(link.Path, ".")+1:], password)

	// All of that worked without a data key, which only the codes need.
	v.get("/console/profile/two-step").is(409, "/console/profile/two-step", "data_key_file")
}

func TestOnlyAGreaterUserResetsCredentials(t *testing.T) {
	w := &signInWorld{World: testkit.Shared(t)}
	agent, limited := w.clerk("lena"), w.User("northern", access.Admin, "north")
	for _, action := range []string{"link", "password", "reset"} {
		body := map[string]any{}
		if action == "password" {
			body["password"] = password
		}
		agent.Refused(403, http.MethodPost, "/v1/users/admin/sign-in/"+action, body)
		limited.Refused(403, http.MethodPost, "/v1/users/admin/sign-in/"+action, body)
		w.Refused(404, http.MethodPost, "/v1/users/nobody/sign-in/"+action, body)
	}
}

func TestPreferences(t *testing.T) {
	w := &signInWorld{World: testkit.Shared(t)}
	petra := w.clerk("petra")
	v := w.visitor(home)
	v.signIn("petra", password)
	v.post("/console/profile", "language", "ru", "zone", "Berlin").is(422, "/console/profile", "Unknown time zone")
	v.post("/console/profile", "language", "ru", "zone", "Asia/Riyadh").isProfile("Настройки сохранены")
	w.visitor(home).signIn("petra", password).isProfile("Часовой пояс")
	var p signin.Profile
	if petra.Get("/v1/profile", &p); p.Language != "ru" || p.Zone != "Asia/Riyadh" || len(p.Sessions) != 2 {
		t.Errorf("got %+v", p)
	}
	v.post("/console/profile", "language", "", "zone", "").isProfile("Time zone")
}

func TestALoginThatIsCreatedAgainKeepsNoCredentials(t *testing.T) {
	w := &signInWorld{World: testkit.Shared(t)}
	w.clerk("rita")
	w.Post("/v1/users/rita", `{"email":"rita@example.com"}`, nil)
	w.Post("/v1/users/rita/disable", nil, nil)
	w.Post("/v1/users/rita/enable", nil, nil)
	w.visitor(home).signIn("rita", password).isProfile()

	w.Post("/v1/users/rita/disable", nil, nil)
	w.Post("/v1/users", `{"login":"rita","role":"finance","token":"the-token-of-another-rita-in-finance","reuse_login":true}`, nil)
	w.visitor(home).signIn("rita", password).is(http.StatusUnauthorized, signInPath, "The login or password is wrong")
	var user struct{ Role, Email string }
	if w.Get("/v1/users/rita", &user); user.Role != "finance" || user.Email != "" {
		t.Errorf("the user is %+v", user)
	}
}
