package suite_test

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"meridian/central/core/accounts/imports"
	"meridian/central/office/takeover/branches"
	"meridian/central/office/testkit"
	"meridian/internal/pure/money"
	"meridian/internal/takeover/pack"
	"meridian/internal/takeover/sample"
)

func TestHistoryForTheReports(t *testing.T) {
	t.Parallel()
	w := testkit.Start(t)
	for _, test := range []struct {
		id  string
		run func(*branch)
	}{
		{"leavers", formerServices}, {"fees", coveredDays}, {"released", historyOfAnOldRelease},
		{"sample", leaversOfTheSample}, {"file", fileImports},
		{"discounts", func(f *branch) { // last, because a roll-back would wait for a region that responds
			w.Settle("north", testkit.Watermark(time.Now().Add(-time.Hour)))
			f.respond()
			importedDiscounts(f)
		}},
	} {
		t.Run(test.id, func(t *testing.T) { test.run(newBranch(t, w.Centre, test.id)) })
	}
}

func in2025(month time.Month, day int) time.Time {
	return time.Date(2025, month, day, 0, 0, 0, 0, time.UTC)
}

// oldAccount completes an account's services and charges. A service's id is its login too.
func oldAccount(id string, closed time.Time, rows ...any) []any {
	account := pack.Account{ID: id, Customer: id, ClosedAt: closed}
	for i, row := range rows {
		switch row := row.(type) {
		case pack.Subscription:
			row.Account, row.Login, row.Password = id, row.ID, "secret"
			rows[i] = row
		case pack.Charge:
			row.ID, row.Account = fmt.Sprint(id, i), id
			account.Balance -= row.Amount
			rows[i] = row
		}
	}
	return append(rows, pack.Customer{ID: id, Name: "Customer " + id}, account)
}

func openAccount(id string, rows ...any) []any { return oldAccount(id, time.Time{}, rows...) }

func oldFee(service string, month time.Month, day int, amount money.Amount) pack.Charge {
	return pack.Charge{Subscription: service, Time: in2025(month, day), Amount: amount * eur}
}

// Queries of a view x. Each gives a text for each row.
const (
	formerRows = `concat_ws(' ', nullif(x.offering, ''), round(x.monthly * 0.000001, 2),
		to_timestamp(nullif(x.began, 0)::FLOAT8 * 0.000001)::DATE, 'to', to_timestamp(x.ended::FLOAT8 * 0.000001)::DATE)
		FROM published.former_services AS x`
	chargeRows = `concat_ws(' ', x.at::DATE, coalesce(s.login, 'former/' || f.offering, x.subscription || '?'))
		FROM published.imported_charges AS x LEFT JOIN subscriptions AS s ON s.id = x.subscription
		LEFT JOIN published.former_services AS f ON f.subscription = x.subscription`
	coveredRows  = `concat_ws(' to ', x.at::DATE, x.covers_until::DATE) FROM published.imported_charges AS x`
	discountRows = `concat_ws(' ', x.offering, div(100 * x.discount, x.price)) FROM published.imported_discounts AS x`
)

// wantRows compares the rows of old accounts. Dates of 2025 have no year.
func (f *branch) wantRows(rows string, byAccount map[string]string) {
	f.T.Helper()
	for account, want := range byAccount {
		got := testkit.Values[string](f.T, f.Env.DB, `SELECT `+rows+` JOIN branch_accounts AS b ON b.account = x.account
			WHERE b.branch = $1 AND b.source_id = $2 ORDER BY 1`, f.id, account)
		f.Equal(account, strings.ReplaceAll(strings.Join(got, ", "), "2025-", ""), want)
	}
}

