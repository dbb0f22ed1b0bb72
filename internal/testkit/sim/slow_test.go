package sim

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/core/payments"
	"meridian/central/database/storetest"
	"meridian/edge/command"
	"meridian/edge/fsm"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
	"meridian/replication/link"
)

// take imports subscribers "<prefix>-<i>".
func (w *wired) take(prefix string, n int) {
	w.t.Helper()
	customers, opened, subs := make([]accounts.NewCustomer, n), make([]accounts.NewAccount, n), make([]accounts.NewSubscription, n)
	for i := range n {
		id := fmt.Sprintf("%s-%d", prefix, i)
		customers[i] = accounts.NewCustomer{ID: "c-" + id, Kind: accounts.Individual, Name: id}
		opened[i] = accounts.NewAccount{ID: "a-" + id, Customer: "c-" + id, Currency: "EUR"}
		subs[i] = accounts.NewSubscription{ID: "s-" + id, Account: "a-" + id, Home: "north", Login: id, Password: "a long password", Offering: "volume"}
	}
	services := w.site.services
	w.site.must(w.store.Do(w.t.Context(), "import", func(ctx context.Context, tx store.Tx) error {
		if _, err := services.Accounts.CreateCustomersTx(ctx, tx, customers); err != nil {
			return err
		}
		if _, err := services.Accounts.OpenAccountsTx(ctx, tx, opened); err != nil {
			return err
		}
		_, err := storetest.InBulk(services.Accounts).SubscribeTx(ctx, tx, subs)
		return err
	}))
}

// Over a line of 256 kbit/s and 800 ms round trip, 2000 subscribers come, a megabyte.
// Payments that are made meanwhile arrive when a small part more of them has: those of old
// customers, and in the end those of the new ones.
func TestPaymentsPassAnImport(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const taken = 2000
		w := newWired(t)
		stop, err := w.net.SlowLine("line:1", "centre:1", 256_000/8, 400*time.Millisecond)
		w.site.must(err)
		t.Cleanup(stop)
		services := w.site.services
		services.Sequencer.Start(t.Context())
		t.Cleanup(services.Sequencer.Close)
		t.Cleanup(run(w.auth.client(t, w.net, w.site, "n1", 1, func(c *link.ClientConfig) { c.Addresses = []string{"line:1"} })))
		within(t, time.Minute, "all is settled", w.site.settled)

		w.take("new", taken)
		w.pay("a-new-7")
		for part := range 4 {
			within(t, 10*time.Minute, "a part of the import comes", func() bool { return w.known() > part*taken/5 })
			rows, had := w.version(), w.granted("a-north")
			w.pay("a-north")
			within(t, 10*time.Minute, "the payment comes", func() bool { return w.granted("a-north") > had })
			if passed := w.version() - rows; passed > taken/2 {
				t.Errorf("%d rows came before a payment", passed)
			}
		}
		within(t, 10*time.Minute, "all comes", func() bool { return w.known() == taken+1 && w.granted("a-new-7") == int64(2*money.Micro) })
		w.site.feedLast = services.Sequencer.Head("north")
		within(t, time.Minute, "all is settled again", w.site.settled)
		w.audited()
	})
}

// pay takes two euros for each account.
func (w *wired) pay(accounts ...string) {
	w.t.Helper()
	time.Sleep(time.Millisecond) // the instant is the payment's key
	for part := range slices.Chunk(accounts, 1000) {
		in := make([]payments.Deposit, len(part))
		for i, a := range part {
			in[i] = payments.Deposit{Key: fmt.Sprint(a, time.Now()), Account: a, Amount: 2 * money.Micro, Currency: "EUR", Method: "bank"}
		}
		w.site.must(w.store.Do(w.t.Context(), "pay", func(ctx context.Context, tx store.Tx) error {
			_, err := w.site.services.Payments.DepositsTx(ctx, tx, in)
			return err
		}))
	}
}

// granted is what the region has been told that it may spend of an account.
func (w *wired) granted(account string) (sum int64) {
	w.site.log.View(func(s *fsm.State) {
		for _, b := range s.Account(account) {
			sum += b.Granted
		}
	})
	return sum
}

