package suite_test

import (
	"encoding/hex"
	"net/http"
	"slices"
	"strings"
	"testing"

	"meridian/central"
	"meridian/central/core/access"
	"meridian/central/office/customers/records"
	"meridian/central/office/testkit"
)

// traces lists the tables that contain a text, in a text or a binary column.
func traces(c *testkit.World, text string) (tables []string) {
	c.T.Helper()
	for _, table := range c.Texts(`SELECT table_name::TEXT FROM information_schema.tables WHERE table_schema = 'public' ORDER BY 1`) {
		rows := strings.Join(c.Texts(`SELECT to_json(t)::TEXT FROM `+table+` AS t`), "\n")
		if strings.Contains(strings.ToLower(rows), strings.ToLower(text)) || strings.Contains(rows, hex.EncodeToString([]byte(text))) {
			tables = append(tables, table)
		}
	}
	return tables
}

func TestErasureLeavesNoNameOrContact(t *testing.T) {
	t.Parallel()
	c := testkit.Start(t)
	const create = `{"id":"c1","kind":"individual","name":"Zelda Quimby","phones":["+447700900123"],"emails":["zq@postbox.example"],
		"addresses":[{"street":"1 Mill Lane","city":"Whitby"}],"document":{"number":"XK482913"}}`
	first := c.Do(http.MethodPost, "/v1/customers", "create", create)
	if again := c.Do(http.MethodPost, "/v1/customers", "create", create); again != first || !strings.Contains(again.Body, "Zelda Quimby") {
		t.Fatalf("the replay is %v, and the response was %v", again, first)
	}
	c.Post("/v1/customers/change", `{"customer":"c1","name":"Zelda Yardley"}`, nil)
	c.Post("/v1/accounts", `{"id":"a1","customer":"c1"}`, nil)
	c.Post("/v1/subscriptions", `{"id":"s1","account":"a1","home":"north","login":"u1","password":"secret","offering":"home","birthday":"12-31"}`, nil)
	c.Post("/v1/deposits", `{"account":"a1","amount":"5.00","method":"cash"}`, nil)

	var export records.Export
	c.Get("/v1/customers/c1/export", &export)
	if history, _ := export.Other["history"].([]any); export.Customer.Phones[0] != "+447700900123" || len(export.Payments) != 1 || len(history) < 4 {
		t.Errorf("the export is %+v", export)
	}
	for _, sealed := range []string{"7700900123", "zq@postbox", "Mill Lane", "XK482913"} {
		if tables := traces(c, sealed); tables != nil {
			t.Errorf("%s is readable in %v", sealed, tables)
		}
	}
	if tables := traces(c, "Yardley"); !slices.Equal(tables, []string{"customer_terms", "customers", "idempotency"}) {
		t.Errorf("before the erasure, the name is in %v", tables)
	}

	if got := c.Refused(http.StatusConflict, http.MethodPost, "/v1/customers/c1/erase", nil); !strings.Contains(got.Remedy, "terminate") {
		t.Errorf("%+v", got)
	}
	c.Exec(`UPDATE subscriptions SET terminated = true`)
	c.Post("/v1/customers/c1/erase", nil, nil)
	c.Post("/v1/customers/c1/erase", nil, nil)

	for _, text := range []string{"Zelda", "Quimby", "Yardley", "postbox", "Whitby"} {
		if tables := traces(c, text); tables != nil {
			t.Errorf("%s survives in %v", text, tables)
		}
	}
	left := c.Texts(`SELECT customer FROM customer_profiles WHERE wrapped_key IS NOT NULL OR personal IS NOT NULL
		UNION ALL SELECT word FROM customer_terms WHERE word LIKE '#%'`)
	got := get(c.Client, "c1")
	if len(left) > 0 || got.Name != records.ErasedName || got.ErasedAt == nil || got.Accounts[0].Balance != "5.00" || got.Subscriptions[0].Birthday != "" {
		t.Errorf("left: %q; the customer is %+v", left, got)
	}
	if again := c.Do(http.MethodPost, "/v1/customers", "create", create); again.Status != http.StatusCreated ||
		!strings.Contains(again.Body, records.ErasedName) {
		t.Errorf("the replay is %v", again)
	}
	c.Refused(http.StatusConflict, http.MethodPost, "/v1/customers/change", `{"customer":"c1","name":"Zelda"}`)
	c.Refused(http.StatusConflict, http.MethodPost, "/v1/subscriptions",
		`{"account":"a1","home":"north","login":"u2","password":"secret","offering":"metered"}`)
}

func TestNotesOfExpiredResponsesAreDropped(t *testing.T) {
	c := testkit.Shared(t)
	c.Do(http.MethodPost, "/v1/customers", "expired", `{"id":"z1","kind":"individual","name":"Zelda"}`)
	c.Do(http.MethodPost, "/v1/customers/change", "kept", `{"customer":"z1","segment":"gold"}`)
	c.Exec(`DELETE FROM idempotency WHERE key = 'expired'`)
	c.Do(http.MethodPost, "/v1/customers/change", "new", `{"customer":"z1","segment":"silver"}`)
	if keys := c.Texts(`SELECT key FROM customer_responses WHERE customer = 'z1' ORDER BY key`); !slices.Equal(keys, []string{"kept", "new"}) {
		t.Errorf("the noted keys are %q", keys)
	}
}

func TestAParentInAnotherRegionIsNotNamed(t *testing.T) {
	c := testkit.Shared(t)
	subscriber(c, "head", "Acme Holding", "south", object{"kind": "company"})
	subscriber(c, "shop", "Corner Shop", "north", object{"kind": "company"})
	c.Post("/v1/customers/change", `{"customer":"shop","parent":"head"}`, nil)
	northern := c.User("northern", access.Agent, "north")
	for _, path := range []string{"/v1/customers/shop", "/v1/customers/shop/overview"} {
		var all, limited struct {
			Name       string `json:"name"`
			ParentName string `json:"parent_name"`
		}
		c.Get(path, &all)
		if northern.Get(path, &limited); all.ParentName != "Acme Holding" || limited.Name != "Corner Shop" || limited.ParentName != "" {
			t.Errorf("%s: an admin gets %+v, and a user of the north %+v", path, all, limited)
		}
	}
}

func TestRevealIsAuditedAndLimited(t *testing.T) {
	t.Parallel()
	c := testkit.Start(t, func(cfg *central.Config) { cfg.Security.RevealsPerHour = 2 })
	subscriber(c, "ann", "Ann Lee", "north", object{"phone": "+447700900123"})
	c.User("cashier", access.Cashier).Refused(http.StatusForbidden, http.MethodGet, "/v1/customers/ann/personal", nil)
	agent := c.User("omar", access.Agent)
	agent.Get("/v1/customers/ann/personal", nil)
	agent.Get("/v1/customers/ann/export", nil)
	if got := agent.Do(http.MethodGet, "/v1/customers/ann/personal", "", nil); got.Status != http.StatusTooManyRequests || strings.Contains(got.Body, "7700") {
		t.Errorf("the third reveal: %v", got)
	}
	rows := c.Texts(`SELECT action FROM audit_log WHERE operator = 'omar' AND object = 'customer/ann' ORDER BY at_us`)
	if !slices.Equal(rows, []string{"GET /v1/customers/ann/personal", "GET /v1/customers/ann/export"}) {
		t.Errorf("the audit log has %q", rows)
	}
}
