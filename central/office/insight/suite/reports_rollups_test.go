package suite_test

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"

	"meridian/central/base/store"
	"meridian/central/core/accounts/imports"
	"meridian/central/database/corerows"
	"meridian/central/office/insight/reports"
	"meridian/central/office/testkit"
	"meridian/internal/pure/journal"
)

// rolledQueries use each roll-up, and groupings that only the source can answer.
var rolledQueries = strings.Fields(`revenue?by=region,branch,offering,service revenue?by=kind,day&region=north revenue?by=customer
	revenue-ledger?by=month charged-invoiced-collected?by=region,branch,day top-users?by=day,branch top-users?by=region,offering
	arpu?by=region,branch,offering arpu?by=month&from=2024-09-01&through=2025-03-31 recurring-revenue?by=offering,branch recurring-revenue?from=2025-02-13
	recurring-revenue?by=month,branch&from=2024-09-01&through=2025-03-31
	customer-base?by=offering,region&compare=previous customer-base?from=2025-02-21&through=2025-02-25 customer-base?branch=-&period=this_month
	arpu?by=branch arpu?by=customer recurring-revenue?by=customer customer-base?by=month,region&period=this_year
	activity?by=region,branch cohorts?by=cohort,region,branch&period=this_month cohorts?from=2025-02-01&through=2025-02-12
	list-price-to-cash?by=region,branch list-price-to-cash?by=customer&period=this_year list-price-to-cash?by=employee,kind
	list-price-to-cash?from=2025-02-11&through=2025-03-02
	deferred-revenue?by=region,branch,offering deferred-revenue?by=offering&from=2025-02-01&through=2025-02-12
	arpu?by=month,offering&from=2025-01-05&through=2025-02-20`)

var computedAt = regexp.MustCompile(`"computed_at": *"[^"]*"`)

func (w *reportsWorld) answers(t *testing.T) map[string]string {
	out := map[string]string{}
	for _, path := range append([]string{"/v1/books/tax?from=2024-11-01&through=2025-03-31"}, rolledQueries...) {
		if path[0] != '/' {
			path = february(path)
		}
		out[path] = w.response(t, path)
	}
	return out
}

func (w *reportsWorld) response(t *testing.T, path string) string {
	got := w.Do("GET", path, "", nil)
	if got.Status != 200 {
		t.Fatalf("%s: %d %s", path, got.Status, got.Body)
	}
	return strings.Join(strings.Fields(computedAt.ReplaceAllString(got.Body, "")), "")
}

func sameAnswers(t *testing.T, when string, got, want map[string]string) {
	t.Helper()
	for path := range want {
		if got[path] != want[path] {
			t.Errorf("%s, %s:\n got %s\nwant %s", when, path, got[path], want[path])
		}
	}
}

func (w *reportsWorld) verifyRollUps() error {
	checked, err := reports.VerifyRollUps(w.T.Context(), w.Env)
	if err == nil && checked == 0 {
		w.T.Error("no roll-up was checked")
	}
	return err
}

// afterChange makes a change while no roll-up can be written. Reports must give the source's answers then, and after
// the roll-ups have taken the change in.
func (w *reportsWorld) afterChange(t *testing.T, name string, change func()) {
	var behind map[string]string
	w.withoutRollUps(t, func() {
		change()
		w.projected()
		behind = w.answers(t)
	})
	w.Equal("changes left", w.Number(`SELECT count(*) FROM rollup_changes`), int64(0))
	rolled := w.answers(t)
	testkit.Must(t, w.verifyRollUps())
	w.Exec(`UPDATE rollups SET ready = FALSE`)
	source := w.answers(t)
	w.Exec(`UPDATE rollups SET ready = TRUE`)
	sameAnswers(t, "before the roll-up of "+name, behind, source)
	sameAnswers(t, "after the roll-up of "+name, rolled, source)
}

// withoutRollUps keeps the roll-ups from advancing during a change, and then brings them up to date.
func (w *reportsWorld) withoutRollUps(t *testing.T, change func()) {
	conn := must(pgx.Connect(t.Context(), w.Config.StoreURL))
	defer conn.Close(context.Background())
	query(t, conn, `BEGIN; UPDATE rollups SET version = version + 1`) // as another server would
	change()
	query(t, conn, `COMMIT`)
	testkit.Must(t, w.Server.Office().Reports.RollUp(t.Context()))
}

//meridian:deep
func TestBranchesAndRollUps(t *testing.T) {
	w := newReportsWorld(t)
	w.takeOver()
	t.Run("takeover", w.testTakeover)
	t.Run("changes", w.testRolledChanges)
	t.Run("months", w.testMonths)
	t.Run("damage", w.testRolledDamage)
}

