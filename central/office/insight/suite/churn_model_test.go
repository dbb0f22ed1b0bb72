package suite_test

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"meridian/central"
	"meridian/central/api"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/office/insight/campaigns"
	"meridian/central/office/insight/churn"
	"meridian/central/office/testkit"
	"meridian/internal/send/mail/mailtest"
)

// churnWorld begins on 20 January 2026.
type churnWorld struct {
	*testkit.World
	analyst testkit.User
}

func newChurnWorld(t *testing.T) *churnWorld {
	w := testkit.StartAt(t, time.Date(2026, time.January, 20, 12, 0, 0, 0, time.UTC),
		func(cfg *central.Config) { cfg.Outside.PublicURL = publicURL })
	return &churnWorld{World: w, analyst: w.User("ann", access.Analyst)}
}

// fill gives 480 customers a payment and traffic on the 10th of each month from January 2025, which is month 0. The first
// six months are imported. The last month of customer n is n mod 24, and a name such as c13-37 begins with it. In their
// last two months customers use a fifth of their traffic, and have drops and refusals. In the month after, they have left:
// in the old system, by a termination if n is even, or else for being unpaid.
func (w *churnWorld) fill() {
	const (
		people = ` FROM (SELECT n, n % 24 AS last, 'c' || (n % 24)::TEXT || '-' || n::TEXT AS id FROM generate_series(0, 479) AS g (n)) AS p`
		left   = `('2025-02-15 12:00Z'::TIMESTAMPTZ + last * INTERVAL '1 month')`
		leftAt = `extract(epoch FROM ` + left + `)::INT8 * 1000000`
		months = people + `, LATERAL (SELECT m, '2025-01-10 12:00Z'::TIMESTAMPTZ + m * INTERVAL '1 month' AS at,
			(20 + (n * 7 + m * 5) % 11)::INT8 * CASE WHEN m > last - 2 THEN 1000000000 ELSE 5000000000 END AS bytes
			FROM generate_series(0, least(last, 12)) AS g (m)) AS h`
	)
	for _, sql := range []string{
		`customers (id, kind, name, indexed_name, sounded_name, created_at) SELECT id, 'individual', 'Mx ' || id, 'Mx ' || id, 'Mx ' || id, 0` + people,
		`accounts (id, customer, currency, created_at, number) SELECT id, id, 'EUR', 0, 1000 + n` + people,
		`subscriptions (id, account, home, login, password, offering, barred, terminated, version, created_at)
			SELECT id, id, 'north', id, '', 'home', false, last < 5, 1, 0` + people, // a former customer's only carries the signs
		`branches (id, name, region, settings, revision, created_at) VALUES ('b', 'b', 'north', '{}', 1, '2025-07-01')`,
		`branch_accounts (account, branch, wave, source_id, source_customer, number, label, opening, subscriptions, loaded_at,
			closed_at) SELECT id, 'b', 1, id, id, id, '', 0, '[]', '2025-07-01', ` + left + people + ` WHERE last < 5`,
		`unpaid_spells (account, subscription, began, left_at) SELECT id, id, 1, ` + leftAt + people + ` WHERE last IN (5, 7, 9, 11)`,
		`branch_history (account, side, source_id, branch, source, at, amount, currency, kind, offering, reference, employee, note, booked_wave)
			SELECT id, 'payment', m::TEXT, 'b', '', at, 20000000, 'EUR', 'cash', '', '', '', '', 0` + months + ` WHERE m < 6`,
		`branch_sessions (account, started_at, line, branch, source, login, up_bytes, down_bytes, nas, address, mac)
			SELECT id, at, m, 'b', '', id, 0, bytes, '', '', ''` + months + ` WHERE m < 6`,
		`payments (id, key, request_hash, account, bucket, amount, currency, method, reference, at_us)
			SELECT id || '.' || m::TEXT, id || '.' || m::TEXT, '', id, '', 20000000, 'EUR', 'cash', '', extract(epoch
			FROM at)::INT8 * 1000000` + months + ` WHERE m >= 6`,
		`daily_traffic (subscription, day, bytes_in, bytes_out, seconds) SELECT id, at::DATE, 0, bytes, 60` + months + ` WHERE m >= 6`,
		`login_refusals (region, first_at, node, nas, subscription, reason, day, refusals)
			SELECT 'north', at, '', '', id, '', at::DATE, 4` + months + ` WHERE m > last - 2`,
		`network_sessions (subscription, started_at, region, nas, session_id, account, service, last_seen, seconds,
			bytes_in, bytes_out, cause, ipv4, ipv6, ipv6_prefixes,
			mac, calling_station, called_station, nas_port) SELECT id, at, 'north', '', '', id, '', at, 0, 0, 0, 2, '',
			'', '', '', '', '', ''` + months + ` WHERE m > last - 2`,
	} {
		w.Exec(`INSERT INTO ` + sql)
	}
	w.Exec(`UPDATE subscriptions AS s SET terminated = true, closed_at = ` + leftAt + people + `
		WHERE s.id = p.id AND last IN (6, 8, 10)`)
}

