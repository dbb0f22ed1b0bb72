package suite_test

import (
	"context"
	"fmt"
	"testing"
	"time"

	"meridian/central/base/store"
	"meridian/central/core/accounts/imports"
	"meridian/central/database/testdb"
	"meridian/central/office/sales/mass"
	"meridian/central/office/testkit"
)

// atMost bounds the statements that some kinds of work send during a step.
func (w massWorld) atMost(limit int, what string, kinds []string, step func()) {
	w.T.Helper()
	before, busy := w.Env.DB.Statements(), w.Env.DB.Busy()
	step()
	after, sent := w.Env.DB.Statements(), 0
	var took time.Duration
	for _, kind := range kinds {
		sent += after[kind] - before[kind]
		took += w.Env.DB.Busy()[kind] - busy[kind]
	}
	w.T.Logf("%s: %d statements in %v", what, sent, took)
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
	w.runShared(size, m, mass.Sent)
	w.Want("100", w.Number(`SELECT count(*) FROM mass_rows AS r JOIN orders AS o ON o.id = r.command
		AND o.subscription = r.subscription AND o.action = 'change_offering' AND o.cause = 'operator'`))
	w.atMost(size, "storing the results", []string{"regions.ingest"}, w.answer)
	m = w.preview(body{"action": "change_plan", "offering": "home", "when": day, "list": "subscriptions", "all": true})
	w.runShared(size, m, mass.Scheduled)
	w.wantOwnSalesOrders(m, size)
}

func TestOnePlanChangeRepeatsNoRead(t *testing.T) {
	t.Parallel()
	const maxStatements = 32 // with BEGIN and COMMIT
	w := massWorld{testkit.StartAt(t, nextMarch())}
	w.publishFlat("near", "21", "")
	line := w.Sell(testkit.Sale{Login: "anna", Deposit: "90"})
	attempts := 0
	testkit.Must(t, w.Env.DB.Do(t.Context(), "test.change", func(ctx context.Context, tx store.Tx) error {
		attempts++
		_, err := w.Env.Door.Submit(ctx, tx, planChangeOf(line.Subscription, "near"))
		return err
	}))
	w.Equal("orders", w.Number(`SELECT count(*) FROM orders WHERE action = 'change_offering'`), int64(1))
	sent := w.Env.DB.Statements()["test.change"]
	t.Logf("%d statements in %d attempts", sent, attempts)
	if sent == 0 || sent > maxStatements*attempts {
		t.Errorf("a plan change may take %d statements", maxStatements)
	}
}

// runShared runs a mass change whose rows must share their statements. Each of its two transactions sends at most
// 60, and rows that run singly send over 1000. The limit leaves room for serialization failures, which repeat one.
func (w massWorld) runShared(size int64, m mass.MassChange, state string) {
	w.T.Helper()
	w.atMost(360, "the run of "+m.Terms.Action+" at "+m.Terms.When, []string{"mass.run"}, func() {
		w.Equal("rows that are "+state, w.run(m, massPlaced).Rows[state], size)
	})
}

// wantOwnSalesOrders checks that each scheduled row has a sales order for its service, with a hold and the next number.
func (w massWorld) wantOwnSalesOrders(m mass.MassChange, rows int64) {
	w.T.Helper()
	const from = ` FROM mass_rows AS r JOIN sales_orders AS o ON o.id = r.sales_order AND o.subscription = r.subscription
		JOIN sales_holds AS h ON h.sales_order = o.id AND h.value = r.subscription WHERE r.mass_change = $1`
	w.Equal("sales orders", w.Number(`SELECT count(DISTINCT o.number)`+from, m.ID), rows)
	w.Equal("their range of numbers", w.Number(`SELECT max(o.number) - min(o.number) + 1`+from, m.ID), rows)
	w.Equal("the counter", w.Number(`SELECT used FROM counters WHERE name = 'sales_orders'`),
		w.Number(`SELECT max(number) FROM sales_orders`))
}

