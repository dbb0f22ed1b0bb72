package suite_test

import (
	"strings"
	"testing"

	"meridian/central/database/cockroach"
	"meridian/central/database/testdb"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/testkit"
)

func TestVerifyFindsEachBrokenInvariant(t *testing.T) {
	t.Parallel()
	o := startInvoices(t)
	testkit.Eventually(t, "the daily allocation, which would repair a fault, is over", func() bool {
		return o.Number(`SELECT count(*) FROM jobs WHERE kind = 'invoices.allocate' AND state = 'done'`) > 0
	})
	a := o.account("checked")
	o.bill(a, line(a, "120.00", 200_000))
	o.pay(a, "50.00", "")
	for _, c := range []struct{ check, table, column string }{
		{"I1", "adjustments", "amount"},
		{"I2", "number_series", "last_number"},
		{"I2", "invoices", "seq"},
		{"I3", "invoices", "total"},
		{"I3", "invoice_lines", "tax"},
		{"I3", "invoice_taxes", "tax"},
		{"I3", "postings", "amount"},
		{"I4", "invoices", "open"},
		{"I4", "invoice_allocations", "amount"},
		{"I4", "payments", "amount"},
		{"I5", "ledger_balances", "amount"},
		{"I5", "centre_movements", "amount"},
	} {
		change := "UPDATE " + c.table + " SET " + c.column + " = " + c.column
		o.Exec(change + " - 10000")
		if ids, _ := o.failures(); !strings.Contains(ids, c.check) {
			t.Errorf("a wrong %s.%s fails %q, want %s", c.table, c.column, ids, c.check)
		}
		o.Exec(change + " + 10000")
	}
	o.verify()
}

func TestVerifyPassesWithoutTheTables(t *testing.T) {
	t.Parallel()
	database, err := cockroach.Open(t.Context(), testdb.New(t), cockroach.DefaultConfig())
	if err != nil {
		t.Fatal(err)
	}
	defer database.Close()
	findings, err := invoices.Verify(t.Context(), database)
	if err != nil || len(findings) != 9 {
		t.Fatalf("%v: %v", findings, err)
	}
	for _, f := range findings {
		if !f.OK || !strings.Contains(f.Detail, "not upgraded") {
			t.Errorf("%+v", f)
		}
	}
}
