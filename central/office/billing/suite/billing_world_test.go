package suite_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"meridian/central"
	"meridian/central/api"
	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/billing/runs"
	"meridian/central/office/platform/projection"
	"meridian/central/office/testkit"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/rating"
)

// year is in the future, because the core opens accounts in real time.
var year = time.Now().Year() + 2

// at reads a time of that year in UTC, written as "03-10 22:00" or "03-10".
func at(text string) time.Time {
	t, err := time.Parse("2006-01-02 15:04", fmt.Sprintf("%d-%s 00:00", year, text)[:16])
	if err != nil {
		panic(err)
	}
	return t
}

const taxedOfferings = `
id: fibre
name: Fibre
currency: EUR
service: internet
recurring: [{name: line, price: 12.00, every: month, anchor: calendar, cancel: unused, tax: STD}]
usage: [{name: data, unit: bytes, tax: STD, rates: [{price: 1.00 per GB}]}]
profile: {session_limit: 1, interim: 60s, up: 10Mbit, down: 50Mbit}
reservation: {quota: 10MB, ttl: 180s}
overrun: owed
---
id: business
name: Business
currency: EUR
service: internet
recurring: [{name: line, price: 8180.00, every: month, anchor: calendar, tax: QST}]
profile: {session_limit: 1, interim: 60s, up: 10Mbit, down: 50Mbit}
overrun: owed
`

// billingWorld has the taxed offerings, and a clock that starts on 1 March.
type billingWorld struct{ *testkit.World }

func startBilling(t *testing.T, changes ...func(*central.Config)) *billingWorld {
	t.Helper()
	w := &billingWorld{testkit.StartAt(t, at("03-01"), changes...)}
	w.Post("/v1/taxes", `{"code":"STD","percent":"20%"}`, nil)
	w.Post("/v1/taxes", `{"code":"QST","percent":"9.975%"}`, nil)
	w.Post("/v1/offerings", taxedOfferings, nil)
	return w
}

func (w *billingWorld) setClock(text string) { w.SetClock(at(text)) }

func (w *billingWorld) subscriber(login string) testkit.Subscriber {
	return w.Subscriber(login, login, "north", "5000.00")
}

// settle ingests entries of the region north, and waits for the projection.
func (w *billingWorld) settle(entries ...[]journal.Entry) {
	w.T.Helper()
	w.Settle("north", slices.Concat(entries...)...)
}

// usage is a session of ten minutes on the offering fibre. A byte costs a micro-unit.
func usage(s testkit.Subscriber, from, amount string) []journal.Entry {
	start, n := at(from).Unix(), testkit.Micro(amount)
	record := journal.Entry{Kind: journal.KindUsage, At: time.Unix(start+600, 0).UnixMicro(), Account: s.Account, Subscription: s.Subscription,
		Session: journal.SessionKey{NAS: "bng-1", ID: s.Subscription + from, Start: start}, Cut: 1}
	charge := record
	record.Usage = &journal.UsageRecord{Number: 1, From: start, To: start + 600, Seconds: 600, OutOctets: uint64(n),
		CumulativeOut: uint64(n), CumulativeSeconds: 600,
		Service: "internet", TerminateCause: 1, Offering: "fibre", OfferingVersion: 1,
		Slices: []rating.Slice{{Rule: "fibre@1/data", Quantity: n, Amount: money.Amount(n)}}}
	charge.Kind, charge.Bucket, charge.Unit, charge.Amount = journal.KindCharge, s.Account+"/cash", "EUR", n
	return []journal.Entry{record, charge}
}

// fee is a month's fee in advance of the offering fibre.
func fee(s testkit.Subscriber, from, amount string, changes ...func(*journal.Entry)) []journal.Entry {
	start := at(from)
	e := journal.Entry{Kind: journal.KindRecurring, At: start.Add(time.Second).UnixMicro(), Account: s.Account,
		Subscription: s.Subscription, Bucket: s.Account + "/cash",
		Unit: "EUR", Amount: testkit.Micro(amount), Quantity: start.AddDate(0, 1, 0).Unix() - start.Unix(),
		Ref:      fmt.Sprintf("%s/line/%d", s.Subscription, start.Unix()),
		Offering: "fibre", Version: 1}
	for _, change := range changes {
		change(&e)
	}
	return []journal.Entry{e}
}

func kind(k journal.Kind) func(*journal.Entry) {
	return func(e *journal.Entry) {
		if e.Kind = k; k == journal.KindOwed {
			e.Bucket = ""
		}
		if k == journal.KindCredit { // only a refund of paused days has a length
			e.Quantity = 0
		}
	}
}

