package suite_test

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"
	"time"

	"meridian/central/api"
	"meridian/central/core/access"
	"meridian/central/office/billing/runs/losttime"
	"meridian/central/office/insight/reports"
	"meridian/central/office/network/live"
	"meridian/central/office/testkit"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/region/uptime"
	"meridian/internal/send/mail/mailtest"
)

// figures were worked out from the events in reports_world_test.go.
var figures = map[string]string{
	// North: 24 + 4.995 + 0.50 − 2. South: 19 + 3 + 7.
	"revenue": `south EUR 29.00 29.00; north EUR 27.495 26.995; south EUR imported:acme 11.00 11.00; north JPY 3000 3000
		= EUR 56.495 55.995; = EUR imported:acme 11.00 11.00; = JPY 3000 3000`,
	"revenue?by=branch&currency=eur&source=meridian":  `EUR 49.495 48.995; acme EUR 7.00 7.00; = EUR 56.495 55.995`,
	"revenue?by=service&currency=EUR&source=meridian": `iptv EUR 24.00 24.00; internet EUR 23.995 23.995; EUR 8.50 8.00; = EUR 56.495 55.995`,
	"revenue?by=offering&region=south&source=meridian&compare=previous": `home EUR 19.00/0.00 19.00/0.00; EUR 10.00/0.00 10.00/0.00
		tv EUR 0.00/30.00 0.00/30.00; = EUR 29.00/30.00 29.00/30.00`,
	"revenue?by=customer&offering=-": `cat EUR 7.00 7.00; dan EUR 3.00 3.00; ` +
		`bob EUR 0.50 0.00; ann EUR -2.00 -2.00; = EUR 8.50 8.00`,
	"revenue?by=month&period=this_year&customer=ann":                        `2025-01 EUR 20.00 20.00; 2025-02 EUR 22.00 22.00; = EUR 42.00 42.00`,
	"revenue?currency=EUR&source=meridian&limit=1&after=1&compare=previous": `north EUR 27.495/20.00 26.995/20.00; = EUR 56.495/50.00 55.995/50.00`,
	// The two adjustments are backdated, and the ledger has them on their real day.
	"revenue-ledger?currency=EUR": `south EUR 29.00 0.00 0.00 -7.00 0.00 0.00 22.00; north EUR 27.495 0.00 1.50 2.00 0.00 3.00 27.995
		= EUR 56.495 0.00 1.50 -5.00 0.00 3.00 49.995`,
	"revenue-ledger?from=2025-01-01&by=none": `EUR 50.00 0.00 0.00 0.00 0.00 3.75 46.25; = EUR 50.00 0.00 0.00 0.00 0.00 3.75 46.25`,
	// Earned: cat's January fee adds 8 of 30 days. March has 6 days of dan's fee, 11 of ann's and 7 of fay's.
	"arpu": `south EUR 20.00 2 40.00 11.00 0 0.00 0 44.20 22.10; north EUR 9.17 3 27.495 0.00 2 66.67 0 18.695 6.23
		north JPY 3000 1 3000 0 0 0.00 0 2300 2300
		= EUR 13.50 5 67.495 11.00 2 50.00 0 62.895 12.58; = JPY 3000 1 3000 0 0 0.00 0 2300 2300`,
	// ann has 6.00 off for 19 of 30 days, and bob 0.25 off usage. eve was never charged her fee of 20.00.
	"list-price-to-cash?region=north&currency=EUR#list,promotions,other_credits,charges,unexplained,earned,cash": `` +
		`44.245 4.05 2.00 0.50 20.00 18.695 -5.00; = 44.245 4.05 2.00 0.50 20.00 18.695 -5.00`,
	// cat's bonus of 5.00, less 2.00 taken back, is of a promotion without an author.
	"list-price-to-cash?by=employee,reason&currency=EUR#employee,reason,other_credits,bonuses": `` +
		`friend 0.00 3.00; fin outage 2.00 0.00; = 2.00 3.00`,
	// dan joins with 1.00 off, and ann changes from 20.00 to 30.00 with 6.00 off.
	// 30.00 every 30 days is 30.42 a month, and 24.34 after a fifth is taken off.
	"recurring-revenue": `south EUR 30.42 19.00 0.00 -10.42 0.00 39.00 1.00 0.00 0.00 0.00
		north EUR 40.00 0.00 4.34 0.00 -20.00 24.34 6.08 0.00 0.00 0.00; north JPY 1000 0 1000 0 0 2000 0 0 0 0
		= EUR 70.42 19.00 4.34 -10.42 -20.00 63.34 7.08 0.00 0.00 0.00; = JPY 1000 0 1000 0 0 2000 0 0 0 0`,
	"charged-invoiced-collected?currency=EUR": `south EUR 29.00 0.00 40.00 137.93; ` +
		`north EUR 26.995 131.00 -5.00 -18.52; south EUR imported:acme 11.00 0.00 12.00 109.09
		= EUR 55.995 131.00 35.00 62.51; = EUR imported:acme 11.00 0.00 12.00 109.09`,
	"payments": `manual EUR 1 40.00 15.00 25.00; EUR imported:acme 1 12.00 0.00 12.00; kiosk EUR 1 10.00 0.00 10.00; manual JPY 1 5000 0 5000
		= EUR 2 50.00 15.00 35.00; = EUR imported:acme 1 12.00 0.00 12.00; = JPY 1 5000 0 5000`,
	"payments?by=day&channel=kiosk": `2025-02-01 EUR 1 10.00 0.00 10.00; = EUR 1 10.00 0.00 10.00`,
	"receivables?from=2025-01-01":   `north EUR 28.00 0.00 20.00 0.00 8.00 0.00 28.00; = EUR 28.00 0.00 20.00 0.00 8.00 0.00 28.00`,
	"top-debtors": `bob EUR 100.50 100.50 0.00 0.00 0.00 0.00 0.00; eve EUR 49.00 0.00 21.00 20.00 0.00 8.00 49.00
		= EUR 149.50 100.50 21.00 20.00 0.00 8.00 49.00`,
	"adjustments": `oleg EUR imported:acme 1 4.00 0.00; fin EUR 2 2.00 7.00; admin EUR 1 0.00 3.00
		= EUR 3 2.00 10.00; = EUR imported:acme 1 4.00 0.00`,
	// cat has 60 − 30 − 7 and a bonus of 3, and dan 40 − 19 − 3.
	"customer-balances?region=south": `south EUR 0.00 0.00 0.00 44.00 0.00; = EUR 0.00 0.00 0.00 44.00 0.00`,
	// 6 of the 30 days that cost dan 19.00 are in March.
	"deferred-revenue?region=south": `south EUR 3.80 0.00; = EUR 3.80 0.00`,

	"customer-base": `north 4 0 2 -2 2 50.00 0 0 0; south 1 1 0 1 2 0.00 0 0 0; = 5 1 2 -1 4 40.00 0 0 0`,
	"customer-base?by=customer&nonzero=churn": `bob 1 0 1 -1 0 100.00 0 0 0; eve 1 0 1 -1 0 100.00 0 0 0; = 5 1 2 -1 4 40.00 0 0 0`,
	"customer-base?by=offering&region=south":  `home 0 2 0 2 2 0 0 0; tv 1 0 1 -1 0 100.00 0 0 0; = 1 1 0 1 2 0.00 0 0 0`,
	"activity":                                `north 4 2 2 50.00; south 2 1 1 50.00; = 6 3 3 50.00`,
	"cohorts":                                 `2024-10 3 1 100.00 100.00; 2025-01 2 2 100.00; 2025-02 1 1; = 6 4 100.00 100.00`,
	"tickets?by=branch":                       `4 2 3 1; acme 1 1 0 0; = 5 3 3 1`,
	"revenue-ledger?by=branch&currency=EUR":   `EUR 49.495 0.00; acme EUR 7.00 0.00; = EUR 56.495 0.00`,
	"plan-changes":                            `home tv 1 1; tv home 1 1; = 2 2`,
	"promotions": `spring EUR 5.00 5.00 0.00 2 2.50; friend EUR 3.00 0.00 3.00 1 3.00; ` +
		`loyal EUR 2.25 2.25 0.00 2 1.13; = EUR 10.25 7.25 3.00 4 2.56`,
	"referrals?by=customer": `dan EUR 1 0 0.00 22.00; cat EUR 0 1 3.00 0.00; = EUR 1 1 3.00 22.00`,
	"partner-shares":        `Hall: Co EUR 24.00 3.00 0.00; = EUR 24.00 3.00 0.00`,
	// cat's session began in January, and its only record is of February. Both reports of traffic count it there.
	"top-users?region=south&source=meridian#traffic": `60000000000; = 60000000000`,
	// On nas-1 one session begins as the other ends.
	"traffic": `south nas-3 60000000000 54000000000 6000000000 1 1; north nas-1 15000000000 13500000000 1500000000 2 1
		north nas-2 1000000000 900000000 100000000 1 1; south old imported:acme 100 70 30 1 1
		= 76000000000 68400000000 7600000000 4 2; = imported:acme 100 70 30 1 1`,
	"top-users?region=north": `bob 10000000000 9000000000 1000000000 7200; ` +
		`eve 6000000000 5400000000 600000000 5400; = 16000000000 14400000000 1600000000 12600`,
	// nas-1: 108 Gbit in 3 hours, of 2 hours at 50 Mbit/s and one at 100.
	"connection-quality?region=north":             `north nas-1 2 1 50.00 7 10000000 15.00; north nas-2 1 0 0.00 0 4000000 4.00; = 3 1 33.33 7 9142857 12.80`,
	"connection-quality?by=customer&customer=bob": `bob 1 1 100.00 5 10000000 20.00; = 1 1 100.00 5 10000000 20.00`,

	"tickets":                         `connection 3 2 2 1; billing 2 1 1 0; = 5 3 3 1`,
	"tickets?by=region&priority=high": `north 2 2 1 1; south 1 0 1 0; = 3 2 2 1`,
	// Ticket 4 is unanswered and late. Ticket 5 is within both targets, so it is in neither share.
	"sla":          `network 3 2 33.33 100.00 10800 86400; billing 2 1 100.00 0.00 1800 345600; = 5 3 50.00 50.00 7800 216000`,
	"satisfaction": `olga 2 66.67 1 1 50.00; nils 1 100.00 0 0 0.00; = 3 75.00 1 1 33.33`,

	"availability?by=none&customer=ann": `10800 0 1 99.5536; = 10800 0 1 99.5536`,
	"compensation?by=none&customer=ann": `EUR 0.20 2 10800 0 1 99.5536; = EUR 0.20 2 10800 0 1 99.5536`,
	// Ann lost two hours at one NAS and a further hour at another, so they share her month as 2 to 1.
	"availability?by=nas&customer=ann": `nas-1 7200 0 1 99.5536; nas-2 3600 0 0 99.5536; = 10800 0 1 99.5536`,

	"terminations": `1 1; price 1 1; = 2 2`,
}

