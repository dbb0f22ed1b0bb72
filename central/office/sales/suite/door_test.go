package suite_test

import (
	"context"
	"fmt"
	"testing"
	"time"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/orders"
	"meridian/central/database/cockroach"
	"meridian/central/office/kit/change"
	"meridian/central/office/testkit"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
)

func planChangeOf(subscription, plan string) change.Request {
	order := feed.Order{Subscription: subscription, Action: feed.ActionChange, Offering: plan}
	return change.Request{Order: order, Cause: orders.ByCustomer, Sale: &change.Sale{Date: "now"}}
}

// plans previews some requests, and counts the statements.
func (w massWorld) plans(requests ...change.Request) (plans []*change.Plan, statements int64) {
	var m cockroach.Meter
	ctx := cockroach.WithMeter(w.T.Context(), &m)
	testkit.Must(w.T, w.Env.DB.View(ctx, "test", func(ctx context.Context, tx store.Tx) (err error) {
		plans, err = w.Env.Door.Preview(ctx, tx, requests)
		return err
	}))
	return plans, m.Statements.Load()
}

func TestTheDoorPreviews(t *testing.T) {
	t.Parallel()
	w := massWorld{testkit.StartAt(t, nextMarch().AddDate(0, 1, 9))} // 21 of April's 30 days are left
	const monthly = ", tax: STD, anchor: calendar, proration: actual-days, cancel: unused"
	w.Post("/v1/taxes", body{"code": "STD", "percent": "19%"}, nil)
	w.publishFlat("intro", "30"+monthly, "promotions: [{id: half, name: Half, kind: discount, percent: 50%, periods: 3}]")
	w.publishFlat("tv", "6"+monthly, "requires: [intro]")
	w.publishFlat("business", "60"+monthly, "one_time: [{name: set-up, price: 10.00, tax: STD}]")
	w.Post("/v1/billing/tax/net-prices", body{"offering": "business", "net": true}, nil)
	var requests []change.Request
	for i := range 8 {
		id := fmt.Sprint("line", i)
		w.flatSubscriberOn(id, "intro")
		if i > 0 {
			w.Post("/v1/accounts/"+id+"/credit-limit", body{"amount": "1000"}, nil)
		}
		requests = append(requests, planChangeOf(id, "business"))
	}

	t.Run("a batch takes as many statements as a pair", func(t *testing.T) {
		_, pair := w.plans(requests[:2]...)
		plans, all := w.plans(requests...)
		testkit.Equal(t, "statements", all, pair)
		for i, p := range plans {
			testkit.Equal(t, "the refusal of "+p.Subscription, fault.Is(p.Refusal, fault.Conflict), i == 0)
			testkit.Equal(t, "the acceptance of "+p.Subscription, p.Refusal == nil, i > 0)
		}
	})

	t.Run("a plan has its bills and losses", func(t *testing.T) {
		w.Post("/v1/subscriptions", body{"id": "tv1", "account": "line1", "home": "north", "login": "tv1",
			"password": "secret", "offering": "tv"}, nil)
		request := requests[1]
		request.Priced = true
		plans, _ := w.plans(request)
		p := plans[0]
		testkit.Must(t, p.Refusal)
		var card *change.CostCard
		testkit.Must(t, w.Env.DB.View(t.Context(), "test", func(ctx context.Context, tx store.Tx) (err error) {
			card, err = w.Env.Door.Card(ctx, tx, p)
			return err
		}))
		// 42.00 and 10.00 with 19 %, less the refunds of 10.50 and 4.00. An add-on that ends has used today.
		testkit.Equal(t, "the change's total", card.Total, "47.38")
		testkit.Equal(t, "the next bill's day", card.NextBill.Date, nextMarch().AddDate(0, 2, 0).Format(time.DateOnly))
		testkit.Equal(t, "losses", len(p.Ends), 2)
		testkit.Equal(t, "the promotion", p.Ends[0].Name, "Half")
		testkit.Equal(t, "its value in May and June", p.Ends[0].Value.String(), "30.00")
		testkit.Equal(t, "the add-on", p.Ends[1].ID, "tv1")
	})
}

func TestAnAccountDoesNotMoveToALowerLevel(t *testing.T) {
	t.Parallel()
	w := testkit.Start(t)
	line := w.Sell(testkit.Sale{Login: "mover"})
	states := func(region string, level uint64) {
		mark := testkit.Watermark(w.Now())
		mark.Detail = journal.LevelDetail(level)
		w.Settle(region, mark)
	}
	move := body{"subscription": line.Subscription, "action": "move", "to": "south"}
	states("north", 10)
	states("south", 9)
	w.Contains(w.Do("POST", "/v1/orders", "", move).Body, "lower feature level")
	states("south", 10)
	w.Post("/v1/orders", move, nil)
}
