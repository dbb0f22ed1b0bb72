package suite_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"meridian/central/core/access"
	"meridian/central/office/sales/changes"
	"meridian/central/office/sales/mass"
	"meridian/central/office/sales/mass/retire"
	"meridian/central/office/testkit"
)

func forecastPlans(t testing.TB, c *testkit.Client, terms body) (f retire.ForecastReport) {
	t.Helper()
	terms["name"] = "One catalog"
	c.Post(retire.Route, terms, &f)
	testkit.Eventually(t, "the forecast is ready", func() bool {
		c.Get(retire.Route+"/"+f.ID, &f)
		return f.Ready
	})
	return f
}

func (w massWorld) publishFlat(id, price, more string) {
	w.Post("/v1/offerings", fmt.Sprintf("id: %s\nname: %[1]s\ncurrency: EUR\nservice: internet\noverrun: owed\n"+
		"profile: {session_limit: 9, interim: 60s}\nrecurring: [{name: fee, every: month, price: %s}]\n%s", id, price,
		more), nil)
}

func (w massWorld) flatSubscriber(id string) { w.flatSubscriberOn(id, "old") }

func (w massWorld) flatSubscriberOn(id, plan string) {
	w.Post("/v1/customers", body{"id": id, "kind": "individual", "name": id}, nil)
	w.Post("/v1/accounts", body{"id": id, "customer": id, "currency": "EUR"}, nil)
	w.Post("/v1/subscriptions", body{"id": id, "account": id, "home": "north", "login": id, "password": "secret",
		"offering": plan}, nil)
}

func (w massWorld) wave(f retire.ForecastReport) (m mass.MassChange) {
	w.Post(retire.Route+"/"+f.ID+"/waves", body{}, &m)
	return awaitMass(w.T, w.Client, m.ID, func(m mass.MassChange) bool { return m.State == mass.Ready })
}

func TestTheRuleOfARetirementChoosesThePlan(t *testing.T) {
	w := massWorld{testkit.Shared(t)}
	w.publishFlat("old", "20", "")
	w.publishFlat("cheap", "15", "")
	w.publishFlat("near", "21", "")
	w.publishFlat("southern", "20", "eligibility: {regions: [south]}")
	w.publishFlat("lure", "40", "promotions: [{id: half, name: Half, kind: discount, percent: 50%, periods: 3}]")
	w.flatSubscriber("anna")
	w.flatSubscriber("omar")
	w.Exec(`INSERT INTO churn_models (number, invented, report) VALUES (1000, false, '{}')`)
	w.Exec(`INSERT INTO churn_scores (customer, model, risk, risk_group, reasons) VALUES ('anna', 1000, 1, 'high', '[]')`)
	analyst := w.User("ana", access.Analyst)
	for _, x := range []struct{ name, targets, prefer, rise, want string }{
		{"the closest", "cheap near southern lure", "closest", "", "near 2.00, at risk 1"},
		{"the cheapest", "cheap near", "cheapest", "", "cheap -10.00, at risk 0"},
		{"a limit", "cheap near", "closest", "4", "cheap -10.00, at risk 0"},
		{"another region's plan", "southern", "closest", "", "not_sold 0.00, at risk 0"},
		{"a promotion that runs out", "southern lure", "closest", "50", "dearer 0.00, at risk 0"},
	} {
		terms := body{"plans": []string{"old"}, "targets": strings.Fields(x.targets), "prefer": x.prefer, "max_rise": x.rise}
		f := forecastPlans(t, analyst.Client, terms)
		w.Equal(x.name, fmt.Sprint(f.Moves[0].Target, f.Moves[0].Reason, " ", f.All.Change, ", at risk ",
			f.All.AtRisk), x.want)
		analyst.Refused(http.StatusForbidden, http.MethodPost, retire.Route+"/"+f.ID+"/waves", body{})
	}
	for field, value := range map[string]any{"max_rise": "-1", "day": w.Now().Format(time.DateOnly),
		"targets": []string{"old"}} {
		terms := body{"name": "x", "plans": []string{"old"}, "targets": []string{"near"}}
		terms[field] = value
		w.Contains(fmt.Sprint(w.Refused(http.StatusBadRequest, http.MethodPost, retire.Route, terms)), field)
	}
}