func TestReports(t *testing.T) {
	w := newReportsWorld(t)
	w.lose("02-10 12:00", "nas-1")
	w.lose("02-10 13:00", "nas-2")
	w.refuse("02-03", 3)
	w.refuse("02-04", 5)
	w.refuse("02-04", 5)
	t.Run("figures", w.testFigures)
	t.Run("ledger", w.testLedger)
	t.Run("periods", w.testPeriods)
	t.Run("access", w.testAccess)
	t.Run("files", w.testFiles)
	t.Run("the same everywhere", w.testSameEverywhere)
	t.Run("the running month", w.testRunningMonth)
	t.Run("dashboard", w.testDashboard)
	t.Run("schedule", w.testSchedule) // it moves the clock
}

// lose stores an outage in which ann lost two hours, and got 0.10.
func (w *reportsWorld) lose(when, nas string) {
	from, to := at(when), at(when).Add(2*time.Hour)
	lost := uptime.Spans{{From: from.Unix(), To: to.Unix()}}
	w.Exec(`INSERT INTO outages (id, title, regions, notice, history, started_at, updated_at, resolved_at)
		VALUES ($1, '', '{north}', '{}', '[]', $2, $2, $3)`, when, from, to)
	w.Exec(`INSERT INTO outage_lines (outage, subscription, account, region, nas, state, lost, lost_seconds)
		VALUES ($1, 's-ann', 'a-ann', 'north', $3, 'back', $2, 7200)`, when, lost, nas)
	w.Tx((&losttime.Credit{Account: "a-ann", Subscription: "s-ann", Outage: when, Currency: "EUR", Lost: lost,
		Given: 100_000}).Save)
}

