package suite_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"meridian/central/api"
	"meridian/central/core/access"
	"meridian/central/office/billing/runs/monthend"
	"meridian/central/office/payments/bank"
	"meridian/central/office/testkit"
)

// closingCheck is a check of a month.
type closingCheck struct {
	Name   string
	OK     bool
	Rows   []monthend.CheckRow
	Bridge []struct{ Name, Amount string }
}

func checksOf(w *testkit.World, month string) map[string]closingCheck {
	var out struct {
		Behind bool
		Items  []closingCheck
	}
	w.Await("the month is checked", func() bool {
		out.Items = nil
		w.Get("/v1/books/periods/"+month+"/checks", &out)
		return !out.Behind
	})
	byName := map[string]closingCheck{}
	for _, c := range out.Items {
		byName[c.Name] = c
	}
	return byName
}

func (c closingCheck) listed() (rows []string) {
	for _, r := range c.Rows {
		rows = append(rows, strings.TrimSpace(r.Kind+" "+r.Amount))
	}
	return slices.Sorted(slices.Values(rows))
}

// bankMonth is the transfers of last month. Each has an amount of its own.
type bankMonth struct {
	bankWorld
	first     time.Time
	transfers []knownTransfer
}

type knownTransfer struct {
	day, amount int
	account     string
	quotes      bool // its purpose has the account
}

func (m *bankMonth) date(day int) time.Time { return m.first.AddDate(0, 0, day-1) }

// importDays imports the statement of some days, with the true balances.
func (m *bankMonth) importDays(from, to int) {
	var opening, closing int
	var entries string
	for _, x := range m.transfers {
		if x.day < from {
			opening += x.amount
		}
		if x.day > to {
			continue
		}
		if closing += x.amount; x.day >= from {
			purpose := map[bool]string{true: "account " + x.account, false: "internet"}[x.quotes]
			entries += fmt.Sprintf(":61:%sC%d,00NTRFNONREF//B%[2]d\n:86:%s\n", m.date(x.day).Format("060102"), x.amount, purpose)
		}
	}
	request := upload(fmt.Sprintf(":20:S\n:25:DE02120300000000202051\n:28C:1\n:60F:C%sEUR%d,00\n%s:62F:C%sEUR%d,00\n",
		m.date(from).Format("060102"), opening, entries, m.date(to).Format("060102"), closing))
	request.Start = true
	var i bank.Import
	m.Post("/v1/bank/imports", request, &i)
	m.await(i.ID)
}

// enter reports whether staff's payment was taken. They may date it a day off.
func (m *bankMonth) enter(x knownTransfer, second bool) bool {
	payment := body{"account": x.account, "amount": fmt.Sprint(x.amount), "method": "bank", "not_duplicate": second,
		"received_on": m.date(x.day + x.amount%2).Format(time.DateOnly)}
	return m.Do(post, "/v1/deposits", "", payment).Status < 300
}

// workQueue assigns each waiting transfer to its account.
func (m *bankMonth) workQueue() {
	var queue api.List[bank.Line]
	m.Get("/v1/bank/unidentified", &queue)
	for _, l := range queue.Items {
		i := slices.IndexFunc(m.transfers, func(x knownTransfer) bool { return l.Amount == fmt.Sprint(x.amount, ".00") })
		m.assign(l, m.transfers[i].account, false)
	}
}

func (m *bankMonth) check() closingCheck {
	c := checksOf(m.World, m.first.Format("2006-01"))["bank"]
	var sum int64
	for _, f := range c.Bridge[:len(c.Bridge)-1] {
		sum += testkit.Micro(f.Amount)
	}
	m.Equal("the way from the bank's balance to the ledger", sum, testkit.Micro(c.Bridge[len(c.Bridge)-1].Amount))
	return c
}

func TestEachTransferIsCreditedOnceOrListed(t *testing.T) {
	t.Parallel()
	for seed := range uint64(3) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) { reconcileAMonth(t, rand.New(rand.NewPCG(seed, 1))) }) //nolint:gosec // cases repeat
	}
}

func reconcileAMonth(t *testing.T, dice *rand.Rand) {
	now := time.Now().UTC()
	m := &bankMonth{bankWorld: startBank(t), first: time.Date(now.Year(), now.Month()-1, 1, 0, 0, 0, 0, time.UTC)}
	accounts := []string{"100231", "100249", "100256"}
	for _, id := range accounts {
		m.person(id, "Customer "+id)
	}
	for i := range 24 {
		m.transfers = append(m.transfers, knownTransfer{1 + dice.IntN(27), 10 + i, accounts[dice.IntN(3)], dice.IntN(4) > 0})
	}
	m.transfers[0].day = 14
	last := m.first.AddDate(0, 1, -1).Day()
	steps := []func(){func() { m.importDays(1, 7) }, func() { m.importDays(5, 10) }, func() { m.importDays(18, last) },
		func() { m.importDays(18, 22) }, m.workQueue}
	entered := map[int]bool{}
	for _, x := range m.transfers {
		if dice.IntN(3) == 0 {
			steps = append(steps, func() { entered[x.amount] = m.enter(x, false) })
		}
	}
	dice.Shuffle(len(steps), func(i, j int) { steps[i], steps[j] = steps[j], steps[i] })
	for _, step := range steps {
		step()
	}
	m.workQueue()

	// The statement of the 11th to the 17th is missing.
	var want []string
	var gap int
	for _, x := range m.transfers {
		if x.day > 10 && x.day < 18 {
			if gap += x.amount; entered[x.amount] {
				want = append(want, fmt.Sprintf("unconfirmed %d.00", x.amount))
			}
		}
	}
	m.Equal("the list", m.check().listed(), slices.Sorted(slices.Values(append(want, fmt.Sprintf("statement_gap %d.00", gap)))))

	m.importDays(11, 17)
	m.workQueue()
	m.Equal("the list with all statements", m.check().listed(), "[]")
	sums := map[string]int{}
	for _, x := range m.transfers {
		sums[x.account] += x.amount
	}
	for id, sum := range sums {
		m.wantBalance(id, fmt.Sprint(sum, ".00"))
	}

	doubled, dropped := m.transfers[1], m.transfers[2]
	m.Want("false true", m.enter(doubled, false), m.enter(doubled, true))
	payment := m.Text(`SELECT id FROM payments WHERE amount = $1`, testkit.Micro(fmt.Sprint(dropped.amount)))
	m.Post("/v1/chargebacks", body{"payment": payment, "reason": "a slip"}, nil)
	m.check()                                                                                                            // it books the reversal
	m.Exec(`UPDATE book_lines SET day = $1, dated = $1 WHERE source LIKE 'claim/%'`, m.date(last).Format(time.DateOnly)) // as of that month
	m.Equal("a doubled and a dropped payment", m.check().listed(), "[unbooked -12.00 unconfirmed 11.00]")
	page := m.Page(m.User("fay", access.Finance), "/console/books/periods/"+m.first.Format("2006-01")+"/close")
	m.Contains(page.Text(), "The bank's closing balance", "Entered by staff, and on no statement", "reversed or missing in the ledger")
}

