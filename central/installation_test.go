package central_test

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"

	"meridian/central"
	"meridian/central/api"
	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/core/catalog"
	"meridian/central/database/testdb"
	"meridian/replication/identity"
)

// office calls the API of a centre with the default publishing policy and one region, north.
type office struct {
	t        *testing.T
	server   *central.Server
	requests int
}

func newOffice(t *testing.T, installation api.Installation) *office {
	t.Helper()
	ca, err := identity.NewCA("test", time.Now(), time.Hour)
	if err != nil {
		t.Fatal(err)
	}
	cfg := config(t, testdb.Used(t), ca)
	cfg.Catalog, cfg.Installation = central.DefaultConfig().Catalog, installation
	o := &office{t: t, server: start(t, cfg)}
	o.post("/v1/regions", `{"name":"north"}`, 201)
	return o
}

// call checks the status of a response and that it contains each of wants, and returns it.
func (o *office) call(method, path, body string, status int, wants ...string) string {
	o.t.Helper()
	r, err := http.NewRequestWithContext(o.t.Context(), method, "http://"+o.server.HTTPAddr()+path, strings.NewReader(body))
	if err != nil {
		o.t.Fatal(err)
	}
	o.requests++
	r.Header.Set("Authorization", "Bearer "+token)
	r.Header.Set("Idempotency-Key", fmt.Sprint("key-", o.requests))
	resp, err := http.DefaultClient.Do(r)
	if err != nil {
		o.t.Fatal(err)
	}
	defer resp.Body.Close()
	text, err := io.ReadAll(resp.Body)
	if err != nil || resp.StatusCode != status {
		o.t.Fatalf("%s %s: status %d, want %d: %s %v", method, path, resp.StatusCode, status, text, err)
	}
	for _, want := range wants {
		if !strings.Contains(string(text), want) {
			o.t.Errorf("%s %s lacks %s: %s", method, path, want, text)
		}
	}
	return string(text)
}

func (o *office) post(path, body string, status int, wants ...string) string {
	o.t.Helper()
	return o.call(http.MethodPost, path, body, status, wants...)
}

func (o *office) get(path string, wants ...string) string {
	o.t.Helper()
	return o.call(http.MethodGet, path, "", http.StatusOK, wants...)
}

func (o *office) decode(text string, into any) {
	o.t.Helper()
	if err := json.Unmarshal([]byte(text), into); err != nil {
		o.t.Fatal(err)
	}
}

func (o *office) proposalID(response string) string {
	o.t.Helper()
	var r struct{ Proposal struct{ ID string } }
	o.decode(response, &r)
	return r.Proposal.ID
}

// subscribe adds a customer, an account and a subscription, all with the login as their id.
func (o *office) subscribe(login, name, offering string) {
	o.t.Helper()
	o.post("/v1/customers", fmt.Sprintf(`{"id":%q,"kind":"individual","name":%q}`, login, name), 201)
	o.post("/v1/accounts", fmt.Sprintf(`{"id":%q,"customer":%[1]q}`, login), 201)
	o.post("/v1/subscriptions", fmt.Sprintf(`{"id":%q,"account":%[1]q,"home":"north","login":%[1]q,"password":"secret","offering":%q}`, login, offering), 201)
}

func plan(id, price string) string {
	return fmt.Sprintf(`{id: %s, name: Plan, currency: EUR, service: internet, usage: [{name: data, unit: bytes, rates: [{price: %s per GB}]}],
profile: {session_limit: 1, interim: 60s}, reservation: {quota: 10MB, ttl: 180s}, overrun: owed}`, id, price)
}

func TestFirstVersionNeedsNoLeadTimeBeforeTheFirstSubscription(t *testing.T) {
	o := newOffice(t, api.Installation{Currency: "EUR"})
	o.post("/v1/offerings", plan("one", "1.00"), 201, `"id":"one","version":1`)
	o.post("/v1/offerings", plan("one", "2.00"), 201, `"id":"one","version":2`)
	o.post("/v1/offerings", plan("two", "2.00"), 201, `"id":"two","version":1`)
	o.post("/v1/offerings", plan("free", "0"), 201, `"offerings":[]`) // a zero price still needs approval
	o.subscribe("ann", "Ann", "one")
	o.post("/v1/offerings", plan("one", "3.00"), 400, "lead time of 72h")
	o.post("/v1/offerings", plan("three", "2.00"), 201, `"id":"three","version":1`)
	refusal := o.post("/v1/offerings", plan("three", "3.00"), 400, "?urgent=REASON to publish it as soon as another admin approves")
	_, advice, _ := strings.Cut(refusal, "set valid_from to ")
	suggested, _, _ := strings.Cut(advice, " ")
	o.post("/v1/offerings", strings.Replace(plan("three", "3.00"), "{", `{valid_from: "`+suggested+`", `, 1), 201, `"id":"three"`)
}

