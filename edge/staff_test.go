package edge

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"log/slog"
	"net/http"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	"meridian/edge/activity"
	"meridian/edge/fsm"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/money"
	"meridian/internal/setting/grant"
	"meridian/ops/alarm"
	"meridian/radius/attr"
)

// give feeds a grant for a secret, as the centre does.
func (r *nocRegion) give(secret string, g grant.Grant) {
	r.t.Helper()
	g.User, g.Login = "id-"+g.Role, g.Role
	row := g.Row(sha256.Sum256([]byte(secret)))
	r.put(feed.KindOperator, row.ID, row)
}

func (r *nocRegion) giveToken(role string, permissions ...grant.Permission) (token string) {
	r.t.Helper()
	r.give("token-"+role, grant.Grant{Kind: grant.Token, Role: role, Permissions: permissions})
	return "token-" + role
}

func (r *nocRegion) url(node int, path string) string { return "http://" + r.cfgs[node].HTTP + path }

// loggedRegion makes a one-node region whose log can be read.
func loggedRegion(t *testing.T) (*nocRegion, *logBuffer) {
	t.Helper()
	r, log := newNOCRegion(t, 1), &logBuffer{}
	r.stop(0)
	r.cfgs[0].Logger, r.cfgs[0].Registry = slog.New(slog.NewJSONHandler(log, nil)), nil
	n, err := New(r.cfgs[0])
	if err == nil {
		r.nodes[0], err = n, n.Start(context.Background())
	}
	if err != nil {
		t.Fatal(err)
	}
	r.until("the node is up to date", r.nodes[0].aaa.Ready)
	return r, log
}

// The released roles keep their rights: an auditor reads, an operator also writes, and only an admin changes the
// members, the policy and the keys. Any other plain role gets nothing, and each permission of a route is needed.
func TestEveryRouteChecksItsPermissions(t *testing.T) {
	r := newNOCRegion(t, 1)
	for _, role := range []string{"admin", "operator", "auditor", "cashier"} {
		hash := sha256.Sum256([]byte("plain-" + role))
		r.put(feed.KindOperator, role, &feed.Operator{ID: role, Login: role, Role: role, TokenHash: hash[:]})
	}
	all := grant.Token.Permissions()
	for i, p := range all {
		r.giveToken("without-"+string(p), slices.Delete(slices.Clone(all), i, i+1)...)
	}
	writes := []string{
		"POST /v1/audit", "POST /v1/cut", "POST /v1/events", "POST /v1/sessions/disconnect", "POST /v1/sessions/clear",
		"POST /v1/nas", "POST /v1/nas/change",
	}
	for _, rt := range r.nodes[0].routes() {
		if !slices.Contains(all, rt.needs) {
			t.Errorf("%s names no permission", rt.pattern)
		}
		method, path, _ := strings.Cut(rt.pattern, " ")
		want := map[string]bool{"plain-admin": true, "plain-cashier": false, "plain-auditor": method == "GET",
			"plain-operator": method == "GET" || slices.Contains(writes, rt.pattern)}
		for _, p := range all {
			want["token-without-"+string(p)] = p != rt.needs && !slices.Contains(rt.shows, p)
		}
		for token, allowed := range want {
			code, body := send(t, method, r.url(0, strings.Replace(path, "{id}", "none", 1)), token, "not JSON")
			if code == http.StatusUnauthorized || (code != http.StatusForbidden) != allowed {
				t.Errorf("%s with %s: %d %s", rt.pattern, token, code, body)
			}
		}
	}
}

func TestSubscriptionHidesMoneyAndPersonalData(t *testing.T) {
	r := newNOCRegion(t, 1)
	r.strictNAS()
	r.account(attr.AcctInterim, "ann", "a1", 1000, nil)
	for _, c := range []struct {
		token      string
		has, lacks []string
	}{
		{nocToken, []string{`"Login":"ann"`, `"Charged"`, `"Rated"`}, nil},
		{r.giveToken("noc", grant.CustomersRead, grant.PersonalRead), []string{`"Login":"ann"`, `"Out":1000`}, []string{"Charged", "Rated", "Pending"}},
		{r.giveToken("analyst", grant.CustomersRead, grant.MoneyRead), []string{`"Charged"`, `"Out":1000`}, []string{"Login", `"ann"`}},
	} {
		_, body := get(t, "GET", r.url(0, "/v1/subscriptions/sub-ann"), c.token)
		in := func(text string) bool { return strings.Contains(body, text) }
		if slices.ContainsFunc(c.lacks, in) || slices.ContainsFunc(c.has, func(text string) bool { return !in(text) }) {
			t.Errorf("%s gets %s", c.token, body)
		}
	}
}

func TestSalesAboveTheLimitAreRefused(t *testing.T) {
	r := newNOCRegion(t, 1)
	r.give("limited", grant.Grant{
		Kind: grant.Token, Role: "finance", Permissions: []grant.Permission{grant.BalancesAdjust},
		Limit: new(50 * money.Amount(money.Micro)),
	})
	for size, over := range map[string]bool{
		`"amount":"50.00"`: false, `"amount":"50.000001"`: true, `"quantity":1`: false, `"quantity":2`: true,
		`"quantity":-1`: true,
	} {
		body := `{"id":"e","subscription":"sub-ann","usage":"film","at":"` + time.Now().Format(time.RFC3339) + `",` + size + `}`
		want := map[bool]int{true: http.StatusForbidden, false: http.StatusUnprocessableEntity}[over] // the offering sells no films
		if code, text := send(t, "POST", r.url(0, "/v1/events"), "limited", body); code != want || over && !strings.Contains(text, "higher limit") {
			t.Errorf("%s: %d %s", size, code, text)
		}
		if code, text := send(t, "POST", r.url(0, "/v1/events"), nocToken, body); code != http.StatusUnprocessableEntity {
			t.Errorf("%s without a limit: %d %s", size, code, text)
		}
	}
}