func TestAStatementWithAFutureRowIsRefused(t *testing.T) {
	t.Parallel()
	f := startBank(t)
	f.person("100231", "Anna Quill")
	refusal := f.Refused(400, post, "/v1/bank/imports", upload(transfer(daysAgo(-2), "5.00", "Anna Quill", "account 100231")))
	f.Contains(refusal.Message, daysAgo(-2), "in the future")
}

func TestATiedTransferCanBeUndoneAndReturned(t *testing.T) {
	t.Parallel()
	f := startBank(t)
	f.person("100231", "Anna Quill")
	f.Post("/v1/deposits", body{"account": "100231", "amount": "5.00", "method": "bank", "received_on": daysAgo(3)}, nil)
	l := f.run(transfer(daysAgo(3), "5.00", "Anna Quill", "account 100231"), "5.00 tied/account")[0]
	f.Post("/v1/bank/transactions/"+l.ID+"/undo", nil, nil)
	f.assign(l, "100231", false)
	f.wantBalance("100231", "5.00")
	f.run(transfer(daysAgo(1), "-5.00", "Anna Quill", "Return of payment"), "-5.00 reversal/original")
	f.wantBalance("100231", "0.00")

	var found api.List[bank.Suggestion]
	f.Get("/v1/bank/accounts?q=quill", &found)
	f.Equal("the accounts of a surname", len(found.Items), 1)
}

// Each change spoils one record of a month that had no difference. The bank's check has its own test.
func TestEachClosingCheckCanFail(t *testing.T) {
	t.Parallel()
	w := startBooks(t)
	w.deposit("a-north", "100")
	w.ingest("north", "2025-01-10 09:00", fee("north", "30"))
	for _, region := range []string{"north", "south"} {
		w.ingest(region, "2025-04-01 02:00", watermark("2025-04-01 00:00"))
	}
	failing := func() (names []string) {
		for name, c := range checksOf(w.World, "2025-01") {
			if !c.OK {
				names = append(names, name)
			}
		}
		return names
	}
	w.Equal("before any change", failing(), "[]")
	add := func(account string) [2]string {
		const change = `INSERT INTO book_totals (account, currency, region, kind, late, day, debit, credit)
			VALUES ('%s', 'EUR', 'north', 'stray', false, '2025-01-15', 0, 1000000)`
		return [2]string{fmt.Sprintf(change, account), `DELETE FROM book_totals WHERE kind = 'stray'`}
	}
	for name, change := range map[string][2]string{
		"usage":       {`UPDATE epochs SET closed_until = closed_until - 9000000`, `UPDATE epochs SET closed_until = closed_until + 9000000`},
		"billing":     {`UPDATE accounts SET created_at = -created_at`, `UPDATE accounts SET created_at = -created_at`},
		"receivables": add("liability/prepaid"),
		"tax":         add("liability/tax-payable"),
		"revenue":     add("income/usage"),
	} {
		w.Exec(change[0])
		w.Equal("the checks that fail", failing(), []string{name})
		w.Exec(change[1])
	}
}

//meridian:deep
func TestBrowserCloseLeadsToAMissingStatementAndADoubledPayment(t *testing.T) {
	now := time.Now().UTC()
	m := &bankMonth{bankWorld: startBank(t), first: time.Date(now.Year(), now.Month()-1, 1, 0, 0, 0, 0, time.UTC)}
	m.person("100231", "Anna Quill")
	m.transfers = []knownTransfer{{3, 30, "100231", true}, {14, 250, "100231", true}, {20, 44, "100231", true}, {22, 18, "", false}}
	m.importDays(1, 10)
	m.importDays(18, m.first.AddDate(0, 1, -1).Day())
	m.enter(m.transfers[2], true)
	m.check()
	b := m.Browser(access.Finance)
	b.Open("/console/books/periods")
	b.Click("Close the month")
	b.See("The bank's closing balance", "342.00", "A statement is missing", "250.00", "Unidentified transfer")
	b.Check("bank-check")
	b.Click("Entered by staff, and on no statement")
	b.See("Anna Quill", "44.00")
	closing := "/console/books/periods/" + m.first.Format("2006-01") + "/close"
	b.Open(closing)
	b.Fill("Reason for closing", "The bank sends it on Monday")
	b.Click("Close the month")
	b.Open(closing)
	b.See("The bank sends it on Monday", "A statement is missing", "Entered by staff, and on no statement")
}
