package suite_test

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"meridian/central"
	"meridian/central/base/store"
	"meridian/central/office/billing/collections"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/kit/jobs"
	"meridian/central/office/testkit"
)

// collectionsWorld is a centre whose clock starts at noon of a chosen day.
type collectionsWorld struct{ *testkit.World }

func startCollections(t *testing.T, day string, changes ...func(*central.Config)) *collectionsWorld {
	return &collectionsWorld{testkit.StartAt(t, noon(t, day), changes...)}
}

func noon(t testing.TB, day string) time.Time {
	midnight, err := time.Parse(time.DateOnly, day)
	testkit.Must(t, err)
	return midnight.Add(12 * time.Hour)
}

// setDay moves the clock to another day. It never sets it back within a day.
func (f *collectionsWorld) setDay(day string) {
	if f.Now().UTC().Format(time.DateOnly) != day {
		f.SetClock(noon(f.T, day))
	}
}

func (f *collectionsWorld) policy(steps string) {
	f.Post("/v1/collections/policies", `{"class":"standard","active":true,"agency":"Acme","steps":[`+steps+`]}`, nil)
}

// bill issues a document for one subscription, which is due today.
func (f *collectionsWorld) bill(account, subscription, sum string) *invoices.Invoice {
	f.T.Helper()
	v, err := store.Run(f.T.Context(), f.Env.DB, "test", func(ctx context.Context, tx store.Tx) (*invoices.Invoice, error) {
		v := &invoices.Invoice{Kind: invoices.KindDebitNote, Account: account, Currency: "EUR", Due: f.Env.Now(),
			Lines: []invoices.Line{{Kind: invoices.LineManual, Subscription: subscription, Description: "Service", Amount: amount(sum)}}}
		return v, f.Server.Office().Invoices.Issue(ctx, tx, []*invoices.Invoice{v})
	})
	testkit.Must(f.T, err)
	return v
}

func (f *collectionsWorld) pay(account, amount string) {
	f.Post("/v1/deposits", body{"account": account, "amount": amount, "method": "bank"}, nil)
}

// run starts a run on the centre and on each of the others, and waits for them all.
func (f *collectionsWorld) run(day string, others ...*testkit.Centre) {
	f.T.Helper()
	f.setDay(day)
	runs := make([]collections.CollectionRun, 1+len(others))
	for i, c := range append(others, f.Centre) {
		c.Post("/v1/collections/runs", body{}, &runs[i])
	}
	for _, r := range runs {
		f.Await("the run is done", func() bool {
			var j jobs.Job
			f.Get("/v1/jobs/"+r.Job, &j)
			return j.State == jobs.Done
		})
	}
}

// idle reports that no run is under way or due.
func (f *collectionsWorld) idle() bool {
	return f.Number(`SELECT count(*) FROM jobs WHERE kind = $1 AND state <> 'done' AND (state = 'running' OR run_at <= $2)`,
		collections.RunJob, f.Now()) == 0
}

func (f *collectionsWorld) account(id string) (a collections.AccountCollections) {
	f.Get("/v1/accounts/"+id+"/collections", &a)
	return a
}

// want compares what is overdue, the stage, why the account is held, and the restricted logins.
func (f *collectionsWorld) want(account, want string) {
	f.T.Helper()
	a := f.account(account)
	got := fmt.Sprint(a.Overdue, " ", a.Stage, " ", a.Held, " ", a.Problem)
	for _, s := range a.Services {
		got += " " + s.Login
	}
	if got = strings.Join(strings.Fields(got), " "); got != want {
		f.T.Fatalf("on %s: %q, want %q", f.Env.Now().Format(time.DateOnly), got, want)
	}
}

// wantOrders compares the pauses and resumptions that were sent to a subscription's region.
func (f *collectionsWorld) wantOrders(subscription, want string) {
	f.T.Helper()
	got := f.Texts(`SELECT action FROM orders WHERE subscription = $1 AND action IN ('pause', 'resume') ORDER BY action`, subscription)
	if strings.Join(got, " ") != want {
		f.T.Errorf("the orders are %q, want %q", got, want)
	}
}

// events returns the data of an account's events of collections, oldest first, each with its amount in micro-units.
func (f *collectionsWorld) events(account string) (out []map[string]string) {
	f.T.Helper()
	for _, row := range f.Texts(`SELECT amount::TEXT || ' ' || data FROM events WHERE account = $1 AND kind LIKE 'collection.%' ORDER BY at, id`, account) {
		amount, text, _ := strings.Cut(row, " ")
		data := map[string]string{"amount": amount}
		testkit.Must(f.T, json.Unmarshal([]byte(text), &data))
		out = append(out, data)
	}
	return out
}
