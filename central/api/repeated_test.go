package api_test

import (
	"fmt"
	"strings"
	"testing"

	"meridian/internal/testkit/sim/memstore"
)

func TestRepeatedKeyIsRefused(t *testing.T) {
	c := newClient(t, memstore.New())
	c.world()
	for _, x := range []struct{ path, body, field string }{
		{"/v1/orders", `{"subscription":"s1","action":"debit","amount":"1.00","AMOUNT":"800.00"}`, "amount"},
		{"/v1/orders", `{"subscription":"s1","action":"debit","amount":"1.00","\u0061mount":"800.00"}`, "amount"},
	} {
		if got := c.post(400, x.path, clerkToken, x.body); got["field"] != x.field || !strings.Contains(fmt.Sprint(got["message"]), "is repeated") {
			t.Errorf("%s: %v", x.body, got)
		}
	}
	order := c.post(201, "/v1/orders", clerkToken, `{"subscription":"s1","action":"debit","AMOUNT":"2.00","reason":"letter"}`)
	if n := c.ordersPlaced(); n != 1 || order["amount"] != "2.00" {
		t.Errorf("%d orders were placed, and the last is %v", n, order)
	}
}

// Catalog files have their own reader, which knows each field in one spelling only.
func TestRepeatedKeyInCatalogIsRefused(t *testing.T) {
	c := newClient(t, memstore.New())
	const file = `{"id":"p","name":"P","currency":"EUR","service":"internet","usage":[{"name":"usage","unit":"bytes","rates":[{"price":"1.00 per GB"%s}]}],
		"profile":{"session_limit":1,"interim":"60s"},"reservation":{"quota":"10MB","ttl":"180s"},"overrun":"owed"}`
	for _, key := range []string{"price", "PRICE", `\u0070rice`} {
		got := c.post(400, "/v1/offerings", adminToken, fmt.Sprintf(file, `,"`+key+`":"9.00 per GB"`))
		if !strings.Contains(strings.ToLower(fmt.Sprint(got["field"])), "price") {
			t.Errorf("%s: %v", key, got)
		}
	}
	c.post(201, "/v1/offerings", adminToken, fmt.Sprintf(file, ""))
}
