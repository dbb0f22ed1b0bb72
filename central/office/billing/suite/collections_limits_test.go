package suite_test

import (
	"bytes"
	"testing"
	"time"

	"meridian/central/office/testkit"
	"meridian/internal/pure/journal"
)

func TestARegionBelowLevelNine(t *testing.T) {
	t.Parallel()
	f := startCollections(t, "2027-03-01")
	s := f.Subscriber("Lena Late", "lena", "north", "")
	f.Post("/v1/billing/settings", body{"scheduled": true, "term_days": 30}, nil)
	f.Post(route(s, "credit-limit"), body{"amount": "0", "kind": "usage"}, nil)
	warning := func() string {
		var credit struct{ Warning string }
		f.Get(route(s, "credit"), &credit)
		return credit.Warning
	}
	flagsSent := func() int {
		rows := testkit.Values[[]byte](t, f.Env.DB, `SELECT body FROM feed_pending UNION SELECT body FROM feed_rows`)
		return bytes.Count(bytes.Join(rows, nil), []byte(`"overdue":true`))
	}
	f.Contains(warning(), "Upgrade the region")
	f.bill(s.Account, s.Subscription, "30")
	f.run("2027-03-08")
	f.Equal("flags sent to the old region", flagsSent(), 0)

	f.Exec(`UPDATE subscriptions SET barred = true, cut_over = 1 WHERE id = $1`, s.Subscription)
	change := body{"subscription": s.Subscription, "action": "change_offering", "offering": "home"}
	f.Contains(f.Refused(409, post, "/v1/orders", change).Remedy, "lift the bar first")

	mark := testkit.Watermark(noon(t, "2027-03-07"))
	mark.Detail = journal.LevelDetail(9)
	f.Settle("north", mark)
	f.run("2027-03-08")
	f.run("2027-03-09")
	f.Equal("flags sent after the upgrade", flagsSent(), 1)
	f.Equal("notices", f.Number(`SELECT count(*) FROM events WHERE kind = 'account.overdue'`), int64(1))
	f.Equal("the warning", warning(), "")
	f.Post("/v1/orders", change, nil)
}

func TestAnOldRegionChangesNoBarredServiceThatNeverBegan(t *testing.T) {
	t.Parallel()
	f := startCollections(t, "2027-03-01")
	const fee = ", name: Plan, currency: EUR, recurring: [{name: fee, price: 10.00, every: month}]}"
	f.Post("/v1/offerings", "{id: tv, requires: [home]"+fee, nil)
	f.Post("/v1/offerings", "{id: other"+fee, nil)
	barred := func(subscription string, at time.Time) body {
		f.Post("/v1/orders", body{"subscription": subscription, "action": "bar"}, nil)
		f.Exec(`UPDATE orders SET status = 'executed', done_at = $2 WHERE subscription = $1`, subscription, at.UnixMicro())
		f.Exec(`UPDATE subscriptions SET barred = true WHERE id = $1`, subscription)
		return body{"subscription": subscription, "action": "change_offering", "offering": "other"}
	}
	refused := func(change body) {
		t.Helper()
		f.Contains(f.Refused(409, post, "/v1/orders", change).Remedy, "lift the bar first")
	}
	begun := barred(f.Subscriber("Bea Begun", "bea", "north", "").Subscription, f.Now())
	f.Post("/v1/orders", begun, nil)

	beforeThePlan := noon(t, "2000-01-01")
	refused(barred(f.Subscriber("Al Ahead", "al", "north", "").Subscription, beforeThePlan))

	var addOn struct{ ID string }
	f.Post("/v1/subscriptions", body{"account": f.Subscriber("Wim Waits", "wim", "north", "").Account,
		"home": "north", "offering": "tv", "login": "wim-tv", "password": "secret"}, &addOn)
	refused(barred(addOn.ID, f.Now()))

	imported := f.Subscriber("Ida Import", "ida", "north", "").Subscription
	f.Exec(`UPDATE subscriptions SET barred = true, cut_over = $2 WHERE id = $1`, imported, f.Now().Unix())
	refused(barred(imported, f.Now()))
	f.Post("/v1/orders", body{"subscription": imported, "action": "bar", "not_before": f.Now().Add(time.Hour)}, nil)
	refused(barred(imported, f.Now().Add(time.Hour)))

	rebuilt := barred(f.Subscriber("Eve Epoch", "eve", "north", "").Subscription, f.Now())
	f.Exec(`UPDATE regions SET epoch = epoch + 1 WHERE name = 'north'`)
	refused(rebuilt)
}

func TestAMissedInvoiceIsACase(t *testing.T) {
	t.Parallel()
	f := startCollections(t, "2027-03-05")
	missed, billed := f.Subscriber("Mia Missed", "mia", "north", ""), f.Subscriber("Bo Billed", "bo", "north", "")
	f.Exec(`INSERT INTO billing_runs (id, until, cycles, preview, scheduled, created_at, created_by)
		VALUES ('r', $1, true, false, true, $1, '')`, noon(t, "2027-03-01"))
	f.Exec(`INSERT INTO billing_run_items (run, account, invoice, total, previous, problem)
		VALUES ('r', $1, '', 0, 0, 'no tax rate'), ('r', $2, '', 0, 0, 'no tax rate')`, missed.Account, billed.Account)
	f.Post(route(billed, "adjustments"), body{"kind": "manual_charge", "amount": "5", "reason": "a cable"}, nil)
	f.Post(route(billed, "invoices"), body{}, nil)
	f.RunJob("assurance.run")
	var cases struct{ Items []struct{ Subject string } }
	f.Get("/v1/assurance/cases?state=open&rule=invoice-missed", &cases)
	f.Want("[{"+missed.Account+"}]", cases.Items)
}
