package invoices_test

import (
	"strings"
	"testing"
)

func TestVerifyFindsEachBrokenInvariant(t *testing.T) {
	o := start(t)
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
		o.exec(change + " - 10000")
		if ids, _ := o.failures(); !strings.Contains(ids, c.check) {
			t.Errorf("a wrong %s.%s fails %q, want %s", c.table, c.column, ids, c.check)
		}
		o.exec(change + " + 10000")
	}
	o.verify()
}
