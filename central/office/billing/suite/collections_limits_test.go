package suite_test

import (
	"bytes"
	"testing"

	"meridian/central/office/testkit"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
)

func TestAnOverdueLimitIsSentToItsRegionOnce(t *testing.T) {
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
	f.Equal("the warning", warning(), "")
	f.bill(s.Account, s.Subscription, "30")
	f.run("2027-03-08")
	f.run("2027-03-09")
	f.Equal("flags sent", flagsSent(), 1)
	f.Equal("notices", f.Number(`SELECT count(*) FROM events WHERE kind = 'account.overdue'`), int64(1))

	f.Exec(`UPDATE overdue_limits SET told = ''`) // as 0.5.0 stored it for a region below level 9
	f.run("2027-03-10")
	f.Equal("flags that wait", f.Number(`SELECT count(*) FROM overdue_limits WHERE told <> 'north'`), int64(0))

	f.Exec(`DELETE FROM region_settings WHERE kind = $1`, feed.SettingDueDates) // as while billing is run by hand
	f.Contains(warning(), "Upgrade the region")
	mark := testkit.Watermark(noon(t, "2027-03-07"))
	mark.Detail = journal.LevelDetail(10)
	f.Settle("north", mark)
	f.Equal("the warning at level 10", warning(), "")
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