func (w *churnWorld) train(in body) (m churn.ChurnModel, high []churn.ChurnScore) {
	w.T.Helper()
	var job struct{ Job, State, Error string }
	w.analyst.Post("/v1/churn/runs", in, &job)
	w.Await("the model is trained", func() bool {
		if w.Get("/v1/jobs/"+job.Job, &job); job.Error != "" {
			w.T.Fatal(job.Error)
		}
		return job.State == "done"
	})
	w.analyst.Get("/v1/churn", &m)
	for after := ""; ; {
		var page api.List[churn.ChurnScore]
		w.analyst.Get("/v1/churn/scores?group=high&region=north&limit=15&after="+after, &page)
		if high, after = append(high, page.Items...), page.Next; after == "" {
			return m, high
		}
	}
}

//meridian:deep
func TestChurn(t *testing.T) {
	t.Parallel()
	w := newChurnWorld(t)
	if m, high := w.train(body{}); m.State != churn.TooLittle || m.Invented || len(high) > 0 ||
		!strings.Contains(w.Page(w.analyst, "/console/churn").Text(), "too little history") {
		t.Errorf("without history: %+v", m)
	}
	w.fill()
	m, high := w.train(body{"invented_data": true})
	// Training sees months 0 to 7, with 480, 460, … 340 customers. Months 9 and 10 are held out.
	if got := fmt.Sprint(m.State, m.Training, m.HeldOut); got != "ready{2025-01-20 2025-10-20 3280 180} {2025-10-20 2026-01-20 580 60}" {
		t.Fatal(got)
	}
	if m.Quality.AUC < 0.99 || len(high) != 40 || m.Groups[0].Customers != 40 || m.Groups[2].Customers != 200 {
		t.Fatalf("%d at high risk: %+v, %+v", len(high), m, m.Quality)
	}
	for _, s := range high {
		reasons := fmt.Sprint(s.Reasons)
		if last := s.Customer[:4]; last != "c12-" && last != "c13-" || s.Name != "" || len(s.Reasons) != 3 ||
			!strings.Contains(reasons, "Refused logins in 30 days: 4 (typically 0)") || !strings.Contains(reasons, "Dropped connections in 30 days: 1") {
			t.Fatalf("%+v", s)
		}
	}
	w.User("nick", access.NOC).Refused(http.StatusForbidden, http.MethodGet, "/v1/churn/scores", nil)
	w.olderModel()
	w.supportInputs()
	w.whoHasLeft()
	w.campaign(high)

	// In the months that are now held out, all who seemed safe have left.
	w.Exec(`DELETE FROM unpaid_spells WHERE account IN (SELECT customer FROM campaign_members)`)
	if m, high := w.train(body{}); m.State != churn.Weak || !m.Invented || len(high) > 0 {
		t.Errorf("a model that fails on the held-out months gives scores, or has lost its label: %+v", m)
	}
}

func (w *churnWorld) olderModel() {
	w.Exec(`UPDATE churn_models SET report = report - 'inputs'`)
	if page := w.Page(w.analyst, "/console/churn").Text(); !strings.Contains(page, "High risk") || !strings.Contains(page, "older than some of these inputs") {
		w.T.Errorf("a model without the list of its inputs: %s", page)
	}
}

// supportInputs makes each of them in turn the sign of leaving, in place of refusals and drops.
func (w *churnWorld) supportInputs() {
	const (
		signs   = ` FROM network_sessions`
		today   = ` FROM (SELECT id AS account, '2026-01-20 00:00Z'::TIMESTAMPTZ AS started_at FROM customers) AS x`
		tickets = `INSERT INTO tickets (id, customer, account, channel, queue, category, priority, assignee, state,
			policy, updated_at, response_due, resolution_due,
			response_breached, resolution_breached, created_at, rating, rated_at) SELECT account || started_at::TEXT,
			account, '', '', '', '', '', '', 'closed', '', now(), now(), now(), true, true, `
	)
	w.Exec(`DELETE FROM login_refusals`)
	w.Exec(`UPDATE network_sessions SET cause = 1`)
	w.Exec(`INSERT INTO accounts (id, customer, currency, created_at, number) VALUES ('second', 'c12-12', 'EUR', 0, 999)`)
	for _, c := range []struct{ table, insert, reason string }{
		{"tickets", tickets + `started_at, 0, NULL`, "Tickets in 90 days: 2 "},
		{"tickets", tickets + `'2020-01-01', 2, started_at`, "Support rated 1 or 2 in 90 days: 2 "},
		{"events", `INSERT INTO events (customer, at, id, kind, account, subscription, actor, amount, currency, data)
			SELECT account, started_at, account || started_at::TEXT, 'ticket.sla_breached', '', '', '', 0, '', '{}'`, "Missed SLA targets in 90 days: 2 "},
		{"portal_activity", `INSERT INTO portal_activity (customer, day, sign_ins, visits, changes)
			SELECT account, started_at::DATE, 1, 5, 0`, "self-care visit in 30 days: 1 "},
	} {
		w.Exec(c.insert + signs)
		w.Exec(c.insert + today) // not known when the day began, so it must not be counted
		w.train(body{})
		if got := w.Do("GET", "/v1/churn/scores?customer=c12-12", "", nil).Body; !strings.Contains(got, c.reason) {
			w.T.Errorf("%q is missing in %s", c.reason, got)
		}
		w.Exec(`DELETE FROM ` + c.table)
	}
}

