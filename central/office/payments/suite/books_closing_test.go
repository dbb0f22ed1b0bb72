package suite_test

import (
	"bytes"
	"context"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/xuri/excelize/v2"

	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/cockroach"
	"meridian/central/database/corerows"
	"meridian/central/database/storetest"
	"meridian/central/database/testdb"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/billing/runs/monthend"
	"meridian/central/office/payments/books"
	"meridian/central/office/testkit"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
)

// importStatement imports one with a bank's fee of 1.00 on its last day. The days are YYMMDD.
func (w *booksWorld) importStatement(from, to string, opening int) {
	text := fmt.Sprintf(":20:%[2]s\n:25:DE02120300000000202051\n:28C:1\n:60F:C%[1]sEUR%[3]d,00\n"+
		":61:%[2]sD1,00NCHGNONREF\n:86:Fee\n:62F:C%[2]sEUR%[4]d,00\n", from, to, opening, opening-1)
	var made struct{ ID, State string }
	w.Post("/v1/bank/imports", body{"name": to, "start": true, "content": base64.StdEncoding.EncodeToString([]byte(text))}, &made)
	w.Await("the import is done", func() bool {
		w.Get("/v1/bank/imports/"+made.ID, &made)
		return made.State == "done"
	})
}

// makeLarge adds enough customers for a job to compute the month ends.
func (w *booksWorld) makeLarge() {
	w.Exec(`INSERT INTO customers (id, kind, name, segment, created_at)
		SELECT 'many-' || n::TEXT, 'individual', 'Many', '', 1 FROM generate_series(1, 2000) AS n`)
}

// meteredGet returns the body of a response, and how many rows its transactions have read.
func meteredGet(w *testkit.World, path string) (_ []byte, rows int64) {
	w.T.Helper()
	var m cockroach.Meter
	r := httptest.NewRequestWithContext(cockroach.WithMeter(w.T.Context(), &m), http.MethodGet, path, nil)
	r.Header.Set("Authorization", "Bearer "+testkit.AdminToken)
	response := httptest.NewRecorder()
	w.Env.API.ServeHTTP(response, r)
	if response.Code != http.StatusOK {
		w.T.Fatalf("%s: status %d: %s", path, response.Code, response.Body)
	}
	return response.Body.Bytes(), m.Rows.Load()
}

// sheet returns the rows of one sheet of a month's workbook, each as a line.
func (w *booksWorld) sheet(month, name string) string {
	file, _ := meteredGet(w.World, "/v1/books/periods/"+month+"/workbook")
	book, err := excelize.OpenReader(bytes.NewReader(file))
	testkit.Must(w.T, err)
	rows, err := book.GetRows(name)
	testkit.Must(w.T, err)
	var text strings.Builder
	for _, row := range rows[1:] {
		text.WriteString(strings.Join(strings.Fields(strings.Join(row, " ")), " ") + "\n")
	}
	return text.String()
}

func (w *booksWorld) closeMonth(month string) {
	w.T.Helper()
	w.Post("/v1/books/periods/"+month+"/close", `{"without_waiting":true}`, nil)
}

// startWithAMissingStatement has nothing else that the checks of January could find.
func startWithAMissingStatement(t *testing.T) *booksWorld {
	w := startBooks(t)
	w.ingest("north", "2025-01-12 09:00", storetest.Moved(journal.KindTaken, "north", testkit.Micro("20")))
	w.ingest("north", "2025-04-01 02:00", watermark("2025-04-01 00:00"))
	w.ingest("south", "2025-04-01 02:00", watermark("2025-04-01 00:00"))
	w.importStatement("250101", "250110", 100)
	w.importStatement("250121", "250131", 98)
	return w
}

