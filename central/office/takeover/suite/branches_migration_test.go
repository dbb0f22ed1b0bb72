package suite_test

import (
	"bytes"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"meridian/central/core/access"
	"meridian/central/office/takeover/branches"
	"meridian/central/office/testkit"
	"meridian/internal/pure/journal"
	"meridian/internal/takeover/pack"
	"meridian/internal/takeover/sample"
)

func TestMigration(t *testing.T) {
	t.Parallel()
	w := testkit.Start(t)
	for _, test := range []struct {
		id  string
		run func(*branch)
	}{
		{"sample", allSteps}, {"case9", negativeInvoices}, {"dirty", dirtyRows}, {"twins", duplicatesAndCollisions}, {"changes", changesSinceTheExtract},
		{"erasure", erasure}, {"speeds", unknownSpeedAndLastDay}, {"refusals", refusals},
		{"contracts", oldContractNumbers}, {"statement", oneStatementInBothSystems},
		{"numbers", oldInvoiceNumbers}, {"payers", importedPayers}, {"taxes", taxNumbersWithPrefixes},
		{"columns", columnsOfTheImport}, {"fees", lostFees},
		// From here on north has a ledger but does not respond, so each wave and roll-back waits for it.
		{"back", rollBack}, {"again", afterARollBack},
		{"expiry", func(f *branch) {
			w.Pass(branches.KeepPackages + time.Hour)
			f.Contains(fmt.Sprint(f.Refused(http.StatusConflict, "POST", branches.Path+"/case9/waves/1/roll-back", `{"reason":"late"}`)), "window has ended")
			f.Await("the packages and findings go", func() bool {
				return f.query(`SELECT count(*) FROM branch_chunks UNION ALL SELECT count(*) FROM branch_lines WHERE subjects <> ''`) == "0 0"
			})
			f.verify()
		}},
	} {
		t.Run(test.id, func(t *testing.T) { test.run(newBranch(t, w.Centre, test.id)) })
	}
}

func allSteps(f *branch) {
	var zip bytes.Buffer
	_, err := sample.Write(&zip, "package", sample.Options{Subscribers: 40, Months: 3, At: time.Now()})
	testkit.Must(f.T, err)
	f.upload(zip.Bytes())
	f.Contains(fmt.Sprint(f.problems(f.run("/dry-runs", "{}"))), "is not mapped")

	var published branches.Decided
	f.Post(f.path+"/plans/grandfather", "{}", &published)
	second := f.User("second", access.Admin)
	for _, id := range published.Proposals {
		second.Post("/v1/proposals/decide", map[string]string{"id": id, "outcome": "approved"}, nil)
	}
	for _, d := range list[branches.Duplicate](f, f.path+"/duplicates") {
		f.Post(f.path+"/duplicates", branches.DecideRequest{Keys: []string{d.Key}, Decision: branches.Different}, nil)
	}
	dry := f.run("/dry-runs", "{}")
	if !dry.Result.Passed {
		f.T.Fatal(f.problems(dry))
	}
	f.Equal("a dry run stores nothing", f.query(`SELECT count(*) FROM accounts UNION ALL SELECT count(*) FROM nas`), "0 0")

	all := branches.WaveRequest{Count: 40}
	f.Equal("without a go", f.Refused(http.StatusConflict, "POST", f.path+"/waves", all).Field, "override")
	f.Post(f.path+"/settings", branches.Settings{RollBackHours: 1, MaxUnexplainedAccounts: "50", MaxUnexplainedMoney: "50"}, nil)
	f.Equal("accounts compared", len(f.accounts(f.run("/parallel-runs", "{}"))), 40)
	f.Contains(f.try("/waves", all).Error, "north is offline")
	all.Override = "the region is installed later"
	f.Contains(fmt.Sprint(f.problems(f.try("/waves", all))), "critical finding")
	f.Equal("a failed wave stores nothing", f.query(`SELECT count(*) FROM accounts`), 0)
	f.waiveAll()
	f.Equal("the workbook", f.Do("GET", f.path+"/findings.xlsx", "", nil).Body[:2], "PK")

	wave := f.run("/waves/2/resume", "{}")
	f.Contains(fmt.Sprint(wave.Result.Notes), "region was offline")
	f.Equal("the wave against the dry run", wave.Result.Totals, dry.Result.Totals)
	f.Equal("reconciled", wave.Result.Counts[branches.Equal], 40)
	f.Equal("NAS", f.query(`SELECT count(*) FROM nas`), 1)
	first := f.accounts(wave)["1"]
	f.Equal("the balance", f.balance(first.Account), first.Old)
	f.Equal("paid ahead", f.query(`SELECT paid_until > cut_over - 3600 AND cut_over > 0 FROM subscriptions WHERE account = $1`, first.Account), true)
	f.Contains(fmt.Sprint(list[branches.Session](f, "/v1/accounts/"+first.Account+"/imported-sessions")), "sample/1/sessions.csv:")
	f.Equal("nobody moves twice", len(f.accounts(f.run("/waves", branches.WaveRequest{Rest: true, Override: "test"}))), 0)
}