func formerServices(f *branch) {
	type sub = pack.Subscription
	rows := slices.Concat(
		[]any{
			pack.Plan{ID: "net", Price: 120 * eur, Period: "1 year", NetPrice: true, TaxRate: "20"},
			pack.Plan{ID: "days", Price: 36 * eur, Period: "30 days"},
			pack.Plan{ID: "tv", Price: 5 * eur, AddOn: true},
		},
		oldAccount("left", in2025(3, 15), sub{ID: "left", Plan: "p", Since: in2025(1, 1)}, oldFee("", 3, 1, 20)),
		oldAccount("own", in2025(3, 15), sub{ID: "own", Plan: "p", Price: new(money.Amount(15 * eur))}),
		oldAccount("free", in2025(3, 15), sub{ID: "free", Plan: "p", Price: new(money.Amount(0))}),
		oldAccount("net", in2025(5, 1), sub{ID: "net", Plan: "net", DiscountPercent: "50", EndsAt: in2025(4, 1)}),
		oldAccount("lost", in2025(3, 15), sub{ID: "lost", Plan: "deleted"}, sub{ID: "lost", Plan: "deleted"}),
		openAccount("undated", sub{ID: "undated", Plan: "days", Status: "closed"}, oldFee("", 1, 1, 36)),
		openAccount("never", sub{ID: "never", Plan: "p", Status: "closed"}),
		openAccount("bare", oldFee("", 1, 5, 20), oldFee("", 2, 5, 20)),
		openAccount("both", sub{ID: "line", Plan: "p"}, sub{ID: "tv", Plan: "tv", Status: "closed", PaidUntil: in2025(4, 1)},
			oldFee("", 1, 1, 20), oldFee("tv", 3, 1, 5), oldFee("", 3, 2, 20), oldFee("", 4, 1, 20), oldFee("deleted", 5, 1, 7)))
	changed := func(status string, more ...any) []any {
		return openAccount("changed", append([]any{
			sub{ID: "first", Plan: "days", Status: "closed", Since: in2025(1, 1), EndsAt: in2025(3, 1)},
			sub{ID: "second", Plan: "p", Status: status, Since: in2025(3, 1)},
			oldFee("", 2, 1, 36), oldFee("", 3, 1, 20)}, more...)...)
	}
	f.take(in2025(6, 20), rows, changed("active"))
	var published branches.Decided
	f.Post(f.path+"/plans/grandfather", "{}", &published)
	f.Equal("plans published for closed services", published.Count, 0)
	f.run("/waves", everyone)
	former := map[string]string{
		"left": "home 20.00 01-01 to 03-14", "own": "home 15.00 to 03-14", "free": "home 0.00 to 03-14",
		"net": "6.00 to 03-31", "lost": "0.00 to 03-14", "undated": "36.50 to 01-30", "never": "",
		"bare": "0.00 to 02-05", "both": "5.00 03-01 to 03-31", "changed": "36.50 01-01 to 03-01",
	}
	f.wantRows(formerRows, former)
	leaver := "/v1/accounts/" + f.Text(`SELECT account FROM branch_accounts WHERE branch = $1 AND source_id = 'left'`, f.id)
	f.User("of-the-branch", "finance", "north").Get(leaver, nil)
	f.User("of-another-branch", "finance", "south").Refused(403, "GET", leaver, nil)
	f.wantRows(discountRows, map[string]string{"free": "home 100", "net": "", "lost": ""})
	f.wantRows(chargeRows, map[string]string{
		"left": "03-01 former/home", "bare": "01-05 former/, 02-05 former/",
		"both": "01-01 line, 03-01 former/, 03-02 ?, 04-01 line, 05-01 ?",
	})

	f.take(in2025(6, 25), rows, changed("closed", pack.Charge{Kind: "usage", Time: in2025(6, 21), Amount: eur},
		pack.Charge{Kind: "other", Subscription: "first", Time: in2025(6, 22), Amount: eur}))
	f.run("/waves", `{"rest":true,"override":"test"}`)
	f.wantRows(formerRows, former)
	f.wantRows(chargeRows, map[string]string{"changed": "02-01 former/, 03-01 second, 06-21 second, 06-22 former/"})

	f.run("/waves/1/roll-back", `{"reason":"test"}`)
	for _, view := range []string{"former_services", "imported_charges", "imported_discounts"} {
		f.Equal(view+" after the roll-back", f.Number(`SELECT count(*) FROM published.`+view), 0)
	}
}

