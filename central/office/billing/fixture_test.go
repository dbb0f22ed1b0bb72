package billing_test

import (
	"context"
	"fmt"
	"os"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"meridian/central"
	"meridian/central/api"
	"meridian/central/office/billing"
	"meridian/central/office/db"
	"meridian/central/office/invoices"
	"meridian/central/office/officetest"
	"meridian/central/office/projection"
	"meridian/central/store"
	"meridian/central/store/storetest"
	"meridian/internal/journal"
	"meridian/internal/money"
	"meridian/internal/rating"
)

func TestMain(m *testing.M) {
	if spec := os.Getenv(victimEnv); spec != "" {
		fmt.Fprintln(os.Stderr, victim(spec))
		os.Exit(1)
	}
	officetest.Main(m)
}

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

func must(tb testing.TB, err error) {
	tb.Helper()
	if err != nil {
		tb.Fatal(err)
	}
}

func micro(amount string) int64 {
	a, err := money.Parse(amount)
	if err != nil {
		panic(err)
	}
	return int64(a)
}

const taxedOfferings = `
id: fibre
name: Fibre
currency: EUR
service: internet
recurring: [{name: line, price: 12.00, every: month, anchor: calendar, tax: STD}]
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

// world is a centre with a clock that the test sets, and the ledger of the region north.
type world struct {
	*officetest.Centre
	t      *testing.T
	offset atomic.Int64
	ledger *storetest.Edge
	sent   uint64
}

func newWorld(t *testing.T) *world {
	t.Helper()
	w := &world{t: t, ledger: storetest.NewEdge("north")}
	w.setClock("03-01")
	w.Centre = officetest.Start(t, func(cfg *central.Config) {
		cfg.OfficeClock = func() time.Time { return time.Now().Add(time.Duration(w.offset.Load())) }
	})
	w.Post("/v1/taxes", `{"code":"STD","percent":"20%"}`, nil)
	w.Post("/v1/taxes", `{"code":"QST","percent":"9.975%"}`, nil)
	w.Post("/v1/offerings", taxedOfferings, nil)
	w.ledger.Add(storetest.Epoch())
	return w
}

func (w *world) setClock(text string) { w.offset.Store(int64(time.Until(at(text)))) }

func (w *world) subscriber(login string) officetest.Subscriber {
	return w.Subscriber(login, login, "north", "5000.00")
}

// settle passes entries through the centre's real ingestion, and waits for the projection.
func (w *world) settle(entries ...[]journal.Entry) {
	w.t.Helper()
	for _, list := range entries {
		w.ledger.Add(list...)
	}
	for end := uint64(len(w.ledger.Raw)); w.sent < end; {
		last := min(end, w.sent+1000)
		_, refused, err := w.Env.Core.Regions.Ingest(w.t.Context(), "north", w.ledger.Batch(w.sent+1, last))
		if err != nil || refused != nil {
			w.t.Fatalf("ingest: %v, %v", err, refused)
		}
		w.sent = last
	}
	officetest.Eventually(w.t, "the projections catch up", func() bool {
		return number(w.t, w.Env.DB, `SELECT coalesce(max(seq), 0) FROM projection_cursors WHERE region = 'north'`) == int64(w.sent)
	})
}

// usage is a session of ten minutes on the offering fibre. A byte costs a micro-unit.
func usage(s officetest.Subscriber, from, amount string) []journal.Entry {
	start, n := at(from).Unix(), micro(amount)
	record := journal.Entry{Kind: journal.KindUsage, At: time.Unix(start+600, 0).UnixMicro(), Account: s.Account, Subscription: s.Subscription,
		Session: journal.SessionKey{NAS: "bng-1", ID: s.Subscription + from, Start: start}, Cut: 1}
	charge := record
	record.Usage = &journal.UsageRecord{Number: 1, From: start, To: start + 600, Seconds: 600, OutOctets: uint64(n), CumulativeOut: uint64(n), CumulativeSeconds: 600,
		Service: "internet", TerminateCause: 1, Offering: "fibre", OfferingVersion: 1, Slices: []rating.Slice{{Rule: "fibre@1/data", Quantity: n, Amount: money.Amount(n)}}}
	charge.Kind, charge.Bucket, charge.Unit, charge.Amount = journal.KindCharge, s.Account+"/cash", "EUR", n
	return []journal.Entry{record, charge}
}

// fee is a month's fee in advance of the offering fibre.
func fee(s officetest.Subscriber, from, amount string, changes ...func(*journal.Entry)) []journal.Entry {
	start := at(from)
	e := journal.Entry{Kind: journal.KindRecurring, At: start.Add(time.Second).UnixMicro(), Account: s.Account, Subscription: s.Subscription, Bucket: s.Account + "/cash",
		Unit: "EUR", Amount: micro(amount), Quantity: start.AddDate(0, 1, 0).Unix() - start.Unix(), Ref: fmt.Sprintf("%s/line/%d", s.Subscription, start.Unix()),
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
	}
}

func watermark(text string) []journal.Entry {
	return []journal.Entry{{Kind: journal.KindWatermark, At: at(text).Add(time.Hour).UnixMicro(), Quantity: at(text).Unix()}}
}

// run bills up to a time, or with "" up to now. Each option is a field of the request to set.
func (w *world) run(until string, options ...string) billing.Run {
	w.t.Helper()
	in := map[string]any{}
	if until != "" {
		in["until"] = at(until)
	}
	for _, o := range options {
		in[o] = true
	}
	var run billing.Run
	w.Post("/v1/billing/runs", in, &run)
	return await(w.t, w.Centre, run.ID)
}

func await(t *testing.T, c *officetest.Centre, id string) (run billing.Run) {
	t.Helper()
	officetest.Eventually(t, "the run ends", func() bool {
		run = billing.Run{}
		c.Get("/v1/billing/runs/"+id, &run)
		return run.Finished()
	})
	if run.State != billing.Done || run.Done != run.Accounts {
		t.Fatalf("the run ended as %+v", run)
	}
	return run
}

func (w *world) exceptions(run billing.Run) map[string]billing.RunException {
	var list api.List[billing.RunException]
	w.Get("/v1/billing/runs/"+run.ID+"/exceptions", &list)
	out := map[string]billing.RunException{}
	for _, e := range list.Items {
		out[e.Account] = e
	}
	return out
}

// documents returns an account's documents, oldest first.
func (w *world) documents(account string) []*invoices.Invoice {
	w.t.Helper()
	list, err := store.Read(w.t.Context(), w.Env.DB, "test", func(ctx context.Context, tx store.Tx) (out []*invoices.Invoice, err error) {
		ids, err := db.Values[string](ctx, tx, "test", `SELECT id FROM invoices WHERE account = $1 ORDER BY created_at`, account)
		for i := 0; err == nil && i < len(ids); i++ {
			var v *invoices.Invoice
			v, err = w.Server.Office().Invoices.Load(ctx, tx, ids[i])
			out = append(out, v)
		}
		return out, err
	})
	must(w.t, err)
	return list
}

// wantTotals checks the totals of all of an account's documents.
func (w *world) wantTotals(account, want string) {
	w.t.Helper()
	if got := strings.Join(db.Column(w.documents(account), func(v *invoices.Invoice) string { return v.Total.String() }), " "); got != want {
		w.t.Errorf("totals %q, want %q", got, want)
	}
}

// wantLast checks an account's newest document, line by line.
func (w *world) wantLast(account, want string) *invoices.Invoice {
	w.t.Helper()
	list := w.documents(account)
	if len(list) == 0 {
		w.t.Fatalf("no document, want:%s", want)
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
		w.t.Errorf("got:%s\nwant:%s", got, want)
	}
	return v
}

func number(tb testing.TB, runner store.Runner, sql string, args ...any) int64 {
	tb.Helper()
	n, err := store.Read(tb.Context(), runner, "test", func(ctx context.Context, tx store.Tx) (int64, error) {
		return db.Value[int64](ctx, tx, "test", sql, args...)
	})
	must(tb, err)
	return n
}

func (w *world) exec(sql string, args ...any) {
	w.t.Helper()
	must(w.t, w.Env.DB.Do(w.t.Context(), "test", func(ctx context.Context, tx store.Tx) error {
		_, err := db.Exec(ctx, tx, "test", sql, args...)
		return err
	}))
}

// consistent checks that open and closed charges add up to the ledger's, and that the closed ones are on issued documents.
func (w *world) consistent() {
	w.t.Helper()
	_, err := projection.Verify(w.t.Context(), w.Env.DB)
	must(w.t, err)
	closed := number(w.t, w.Env.DB, `SELECT coalesce(sum(amount), 0)::INT8 FROM daily_charges WHERE invoice <> ''`)
	billed := number(w.t, w.Env.DB, `SELECT coalesce(sum(l.exact), 0)::INT8 FROM invoice_lines AS l JOIN invoices AS i ON i.id = l.invoice
		WHERE i.state <> 'draft' AND l.kind <> 'manual'`)
	if closed != billed || closed == 0 {
		w.t.Errorf("charges of %d are closed, and %d are on invoices", closed, billed)
	}
}