// negativeInvoices: the old system cancelled an invoice with a negative one. Another customer's debt of the same amount
// must not hide a mistake.
func negativeInvoices(f *branch) {
	day := time.Now().AddDate(0, -3, 0)
	f.take(time.Now(), subscriber("even", 0), subscriber("owes", -300*eur), []any{
		pack.Invoice{ID: "1", Account: "even", Number: "0041", Date: day, Due: day, Total: 300 * eur, Open: 300 * eur},
		pack.Invoice{ID: "2", Account: "even", Number: "0042", Date: day.Add(time.Hour), Total: -300 * eur, Open: -300 * eur},
		pack.Invoice{ID: "3", Account: "owes", Number: "0043", Date: day, Due: day, Total: 300 * eur, Open: 300 * eur},
		pack.Customer{ID: "left", Name: "Left", Since: day.AddDate(-1, 0, 0)}, pack.Account{ID: "left", Customer: "left", ClosedAt: day},
		pack.Invoice{ID: "4", Account: "nobody", Date: day, Total: -300 * eur}})
	wave := f.run("/waves", everyone)
	made := f.accounts(wave)
	for id, want := range map[string]string{
		"even": "0.00; credit_note 0042 300.00 []; invoice 0041 300.00 []", "owes": "-300.00; invoice 0043 300.00 [300.00]",
	} {
		got := f.balance(made[id].Account)
		for _, e := range list[branches.Entry](f, "/v1/accounts/"+made[id].Account+"/imported-history") {
			got += fmt.Sprintf("; %s %s %s [%s]", e.Side, e.Number, e.Amount, e.Open)
		}
		f.Equal(id, got, want)
	}
	f.Equal("nothing to remind of", f.query(`SELECT overdue_since FROM accounts WHERE id = $1 UNION ALL SELECT count(*)
		FROM invoices WHERE account = $1`, made["even"].Account), "0 0")
	f.Equal("the customer who left", f.query(`SELECT count(*) FROM analytics.subscriptions WHERE branch = $1 AND source <> 'meridian'
		AND since < closed_at - INTERVAL '360 days' AND closed_at < created_at - INTERVAL '80 days'`, f.id), "1")
	f.Equal("credit notes", total(wave, "credit_notes"), "1/1 300.00/300.00")
	f.Equal("rows left out", len(f.problems(wave)), 1)
	f.Contains(fmt.Sprint(f.problems(wave)), "invoices.csv:5")
	f.Contains(f.query(`SELECT reason FROM claims WHERE account = $1`, made["owes"].Account), "case9/1/accounts.csv:3")
}

func unknownSpeedAndLastDay(f *branch) {
	var zip bytes.Buffer
	now := time.Now()
	w := pack.NewWriter(&zip, pack.Branch{Name: f.id, Currency: "EUR", Zone: "UTC", ExtractedAt: now})
	for id, unknown := range map[string]bool{"lastday": false, "queued": true} {
		testkit.Must(f.T, errors.Join(pack.Add(w, pack.Plan{ID: id, Price: 20 * eur, SpeedUnknown: unknown}),
			pack.Add(w, pack.Customer{ID: id}), pack.Add(w, pack.Account{ID: id, Customer: id}),
			pack.Add(w, pack.Subscription{ID: id, Account: id, Plan: id, Login: id, Password: "secret", PaidUntil: now, Sessions: 3})))
	}
	testkit.Must(f.T, w.Close())
	f.upload(zip.Bytes())
	var published branches.Decided
	f.Post(f.path+"/plans/grandfather", "{}", &published)
	f.Equal("only the known speed is published, at once", []int{published.Count, len(published.Proposals)}, "[1 0]")
	f.Contains(fmt.Sprint(f.Refused(http.StatusBadRequest, "POST", f.path+"/plans/grandfather", "{}")), "would become unlimited")
	problems := f.problems(f.run("/dry-runs", "{}"))
	f.Contains(fmt.Sprint(problems), "a fee is due at the cut-over", "the speed of plan queued-")
	f.Equal("nothing else, such as a lower session limit", len(problems), 2)
}