// refuse answers the centre's query as north would, with a growing line for bob and a fixed one for an unknown login.
func (w *reportsWorld) refuse(when string, count uint64) {
	log := must(json.Marshal(body{"logins": []live.LoginAttempt{
		{Node: "n1", NAS: "nas-1", Login: "bob", Reason: "password", First: at("02-03"), At: at(when), Count: count},
		{Node: "n1", NAS: "nas-1", Login: "bob", Reason: "password", First: at("02-02"), At: at("02-03"), Count: 9, Restored: true},
		{Node: "n1", NAS: "nas-1", Login: "no\x00body", Reason: "unknown", First: at("02-03"), At: at("02-03"), Count: 2}}}))
	w.Exec(`INSERT INTO region_contacts (region, heard_at, node, backlog) VALUES ('north', '2200-01-01', 'n1', 0) ON CONFLICT (region) DO NOTHING`)
	w.Await("the refusals are stored", func() bool {
		done := make(chan error, 1)
		go func() { done <- w.Server.Office().Reports.SampleRefusals(w.T.Context()) }()
		w.Await("the sample ends", func() bool {
			w.Exec(`UPDATE region_queries SET answer = $1 WHERE answer IS NULL`, log)
			return len(done) > 0
		})
		if err := <-done; err != nil {
			w.T.Fatal(err)
		}
		return w.Number(`SELECT coalesce(sum(refusals), 0)::INT8 FROM login_refusals`) >= int64(count)+2
	})
}

