package suite_test

import (
	"fmt"
	"slices"
	"testing"

	"meridian/central/core/access"
	"meridian/central/office/payments/books"
)

// startWithAQuarter has a fee of 90.00 for the 90 days from 10 January, and 10.00 that are prepaid beyond it.
func startWithAQuarter(t *testing.T) *booksWorld {
	w := startBooks(t)
	w.deposit("a-north", "100")
	quarter := fee("north", "90")
	quarter.Quantity = 90 * 86400
	w.ingest("north", "2025-01-10 09:00", quarter)
	return w
}

func (w *booksWorld) deferrals(month string) (lines []string) {
	for _, l := range report[books.SummaryLine](w, "summary"+month).Items {
		if slices.Contains([]string{"2400", "3010", "4950"}, l.Code) {
			lines = append(lines, fmt.Sprint(l.Code, " ", l.Debit, " ", l.Credit, " ", l.Opening, ";"))
		}
	}
	return lines
}

func TestTheFirstOpenMonthHasTheOpeningEntry(t *testing.T) {
	t.Parallel()
	w := startWithAQuarter(t)
	w.Want("[2400 0.00 68.00 false; 4950 68.00 0.00 false;]", w.deferrals(january))
	w.Post("/v1/books/periods/2025-01/close", `{"without_waiting":true}`, nil)
	w.Exec(`UPDATE accounting_periods SET frozen = '{}'`) // as an earlier release has closed it
	const want = "[2400 0.00 68.00 true; 3010 68.00 0.00 true; 2400 28.00 0.00 false; 4950 0.00 28.00 false;]"
	w.Want("[] "+want, w.deferrals(january), w.deferrals(february))
	w.Post("/v1/books/periods/2025-03/close", `{"without_waiting":true}`, nil)
	w.Want("[] "+want, w.deferrals(january), w.deferrals(february))
	w.Want("[2400 31.00 0.00 false; 4950 0.00 31.00 false;]", w.deferrals("?from=2025-03-01"))
}

func TestAKeptMonthEndFollowsLateCharges(t *testing.T) {
	t.Parallel()
	w := startWithAQuarter(t)
	w.makeLarge()
	w.Contains(fmt.Sprint(w.deferrals(january)), "2400 0.00 68.00")
	late := fee("north", "10")
	late.Quantity = 10 * 86400
	w.ingest("north", "2025-01-30 09:00", late)
	w.Contains(fmt.Sprint(w.deferrals(january)), "2400 0.00 76.00")
}

func TestTheChecksNameTheirRows(t *testing.T) {
	t.Parallel()
	w := startWithAQuarter(t)
	w.Exec(`UPDATE accounts SET created_at = 1`)
	w.Refused(400, "POST", "/v1/deposits", `{"account":"a-south","amount":"7","method":"bank","received_on":"2025-01-01"}`)
	w.Post("/v1/deposits", `{"account":"a-south","amount":"7","method":"bank","received_on":"2025-01-29"}`, nil)
	w.deferrals(january) // it waits for the books
	page := w.Page(w.User("finance", access.Finance), "/console/books/periods/2025-01/close")
	w.Contains(page.Text(), "Some checks need attention", "Usage may still come", "No invoice yet", "90.00",
		"Entered by staff, and on no statement", "7.00")
	w.Contains(page.Body, `href="/console/customers/c-north"`, `href="/console/customers/c-south"`)
	w.Refused(409, "GET", "/v1/books/periods/2025-01/workbook", nil)
}