func coveredDays(f *branch) {
	rows := []any{
		pack.Plan{ID: "year", Price: 240 * eur, Period: "1 year"}, pack.Plan{ID: "thirty", Price: 20 * eur, Period: "30 days"},
		pack.Plan{ID: "day", Price: eur, Period: "1 day"}, pack.Plan{ID: "late", Price: 20 * eur, Arrears: true},
	}
	want := map[string]string{}
	add := func(id, plan string, paidUntil time.Time, covered string, more ...any) {
		sub := pack.Subscription{ID: id, Plan: plan, PaidUntil: paidUntil}
		if plan == "late" {
			sub.Status = "closed"
		}
		rows, want[id] = append(rows, openAccount(id, append(more, sub)...)...), covered
	}
	fee := func(month time.Month, day int, amount money.Amount) any { return oldFee("", month, day, amount) }
	var unknown time.Time
	add("mid", "p", in2025(7, 15), "01-31 to 02-28, 05-15 to 06-15, 06-15 to 07-15", fee(1, 31, 20), fee(5, 15, 20), fee(6, 15, 20))
	add("part", "p", in2025(7, 1), "05-20 to 06-01, 06-01 to 07-01", fee(5, 20, 8), fee(6, 1, 20))
	add("drip", "p", in2025(6, 21), "06-19 to 06-20, 06-20 to 06-21", fee(6, 19, 1), fee(6, 20, 1))
	add("year", "year", unknown, "02-10 to 2026-02-10, 05-10 to 2026-02-10", fee(2, 10, 240), fee(5, 10, -18))
	add("thirty", "thirty", unknown, "02-01 to 03-03, 05-31 to 06-30", fee(2, 1, 20), fee(5, 31, 20))
	add("day", "day", unknown, "06-10 to 06-11, 06-19 to 06-20", fee(6, 10, 1), fee(6, 19, 1))
	add("twice", "p", in2025(7, 5), "01-01 to 03-01, 01-01 to 03-01, 06-01 to 07-05", fee(1, 1, 20), fee(1, 1, 20), fee(6, 1, 20))
	add("endless", "p", in2025(1, 1).AddDate(70, 0, 0), "06-01 to 07-01", fee(6, 1, 20))
	add("late", "late", in2025(6, 1), "05-01, 06-01", fee(5, 1, 20), fee(6, 1, 20))
	add("usage", "p", in2025(7, 1), "06-02", pack.Charge{Kind: "usage", Time: in2025(6, 2), Amount: eur})
	add("two", "p", in2025(7, 1), "05-10 to 2026-05-10, 06-01 to 07-01", fee(5, 10, 240), fee(6, 1, 20),
		pack.Subscription{ID: "other", Plan: "year"})
	f.take(in2025(6, 20), rows)
	f.Post(f.path+"/plans/grandfather", "{}", nil)
	f.run("/waves", everyone)
	f.wantRows(coveredRows, want)
}

func historyOfAnOldRelease(f *branch) {
	type sub = pack.Subscription
	f.take(in2025(6, 20),
		openAccount("stays", sub{ID: "stays", Plan: "p", PaidUntil: in2025(7, 15)},
			oldFee("", 5, 15, 15), oldFee("", 5, 15, 5), oldFee("", 6, 15, 20)),
		openAccount("pair", sub{ID: "pair1", Plan: "p"}, sub{ID: "pair2", Plan: "p"}, oldFee("pair1", 6, 1, 20)),
		oldAccount("gone", in2025(5, 20), sub{ID: "gone", Plan: "p"}, oldFee("", 5, 1, 20)))
	f.run("/waves", everyone)
	f.Exec(`UPDATE branch_history SET subscription = NULL, covers_until = NULL WHERE branch = $1`, f.id)
	f.Exec(`DELETE FROM branch_services WHERE account IN (SELECT account FROM branch_accounts WHERE branch = $1)`, f.id)
	f.wantRows(formerRows, map[string]string{"stays": "", "gone": "home 0.00 to 05-19"})
	f.wantRows(chargeRows, map[string]string{
		"stays": "05-15 stays, 05-15 stays, 06-15 stays", "pair": "06-01 ?", "gone": "05-01 former/home",
	})
	f.wantRows(coveredRows, map[string]string{
		"stays": "05-15 to 06-15, 05-15 to 06-15, 06-15 to 07-15", "pair": "06-01 to 07-01", "gone": "05-01 to 05-20",
	})
}

