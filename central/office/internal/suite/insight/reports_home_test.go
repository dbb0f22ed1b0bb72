package insight_test

import (
	"strings"
	"testing"
	"time"

	"meridian/central/access"
)

func TestRecurringRevenueHasAHistory(t *testing.T) {
	t.Parallel()
	w := newReportsWorld(t)
	w.takeOver()
	w.Exec(`UPDATE branch_history SET offering = 'home' WHERE branch = 'old' AND side = 'charge'`)
	w.fee("ann", "tv", "03-12", "30", "")
	w.fee("gus", "home", "03-07", "15", "price 20.00; Personal discount 25% (personal:discount) -5.00")
	w.order("dan", "03-03", body{"action": "terminate"})
	w.projected()

	// Each has a plan of 20.00. ida leaves in October and jon in December, both before the takeover in January.
	expect(t, w.Client, "recurring-revenue?by=month&branch=old&from=2024-10-01&through=2025-03-31"+
		"#month,currency,opening,new,expansion,contraction,churn,closing,discounts",
		`2024-10 EUR 80.00 0.00 0.00 0.00 -20.00 60.00 0.00; 2024-11 EUR 60.00 20.00 0.00 0.00 0.00 80.00 0.00
		2024-12 EUR 80.00 0.00 0.00 0.00 -20.00 60.00 0.00; 2025-01 EUR 60.00 0.00 0.00 0.00 0.00 60.00 0.00
		2025-02 EUR 60.00 0.00 0.00 0.00 -20.00 40.00 0.00; 2025-03 EUR 40.00 0.00 0.00 -5.00 0.00 35.00 5.00
		= EUR 80.00 20.00 0.00 -5.00 -60.00 35.00 5.00`)

	// South is silent after its first count.
	w.Exec(`INSERT INTO online_samples (region, slot, at, sessions)
		VALUES ('north', $1, $1, 10), ('south', $1, $1, 7), ('north', $2, $2, 12)`, w.Env.Wall().Add(-time.Hour), w.Env.Wall())
	owner := w.User("owner", access.Admin)
	// ann's discounts of 6.08 have ended, and dan leaves at the 19.00 that he paid.
	// In February, Old Town's three customers earned 24 of the 30 days of two fees of 20.00.
	w.Contains(w.home(owner).Text(), "Monthly recurring revenue 85 EUR −17.3%", "Online now 19 +2",
		"Start of the month 103.34 New customers 0.00 Dearer plans, ended discounts +6.08",
		"Cheaper plans, new discounts −5.00 Customers who left −19.00 Today 85.42",
		"Old Town 2 35 10.67 33.3% 0", "Cut-over of Old Town · January", "only those in EUR")
	w.Contains(w.Page(owner, "/console/?currency=JPY").Text(), "Monthly recurring revenue 2,000 JPY")
	w.Contains(w.Page(owner, "/console/?branch=old").Text(), "Monthly recurring revenue 35 EUR", "Customers 2 ")
	w.Contains(w.Page(owner, "/console/?branch=none&currency=XXX").Text(), "Monthly recurring revenue 85 EUR")

	for role, first := range map[access.Role]string{
		access.Finance: "Overdue", access.NOC: "Online now", access.Agent: "Overdue tickets",
	} {
		_, tiles, _ := strings.Cut(w.home(w.User("a-"+string(role), role)).Body, `<div class="card"><small>`)
		if !strings.HasPrefix(tiles, first+"<") {
			t.Errorf("the first figure of the role %s is %.30q, want %s", role, tiles, first)
		}
	}
}