func (w *reportsWorld) testFigures(t *testing.T) {
	tested := map[string]bool{}
	for query, want := range figures {
		tested[expect(t, w.Client, query, want).Name] = true
	}
	var list api.List[reports.ReportInfo]
	w.Get("/v1/reports", &list)
	admin, north := w.User("root", access.Admin), w.User("root-north", access.Admin, "north")
	for _, info := range list.Items {
		if !tested[info.Name] {
			t.Errorf("%s has no figures in this test", info.Name)
		}
		if !slices.Contains(info.Dimensions, "branch") {
			t.Errorf("%s cannot be grouped by branch", info.Name)
		}
		// A user of one region gets, under every grouping, the totals of that region.
		var want reports.ReportResult
		w.Get(february(info.Name+"?by=none&region=north"), &want)
		first := info.Measures[0]
		if info.Name == "list-price-to-cash" { // by employee it has only what staff give
			first = "other_credits"
		}
		for by := range slices.Chunk(info.Dimensions, 3) {
			var got reports.ReportResult
			north.Get(february(info.Name+"?compare=previous&by="+strings.Join(by, ",")), &got)
			for i, total := range want.Totals {
				if i >= len(got.Totals) || got.Totals[i][first] != total[first] {
					t.Errorf("%s by %v: totals %v, want %v", info.Name, by, got.Totals, want.Totals)
				}
			}
			testkit.Lacks(t, string(must(json.Marshal(got))), "south", `"cat"`, `"dan"`, "acme", "nas-3")
		}
		if file := w.Do("GET", february(info.Name+"?format=parquet&compare=previous"), "", nil).Body; !strings.HasSuffix(file, "PAR1") {
			t.Errorf("%s as Parquet: %.200q", info.Name, file)
		}
		page := w.Page(admin, "/console/reports/"+info.Name+"?period=last_month").Text()
		if testkit.Contains(t, page, "Total"); !slices.Contains(info.Dimensions, "queue") {
			testkit.Contains(t, page, "region south is complete only until")
		}
	}
	testkit.Contains(t, w.Page(w.User("anna", access.Analyst),
		"/console/reports/tickets?period=last_month&by=category,priority").Text(), "Connection problem High")
}

