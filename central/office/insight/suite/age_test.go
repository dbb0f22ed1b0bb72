package suite_test

import (
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"

	"meridian/central/database/testdb"
)

// growth excuses some reads of the work whose name matches a pattern.
type growth struct {
	work, tables string
	sql          string // a part of the statement, or "" for all statements
	reason       string
}

func (g growth) excuses(r read) bool {
	return slices.Contains(strings.Fields(g.tables), r.table) && strings.Contains(r.sql, g.sql)
}

// knownGrowth lists what reads more as an installation ages. An entry fails the test once it is no longer needed.
func knownGrowth() []growth {
	const customer = `page /console/customers/\{id\}`
	return []growth{
		// The result needs the history.
		{`job churn.train`, "daily_charges daily_traffic events network_sessions payments accounts", "",
			"it learns from the history"},
		{`job events.backfill`, "payments", "", "it runs once in an installation's life"},
		{`page /console/catalog/\{id\}`, "daily_charges revenue rollup_days", "",
			"it shows a plan's results since its launch"},
		{`page /console/books.*|page /console/billing/runs`,
			"accounting_periods book_totals rollup_days billing_runs billing_run_parts", "",
			"they read sums, whose number does not depend on the customers"},
		{customer + `/reverse-payment|page /console/invoices/\{id\}/assign|page /my/payments`,
			"payments accounts customers", "", "their lists of the newest payments are not full yet"},

		// These read one customer's history. Only stored sums for each account would end that.
		{customer + `/invoices|page /my/invoices`, "invoices invoice_shares accounts customers", "",
			"they sort all of a customer's invoices"},
		{customer + `/correct`, "invoices invoice_lines", "service_fee_lines", "it reads all periods of a service"},
		{customer + `.*|page /my.*`, "ledger_entries", "SELECT raw FROM (SELECT subscription,",
			"a contract is rebuilt from all its fees"},
		{customer + `(/statement)?|page /my/expenses`, "payments", "sum(amount)",
			"an opening balance sums all earlier payments"},
		{customer + `/payout|page /my/transfer`, "ledger_entries", "GROUP BY bucket",
			"the bonuses that cannot be paid out are summed from all entries"},
	}
}

// leastGrowth is a little less than one row for each month of a year.
const leastGrowth = 10

// TestNothingGrowsWithAge counts the rows that each report, scheduled job and page reads after 2, 14 and 26 months.
// At 26 months it may read 1.2 times as many as at 2. More is allowed if it has stopped growing, like a chart of a year.
//
//meridian:deep
func TestNothingGrowsWithAge(t *testing.T) {
	if testdb.Cockroach(t) {
		t.Log("nothing is counted, because that takes PostgreSQL's auto_explain")
		return
	}
	w := newAgeWorld(t)
	young, middle, old := w.live(0, 2), w.live(3, 14), w.live(15, 26)
	w.checkTimeline()
	needed := map[growth]bool{}
	for _, name := range slices.Sorted(maps.Keys(old)) {
		var excused []growth
		for _, g := range knownGrowth() {
			if regexp.MustCompile("^(" + g.work + ")$").MatchString(name) {
				excused = append(excused, g)
				grown := old[name].only(g.excuses).total() - middle[name].only(g.excuses).total()
				needed[g] = needed[g] || grown >= leastGrowth
			}
		}
		counts := func(r read) bool { return !slices.ContainsFunc(excused, func(g growth) bool { return g.excuses(r) }) }
		a, b, c := young[name].only(counts).total(), middle[name].only(counts).total(), old[name].only(counts).total()
		if c > 1.2*a && c > 1.05*b && c >= b+leastGrowth {
			t.Errorf("%s reads %.0f, %.0f and %.0f rows:%s", name, a, b, c, old[name].only(counts).beyond(middle[name]))
		}
	}
	for _, g := range knownGrowth() {
		if !needed[g] {
			t.Errorf("%s no longer grows: remove %q from knownGrowth", g.work, g.reason)
		}
	}
	for _, name := range []string{"job assurance.run", "job analytics.daily", "report revenue", "page /my/services"} {
		if old[name].total() == 0 {
			t.Errorf("%s was not measured", name)
		}
	}
	t.Logf("%d jobs, reports and pages were measured", len(old))
}

// checkTimeline wants the newest periods to have the invoice lines that they have in the whole timeline.
func (w *ageWorld) checkTimeline() {
	var newest, all struct{ Periods []json.RawMessage }
	w.Get("/v1/subscriptions/s-ann/timeline?periods=12", &newest)
	w.Get("/v1/subscriptions/s-ann/timeline?periods=100", &all)
	w.Equal("the newest periods", fmt.Sprintf("%s", newest.Periods), fmt.Sprintf("%s", all.Periods[len(all.Periods)-12:]))
	w.Contains(string(newest.Periods[0]), `"customer":"ann"`)
}