func watermark(text string) []journal.Entry {
	return []journal.Entry{{Kind: journal.KindWatermark, At: at(text).Add(time.Hour).UnixMicro(), Quantity: at(text).Unix()}}
}

// run bills up to a time, or with "" up to now. Each option is a field of the request to set.
func (w *billingWorld) run(until string, options ...string) runs.Run {
	w.T.Helper()
	in := map[string]any{"until": "now"}
	if until != "" {
		in["until"] = at(until)
	}
	for _, o := range options {
		in[o] = true
	}
	var run runs.Run
	w.Post("/v1/billing/runs", in, &run)
	return await(w.T, w.Centre, run.ID)
}

func await(t testing.TB, c *testkit.Centre, id string) (run runs.Run) {
	t.Helper()
	testkit.Eventually(t, "the run ends", func() bool {
		run = runs.Run{}
		c.Get("/v1/billing/runs/"+id, &run)
		return run.Finished()
	})
	if run.State != runs.Done || run.Done != run.Accounts {
		t.Fatalf("the run ended as %+v", run)
	}
	return run
}

func (w *billingWorld) exceptions(run runs.Run) map[string]runs.RunException {
	var list api.List[runs.RunException]
	w.Get("/v1/billing/runs/"+run.ID+"/exceptions", &list)
	out := map[string]runs.RunException{}
	for _, e := range list.Items {
		out[e.Account] = e
	}
	return out
}

// documents returns an account's documents, oldest first.
func (w *billingWorld) documents(account string) []*invoices.Invoice {
	w.T.Helper()
	list, err := store.Read(w.T.Context(), w.Env.DB, "test", func(ctx context.Context, tx store.Tx) (out []*invoices.Invoice, err error) {
		ids, err := db.Values[string](ctx, tx, "test", `SELECT id FROM invoices WHERE account = $1 ORDER BY created_at`, account)
		for i := 0; err == nil && i < len(ids); i++ {
			var v *invoices.Invoice
			v, err = w.Server.Office().Invoices.Load(ctx, tx, ids[i])
			out = append(out, v)
		}
		return out, err
	})
	testkit.Must(w.T, err)
	return list
}

// wantTotals checks the totals of all of an account's documents.
func (w *billingWorld) wantTotals(account, want string) {
	w.T.Helper()
	if got := strings.Join(db.Column(w.documents(account), func(v *invoices.Invoice) string { return v.Total.String() }), " "); got != want {
		w.T.Errorf("totals %q, want %q", got, want)
	}
}

// wantLast checks an account's newest document, line by line.
func (w *billingWorld) wantLast(account, want string) *invoices.Invoice {
	w.T.Helper()
	list := w.documents(account)
	if len(list) == 0 {
		w.T.Fatalf("no document, want:%s", want)
	}
	v, got := list[len(list)-1], ""
	for _, l := range v.Lines {
		text := l.Kind
		if l.Kind != invoices.LineRounding {
			text = fmt.Sprintf("%s %s..%s %d %s", l.Description, l.From.Format("01-02"), l.To.Format("01-02"), l.Quantity, l.Unit)
		}
		if l.Discount != 0 {
			text += " less " + l.Discount.String()
		}
		got += "\n" + strings.Join(strings.Fields(fmt.Sprintf("%s %s%% %s", text, invoices.RateText(l.TaxRate), l.Amount)), " ")
	}
	if got += fmt.Sprintf("\n%s %s, tax %s", v.Kind, v.Total, v.Tax); got != want {
		w.T.Errorf("got:%s\nwant:%s", got, want)
	}
	return v
}

// consistent checks that open and closed charges add up to the ledger's, and that the closed ones are on issued documents.
func (w *billingWorld) consistent() {
	w.T.Helper()
	_, err := projection.Verify(w.T.Context(), w.Env.DB)
	testkit.Must(w.T, err)
	closed := w.Number(`SELECT coalesce(sum(amount), 0)::INT8 FROM daily_charges WHERE invoice <> ''`)
	billed := w.Number(`SELECT coalesce(sum(l.exact), 0)::INT8 FROM invoice_lines AS l JOIN invoices AS i ON i.id = l.invoice
		WHERE i.state <> 'draft' AND l.kind <> 'manual'`)
	if closed != billed || closed == 0 {
		w.T.Errorf("charges of %d are closed, and %d are on invoices", closed, billed)
	}
}
