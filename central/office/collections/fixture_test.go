package collections_test

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"meridian/central"
	"meridian/central/office/collections"
	"meridian/central/office/db"
	"meridian/central/office/invoices"
	"meridian/central/office/jobs"
	"meridian/central/office/officetest"
	"meridian/central/store"
	"meridian/internal/money"
)

// fixture is a centre whose clock stands at noon of a chosen day.
type fixture struct {
	*officetest.Centre
	t   *testing.T
	now atomic.Int64
}

func start(t *testing.T, day string) *fixture {
	f := &fixture{t: t}
	f.setDay(day)
	f.Centre = officetest.Start(t, func(cfg *central.Config) {
		cfg.OfficeClock = func() time.Time { return time.Unix(f.now.Load(), 0).UTC() }
	})
	return f
}

func (f *fixture) must(err error) {
	f.t.Helper()
	if err != nil {
		f.t.Fatal(err)
	}
}

func (f *fixture) noon(day string) time.Time {
	at, err := time.Parse(time.DateOnly, day)
	f.must(err)
	return at.Add(12 * time.Hour)
}

func (f *fixture) setDay(day string) { f.now.Store(f.noon(day).Unix()) }

func (f *fixture) policy(steps string) {
	f.Post("/v1/collections/policies", `{"class":"standard","active":true,"agency":"Acme","steps":[`+steps+`]}`, nil)
}

// bill issues a document for one subscription, which is due today.
func (f *fixture) bill(account, subscription, sum string) *invoices.Invoice {
	f.t.Helper()
	amount, err := money.Parse(sum)
	f.must(err)
	v, err := store.Run(f.t.Context(), f.Env.DB, "test", func(ctx context.Context, tx store.Tx) (*invoices.Invoice, error) {
		v := &invoices.Invoice{Kind: invoices.KindDebitNote, Account: account, Currency: "EUR", Due: f.Env.Now(),
			Lines: []invoices.Line{{Kind: invoices.LineManual, Subscription: subscription, Description: "Service", Amount: amount}}}
		return v, f.Server.Office().Invoices.Issue(ctx, tx, []*invoices.Invoice{v})
	})
	f.must(err)
	return v
}

func (f *fixture) pay(account, amount string) {
	f.Post("/v1/deposits", body{"account": account, "amount": amount, "method": "bank"}, nil)
}

// run starts a run on the centre and on each of the others, and waits for them all.
func (f *fixture) run(day string, others ...*officetest.Centre) {
	f.t.Helper()
	f.setDay(day)
	runs := make([]collections.CollectionRun, 1+len(others))
	for i, c := range append(others, f.Centre) {
		c.Post("/v1/collections/runs", body{}, &runs[i])
	}
	for _, r := range runs {
		officetest.Eventually(f.t, "the run is done", func() bool {
			var j jobs.Job
			f.Get("/v1/jobs/"+r.Job, &j)
			return j.State == jobs.Done
		})
	}
}

func (f *fixture) account(id string) (a collections.AccountCollections) {
	f.Get("/v1/accounts/"+id+"/collections", &a)
	return a
}

// want compares what is overdue, the stage, why the account is held, and the restricted logins.
func (f *fixture) want(account, want string) {
	f.t.Helper()
	a := f.account(account)
	got := fmt.Sprint(a.Overdue, " ", a.Stage, " ", a.Held, " ", a.Problem)
	for _, s := range a.Services {
		got += " " + s.Login
	}
	if got = strings.Join(strings.Fields(got), " "); got != want {
		f.t.Fatalf("on %s: %q, want %q", f.Env.Now().Format(time.DateOnly), got, want)
	}
}

func (f *fixture) values(query string, args ...any) []string {
	f.t.Helper()
	out, err := store.Read(f.t.Context(), f.Env.DB, "test", func(ctx context.Context, tx store.Tx) ([]string, error) {
		return db.Values[string](ctx, tx, "test", query, args...)
	})
	f.must(err)
	return out
}

// wantOrders compares the pauses and resumptions that were sent to a subscription's region.
func (f *fixture) wantOrders(subscription, want string) {
	f.t.Helper()
	got := f.values(`SELECT action FROM orders WHERE subscription = $1 AND action IN ('pause', 'resume') ORDER BY action`, subscription)
	if strings.Join(got, " ") != want {
		f.t.Errorf("the orders are %q, want %q", got, want)
	}
}

// events returns the data of an account's events of collections, oldest first, each with its amount in micro-units.
func (f *fixture) events(account string) (out []map[string]string) {
	f.t.Helper()
	for _, row := range f.values(`SELECT amount::TEXT || ' ' || data FROM events WHERE account = $1 AND kind LIKE 'collection.%' ORDER BY at, id`, account) {
		amount, text, _ := strings.Cut(row, " ")
		data := map[string]string{"amount": amount}
		f.must(json.Unmarshal([]byte(text), &data))
		out = append(out, data)
	}
	return out
}
