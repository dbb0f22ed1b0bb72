package suite_test

import (
	"context"
	"errors"
	"fmt"
	"math"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"meridian/central"
	"meridian/central/api"
	"meridian/central/base/store"
	"meridian/central/core/ledger"
	"meridian/central/core/ledger/archive"
	"meridian/central/core/statements/statement"
	"meridian/central/office/platform/housekeeping"
	"meridian/central/office/testkit"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
)

// history settles usage every six hours from 27 February to 4 March, with a fee and two overruns on the first day.
// Entry 3 is Anna's first charge, and entry 10 is her fee.
func (w *archiveWorld) history() (anna, omar testkit.Subscriber) {
	anna, omar = w.Subscriber("Anna", "anna", "north", "100.00"), w.Subscriber("Omar", "omar", "north", "100.00")
	for i, end := int64(0), in2025("02-27 04:00"); end.Before(in2025("03-05 00:00")); i, end = i+1, end.Add(6*time.Hour) {
		w.north.Add(slices.Concat(usage(anna, end, 100_000+i), usage(omar, end.Add(time.Minute), 7*i+1))...)
		if i == 0 {
			w.north.Add(slices.Concat(overrun(anna, end.Add(2*time.Minute), 40_000, "owed"), overrun(anna, end.Add(3*time.Minute), 5000, "absorbed"))...)
			w.north.Add(journal.Entry{Kind: journal.KindRecurring, At: end.Add(time.Hour).UnixMicro(), Account: anna.Account, Subscription: anna.Subscription,
				Bucket: anna.Account + "/cash", Unit: "EUR", Amount: 20 * money.Micro, Quantity: 86400,
				Ref: fmt.Sprintf("%s/monthly fee/%d", anna.Subscription, end.Unix()), Offering: "home", Version: 1})
		}
	}
	w.north.Ingest(testkit.Watermark(in2025("03-06 00:00")))
	w.ready()
	return anna, omar
}

// totals returns what the statements of several periods add up to. Midnight in Riyadh is 21:00 UTC.
func (w *archiveWorld) totals(account string) (out string) {
	w.T.Helper()
	bounds := []int64{
		0, in2025("02-27 21:00").UnixMicro(), in2025("02-28 21:00").UnixMicro(), in2025("03-02 21:00").UnixMicro(),
		in2025("03-04 12:00").UnixMicro(), 1 << 62, math.MaxInt64,
	}
	for i, from := range bounds {
		for _, to := range bounds[i+1:] {
			s, err := w.Env.Core.Statement.Of(w.T.Context(), account, from, to)
			testkit.Must(w.T, err)
			var bytes uint64
			for _, l := range s.Lines {
				bytes += l.OutOctets
			}
			out += fmt.Sprintln(from, to, s.Opening, s.Credits, s.Charges, s.Closing, s.DebtOpening, s.DebtClosing, s.Absorbed, s.Taxes, bytes)
		}
	}
	buckets, err := store.Read(w.T.Context(), w.Env.DB, "test", func(ctx context.Context, tx store.Tx) ([]journal.Total, error) {
		return w.Env.DB.Ledger(tx).BucketsBefore(ctx, account, bounds[3])
	})
	testkit.Must(w.T, err)
	var books struct{ Items []map[string]any }
	if w.Get(trialBalance, &books); len(books.Items) == 0 {
		w.T.Error("the trial balance is empty")
	}
	return out + fmt.Sprint(buckets, books) + w.query(`SELECT (split_part(account, ':', 1), at_us - at_us % 900000000, sum(amount))::TEXT
		FROM (SELECT account, at_us, amount FROM journals JOIN postings USING (source)
			UNION ALL SELECT side, at_us, sign * amount
			FROM ledger_entries, (VALUES ('`+journal.CustomerPrepaid+`', 1), ('`+journal.RevenueUsage+`', -1)) AS derived (side, sign)
			WHERE kind = 3 AND NOT suspense AND `+fmt.Sprint(w.Config.Database.DeriveUsageJournals)+`) AS p
		GROUP BY split_part(account, ':', 1), at_us - at_us % 900000000 ORDER BY 1`)
}

func (w *archiveWorld) days() string {
	var list api.List[housekeeping.ArchivedDay]
	w.Get("/v1/archive", &list)
	var out []string
	for _, d := range list.Items {
		out = append(out, fmt.Sprint(d.Day[5:], " ", d.State, " ", d.Entries))
	}
	return strings.Join(out, ", ")
}

