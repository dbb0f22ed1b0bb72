package suite_test

import (
	"context"
	"testing"

	"github.com/jackc/pgx/v5"

	"meridian/central/core/access"
	"meridian/central/office/testkit"
)

// takeOver adds the branch old, whose history begins in September and which was taken over on 20 January. Each customer
// paid 10 on the fifth of the months listed. None has a date of joining. ida and jon had left before the takeover.
func (w *reportsWorld) takeOver() {
	w.Exec(`INSERT INTO branches (id, name, region, settings, revision, created_at) VALUES ('old', 'Old Town', 'north', '{}', 1, $1)`, at("01-20"))
	all := []string{"2024-09-05", "2024-10-05", "2024-11-05", "2024-12-05", "2025-01-05"}
	for name, days := range map[string][]string{"gus": all, "hal": all[2:], "ida": all[:2], "jon": all[:3], "kim": nil} {
		links := `[{"source":"1"}]`
		if name == "ida" || name == "jon" {
			links = `[]`
			w.Post("/v1/customers", body{"id": name, "kind": "individual", "name": name}, nil)
			w.Post("/v1/accounts", body{"id": "a-" + name, "customer": name, "currency": "EUR"}, nil)
		} else {
			w.join(name, "north", "home", "EUR", "01-20", "")
			w.Exec(`UPDATE subscriptions SET cut_over = $2 WHERE login = $1`, name, at("01-20").Unix())
		}
		w.Exec(`INSERT INTO branch_accounts (account, branch, wave, source_id, source_customer, number, label, opening, subscriptions, loaded_at)
			VALUES ($1, 'old', 1, '', '', '', '', 0, $2, $3)`, "a-"+name, links, at("01-20"))
		for _, day := range days {
			w.Exec(`INSERT INTO branch_history (account, side, source_id, branch, source, at, amount, currency, kind,
				offering, reference, employee, note, booked_wave)
				SELECT $1::TEXT, side, $2::TEXT, 'old', '', $3::TIMESTAMPTZ, 10000000, 'EUR', kind, '', '', '', '', 0
				FROM (VALUES ('charge', 'fee'), ('payment', 'cash')) AS v (side, kind)`, "a-"+name, day, at(day))
		}
	}
	w.Exec(`UPDATE branch_accounts SET closed_at = $1 WHERE account = 'a-jon'`, at("2024-12-02"))
	w.Exec(`INSERT INTO branch_records (account, side, source_id, source, at, amount, number, unpaid)
		VALUES ('a-gus', 'invoice', '1', '', $1, 10000000, 'A1', 4000000), ('a-gus', 'credit_note', '2', '', $1, 1000000, 'A2', 0)`, at("01-05"))
	w.fee("gus", "home", "02-05", "20", "")
	w.fee("hal", "home", "02-05", "20", "")
	w.order("kim", "02-12", body{"action": "terminate"})
	w.projected()
}

func (w *reportsWorld) projected() {
	w.Await("the projections and the books are current", func() bool {
		var books struct{ Behind bool }
		w.Get("/v1/books/trial-balance", &books)
		return !books.Behind &&
			w.Number(`SELECT count(*) FROM epochs AS e LEFT JOIN projection_cursors AS c USING (region, epoch)
				WHERE e.seq > coalesce(c.seq, 0)`) == 0
	})
	// The centre looks for lapsed fees once for each watermark, some seconds after it. The last one shows fay's.
	w.Await("the lapsed services count as unpaid", func() bool {
		return w.Number(`SELECT count(*) FROM unpaid_spells WHERE subscription = 's-fay'
			AND NOT EXISTS (SELECT 1 FROM unpaid_reviews WHERE due_at = 0)`) > 0
	})
}

func (w *reportsWorld) testTakeover(t *testing.T) {
	const span = "&branch=old&from=2024-09-01&through=2025-02-28"
	const charged = "#month,currency,arpu,customers,revenue,imported,churn,churn_rate,imported_churn"
	for query, want := range map[string]string{
		// The total is 170.00 for 22 months of customers.
		"arpu?by=month" + span + charged: `2024-09 EUR 7.50 4 30.00 30.00 0 0.00 0
			2024-10 EUR 7.50 4 30.00 30.00 1 25.00 1; 2024-11 EUR 7.50 4 30.00 30.00 0 0.00 0
			2024-12 EUR 5.00 4 20.00 20.00 1 25.00 1; 2025-01 EUR 6.67 3 20.00 20.00 0 0.00 0; 2025-02 EUR 13.33 3 40.00 0.00 1 33.33 0
			= EUR 7.73 5 170.00 130.00 3 75.00 2`,
		// The month of the takeover has no additions, and no cohort.
		"customer-base?by=none&month=2025-01" + span:                       `3 0 0 0 3 0.00 0 0 0; = 3 0 0 0 3 0.00 0 0 0`,
		"customer-base?by=customer&month=2024-11&nonzero=additions" + span: `hal 0 1 0 1 1 0 0 0; = 3 1 0 1 4 0.00 0 0 0`,
		"cohorts?by=cohort" + span:                                         `2024-11 1 1 100.00 100.00; = 1 1 100.00 100.00`,
		"terminations?by=month" +
			span: `2024-10 imported:old 1 1; 2024-12 imported:old 1 1; 2025-02 1 1; = 1 1; = imported:old 2 2`,
		"charged-invoiced-collected?branch=old&from=2025-01-01": `north EUR imported:old 20.00 9.00 ` +
			`20.00 100.00; = EUR imported:old 20.00 9.00 20.00 100.00`,
		"receivables?by=branch" + span:        ``,
		"customer-base?by=none&branch=(none)": `4 1 2 -1 3 50.00 0 0 0; = 4 1 2 -1 3 50.00 0 0 0`,
	} {
		expect(t, w.Client, query, want)
	}
	page := w.Page(w.User("ana", access.Analyst), "/console/reports/revenue?by=branch&period=last_month")
	testkit.Contains(t, page.Text(), "Own customers", "Old Town", "Acme Net")

	conn := must(pgx.Connect(t.Context(), w.Config.StoreURL))
	defer conn.Close(context.Background())
	for sql, want := range map[string]string{
		`source, sum(amount), sum(imported_amount) FROM analytics.charges WHERE branch = 'old'
			GROUP BY 1`: "imported:old|0.000000|130.000000;meridian|40.000000|0.000000;",
		`source, sum(amount), sum(imported_amount) FROM analytics.payments WHERE branch = 'old' GROUP BY 1`:              "imported:old|0.000000|130.000000;",
		`source, sum(total + tax + unpaid), sum(imported_total) FROM analytics.invoices WHERE branch = 'old' GROUP BY 1`: "imported:old|0.000000|9.000000;",
		`source, count(*), count(since) FROM analytics.subscriptions WHERE branch = 'old' GROUP BY 1`:                    "imported:old|2|0;meridian|3|1;",
		`source, count(*) FROM analytics.sessions WHERE branch = 'acme' GROUP BY 1`:                                      "imported:acme|1;meridian|1;",
		`count(*) FROM analytics.customers JOIN analytics.balances USING (customer, branch) WHERE branch = '(none)'`:     "5;",
	} {
		if got := query(t, conn, `SELECT `+sql+` ORDER BY 1`); got != want {
			t.Errorf("%s gives %q, want %q", sql, got, want)
		}
	}
}