func (w *reportsWorld) testLedger(t *testing.T) {
	var r reports.ReportResult
	if w.Get("/v1/reports/revenue?period=this_year&source=meridian", &r); len(r.Totals) != 2 {
		t.Fatal(r.Totals)
	}
	for _, total := range r.Totals {
		booked := -w.Number(`SELECT sum(amount)::INT8 FROM ledger_balances WHERE unit = '` + total["currency"] + `'
			AND (account LIKE 'income/%' OR account LIKE 'liability/partner:%' OR account = '` + journal.OverrunAbsorbed + `')`)
		if testkit.Micro(total["revenue"]) != booked {
			t.Errorf("revenue is %v, and the general ledger has %d", total, booked)
		}
	}
	testkit.Contains(t, w.Do("GET", "/v1/books/receivables?through=2025-02-28", "", nil).Body, `"149.50"`)
}

func (w *reportsWorld) testPeriods(t *testing.T) {
	w.Post("/v1/regions", body{"name": "east"}, nil)
	for query, want := range map[string]string{
		"":                                   "2025-03-01 2025-03-31 2025-02-01 2025-02-15 south",
		"period=last_week&region=north":      "2025-03-03 2025-03-09 2025-02-24 2025-03-02",
		"period=last_quarter":                "2024-10-01 2024-12-31 2024-07-01 2024-09-30",
		"period=last_12_months":              "2024-03-01 2025-02-28 2023-03-01 2024-02-29 south",
		"from=2024-12-01&through=2025-01-31": "2024-12-01 2025-01-31 2024-10-01 2024-11-30",
		"through=2025-02-26":                 "2025-02-01 2025-02-26 2025-01-06 2025-01-31",
	} {
		var r reports.ReportResult
		w.Get("/v1/reports/revenue?compare=previous&"+query, &r)
		got := strings.Join([]string{r.From, r.Through, r.PreviousFrom, r.PreviousThrough}, " ")
		for _, gap := range r.Incomplete {
			got += " " + gap.Region
		}
		if got != want {
			t.Errorf("%s: %s, want %s", query, got, want)
		}
	}
	for query := range strings.FieldsSeq(`from=2025-02-30 through=2025-01-01&from=2025-02-01 through=2100-01-01&from=2000-01-01 by=nas by=region)
		nas=1 sort=1 nonzero=region format=pdf period=soon limit=0 after=-1 offering=%00 offering=%ff`) {
		field, _, _ := strings.Cut(query, "=")
		if got := w.Do("GET", "/v1/reports/revenue?"+query, "", nil); got.Status != 400 || field != "offering" && !strings.Contains(got.Body, `"`+field+`"`) {
			t.Errorf("%s: %d %s", query, got.Status, got.Body)
		}
	}
	expect(t, w.Client, "revenue?offering=it's@from", "")
	w.Refused(404, "GET", "/v1/reports/profit", nil)

	// A new region is incomplete only once its first watermark is overdue.
	beginLedger(w.World, "east", at("03-15")).Ingest()
	testkit.Lacks(t, w.Do("GET", "/v1/reports/revenue", "", nil).Body, `"east"`)
	w.Exec(`UPDATE epochs SET started_at = $1 WHERE region = 'east'`, at("03-14").UnixMicro())
	testkit.Contains(t, w.Do("GET", "/v1/reports/revenue", "", nil).Body, `"east"`)
	w.Exec(`UPDATE regions SET revoked = TRUE WHERE name = 'east'`)
}

