package housekeeping_test

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"meridian/central"
	"meridian/central/archive"
	"meridian/central/office/db"
	"meridian/central/office/jobs"
	"meridian/central/office/officetest"
	"meridian/central/office/projection"
	"meridian/central/store"
	"meridian/central/store/storetest"
	"meridian/internal/journal"
	"meridian/internal/money"
	"meridian/internal/rating"
	"meridian/internal/verify"
)

func TestMain(m *testing.M) { officetest.Main(m) }

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// at reads a time of 2025 in UTC, such as "03-10 22:00".
func at(text string) time.Time {
	t, err := time.Parse("2006-01-02 15:04", "2025-"+text)
	if err != nil {
		panic(err)
	}
	return t
}

const taxed = `
id: taxed
name: Taxed
currency: EUR
zone: UTC
service: internet
usage: [{name: usage, unit: bytes, tax: STD, rates: [{price: 1.00 per MB}]}]
profile: {session_limit: 1, interim: 60s}
reservation: {quota: 10MB, ttl: 180s}
overrun: owed
`

// world is a centre in Riyadh's time zone (UTC+3) with an archive, and the ledger of its region north.
type world struct {
	*officetest.Centre
	t    *testing.T
	edge *storetest.Edge
	sent uint64
}

func start(t *testing.T) *world {
	c := officetest.Start(t, func(cfg *central.Config) {
		cfg.Installation.Zone, cfg.Housekeeping.ArchiveDir = "Asia/Riyadh", t.TempDir()
	})
	c.Post("/v1/taxes", `{"code":"STD","percent":"25%"}`, nil)
	c.Post("/v1/offerings", taxed, nil)
	w := &world{Centre: c, t: t, edge: storetest.NewEdge("north")}
	first := storetest.Epoch()
	first.At = at("01-01 00:00").UnixMicro()
	w.edge.Add(first)
	return w
}

// usage is a session of an hour that ends at a time, and its charge of one micro-unit for each byte.
func usage(s officetest.Subscriber, end time.Time, bytes int64) []journal.Entry {
	begin := end.Add(-time.Hour).Unix()
	record := journal.Entry{Kind: journal.KindUsage, At: end.UnixMicro(), Account: s.Account, Subscription: s.Subscription, Cut: 1,
		Session: journal.SessionKey{NAS: "bng-1", ID: s.Subscription + end.Format("0102-1504"), Start: begin}}
	charge := record
	charge.Kind, charge.Bucket, charge.Unit, charge.Amount, charge.Ref = journal.KindCharge, s.Account+"/cash", "EUR", bytes, "taxed@1/usage"
	record.Usage = &journal.UsageRecord{Number: 1, From: begin, To: end.Unix(), Seconds: 3600, CumulativeSeconds: 3600, OutOctets: uint64(bytes), CumulativeOut: uint64(bytes),
		Service: "internet", FramedIP: "10.0.0.7", TerminateCause: 1, Offering: "taxed", OfferingVersion: 1,
		Slices: []rating.Slice{{Rule: charge.Ref, Quantity: bytes, Amount: money.Amount(bytes)}}}
	return []journal.Entry{record, charge}
}

func overrun(s officetest.Subscriber, end time.Time, amount int64, bearer string) []journal.Entry {
	entries := usage(s, end, amount)
	entries[1].Kind, entries[1].Bucket, entries[1].Detail = journal.KindOverrun, "", bearer
	return entries
}

func watermark(t time.Time) journal.Entry {
	return journal.Entry{Kind: journal.KindWatermark, At: t.UnixMicro(), Quantity: t.Unix()}
}

func (w *world) settle(entries ...journal.Entry) {
	w.t.Helper()
	w.edge.Add(entries...)
	for end := uint64(len(w.edge.Raw)); w.sent < end; w.sent = min(end, w.sent+1000) {
		if _, refused, err := w.Env.Core.Regions.Ingest(w.t.Context(), "north", w.edge.Batch(w.sent+1, min(end, w.sent+1000))); err != nil || refused != nil {
			w.t.Fatalf("ingest: %v, %v", err, refused)
		}
	}
}

const trialBalance = "/v1/books/trial-balance?from=2025-03-01&through=2025-03-31"

