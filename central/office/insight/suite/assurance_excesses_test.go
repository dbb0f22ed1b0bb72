package suite_test

import (
	"fmt"
	"slices"
	"testing"

	"meridian/central/office/insight/assurance"
)

func TestAssuranceListsWhatWasGivenBackTooMuch(t *testing.T) {
	t.Parallel()
	w := newAssuranceWorld(t)
	w.line("twice", "metered")
	w.line("cashed", "metered")
	w.settle()
	w.adjust("twice", "manual_charge", "45")
	w.Post("/v1/accounts/twice/invoices", body{}, nil)
	number := w.Text(`SELECT number FROM invoices WHERE account = 'twice'`)
	w.Post("/v1/invoices/"+number+"/credit-notes", body{"reason": "outage"}, nil)
	w.pay("cashed", "50")
	w.Post("/v1/payouts", body{"account": "cashed", "amount": "50", "reason": "leaving"}, nil)
	cases := func() (got []string, path string) {
		for _, c := range w.run() {
			if c.Rule == assurance.RefundedTooMuch || c.Rule == assurance.PaidOutTooMuch {
				got, path = append(got, fmt.Sprint(c.Rule, " ", c.Subject, " ", c.Amount, " ", c.Documents)), "/console/assurance-cases/"+c.ID
			}
		}
		slices.Sort(got)
		return got, path
	}
	if got, _ := cases(); len(got) > 0 {
		t.Errorf("a full credit note and a full payout are cases: %q", got)
	}

	// The product refuses both now, so the test changes what was charged and paid.
	w.alter(`UPDATE invoice_lines SET net = net - 5000000 WHERE account = 'twice' AND net > 0`)
	w.alter(`UPDATE payments SET amount = 20000000 WHERE account = 'cashed'`)
	payout := w.Text(`SELECT id FROM centre_movements WHERE kind = 'payout'`)
	got, path := cases()
	w.Equal("the cases", fmt.Sprint(got), "[paid-out-too-much cashed 30.00 "+payout+" refunded-too-much twice 5.00 "+number+"]")
	w.Contains(w.Page(w.finance, path).Text(), "Documents", number)

	w.checkWrongFees()
}
