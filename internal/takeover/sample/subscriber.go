package sample

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"strconv"
	"strings"
	"time"

	"meridian/internal/pure/money"
	"meridian/internal/takeover/pack"
)

const (
	unit           = money.Amount(1_000_000)
	ownBankAccount = "XX00 1000 2000 3000"
)

func plans(brand string, metered bool) []pack.Plan {
	home := cmp.Or(brand, "Home")
	list := []pack.Plan{
		{ID: "1", Name: home + " 20", Price: 12 * unit, Period: "1 month", DownKbps: 20_000, UpKbps: 5_000},
		{ID: "2", Name: home + " 50", Price: 18 * unit, Period: "1 month", DownKbps: 50_000, UpKbps: 20_000},
		{ID: "3", Name: home + " 100", Price: 30 * unit, Period: "1 month", DownKbps: 100_000, UpKbps: 100_000},
	}
	if metered {
		list = append(list, pack.Plan{ID: "4", Name: strings.TrimSpace(brand + " Metered"),
			Price: 6 * unit, Period: "1 month", DownKbps: 10_000, UpKbps: 2_000, PricePerMB: unit / 1000})
	}
	return list
}

// subscriber is a customer with one account and one login. All three have the id n.
type subscriber struct {
	pack.Subscription
	n        int
	plan     pack.Plan
	customer pack.Customer
	account  pack.Account
	invoices []pack.Invoice
	payments []pack.Payment
	charges  []pack.Charge
	sessions []pack.Session
}

// month returns the start of a month of the history, counted from 0.
func (b *branch) month(m int) time.Time {
	return time.Date(b.At.Year(), b.At.Month()+time.Month(m-b.Months), 1, 0, 0, 0, 0, b.zone)
}

func (b *branch) subscribers(yield func(*subscriber) bool) {
	for n := 1; n <= b.Subscribers && yield(b.subscriber(n)); {
		n++
	}
}

func (b *branch) subscriber(n int) *subscriber {
	random := rand.New(rand.NewPCG(b.Seed, uint64(n)*0x9e3779b97f4a7c15)) //nolint:gosec // the sample must repeat
	id := strconv.Itoa(n)
	s := &subscriber{n: n, plan: b.plans[(n-1)%cmp.Or(len(b.Plans), 3)]}
	first, end := 0, b.Months+1 // the months in service
	since := b.month(-2 - random.IntN(36))
	if n > MinWithDefects {
		switch luck := random.IntN(100); {
		case luck < 2*(b.Months-1):
			first = 1 + random.IntN(b.Months-1)
			since = b.month(first)
		case luck < 4*(b.Months-1):
			end = 1 + random.IntN(b.Months-1)
		}
		if b.metered && n%8 == 0 {
			s.plan = b.plans[3]
		}
	}
	s.customer = b.person(n, random)
	s.customer.ID, s.customer.Since = id, since
	s.account = pack.Account{ID: id, Customer: id, Number: fmt.Sprintf("%d%07d", 50+b.Seed%50, n),
		Group: []string{"north", "south"}[n%2]}
	s.account.Source = "accounts:" + id
	if n%10 == 1 {
		s.account.Group = "pilot"
	}
	s.Subscription = pack.Subscription{
		ID: id, Account: id, Plan: s.plan.ID, Login: b.Login(n), Password: b.Password(n), Status: "active",
		Since: since, PaidUntil: b.month(end),
	}
	if n%10 == 0 {
		s.Address = b.address(n)
	}
	if end <= b.Months {
		s.close(b.month(end))
	}
	for m := first; m < end; m++ {
		if m == first {
			b.pay(s, b.month(m), s.plan.Price+12*unit, "cash")
		}
		b.live(s, m, end, random)
	}
	if n == 2 { // the old system cancelled an invoice with a negative one
		for i, total := range []money.Amount{300 * unit, -300 * unit} {
			s.invoices = append(s.invoices, pack.Invoice{ID: strconv.Itoa(i + 1), Account: id, Number: fmt.Sprint("OLD-", i+1),
				Date: b.month(0).AddDate(0, 0, 2+i), Due: b.month(0).AddDate(0, 0, 16), Total: total, Open: total})
		}
	}
	b.plant(s)
	for _, p := range s.payments {
		if p.Account == id {
			s.account.Balance += p.Amount
		}
	}
	for _, c := range s.charges {
		s.account.Balance -= c.Amount
	}
	return s
}

func (s *subscriber) close(at time.Time) {
	s.Status, s.PaidUntil, s.account.Closed, s.account.ClosedAt = "closed", at, true, at
}

// rowID numbers a subscriber's rows of one table, of which there are fewer than 100.
func (s *subscriber) rowID(i int) string { return strconv.Itoa(s.n*100 + i) }

