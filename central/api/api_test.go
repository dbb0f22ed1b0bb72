package api_test

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"meridian/central/api"
	"meridian/central/base/store"
	"meridian/central/core"
	"meridian/central/core/access"
	"meridian/central/core/accounts"
	"meridian/central/core/catalog"
	"meridian/central/core/feed"
	"meridian/central/core/payments"
	"meridian/internal/pure/money"
	"meridian/internal/testkit/sim/memstore"
	"meridian/replication/link"
	"meridian/replication/seal"
)

const (
	adminToken   = "admin-token-of-enough-letters"
	clerkToken   = "clerk-token-of-enough-letters"
	auditorToken = "auditor-token-of-enough-letters"
)

const offering = `
id: prepaid
name: Prepaid by volume
currency: EUR
service: internet
usage: [{name: usage, unit: bytes, rates: [{price: 1.00 per GB}]}]
profile: {session_limit: 1, interim: 60s, up: 10Mbit, down: 50Mbit}
reservation: {quota: 10MB, ttl: 180s}
overrun: owed
`

type client struct {
	t    *testing.T
	api  *api.API
	log  *bytes.Buffer
	keys atomic.Int64
	fail atomic.Pointer[error]
	sv   *core.Services

	policy catalog.Config
}

// failing is a backend whose next transactions fail as told.
type failing struct {
	*memstore.Store
	fail *atomic.Pointer[error]
}

func (f failing) Do(ctx context.Context, op string, fn func(context.Context, store.Tx) error) error {
	if err := f.fail.Load(); err != nil {
		return *err
	}
	return f.Store.Do(ctx, op, fn)
}

// each runs a test twice: the second time each transaction's first commit fails.
func each(t *testing.T, test func(*testing.T, *client)) {
	t.Run("plain", func(t *testing.T) { test(t, newClient(t, memstore.New())) })
	t.Run("first commits fail", func(t *testing.T) { test(t, newClient(t, memstore.NewFailingFirstCommits())) })
}

func newClient(t *testing.T, s *memstore.Store) *client {
	t.Helper()
	return newClientWith(t, s, catalog.Config{})
}

func newClientWith(t *testing.T, s *memstore.Store, policy catalog.Config) *client {
	t.Helper()
	c := &client{t: t, log: &bytes.Buffer{}, policy: policy}
	b := failing{s, &c.fail}
	key := seal.Key{ID: 1, Bytes: [32]byte{1}}
	ring, err := seal.NewRing([]seal.Key{key})
	if err != nil {
		t.Fatal(err)
	}
	var ids atomic.Int64
	sv := core.NewServices(b, core.Deps{Catalog: c.policy, Now: time.Now, NewID: func() string { return fmt.Sprintf("id-%d", ids.Add(1)) },
		Sealer: core.Rings{"north": ring}, Feed: feed.DefaultConfig()})
	c.sv = sv
	c.api = api.New(api.Deps{Runner: b, Explain: sv.Explain, Access: sv.Access, Approvals: sv.Approvals, Budgets: sv.Budgets, Rerating: sv.Rerating, Usage: sv.Usage, Revenue: sv.Revenue, Accounts: sv.Accounts, Catalog: sv.Catalog, Orders: sv.Orders, Payments: sv.Payments,
		Registry: sv.Registry, Regions: sv.Regions, Statement: sv.Statement, AccountRows: b.Accounts, BucketRows: b.Buckets,
		OrderRows: b.Orders, LedgerRows: b.Ledger, FeedRows: b.Feed, Ready: func(context.Context) error { return nil }, Log: slog.New(slog.NewTextHandler(c.log, nil))})
	if _, err := sv.Access.Bootstrap(t.Context(), "root", access.HashToken(adminToken)); err != nil {
		t.Fatal(err)
	}
	c.user("clerk", access.Writer, clerkToken)
	c.user("eve", access.ReadOnly, auditorToken)
	return c
}

