package suite_test

import (
	"context"
	"testing"

	"github.com/jackc/pgx/v5"

	"meridian/central/api"
	"meridian/central/core/access"
	"meridian/central/office/insight/reports"
	"meridian/central/office/testkit"
)

// testMonths follows max, on a plan of 16.81 without tax. max is unpaid from 5 November, counts as left from 4 January,
// and pays on 10 February.
func (w *reportsWorld) testMonths(t *testing.T) {
	w.afterChange(t, "a lapse", func() {
		w.join("max", "north", "home", "EUR", "2024-10-05", "")
		w.Exec(`INSERT INTO unpaid_spells (account, subscription, began, left_at, ended)
			VALUES ('a-max', 's-max', $1, $2, $3)`,
			at("2024-11-05").UnixMicro(), at("01-04").UnixMicro(), at("02-10").UnixMicro())
	})
	w.Post("/v1/own-fields", body{"key": "port", "of": "service", "kind": "text", "name": "Switch port"}, nil)
	w.Post("/v1/subscriptions/s-max/fields", body{"fields": body{"port": "7&8"}}, nil)
	w.Exec(`INSERT INTO customer_labels (customer, town) VALUES ('max', 'Ely')`)
	const months = "&from=2024-12-01&through=2025-02-28"
	for _, c := range [][2]string{
		{"recurring-revenue?by=month&town=Ely" + months + "#new,churn,closing,unpaid,returned",
			`0.00 0.00 16.81 16.81 0.00; 0.00 -16.81 0.00 0.00 0.00; 16.81 0.00 16.81 0.00 16.81
			= 0.00 0.00 16.81 0.00 0.00`},
		{"customer-base?by=month,field_port&fields=port%3D7%25268" + months + "#field_port,churn,closing,returned",
			`7&8 0 1 0; 7&8 1 0 0; 7&8 0 1 1; = 0 1 0`},
		{"terminations?by=day,reason&customer=max" + months, `2025-01-04 non_payment 1 1; = 1 1`},
	} {
		expect(t, w.Client, c[0], c[1])
	}
	for _, wrong := range []string{"by=field_floor", "by=field_a'b", "fields=port", "fields=port%3D%2500"} {
		w.Equal(wrong, w.Do("GET", february("arpu?"+wrong), "", nil).Status, 400)
	}
	var list api.List[reports.ReportInfo]
	w.Get("/v1/reports", &list)
	for _, info := range list.Items {
		w.Get(february(info.Name+"?by=town,"+info.Dimensions[len(info.Dimensions)-1]), &reports.ReportResult{})
	}
	analyst := w.User("alma", access.Analyst)
	page := func(path string) string { return w.Page(analyst, "/console/reports/"+path).Text() }
	testkit.Contains(t, page("customer-base?by=town&then=field_port"), "Switch port", "Ely 7&8")
	testkit.Contains(t, page("recurring-revenue?by=month"+months), "Gained", "Lost revenue")
	testkit.Contains(t, page("recurring-revenue?by=month&then=town"+months), "At the end · EUR", "Month None Ely")
	testkit.Contains(t, page("arpu?by=region"), "Region ARPU Customers")

	conn := must(pgx.Connect(t.Context(), w.Config.StoreURL))
	defer conn.Close(context.Background())
	w.Equal("the months of max", query(t, conn, `SELECT concat_ws(' ', month, town, tenure_months, round(mrr, 2),
		unpaid_days, movement, leaving_reason) FROM analytics.service_months WHERE customer = 'max' ORDER BY 1`),
		"2024-10-01 Ely 0 16.81 0 new;2024-11-01 Ely 1 16.81 26;2024-12-01 Ely 2 16.81 31;"+
			"2025-01-01 Ely 3 0.00 3 churn non_payment;2025-02-01 Ely 4 16.81 0 returned;2025-03-01 Ely 5 16.81 0;")
	w.Equal("bob's last month", query(t, conn, `SELECT concat_ws(' ', offering, bytes_down, tickets, left_on, leaving_reason)
		FROM analytics.service_months WHERE subscription = 's-bob' AND month = '2025-02-01'`),
		"metered 9000000000 1 2025-02-20 price;")
}