func (w *churnWorld) whoHasLeft() {
	w.Exec(`UPDATE unpaid_spells SET ended = $1 WHERE account = 'c5-5'`, w.Env.Now().AddDate(0, 0, -2).UnixMicro())
	w.Exec(`UPDATE unpaid_spells SET left_at = NULL WHERE account = 'c7-7'`)
	w.Exec(`UPDATE subscriptions SET terminated = true, closed_at = $1 WHERE id = 'c20-20'`, w.Env.Now().AddDate(0, 0, -2).UnixMicro())
	gone, err := store.Read(w.T.Context(), w.Env.Reports, "test", func(ctx context.Context, tx store.Tx) ([]bool, error) {
		return churn.Gone(ctx, tx, []string{"c5-5", "c7-7", "c21-21", "c3-3", "c11-11", "c20-20"}, w.Env.Now())
	})
	if fmt.Sprint(gone) != "[false false false true true true]" {
		w.T.Errorf("returned, briefly unpaid, active, former, long unpaid, terminated: %v, %v", gone, err)
	}
}

// campaign writes to the high-risk group. Those who get the message stay, and the control group leaves.
func (w *churnWorld) campaign(high []churn.ChurnScore) {
	smtp, marketer := mailtest.Start(w.T), w.User("mia", access.Marketer)
	w.Post("/v1/notification-channels/email", body{"enabled": true, "server": smtp.Addr, "security": "none", "from": "news@example.net"}, nil)
	for _, s := range append(high, churn.ChurnScore{Customer: "c22-22"}) {
		w.Post("/v1/customers/change", body{
			"customer": s.Customer, "emails": []string{s.Customer + "@example.net"},
			"consents": body{"marketing_email": true},
		}, nil)
	}
	page := w.SubmitPage(marketer, "/console/campaigns/new", "name", "Stay", "channel", "email", "subject", "Stay",
		"text", "Please", "risk", "high", "control_percent", "50").Header.Get("Location")
	w.SubmitPage(marketer, page+"/start")
	var c campaigns.Campaign
	await := func(what string, done func() bool) {
		w.Await(what, func() bool { w.Get(strings.Replace(page, "/console/", "/v1/", 1), &c); return done() })
	}
	await("the campaign is sent", func() bool { return c.State == campaigns.Done && c.Messages["sent"] == c.Effect.Contacted.Customers })
	if e := c.Effect; e.Contacted.Customers+e.Control.Customers != 40 || e.Reduction != nil {
		w.T.Fatalf("%+v", e)
	}
	w.Exec(`INSERT INTO unpaid_spells (account, subscription, began, left_at) SELECT id, id, 2, $2::INT8 FROM subscriptions
		WHERE id NOT IN (SELECT customer FROM notifications WHERE key = $1)`, "campaign:"+c.ID, w.Env.Now().Add(25*day).UnixMicro())
	w.Pass(60 * day)
	await("the effect is measured", func() bool { return c.Effect.Reduction != nil })
	if r := c.Effect.Reduction; r.Estimate != 1 || !strings.Contains(w.Page(marketer, page).Text(), "Fewer customers left") {
		w.T.Errorf("%+v, %+v", c.Effect, r)
	}
}

//meridian:deep
func TestBrowserChurn(t *testing.T) {
	w := newChurnWorld(t)
	w.fill()
	w.train(body{"invented_data": true})
	b := w.Browser(access.Admin)
	b.Open("/console/churn")
	b.See("Invented data.", "AUC", "High risk")
	b.Check("churn")
	b.Open("/console/churn/customers?group=high")
	b.See("Invented data.", "Mx c12-12", "Refused logins in 30 days: 4 (typically 0)")
	b.Check("churn-customers")
	b.Open("/console/campaigns/new?risk=high")
	if got := b.Value("Control group"); got != "20" {
		t.Errorf("the control group is %q", got)
	}
}
