package suite_test

import (
	"context"
	"testing"

	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/core/orders"
	"meridian/central/office/testkit"
	"meridian/internal/pure/feed"
)

func TestTheAddressesOfEndedLinesStayBlocked(t *testing.T) {
	w, _ := startWithAccessPoints(t)
	const route = "/v1/nas/aps/address-list"
	w.Post(route, `{"token":"twenty-characters-long","networks":["10.7.0.0/16"]}`, nil)
	give := func(s testkit.Subscriber, address string) {
		w.Post("/v1/subscriptions/address", map[string]string{"subscription": s.Subscription, "address": address}, nil)
	}
	end := func(login, address string, why orders.Cause) {
		s := w.Subscriber(login, login, "north", "1.00")
		give(s, address)
		if login == "routed" {
			w.Post("/v1/radius/attributes", `{"subscription":"`+s.Subscription+`","attributes":["Framed-Route += 10.7.8.0/29"]}`, nil)
		}
		if err := w.Env.DB.Do(t.Context(), "test", func(ctx context.Context, tx store.Tx) error {
			order := feed.Order{Subscription: s.Subscription, Action: feed.ActionTerminate}
			_, err := w.Env.Core.Orders.SellTx(ctx, tx, order, orders.Terms{Cause: why})
			return err
		}); err != nil {
			t.Fatal(err)
		}
		w.Exec(`UPDATE subscriptions SET terminated = true, closed_at = 1 WHERE id = $1`, s.Subscription)
	}
	want := func(blocked string) {
		t.Helper()
		got := w.Text(`SELECT coalesce(string_agg(key, ' ' ORDER BY key), '') FROM region_settings
			WHERE kind = 'ended-address' AND value <> ''`)
		if got != blocked {
			t.Errorf("blocked are %q, want %q", got, blocked)
		}
	}
	end("debtor", "10.7.0.2", orders.ByCollections)
	end("routed", "10.7.0.3", orders.ByCustomer)
	end("rolled-back", "10.7.0.4", orders.ByTakeover)
	end("elsewhere", "10.9.0.5", orders.ByCustomer)
	want("10.7.0.2/32 10.7.0.3/32 10.7.8.0/29")
	noc := w.User("noc", access.NOC, "north")
	w.Contains(w.Page(noc, "/console/nas/aps/address-list").Text(), "10.7.0.2/32", "debtor", "Release the address")

	give(w.Subscriber("next", "next", "north", "1.00"), "10.7.0.3")
	noc.Post(route+"/release", `{"address":"10.7.8.0/29"}`, nil)
	noc.Refused(404, "POST", route+"/release", `{"address":"10.7.8.0/29"}`)
	noc.Refused(400, "POST", route+"/release", `{"address":"none"}`)
	want("10.7.0.2/32")
}

func TestANewNASWithoutCoAEndsItsSessionsDaily(t *testing.T) {
	w, _ := startWithAccessPoints(t)
	w.Post("/v1/nas", `{"id":"ppp","region":"north","address":"192.0.2.99","vendor":"pppd","secret":"a-long-secret"}`, nil)
	const route = "/v1/nas/ppp/daily-login"
	w.Contains(w.Do("GET", route, "", nil).Body, `"enabled":true`)
	w.Post(route, `{"enabled":false}`, nil)
	w.Contains(w.Do("GET", route, "", nil).Body, `"enabled":false`)
}