// live adds a month: the fee, two sessions, and the payment for the next month. Service ends before the month end.
func (b *branch) live(s *subscriber, m, end int, random *rand.Rand) {
	leaving := s.account.Closed && m+1 == end
	quiet := s.account.Closed && m+max(b.QuietMonths, 1) >= end
	begin := b.month(m)
	on := func(day int) time.Time {
		return time.Date(begin.Year(), begin.Month(), day, 8, 0, random.IntN(12*3600), 0, b.zone)
	}
	charge := func(at time.Time, amount money.Amount, kind string) {
		s.charges = append(s.charges, pack.Charge{
			ID: s.rowID(len(s.charges)), Account: s.ID, Subscription: s.ID, Time: at, Amount: amount, Kind: kind,
			Note: s.plan.Name,
		})
	}
	charge(begin, s.plan.Price, "fee")
	due := s.plan.Price
	for _, day := range []int{1, 15} {
		mb := 1000 * (1 + random.Int64N(3))
		if s.plan.PricePerMB == 0 && !quiet {
			mb *= 5 + random.Int64N(min(s.plan.DownKbps/2000, 50))
		}
		session := pack.Session{
			ID: s.rowID(len(s.sessions)), Login: s.Login, Start: on(day), Stop: on(day + 13), NAS: b.NAS,
			Address: b.address(s.n), MAC: b.mac(s.n),
		}
		cost := money.Amount(mb) * s.plan.PricePerMB
		due += cost
		switch {
		case session.Start.After(b.At):
			continue
		case session.Stop.After(b.At):
			session.Stop = time.Time{}
		default:
			if session.UpBytes, session.DownBytes = mb/10<<20, mb/10*9<<20; cost > 0 {
				charge(session.Stop, cost, "usage")
			}
		}
		s.sessions = append(s.sessions, session)
	}
	if at := on(5 + random.IntN(23)); !leaving && !at.After(b.At) {
		b.pay(s, at, due, []string{"cash", "bank", "card"}[random.IntN(3)])
	}
}

func (b *branch) pay(s *subscriber, at time.Time, amount money.Amount, method string) *pack.Payment {
	p := pack.Payment{ID: s.rowID(len(s.payments)), Account: s.ID, Time: at, Amount: amount, Method: method}
	switch method {
	case "cash":
		p.Employee = employees()[s.n%2]
	case "bank":
		p.PaidTo = ownBankAccount
		fallthrough
	case "card":
		p.Reference = fmt.Sprintf("tr-%d-%d", s.n, at.Unix())
	}
	s.payments = append(s.payments, p)
	return &s.payments[len(s.payments)-1]
}

func employees() []string { return []string{"anna", "karim", "victor"} }

func (b *branch) address(n int) string {
	return fmt.Sprintf("10.%d.%d.%d", 128+(int(b.Seed%8)*16+n/64000)%128, n/250%256, 1+n%250)
}

func (b *branch) mac(n int) string {
	return fmt.Sprintf("02:B0:%02X:%02X:%02X:%02X", byte(b.Seed), byte(n>>16), byte(n>>8), byte(n))
}

// person uses Latin and Cyrillic names, which Windows-1251 can both hold.
func (b *branch) person(n int, random *rand.Rand) pack.Customer {
	pick := func(list ...string) string { return list[random.IntN(len(list))] }
	c := pack.Customer{Email: fmt.Sprintf("%s@branch%d.example", b.Login(n), b.Seed), Phone: fmt.Sprintf("+7955%07d", (int(b.Seed%10)*1_000_000+n)%10_000_000)}
	if n%2 == 0 {
		c.Name = pick("Белов", "Громов", "Ершов", "Жуков", "Зимин", "Крылов", "Лапин", "Фомин", "Щукин", "Юдин") + " " +
			pick("Артём", "Борис", "Глеб", "Денис", "Егор", "Лев", "Роман", "Яков")
		c.Address = fmt.Sprintf("ул. %s, %d", pick("Лесная", "Речная", "Садовая"), 1+random.IntN(200))
	} else {
		c.Name = pick("Alma", "Basim", "Clara", "Dina", "Edwin", "Farid", "Greta", "Hugo") + " " + pick("Ashby",
			"Barakat", "Conway", "Darwish", "Ekberg", "Fenwick", "Ghanem", "Holt", "O'Neill", "Rizk")
		c.Address = fmt.Sprintf("%d %s", 1+random.IntN(200), pick("Mill Lane", "Quay Road", "Birch Street"))
	}
	// Names repeat, and namesakes at one address would be duplicates.
	c.Address += fmt.Sprintf(", %s %d%03d", []string{"кв.", "flat"}[n%2], n, b.Seed%1000)
	return c
}
