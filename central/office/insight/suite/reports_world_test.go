package suite_test

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"meridian/central"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/storetest"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/insight/reports"
	"meridian/central/office/testkit"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/rating"
)

var dubai = time.FixedZone("+04", 4*3600)

const reportsPlans = `{id: tv, name: TV, currency: EUR, service: iptv, profile: {session_limit: 1, interim: 60s}, overrun: owed,
recurring: [{name: monthly fee, price: "30.00", every: 30 days, shares: [{partner: "Hall: Co", percent: 12.5%}]}],
promotions: [{id: friend, name: Friend, kind: referral, bonus: [{from: "10.00", amount: "5.00"}]}]}
---
{id: yen, name: Yen, currency: JPY, service: internet, profile: {session_limit: 1, interim: 60s}, overrun: owed,
recurring: [{name: monthly fee, price: "3000", every: 3 months}]}`

// reportsWorld is a small operator in Dubai on 15 March 2025. The core stamps its rows with the real time, so they are backdated.
type reportsWorld struct {
	*testkit.World
	// now is the office's clock, which stands still. The allocation to bob's invoice may be corrected after its issue,
	// and February's figures count the correction only if it has the invoice's time.
	now   atomic.Int64
	homes map[string]string
}

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// at reads a time in Dubai. The year defaults to 2025, and the hour to noon.
func at(text string) time.Time {
	if text[2] == '-' {
		text = "2025-" + text
	}
	return must(time.ParseInLocation("2006-01-02 15:04", (text + " 12:00")[:16], dubai))
}

func newReportsWorld(t *testing.T) *reportsWorld {
	w := &reportsWorld{homes: map[string]string{}}
	w.now.Store(at("03-15").Unix())
	w.World = testkit.Start(t, func(c *central.Config) {
		c.Installation.Zone, c.OfficeClock = "Asia/Dubai", func() time.Time { return time.Unix(w.now.Load(), 0) }
	})
	w.Post("/v1/offerings", reportsPlans, nil)
	for _, region := range []string{"north", "south"} {
		beginLedger(w.World, region, at("01-01")).Ingest()
	}
	// The backfill would take a backdated service for one of an earlier release, and add an event without its plan.
	w.Await("the backfill of events has ended", func() bool {
		return w.Number(`SELECT count(*) FROM jobs WHERE kind = 'events.backfill' AND finished_at IS NOT NULL`) > 0
	})
	w.join("ann", "north", "home", "EUR", "2024-10-05", "")
	w.join("bob", "north", "metered", "EUR", "2024-10-20", "")
	w.join("eve", "north", "home", "EUR", "2024-10-25", "")
	w.join("cat", "south", "tv", "EUR", "01-10", "")
	w.join("fay", "north", "yen", "JPY", "01-20", "")
	w.join("dan", "south", "home", "EUR", "02-05", "a-cat")
	w.raiseYenPlan()
	w.pay()
	w.trade()
	w.migrate()
	w.complain()
	w.ingest("north", "03-15", journal.Entry{Kind: journal.KindWatermark, Quantity: at("03-15 11:00").Unix()})
	w.ingest("south", "02-27", journal.Entry{Kind: journal.KindWatermark, Quantity: at("02-27").Unix()})
	testkit.Eventually(t, "the projections and the books are current", func() bool {
		var books struct{ Behind bool }
		w.Get("/v1/books/trial-balance", &books)
		return !books.Behind && w.Number(`SELECT count(*) FROM projection_cursors WHERE watermark > 0`) == 2
	})
	if n := w.Number(`SELECT count(*) FROM ledger_entries WHERE suspense`); n > 0 {
		t.Fatalf("%d entries are in suspense: %s", n, w.Do("GET", "/v1/reviews", "", nil).Body)
	}
	return w
}

func (w *reportsWorld) join(name, region, plan, currency, when, referrer string) {
	w.homes[name] = region
	w.Post("/v1/customers", body{"id": name, "kind": "individual", "name": "=" + strings.ToUpper(name)}, nil)
	w.Post("/v1/accounts", body{"id": "a-" + name, "customer": name, "currency": currency}, nil)
	w.Post("/v1/subscriptions", body{
		"id": "s-" + name, "account": "a-" + name, "home": region, "login": name, "password": "secret",
		"offering": plan, "referred_by": referrer,
	}, nil)
	w.Exec(`UPDATE subscriptions SET created_at = $2 WHERE login = $1`, name, at(when).UnixMicro())
}

