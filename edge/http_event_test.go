package edge

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"meridian/edge/command"
	"meridian/edge/fsm"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// Two tickets at 3.00 and the fee of 0.50 are taken from 10.36, once; another two, at
// 6.50, would need more than the 3.86 that are left. 1.5 % of 24.00 paid by card are 0.36;
// then one ticket, at 3.50, takes the rest.
func TestEventsAreSoldOverHTTP(t *testing.T) {
	n, cfg := cinemaNode(t)
	at := time.Now().UTC().Format(time.RFC3339)
	for _, c := range []struct {
		name, body string
		code       int
		says       string
		left       money.Amount
	}{
		{"sold", `{"id":"e1","subscription":"s","usage":"tickets","quantity":2,"at":%q}`, http.StatusOK, `{"id":"e1","repeated":false}`, 3_860_000},
		{"repeated", `{"id":"e1","subscription":"s","usage":"tickets","quantity":2,"at":%q}`, http.StatusOK, `{"id":"e1","repeated":true}`, 3_860_000},
		{"another sale", `{"id":"e1","subscription":"s","usage":"tickets","at":%q}`, http.StatusConflict, "use a unique id", 3_860_000},
		{"no money", `{"id":"e2","subscription":"s","usage":"tickets","quantity":2,"at":%q}`, http.StatusUnprocessableEntity, "balance used up", 3_860_000},
		{"given back", `{"id":"e2","subscription":"s","usage":"tickets","quantity":-2,"at":%q}`, http.StatusUnprocessableEntity, "only units with a weight_scale", 3_860_000},
		{"weighed", `{"id":"e2","subscription":"s","usage":"tickets","weight":3,"at":%q}`, http.StatusUnprocessableEntity, "only units with a weight_scale", 3_860_000},
		{"no weight", `{"id":"e2","subscription":"s","usage":"tickets","weight":-3,"at":%q}`, http.StatusBadRequest, "weight is -3", 3_860_000},
		{"no quantity", `{"id":"e2","subscription":"s","usage":"tickets","quantity":0,"at":%q}`, http.StatusBadRequest, "quantity is 0", 3_860_000},
		{"control character", `{"id":"e\u0000","subscription":"s","usage":"tickets","at":%q}`, http.StatusBadRequest, "without control characters", 3_860_000},
		{"unknown field", `{"price":1,"at":%q}`, http.StatusBadRequest, "price", 3_860_000},
		{"too fine", `{"id":"e2","subscription":"s","usage":"card","amount":"0.0000001","at":%q}`, http.StatusBadRequest, "amount is", 3_860_000},
		{"both", `{"id":"e2","subscription":"s","usage":"card","amount":"1.00","quantity":1,"at":%q}`, http.StatusBadRequest, "both set", 3_860_000},
		{"a quantity of money", `{"id":"e2","subscription":"s","usage":"card","quantity":24,"at":%q}`, http.StatusUnprocessableEntity, "counts another unit", 3_860_000},
		{"by card", `{"id":"c1","subscription":"s","usage":"card","amount":"24.00","at":%q}`, http.StatusOK, `"repeated":false`, 3_500_000},
		{"by card again", `{"id":"c1","subscription":"s","usage":"card","amount":"24.00","at":%q}`, http.StatusOK, `"repeated":true`, 3_500_000},
		{"too long", `{"id":"` + strings.Repeat("e", 129) + `","at":%q}`, http.StatusBadRequest, "id has 129 bytes", 3_500_000},
		{"one", `{"id":"e2","subscription":"s","usage":"tickets","at":%q}`, http.StatusOK, `"repeated":false`, 0},
	} {
		code, body := send(t, "POST", "http://"+cfg.HTTP+"/v1/events", "sellers-token", fmt.Sprintf(c.body, at))
		if code != c.code || !strings.Contains(body, c.says) {
			t.Errorf("%s: %d %s", c.name, code, body)
		}
		var left int64
		n.store.View(func(s *fsm.State) { left = s.Account("a")[0].Available })
		if left != int64(c.left) {
			t.Errorf("%s: %d are left of the balance, not %d", c.name, left, c.left)
		}
	}
	if code, body := send(t, "POST", "http://"+cfg.HTTP+"/v1/events", "sellers-token", `{"id":"e3","subscription":"s","usage":"tickets"}`); code != http.StatusBadRequest || !strings.Contains(body, "at is missing") {
		t.Errorf("without a time: %d %s", code, body)
	}
}

// cinemaNode is a node that has founded its region, cut off from the centre, and knows
// cinema's subscription.
func cinemaNode(t *testing.T) (*Node, Config) {
	t.Helper()
	cfg := testConfig(t)
	n, err := New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := n.Close(); err != nil {
			t.Error(err)
		}
	})
	if err := n.Start(t.Context()); err != nil {
		t.Fatal(err)
	}
	founded := func() (ok bool) {
		n.store.View(func(s *fsm.State) { ok = s.Configured && s.Now != 0 })
		return ok && n.store.IsLeader() && n.aaa.Ready()
	}
	for deadline := time.Now().Add(20 * time.Second); !founded(); <-time.After(5 * time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatal("the region is not founded")
		}
	}
	for _, c := range []command.Command{&command.OpenEpoch{Meta: n.meta(), Epoch: 1}, &command.SetMode{Meta: n.meta(), Mode: command.Connected}, &command.Feed{Meta: n.meta(), Rows: cinema(t)}} {
		if res, err := n.store.Do(t.Context(), c); err != nil || res.Code != command.OK {
			t.Fatalf("%T: %+v, %v", c, res, err)
		}
	}
	return n, cfg
}

// cinema is a feed of an operator, and of a subscription that may buy tickets, with 10.36.
func cinema(t *testing.T) []feed.Row {
	t.Helper()
	rows := []feed.Row{operatorRow(t, []byte("sellers-token"), "operator")}
	for _, x := range []struct {
		kind   feed.Kind
		id     string
		entity any
	}{
		{feed.KindOffering, "cinema@1", &tariff.Offering{ID: "cinema", Version: 1, Name: "Cinema", Currency: "EUR", ValidFrom: 1, Service: "internet", Services: []string{"cinema"},
			Usage: []tariff.Usage{{Name: "tickets", Service: "cinema", Unit: tariff.Events, Rates: []tariff.Rate{{Fee: 500_000, Price: tariff.Price{Amount: 3 * money.Micro, Per: 1}}}},
				{Name: "card", Service: "cinema", Unit: tariff.Money, Rates: []tariff.Rate{{Price: tariff.Price{Amount: 15, Per: 1000}}}}},
			Profile: tariff.Profile{SessionLimit: 1, InterimSeconds: 600}, Overrun: tariff.Owed}},
		{feed.KindSubscription, "s", &feed.Subscription{ID: "s", Account: "a", Login: "ann", Offering: "cinema"}},
		{feed.KindLease, "a/cash", &feed.Lease{Bucket: "a/cash", Account: "a", Unit: "EUR", Epoch: 1, Granted: 10_360_000}},
	} {
		body, err := feed.Encode(x.entity)
		if err != nil {
			t.Fatal(err)
		}
		rows = append(rows, feed.Row{Number: uint64(len(rows) + 1), Kind: x.kind, ID: x.id, Version: 1, Body: body})
	}
	return rows
}