const untilMarch4 = `{"before":"2025-03-04T00:00:00+03:00"}`

//meridian:deep
//meridian:norace
func TestArchiveAndRestore(t *testing.T) { archiveAndRestore(t, startArchive(t)) }

// An installation that was upgraded stores the journals of usage charges.
//
//meridian:deep
//meridian:norace
func TestArchiveAndRestoreStoredJournals(t *testing.T) {
	archiveAndRestore(t, startArchive(t, func(cfg *central.Config) { cfg.Database.DeriveUsageJournals = false }))
}

func archiveAndRestore(t *testing.T, w *archiveWorld) {
	anna, _ := w.history()
	rows, totals, findings := w.entries(), w.totals(anna.Account), w.findings()
	feeExplained := w.Do(http.MethodGet, "/v1/entries/entry%2Fnorth%2F1%2F10/why", "", nil)
	w.Post("/v1/offerings", strings.Replace(taxed, "1.00 per MB", "0.50 per MB", 1), nil)
	rerate := func(from string) testkit.Response {
		return w.Do(http.MethodPost, "/v1/rerate", "", `{"offering":"taxed","version":1,"corrected":2,"from":"`+from+
			`","to":"2025-04-01T00:00:00Z","undercharge":"waive"}`)
	}
	rerated := rerate("2025-03-04T00:00:00Z")
	same := func(when string) {
		t.Helper()
		if got := w.totals(anna.Account); got != totals {
			t.Errorf("%s, the totals are\n%s\nwant\n%s", when, got, totals)
		}
		if got := w.findings(); got != findings {
			t.Errorf("%s, verify checks\n%swant\n%s", when, got, findings)
		}
	}

	if moved := w.job("/v1/archive/run", untilMarch4); moved != 78 {
		t.Errorf("%d entries were moved", moved)
	}
	if got, want := w.days(), "01-01 archived 0, 02-27 archived 14, 02-28 archived 16, 03-01 archived 16, 03-02 archived 16, 03-03 archived 16"; got != want {
		t.Errorf("the archive has %s, want %s", got, want)
	}
	if got := w.query(`SELECT kind::TEXT FROM ledger_entries WHERE at_us < $1 ORDER BY seq`, in2025("03-03 21:00").UnixMicro()); got != "1\n10\n10\n4" {
		t.Errorf("the kinds that stay are %q", got)
	}
	same("after archiving")
	day, err := w.Env.Core.Statement.Of(t.Context(), anna.Account, in2025("03-01 21:00").UnixMicro(), in2025("03-02 21:00").UnixMicro())
	testkit.Must(t, err)
	if l := day.Lines; len(l) != 2 || l[1].Kind != statement.LineCharge || l[1].Amount != -400_050 ||
		l[1].ArchivedEntries() != 4 || len(day.Taxes) != 1 || day.Taxes[0].Tax != 80_010 {
		t.Errorf("the statement of an archived day: %+v", day)
	}

	account := "/v1/accounts/" + anna.Account
	w.asksToRestore(account+"/statement?from=2025-03-02T12:00:00Z", "03-02", "03-03")
	w.asksToRestore(account+"/statement?to=2025-03-02T12:00:00Z", "03-02", "03-03")
	w.asksToRestore(account+"/activity?itemized=true", "02-27", "03-04")
	w.asksToRestore("/v1/entries/entry%2Fnorth%2F1%2F3/why", "02-27", "02-28")
	w.asksToRestore("/v1/entries/entry%2Fnorth%2F1%2F7/why", "02-27", "02-28") // an overrun, whose record is archived
	w.asksToRestore("/v1/entries/archive%2F2025-03-02/why", "03-02", "03-03")
	w.asksToRestore("/v1/usage?region=north&from=2025-03-02T00:00:00Z", "03-02", "03-04")
	w.Get(account+"/activity", nil)
	w.Get("/v1/usage?region=north&from=2025-03-03T21:00:00Z", nil)
	if got := w.Do(http.MethodGet, "/v1/entries/entry%2Fnorth%2F1%2F10/why", "", nil); got.Status != http.StatusOK || got.Body != feeExplained.Body {
		t.Errorf("the fee is explained as %s, and was %s", got.Body, feeExplained.Body)
	}
	if got := rerate("2025-03-02T00:00:00Z"); got.Status != http.StatusConflict ||
		!strings.Contains(got.Body, "meridian archive restore --from 2025-03-02 --to 2025-03-04") {
		t.Errorf("re-rating archived days: %+v", got)
	}
	if got := rerate("2025-03-04T00:00:00Z"); got.Status != http.StatusCreated || got != rerated {
		t.Errorf("re-rating the days after the archive: %+v, and was %+v", got, rerated)
	}
	if _, _, err := w.Env.Core.Regions.Ingest(t.Context(), "north", w.north.Batch(2, 3)); !errors.Is(err, ledger.ErrArchived) {
		t.Errorf("an archived batch that comes again: %v", err)
	}
	if ack, refused, err := w.Env.Core.Regions.Ingest(t.Context(), "north", w.north.All()); err != nil ||
		refused != nil || ack.Seq != uint64(len(w.north.Raw)) {
		t.Errorf("the whole ledger, sent again: %+v, %v, %v", ack, refused, err)
	}

	w.job("/v1/projections/rebuild", "{}")
	w.ready()
	same("after a rebuild from the files")

	if moved := w.job("/v1/archive/restore", `{"from":"2025-03-02","to":"2025-03-03"}`); moved != 16 || w.job("/v1/archive/run", untilMarch4) != 0 {
		t.Errorf("%d entries were restored, and the archive then has %s", moved, w.days())
	}
	w.Get(account+"/statement?from=2025-03-02T12:00:00Z", nil)
	same("with one day restored")
	w.job("/v1/archive/restore", `{"from":"2025-01-01","to":"2026-01-01","keep_days":0}`)
	if got := w.entries(); got != rows || w.query(`SELECT account FROM archived_usage`) != "" {
		t.Errorf("the restored ledger is\n%s\nwant\n%s", got, rows)
	}

	cfg := w.Config
	cfg.Housekeeping.ArchiveAfter = 24 * time.Hour
	testkit.Serve(t, cfg)
	testkit.Eventually(t, "another server's schedule archives everything", func() bool {
		days := w.days()
		return strings.Contains(days, "03-05 archived") && !strings.Contains(days, "restored")
	})
	w.asksToRestore(account+"/statement?from=2025-03-04T12:00:00Z", "03-04", "03-05")
	if got := w.findings(); got != findings {
		t.Errorf("verify checks\n%swant\n%s", got, findings)
	}

	w.Refused(http.StatusNotFound, http.MethodPost, "/v1/archive/restore", `{"from":"2024-01-01","to":"2024-02-01"}`)
	w.Refused(http.StatusBadRequest, http.MethodPost, "/v1/archive/restore", `{"from":"2025-03-02","to":"2025-03-02"}`)
	w.Refused(http.StatusBadRequest, http.MethodPost, "/v1/archive/run", `{"before":"9000-01-01T00:00:00Z"}`)
	w.Refused(http.StatusBadRequest, http.MethodPost, "/v1/archive/run", `{}`)
}

