package suite_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"meridian/central/core/access"
	"meridian/central/office/billing/postpaid"
	"meridian/central/office/sales/equipment"
	"meridian/central/office/support/tickets"
	"meridian/central/office/takeover/branches"
	"meridian/central/office/testkit"
	"meridian/internal/takeover/pack"
)

// problemsOf returns a run's problems that contain a word, as "ACCOUNT SEVERITY".
func (f *branch) problemsOf(r branches.Run, word string) string {
	var found []string
	for _, p := range f.problems(r) {
		if strings.Contains(p.Message, word) {
			found = append(found, p.Account+" "+p.Severity)
		}
	}
	slices.Sort(found)
	return strings.Join(found, ", ")
}

func (f *branch) cashback(account string) string {
	var credit postpaid.AccountCredit
	f.Get("/v1/accounts/"+account+"/credit", &credit)
	return credit.CashbackPercent
}

func TestAWaveBringsLanguagesTicketsEquipmentAndCashbacks(t *testing.T) {
	t.Parallel()
	f := newBranch(t, testkit.Start(t).Centre, "side")
	start := time.Now().Add(-time.Hour).UTC().Truncate(time.Second)
	opened := start.AddDate(0, 0, -9)
	ann := func(cashback, language string) []any {
		return []any{
			pack.Customer{ID: "ann", Name: "Ann", Language: language}, service("ann"),
			pack.Account{ID: "ann", Customer: "ann", Balance: 7 * eur, CashbackPercent: cashback},
			pack.Ticket{ID: "t1", Account: "ann", Subject: "Slow", Text: "Slow at night", Note: "Check the switch",
				Priority: "high", OpenedAt: opened},
			pack.Ticket{ID: "t2", Account: "ann", Subject: "Solved", Closed: true},
			pack.Equipment{Serial: "ab-100", Account: "ann", Model: "hAP", Deposit: 50 * eur, Since: opened},
		}
	}
	others := slices.Concat(
		subscriber("debtor", -30*eur), []any{pack.Equipment{Serial: "ab-200", Account: "debtor", Deposit: 20 * eur}},
		subscriber("twice", 0), []any{pack.Equipment{Serial: "AB100", Account: "twice", Deposit: 5 * eur}},
		subscriber("odd", 0), []any{pack.Equipment{Serial: "x", Account: "odd"}},
	)
	f.take(start, ann("7.5", "ru_RU"), others)
	f.Equal("the dry run's problems", f.problemsOf(f.run("/dry-runs", "{}"), "rented item"), "odd warning, twice error")

	request := everyone
	request.HoldBack = true
	wave := f.run("/waves", request)
	account, debtor := f.accounts(wave)["ann"].Account, f.accounts(wave)["debtor"].Account
	f.Equal("the wave reconciles", wave.Result.Passed, true)
	f.Equal("the balances", []string{f.balance(account), f.balance(debtor)}, []string{"7.00", "-30.00"})
	f.Equal("the cashback", f.cashback(account), "7.5")
	var owed struct{ Items []struct{ Kind, Open string } }
	f.Get("/v1/accounts/"+debtor+"/open-items", &owed)
	f.Equal("the debtor's open items", owed.Items, []struct{ Kind, Open string }{{"opening_debt", "30.00"}})

	open := list[tickets.Ticket](f, "/v1/tickets")
	if len(open) != 1 {
		t.Fatalf("the tickets are %+v, want one", open)
	}
	var ticket tickets.Detail
	f.Get("/v1/tickets/"+open[0].ID, &ticket)
	f.Equal("the ticket", []string{ticket.Account, ticket.Subject, ticket.Priority, ticket.State, ticket.Resolution.State},
		[]string{account, "Slow", "high", "open", "running"})
	f.Equal("its age", ticket.CreatedAt.Equal(opened), true)
	f.Equal("its request", ticket.Messages[0].Text, "Slow at night")
	f.Equal("its note is internal", ticket.Messages[2].Internal && ticket.Messages[2].Text == "Check the switch", true)
	var customer struct{ Language string }
	f.Get("/v1/customers/"+ticket.Customer, &customer)
	f.Equal("the language", customer.Language, "ru")
	rentals := func() (texts []string) {
		for _, r := range list[equipment.Rental](f, "/v1/equipment-rentals") {
			texts = append(texts, r.Serial+" "+r.State+" "+r.Deposit)
		}
		return slices.Sorted(slices.Values(texts))
	}
	f.Equal("the rentals", rentals(), []string{"AB100 rented 50.00", "AB200 rented 20.00"})

	later := []any{pack.Ticket{ID: "t3", Account: "ann", Text: "No light"}, pack.Equipment{Serial: "ab-300", Account: "ann"}}
	f.take(start.Add(time.Minute), ann("10", "ar"), others, later)
	f.run("/waves", branches.WaveRequest{Rest: true, HoldBack: true, Override: "test"})
	f.Equal("the later changes", f.openItems("/changes"), "ann cashback*, ann equipment*, ann language*")
	f.Equal("the tickets after a later extract", len(list[tickets.Ticket](f, "/v1/tickets")), 2)

	f.run("/waves/1/roll-back", branches.RollBackRequest{Reason: "test"})
	f.Equal("the rentals after a roll-back", len(rentals()), 0)
	f.Equal("the cashback after a roll-back", f.cashback(account), "")
	f.Equal("the balances after a roll-back", []string{f.balance(account), f.balance(debtor)}, []string{"0.00", "0.00"})
	f.Equal("what was handed back", f.Number(`SELECT count(*) FROM branch_accounts WHERE branch = 'side' AND handed_back <> 0`), int64(0))
	for _, x := range list[tickets.Ticket](f, "/v1/tickets") {
		f.Equal("a ticket after a roll-back", x.State, tickets.Closed)
	}
	told := f.Number(`SELECT count(*) FROM events WHERE customer = $1 AND (kind LIKE 'ticket.%' OR kind LIKE 'equipment.%')`, ticket.Customer)
	f.Equal("events that would send messages", told, int64(0))
	f.verify()
}