// user creates a staff user. The office has the routes for that.
func (c *client) user(login string, role access.Role, token string) {
	c.t.Helper()
	err := c.api.Runner.Do(c.t.Context(), "create a user", func(ctx context.Context, tx store.Tx) error {
		_, _, err := c.sv.Access.CreateTx(ctx, tx, login, role, access.HashToken(token))
		return err
	})
	if err != nil {
		c.t.Fatal(err)
	}
}

func (c *client) call(method, path, token, key, body string) (int, map[string]any, http.Header) {
	c.t.Helper()
	r := httptest.NewRequest(method, path, strings.NewReader(body))
	r.RemoteAddr = "192.0.2.7:4711"
	if token != "" {
		r.Header.Set("Authorization", "Bearer "+token)
	}
	if key != "" {
		r.Header.Set("Idempotency-Key", key)
	}
	w := httptest.NewRecorder()
	c.api.ServeHTTP(w, r)
	raw, err := io.ReadAll(w.Body)
	if err != nil {
		c.t.Fatal(err)
	}
	var out map[string]any
	if err := json.Unmarshal(raw, &out); err != nil {
		c.t.Fatalf("%s %s: %d, body %q is not JSON", method, path, w.Code, raw)
	}
	return w.Code, out, w.Header()
}

func (c *client) post(want int, path, token, body string) map[string]any {
	c.t.Helper()
	status, out, _ := c.call("POST", path, token, fmt.Sprint("key-", c.keys.Add(1)), body)
	if status != want {
		c.t.Fatalf("POST %s: status %d, want %d: %v", path, status, want, out)
	}
	return out
}

func (c *client) get(want int, path string) map[string]any {
	c.t.Helper()
	status, out, _ := c.call("GET", path, auditorToken, "", "")
	if status != want {
		c.t.Fatalf("GET %s: status %d, want %d: %v", path, status, want, out)
	}
	return out
}

// world sells to one subscriber.
func (c *client) world() {
	c.t.Helper()
	c.post(201, "/v1/regions", adminToken, `{"name":"north"}`)
	c.post(201, "/v1/offerings", adminToken, offering)
	ann := accounts.NewCustomer{ID: "c1", Kind: accounts.Individual, Name: "Ann"}
	if _, err := c.sv.Accounts.CreateCustomer(c.t.Context(), ann); err != nil {
		c.t.Fatal(err)
	}
	c.post(201, "/v1/accounts", clerkToken, `{"id":"a1","customer":"c1","currency":"EUR"}`)
	c.post(201, "/v1/subscriptions", clerkToken, `{"id":"s1","account":"a1","home":"north","login":"ann","password":"pw-of-ann","offering":"prepaid"}`)
	c.post(201, "/v1/nas", clerkToken, `{"id":"n1","region":"north","address":"127.0.2.1","vendor":"generic","secret":"nas-secret-word"}`)
}

// pay credits the account of world. The routes for customers and payments are the office's.
func (c *client) pay(amount money.Amount, reference string) {
	c.t.Helper()
	paid := payments.Deposit{Key: "k", Account: "a1", Amount: amount, Currency: "EUR", Method: "bank", Reference: reference}
	if _, err := c.sv.Payments.Deposit(c.t.Context(), paid); err != nil {
		c.t.Fatal(err)
	}
}

// debit is an order to the subscription of world.
const debit = `{"subscription":"s1","action":"debit","amount":"1.00","reason":"letter"}`

// ordersPlaced counts the orders in the audit log.
func (c *client) ordersPlaced() (n int) {
	c.t.Helper()
	for _, row := range c.get(200, "/v1/audit")["audit"].([]any) {
		if row.(map[string]any)["action"] == "POST /v1/orders" {
			n++
		}
	}
	return n
}

func TestStory(t *testing.T) { each(t, testStory) }