func (w *archiveWorld) service(dir string) *archive.Service {
	return &archive.Service{Runner: w.Env.DB, Stores: w.Env.DB.Archive, Key: w.Env.DataKey, Dir: dir, Zone: time.FixedZone("", 3*3600), Now: time.Now}
}

func (w *archiveWorld) commit(ctx context.Context, step archive.Step) error {
	_, err := store.Run(ctx, w.Env.DB, "test", step)
	return err
}

//meridian:deep
func TestInterruptedAndConcurrentRunsAndDamage(t *testing.T) {
	w := startArchive(t)
	anna, _ := w.history()
	rows, totals, dir := w.entries(), w.totals(anna.Account), w.Config.Housekeeping.ArchiveDir
	// The first runs end inside a day, so the next one adds to that day's sums.
	killed, steps := errors.New("killed"), 0
	err := w.service(dir).Archive(t.Context(), in2025("02-27 12:00"), func(ctx context.Context, step archive.Step) error {
		return w.commit(ctx, func(ctx context.Context, tx store.Tx) (int64, error) {
			n, err := step(ctx, tx)
			if steps++; err == nil && n > 0 {
				err = killed
			}
			return n, err
		})
	})
	if !errors.Is(err, killed) || w.entries() != rows {
		t.Fatalf("a run that dies before its commit: %v after %d steps", err, steps)
	}
	testkit.Must(t, w.service(dir).Archive(t.Context(), in2025("02-27 08:00"), w.commit))
	if err := w.service(t.TempDir()).Archive(t.Context(), in2025("03-03 21:00"), w.commit); err == nil || !strings.Contains(err.Error(), "all servers share") {
		t.Errorf("a server with another directory: %v", err)
	}
	var wg sync.WaitGroup
	for _, before := range []string{"03-02 12:00", "03-03 21:00", "03-03 21:00"} {
		wg.Go(func() {
			if err := w.service(dir).Archive(t.Context(), in2025(before), w.commit); err != nil {
				t.Error(err)
			}
		})
	}
	wg.Wait()
	if got := w.totals(anna.Account); got != totals || !strings.HasSuffix(w.days(), "03-03 archived 16") {
		t.Errorf("with %s, the totals are\n%s\nwant\n%s", w.days(), got, totals)
	}
	w.findings()

	file := func(day string) (string, []byte) {
		names, _ := filepath.Glob(filepath.Join(dir, "north", "*", "2025-"+day+"_*"))
		data, err := os.ReadFile(names[0])
		testkit.Must(t, err)
		return names[0], data
	}
	name, good := file("02-28")
	_, other := file("03-01")
	flipped := slices.Clone(good)
	flipped[len(flipped)/2] ^= 1
	for what, data := range map[string][]byte{"changed": flipped, "cut short": good[:len(good)-1], "swapped": other, "missing": nil} {
		if testkit.Must(t, os.Remove(name)); data != nil {
			testkit.Must(t, os.WriteFile(name, data, 0o600))
		}
		if err := w.checkSums(); !errors.Is(err, archive.ErrDamaged) || !strings.Contains(err.Error(), name) {
			t.Errorf("a file that is %s: %v", what, err)
		}
		if err := w.service(dir).Restore(t.Context(), archive.Filter{From: in2025("02-28 00:00")}, time.Now(), w.commit); !errors.Is(err, archive.ErrDamaged) {
			t.Errorf("restoring a file that is %s: %v", what, err)
		}
		testkit.Must(t, os.WriteFile(name, good, 0o600))
	}
	for _, damage := range [][2]string{ // in the reverse of the order of the checks, so each is found by itself
		{`UPDATE account_checkpoints SET totals[4] = totals[4] + 1`, "checkpoints"},
		{`DELETE FROM archived_usage WHERE day = '2025-03-02'`, "daily sums"},
		{`UPDATE postings SET amount = 2 * amount WHERE source LIKE 'archive/%' AND abs(amount) > 100015`, "differs from the sum"},
		{`DELETE FROM archive_files WHERE day = '2025-01-01'`, "does not follow"},
	} {
		w.Exec(damage[0])
		if err := w.checkSums(); err == nil || !strings.Contains(err.Error(), damage[1]) {
			t.Errorf("after %s: %v", damage[0], err)
		}
	}
}

