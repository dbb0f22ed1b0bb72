package suite_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"sync"
	"testing"

	"meridian/central/office/payments/intake"
	"meridian/central/office/testkit"
)

// Simultaneous payments share transactions. Each must end as it would alone.
func TestSimultaneousPaymentsEndAsEachAlone(t *testing.T) {
	t.Parallel()
	const clients = 24
	c := world{testkit.Start(t)}
	accounts := make([]string, clients/2)
	for i := range accounts {
		accounts[i] = c.Subscriber("Ann", fmt.Sprint("ann", i), "north", "").Account
	}
	// Each account gets two equal payments in a round. Every second account gets them without a channel's id.
	request := func(round, i int) (key string, b body) {
		key, b = fmt.Sprint(round, "-", i), body{"account": accounts[i/2], "amount": fmt.Sprintf("%d.00", round+1), "method": "card"}
		if i%4 < 2 {
			b["channel"], b["channel_payment_id"] = "gateway", key
		}
		return key, b
	}
	atOnce := func(n int, request func(i int) (string, body)) []testkit.Response {
		var wg sync.WaitGroup
		got := make([]testkit.Response, n)
		for i := range got {
			key, b := request(i)
			wg.Go(func() { got[i] = c.Do(http.MethodPost, "/v1/deposits", key, b) })
		}
		wg.Wait()
		return got
	}
	rounds, stats := 0, c.Server.API().Stats()
	var last []testkit.Response
	c.Await("groups are committed", func() bool {
		last = atOnce(clients, func(i int) (string, body) { return request(rounds, i) })
		for i, r := range last {
			var d intake.Deposit
			testkit.Must(t, json.Unmarshal([]byte(r.Body), &d))
			c.Want(fmt.Sprint(http.StatusCreated, " ", accounts[i/2], " ", rounds+1, ".00"), r.Status, d.Account, d.Amount)
		}
		rounds++
		return stats.Grouped.Load() >= clients
	})

	// Repeats, a new request that is sent twice, and a mistake, among new payments.
	mixed := atOnce(2*clients+2, func(i int) (string, body) {
		switch {
		case i == 2*clients:
			return request(rounds, 0)
		case i > 2*clients:
			return "mistake", body{"account": "nobody", "amount": "1.00", "method": "card"}
		}
		return request(rounds-i%2, i/2)
	})
	rounds++
	for i := range clients {
		c.Equal("a new payment", mixed[2*i].Status, http.StatusCreated)
		c.Equal("a repeat", mixed[2*i+1].Body, last[i].Body)
	}
	c.Equal("a request that was sent twice", mixed[2*clients].Body, mixed[0].Body)
	c.Equal("a mistake", mixed[2*clients+1].Status, http.StatusNotFound)

	n, sum := int64(rounds*clients), int64(rounds*(rounds+1)/2*clients)*testkit.Micro("1")
	for sql, want := range map[string]int64{
		`SELECT count(*) FROM payments`: n,
		`SELECT count(*) FROM audit_log AS a JOIN payments AS p ON a.object = 'payment/' || p.id`: n,
		`SELECT count(*) FROM events WHERE kind = 'payment.received' AND actor <> ''`:             n,
		`SELECT count(*) FROM payment_duplicates`:                                                 n / 4,
		`SELECT sum(credited)::INT8 FROM buckets`:                                                 sum,
		`SELECT sum(granted)::INT8 FROM leases`:                                                   sum,
		`SELECT sum(amount)::INT8 FROM ledger_balances WHERE account = 'asset/cash'`:              sum,
	} {
		c.Equal(sql, c.Number(sql), want)
	}
}