// raiseYenPlan doubles the price in a version that its holders keep, and then doubles it again.
func (w *reportsWorld) raiseYenPlan() {
	w.Tx(func(ctx context.Context, tx store.Tx) error {
		v := must(w.Env.DB.Catalog(tx).Versions(ctx, "yen", 0, 1))
		for _, day := range []string{"02-12", "02-20"} {
			o := &v[0].Offering
			o.Version, o.ValidFrom, o.Grandfathered, o.Recurring[0].Price = o.Version+1, at(day).Unix(), true, 2*o.Recurring[0].Price
			v[0].Hash = o.Hash()
			if err := w.Env.DB.Catalog(tx).Insert(ctx, v); err != nil {
				return err
			}
		}
		return nil
	})
}

func (w *reportsWorld) pay() {
	deposit := func(name, amount, when, channel string) string {
		var paid struct{ ID string }
		in := body{"account": "a-" + name, "amount": amount, "method": "bank"}
		if name == "fay" {
			in["currency"] = "JPY"
		}
		if channel != "" {
			in["channel"], in["channel_payment_id"] = channel, name
		}
		w.Post("/v1/deposits", in, &paid)
		w.Exec(`UPDATE payments SET at_us = $2 WHERE id = $1`, paid.ID, at(when).UnixMicro())
		return paid.ID
	}
	reversed := deposit("ann", "100", "01-31 23:59", "")
	deposit("bob", "10", "02-01 00:00", "kiosk") // still January in UTC
	deposit("cat", "60", "01-10", "")
	deposit("dan", "40", "02-05", "")
	deposit("fay", "5000", "02-06", "")
	w.Post("/v1/chargebacks", body{"payment": reversed, "amount": "15", "reason": "disputed"}, nil)
	fin := w.User("fin", access.Finance)
	fin.Post("/v1/accounts/a-ann/adjustments", body{"kind": "manual_credit", "amount": "2", "reason": "outage"}, nil)
	fin.Post("/v1/accounts/a-cat/adjustments", body{"kind": "manual_charge", "amount": "7", "reason": "cable"}, nil)
	w.Exec(`UPDATE claims SET at_us = $1`, at("02-18").UnixMicro())
	w.Exec(`UPDATE centre_movements SET at_us = $1`, at("02-18").UnixMicro())
}

func (w *reportsWorld) trade() {
	w.fee("ann", "home", "01-01", "20", "")
	w.fee("cat", "tv", "01-10", "30", "")
	w.fee("dan", "home", "02-05", "19", "price 20.00; Spring (spring) -1.00")
	w.order("ann", "02-10", body{"action": "change_offering", "offering": "tv"})
	w.fee("ann", "tv", "02-10", "24", "price 30.00; Spring (spring) -4.00; Loyal (loyal) -2.00")
	w.fee("fay", "yen", "02-06", "3000", "")
	w.order("cat", "02-15", body{"action": "change_offering", "offering": "home"})

	record, charge := session("bob", "nas-1", "02-03 10:00", "02-03 12:00", 9e9, 2), storetest.Charge("bob", testkit.Micro("4.995"))
	record.Usage.Parts = []journal.UsagePart{{Component: "usage", Slices: []journal.PaidSlice{
		{Rule: "loyal", Kind: rating.KindOff, Amount: -250_000}, {Rule: "metered@1/usage", Quantity: 1, Amount: 5_245_000}}}}
	charge.Session = record.Session
	w.ingest("north", "02-03", record, charge)
	w.ingest("north", "02-04", storetest.Overrun("bob", testkit.Micro("1.50"), "absorbed"), storetest.Moved(journal.KindExpired, "bob", testkit.Micro("0.50")),
		session("eve", "nas-1", "02-03 12:00", "02-03 13:00", 45e8, 1), session("eve", "nas-2", "02-03 11:00", "02-03 11:30", 9e8, 1))
	w.ingest("south", "02-01", session("cat", "nas-3", "01-31 18:00", "02-01 06:00", 54e9, 9))

	bonus, back := storetest.Moved(journal.KindBonus, "cat", testkit.Micro("5")), storetest.Moved(journal.KindBonusBack, "cat", testkit.Micro("2"))
	bonus.Detail, back.Detail, bonus.Ref, back.Ref = "Friend (friend)", "Friend (friend)", "p", "p"
	w.ingest("south", "02-08", bonus, back)
	w.order("dan", "02-19", body{"action": "debit", "amount": "3", "reason": "router"}, storetest.Moved(journal.KindOrderDebit, "dan", testkit.Micro("3")))
	w.order("bob", "02-20", body{"action": "terminate"})
	w.order("eve", "02-25", body{"action": "terminate"})

	w.invoice("eve", "2024-11-01", "2024-11-15", "8")
	w.invoice("eve", "01-01", "01-15", "20")
	w.invoice("eve", "02-01", "02-15", "21")
	w.Await("bob's expiry is projected", func() bool {
		return w.Number(`SELECT count(*) FROM daily_movements WHERE account = 'a-bob' AND kind = 'expiry'`) > 0
	})
	w.invoice("bob", "02-21", "03-07", "110") // his funds of 9.50 settle a part
}