func TestWhatANewEpochNeedsStays(t *testing.T) {
	w := startArchive(t)
	anna := w.Subscriber("Anna", "anna", "north", "100.00")
	for _, end := range []string{"03-01 10:00", "03-02 10:00"} {
		entries := usage(anna, in2025(end), 1000)
		u := entries[0].Usage
		u.Slices, u.Parts = nil, []journal.UsagePart{{Component: "usage", Period: in2025("03-01 00:00").Unix(), Slices: []journal.PaidSlice{{Amount: 1000}}}}
		w.north.Add(entries...)
	}
	w.north.Ingest(testkit.Watermark(in2025("03-03 00:00")))
	w.ready()
	if moved := w.job("/v1/archive/run", untilMarch4); moved != 2 {
		t.Errorf("%d entries were moved", moved)
	}
	testkit.Must(t, w.Env.DB.View(t.Context(), "test", func(ctx context.Context, tx store.Tx) error {
		counted, err := w.Env.DB.Ledger(tx).CountedOf(ctx, []string{anna.Subscription})
		if len(counted) != 2 {
			t.Errorf("%d entries of the newest counted record are left", len(counted))
		}
		session := usage(anna, in2025("03-01 10:00"), 0)[0].Session.String()
		if _, err := w.Env.DB.Regions(tx).SessionCharges(ctx, "south", 1, anna.Account, []string{session}); !errors.Is(err, ledger.ErrArchived) {
			t.Errorf("the charges of an archived session: %v", err)
		}
		return err
	}))
	s, err := w.Env.Core.Statement.Of(t.Context(), anna.Account, 0, 0)
	if err != nil || len(s.Taxes) != 1 || s.Taxes[0].Charged != 2000 {
		t.Errorf("the tax of components: %+v, %v", s, err)
	}
}