// The first release looks a token up with State.Operator, by the SHA-256 of whatever is sent.
func TestReleasedLookupFindsNoGrant(t *testing.T) {
	r := newNOCRegion(t, 1)
	token := r.giveToken("noc", grant.NetworkRead)
	hash := sha256.Sum256([]byte(token))
	for _, sent := range [][]byte{[]byte(token), grant.Token.Key(hash)} {
		sum := sha256.Sum256(sent)
		r.nodes[0].store.View(func(s *fsm.State) {
			if o, found := s.Operator(sum[:]); found {
				t.Errorf("%q finds %+v", sent, o)
			}
		})
	}
	if code, body := get(t, "GET", r.url(0, "/v1/nas"), token); code != http.StatusOK {
		t.Errorf("an upgraded node responds with %d %s", code, body)
	}
	row := grant.Withdrawal(grant.Token, "id-noc")
	r.put(feed.KindOperator, row.ID, row)
	if code, body := get(t, "GET", r.url(0, "/v1/nas"), token); code != http.StatusUnauthorized {
		t.Errorf("after the withdrawal: %d %s", code, body)
	}
}

func TestWrongTokensAreThrottledAndLockNobodyOut(t *testing.T) {
	r, log := loggedRegion(t)
	unused := r.giveToken("noc", grant.NetworkRead)
	for i := range failuresAllowed + 1 {
		want := http.StatusUnauthorized
		if i == failuresAllowed {
			want = http.StatusTooManyRequests
		}
		if code, body := get(t, "GET", r.url(0, "/v1/nas"), "guessed-secret"); code != want {
			t.Fatalf("attempt %d: %d %s", i+1, code, body)
		}
	}
	if code, body := get(t, "GET", r.url(0, "/v1/nas"), unused); code != http.StatusOK {
		t.Errorf("a valid token from the same address: %d %s", code, body)
	}
	r.until("the alarm is raised", func() bool {
		return slices.ContainsFunc(r.nodes[0].Status().Alarms, func(a alarm.Alarm) bool { return a.Name == "node_sign_ins_failing" })
	})
	if text := log.String(); strings.Count(text, "authentication failed") != failuresAllowed || strings.Contains(text, "guessed-secret") {
		t.Errorf("the log is %s", text)
	}
}

func TestThrottleForgetsAndIsBounded(t *testing.T) {
	var th throttle
	now, wrong, right := time.Now(), [32]byte{1}, [32]byte{2}
	host, neighbour, other := sourceOf("[2001:db8::1]:1"), sourceOf("[2001:db8::2]:2"), sourceOf("192.0.2.1:1")
	th.succeeded(right)
	for range failuresAllowed {
		if th.problem() != nil || th.waits(host, wrong, now) {
			t.Fatal("throttled too early")
		}
		th.failed(host, wrong, now)
	}
	if !th.waits(neighbour, wrong, now) || th.waits(other, wrong, now) || th.waits(host, right, now) || th.waits(host, wrong, now.Add(failureWindow)) {
		t.Error("only the failing /64 must wait, for unproven secrets, and for one window")
	}
	if th.problem() == nil || th.problem() != nil {
		t.Error("the failures must be reported once")
	}
	logged := 0
	for i := range 2 * throttleSize {
		addr := other.Addr().As4()
		addr[2], addr[3] = byte(i>>8), byte(i)
		if _, log := th.failed(netip.PrefixFrom(netip.AddrFrom4(addr), 32), wrong, now); log {
			logged++
		}
	}
	if len(th.addresses) > throttleSize+1 || logged > 300 || th.problem() == nil {
		t.Errorf("%d addresses are kept, and %d lines logged", len(th.addresses), logged)
	}
}

func TestTrafficAndNASAreSummedOverTheNodes(t *testing.T) {
	r := newNOCRegion(t, 3)
	r.strictNAS()
	r.login(0, "ann", "pw", nocSecret, false)
	r.login(1, "bob", "mistyped", nocSecret, false)
	r.login(2, "bob", "pw", "another-secret", true)
	r.account(attr.AcctInterim, "ann", "a1", 1000, nil)
	r.put(feed.KindNAS, "nas", r.nas(r.source)) // a change of the entry keeps its counters
	var list activity.NASList
	var series activity.Series
	r.until("every request is counted", func() bool {
		r.get(2, "/v1/nas", &list)
		r.get(2, "/v1/traffic?span=10m", &series)
		n, total := list.NAS[0], series.Total
		return n.Logins == 2 && n.Rejected == 1 && n.Dropped == 1 && n.Accounting >= 1 && n.Sessions == 1 && !n.LastHeard.IsZero() &&
			total.Accepted == 1 && total.Reasons["password"] == 1 && total.Rejected == 1 && total.Dropped == 1 && total.Accounting >= 1
	})
	if body, _ := json.Marshal(list); len(series.Points) != 60 || len(series.MissingNodes) != 0 || strings.Contains(string(body), "secret") {
		t.Errorf("%d points without %v; %s", len(series.Points), series.MissingNodes, body)
	}
	r.stop(1)
	series = activity.Series{}
	if r.get(2, "/v1/traffic", &series); !slices.Equal(series.MissingNodes, []string{"north-2"}) || series.Total.Rejected != 0 || series.Total.Accepted != 1 {
		t.Errorf("with a node down: %+v without %v", series.Total, series.MissingNodes)
	}
	if code, body := get(t, "GET", r.url(0, "/v1/traffic?span=1y"), nocToken); code != http.StatusBadRequest || !strings.Contains(body, "24h") {
		t.Errorf("an unknown span: %d %s", code, body)
	}
}