func TestAWaveKeepsToItsNoticeAndItsPrices(t *testing.T) {
	t.Parallel()
	w := massWorld{testkit.Start(t)}
	w.publishFlat("old", "20", "")
	w.publishFlat("near", "21", "")
	w.flatSubscriber("anna")
	terms := body{"plans": []string{"old"}, "targets": []string{"near"}}
	m := w.wave(forecastPlans(t, w.Client, terms))
	w.Want("anna ready no e-mail or SMS reaches the customer, so send a letter", w.rows(m))
	w.publishFlat("near", "29", "")
	w.Want("anna failed a plan has a new version since the forecast", w.rows(w.run(m, massDone)))

	f := forecastPlans(t, w.Client, terms)
	w.Pass(5 * 24 * time.Hour)
	m = w.wave(f)
	w.Pass(5 * 24 * time.Hour)
	w.Want("anna failed it is too late for the notice", w.rows(w.run(m, massDone)))

	w.run(w.wave(forecastPlans(t, w.Client, terms)), massPlaced)
	var outlook changes.Outlook
	w.Get("/v1/customers/anna/service-changes", &outlook)
	w.Want("near true", outlook.Scheduled[0].Offering, outlook.Scheduled[0].StaffOnly)
	held := forecastPlans(t, w.Client, terms).Moves[0]
	w.Want("refused the service already has a running order", held.Reason, held.Note)
}

func TestPlanChangesOfACrowdedHourGoAhead(t *testing.T) {
	t.Parallel()
	w := massWorld{testkit.Start(t)}
	anna := w.Subscriber("Anna", "anna", "north", "90")
	var made changes.Change
	w.Post("/v1/service-changes", body{"process": "plan_change", "subscription": anna.Subscription, "offering": "metered",
		"date": w.Now().AddDate(0, 0, 3).Format(time.DateOnly)}, &made)
	const same = `version, process, steps, state, step, owner, assignee, customer, account, subscription, region, lead,
		offering, created_at, due_at`
	w.Exec(`INSERT INTO sales_orders (id, number, scheduled_at, ` + same + `) SELECT 'copy' || n::TEXT, 10 + n,
		scheduled_at - INTERVAL '1 second', ` + same + ` FROM sales_orders, generate_series(1, 1000) AS t (n)`)
	const commands = `SELECT body::JSONB ->> 'not_before' FROM orders WHERE action = 'change_offering'`
	w.SetClock(made.ScheduledAt.Add(-10 * time.Minute))
	for range 2 { // the second look begins after the first has sent what it would
		before := w.Env.DB.Busy()["sales.ahead"]
		w.Await("a look at the crowd", func() bool { return w.Env.DB.Busy()["sales.ahead"] > before })
	}
	w.Want("[]", w.Texts(commands))
	w.SetClock(made.ScheduledAt.Add(-5 * time.Minute))
	w.Await("the command", func() bool { return len(w.Texts(commands)) > 0 })
	w.Want(fmt.Sprintf("[%d] 1000", made.ScheduledAt.Unix()), w.Texts(commands),
		w.Number(`SELECT count(*) FROM sales_orders WHERE state = 'open'`))
}

func TestARetirementGuessesNoAddOnAndNoLongerPeriod(t *testing.T) {
	t.Parallel()
	w := massWorld{testkit.Start(t)}
	w.publishFlat("old", "20", "")
	w.Post("/v1/offerings", `
- {id: old-ip, name: Static IP, currency: EUR, service: partner, requires_service: internet,
   recurring: [{name: fee, every: month, price: 5}]}
- {id: old-box, name: Box, currency: EUR, service: partner, requires_one_of: [old],
   recurring: [{name: fee, every: month, price: 3}]}
- {id: ip, name: static ip, currency: EUR, service: partner, recurring: [{name: fee, every: month, price: 3}]}
- {id: router, name: Router, currency: EUR, service: partner, recurring: [{name: fee, every: month, price: 5}]}
- {id: daily, name: Daily, currency: EUR, recurring: [{name: fee, every: day, price: 1}]}
`, nil)
	w.flatSubscriber("anna")
	w.flatSubscriberOn("omar", "daily")
	for _, plan := range []string{"old-ip", "old-box"} {
		w.Post("/v1/subscriptions", body{"id": plan, "account": "anna", "home": "north", "login": plan,
			"password": "secret", "offering": plan}, nil)
	}
	for _, x := range []struct{ name, plan, table, want string }{
		{"the same name, not the same price", "old-ip", "", "ip"},
		{"no plan of its name", "old-box", "", retire.NoLike},
		{"a pair", "old-box", "old-box=router", "router"},
		{"a pair before the name", "old-ip", "old-ip=router", "router"},
		{"from days to months", "daily", "", retire.OtherTerms},
		{"the same as a pair", "daily", "daily=old", "old"},
	} {
		f := forecastPlans(t, w.Client, body{"plans": []string{x.plan}, "targets": []string{"ip", "router", "old"},
			"table": strings.Fields(x.table)})
		w.Equal(x.name, f.Moves[0].Target+f.Moves[0].Reason, x.want)
	}
	for _, table := range []string{"old-ip", "old=ip", "old-ip=old", "old-ip=ip old-ip=router"} {
		terms := body{"name": "x", "plans": []string{"old-ip"}, "targets": []string{"ip", "router"}, "table": strings.Fields(table)}
		w.Contains(fmt.Sprint(w.Refused(http.StatusBadRequest, http.MethodPost, retire.Route, terms)), "table")
	}
}