// leaversOfTheSample takes the first subscribers of the demo's branch.
func leaversOfTheSample(f *branch) {
	var zip bytes.Buffer
	_, err := sample.Write(&zip, "package", sample.Options{Subscribers: 50, Months: 12, Seed: 1, Clean: true, At: time.Now()})
	testkit.Must(f.T, err)
	f.upload(zip.Bytes())
	f.Post(f.path+"/plans/grandfather", "{}", nil)
	f.run("/waves", everyone)
	left := f.Number(`SELECT count(*) FROM branch_lifetimes WHERE branch = $1 AND former`, f.id)
	f.Equal("somebody has left", left > 0, true)
	f.Equal("leavers with a plan", f.Number(`SELECT count(*) FROM published.former_services
		WHERE branch = $1 AND offering <> '' AND monthly > 0 AND began > 0`, f.id), left)
	f.Equal("incomplete charges", f.Number(`SELECT count(*) FROM published.imported_charges
		WHERE branch = $1 AND (subscription = '' OR offering = '' OR kind = 'fee' AND covers_until IS NULL)`, f.id), 0)
}

func fileImports(f *branch) {
	var done imports.Result
	f.Post("/v1/imports/subscribers", body{"rows": []imports.Row{
		{Name: "Ann", Login: "no-date", Password: "secret", Offering: "home", Region: "north"},
		{Name: "Ben", Login: "dated", Password: "secret", Offering: "home", Region: "north", Since: "2020-01-01T00:00:00Z"},
	}}, &done)
	f.Equal("imported", len(done.Imported), 2)
	f.Post("/v1/subscriptions", body{
		"account": done.Imported[0].Account, "login": "sold", "password": "secret", "offering": "home", "home": "north",
	}, nil)
	f.Equal("imported without a date", f.query(`SELECT s.login FROM published.file_imports AS x
		JOIN subscriptions AS s ON s.id = x.subscription AND s.account = x.account AND s.created_at = x.at`), "no-date")
	testkit.Must(f.T, f.Server.Office().Reports.RollUp(f.T.Context()))
	for login, want := range map[string]string{"no-date": "imported", "sold": "new"} {
		f.Equal("the first movement of "+login, f.Text(`SELECT m.movement FROM analytics.service_months AS m
			JOIN subscriptions AS s ON s.id = m.subscription WHERE s.login = $1 ORDER BY m.month LIMIT 1`, login), want)
	}
	var base struct {
		Items []struct{ Additions, Imported string }
	}
	f.Get("/v1/reports/customer-base?customer="+done.Imported[0].Customer, &base)
	f.Equal("additions and imports", fmt.Sprint(base.Items), "[{0 1}]")
}

func importedDiscounts(f *branch) {
	type sub = pack.Subscription
	paid, ended := time.Now().AddDate(0, 0, 10), time.Now().AddDate(0, 0, -45)
	f.take(time.Now(), []any{pack.Plan{ID: "tv", Price: 5 * eur, AddOn: true}},
		openAccount("half", sub{ID: "half", Plan: "p", PaidUntil: paid, DiscountPercent: "50"}),
		openAccount("less", sub{ID: "less", Plan: "p", PaidUntil: paid, DiscountAmount: 5 * eur}),
		openAccount("over", sub{ID: "over", Plan: "p", PaidUntil: paid, DiscountPercent: "50", DiscountUntil: in2025(1, 1)},
			sub{ID: "over2", Plan: "p", Status: "closed", EndsAt: ended},
			sub{ID: "over3", Plan: "tv", Status: "closed", EndsAt: ended}))
	f.run("/waves", everyone)
	f.wantRows(discountRows, map[string]string{"half": "home 50", "less": "home 25", "over": ""})
	f.wantRows(formerRows, map[string]string{"half": ""})
	both := f.run("/statements", "{}").Result.Statements
	f.Equal("lines lost, in the package and live", []string{both[0].Values["left"], both[1].Values["left"]}, "[1 1]")
}
