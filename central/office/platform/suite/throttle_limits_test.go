package suite_test

import (
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"meridian/central"
	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/core/access"
	"meridian/central/office/kit/feature"
	"meridian/central/office/kit/throttle"
	"meridian/central/office/staff/auditlog"
	"meridian/central/office/testkit"
	"meridian/internal/web"
	"meridian/ops/metrics"
)

// startThrottled returns a centre with small limits.
func startThrottled(t *testing.T) *testkit.World {
	registry, err := metrics.NewRegistry()
	testkit.Must(t, err)
	return testkit.Start(t, func(cfg *central.Config) {
		cfg.Security.RevealsPerHour, cfg.Security.ExportsPerDay, cfg.Registry = 2, 100, registry
	})
}

// anotherServer starts a second server on the centre's database.
func anotherServer(c *testkit.World) *testkit.Centre {
	cfg := c.Config
	cfg.Registry = nil
	return testkit.Serve(c.T, cfg)
}

func audited(c *testkit.World, action string) []auditlog.Entry {
	var found auditlog.Result
	c.Get(web.URL("/v1/audit/search", "action", action, "limit", "1000"), &found)
	return found.Items
}

func awaitAlarm(t *testing.T, c *testkit.World, name string) {
	t.Helper()
	testkit.Eventually(t, "the alarm "+name, func() bool {
		for line := range strings.Lines(c.Do(http.MethodGet, "/metrics", "", nil).Body) {
			if strings.Contains(line, `alarm="`+name+`"`) && strings.HasSuffix(line, " 1\n") {
				return true
			}
		}
		return false
	})
}

func TestBadTokensAreThrottledAndValidOnesAreNot(t *testing.T) {
	c := startThrottled(t)
	servers := []*testkit.Centre{c.Centre, anotherServer(c)}
	for i := range 30 {
		want := http.StatusUnauthorized
		if i >= 20 {
			want = http.StatusTooManyRequests
		}
		testkit.NewClient(t, servers[i%2].URL, fmt.Sprint("a-guess-at-some-token-", i)).Refused(want, http.MethodGet, "/v1/regions", nil)
		servers[i%2].Get("/v1/regions", nil)
	}
	r, _ := http.NewRequest(http.MethodGet, c.URL+"/v1/regions", nil)
	r.Header.Set("Authorization", "Bearer guess")
	r.Close = true
	resp, err := http.DefaultClient.Do(r)
	testkit.Must(t, err)
	defer resp.Body.Close()
	if body, _ := io.ReadAll(resp.Body); resp.Header.Get("Retry-After") == "" || !strings.Contains(string(body), `"throttled"`) {
		t.Errorf("got %v %s", resp.Header, body)
	}
	if rows := audited(c, "token"); len(rows) != 2 || rows[0].Action != "token throttled" || rows[0].From != "127.0.0.1" {
		t.Errorf("the audit log has %+v", rows)
	}
	awaitAlarm(t, c, "tokens_throttled")
	c.Pass(15 * time.Minute)
	testkit.NewClient(t, c.URL, "guess").Refused(http.StatusUnauthorized, http.MethodGet, "/v1/regions", nil)
}

func TestFloodOfSignInsIsBounded(t *testing.T) {
	c := startThrottled(t)
	detached := *c.Env // the centre keeps its own guard
	detached.API = api.New(c.Env.API.Deps)
	g, admitted := throttle.Register(&detached), 0
	for i := range 180 {
		ticket, err := g.Begin(t.Context(), throttle.Attempt{Login: fmt.Sprint("user", i), From: fmt.Sprint("192.0.2.", i%3)})
		if err == nil {
			admitted++
			err = g.Failed(t.Context(), ticket, "", "unknown login")
		}
		if err != nil && !fault.Is(err, fault.Throttled) {
			t.Fatal(err)
		}
	}
	failed := audited(c, "sign-in failed")
	if admitted != 150 || len(failed) != 100 || !strings.Contains(string(failed[0].After), "not_audited_until") || len(audited(c, "sign-in throttled")) != 3 {
		t.Errorf("%d attempts were admitted and %d audited", admitted, len(failed))
	}
	for range 5 {
		c.SubmitPage(testkit.User{}, "/console/sign-in", "login", "admin", "password", "a wrong guess")
	}
	c.Pass(time.Hour)
	if _, err := g.Begin(t.Context(), throttle.Attempt{Login: "anna", From: "192.0.2.1"}); err != nil {
		t.Fatal(err)
	}
	awaitAlarm(t, c, "sign_ins_throttled")
	anotherServer(c) // it deletes the expired counters when it starts
	c.Await("only the counters of the last attempt are left", func() bool {
		return c.Number(`SELECT count(*) FROM throttles`) == 3
	})
}

func TestDisclosureLimits(t *testing.T) {
	c := startThrottled(t)
	anna, omar := c.User("anna", access.Security), c.User("omar", access.Security)
	disclose := func(user testkit.User, kind feature.Disclosure, n int, refusal string) {
		t.Helper()
		err := c.Env.Disclose(t.Context(), nil, user.Principal, "192.0.2.1", kind, n)
		if (err != nil) != (refusal != "") || (err != nil && (!fault.Is(err, fault.Throttled) || !strings.Contains(err.Error(), refusal))) {
			t.Fatalf("%s of %d: got %v, want %q", kind, n, err, refusal)
		}
	}
	disclose(anna, feature.Export, 101, "narrow the list")
	disclose(anna, feature.Export, 70, "")
	disclose(anna, feature.Export, 31, "you have 30 left")
	disclose(anna, feature.Export, 30, "")
	disclose(omar, feature.Export, 100, "")
	disclose(anna, feature.Reveal, 2, "")
	disclose(anna, feature.Reveal, 1, "reveals_per_hour")
	testkit.Eventually(t, "one audit row for each kind", func() bool { return len(audited(c, "disclosure throttled")) == 2 })
	awaitAlarm(t, c, "disclosure_throttled")
	c.Pass(time.Hour)
	disclose(anna, feature.Reveal, 1, "")
	disclose(anna, feature.Export, 1, "exports_per_day")
}