func (w *reportsWorld) testAccess(t *testing.T) {
	noc, marketer, analyst := w.User("noc", access.NOC), w.User("marketer", access.Marketer), w.User("analyst", access.Analyst, "north")
	testkit.Lacks(t, noc.Do("GET", "/v1/reports", "", nil).Body, "currency")
	testkit.Contains(t, noc.Do("GET", february("top-users"), "", nil).Body, "=BOB")
	testkit.Lacks(t, analyst.Do("GET", february("top-users?format=csv"), "", nil).Body, "BOB")
	noc.Refused(403, "GET", february("revenue"), nil)
	noc.Refused(403, "GET", february("top-users?format=csv"), nil)
	noc.Refused(403, "POST", "/v1/saved-reports", body{"title": "x", "report": "traffic", "schedule": "daily"})
	marketer.Refused(403, "GET", february("revenue?by=customer"), nil)
	marketer.Refused(403, "GET", february("revenue?customer=ann"), nil)
	analyst.Refused(403, "GET", february("revenue?region=south"), nil)
	analyst.Refused(403, "POST", "/v1/saved-reports", body{"title": "x", "report": "revenue", "query": body{"region": "-"}})
	expect(t, analyst.Client, "revenue?customer=cat", "")
}

func (w *reportsWorld) testFiles(t *testing.T) {
	const query = "revenue?by=customer&customer=ann&compare=previous&format="
	file := w.Do("GET", february(query+"csv"), "", nil)
	testkit.Contains(t, file.Body, "customer,customer_name,currency,source,revenue,previous_revenue,charged,"+
		"previous_charged,incomplete_regions\r\nann,'=ANN,EUR,meridian,22.00,20.00,22.00,20.00,south\r\n")
	testkit.Contains(t, w.Do("GET", february(query+"xlsx"), "", nil).Body, "xl/worksheets/sheet1.xml")
	page := w.Page(w.User("exporter", access.Analyst), "/console/reports/payments?period=last_month&export=csv")
	testkit.Contains(t, page.Header.Get("Content-Type")+page.Body, "text/csv", "kiosk,EUR,meridian,1,10.00")
	if n := w.Number(`SELECT count(*) FROM audit_log WHERE operator = 'exporter' AND object = 'report/payments'`); n != 1 {
		t.Errorf("the export has %d audit rows", n)
	}
}

func (w *reportsWorld) home(user testkit.User) testkit.Page { return w.homeAt(user, "/console/") }

func (w *reportsWorld) homeAt(user testkit.User, address string) (page testkit.Page) {
	w.Await("the dashboard is computed", func() bool {
		page = w.Page(user, address)
		return !strings.Contains(page.Body, "Being computed")
	})
	return page
}

// The last 30 days begin on 14 February.
func (w *reportsWorld) testDashboard(t *testing.T) {
	cfo := w.User("cfo", access.Finance)
	testkit.Contains(t, w.home(cfo).Text(), "Monthly recurring revenue 63 EUR", "Customers 4 ", "region south",
		"Churn · February 2025 40.0 %", "Revenue · this month")
	var board api.List[reports.DashboardPanel]
	w.Await("the dashboard is computed", func() bool {
		cfo.Get("/v1/dashboard", &board)
		return board.Items[0].Result != nil
	})
	w.Equal("the dashboard's revenue", board.Items[0].Result.Totals[0]["revenue"], "8.00")
	north := w.home(w.User("cfo-north", access.Finance, "north")).Text()
	testkit.Contains(t, north, "Customers 2 ")
	testkit.Lacks(t, north, "south", "63 EUR")
	noc := w.home(w.User("engineer", access.NOC)).Text()
	testkit.Contains(t, noc, "Traffic", "Drops")
	testkit.Lacks(t, noc, "EUR", "Not available")
}

