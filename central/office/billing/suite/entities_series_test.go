package suite_test

import (
	"context"
	"errors"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"meridian/central"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/database/testdb"
	"meridian/central/office/billing/entities"
	"meridian/central/office/kit/feature"
	"meridian/central/office/testkit"
	"meridian/replication/link"
)

const seriesPath = "/v1/number-series"

var newYear = time.Date(2027, time.January, 1, 0, 0, 0, 0, time.UTC)

func take(t *testing.T, c *testkit.Centre, entity, kind string, n int) ([]entities.Number, error) {
	return store.Run(t.Context(), c.Env.DB, "take", func(ctx context.Context, tx store.Tx) ([]entities.Number, error) {
		return entities.TakeNumbers(ctx, tx, entity, kind, newYear, n)
	})
}

func TestAnInstallationStartsWithADefaultEntity(t *testing.T) {
	t.Parallel()
	c := testkit.Start(t)
	got, err := take(t, c.Centre, entities.DefaultID, entities.Invoice, 2)
	if err != nil || got[0].Text != "INV-2027-000001" || got[1] != (entities.Number{Series: "invoice", Seq: 2, Text: "INV-2027-000002"}) {
		t.Fatal(got, err)
	}
}

func TestNumbersAreGaplessAndNeverRepeat(t *testing.T) {
	t.Parallel()
	c := testkit.Start(t)
	c.Post("/v1/entities", `{"id":"west","name":"West"}`, nil)
	set := func(kind, prefix string, first int) map[string]any {
		return map[string]any{"entity": "west", "kind": kind, "prefix": prefix, "first": first}
	}
	c.Post(seriesPath, set("invoice", "INV-{year}-", 101), nil)

	undone := errors.New("undone")
	var wg sync.WaitGroup
	taken := make([][]entities.Number, 6)
	for i := range taken {
		wg.Go(func() {
			err := c.Env.DB.Do(t.Context(), "take", func(ctx context.Context, tx store.Tx) (err error) {
				if taken[i], err = entities.TakeNumbers(ctx, tx, "west", entities.Invoice, newYear, 2); err == nil && i%2 == 1 {
					taken[i], err = nil, undone
				}
				return err
			})
			if err != nil && !errors.Is(err, undone) {
				t.Error(err)
			}
		})
	}
	wg.Wait()
	got := slices.Sorted(slices.Values(db.Column(slices.Concat(taken...), func(n entities.Number) string { return n.Text })))
	if want := "INV-2027-000101 INV-2027-000102 INV-2027-000103 INV-2027-000104 INV-2027-000105 INV-2027-000106"; strings.Join(got, " ") != want {
		t.Errorf("got %v", got)
	}

	for _, refused := range []map[string]any{
		set("invoice", "INV-{year}-", 1), set("invoice", "inv-2027-0", 1), set("credit_note", "INV-2031-", 1),
		set("invoice", "WEST-CN-{year}-", 1),
	} {
		c.Refused(http.StatusConflict, http.MethodPost, seriesPath, refused)
	}
	for _, refused := range []map[string]any{set("invoice", "<b>", 1), set("invoice", "{month}", 1), set("invoice", "A", -1), set("receipt", "A", 1)} {
		c.Refused(http.StatusBadRequest, http.MethodPost, seriesPath, refused)
	}
	if page := c.SubmitPage(c.User("farid", access.Finance), "/console/entities/west/series/invoice", "prefix", "СЧ/",
		"digits", "3", "first", "7"); page.Status != http.StatusSeeOther {
		t.Fatal(page.Text())
	}
	c.Refused(http.StatusConflict, http.MethodPost, seriesPath, set("debit_note", "INV-{year}-", 1)) // the replaced series still counts
	if n, err := take(t, c.Centre, "west", entities.Invoice, 1); err != nil || n[0].Text != "СЧ/007" || n[0].Series == "invoice" {
		t.Error(n, err)
	}
}

// On CockroachDB, the release c652989c stored a mark without the server.
func TestAnUpgradeIsNoRestore(t *testing.T) {
	t.Parallel()
	c := testkit.Start(t)
	c.Tx(func(ctx context.Context, tx store.Tx) error {
		_, err := db.Exec(ctx, tx, "shorten the marks", `UPDATE number_series SET history = split_part(history, ' ', 1) || ' ' || split_part(history, ' ', 2)`)
		return err
	})
	if _, err := take(t, c.Centre, "default", entities.Invoice, 1); !errors.Is(err, entities.ErrUnconfirmed) {
		t.Fatalf("with the old mark: %v", err)
	}
	if _, err := take(t, testkit.Serve(t, c.Config), "default", entities.Invoice, 1); err != nil {
		t.Errorf("after a start: %v", err)
	}
}