func TestMassPausesAndEndsShareTheirStatements(t *testing.T) {
	t.Parallel()
	const size = 100
	w := massWorld{testkit.StartAt(t, nextMarch())}
	w.crowd(size)
	day := func(days int) string { return w.Now().AddDate(0, 0, days).Format(time.DateOnly) }
	all := func(request body) mass.MassChange {
		request["list"], request["all"] = "subscriptions", true
		return w.preview(request)
	}
	w.runShared(size, all(body{"action": "pause", "when": day(3), "until": day(9)}), mass.Scheduled)
	w.Want("100", w.Number(`SELECT count(*) FROM mass_rows AS r
		JOIN orders AS p ON p.id = r.command AND p.subscription = r.subscription AND p.action = 'pause'
		JOIN orders AS e ON e.subscription = r.subscription AND e.action = 'resume' AND e.placed_at > p.placed_at`))

	m := all(body{"action": "terminate", "when": day(20)})
	w.runShared(size, m, mass.Scheduled)
	w.wantOwnSalesOrders(m, size)
	w.Want("100", w.Number(`SELECT count(*) FROM mass_rows AS r JOIN region_settings AS s ON s.key = r.subscription
		AND strpos(s.value, r.sales_order) > 0 WHERE r.mass_change = $1`, m.ID))

	w.runShared(size, all(body{"action": "terminate"}), mass.Sent)
	w.Want("100", w.Number(`SELECT count(*) FROM mass_rows AS r
		JOIN terminated_services AS x ON x.subscription = r.subscription AND x.command = r.command
		JOIN terminations AS t ON t.id = x.termination AND t.account = r.account AND t.final`))
	w.Want("300", w.Number(`SELECT count(*) FROM events WHERE kind = 'order.placed' AND subscription <> ''
		AND data::JSONB ->> 'action' IN ('pause', 'resume', 'terminate')`))
}

// A running order refuses a row before it writes, and a minimum term after it has written.
func TestARefusedRowLeavesNothingInItsBatch(t *testing.T) {
	t.Parallel()
	w := massWorld{testkit.StartAt(t, nextMarch())}
	w.publishFlat("near", "21", "")
	w.publishFlat("bound", "20", "term: {months: 24, exit_fee: 600.00}")
	w.crowd(3)
	first := w.Sell(testkit.Sale{Login: "twin1", Deposit: "90"})
	w.Post("/v1/subscriptions", body{"account": first.Account, "home": "north", "login": "twin2", "password": "secret",
		"offering": "home"}, nil)
	busy := w.Sell(testkit.Sale{Login: "busy", Deposit: "90"})
	bound := w.Sell(testkit.Sale{Login: "bound", Offering: "bound", Deposit: "90"})
	const endTerm = `UPDATE sales_orders SET term_ends_at = $2 WHERE subscription = $1`
	w.Exec(endTerm, bound.Subscription, w.Now())
	m := w.preview(body{"action": "change_plan", "offering": "near", "list": "subscriptions", "all": true,
		"when": w.Now().AddDate(0, 0, 10).Format(time.DateOnly)})
	w.Want("map[ready:7]", m.Rows)
	w.Exec(endTerm, bound.Subscription, w.Now().AddDate(2, 0, 0))
	w.Post("/v1/orders", body{"subscription": busy.Subscription, "action": "terminate"}, nil)

	w.run(m, massPlaced)
	w.Equal("the rows", w.rows(m), "bound failed a minimum term is running; "+
		"busy failed the service already has a running order; "+
		"line0 scheduled; line1 scheduled; line2 scheduled; twin1 scheduled; twin2 scheduled")
	w.wantOwnSalesOrders(m, 5)
	w.Want("5 5 0", w.Number(`SELECT count(*) FROM sales_orders WHERE process = 'plan_change'`),
		w.Number(`SELECT count(*) FROM sales_holds WHERE kind = 'imposed'`),
		w.Number(`SELECT count(*) FROM exit_fee_waivers`))
	w.Want("5", w.Number(`SELECT count(*) FROM events WHERE kind = 'sales_order.created'
		AND data::JSONB ->> 'process' = 'plan_change'`))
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