func testStory(t *testing.T, c *client) {
	c.world()
	c.pay(25*money.Micro, "r1")
	account := c.get(200, "/v1/accounts/a1")
	bucket := account["buckets"].([]any)[0].(map[string]any)
	if bucket["credited"] != 25e6 || bucket["leases"].([]any)[0].(map[string]any)["granted"] != 25e6 {
		t.Errorf("account is %v", account)
	}
	if s := c.get(200, "/v1/accounts/a1/statement"); s["closing"] != "25.00" || len(s["lines"].([]any)) != 1 {
		t.Errorf("statement is %v", s)
	}
	if p := c.get(200, "/v1/accounts/a1/period?until=2026-12-01T00:00:00%2B03:00"); p["closed"] != false || p["until"] != "2026-11-30T21:00:00Z" || fmt.Sprint(p["awaits"]) != "[map[region:north]]" {
		t.Errorf("period is %v", p)
	}
	order := c.post(201, "/v1/orders", clerkToken, `{"subscription":"s1","action":"debit","amount":"1.50","reason":"letter"}`)
	if got := c.get(200, "/v1/orders/"+order["id"].(string)); got["status"] != "open" || got["amount"] != "1.50" {
		t.Errorf("order is %v", got)
	}
	if s := c.get(200, "/v1/subscriptions/s1"); s["login"] != "ann" || s["password"] != nil {
		t.Errorf("subscription is %v", s)
	}
	c.post(201, "/v1/accounts/overdue", clerkToken, `{"account":"a1","since":"2020-11-01T00:00:00Z"}`)
	if a := c.get(200, "/v1/accounts/a1"); a["overdue_since"] != "2020-11-01T00:00:00Z" {
		t.Errorf("an overdue account is %v", a)
	}
	if n := c.post(201, "/v1/nas/services", clerkToken, `{"nas":"n1","calls":"voice"}`); n["id"] != "n1" || n["calls"] != "voice" || n["service"] != nil {
		t.Errorf("services of a NAS answered %v", n)
	}
	if n := c.post(201, "/v1/nas/change", clerkToken, `{"nas":"n1","secret":"nas-secret-anew"}`); n["version"] != 3. || n["secret"] != nil {
		t.Errorf("the new secret's answer is %v", n)
	}
	if list := c.get(200, "/v1/nas?region=north")["nas"].([]any); len(list) != 1 || list[0].(map[string]any)["id"] != "n1" {
		t.Errorf("the NAS are %v", list)
	}
	for range 2 {
		if n := c.post(201, "/v1/nas/remove", clerkToken, `{"nas":"n1"}`); n["removed"] != true || n["version"] != 4. || n["address"] != nil {
			t.Errorf("removing a NAS answered %v", n)
		}
	}
	if p := c.post(201, "/v1/subscriptions/password", clerkToken, `{"subscription":"s1","password":"pw-of-ann-anew"}`); p["version"] != 3. || p["password"] != nil {
		t.Errorf("the new password's answer is %v", p)
	}
	for range 2 { // what was sold, and then nothing
		if _, err := c.sv.Sequencer.Step(t.Context()); err != nil {
			t.Fatal(err)
		}
	}
	c.sv.Regions.Health(t.Context(), "north", link.Health{Mode: "degraded"})
	r := c.get(200, "/v1/regions")["regions"].([]any)[0].(map[string]any)
	// The operators of newClient come before the region, and with it: 3, an
	// offering, two leases, a subscription, a NAS, its services, its new secret and its end, an order,
	// an overdue invoice and a new password.
	if r["feed_last"] != 14. || r["seq"] != 0. || r["backlog_entries"] != 0. || r["mode"] != "degraded" {
		t.Errorf("region is %v", r)
	}
	if o := c.get(200, "/v1/offerings"); len(o["offerings"].([]any)) != 1 {
		t.Errorf("offerings are %v", o)
	}
	if v := c.get(200, "/v1/reviews"); len(v["reviews"].([]any)) != 0 {
		t.Errorf("reviews are %v", v)
	}
	audit, err := json.Marshal(c.get(200, "/v1/audit"))
	if err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{`"POST /v1/orders"`, `"192.0.2.7"`, `"clerk"`, `"subscription/s1"`, `"barred":false`, `"version":3`, `"overdue_since":"2020`} {
		if !bytes.Contains(audit, []byte(want)) {
			t.Errorf("the audit log lacks %s: %s", want, audit)
		}
	}
	for _, secret := range []string{"nas-secret-anew", "pw-of-ann", "nas-secret-word", clerkToken} {
		if bytes.Contains(audit, []byte(secret)) || bytes.Contains(c.log.Bytes(), []byte(secret)) {
			t.Errorf("%q is in the audit log or the server's log", secret)
		}
	}
}

