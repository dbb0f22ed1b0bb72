package api_test

import (
	"fmt"
	"testing"

	"meridian/internal/testkit/sim/memstore"
)

func TestMissingInputIsNamed(t *testing.T) {
	c := newClient(t, memstore.New())
	c.world()
	for _, x := range []struct{ method, path, body, field string }{
		{"POST", "/v1/accounts", `{"currency":"EUR"}`, "customer"},
		{"POST", "/v1/orders", `{"subscription":"s1"}`, "action"},
		{"POST", "/v1/taxes", `{"code":"STD"}`, "percent"},
		{"POST", "/v1/regions/close", `{"region":"north"}`, "reason"},
		{"POST", "/v1/regions/late/reconcile", `{"region":"north","reason":"a disk","through":3}`, "hash"},
		{"POST", "/v1/tables", "prefix,zone\n49,germany\n", "id"},
		{"GET", "/v1/accounts/a1/period", "", "until"},
		{"GET", "/v1/usage", "", "region"},
	} {
		status, out, _ := c.call(x.method, x.path, adminToken, "k", x.body)
		if status != 400 || out["code"] != "invalid" || out["field"] != x.field {
			t.Errorf("%s %s: %d %v, want 400 for the field %s", x.method, x.path, status, out, x.field)
		}
	}
}

// Clients may send every field of a request, also those that they do not use.
func TestOptionalFieldsMayBeEmptyOrNull(t *testing.T) {
	c := newClient(t, memstore.New())
	c.world()
	for i, unused := range []string{`""`, "null"} {
		body := fmt.Sprintf(`{"id":"b%d","customer":"c1","currency":"EUR","overdue_since":%s}`, i, unused)
		c.post(201, "/v1/accounts", clerkToken, body)
		c.post(201, "/v1/subscriptions/birthday", clerkToken, `{"subscription":"s1","birthday":`+unused+`}`)
	}
}
