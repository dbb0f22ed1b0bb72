package suite_test

import (
	"fmt"
	"html"
	"math/big"
	"regexp"
	"strings"
	"testing"
	"time"

	"meridian/central/core/access"
	"meridian/central/office/insight/reports"
	"meridian/central/office/testkit"
	"meridian/internal/web"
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
	t.Run("each period agrees with the reports", func(t *testing.T) { w.testHomePeriods(t, owner) })
}

// reported returns a report's totals in EUR, or those without a currency. Imported history is added to them.
func (w *reportsWorld) reported(query string) func(measure string, places int) string {
	var result reports.ReportResult
	w.Get("/v1/reports/"+query, &result)
	return func(measure string, places int) string {
		sum := new(big.Rat)
		for _, row := range result.Totals {
			value, ok := new(big.Rat).SetString(row[measure])
			if ok && (row["currency"] == "" || row["currency"] == "EUR") {
				sum.Add(sum, value)
			}
		}
		return sum.FloatString(places)
	}
}

func (w *reportsWorld) testHomePeriods(t *testing.T, owner testkit.User) {
	accountant := w.User("accountant", access.Finance)
	for _, c := range []struct{ period, branch, span, start, end string }{
		{"last_month", "", "February 2025", "Start of the month", "At the end"},
		{"this_year", "", "This year", "At the start", "Today"},
		{"last_12_months", "", "Last 12 months", "At the start", "At the end"},
		{"this_year", "old", "This year", "At the start", "Today"},
	} {
		query := "?period=" + c.period + "&branch=" + c.branch
		mrr, base := w.reported("recurring-revenue"+query), w.reported("customer-base"+query)
		text := w.homeAt(accountant, "/console/"+query).Text()
		want := []string{
			"Monthly recurring revenue " + mrr("closing", 0) + " EUR",
			c.start + " " + mrr("opening", 2), c.end + " " + mrr("closing", 2),
			"Customers " + base("closing", 0) + " ",
			fmt.Sprintf("(%s joined, %s left)", base("additions", 0), base("churn", 0)),
			"Churn · " + c.span + " " + base("churn_rate", 1) + " %",
			"Overdue " + w.reported("receivables"+query)("overdue", 0) + " EUR",
		}
		if c.branch == "" {
			want = append(want, "Revenue · "+c.span+" "+w.reported("revenue"+query)("revenue", 0)+" EUR",
				"Payments · "+c.span+" "+w.reported("payments"+query)("collected", 0)+" EUR")
		}
		for _, figure := range want {
			if !strings.Contains(text, figure) {
				t.Errorf("%s lacks %q: %s", query, figure, text)
			}
		}
	}
	// Old Town began the year with three plans of 20.00, of which one has left and one has a discount of 5.00.
	page := w.homeAt(owner, "/console/?branch=old&period=this_year")
	w.Contains(page.Text(), "At the start 60.00", "new discounts −5.00 Customers who left −20.00 Today 35.00")
	w.Contains(page.Body, `href="/console/?branch=old&amp;period=last_month"`)
	w.Contains(w.homeAt(owner, "/console/?period=yesterday").Text(), "What changed this month")
	w.Lacks(w.homeAt(w.User("watcher", access.NOC), "/console/?period=last_12_months").Text(), "Not available")
	owner.Refused(400, "GET", "/v1/dashboard/home?period=yesterday", nil)
}

var customersTile = regexp.MustCompile(`(?s)<small>Customers</small>.*?href="([^"]*)".*?>(\d+)<`)

func TestHomeAgreesWithTheCustomerList(t *testing.T) {
	t.Parallel()
	w := newReportsWorld(t)
	w.takeOver()
	w.withoutRollUps(t, func() {
		for _, name := range []string{"lapsed", "returned", "undone"} {
			w.join(name, "north", "home", "EUR", "2024-10-05", "")
		}
		w.Exec(`INSERT INTO unpaid_spells (account, subscription, began, left_at, ended)
			VALUES ('a-lapsed', 's-lapsed', $1, $2, NULL), ('a-returned', 's-returned', $1, $2, $3)`,
			at("2024-11-05").UnixMicro(), at("01-04").UnixMicro(), at("02-10").UnixMicro())
		w.Exec(`INSERT INTO branch_accounts (account, branch, wave, source_id, source_customer, number, label, opening,
			subscriptions, loaded_at, rolled_back) VALUES ('a-undone', 'old', 2, 'u', 'u', 'u', '', 0, '[]', $1, TRUE)`, at("01-21"))
		w.Post("/v1/customers", body{"id": "applicant", "kind": "individual", "name": "Applicant"}, nil)
		// kim has left Old Town in the north, and is back as an own customer in the south.
		w.Post("/v1/accounts", body{"id": "a-kim2", "customer": "kim", "currency": "EUR"}, nil)
		w.Post("/v1/subscriptions", body{"account": "a-kim2", "home": "south", "login": "kim2", "password": "secret",
			"offering": "home"}, nil)
		w.Exec(`UPDATE subscriptions SET created_at = $1 WHERE login = 'kim2'`, at("03-01").UnixMicro())
	})
	owner, north := w.User("owner", access.Admin), w.User("cfo-north", access.Finance, "north")
	for _, c := range []struct {
		user         testkit.User
		branch, want string
	}{
		{owner, "", "8"},    // ann, cat, dan, fay, gus, hal, kim and returned
		{owner, "old", "2"}, // gus and hal
		{owner, "-", "5"},   // cat came from Acme Net
		{north, "", "5"},
	} {
		tile := customersTile.FindStringSubmatch(w.homeAt(c.user, "/console/?branch="+c.branch).Body)
		if tile == nil {
			t.Fatalf("Home has no customers for the branch %q", c.branch)
		}
		list := html.UnescapeString(tile[1])
		w.Equal("Home's figure for "+list, tile[2], c.want)
		w.Equal("the count of "+list, w.Page(c.user, list+"&only=count").Text(), "In the list: "+c.want)
	}
	w.Post("/v1/branches", body{"id": "empty", "name": "Empty", "region": "north"}, nil)
	w.Contains(w.homeAt(owner, "/console/?branch=empty").Text(), "Churn · February 2025 "+web.None+" ")
	w.Contains(w.Page(owner, "/console/customers").Text(), "In the list: 15", "Home counts only the current ones.")
	w.Contains(w.Page(owner, "/console/customers?only=current").Text(), "as counted on Home: 8.", "no service yet: 7.")
	w.Lacks(w.Page(owner, "/console/customers?current=true").Text(), "Home counts")
}