// ready waits until everything that follows the ledger has reached its end.
func (w *world) ready() {
	w.t.Helper()
	officetest.Eventually(w.t, "the ledger may be archived", func() bool {
		_, err := w.Env.DB.AdvanceCheckpoints(w.t.Context())
		must(w.t, err)
		w.Get(trialBalance, nil) // it brings the books up to date
		epochs, err := store.Read(w.t.Context(), w.Env.DB, "test", func(ctx context.Context, tx store.Tx) ([]archive.Epoch, error) {
			return w.Env.DB.Archive(tx).Epochs(ctx)
		})
		must(w.t, err)
		return len(epochs) > 0 && epochs[0].Ready == w.sent
	})
}

// job starts a job, waits for it, and returns how much it has done.
func (w *world) job(path, body string) int64 {
	w.t.Helper()
	var job jobs.Job
	w.Post(path, body, &job)
	officetest.Eventually(w.t, path+" is done", func() bool {
		if w.Get("/v1/jobs/"+job.ID, &job); job.Error != "" {
			w.t.Fatalf("%s: %s", path, job.Error)
		}
		return job.State == jobs.Done
	})
	return job.Done
}

func (w *world) exec(sql string, args ...any) {
	w.t.Helper()
	must(w.t, w.Env.DB.Do(w.t.Context(), "test", func(ctx context.Context, tx store.Tx) error {
		_, err := db.Exec(ctx, tx, "test", sql, args...)
		return err
	}))
}

// query returns the rows of a statement with one text column, one on each line.
func (w *world) query(sql string, args ...any) string {
	w.t.Helper()
	rows, err := store.Read(w.t.Context(), w.Env.DB, "test", func(ctx context.Context, tx store.Tx) ([]string, error) {
		return db.Values[string](ctx, tx, "test", sql, args...)
	})
	must(w.t, err)
	return strings.Join(rows, "\n")
}

// ledger returns every stored entry, and every journal of one.
func (w *world) ledger() string {
	return w.query(`SELECT e::TEXT FROM ledger_entries AS e ORDER BY region, epoch, seq`) +
		w.query(`SELECT (source, j.at_us, j.kind, p.n, p.account, p.unit, p.amount)::TEXT FROM journals AS j JOIN postings AS p USING (source) ORDER BY source, n`)
}

// checkSums returns what verify's check S1 would report.
func (w *world) checkSums() error {
	r, err := w.Env.DB.Reader(w.t.Context())
	must(w.t, err)
	defer r.Close(w.t.Context())
	if _, err := r.CheckArchive(w.t.Context()); err != nil {
		return err
	}
	account, err := r.CheckCheckpoints(w.t.Context())
	if account != "" {
		return fmt.Errorf("the checkpoints of %s differ", account)
	}
	return err
}

// findings runs verify's checks of the ledger, the books and the feed, which must pass. It returns how much each saw.
func (w *world) findings() (out string) {
	w.t.Helper()
	must(w.t, w.checkSums())
	_, err := projection.Verify(w.t.Context(), w.Env.DB)
	must(w.t, err)
	r, err := w.Env.DB.Reader(w.t.Context())
	must(w.t, err)
	defer r.Close(w.t.Context())
	for _, f := range verify.Check(w.t.Context(), r, nil, nil, verify.Options{}) {
		if f.ID != "V5" && f.ID != "V7" && f.ID != "V9" { // the others need nodes, or prices that the fixture does not keep to
			continue
		}
		if !f.OK {
			w.t.Errorf("%s: %s", f.ID, f.Detail)
		}
		if f.ID != "V9" {
			out += fmt.Sprintln(f.ID, f.Checked)
		}
	}
	return out
}

// asksToRestore wants a GET to be refused with the command that restores a period.
func (w *world) asksToRestore(path, from, to string) {
	w.t.Helper()
	got := w.Do(http.MethodGet, path, "", nil)
	if want := fmt.Sprintf("meridian archive restore --from 2025-%s --to 2025-%s", from, to); got.Status != http.StatusConflict || !strings.Contains(got.Body, want) {
		w.t.Errorf("%s: %d %s, want %s", path, got.Status, got.Body, want)
	}
}