// 5000 payments of customers who have money wait for a line of 256 kbit/s and 800 ms round
// trip. One who was refused pays, and another runs out of money whose payments wait among
// them: both are served in seconds, long before the others' payments have come.
func TestWhoIsRefusedPassesPayments(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const rich, payments = 1000, 5 // of each
		w := newWired(t)
		services := w.site.services
		w.take("rich", rich)
		all := make([]string, rich)
		for i := range all {
			all[i] = fmt.Sprintf("a-rich-%d", i)
		}
		w.pay(all...)
		for up := w.site.uplink("n1", 1); w.known() <= rich; {
			_, err := services.Sequencer.Step(t.Context())
			w.site.must(err)
			rows, err := services.Regions.Feed(t.Context(), "north", w.version(), rich)
			w.site.must(err)
			w.site.must(up.Feed(t.Context(), rows))
		}
		services.Sequencer.Start(t.Context())
		t.Cleanup(services.Sequencer.Close)
		stop, err := w.net.SlowLine("line:1", "centre:1", 256_000/8, 400*time.Millisecond)
		w.site.must(err)
		t.Cleanup(stop)
		t.Cleanup(run(w.auth.client(t, w.net, w.site, "n1", 2, func(c *link.ClientConfig) { c.Addresses = []string{"line:1"} })))

		login := func(name, session string) bool {
			r, err := w.site.log.Do(t.Context(), &command.Reserve{NAS: "nas-north", Key: fsm.ReserveKey("nas-north", session, "", "", name), SessionID: session, Login: name})
			w.site.must(err)
			return r.Code == command.OK
		}
		spend := func(name string) {
			for i := 0; login(name, fmt.Sprint(name, i)); i++ {
				w.site.do(&command.Accounting{NAS: "nas-north", SessionID: fmt.Sprint(name, i), Login: name, Status: command.Stop, Event: epochStart.Unix(), Out: 50_000_000, Giga: true})
			}
		}
		spend("north")
		for range payments {
			w.pay(all...)
		}
		time.Sleep(5 * time.Second)
		w.pay("a-north")
		within(t, 10*time.Second, "who was refused is served", func() bool { return login("north", "again") })
		last := fmt.Sprint("rich-", rich-1)
		spend(last)
		within(t, 10*time.Second, "who ran out of money meanwhile is served", func() bool { return login(last, "go on") })
		waiting := func() (n int) {
			for _, a := range all {
				n += payments + 1 - int(w.granted(a)/int64(2*money.Micro))
			}
			return n
		}
		if n := waiting(); n < rich*payments/3 {
			t.Errorf("%d payments wait: that they are passed is not seen", n)
		}
		within(t, 10*time.Minute, "all payments come", func() bool { return waiting() == 0 })
		w.site.feedLast = services.Sequencer.Head("north")
		within(t, time.Minute, "all is settled", w.site.settled)
		w.audited()
	})
}

// A numbering plan of 60 000 ported numbers, whose digits do not compress well, comes over a line
// of 256 kbit/s: payments that are made meanwhile wait some seconds.
func TestPaymentsPassATable(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWired(t)
		services := w.site.services
		services.Sequencer.Start(t.Context())
		t.Cleanup(services.Sequencer.Close)
		stop, err := w.net.SlowLine("line:1", "centre:1", 256_000/8, 400*time.Millisecond)
		w.site.must(err)
		t.Cleanup(stop)
		t.Cleanup(run(w.auth.client(t, w.net, w.site, "n1", 1, func(c *link.ClientConfig) { c.Addresses = []string{"line:1"} })))
		within(t, time.Minute, "all is settled", w.site.settled)

		destinations := []tariff.Destination{{Zone: "a"}, {Zone: "b"}}
		for i := range 60_000 {
			d := &destinations[i%2]
			d.Prefixes = append(d.Prefixes, fmt.Sprintf("+49%011d", (i*7_368_787_139+13)%100_000_000_000))
		}
		w.site.must(w.store.Do(t.Context(), "publish", func(ctx context.Context, tx store.Tx) error {
			_, err := services.Catalog.PublishTableTx(ctx, tx, "ported", destinations)
			return err
		}))
		for range 3 {
			time.Sleep(3 * time.Second)
			had := w.granted("a-north")
			w.pay("a-north")
			within(t, 10*time.Second, "the payment comes", func() bool { return w.granted("a-north") > had })
			if !services.Sequencer.Waits("north") {
				t.Error("the whole table has come: that it is passed is not seen")
			}
		}
		all := func() bool {
			return w.version() == services.Sequencer.Head("north") && !services.Sequencer.Waits("north")
		}
		within(t, 5*time.Minute, "all of the table comes", all)
		w.site.feedLast = services.Sequencer.Head("north")
		within(t, time.Minute, "all is settled again", w.site.settled)
		w.audited()
	})
}

// known is how many subscriptions the region has.
func (w *wired) known() (n int) {
	w.site.log.View(func(s *fsm.State) { n = s.Count().Subscriptions })
	return n
}

// version is up to where the region has applied its feed.
func (w *wired) version() (n uint64) {
	w.site.log.View(func(s *fsm.State) { n = s.FeedVersion })
	return n
}