func TestARestoreStopsTheSeries(t *testing.T) {
	t.Parallel()
	c := testkit.Start(t)
	alarm := c.Env.Alarms()[slices.IndexFunc(c.Env.Alarms(), func(w feature.Watch) bool { return w.Name == "series_unconfirmed" })]
	confirm := func(last int) map[string]any {
		return map[string]any{"entity": "default", "kind": "invoice", "last": last}
	}
	stopped := func(why string) {
		t.Helper()
		if _, err := take(t, c.Centre, "default", entities.Invoice, 1); !errors.Is(err, entities.ErrUnconfirmed) || alarm.Find(t.Context()) == nil {
			t.Fatalf("%s: %v, and the alarm %v", why, err, alarm.Find(t.Context()))
		}
	}
	if _, err := take(t, c.Centre, "default", entities.Invoice, 3); err != nil || alarm.Find(t.Context()) != nil {
		t.Fatal(err)
	}
	c.Refused(http.StatusConflict, http.MethodPost, seriesPath+"/confirm", confirm(50))

	c.Tx(entities.HoldSeries)
	stopped("a recorded restore")
	c.Refused(http.StatusConflict, http.MethodPost, seriesPath, `{"entity":"default","kind":"invoice","prefix":"A"}`)
	c.Refused(http.StatusBadRequest, http.MethodPost, seriesPath+"/confirm", confirm(2))
	var s entities.SeriesState
	c.Post(seriesPath+"/confirm", confirm(7), &s)
	if n, err := take(t, c.Centre, "default", entities.Invoice, 1); err != nil || n[0].Seq != 8 || s.Issued() != 3 || !s.Has(3) || s.Has(4) || s.Has(7) {
		t.Errorf("after a jump: %v, %v, %+v", n, err, s)
	}

	// A region has acknowledgements for entries that this database lacks.
	hello := link.Hello{Region: "north", Node: "n1", Epoch: 1, Term: 1, LastSeq: 9, AckedSeq: 9, HeadHash: make([]byte, 32)}
	if _, refused, err := c.Env.Core.Recovery.Hello(t.Context(), "north", hello); err != nil || refused != nil {
		t.Fatal(refused, err)
	}
	stopped("a restore that a region noticed")
	farid := c.User("farid", access.Finance)
	if text := c.Page(farid, "/console/entities").Text(); !strings.Contains(text, "Issuing is stopped.") {
		t.Error(text)
	}
	const form = "/console/entities/_confirm"
	page := c.SubmitPage(farid, form, "last-default-invoice", "7", "last-default-credit_note", "0", "last-default-debit_note", "0")
	if text := page.Text(); !strings.Contains(text, "Enter 8 or more.") || strings.Contains(text, "Credit notes") || !strings.Contains(text, "Pro-forma") {
		t.Error(text)
	}
	c.SubmitPage(farid, form, "last-default-invoice", "8", "last-default-pro_forma", "0")
	if n, err := take(t, c.Centre, "default", entities.Invoice, 1); err != nil || n[0].Seq != 9 || alarm.Find(t.Context()) != nil {
		t.Errorf("after the confirmation: %v, %v, %v", n, err, alarm.Find(t.Context()))
	}
}

// Loading a dump creates each table again, with the same rows. Nobody records it here, and no region is connected.
//
//meridian:deep
func TestLoadingADumpStopsTheSeries(t *testing.T) {
	t.Parallel()
	c := testkit.Start(t, func(c *central.Config) { c.StoreURL = testdb.New(t) })
	for _, statement := range []string{`CREATE TABLE loaded (LIKE number_series INCLUDING ALL)`, `INSERT INTO loaded TABLE number_series`,
		`DROP TABLE number_series`, `ALTER TABLE loaded RENAME TO number_series`} {
		c.Exec(statement)
	}
	if _, err := take(t, testkit.Serve(t, c.Config), "default", entities.Invoice, 1); !errors.Is(err, entities.ErrUnconfirmed) {
		t.Error(err)
	}
}