func TestWhoMayCall(t *testing.T) { each(t, testWhoMayCall) }

func testWhoMayCall(t *testing.T, c *client) {
	c.world()
	c.post(201, "/v1/regions", adminToken, `{"name":"keyless"}`)
	for _, x := range []struct {
		name, method, path, token, key, body string
		status                               int
		code                                 string
	}{
		{"no token", "POST", "/v1/orders", "", "k", debit, 401, "unauthenticated"},
		{"wrong token", "POST", "/v1/orders", "x" + clerkToken, "k", debit, 401, "unauthenticated"},
		{"no token, read", "GET", "/v1/accounts/a1", "", "", "", 401, "unauthenticated"},
		{"auditor writes", "POST", "/v1/orders", auditorToken, "k", debit, 403, "forbidden"},
		{"clerk makes a region", "POST", "/v1/regions", clerkToken, "k", `{"name":"west"}`, 403, "forbidden"},
		{"clerk publishes", "POST", "/v1/offerings", clerkToken, "k", offering, 403, "forbidden"},
		{"no key", "POST", "/v1/orders", clerkToken, "", debit, 400, "invalid"},
		{"key with a space", "POST", "/v1/orders", clerkToken, "a b", debit, 400, "invalid"},
		{"not JSON", "POST", "/v1/orders", clerkToken, "k", "{", 400, "invalid"},
		{"unknown field", "POST", "/v1/orders", clerkToken, "k", `{"subscripton":"s1"}`, 400, "invalid"},
		{"two objects", "POST", "/v1/orders", clerkToken, "k", debit + debit, 400, "invalid"},
		{"amount as a number", "POST", "/v1/orders", clerkToken, "k", strings.Replace(debit, `"1.00"`, "1", 1), 400, "invalid"},
		{"amount of seven places", "POST", "/v1/orders", clerkToken, "k", strings.Replace(debit, "1.00", "1.0000001", 1), 400, "invalid"},
		{"too large", "POST", "/v1/orders", clerkToken, "k", `{"reason":"` + strings.Repeat("a", api.MaxBody) + `"}`, 413, "too_large"},
		{"unknown subscription", "POST", "/v1/orders", clerkToken, "k", strings.Replace(debit, "s1", "zz", 1), 404, "not_found"},
		{"taken login", "POST", "/v1/subscriptions", clerkToken, "k", `{"account":"a1","home":"north","login":"ann","password":"p","offering":"prepaid"}`, 409, "exists"},
		{"a region of which the centre has no keys", "POST", "/v1/nas", clerkToken, "k", `{"region":"keyless","address":"127.0.2.1","vendor":"generic","secret":"nas-secret-word"}`, 409, "conflict"},
		{"passwords of no region sealed anew", "POST", "/v1/regions/reseal", adminToken, "k", `{"region":"nowhere"}`, 404, "not_found"},
		{"no such path", "GET", "/v2/accounts", auditorToken, "", "", 404, "not_found"},
		{"a period without an end", "GET", "/v1/accounts/a1/period", auditorToken, "", "", 400, "invalid"},
		{"the period of no account", "GET", "/v1/accounts/a9/period?until=2026-12-01T00:00:00Z", auditorToken, "", "", 404, "not_found"},
		{"wrong period", "GET", "/v1/accounts/a1/statement?from=yesterday", auditorToken, "", "", 400, "invalid"},
		{"wrong limit", "GET", "/v1/audit?limit=9999", auditorToken, "", "", 400, "invalid"},
	} {
		status, out, header := c.call(x.method, x.path, x.token, x.key, x.body)
		if status != x.status || out["code"] != x.code || out["message"] == "" || out["remedy"] == "" {
			t.Errorf("%s: %d %v, want %d %s with message and remedy", x.name, status, out, x.status, x.code)
		}
		if status == 401 && header.Get("WWW-Authenticate") != "Bearer" {
			t.Errorf("%s: no WWW-Authenticate", x.name)
		}
	}
	if n := c.ordersPlaced(); n != 0 {
		t.Errorf("refused calls placed %d orders", n)
	}
}

