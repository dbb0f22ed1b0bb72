package moneytest

import (
	"time"
)

// monthCheck is a check of the closing page.
type monthCheck struct {
	Name, Currency string
	OK, More       bool
	Difference     amount
	Figures        []struct {
		Name   string
		Amount amount
	}
	Rows []struct {
		Kind, ID string
		Amount   amount
	}
}

func (m monthCheck) figure(name string) amount {
	for _, f := range m.Figures {
		if f.Name == name {
			return f.Amount
		}
	}
	return 0
}

// monthChecks returns the checks of a month that has ended.
func (s *sandbox) monthChecks(month string) []monthCheck {
	var out struct {
		Behind bool
		Items  []monthCheck
	}
	s.await("the checks of "+month, func() bool {
		c := s.client()
		c.get("/v1/books/periods/"+month+"/checks", &out)
		s.must(c.err)
		return !out.Behind
	})
	// Most checks are made for each currency in the books, which may still be empty.
	if len(out.Items) < 6 && len(s.client().trialBalanceOf("?from="+month+"-01")) > 0 {
		s.t.Fatalf("the checks of %s are %+v", month, out.Items)
	}
	return out.Items
}

// checkMonths wants no difference in any month that has ended, and closes each. The sequences enter some bank transfers
// without a statement, and the check must name exactly those.
func (w *world) checkMonths() {
	first := time.Date(2028, time.January, 1, 0, 0, 0, 0, berlin())
	for at := first; at.AddDate(0, 1, 0).Before(w.now); at = at.AddDate(0, 1, 0) {
		month := at.Format("2006-01")
		for _, check := range w.monthChecks(month) {
			unexplained := check.Difference
			for _, row := range check.Rows {
				unexplained -= row.Amount * amount(count(row.Kind == "unconfirmed"))
			}
			if check.More { // the list is cut short, so the transfers are compared with all that the ledger has
				unexplained = check.Difference - check.figure("ledger")
			}
			if !check.OK && (check.Name != "bank" || unexplained != 0) {
				w.t.Errorf("closing %s: %+v", month, check)
			}
		}
		w.post("/v1/books/periods/"+month+"/close", object{})
	}
}
