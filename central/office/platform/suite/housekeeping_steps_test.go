package suite_test

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"meridian/central"
	"meridian/central/base/store"
	"meridian/central/core/ledger/archive"
	"meridian/central/database/storetest"
	"meridian/central/office/kit/jobs"
	"meridian/central/office/platform/projection"
	"meridian/central/office/testkit"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/verify"
)

// in2025 reads a time of 2025 in UTC, such as "03-10 22:00".
func in2025(text string) time.Time {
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

// archiveWorld is a centre in Riyadh's time zone (UTC+3) with an archive, and the ledger of its region north.
type archiveWorld struct {
	*testkit.World
	north *testkit.Ledger
}

func startArchive(t *testing.T, changes ...func(*central.Config)) *archiveWorld {
	c := testkit.Start(t, append(changes, func(cfg *central.Config) {
		cfg.Installation.Zone, cfg.Housekeeping.ArchiveDir = "Asia/Riyadh", t.TempDir()
	})...)
	c.Post("/v1/taxes", `{"code":"STD","percent":"25%"}`, nil)
	c.Post("/v1/offerings", taxed, nil)
	w := &archiveWorld{c, c.Ledger("north")}
	w.north.Edge = storetest.NewEdge("north") // its epoch must begin before the usage
	first := storetest.Epoch()
	first.At = in2025("01-01 00:00").UnixMicro()
	w.north.Add(first)
	return w
}

// usage is a session of an hour that ends at a time, and its charge of one micro-unit for each byte.
func usage(s testkit.Subscriber, end time.Time, bytes int64) []journal.Entry {
	begin := end.Add(-time.Hour).Unix()
	record := journal.Entry{Kind: journal.KindUsage, At: end.UnixMicro(), Account: s.Account, Subscription: s.Subscription, Cut: 1,
		Session: journal.SessionKey{NAS: "bng-1", ID: s.Subscription + end.Format("0102-1504"), Start: begin}}
	charge := record
	charge.Kind, charge.Bucket, charge.Unit, charge.Amount, charge.Ref = journal.KindCharge, s.Account+"/cash", "EUR", bytes, "taxed@1/usage"
	record.Usage = &journal.UsageRecord{Number: 1, From: begin, To: end.Unix(), Seconds: 3600, CumulativeSeconds: 3600,
		OutOctets: uint64(bytes), CumulativeOut: uint64(bytes),
		Service: "internet", FramedIP: "10.0.0.7", TerminateCause: 1, Offering: "taxed", OfferingVersion: 1,
		Slices: []rating.Slice{{Rule: charge.Ref, Quantity: bytes, Amount: money.Amount(bytes)}}}
	return []journal.Entry{record, charge}
}

func overrun(s testkit.Subscriber, end time.Time, amount int64, bearer string) []journal.Entry {
	entries := usage(s, end, amount)
	entries[1].Kind, entries[1].Bucket, entries[1].Detail = journal.KindOverrun, "", bearer
	return entries
}

const trialBalance = "/v1/books/trial-balance?from=2025-03-01&through=2025-03-31"

// ready waits until everything that follows the ledger has reached its end.
func (w *archiveWorld) ready() {
	w.T.Helper()
	testkit.Eventually(w.T, "the ledger may be archived", func() bool {
		_, err := w.Env.DB.AdvanceCheckpoints(w.T.Context())
		testkit.Must(w.T, err)
		w.Get(trialBalance, nil) // it brings the books up to date
		epochs, err := store.Read(w.T.Context(), w.Env.DB, "test", func(ctx context.Context, tx store.Tx) ([]archive.Epoch, error) {
			return w.Env.DB.Archive(tx).Epochs(ctx)
		})
		testkit.Must(w.T, err)
		return len(epochs) > 0 && epochs[0].Ready == uint64(len(w.north.Raw))
	})
}

// job starts a job, waits for it, and returns how much it has done.
func (w *archiveWorld) job(path, body string) int64 {
	w.T.Helper()
	var job jobs.Job
	w.Post(path, body, &job)
	testkit.Eventually(w.T, path+" is done", func() bool {
		if w.Get("/v1/jobs/"+job.ID, &job); job.Error != "" {
			w.T.Fatalf("%s: %s", path, job.Error)
		}
		return job.State == jobs.Done
	})
	return job.Done
}

// query returns the rows of a statement with one text column, one on each line.
func (w *archiveWorld) query(sql string, args ...any) string {
	w.T.Helper()
	return strings.Join(w.Texts(sql, args...), "\n")
}

// entries returns every stored entry, and every journal of one.
func (w *archiveWorld) entries() string {
	return w.query(`SELECT e::TEXT FROM ledger_entries AS e ORDER BY region, epoch, seq`) +
		w.query(`SELECT (source, j.at_us, j.kind, p.n, p.account, p.unit, p.amount)::TEXT FROM journals AS j
			JOIN postings AS p USING (source) ORDER BY source, n`)
}

// checkSums returns what verify's check S1 would report.
func (w *archiveWorld) checkSums() error {
	r, err := w.Env.DB.Reader(w.T.Context())
	testkit.Must(w.T, err)
	defer r.Close(w.T.Context())
	if _, err := r.CheckArchive(w.T.Context()); err != nil {
		return err
	}
	account, err := r.CheckCheckpoints(w.T.Context())
	if account != "" {
		return fmt.Errorf("the checkpoints of %s differ", account)
	}
	return err
}

// findings runs verify's checks of the ledger, the books and the feed, which must pass. It returns how much each saw.
func (w *archiveWorld) findings() (out string) {
	w.T.Helper()
	testkit.Must(w.T, w.checkSums())
	_, err := projection.Verify(w.T.Context(), w.Env.DB)
	testkit.Must(w.T, err)
	r, err := w.Env.DB.Reader(w.T.Context())
	testkit.Must(w.T, err)
	defer r.Close(w.T.Context())
	for _, f := range verify.Check(w.T.Context(), r, nil, nil, verify.Options{}) {
		if f.ID != "V5" && f.ID != "V7" && f.ID != "V9" { // the others need nodes, or prices that the fixture does not keep to
			continue
		}
		if !f.OK {
			w.T.Errorf("%s: %s", f.ID, f.Detail)
		}
		if f.ID != "V9" {
			out += fmt.Sprintln(f.ID, f.Checked)
		}
	}
	return out
}

// asksToRestore wants a GET to be refused with the command that restores a period.
func (w *archiveWorld) asksToRestore(path, from, to string) {
	w.T.Helper()
	got := w.Do(http.MethodGet, path, "", nil)
	if want := fmt.Sprintf("meridian archive restore --from 2025-%s --to 2025-%s", from,
		to); got.Status != http.StatusConflict ||
		!strings.Contains(got.Body, want) {
		w.T.Errorf("%s: %d %s, want %s", path, got.Status, got.Body, want)
	}
}
