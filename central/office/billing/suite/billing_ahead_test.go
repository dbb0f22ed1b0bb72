package suite_test

import (
	"bytes"
	"runtime/debug"
	"sync/atomic"
	"testing"
	"time"

	"meridian/central"
)

// A batch is prepared in a snapshot before its turn. The clock, which it reads then, lets the test act in between.
func TestAPreparedBatchNoticesAnotherBuyer(t *testing.T) {
	t.Parallel()
	var pausing atomic.Bool
	paused, changed := make(chan struct{}), make(chan struct{})
	w := startBilling(t, func(cfg *central.Config) {
		now := cfg.OfficeClock
		cfg.OfficeClock = func() time.Time {
			if pausing.Load() && bytes.Contains(debug.Stack(), []byte(".Prepare(")) && pausing.Swap(false) {
				paused <- struct{}{}
				<-changed
			}
			return now()
		}
	})
	anna, boris := w.subscriber("anna"), w.subscriber("boris")
	bill := func(month, today string, change func()) {
		t.Helper()
		w.settle(fee(anna, month, "12.00"), fee(boris, month, "12.00"))
		w.setClock(today)
		pausing.Store(true)
		var run struct{ ID string }
		w.Post("/v1/billing/runs", `{"until":"now"}`, &run)
		select {
		case <-paused:
		case <-time.After(time.Minute):
			t.Fatal("no batch was prepared")
		}
		change()
		changed <- struct{}{}
		w.Equal("invoices", await(t, w.Centre, run.ID).Invoices, int64(2))
	}
	buyer := func(account string) string {
		return w.Text(`SELECT buyer_name FROM invoices WHERE account = $1 ORDER BY seq DESC LIMIT 1`, account)
	}

	bill("03-01", "03-20", func() {})
	w.Equal("the buyer", buyer(anna.Account), "anna")
	w.Equal("the prefixes of a batch's ids", w.Number(`SELECT count(DISTINCT substr(id, 1, 4)) FROM invoices`), int64(1))

	bill("04-01", "04-20", func() { w.Exec(`UPDATE accounts SET payer = $2 WHERE id = $1`, anna.Account, boris.Customer) })
	w.Equal("the buyer after a change of the payer", buyer(anna.Account), "boris")

	bill("05-01", "05-20", func() {
		w.Exec(`UPDATE customers SET name = 'erased' WHERE id = $1`, boris.Customer)
		w.Exec(`INSERT INTO customer_profiles (customer, parent, details) VALUES ($1, '', $2)
			ON CONFLICT (customer) DO UPDATE SET details = excluded.details`,
			boris.Customer, `{"erased_at":"2027-01-01T00:00:00Z"}`)
	})
	w.Equal("the buyer after an erasure", buyer(boris.Account), "erased")
	w.Want("6 6", w.Number(`SELECT count(DISTINCT seq) FROM invoices`), w.Number(`SELECT max(seq) FROM invoices`))
}