func TestSingleAdminWaiverCoversProposals(t *testing.T) {
	const waived = `"outcome":"approved","waived":"single_admin`
	o := newOffice(t, api.Installation{Currency: "EUR", SingleAdmin: true})
	o.post("/v1/users", `{"login":"clerk","role":"operator","token":"the-token-of-the-only-clerk"}`, 201)
	o.post("/v1/offerings", plan("free", "0"), 201, `"id":"free","version":1`, waived)
	o.subscribe("ann", "Ann", "free")
	o.post("/v1/offerings", plan("free", "1.00"), 400, "?urgent=REASON to publish it now")
	o.post("/v1/offerings?urgent=typo", plan("free", "1.00"), 201, `"id":"free","version":2`, waived)
	run := o.post("/v1/rerate",
		`{"propose":true,"offering":"free","version":1,"corrected":2,"to":"2026-01-01T00:00:00Z","undercharge":"waive","reason":"typo"}`, 201, waived)
	o.post("/v1/rerate", fmt.Sprintf(`{"run":%q}`, o.proposalID(run)), 201, `"dry_run":false`)
	const lost = `{"region":"north","reason":"lost"}`
	o.post("/v1/regions/close", lost, 201, waived, `"closed_at"`)
	o.post("/v1/regions/release-suspense", lost, 201, waived, `"more":true`)
	o.post("/v1/regions/release-suspense", lost, 201, `"more":false`)
	o.post("/v1/regions/new-epoch", `{"region":"north","reason":"rebuilt","heir":"new"}`, 201, waived, `"epoch":2`)
	o.get("/v1/approvals", `"items":[]`)
	if n := strings.Count(o.get("/v1/audit"), `"action":"dual approval waived"`); n != 6 {
		t.Errorf("the audit log has %d waivers, want 6", n)
	}
}

func TestWaiverEndsForGoodWithASecondAdmin(t *testing.T) {
	o := newOffice(t, api.Installation{SingleAdmin: true})
	for i, step := range [][2]string{
		{"/v1/users", `{"login":"bob","role":"admin","token":"the-first-token-of-bob-here"}`},
		{"/v1/users/bob/disable", `{}`},
		{"/v1/users", `{"login":"bob","role":"auditor","token":"the-second-token-of-bob-here","reuse_login":true}`},
		{"/v1/users/bob/disable", `{}`},
		{"/v1/users", `{"login":"bob","role":"operator","token":"the-third-token-of-bob-here","reuse_login":true}`},
	} {
		o.post(step[0], step[1], 201)
		id := o.proposalID(o.post("/v1/offerings", plan(fmt.Sprint("free-", i), "0"), 201, `"offerings":[]`))
		o.post("/v1/proposals/decide", fmt.Sprintf(`{"id":%q,"outcome":"approved"}`, id), 403)
	}
}

func TestInstallationDefaults(t *testing.T) {
	o := newOffice(t, api.Installation{Currency: "EUR", Zone: "Europe/Berlin", SingleAdmin: true})
	o.get("/v1/installation", `{"currency":"EUR","zone":"Europe/Berlin"}`)
	older, err := catalog.Parse("older", []byte(plan("older", "1.00")))
	if err != nil {
		t.Fatal(err)
	}
	if _, err := o.server.Services().Catalog.Publish(t.Context(), older); err != nil {
		t.Fatal(err)
	}
	o.post("/v1/offerings?urgent=test", plan("older", "2.00"), 201)
	o.post("/v1/offerings", plan("local", "1.00"), 201, "those of Europe/Berlin")
	o.post("/v1/offerings", strings.Replace(plan("tokyo", "1.00"), "currency: EUR", "currency: JPY, zone: Asia/Tokyo", 1), 201, "only accounts in JPY")
	versions, err := o.server.Services().Catalog.List(t.Context(), "", 0, 10)
	var zones []string
	for i := range versions {
		zones = append(zones, versions[i].Offering.ID+"="+versions[i].Offering.Zone)
	}
	if got := strings.Join(zones, " "); err != nil || got != "local=Europe/Berlin older= older= tokyo=Asia/Tokyo" {
		t.Errorf("zones: %s, %v", got, err)
	}
	o.subscribe("ann", "Ann", "local")
	o.post("/v1/deposits", `{"account":"ann","amount":"5.00","method":"desk"}`, 201, `"currency":"EUR"`)
	o.post("/v1/imports/subscribers", `{"rows":[{"name":"Bob","region":"north","login":"bob","password":"secret","offering":"local","balance":"1.00"}]}`,
		201, `"currency":"EUR","credit":"1.00"`)
}

