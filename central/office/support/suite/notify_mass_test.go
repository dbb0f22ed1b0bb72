package suite_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"meridian/central"
	"meridian/central/base/store"
	"meridian/central/database/testdb"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/kit/events"
	"meridian/central/office/support/notify"
	"meridian/central/office/testkit"
	"meridian/internal/pure/money"
)

// issueMany issues documents in one transaction, as a billing run does.
func (f *notifyWorld) issueMany(n int) {
	f.Tx(func(ctx context.Context, tx store.Tx) error {
		docs := make([]*invoices.Invoice, n)
		for i := range docs {
			docs[i] = &invoices.Invoice{Kind: invoices.KindDebitNote, Account: f.anna.Account, Currency: "EUR",
				Lines: []invoices.Line{{Kind: invoices.LineManual, Description: "TV", Amount: money.Micro}}}
		}
		return f.Server.Office().Invoices.Issue(ctx, tx, docs)
	})
}

func (f *notifyWorld) awaitState(state string, n int64) {
	f.T.Helper()
	f.Await(fmt.Sprint(n, " are ", state), func() bool {
		return f.Number(`SELECT count(*) FROM notifications WHERE state = $1`, state) == n
	})
}

// statementsOfMail counts all statements of the transactions that queue or deliver messages.
func statementsOfMail(trips []testdb.RoundTrip) (n int) {
	open := map[string][]string{}
	for _, trip := range trips {
		all := slices.Concat(open[trip.Conn], trip.Statements)
		if open[trip.Conn] = all; !slices.Contains(trip.Statements, "commit") {
			continue
		}
		if strings.Contains(fmt.Sprint(all), " notifications") {
			n += len(all)
		}
		delete(open, trip.Conn)
	}
	return n
}

// The count grows a little on a slow machine, which records more often. One statement for each message fails the test.
//
//meridian:deep
func TestDeepStatementsOfInvoiceMail(t *testing.T) {
	const mails = 1000
	var database *testdb.Proxy
	f := startNotify(t, func(cfg *central.Config) {
		database = testdb.NewProxy(t, cfg.StoreURL)
		cfg.StoreURL = database.URL()
	})
	f.email(body{"window": 64})
	recorded := database.Record()
	for range 5 {
		f.issueMany(mails / 5)
	}
	f.Await("all have arrived", func() bool { return len(f.smtp.Messages()) >= mails })
	statements, connections := statementsOfMail(recorded()), f.smtp.Connections()
	t.Logf("%d statements and %d connections for %d e-mails", statements, connections, mails)
	if statements == 0 || statements >= mails || connections > mails/3 {
		t.Error("want less than a statement for each, and connections that are reused")
	}
	f.awaitState(notify.Sent, mails)
	subjects := map[string]bool{}
	for _, m := range f.smtp.Messages() {
		subjects[m.Subject] = true
	}
	f.Want("1000 1000", len(subjects), len(f.smtp.Messages()))
}

func TestQueuedMailIsOvertakenAndDoesNotExpire(t *testing.T) {
	f := startNotify(t)
	f.email(body{"quiet_from": "11:00", "quiet_to": "13:00", "window": 1})
	f.issueMany(5)
	f.awaitState(notify.Queued, 5)
	f.Pass(time.Minute)
	f.emit("low", "balance.low", 0, nil)
	f.awaitState(notify.Queued, 6)
	f.Pass(10*24*time.Hour + 2*time.Hour)
	f.awaitState(notify.Sent, 6)
	if first := f.smtp.Messages()[0]; len(first.Files) > 0 {
		t.Errorf("%q went before the warning", first.Subject)
	}
}

//meridian:deep
func TestRateLimitHoldsTheQueueAndNoCode(t *testing.T) {
	f := startNotify(t)
	other := testkit.Serve(t, f.Config)
	f.Await("one server sends", func() bool { return f.Env.Roster.First() != other.Env.Roster.First() })
	f.email(body{"per_minute": 1})
	f.issueMany(20)
	f.smtp.Wait(t, "Invoice")
	for _, c := range []*testkit.Centre{f.Centre, other} {
		testkit.Must(t, c.Server.Office().Notify.SendSecret(t.Context(), notify.Email, "anna@example.net", "Code", "42", "42"))
	}
	f.awaitState(notify.Sent, 1)
	f.Equal("an invoice and two codes", len(f.smtp.Messages()), 3)
	f.email(body{})
	f.awaitState(notify.Sent, 20)
	f.Equal("messages", len(f.smtp.Messages()), 22)
}

func TestABadEventHoldsUpNoOther(t *testing.T) {
	f := startNotify(t)
	f.email(body{})
	f.Tx(func(ctx context.Context, tx store.Tx) error {
		return f.Env.Events.Emit(ctx, tx,
			events.Event{ID: "bad", Kind: invoices.EventIssued, Account: f.anna.Account,
				Data: map[string]string{"invoice": "none"}},
			events.Event{ID: "good", Kind: "payment.received", Account: f.anna.Account})
	})
	failing := func(kind string) func() bool {
		return func() bool { return f.Number(`SELECT count(*) FROM jobs WHERE kind = $1 AND failures = 1`, kind) == 1 }
	}
	f.Await("the batch fails", failing("notify.events"))
	f.Pass(11 * time.Second)
	f.await("good email sent 1")
	f.Await("the bad event fails alone", failing("notify.event"))
}