func TestNextPlansAreMappedScheduledAndFollowed(t *testing.T) {
	t.Parallel()
	f := newBranch(t, testkit.Start(t).Centre, "next")
	start := time.Now().Add(-time.Hour).UTC().Truncate(time.Second)
	first := time.Date(start.Year(), start.Month()+2, 1, 0, 0, 0, 0, time.UTC)
	plans := []any{
		pack.Plan{ID: "small", Price: 30 * eur, Calendar: true}, pack.Plan{ID: "large", Price: 60 * eur, Calendar: true},
		pack.Plan{ID: "tiny", Price: 10 * eur, Calendar: true},
	}
	orders := func(id, next string, change ...func(*pack.Subscription)) []any {
		return withService(id, func(s *pack.Subscription) {
			s.Plan, s.PaidUntil, s.NextPlan, s.NextPlanAt = "small", first, next, first
			for _, apply := range change {
				apply(s)
			}
		})
	}
	upload := func(at time.Time, rows ...[]any) branches.Run {
		f.uploadRows(at, append(rows, plans)...)
		f.Post(f.path+"/plans/grandfather", "{}", nil)
		f.waiveAll()
		return f.run("/dry-runs", "{}")
	}
	scheduled := func() string {
		return strings.Join(f.Texts(`SELECT s.login || ' ' || split_part(c.offering, '-', 2)
			FROM published.scheduled_changes AS c JOIN subscriptions AS s ON s.id = c.subscription ORDER BY s.login`), ", ")
	}
	dry := upload(start, orders("up", "large"), orders("withdraws", "large"), orders("stays", ""), orders("lost", "gone"),
		orders("leaves", "large", func(s *pack.Subscription) { s.EndsAt = first.AddDate(0, 2, 0) }))
	f.Equal("the accounts that are held back", f.problemsOf(dry, "next plan"), "leaves error, lost error")
	for _, b := range list[struct {
		Source string
		Next   []struct{ Total string }
	}](f, f.path+"/bills") {
		want := map[string]string{"up": "60.00", "withdraws": "60.00", "stays": "30.00"}[b.Source]
		f.Equal("the first bill of "+b.Source, b.Next[0].Total, want)
	}
	request := everyone
	request.HoldBack = true
	f.run("/waves", request)
	f.Equal("the scheduled changes", scheduled(), "up large, withdraws large")

	upload(start.Add(time.Minute), orders("up", "tiny"), orders("withdraws", ""), orders("stays", "large"))
	f.Equal("the later changes", f.openItems("/changes"), "stays next_plan, up next_plan, withdraws next_plan")
	f.massChange(f.Client, `"action":"catch_up","branch":"next"`)
	f.Equal("the scheduled changes after catching up", scheduled(), "stays large, up tiny")
	f.Equal("the changes that are left", f.openItems("/changes"), "")
}

func TestTheAccessComparisonPaysForTheNextPlan(t *testing.T) {
	t.Parallel()
	f := newBranch(t, testkit.Start(t).Centre, "forecast")
	now := time.Now().UTC().Truncate(time.Second)
	first := time.Date(now.Year(), now.Month()+2, 1, 0, 0, 0, 0, time.UTC)
	// 25.00 pay for no month of the old plan, and for two of the next.
	ends := func(months int) func(*pack.Subscription, *pack.Access) {
		return func(s *pack.Subscription, a *pack.Access) {
			s.Plan, s.NextPlan, s.NextPlanAt, a.EndsAt = "large", "tiny", first, first.AddDate(0, months, 0)
			a.DownKbps, a.UpKbps = 0, 0
		}
	}
	f.uploadRows(now, []any{pack.Plan{ID: "large", Price: 60 * eur, Calendar: true}, pack.Plan{ID: "tiny", Price: 10 * eur, Calendar: true}},
		accessRows("right", 25*eur, first, ends(2)), accessRows("wrong", 25*eur, first, ends(4)))
	f.Post(f.path+"/plans/grandfather", "{}", nil)
	f.run("/dry-runs", "{}")
	f.Contains(f.differences(), "wrong ")
	f.Lacks(f.differences(), "right ")
}

func TestBrowserStaffSeeAndEndACashback(t *testing.T) {
	t.Parallel()
	c := testkit.Start(t)
	f := newBranch(t, c.Centre, "cash")
	f.take(time.Now(), []any{
		pack.Customer{ID: "ann", Name: "Ann"}, pack.Account{ID: "ann", Customer: "ann", CashbackPercent: "7.5"}, service("ann"),
	})
	account := f.accounts(f.run("/waves", everyone))["ann"].Account
	b := c.Browser(access.Admin)
	b.Open("/console/customers/" + f.Text(`SELECT customer FROM accounts WHERE id = $1`, account) + "/credit")
	b.See("7.5", "of each payment, as a bonus")
	b.Click("End cashback")
	b.Click("End cashback")
	b.See("The cashback was ended.")
	f.Equal("the cashback", f.cashback(account), "")
}