// ids follows a list to its end and returns the ids, with a bar between pages.
func (o *office) ids(path string) string {
	o.t.Helper()
	var out []string
	for after := ""; ; out = append(out, "|") {
		var page struct {
			Items []struct{ ID string }
			Next  string
		}
		o.decode(o.get(path+"&after="+url.QueryEscape(after)), &page)
		for _, item := range page.Items {
			out = append(out, item.ID)
		}
		if after = page.Next; after == "" {
			return strings.Join(out, " ")
		}
	}
}

func TestLists(t *testing.T) {
	o := newOffice(t, api.Installation{Currency: "EUR"})
	o.get("/v1/customers", `{"items":[],"next":""}`)
	o.post("/v1/offerings", "["+plan("one", "1.00")+","+plan("two", "2.00")+"]", 201)
	o.subscribe("a", "Пётр Ёлкин", "one")
	o.subscribe("b", "100% (Fibre) Ltd", "two")
	o.subscribe("c", "Ann Lee", "one")
	o.subscribe("d", "Lee Ann", "one")
	for path, want := range map[string]string{
		"/v1/customers?limit=2":                           "a b | c d",
		"/v1/customers?limit=1&search=LEE":                "c | d",
		"/v1/customers?search=" + url.QueryEscape("ёлк"):  "a",
		"/v1/customers?search=" + url.QueryEscape("% (f"): "b",
		"/v1/customers?search=.":                          "",
		"/v1/accounts?limit=3":                            "a b c | d",
		"/v1/accounts?customer=b":                         "b",
		"/v1/subscriptions?limit=2&offering=one":          "a c | d",
		"/v1/subscriptions?login=c":                       "c",
		"/v1/subscriptions?account=d&region=north":        "d",
		"/v1/subscriptions?region=south":                  "",
	} {
		if got := o.ids(path); got != want {
			t.Errorf("%s: got %q, want %q", path, got, want)
		}
	}
	var paid struct{ ID string }
	o.post("/v1/deposits", `{"account":"c","amount":"2.50","method":"desk"}`, 201)
	o.decode(o.post("/v1/deposits", `{"account":"c","amount":"10.00","method":"card"}`, 201), &paid)
	o.post("/v1/chargebacks", fmt.Sprintf(`{"payment":%q,"amount":"4.00","reason":"disputed"}`, paid.ID), 201)
	o.get("/v1/accounts?customer=c&balances=true", `"customer_name":"Ann Lee","balance":"8.50"`)
	o.get("/v1/accounts/c", `"balance":"8.50"`)
	o.get("/v1/customers/c", `"balance":"8.50"`, `"login":"c"`)
	o.get("/v1/audit?tail=true&limit=1", `"action":"POST /v1/chargebacks"`)
	o.call(http.MethodGet, "/v1/customers/nobody", "", 404)
	o.call(http.MethodGet, "/v1/accounts?limit=501", "", 400)
}

func TestUnknownVendorIsRefusedButAStoredOneStays(t *testing.T) {
	o := newOffice(t, api.Installation{})
	o.post("/v1/nas", `{"id":"new","region":"north","address":"192.0.2.1","vendor":"acme","secret":"a-long-secret"}`,
		400, `"field":"vendor"`, "generic", "mikrotik")
	err := o.server.Database().Do(t.Context(), "test", func(ctx context.Context, tx store.Tx) error {
		_, err := o.server.Services().Accounts.RegisterNASTx(ctx, tx,
			accounts.NewNAS{ID: "old", Region: "north", Address: "192.0.2.2", Vendor: "acme", Secret: "a-long-secret"})
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	o.post("/v1/nas/change", `{"nas":"old","coa":"192.0.2.2:3799"}`, 201, `"vendor":"acme"`)
	o.post("/v1/nas/change", `{"nas":"old","vendor":"acme","address":"192.0.2.3"}`, 201)
	o.post("/v1/nas/change", `{"nas":"old","vendor":"other"}`, 400, "unknown NAS vendor")
	o.post("/v1/nas/change", `{"nas":"old","vendor":"mikrotik"}`, 201)
}