func (w *reportsWorld) testSchedule(t *testing.T) {
	owner, guest, moved := w.User("olga", access.Analyst), w.User("nils", access.Finance, "north"), w.User("mia", access.Finance)
	draft := body{
		"title": "Year", "report": "revenue", "query": body{"period": "this_year"}, "schedule": "monthly",
		"format": "csv", "with": []string{"nils", "mia"},
	}
	owner.Refused(400, "POST", "/v1/saved-reports", draft)
	for _, login := range []string{"olga", "nils", "mia"} {
		w.Post("/v1/users/"+login, body{"email": login + "@example.net", "language": map[string]string{"nils": "ru"}[login]}, nil)
	}
	owner.Refused(409, "POST", "/v1/saved-reports", draft)
	smtp := mailtest.Start(t)
	w.Post("/v1/notification-channels/email", body{"enabled": true, "server": smtp.Addr, "security": "none", "from": "billing@example.net"}, nil)
	owner.Refused(400, "POST", "/v1/saved-reports", body{"title": "x", "report": "revenue", "with": []string{"nobody"}})
	owner.Refused(400, "POST", "/v1/saved-reports", body{"title": "x", "report": "revenue", "schedule": "daily", "query": body{"from": "2025-01-01"}})
	var first, saved reports.SavedReport
	owner.Post("/v1/saved-reports", draft, &first)
	if owner.Post("/v1/saved-reports", draft, &saved); saved.ID != first.ID || !saved.NextAt.Equal(at("04-01 06:00")) {
		t.Errorf("saved %+v, and then %+v", first, saved)
	}
	moved.Post("/v1/saved-reports", body{"title": "Mine", "report": "traffic"}, nil)
	owner.Post("/v1/saved-reports", body{"title": "Week", "report": "payments", "schedule": "weekly"}, nil)
	w.Post("/v1/users/mia", body{"role": "noc"}, nil)

	w.now.Store(at("05-01").Unix())
	testkit.Eventually(t, "the deliveries end", func() bool {
		return w.Number(`SELECT count(*) FROM jobs WHERE kind = 'reports.deliver' AND state = 'done'`) == 4
	})
	const name = "revenue_2025-01-01_2025-12-31.csv"
	testkit.Contains(t, string(smtp.Wait(t, "Fees, usage", "region south").Files[name]), "south,EUR,meridian,59.00", "north,EUR,meridian,47.495")
	limited := smtp.Wait(t, "Выручка")
	testkit.Contains(t, limited.To[0]+string(limited.Files[name]), "nils@example.net", "47.495")
	testkit.Lacks(t, limited.Text+string(limited.Files[name]), "south")
	if files := smtp.Wait(t, "Payments by channel").Files; len(files["payments_2025-04-21_2025-04-27.xlsx"]) == 0 || len(smtp.Messages()) != 3 {
		t.Errorf("%d e-mails; the weekly one has %d files", len(smtp.Messages()), len(files))
	}
	expect(t, w.Client, "cohorts?period=last_month&cohort=2024-10", "2024-10 3 1 100.00 100.00 33.33; = 3 1 100.00 100.00 33.33")

	list := func(u testkit.User) string { return u.Do("GET", "/v1/saved-reports", "", nil).Body }
	remove := "/v1/saved-reports/" + saved.ID + "/delete"
	w.Refused(404, "POST", remove, body{})
	guest.Post(remove, body{}, nil)
	testkit.Lacks(t, list(guest), "Year")
	testkit.Contains(t, list(owner), "mia: this needs the permission money:read", "2025-06-01")
	owner.Post(remove, body{}, nil)
	testkit.Lacks(t, list(owner), "Year", "Mine")
}

//meridian:deep
func TestBrowserReports(t *testing.T) {
	w := newReportsWorld(t)
	w.now.Store(at("03-01").Unix())
	w.home(w.User("root", access.Admin))
	b := w.Browser(access.Admin)
	b.Open("/console/")
	b.See("63 EUR", "There are several currencies")
	b.Check("dashboard")
	b.Click("Today")
	b.See("=ANN", "24.34 EUR")
	b.Open("/console/reports")
	b.Click("Revenue")
	b.Fill("Period", "Last month")
	b.Fill("Compare with", "Previous period")
	b.Click("Apply")
	b.See("was 20.00 EUR")
	b.Check("report")
	b.Click("27.50 EUR")
	b.See("=ANN", "22.00 EUR", "=BOB")
	b.Click("Save")
	b.Fill("Title", "Northern customers")
	b.Click("Save")
	b.Check("reports")
	b.Click("Northern customers")
	b.See("=ANN", "22.00 EUR")
	w.takeOver()
	b.Open("/console/reports/arpu?by=month&from=2024-09-01&through=2025-02-28")
	b.Fill("Branch", "Old Town")
	b.Click("Apply")
	b.See("Revenue, ARPU and churn", "Imported from the old system")
	b.See("Branch: Old Town")
	b.Wait(`document.querySelectorAll(".marks polyline").length >= 2`)
	b.Check("takeover")
}