// migrate gives cat a history in the branch acme.
func (w *reportsWorld) migrate() {
	w.Exec(`INSERT INTO branches (id, name, region, settings, revision, created_at) VALUES ('acme', 'Acme Net', 'south', '{}', 1, $1)`, at("02-01"))
	w.Exec(`INSERT INTO branch_accounts (account, branch, wave, source_id, source_customer, number, label, opening, subscriptions, loaded_at)
		VALUES ('a-cat', 'acme', 1, '1', '1', '1', '', 0, '[{"source":"1","id":"s-cat"}]', $1)`, at("02-03"))
	for _, r := range [][3]string{{"charge", "fee", "11"}, {"payment", "cash", "12"}, {"payment", "adjustment", "4"}} {
		w.Exec(`INSERT INTO branch_history (account, side, source_id, branch, source, at, amount, currency, kind,
			offering, reference, employee, note, booked_wave)
			VALUES ('a-cat', $1, $2, 'acme', '', $3, $4, 'EUR', $2, 'tv', '', 'oleg', '', 0)`, r[0], r[1], at("02-02"), testkit.Micro(r[2]))
	}
	w.Exec(`INSERT INTO branch_sessions (account, started_at, line, branch, source, login, stopped_at, up_bytes, down_bytes, nas, address, mac)
		VALUES ('a-cat', $1, 1, 'acme', '', 'cat', $2, 30, 70, 'old', '', '')`, at("02-02 10:00"), at("02-02 10:01"))
}

func (w *reportsWorld) ingest(region, when string, entries ...journal.Entry) {
	w.T.Helper()
	for i := range entries {
		entries[i].At = at(when).UnixMicro()
	}
	w.Ledger(region).Ingest(entries...)
}

func (w *reportsWorld) fee(name, plan, when, amount, detail string) {
	e := storetest.Moved(journal.KindRecurring, name, testkit.Micro(amount))
	e.Offering, e.Version, e.Detail, e.Ref = plan, 1, detail, fmt.Sprintf("s-%s/monthly fee/%d", name, at(when).Unix())
	if e.Quantity = 30 * 86400; plan == "yen" {
		e.Unit = "JPY"
	}
	w.ingest(w.homes[name], when, e)
}

func (w *reportsWorld) order(name, when string, in body, entries ...journal.Entry) {
	var placed struct{ ID string }
	in["subscription"] = "s-" + name
	w.Post("/v1/orders", in, &placed)
	entries = append(entries, journal.Entry{Kind: journal.KindOrder, Account: "a-" + name, Subscription: "s-" + name, Detail: "executed"})
	for i := range entries {
		entries[i].Ref = placed.ID
	}
	w.ingest(w.homes[name], when, entries...)
}

// session uploads a ninth of what it downloads.
func session(name, nas, from, to string, download uint64, cause uint32) journal.Entry {
	e, seconds := storetest.Usage(name, download/9), at(to).Unix()-at(from).Unix()
	e.Session = journal.SessionKey{NAS: nas, ID: name, Start: at(from).Unix()}
	u := e.Usage
	u.From, u.To, u.Seconds, u.OutOctets, u.Offering, u.OfferingVersion = at(from).Unix(), at(to).Unix(), seconds, download, "metered", 1
	u.CumulativeSeconds, u.CumulativeIn, u.CumulativeOut, u.TerminateCause = seconds, download/9, download, cause
	return e
}

