package suite_test

import (
	"fmt"
	"testing"
	"time"

	"meridian/central/core/accounts/imports"
	"meridian/central/database/testdb"
	"meridian/central/office/sales/mass"
	"meridian/central/office/testkit"
)

// atMost bounds the statements that some kinds of work send during a step.
func (w massWorld) atMost(limit int, what string, kinds []string, step func()) {
	w.T.Helper()
	before := w.Env.DB.Statements()
	step()
	after, sent := w.Env.DB.Statements(), 0
	for _, kind := range kinds {
		sent += after[kind] - before[kind]
	}
	w.T.Logf("%s: %d statements", what, sent)
	if sent == 0 || sent > limit {
		w.T.Errorf("%s took %d statements, want at most %d", what, sent, limit)
	}
}

func TestMassPlanChangesReadForTheBatch(t *testing.T) {
	t.Parallel()
	const size = 100
	w := massWorld{testkit.StartAt(t, nextMarch())}
	w.publishFlat("near", "21", "")
	w.publishFlat("used", "18", "usage: [{name: data, unit: bytes, rates: [{price: 1.00 per GB}]}]\n"+
		"reservation: {quota: 10MB, ttl: 180s}")
	w.crowd(size)
	w.twoMonths()

	w.atMost(2*size, "the forecast", []string{"mass.forecast", "retire.load"}, func() {
		f := forecastPlans(t, w.Client, body{"plans": []string{"home"}, "targets": []string{"used"}})
		w.Want("map[planned:100] 100.00", f.States, f.All.Change) // 2.00 less in fees, and 3 GB
	})
	var m mass.MassChange
	day := w.Now().AddDate(0, 0, 10).Format(time.DateOnly)
	for _, x := range []struct{ plan, when string }{
		{"used", "now"}, {"near", "period_end"}, {"near", day}, {"near", "now"},
	} {
		w.atMost(size/2, fmt.Sprint("the preview of ", x), []string{"mass.try"}, func() {
			m = w.preview(body{"action": "change_plan", "offering": x.plan, "when": x.when, "list": "subscriptions",
				"all": true})
			w.Want("map[ready:100] 100.00", m.Rows, m.Totals[0].Monthly)
		})
	}
	// A serialization failure repeats a batch, so the limit leaves room above the 11 for each row.
	w.atMost(30*size, "the run", []string{"mass.run"}, func() { w.Want("map[sent:100]", w.run(m, massPlaced).Rows) })
}

// A customer with two services is previewed by placing the orders, and without reading ahead.
func TestAPreviewThatReadsAheadEqualsOneThatPlacesItsOrders(t *testing.T) {
	t.Parallel()
	w := massWorld{testkit.StartAt(t, nextMarch())}
	w.publishFlat("near", "21", "")
	day := func(days int) string { return w.Now().AddDate(0, 0, days).Format(time.DateOnly) }
	kinds := []string{"rich", "poor", "busy", "barred"}
	for _, kind := range kinds {
		for _, twin := range []string{"alone", "shared"} {
			deposit := map[bool]string{true: "41", false: "90"}[kind == "poor"]
			s := w.Subscriber(kind+twin, kind+"-"+twin, "north", deposit)
			if twin == "shared" {
				w.Post("/v1/accounts", body{"id": kind, "customer": s.Customer, "currency": "EUR"}, nil)
			}
		}
	}
	w.twoMonths()
	for _, kind := range kinds {
		w.Post("/v1/subscriptions", body{"account": kind, "home": "north", "login": kind + "-other",
			"password": "secret", "offering": "home"}, nil)
	}
	for _, twin := range []string{"alone", "shared"} {
		id := func(kind string) string {
			return w.Text(`SELECT id FROM subscriptions WHERE login = $1`, kind+"-"+twin)
		}
		w.Post("/v1/service-changes", body{"process": "termination", "subscription": id("busy"), "reason": "moving",
			"date": day(9)}, nil)
		w.Post("/v1/orders", body{"subscription": id("barred"), "action": "bar", "reason": "abuse"}, nil)
	}
	w.answer()
	const rowsOf = `SELECT r.state || ' ' || r.note || ' ' || r.amount::TEXT || ' ' || r.monthly::TEXT || ' ' ||
			r.effective_at::TEXT FROM mass_rows AS r JOIN subscriptions AS s ON s.id = r.subscription
		WHERE r.mass_change = $1 AND s.login LIKE $2 ORDER BY s.login`
	for _, plan := range []string{"near", "metered"} {
		for _, when := range []string{"now", "period_end", day(5)} {
			m := w.preview(body{"action": "change_plan", "offering": plan, "when": when, "list": "subscriptions", "all": true})
			alone := w.Texts(rowsOf, m.ID, "%-alone")
			w.Equal(plan+" at "+when, fmt.Sprint(len(alone), alone), fmt.Sprint(4, w.Texts(rowsOf, m.ID, "%-shared")))
			w.Contains(fmt.Sprint(alone), "ready", "skipped the service already has a running order")
		}
	}
	w.Want("0", w.Number(`SELECT count(*) FROM orders WHERE action = 'change_offering'`))
}

func TestAnImportRefreshesTheStatistics(t *testing.T) {
	t.Parallel()
	w := testkit.Start(t)
	rows := make([]imports.Row, 400)
	for i := range rows {
		login := fmt.Sprint("line", i)
		rows[i] = imports.Row{Name: login, Login: login, Password: "secret", Offering: "home", Region: "north"}
	}
	postgres := !testdb.Cockroach(t)
	if postgres {
		w.Exec(`ALTER TABLE subscriptions SET (autovacuum_enabled = false)`)
	}
	w.Post("/v1/imports/subscribers", body{"rows": rows}, nil)
	w.Await("a look at the tables", func() bool { return w.Env.DB.Busy()["statistics.grown"] > 0 })
	if postgres { // CockroachDB refreshes its own
		w.Await("the planner knows the services", func() bool {
			return w.Number(`SELECT reltuples::INT8 FROM pg_class WHERE oid = 'subscriptions'::REGCLASS`) == 400
		})
		w.Exec(`ALTER TABLE subscriptions RESET (autovacuum_enabled)`)
	}
}