func TestIdempotencyKey(t *testing.T) { each(t, testIdempotencyKey) }

func testIdempotencyKey(t *testing.T, c *client) {
	c.world()
	var wg sync.WaitGroup
	ids := make(chan any, 8)
	for range 8 {
		wg.Go(func() {
			status, out, _ := c.call("POST", "/v1/orders", clerkToken, "same", debit)
			if status != 201 {
				t.Errorf("status %d: %v", status, out)
			}
			ids <- out["id"]
		})
	}
	wg.Wait()
	close(ids)
	first := <-ids
	for id := range ids {
		if id != first {
			t.Errorf("answers %v and %v", first, id)
		}
	}
	if status, out, _ := c.call("POST", "/v1/orders", clerkToken, "same", strings.Replace(debit, "1.00", "3.00", 1)); status != 409 || out["code"] != "conflict" {
		t.Errorf("the key with another body: %d %v", status, out)
	}
	if status, out, _ := c.call("POST", "/v1/orders", adminToken, "same", debit); status != 201 || out["id"] == first {
		t.Errorf("another operator's key of the same name: %d %v", status, out)
	}
	if n := c.ordersPlaced(); n != 2 {
		t.Errorf("%d orders were placed, want two", n)
	}
	if n := c.api.Stats().Replayed.Load(); n != 7 {
		t.Errorf("%d answers were replayed, want 7", n)
	}
}

// Internals stay inside, whatever goes wrong.
func TestServerFaults(t *testing.T) { each(t, testServerFaults) }

func testServerFaults(t *testing.T, c *client) {
	c.world()
	for _, x := range []struct {
		err    error
		status int
		code   string
	}{
		{errors.New("pq: password of user meridian at 10.1.2.3"), 500, "internal"},
		{fmt.Errorf("dial 10.1.2.3: %w", store.ErrUnavailable), 503, "unavailable"},
		{&store.UnknownOutcomeError{Op: "x", Err: errors.New("10.1.2.3")}, 503, "unavailable"},
	} {
		c.fail.Store(&x.err)
		status, out, header := c.call("POST", "/v1/accounts", clerkToken, "k", `{"customer":"c1","currency":"EUR"}`)
		c.fail.Store(nil)
		text, err := json.Marshal(out)
		if err != nil {
			t.Fatal(err)
		}
		if status != x.status || out["code"] != x.code || bytes.Contains(text, []byte("10.1.2.3")) {
			t.Errorf("%v: %d %s", x.err, status, text)
		}
		if (status == 503) != (header.Get("Retry-After") != "") {
			t.Errorf("%v: Retry-After is %q", x.err, header.Get("Retry-After"))
		}
	}
	c.post(201, "/v1/accounts", clerkToken, `{"customer":"c1","currency":"EUR"}`)
}

func TestHealth(t *testing.T) { each(t, testHealth) }

func testHealth(t *testing.T, c *client) {
	for _, path := range []string{"/healthz", "/readyz"} {
		if status, _, _ := c.call("GET", path, "", "", ""); status != 200 {
			t.Errorf("%s: %d", path, status)
		}
	}
	c.api.Ready = func(context.Context) error { return store.ErrUnavailable }
	if status, out, _ := c.call("GET", "/readyz", "", "", ""); status != 503 || out["code"] != "unavailable" {
		t.Errorf("without a database: %d %v", status, out)
	}
}