func dirtyRows(f *branch) {
	fee := time.Date(2020, 1, 31, 0, 0, 0, 0, time.UTC)
	f.take(time.Now(), subscriber("half", 5*eur), subscriber("twice", eur), []any{
		pack.Subscription{ID: "2", Account: "half", Plan: "p", Login: "half2", Password: "xyz", PasswordType: "md5"},
		pack.Account{ID: "twice", Customer: "twice", Balance: 2 * eur},
		pack.Account{ID: "orphan", Customer: "nobody"},
		pack.Customer{ID: "firm", Name: "Firm\nLtd", Company: true, Email: "1", Phone: "+44 7700 900555"},
		pack.Account{ID: "firm", Customer: "firm", Balance: -30 * eur, Postpaid: true, CreditLimit: 100 * eur},
		pack.Subscription{
			ID: "firm", Account: "firm", Plan: "p", Login: "firm", Password: "5ebe2294ecd0e0f08eab7690d2a6ee69",
			PasswordType: "md5", Status: "blocked", MAC: "02-00-5E-10-00-01",
		},
		pack.Charge{ID: "1", Account: "firm", Time: fee, Amount: 20 * eur, Kind: "fee"},
		pack.Charge{ID: "1", Account: "firm", Time: fee, Amount: 10 * eur, Kind: "other"},
		pack.Account{ID: "left", Customer: "firm", Balance: 7 * eur, Closed: true}, service("left")})
	f.Contains(f.try("/waves", everyone).Error, "nothing was loaded")
	some := everyone
	some.HoldBack = true
	wave := f.run("/waves", some)
	f.Equal("classes", []int64{wave.Result.Counts[branches.Equal], wave.Result.Counts[branches.Blocked]}, "[2 3]")
	f.Contains(fmt.Sprint(f.problems(wave)), "password", "same id", "0 customers", "not an e-mail address", "is closed")
	f.Equal("an account moves whole or not at all", f.query(`SELECT count(*) FROM subscriptions WHERE login = 'half'`), 0)
	f.Equal("charges with one id", total(wave, "charges"), "2/2 30.00/30.00")
	made := f.accounts(wave)
	f.Contains(f.Do("GET", "/v1/accounts/"+made["firm"].Account+"/credit", "", nil).Body, `"postpaid":true`, `"balance":"-30.00"`,
		`"kind":"usage"`, `"available":"100.00"`)
	f.Equal("a closed account", f.balance(made["left"].Account), "7.00")
	f.Equal("the last fee pays to the end of February",
		f.query(`SELECT paid_until FROM subscriptions WHERE login = 'firm' AND barred`), fee.AddDate(0, 0, 29).Unix())
}

func duplicatesAndCollisions(f *branch) {
	var ann struct{ ID string }
	f.Post("/v1/customers", `{"name":"Ann Zed","kind":"individual","phones":["+44 7700 900123"]}`, &ann)
	f.Subscriber("Far", "far", "south", "")
	f.Subscriber("Near", "near", "north", "")
	rows := [][]any{subscriber("far", 0), subscriber("near", 0)}
	for _, c := range []pack.Customer{{ID: "ann", Name: "ZED, Ann", Phone: "07700 900123"}, {ID: "lodger", Name: "Someone Else", Phone: "07700 900123"},
		{ID: "bob1", Name: "Bob", Document: "AB 123456"}, {ID: "bob2", Name: "Robert", Document: "ab123456"}} {
		rows = append(rows, append(subscriber(c.ID, 0)[1:], c))
	}
	f.take(time.Now(), rows...)
	f.Equal("collisions", list[branches.Collision](f, f.path+"/collisions"), "[{far far far.twins  false } {near near   true }]")
	f.Equal("blocked", f.run("/dry-runs", "{}").Result.Counts[branches.Blocked], 3)
	for _, d := range list[branches.Duplicate](f, f.path+"/duplicates") {
		f.Post(f.path+"/duplicates", branches.DecideRequest{Keys: []string{d.Key}, Decision: branches.Same}, nil)
	}
	f.run("/waves", branches.WaveRequest{Accounts: []string{"bob2", "far"}, Override: "test"})
	f.run("/waves", branches.WaveRequest{Rest: true, HoldBack: true, Override: "test"})
	const owner = `SELECT a.customer FROM subscriptions AS s JOIN accounts AS a ON a.id = s.account WHERE s.login = $1`
	f.Equal("an existing customer", f.query(owner, "ann"), ann.ID)
	f.Equal("the merge adds a number, so transfers wait", f.query(`SELECT customer FROM portal_waits WHERE customer = $1`, ann.ID), ann.ID)
	f.Equal("a new customer's transfers wait", f.query(`SELECT customer FROM portal_waits WHERE customer = $1`, f.query(owner, "lodger")), "")
	f.Equal("one customer over two waves", f.query(owner, "bob1"), f.query(owner, "bob2"))
	const alias = `SELECT value FROM region_settings WHERE key = 'far' AND region = 'north'`
	f.Equal("the alias", f.query(alias), `"`+f.query(`SELECT id FROM subscriptions WHERE login = 'far.twins'`)+`"`)
	f.run("/waves/1/roll-back", `{"reason":"test"}`)
	f.Equal("the alias after a roll-back", f.query(alias), "")
}

