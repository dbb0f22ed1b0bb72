package suite_test

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"meridian/central"
	"meridian/central/base/store"
	"meridian/central/office/billing/collections"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/testkit"
	"meridian/internal/pure/money"
)

const (
	collectionRounds = 4 // the later rounds die while they send webhooks
	rounds           = collectionRounds + 2
)

var (
	due       = time.Date(2027, time.March, 1, 9, 0, 0, 0, time.UTC) // a Monday
	errNotNow = errors.New("this work is left to another server")
)

// clockOf begins two days after the due date, and an hour later in each round, when the last leases have ended.
func clockOf(round int) func() time.Time {
	began := time.Now()
	return func() time.Time { return due.Add(time.Duration(48+round)*time.Hour + time.Since(began)) }
}

// webhookVictim sets up a centre that does one kind of work, and gets SIGKILL at its second commit.
func webhookVictim(cfg *central.Config, round int) {
	allowLoopback(cfg)
	cfg.OfficeClock = clockOf(round)
	var commits atomic.Int64
	cfg.Database.BeforeCommit = func(name string, _ int) error {
		collecting := round < collectionRounds
		if collecting && name == "webhooks.claim" || !collecting && name == "jobs.claim" {
			return errNotNow
		}
		if (name == "webhooks.record" || name == "jobs.step" && testkit.CalledFrom("runAccount")) && commits.Add(1) == 2 {
			testkit.KillAtCommit(round)
		}
		return nil
	}
}

//meridian:deep
func TestDeepKillingTheCentreDuringCollectionsAndWebhooks(t *testing.T) {
	const debtors = 20
	w := testkit.Start(t, allowLoopback, func(cfg *central.Config) {
		cfg.OfficeClock = func() time.Time { return due }
		cfg.Database.BeforeCommit = func(name string, _ int) error {
			if name == "jobs.claim" || name == "webhooks.claim" {
				return errNotNow
			}
			return nil
		}
	})
	c := w.Centre
	crm := listen(t, c, "crm", http.StatusOK)
	for i := range debtors {
		id := fmt.Sprint("debtor-", i)
		c.Post("/v1/customers", body{"id": id, "kind": "company", "name": id}, nil)
		c.Post("/v1/accounts", body{"id": id, "customer": id, "currency": "EUR"}, nil)
		w.Tx(func(ctx context.Context, tx store.Tx) error {
			return c.Server.Office().Invoices.Issue(ctx, tx, []*invoices.Invoice{{Kind: invoices.KindDebitNote, Account: id, Currency: "EUR", Due: due,
				Lines: []invoices.Line{{Kind: invoices.LineManual, Description: "TV", Amount: 100 * money.Micro}}}})
		})
	}
	c.Post("/v1/collections/policies",
		`{"class":"business","active":true,"steps":[{"days":1,"action":"remind"},{"days":1,"action":"late_fee","percent":"10"}]}`, nil)
	c.Server.Close()

	for round := range rounds {
		w.RunVictim("webhooks", round)
	}

	// The runs that were killed now race each other.
	c.Config.OfficeClock, c.Config.Database.BeforeCommit = clockOf(rounds), nil
	c = testkit.Serve(t, c.Config)
	testkit.Eventually(t, "the runs are done and the webhooks delivered", func() bool {
		return len(testkit.Values[string](t, c.Env.DB, `SELECT id FROM jobs WHERE kind = 'collections.run' AND state <> 'done'
			UNION ALL SELECT id FROM webhook_deliveries WHERE state <> 'delivered'`)) == 0
	})

	first, steps := map[string]message{}, map[string]int{} // by event; by account and action
	for _, m := range crm.messages() {
		before, repeat := first[m.Data.Event]
		if repeat && (before.id() != m.id() || string(before.body) != string(m.body)) {
			t.Errorf("%s %s was repeated as %s %s", before.id(), before.body, m.id(), m.body)
		}
		if first[m.Data.Event] = m; !repeat && m.Type == string(collections.EventStep) {
			steps[m.Data.Account+" "+m.Data.Details["action"]]++
		}
	}
	if len(first) == len(crm.messages()) {
		t.Error("no webhook was repeated, so no kill came between sending and recording")
	}
	if got, want := slices.Sorted(maps.Keys(first)), testkit.Values[string](t, c.Env.DB, `SELECT id FROM events ORDER BY id`); !slices.Equal(got, want) {
		t.Errorf("%d events arrived, and %d happened", len(got), len(want))
	}
	for i := range debtors {
		id := fmt.Sprint("debtor-", i)
		var a collections.AccountCollections
		c.Get("/v1/accounts/"+id+"/collections", &a)
		balance, err := store.Read(t.Context(), c.Env.DB, "test", func(ctx context.Context, tx store.Tx) (string, error) {
			b, err := c.Env.Core.Payments.BalanceTx(ctx, tx, id)
			return b.Balance.String(), err
		})
		if err != nil || balance != "-110.00" || a.Overdue != "110.00" || len(a.Steps) != 2 || steps[id+" late_fee"] != 1 || steps[id+" remind"] != 1 {
			t.Fatalf("%s has the balance %s, %d fee and %d reminder events, and %+v: %v", id, balance, steps[id+" late_fee"], steps[id+" remind"], a, err)
		}
	}
}