func TestTheConsoleClosesOverAMissingStatementOnlyWithAReason(t *testing.T) {
	t.Parallel()
	w := startWithAMissingStatement(t)
	finance := w.User("finance", access.Finance)
	const januaryPage, februaryPage = "/console/books/periods/2025-01/close", "/console/books/periods/2025-02/close"
	w.Contains(w.Page(finance, januaryPage).Text(), "A statement is missing", "DE02120300000000202051", "1.00", "Reason for closing")
	w.Contains(w.SubmitPage(finance, januaryPage, "reason", " ").Text(), "A check of this month needs attention")
	w.Want("303", w.SubmitPage(finance, januaryPage, "reason", "The bank sends a copy").Status)
	w.Contains(w.Page(finance, januaryPage).Text(), "The bank sends a copy", "A statement is missing")
	w.Contains(w.sheet("2025-01", "Checks"), "Reason for closing The bank sends a copy",
		"DE02120300000000202051 2025-01-10 2025-01-21 EUR -1")

	w.Contains(w.Page(finance, februaryPage).Text(), "No statement after this day")
	w.importStatement("250201", "250228", 97)
	w.Lacks(w.Page(finance, februaryPage).Text(), "Needs attention", "Reason for closing")
	w.Want("303", w.SubmitPage(finance, februaryPage).Status)

	w.Refused(400, "POST", "/v1/books/periods/2025-03/close", `{"require_reason":true}`)
	w.Post("/v1/books/periods/2025-03/close", `{}`, nil) // as programs have always sent it
}

func TestAJobChecksALargeInstallation(t *testing.T) {
	t.Parallel()
	w := startWithAMissingStatement(t)
	w.makeLarge()
	w.Exec(`INSERT INTO jobs (id, kind, args, state, run_at, done, total, created_by, created_at)
		VALUES ('other', 'books.compare', '{}', 'running', '2999-01-01', 3, 10, '', now())`)
	finance := w.User("finance", access.Finance)
	const path = "/console/books/periods/2025-01/close"
	w.Contains(w.Page(finance, path).Body, `value="3" max="10"`, "The month is being checked")

	w.Exec(`DELETE FROM jobs WHERE id = 'other'`)
	type checks struct {
		Behind bool
		Items  []struct{ Rows []monthend.CheckRow }
	}
	finished := func(since string) (out checks) {
		w.Await("the job has checked", func() bool {
			out = checks{}
			w.Get("/v1/books/periods/2025-01/checks?background=true&since="+since, &out)
			return !out.Behind
		})
		return out
	}
	w.Contains(fmt.Sprint(finished("0").Items), "statement_gap")
	w.Contains(w.Page(finance, path).Text(), "A statement is missing", "Check again")
	w.importStatement("250111", "250120", 99)
	_, clicked, _ := strings.Cut(w.Page(finance, path+"?again=1").Header.Get("Location"), "since=")
	w.Lacks(fmt.Sprint(finished(clicked).Items), "statement_gap")
	w.Want("303", w.SubmitPage(finance, path).Status)
}

// whileIssuing calls fn while a transaction that has numbered an invoice of 11.90 is still open.
func (w *booksWorld) whileIssuing(day time.Time, fn func()) {
	w.Tx(func(ctx context.Context, tx store.Tx) error {
		amount := money.Amount(testkit.Micro("11.90"))
		v := &invoices.Invoice{Kind: invoices.KindInvoice, Account: "a-north", Currency: "EUR", Date: day, Due: day}
		v.Lines = []invoices.Line{{Kind: invoices.LineManual, Description: "Service", Exact: amount, Amount: amount}}
		err := w.Server.Office().Invoices.Issue(ctx, tx, []*invoices.Invoice{v})
		if run := fn; err == nil && run != nil {
			fn = nil // the transaction may be repeated
			run()
		}
		return err
	})
}

func TestAMonthIsClosedWhileLaterInvoicesAreIssued(t *testing.T) {
	t.Parallel()
	w := startWithAQuarter(t)
	w.whileIssuing(invoices.Day(w.Now().In(dubai)), func() { w.closeMonth("2025-01") })
	w.Want("2025-01", w.Text(`SELECT max(month) FROM accounting_periods`))
}

func TestACloseWaitsForAnInvoiceOfItsMonth(t *testing.T) {
	t.Parallel()
	w := startWithAQuarter(t)
	var closing sync.WaitGroup
	w.whileIssuing(invoices.Day(at("2025-01-20 12:00")), func() {
		closing.Go(func() { w.Do(http.MethodPost, "/v1/books/periods/2025-01/close", "key", `{"without_waiting":true}`) })
		w.Await("the close waits", func() bool {
			return testdb.Cockroach(t) || w.Number(`SELECT count(*) FROM pg_stat_activity
				WHERE datname = current_database() AND wait_event_type = 'Lock' AND query LIKE '%legal_entities%'`) > 0
		})
	})
	closing.Wait()
	w.Want("2025-01", w.Text(`SELECT max(month) FROM accounting_periods`))
	var closed struct {
		Items []struct {
			Figures []struct{ Name, Amount string }
		}
	}
	w.Get("/v1/books/periods/2025-01/checks", &closed)
	w.Contains(fmt.Sprint(closed), "{owed 101.90}") // with the fee of 90.00
}