func changesSinceTheExtract(f *branch) {
	now := time.Now()
	old := []any{pack.Payment{ID: "1", Account: "pilot", Time: now.Add(-48 * time.Hour), Amount: 10 * eur}}
	f.take(now.Add(-2*time.Hour), subscriber("pilot", 10*eur), subscriber("edited", 0), subscriber("waits", eur), old)
	made := f.accounts(f.run("/waves", branches.WaveRequest{Count: 2, Override: "test"}))
	rest := branches.WaveRequest{Rest: true, Override: "test"}
	for round := range 2 {
		f.take(now.Add(time.Duration(2+round)*time.Hour), subscriber("pilot", 38*eur), subscriber("edited", 99*eur), subscriber("waits", 4*eur), old, []any{
			pack.Payment{ID: "2", Account: "pilot", Time: now.Add(-24 * time.Hour), Amount: 50 * eur, Method: "bank"}, // entered late
			pack.Charge{ID: "1", Account: "pilot", Time: now.Add(-time.Hour), Amount: 2 * eur, Kind: "usage"},
			pack.Charge{ID: "2", Account: "pilot", Time: now.Add(time.Hour), Amount: 20 * eur, Kind: "fee"}})
		dry, wave := f.run("/dry-runs", "{}"), f.run("/waves", rest)
		if round == 0 {
			f.Equal("the newer balance", f.accounts(wave)["waits"].New, "4.00")
			f.Equal("changes", total(dry, "changes"), "2/1 127.00/48.00")
			f.Contains(fmt.Sprint(f.problems(wave)), "charge is not booked")
		}
		f.Equal("the payment and the usage, once", f.balance(made["pilot"].Account), "58.00")
		f.Equal("a change without rows", f.balance(made["edited"].Account), "0.00")
		f.Contains(fmt.Sprint(f.problems(wave)), "nothing is booked")
	}
	back := f.run("/waves/1/roll-back", `{"reason":"test"}`)
	f.Equal("the old system has those rows", total(back, "handed_back"), "2/2 0.00/0.00")
}

