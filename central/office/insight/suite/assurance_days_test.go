package suite_test

import (
	"fmt"
	"testing"
	"time"

	"meridian/central/office/insight/assurance"
	"meridian/central/office/testkit"
	"meridian/internal/pure/region/uptime"
	"meridian/internal/web/lang"
)

// wantDays checks that a finding of VerifyDays fails with a text, or passes if that is empty.
func (w *assuranceWorld) wantDays(id, text string) {
	w.T.Helper()
	findings, err := assurance.VerifyDays(w.T.Context(), w.Env.DB)
	testkit.Must(w.T, err)
	w.Equal("findings", len(findings), 2)
	for _, f := range findings {
		if f.ID == id {
			w.Equal(id+": "+f.Detail, fmt.Sprint(f.OK, f.Checked), fmt.Sprint(text == "", 1))
			w.Contains(f.Detail, text)
		}
	}
}

// The product no longer makes these mistakes, so the test writes the rows as 0.4.0 did. A fee is 20.00 for 30 days.
func TestVerifyFindsDaysThatCountTwice(t *testing.T) {
	t.Parallel()
	w := newAssuranceWorld(t)
	w.line("former", "home", 21)
	w.line("next", "home", 0)
	w.line("ended", "home", 30)
	w.settle()

	w.alter(`UPDATE subscriptions SET login = 'next~a1b2c3', terminated = TRUE WHERE id = 'former'`)
	w.alter(`UPDATE subscriptions SET created_at = $1 WHERE id = 'next'`, w.day.UnixMicro())
	w.alter(`INSERT INTO orders (id, subscription, account, region, action, body, status, detail, placed_at, done_at)
		VALUES ('end', 'former', 'former', 'north', 'terminate', '{}', 'executed', '', $1, $1)`, w.day.UnixMicro())
	w.wantDays("I11", "accounts former and next were both charged 6.00") // nine days
	w.adjust("next", "manual_credit", "6")
	w.wantDays("I11", "")

	// The service was down for the last 15 days of its period, and is then ended as of the day before them.
	down := w.day.Add(-15 * day)
	w.Post("/v1/accounts/ended/invoices", body{}, nil)
	invoice := "/v1/invoices/" + w.Text(`SELECT id FROM invoices WHERE account = 'ended'`)
	w.alter(`INSERT INTO outage_credits (account, subscription, outage, currency, lost, fixed, set_off, given, pending,
		counted, invoices) VALUES ('ended', 'ended', 'cable', 'EUR', $1, 0, 0, 10000000, 0, 0, '{}')`,
		uptime.Spans{{From: down.Unix(), To: w.day.Unix()}})
	w.alter(`INSERT INTO terminations (id, sales_order, customer, account, region, reason, state, waiting, problem, final,
			invoice, requested_at, requested_by, as_of)
		VALUES ('t', '', 'ended', 'ended', 'north', 'moving', 'closed', '', '', TRUE, '', $1, '', $2)`,
		w.day, down.Add(-time.Second))
	w.alter(`INSERT INTO terminated_services (subscription, termination, customer, account, region, offering, reason,
		command, requested_at) VALUES ('ended', 't', 'ended', 'ended', 'north', 'home', 'moving', '', $1)`, w.day)
	creditAsBilling := func(text, amount string) {
		reason := lang.Of("ru").Find("billing", text, 0) // empty, and so refused, once billing has another text
		w.Post(invoice+"/credit-notes", body{"reason": reason, "amount": amount}, nil)
	}
	creditAsBilling("Outage on {date}. Time without service: {duration}", "10")
	w.Post(invoice+"/credit-notes", body{"reason": "goodwill", "amount": "4"}, nil)
	w.wantDays("I10", "")
	creditAsBilling("The last day of service was {date}.", "6")
	w.wantDays("I10", "account ended got")
	w.Post(invoice+"/debit-notes", body{"reason": "credited twice", "amount": "6"}, nil)
	w.wantDays("I10", "")
}

// I10 knows billing's credit notes only by their reasons. These are the texts that 0.4.0 has stored.
func TestReleasedReasonsOfCreditNotes(t *testing.T) {
	t.Parallel()
	const outage, ended = "Outage on {date}. Time without service: {duration}", "The last day of service was {date}."
	for _, c := range []struct{ language, text, released string }{
		{"ru", outage, "Авария {date}. Время без услуги: {duration}"},
		{"ar", outage, "انقطاع بتاريخ {date}. مدة توقف الخدمة: {duration}"},
		{"ru", ended, "Последний день оказания услуги: {date}."},
		{"ar", ended, "كان آخر يوم للخدمة {date}."},
	} {
		if got := lang.Of(c.language).Find("billing", c.text, 0); got != c.released {
			t.Errorf("%q in %s is now %q: reasonPattern must still match %q", c.text, c.language, got, c.released)
		}
	}
}