func (w *reportsWorld) testRolledChanges(t *testing.T) {
	w.afterChange(t, "an existing base", func() {})
	w.afterChange(t, "a tax", func() {
		w.Post("/v1/billing/tax/default", body{"country": "DE", "percent": "19", "existing": true}, nil)
	})
	w.afterChange(t, "a fee that was never charged", func() { // dan's second, of which nothing leaves a note
		unexplained := func() string {
			return w.reported("list-price-to-cash?period=this_month&customer=dan")("unexplained", 2)
		}
		w.Equal("unexplained while the region is behind", unexplained(), "0.00")
		w.Exec(`UPDATE subscription_status SET as_of = $1 WHERE subscription = 's-dan'`, at("03-15 11:00"))
		w.ingest("south", "03-15", journal.Entry{Kind: journal.KindWatermark, Quantity: at("03-15 11:00").Unix()})
		w.projected()
		w.Equal("something is unexplained", unexplained() != "0.00", true)
	})
	w.afterChange(t, "sales and usage", func() {
		w.join("lea", "south", "yen", "JPY", "02-12 18:00", "")
		w.Post("/v1/accounts", body{"id": "a-fay-2", "customer": "fay", "currency": "EUR"}, nil)
		w.Post("/v1/subscriptions", body{"account": "a-fay-2", "home": "south", "login": "fay-2", "password": "secret", "offering": "tv"}, nil)
		w.Exec(`UPDATE subscriptions SET created_at = $1 WHERE login = 'fay-2'`, at("02-22").UnixMicro())
		w.order("gus", "02-22", body{"action": "change_offering", "offering": "tv"})
		w.order("dan", "02-24", body{"action": "terminate"})
		w.fee("gus", "tv", "02-05", "30", "")
		w.ingest("north", "02-03", session("hal", "nas-1", "02-03 14:00", "02-03 15:00", 9e8, 1))
		w.invoice("hal", "02-21", "03-07", "12")
		w.Post("/v1/accounts/a-ann/invoices", body{}, nil)
	})
	w.afterChange(t, "an exemption, a merge and a move", func() {
		w.Post("/v1/accounts", body{"customer": "cat", "currency": "JPY"}, nil)
		w.Tx(func(ctx context.Context, tx store.Tx) error { return corerows.MoveAccounts(ctx, tx, "jon", "gus") })
		w.Post("/v1/accounts/a-gus/billing-profile", body{"tax_exemption": "Embassy"}, nil)
		w.Tx(func(ctx context.Context, tx store.Tx) error {
			moved := must(w.Env.DB.Accounts(tx).SubscriptionsOfAll(ctx, []string{"a-hal"}))
			moved[0].Home = "south"
			return w.Env.DB.Accounts(tx).SaveHomes(ctx, moved)
		})
	})
}

// Damage shows that reports do read the roll-ups.
func (w *reportsWorld) testRolledDamage(t *testing.T) {
	service, good := w.Server.Office().Reports, w.answers(t)
	recheck := func() { testkit.Must(t, service.RecheckRollUps(t.Context())) }
	rebuild := func() {
		w.Post("/v1/projections/rebuild", body{}, nil)
		w.Await("the rebuild ends", func() bool { return w.Number(`SELECT count(*) FROM projection_state WHERE rebuilding`) == 0 })
	}
	for _, c := range []struct {
		damage, report string
		repair         func()
	}{
		{`DELETE FROM rollup_days WHERE name = 'fees' AND day = '2025-02-10'`, "revenue-ledger?by=month", recheck},
		{`DELETE FROM rollup_days WHERE name = 'running fees' AND day = '2025-02-10'`,
			"deferred-revenue?by=region,branch,offering", recheck},
		{`UPDATE rollup_customers SET weight = weight + 1`, "activity?by=region,branch", rebuild},
		{`UPDATE rollup_month_totals SET weight = weight + 1`, "arpu?by=branch", rebuild},
		{`UPDATE rollup_differences SET promotions = promotions + 1`, "list-price-to-cash?by=region,branch", rebuild},
		{`UPDATE rollup_months SET deferred = deferred + 10000 WHERE account = 'a-dan'`, "arpu?by=branch", rebuild},
		{`DELETE FROM rollup_reviews`, "list-price-to-cash?by=region,branch", rebuild},
		{`DELETE FROM rollup_services WHERE account = 'a-ann'`, "arpu?by=region,branch,offering", recheck},
	} {
		w.Exec(c.damage)
		path := february(c.report)
		if w.response(t, path) == good[path] || !errors.Is(w.verifyRollUps(), reports.ErrDiffers) {
			t.Errorf("after %s, the report is unchanged, or verify finds nothing", c.damage)
		}
		c.repair()
		testkit.Must(t, service.RollUp(t.Context()))
		testkit.Must(t, w.verifyRollUps())
	}
	sameAnswers(t, "after the repairs", w.answers(t), good)
	for column := range strings.FieldsSeq("deferred_fees download") {
		const change = `UPDATE rollup_months SET %[1]s = %[1]s + $1 WHERE account = 'a-ann' AND month = '2025-01-01'`
		w.Exec(fmt.Sprintf(change, column), 1)
		if err := w.verifyRollUps(); !errors.Is(err, reports.ErrDiffers) || !strings.Contains(err.Error(), "a-ann") {
			t.Errorf("with a wrong %s, verify says %v", column, err)
		}
		w.Exec(fmt.Sprintf(change, column), -1)
	}
}

// A file can bring a million services in one month, so reports must not look at each of them.
//
//meridian:deep
func TestRollUpKnowsServicesFromAFile(t *testing.T) {
	w := newReportsWorld(t)
	w.afterChange(t, "an existing base", func() {})
	w.afterChange(t, "a file", func() {
		for login, day := range map[string]string{"file-1": "01-23", "file-2": "02-23", "file-3": "02-23"} {
			row := imports.Row{Name: login, Login: login, Password: "secret", Offering: "home", Region: "north"}
			w.Post("/v1/imports/subscribers", body{"rows": []imports.Row{row}}, nil)
			w.Exec(`UPDATE subscriptions SET created_at = $2 WHERE login = $1`, login, at(day).UnixMicro())
		}
	})
	w.Exec(`DELETE FROM events WHERE kind = 'subscription.created'`)
	var base reports.ReportResult
	w.Get("/v1/reports/customer-base?from=2025-02-21&through=2025-02-25", &base)
	w.Equal("imported", base.Totals[0]["imported"], "2")
}