func rollBack(f *branch) {
	const equity = `SELECT coalesce(sum(amount), 0)::INT8 - $1::INT8 FROM postings WHERE account = 'equity/opening-balances'`
	before := f.query(equity, 0)
	f.take(time.Now().Add(-time.Hour), subscriber("rich", 50*eur), subscriber("poor", -8*eur))
	made := f.accounts(f.run("/waves", everyone))
	rich := made["rich"].Account
	f.Post("/v1/deposits", map[string]string{"account": rich, "amount": "15.00", "currency": "EUR", "method": "cash"}, nil)
	f.Post("/v1/accounts/"+rich+"/adjustments", `{"kind":"manual_charge","amount":"3.00","reason":"=cable"}`, nil)
	f.Post("/v1/accounts/"+rich+"/invoices", `{}`, nil)

	back := f.run("/waves/1/roll-back", `{"reason":"test"}`)
	f.Equal("reversed", total(back, "reversed"), "2/2 42.00/42.00")
	f.Equal("the region is offline", back.Result.Counts["unconfirmed"], 2)
	f.Equal("balances", f.balance(rich)+" "+f.balance(made["poor"].Account), "0.00 0.00")
	f.Contains(fmt.Sprint(f.Refused(http.StatusConflict, "POST", f.path+"/waves/1/roll-back", `{"reason":"again"}`)), "has been rolled back")

	// The region comes back with a fee that it charged meanwhile.
	ledger, sub := testkit.NewLedger(f.T, f.Env.Core.Regions, "north"), f.query(`SELECT id FROM subscriptions WHERE account = $1`, rich)
	ledger.Add(journal.Entry{Kind: journal.KindRecurring, Account: rich, Subscription: sub, Bucket: rich + "/cash", Unit: "EUR", Amount: 20 * eur,
		Ref: sub + "/monthly fee/1798761600", Quantity: 31 * 86400, Offering: "home", Version: 1})
	for _, a := range made {
		order := strings.Fields(f.query(`SELECT id || ' ' || subscription FROM orders WHERE account = $1 AND action = 'terminate'`, a.Account))
		ledger.Add(journal.Entry{Kind: journal.KindOrder, Account: a.Account, Subscription: order[1], Ref: order[0], Detail: "executed"})
	}
	ledger.Ingest()
	f.Await("the fee is handed back", func() bool { return f.balance(rich) == "0.00" })
	export := f.Do("GET", f.path+"/waves/1/export", "", nil).Body
	f.Contains(export, "payment,15.00", "manual_charge,-3.00,EUR,'=cable", "recurring,-20.00", "paid_until,0.00,EUR,2027-02-01")
	f.Equal("rows", strings.Count(export, "\n"), 5)
	f.Equal("equity keeps only what was handed back", f.query(equity, 8*eur), before)
	f.verify()

	f.Contains(fmt.Sprint(f.problems(f.run("/dry-runs", "{}"))), "extract again")
	f.take(time.Now().Add(time.Minute), subscriber("rich", 42*eur), subscriber("poor", -8*eur))
	again := f.accounts(f.run("/waves", everyone))["rich"].Account
	f.Equal("the login is free again", f.query(`SELECT account FROM subscriptions WHERE login = 'rich'`), again)
	f.Equal("the customer is the same", f.query(`SELECT count(*) FROM customers WHERE name = 'Customer rich'`), 1)
}

func erasure(f *branch) {
	at := time.Now().Add(-time.Hour)
	f.take(time.Now(), []any{pack.Customer{ID: "gone", Name: "Quentin", Note: "Quentin's dog"},
		pack.Account{ID: "gone", Customer: "gone", Closed: true}, service("gone"),
		pack.Payment{ID: "1", Account: "gone", Time: at, Amount: 9 * eur, Note: "from Quentin"}, pack.Session{Login: "gone", Start: at, Address: "192.0.2.77"}})
	customer := "/v1/customers/" + f.query(`SELECT customer FROM accounts WHERE id = $1`, f.accounts(f.run("/waves", everyone))["gone"].Account)
	f.Contains(f.Do("GET", customer+"/export", "", nil).Body, "s dog", "from Quentin", "192.0.2.77")
	f.Contains(fmt.Sprint(list[branches.Finding](f, f.path+"/findings")), "gone")
	f.Post(customer+"/erase", "{}", nil)
	left := f.Do("GET", customer+"/export", "", nil).Body
	f.Contains(left, "9.00")
	f.Lacks(left, "Quentin", "192.0.2.77")
	f.Equal("findings", list[branches.Finding](f, f.path+"/findings"), "[]")
}

func refusals(f *branch) {
	f.Contains(fmt.Sprint(f.Refused(http.StatusConflict, "POST", f.path+"/maps", "{}")), "no package")
	f.take(time.Now(), subscriber("only", 0))
	for _, c := range []struct {
		status           int
		path, body, says string
	}{
		{400, "/packages", `{"content":"bm90IGEgemlw"}`, "not a complete ZIP"},
		{409, "/packages", `{"content":"AAAA","package":1}`, "has ended"},
		{400, "/waves", `{"rest":true}`, "pilot"},
		{400, "/waivers", `{"keys":["x"]}`, "needs a reason"},
		{400, "/plans", `{"plan":"x","offering":"home"}`, "not among"},
		{404, "/waves/7/roll-back", `{"reason":"x"}`, "wave"},
	} {
		f.Contains(fmt.Sprint(f.Refused(c.status, "POST", f.path+c.path, c.body)), c.says)
	}
	f.Contains(f.try("/waves", branches.WaveRequest{Accounts: []string{"only", "typo"}, Override: "test"}).Error, `no account "typo"`)
	other := f.User("southerner", access.Admin, "south")
	other.Refused(http.StatusNotFound, "GET", f.path+"/findings", nil)
	f.Contains(fmt.Sprint(other.Do("GET", branches.Path, "", nil)), `"items":[]`)
	f.Post(f.path+"/packages/delete", "{}", nil)
	f.Contains(fmt.Sprint(f.Refused(http.StatusConflict, "POST", f.path+"/dry-runs", "{}")), "no package")
}
