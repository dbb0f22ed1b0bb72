package suite_test

import (
	"testing"

	"meridian/central/core/access"
	"meridian/central/office/billing/invoices"
)

//meridian:deep
func TestBrowserMonthEnd(t *testing.T) {
	w := startBooks(t)
	w.trade()
	w.issue(invoices.KindInvoice, "a-north", "2025-02-01", "2025-02-15", "1240.50", "20", "21", "5")
	w.issue(invoices.KindInvoice, "a-south", "2025-02-01", "2025-04-20", "1109.98", "5")
	w.tiesToLedger()
	b := w.Browser(access.Finance)
	b.Open("/console/books" + february)
	b.See("West Telecom LLC", "10.10")
	b.Check("books-branches")
	b.Click("Trial balance")
	b.See("Customer balances")
	b.Check("books-trial-balance")
	b.Click("Usage revenue")
	b.See("5.01")
	b.Check("books-journal")
	b.Click("Receivables")
	b.See("Anna of north", "261.50")
	b.Check("books-receivables")
	b.Open("/console/books/tax" + february)
	b.Check("books-tax")

	b.Click("Summary journal")
	b.Check("books-summary")
	b.Click("Account mapping")
	b.Check("books-mapping")
	b.Fill("Code", "51")
	b.Click("Save")
	b.See("The mapping was saved.")

	b.Click("Periods")
	b.Click("Close the month")
	b.See("Close March 2025", "Usage may still come from north, south.")
	b.Check("books-close")
	b.Tick("Close without waiting for these regions", true)
	b.Fill("Reason for closing", "The regions are offline")
	b.Click("Close the month")
	b.See("The month is closed.")
	b.Click("Periods")
	b.Check("books-periods")
	b.Click("Reopen")
	b.Fill("Reason", "An invoice is missing")
	b.Click("Ask for approval")
	b.See("Sent for approval.")

	b.Open("/console/books/partners?month=2025-02")
	b.Click(partner)
	b.Click("Book the payout")
	b.Fill("Reference of the transfer", "TR-17")
	b.Click("Continue")
	b.Click("Book 5.01 EUR")
	b.See("5.01 EUR was paid for this statement")
	b.Check("books-statement")

	b.Open("/console/entities")
	b.Click("West Telecom LLC")
	b.Click("Edit")
	b.Check("entity-form")
	for label, value := range map[string]string{"Tax number": "100123456700003", "Country": "ae", "City": "دبي", "IBAN": "AE07 0331 2345 6789 0123 457"} {
		b.Fill(label, value)
	}
	b.Click("Save")
	b.See("Not a valid IBAN.")
	b.Fill("IBAN", "AE07 0331 2345 6789 0123 456")
	b.Click("Save")
	b.See("AE070331234567890123456", "WEST-INV-2025-000002")
	b.Check("entity")
}
