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
	"meridian/central/database/db"
	"meridian/central/database/storetest"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/payments/books"
	"meridian/central/office/testkit"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// The books are kept four hours east of UTC. The office's clock and the regions' entries are in 2025, and payments
// have the real time, which is later.
var dubai = time.FixedZone("+04", 4*3600)

const (
	january  = "?from=2025-01-01"
	february = "?from=2025-02-01"
	always   = "?from=1970-01-01&through=9000-01-01"

	// asPosted leaves out the month-end entries. They need invoices that are made from the charges.
	asPosted = "&without_month_end=true"
)

const sharedPlan = `{id: tv, name: TV, currency: EUR, service: internet, recurring: [{name: fee, price: "30.00", every: 30 days,
shares: [{partner: "=Hall & <b>Co", percent: 12.5%}]}], profile: {session_limit: 1, interim: 60s}, overrun: owed}`

const partner = "=Hall & <b>Co"

type booksWorld struct{ *testkit.World }

// startBooks has the accounts a-north and a-south without money. The legal entity west serves south.
func startBooks(t *testing.T) *booksWorld {
	w := &booksWorld{testkit.StartAt(t, at("2025-04-15 12:00"), func(c *central.Config) { c.Installation.Zone = "Asia/Dubai" })}
	w.Post("/v1/offerings", sharedPlan, nil)
	w.Post("/v1/entities", `{"id":"west","name":"West Telecom LLC","regions":["south"]}`, nil)
	for _, region := range []string{"north", "south"} {
		send := func(path, body string) { w.Post(path, strings.ReplaceAll(body, "REGION", region), nil) }
		send("/v1/customers", `{"id":"c-REGION","kind":"individual","name":"Anna of REGION"}`)
		send("/v1/accounts", `{"id":"a-REGION","customer":"c-REGION"}`)
		send("/v1/subscriptions", `{"id":"s-REGION","account":"a-REGION","home":"REGION","login":"anna-REGION","password":"secret","offering":"metered"}`)
		w.Ledger(region).Ingest()
	}
	return w
}

func at(text string) time.Time {
	t, err := time.ParseInLocation("2006-01-02 15:04", text, dubai)
	if err != nil {
		panic(err)
	}
	return t
}

func (w *booksWorld) setClock(text string) { w.SetClock(at(text)) }

func (w *booksWorld) deposit(account, amount string) (payment string) {
	var paid struct{ ID string }
	w.Post("/v1/deposits", map[string]string{"account": account, "amount": amount, "method": "bank"}, &paid)
	return paid.ID
}

func (w *booksWorld) ingest(region, when string, entries ...journal.Entry) {
	w.T.Helper()
	for i := range entries {
		entries[i].At = at(when).UnixMicro()
		if entries[i].Kind == journal.KindRecurring {
			entries[i].Ref = fmt.Sprint("s-", region, "/fee/", at(when).Unix())
		}
	}
	w.Ledger(region).Ingest(entries...)
}

func charge(region, amount string) journal.Entry {
	return storetest.Charge(region, testkit.Micro(amount))
}

// fee is a charge of the offering in which the partner has a share.
func fee(region, amount string) journal.Entry {
	e := storetest.Moved(journal.KindRecurring, region, testkit.Micro(amount))
	e.Offering, e.Version = "tv", 1
	return e
}

func watermark(until string) journal.Entry {
	return journal.Entry{Kind: journal.KindWatermark, Quantity: at(until).Unix()}
}

// trade posts two months of business.
func (w *booksWorld) trade() {
	w.deposit("a-north", "1000")
	w.deposit("a-south", "500")
	w.ingest("north", "2025-01-10 09:00", fee("north", "30"))
	w.ingest("north", "2025-01-31 23:59", charge("north", "4.995"))
	w.ingest("north", "2025-02-01 00:00", charge("north", "5.005")) // still January in UTC
	w.ingest("south", "2025-01-12 09:00", charge("south", "7.25"), storetest.Overrun("south", testkit.Micro("1.50"), "absorbed"),
		storetest.Moved(journal.KindTaken, "south", testkit.Micro("20")))
	w.ingest("south", "2025-02-12 09:00", fee("south", "10.10"))
}

// issue issues a document with one gross line at each rate. The lines come as amount, per cent.
func (w *booksWorld) issue(kind invoices.Kind, account, date, due string, lines ...string) *invoices.Invoice {
	w.T.Helper()
	v, err := store.Run(w.T.Context(), w.Env.DB, "issue", func(ctx context.Context, tx store.Tx) (*invoices.Invoice, error) {
		v := &invoices.Invoice{Kind: kind, Account: account, Currency: "EUR", Date: invoices.Day(at(date + " 12:00")), Due: invoices.Day(at(due + " 12:00"))}
		for pair := range slices.Chunk(lines, 2) {
			amount := money.Amount(testkit.Micro(pair[0]))
			v.Lines = append(v.Lines, invoices.Line{
				Kind: invoices.LineManual, Description: "Service", Exact: amount, Amount: amount, TaxCode: "STD",
				TaxRate: tariff.Percent(testkit.Micro(pair[1]) / 100),
			})
		}
		return v, w.Server.Office().Invoices.Issue(ctx, tx, []*invoices.Invoice{v})
	})
	if err != nil {
		w.T.Fatal(err)
	}
	return v
}

// report reads a report once the books are current.
func report[T any](w *booksWorld, path string) (out books.Report[T]) {
	w.T.Helper()
	w.Await("the books are current", func() bool {
		out = books.Report[T]{}
		w.Get("/v1/books/"+path, &out)
		return !out.Behind
	})
	return out
}

// expect compares a report's rows and then its totals, each as one line of its values, with the lines of want.
func expect[T any](w *booksWorld, path, want string) {
	w.T.Helper()
	r := report[T](w, path)
	got := db.Column(append(r.Items, r.Totals...), func(row T) string { return strings.Join(strings.Fields(strings.Trim(fmt.Sprint(row), "{}")), " ") })
	var lines []string
	for line := range strings.Lines(strings.TrimSpace(want)) {
		lines = append(lines, strings.Join(strings.Fields(line), " "))
	}
	if !slices.Equal(got, lines) {
		w.T.Errorf("%s:\n%s\nwant:\n%s", path, strings.Join(got, "\n"), strings.Join(lines, "\n"))
	}
}

// tiesToLedger compares the trial balance of all time with the balances that the core keeps.
func (w *booksWorld) tiesToLedger() {
	w.T.Helper()
	type balance struct {
		Unit, Account string
		Amount        int64
	}
	core, err := store.Read(w.T.Context(), w.Env.Reports, "balances", func(ctx context.Context, tx store.Tx) ([]balance, error) {
		return db.Rows[balance](ctx, tx, "balances", `SELECT unit, split_part(account, ':', 1) AS account, sum(amount)::INT8 AS amount
			FROM ledger_balances GROUP BY 1, 2 HAVING sum(amount) <> 0`)
	})
	if err != nil || len(core) == 0 {
		w.T.Fatal(core, err)
	}
	var booked []balance
	for _, r := range report[books.TrialBalanceRow](w, "trial-balance"+always+asPosted).Items {
		if amount := testkit.Micro(r.ClosingDebit) - testkit.Micro(r.ClosingCredit); amount != 0 {
			booked = append(booked, balance{r.Currency, r.Account, amount})
		}
	}
	if len(booked) != len(core) || slices.ContainsFunc(core, func(b balance) bool { return !slices.Contains(booked, b) }) {
		w.T.Errorf("the books have %v, and the core %v", booked, core)
	}
}