func TestAPageOfTheJournalWithoutMonthEndEntriesWaitsForNone(t *testing.T) {
	t.Parallel()
	w := startWithAQuarter(t)
	w.makeLarge()
	page := report[books.JournalLine](w, "journal?from=2025-01-01&limit=1")
	w.Want("2025-01-10 0", page.Items[0].Day, w.Number(`SELECT count(*) FROM jobs WHERE kind = 'books.compare'`))
	w.Contains(fmt.Sprint(report[books.JournalLine](w, "journal"+january).Items), "2025-01-31 summary/north/2025-01-31/month_end_deferral")
}

func TestTheWorkbookHasAScheduleOfDeferredRevenue(t *testing.T) {
	t.Parallel()
	w := startWithAQuarter(t)
	w.closeMonth("2025-01")
	late := fee("north", "10") // two of its days are in January
	late.Quantity = 10 * 86400
	w.ingest("north", "2025-01-30 09:00", late)
	w.ingest("north", "2025-02-20 09:00", charge("north", "3"))
	w.closeMonth("2025-02")
	w.Contains(w.sheet("2025-01", "Deferred revenue"), "north EUR 0 90 22 68\n", "Total EUR 0 90 22 68\n")
	w.Contains(w.sheet("2025-02", "Deferred revenue"), "north EUR 68 3 31 40\n", "Of closed periods EUR 0 10 10 0\n",
		"Total EUR 68 13 41 40\n")
}

func TestTheWorkbooksTurnoverLeavesOutCreditLimits(t *testing.T) {
	t.Parallel()
	w := startBooks(t)
	month := time.Now().In(dubai).Format("2006-01") // payments and limits have the real time
	w.deposit("a-north", "20")
	for _, limit := range []string{"5000", "3000"} {
		w.Post("/v1/accounts/a-north/credit-limit", body{"amount": limit}, nil)
	}
	w.SetClock(time.Now().AddDate(0, 0, 32))
	w.closeMonth(month)
	w.Contains(fmt.Sprint(report[books.TrialBalanceRow](w, "trial-balance"+always).Items), "asset/credit-line")
	w.Lacks(w.sheet(month, "Trial balance"), "asset/credit-line", "5000", "3000", "2000")
	w.Contains(w.sheet(month, "Trial balance"), "Total EUR 0 0 20 20 20 20\n")
}

// figuresOf returns the figures of a day from the carried sums, and checks that all history gives the same.
func (w *booksWorld) figuresOf(day, carried string) string {
	w.T.Helper()
	report[books.BranchRow](w, "branches?through="+day) // it carries the sums
	w.Want(carried, w.Text(`SELECT month FROM carried_month`))
	read := func() (lines []string) {
		date, err := time.Parse(time.DateOnly, day)
		testkit.Must(w.T, err)
		rows, err := w.Server.Office().Reports.MonthEnd(w.T.Context(), date)
		testkit.Must(w.T, err)
		for _, r := range rows {
			for name, amount := range r.Amounts {
				if testkit.Micro(amount) != 0 {
					lines = append(lines, fmt.Sprint(r.Region, " ", name, " ", amount, ";"))
				}
			}
		}
		return slices.Sorted(slices.Values(lines))
	}
	got := read()
	w.Exec(`UPDATE carried_month SET month = ''`)
	w.Equal("the figures of "+day, fmt.Sprint(got), fmt.Sprint(read()))
	w.Exec(`UPDATE carried_month SET month = $1`, carried)
	return fmt.Sprint(got)
}

