package suite_test

import (
	"cmp"
	"fmt"
	"os"
	"strconv"
	"strings"
	"testing"
	"time"

	"meridian/central/core/access"
	"meridian/central/office/testkit"
)

// fillYears writes n customers who joined within three years. One in ten has left, one in fifty is unpaid, and one in
// five had three discounted fees. Only those have charges.
func fillYears(c *testkit.World, n int) {
	const each = ` FROM (SELECT n, md5(n::TEXT) AS id, $2::INT8 - n % 1093 * 86400000000 AS since
		FROM generate_series(1, $1::INT8) AS g (n) ORDER BY 2) AS c`
	const fees = each + `, generate_series(0, 5) AS g (m), to_timestamp(since / 1000000 + m * 2592000) AS t (at)
		WHERE n % 5 = 1 AND at < now()`
	for _, insert := range []string{
		`customers (id, kind, name, indexed_name, sounded_name, created_at) SELECT id, 'individual', id, id, id, since` + each,
		`accounts (id, customer, currency, created_at, number) SELECT id, id, 'EUR', since, n` + each,
		`subscriptions (id, account, home, login, password, offering, barred, terminated, version, created_at, closed_at)
			SELECT id, id, 'north', id, ''::BYTEA, 'home', FALSE, n % 10 = 0, 1, since,
				CASE WHEN n % 10 = 0 THEN since + ($2::INT8 - since) / 37 * (n % 37) ELSE 0 END` + each,
		`subscription_status (subscription, region, unpaid) SELECT id, 'north', n % 50 = 7` + each + ` ON CONFLICT DO NOTHING`,
		`daily_charges (account, day, subscription, kind, offering, component, currency, invoice, amount, discount,
				first_at, last_at, period_start, period_end)
			SELECT id, at::DATE, id, 'fee', 'home', 'monthly fee', 'EUR', '', 15000000 + m / 3 * 5000000,
				5000000 - m / 3 * 5000000, at, at, at, at` + fees,
		`daily_promotions (account, day, subscription, offering, promotion, discount, bonus)
			SELECT id, at::DATE, id, 'home', 'welcome', 5000000, 0` + fees + ` AND m < 3`,
	} {
		for first := 1; first <= n; first += 50_000 {
			part := strings.Replace(insert, "generate_series(1,", fmt.Sprintf("generate_series(%d,", first), 1)
			c.Exec(`INSERT INTO `+part, min(first+49_999, n), c.Now().UnixMicro())
		}
		c.Exec(`ANALYZE ` + strings.Fields(insert)[0])
	}
}

// BenchmarkHome times an admin's home page. CUSTOMERS sets the size of the base.
func BenchmarkHome(b *testing.B) {
	n, _ := strconv.Atoi(os.Getenv("CUSTOMERS"))
	c := testkit.Start(b)
	fillYears(c, cmp.Or(n, 20_000))
	filled := time.Now()
	testkit.Must(b, c.Server.Office().Reports.RollUp(b.Context()))
	rolled := time.Since(filled)
	c.Exec(`ANALYZE`)
	c.Post("/v1/installation/settings", testkit.Body{"checklist_hidden": true}, nil)
	owner := c.User("owner", access.Admin)
	complete := func(address string) time.Duration {
		began := time.Now()
		for strings.Contains(c.Page(owner, address).Body, "Being computed") {
			time.Sleep(time.Second)
		}
		took := time.Since(began)
		c.Lacks(c.Page(owner, address).Text(), "Not available", "Not counted")
		return took
	}
	first := complete("/console/")
	for b.Loop() {
		c.Page(owner, "/console/")
	}
	b.ReportMetric(first.Seconds(), "s-until-first-figures")
	b.ReportMetric(rolled.Seconds(), "s-to-roll-up")
	b.ReportMetric(complete("/console/?period=last_12_months").Seconds(), "s-until-figures-of-a-year")
	b.ReportMetric(complete("/console/customers?current=true").Seconds(), "s-list-current")
	b.ReportMetric(complete("/console/customers?current=true&only=count").Seconds(), "s-count-current")
	for name, query := range map[string]string{
		"mrr":             "recurring-revenue?period=last_month",
		"mrr-by-customer": "recurring-revenue?period=last_month&by=customer",
		"mrr-of-a-year":   "recurring-revenue?period=last_12_months&by=month",
		"arpu":            "arpu?period=last_month",
	} {
		began := time.Now()
		owner.Get("/v1/reports/"+query, &struct{}{})
		b.ReportMetric(time.Since(began).Seconds(), "s-"+name)
	}
}
