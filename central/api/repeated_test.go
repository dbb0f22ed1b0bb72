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
		{"/v1/deposits", `{"account":"a1","amount":"1.00","AMOUNT":"800.00","currency":"EUR","method":"bank"}`, "amount"},
		{"/v1/deposits", `{"account":"a1","amount":"1.00","\u0061mount":"800.00","currency":"EUR","method":"bank"}`, "amount"},
		{"/v1/deposits", `{"rows":[{"login":"a"},{"deposit":"1.00","depoſit":"800.00"}]}`, "rows[1].deposit"},
	} {
		if got := c.post(400, x.path, clerkToken, x.body); got["field"] != x.field || !strings.Contains(fmt.Sprint(got["message"]), "is repeated") {
			t.Errorf("%s: %v", x.body, got)
		}
	}
	c.post(201, "/v1/deposits", clerkToken, `{"account":"a1","AMOUNT":"2.00","currency":"EUR","method":"bank"}`)
	if s := c.get(200, "/v1/accounts/a1/statement"); s["closing"] != "2.00" {
		t.Errorf("the statement is %v", s)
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
