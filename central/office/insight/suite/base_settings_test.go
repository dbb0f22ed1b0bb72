package suite_test

import (
	"net/http"
	"strings"
	"testing"

	"meridian/central/core/access"
	"meridian/central/office/customers/records/basesettings"
	"meridian/central/office/testkit"
)

func TestSettingsOfTheCustomerBase(t *testing.T) {
	t.Parallel()
	w := testkit.StartWithFields(t)
	const (
		page   = "/console/own-fields/analysis"
		labels = `SELECT concat_ws('/', customer, town, tags) FROM published.customer_labels ORDER BY 1`
		spells = `SELECT concat_ws('/', to_timestamp(began * 0.000001)::DATE, to_timestamp(ended * 0.000001)::DATE,
			to_timestamp(left_at * 0.000001)::DATE) FROM published.unpaid_spells ORDER BY 1`
	)
	rows := func(sql string) string { return strings.Join(w.Texts(sql), " ") }
	await := func(sql, want string) { w.Await(want, func() bool { return rows(sql) == want }) }

	// An earlier release has left events of one spell, and only the status of another.
	ann := w.Subscriber("Ann Lee", "ann", "north", "")
	w.Exec(`UPDATE subscriptions SET created_at = 1`)
	w.Exec(`INSERT INTO events (customer, at, id, kind, account, subscription, actor, amount, currency, data) VALUES
		($1, '2020-01-02', 'a', 'service.suspended', $2, $3, '', 0, '', '{"since":"2020-01-01T00:00:00Z"}'),
		($1, '2020-02-10', 'b', 'service.resumed', $2, $3, '', 0, '', 'null')`, ann.Customer, ann.Account, ann.Subscription)
	w.Exec(`UPDATE subscription_status SET unpaid = true, unpaid_since = '2020-04-01', as_of = '2021-01-01'`)
	w.RunJob("unpaid.backfill")
	await(spells, "2020-01-01/2020-02-10 2020-04-01/2020-05-31")

	moneyOnItsWayPreventsAnEnd(w, ann.Account)

	w.Post("/v1/customers", `{"id":"bob","kind":"individual","name":"Bob","tags":["vip","cable"],
		"fields":{"floor":"4","word":"Tuna"},"addresses":[{"kind":"billing","city":"Leeds"},{"city":"York"}]}`, nil)
	w.Post("/v1/subscriptions/"+ann.Subscription+"/fields", `{"fields":{"door":"K47"}}`, nil)
	w.Want("floor=4", rows(`SELECT key || '=' || value FROM published.own_values`))
	w.Post("/v1/subscriptions/"+ann.Subscription+"/fields", `{"fields":{"laid":"2020-01-01"}}`, nil)
	w.Want("laid", rows(`SELECT key FROM published.own_values WHERE subscription <> ''`))
	w.Equal("labels by default", rows(labels), "")

	admin := w.User("ada", access.Admin)
	w.Refused(http.StatusBadRequest, http.MethodPost, basesettings.Route, `{"unpaid_days":0}`)
	w.User("al", access.Analyst).Refused(http.StatusForbidden, http.MethodPost, basesettings.Route, `{"town":true}`)
	w.Contains(w.Page(admin, page).Text(), "up to 1.")
	w.Contains(w.SubmitPage(admin, page, "unpaid_days", "30", "terminate", "true").Text(), "up to 1.")
	w.Contains(w.Do(http.MethodGet, basesettings.Route, "", nil).Body, `"terminate":false`)
	w.SubmitPage(admin, page, "unpaid_days", "30", "town", "true", "tags", "true")
	await(spells, "2020-01-01/2020-02-10/2020-01-31 2020-04-01/2020-05-01")
	await(labels, "bob/York/cable,vip")

	w.Post(basesettings.Route, `{"tags":false}`, nil)
	await(labels, "bob/York")
	w.Post("/v1/customers", `{"id":"twin","kind":"individual","name":"Bob"}`, nil)
	w.Post("/v1/customers/bob/merge", `{"into":"twin","reason":"one person"}`, nil)
	w.Want("twin/York", rows(labels))
	w.Post("/v1/customers/twin/erase", "{}", nil)
	w.Equal("labels after erasure", rows(labels), "")
}

func moneyOnItsWayPreventsAnEnd(w *testkit.World, account string) {
	endsAfter := func(want int, sql string, args ...any) {
		w.Exec(sql, args...)
		var preview struct{ Services int }
		w.Get(basesettings.Route+"/preview", &preview)
		w.Equal("services to end after "+sql, preview.Services, want)
	}
	endsAfter(0, `INSERT INTO card_links (id, gateway, account, invoice, invoice_number, amount, currency, save_card,
		automatic, state, created_at, opened_at) VALUES ('l', '', $1, '', '', 1, 'EUR', false, false, 'open', $2, $2)`,
		account, w.Now())
	endsAfter(1, `UPDATE card_links SET created_at = $1, opened_at = $1`, w.Now().AddDate(0, 0, -8))
	endsAfter(0, `UPDATE card_links SET automatic = true`)
	endsAfter(1, `DELETE FROM card_links`)
	endsAfter(0, `INSERT INTO orders (id, subscription, account, region, action, body, placed_at, status, detail, done_at)
		VALUES ('gift', 'other', 'other', 'north', 'transfer', $1, 1, 'open', '', 0)`, `{"to":"`+account+`"}`)
	endsAfter(1, `DELETE FROM orders WHERE id = 'gift'`)
}