func TestCarriedSumsGiveTheFiguresOfAllHistory(t *testing.T) {
	t.Parallel()
	w := startWithAQuarter(t)
	w.issue(invoices.KindInvoice, "a-south", "2025-01-20", "2025-01-30", "11.90", "19")
	w.closeMonth("2025-01")
	w.Contains(w.figuresOf("2025-02-28", "2025-01"), "north deferred 40.00;", "south owed 11.90;", "south invoiced 1.90;")

	late := fee("north", "60") // from 25 January, so 25 of its days are after February
	late.Quantity = 60 * 86400
	w.ingest("north", "2025-01-25 09:00", late)
	w.Contains(w.figuresOf("2025-02-28", "2025-01"), "north deferred 65.00;", "north owed 150.00;")

	// A server of 0.4.0 reopens January, and closes it again with another invoice. It knows nothing of the sums.
	w.Exec(`DELETE FROM accounting_periods`)
	w.issue(invoices.KindInvoice, "a-south", "2025-01-21", "2025-01-30", "23.80", "19")
	w.Exec(`INSERT INTO accounting_periods (month, closed_at, closed_by) VALUES ('2025-01', now(), 'admin')`)
	w.Contains(w.figuresOf("2025-02-28", "2025-01"), "south owed 35.70;", "south invoiced 5.70;")

	w.issue(invoices.KindInvoice, "a-south", "2025-02-03", "2025-02-17", "1.19", "19")
	w.closeMonth("2025-02")
	w.Contains(w.figuresOf("2025-03-31", "2025-02"), "north deferred 9.00;", "south owed 36.89;", "south invoiced 5.89;")
	w.Want("1", w.Number(`SELECT count(DISTINCT edition) FROM carried_sums`))
}

//meridian:deep
//meridian:norace
func TestDeepTheChecksOfThe24thMonthReadWhatThe2ndDid(t *testing.T) {
	t.Parallel()
	const customers = 200
	w := testkit.StartAt(t, at("2025-02-02 12:00"))
	w.Post("/v1/billing/tax/default", body{"country": "DE", "percent": "19", "code": "STD", "scheduled": false}, nil)
	fill := func(first, last int) {
		fillMonths(w, customers, first, last)
		w.Tx(func(ctx context.Context, tx store.Tx) error {
			var days []time.Time
			for m := first; m <= last; m++ {
				fee := time.Date(2023, time.Month(m), 10, 0, 0, 0, 0, time.UTC)
				days = append(days, fee, fee.AddDate(0, 1, -7))
			}
			return corerows.NoteDays(ctx, tx, days, corerows.FeesChanged, corerows.TaxesChanged)
		})
		testkit.Must(t, w.Server.Office().Reports.RollUp(t.Context()))
	}
	// The first read after a close also carries the sums.
	check := func(month int) int64 {
		closeWithoutFigures(w, month-1)
		text, rows := meteredGet(w, "/v1/books/periods/"+filledMonth(month)+"/checks")
		var checks struct{ Items []any }
		testkit.Must(t, json.Unmarshal(text, &checks))
		// Each customer owes the month's fee of 11.90. It has 1.90 of tax.
		w.Contains(fmt.Sprint(checks.Items), "amount:2380.00 name:not_invoiced", "amount:380.00 name:accrued")
		_, ofReport := meteredGet(w, "/v1/reports/deferred-revenue?from="+filledMonth(month)+"-01&through="+filledMonth(month)+"-28")
		t.Logf("month %d: the checks read %d rows, and the report of deferred revenue %d", month, rows, ofReport)
		return rows + ofReport
	}
	fill(1, 2)
	second := check(2)
	fill(3, 23)
	check(23)
	fill(24, 24)
	if last := check(24); !testdb.Cockroach(t) && (second == 0 || last > second*3/2) {
		t.Errorf("the 2nd month reads %d rows, and the 24th %d", second, last)
	}
	// The sums are of November 2024. Each fee is charged on the 10th, and paid on the 3rd of the next month.
	for day, want := range map[string][]string{
		"2024-12-31": {"2380.00"}, "2024-11-30": {"2380.00"}, "2024-11-02": {"2380.00"}, "2024-03-31": {"2380.00"},
		"2024-09-05": nil,
	} {
		var balances struct{ Totals []struct{ Owed string } }
		w.Get("/v1/reports/customer-balances?through="+day, &balances)
		var owed []string
		for _, total := range balances.Totals {
			owed = append(owed, total.Owed)
		}
		if !slices.Equal(owed, want) {
			t.Errorf("the debts on %s are %v, want %v", day, owed, want)
		}
	}
}