func (w *reportsWorld) invoice(name, date, due, amount string) {
	w.Tx(func(ctx context.Context, tx store.Tx) error {
		sum := money.Amount(testkit.Micro(amount))
		return w.Server.Office().Invoices.Issue(ctx, tx, []*invoices.Invoice{{Kind: invoices.KindInvoice, Account: "a-" + name, Currency: "EUR",
			Date: invoices.Day(at(date)), Due: invoices.Day(at(due)),
			Lines: []invoices.Line{{Kind: invoices.LineManual, Description: "Service", Exact: sum, Amount: sum}}}})
	})
}

// february makes a report's address, with February unless it has a period.
func february(query string) string {
	name, rest, _ := strings.Cut(query, "?")
	if !strings.Contains(rest, "from=") && !strings.Contains(rest, "period=") {
		rest += "&from=2025-02-01"
	}
	return "/v1/reports/" + name + "?" + rest
}

// expect compares a report's rows, and its totals after "=", with want. Rows end at a line's end or a semicolon.
// A previous value follows a slash. Names, empty values and the source meridian are left out.
// A query that ends in # and a list of columns shows only those.
func expect(t *testing.T, c *testkit.Client, query, want string) (r reports.ReportResult) {
	t.Helper()
	query, shown, _ := strings.Cut(query, "#")
	response := c.Do("GET", february(query), "", nil)
	if err := json.Unmarshal([]byte(response.Body), &r); err != nil || response.Status != 200 {
		t.Errorf("%s: %d %s", query, response.Status, response.Body)
		return r
	}
	var got []string
	for i, row := range slices.Concat(r.Items, r.Totals) {
		line := map[bool]string{true: "="}[i >= len(r.Items)]
		for _, column := range r.Columns {
			if shown != "" && !slices.Contains(strings.Split(shown, ","), column.Name) {
				continue
			}
			if value := row[column.Name]; value != "meridian" && !strings.HasSuffix(column.Name, "_name") {
				line += " " + strings.TrimSuffix(value+"/"+row["previous_"+column.Name], "/")
			}
		}
		got = append(got, strings.TrimSpace(line))
	}
	tidy := func(text string) string {
		return strings.Join(strings.Fields(strings.ReplaceAll(text, "\n", "; ")), " ")
	}
	if got, want := tidy(strings.Join(got, "\n")), tidy(want); got != want {
		t.Errorf("%s:\n got %s\nwant %s", query, got, want)
	}
	return r
}

// complain adds tickets, and bob's reason for leaving. Ticket 0 is of January, and ticket 2 was rated and reopened.
func (w *reportsWorld) complain() {
	w.Exec(`INSERT INTO tickets (id, customer, account, channel, queue, category, priority, assignee, state, policy, created_at, updated_at,
			response_due, resolution_due, responded_at, closed_at, response_breached, resolution_breached, reopened, rating, rated_at)
		SELECT id, customer, account, 'portal', queue, category, priority, assignee, CASE WHEN closed IS NULL THEN 'open' ELSE 'closed' END, '', at, at, at, at,
			at + answered::INTERVAL, at + closed::INTERVAL, late_answer, late_close, reopened, rating, CASE WHEN rating > 0 THEN at + INTERVAL '5 days' END
		FROM (VALUES
			('0', 'ann', '', 'network', 'connection', 'high', 'olga', '2025-01-31 19:00Z'::TIMESTAMPTZ, '1 hour', '2 days', false, false, 0, 0),
			('1', 'ann', 'a-ann', 'network', 'connection', 'high', 'olga', '2025-01-31 21:00Z', '1 hour', '1 day', false, false, 0, 5),
			('2', 'bob', '', 'network', 'connection', 'high', 'olga', '2025-02-03', '5 hours', NULL, true, false, 1, 1),
			('3', 'cat', 'a-cat', 'billing', 'billing', 'normal', 'nils', '2025-02-04', '30 minutes', '4 days', false, true, 0, 3),
			('4', 'dan', '', 'network', 'connection', 'high', '', '2025-02-10', NULL, NULL, true, false, 0, 0),
			('5', '', '', 'billing', 'billing', 'normal', '', '2025-02-28', NULL, NULL, false, false, 0, 0)
		) AS v (id, customer, account, queue, category, priority, assignee, at, answered, closed, late_answer, late_close, reopened, rating)`)
	w.Exec(`INSERT INTO terminated_services (subscription, termination, customer, account, region, offering, reason, command, requested_at, ended_at)
		VALUES ('s-bob', 't', 'bob', 'a-bob', 'north', 'metered', 'price', '', $1, $1)`, at("02-20"))
}
