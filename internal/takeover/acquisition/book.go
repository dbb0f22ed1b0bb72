package acquisition

import (
	"cmp"
	"math"
	"slices"
	"strconv"
	"time"

	"meridian/internal/pure/money"
	"meridian/internal/takeover/check"
)

// Lengths in seconds.
const (
	Day   = 24 * 3600
	Month = check.Month
	year  = 366 * Day
)

// Service is a subscription. Times are Unix seconds, and 0 is unknown.
type Service struct {
	List, Price                    money.Amount // for a period, with tax
	TaxPercent                     string       // empty is that of the rule
	Period                         int64
	Since, Ended, Seen             int64
	PaidUntil, FreeUntil           int64
	Closed, Stopped, Test, Metered bool
	Paused                         bool     // it is Stopped, and pays no fee
	Unpaid                         bool     // it is prepaid, and cut off for lack of money
	AddOn                          bool     // it brings revenue, and is not a further subscriber
	NoLogin                        bool     // it has no sessions
	Identities                     []string // its login, bound MAC address and fixed IP address
}

// Account is a balance with its services, and the sums of its history.
type Account struct {
	Balance  money.Amount
	Services []Service

	lastPaid, lastFee int64
	gifts             money.Amount // since the first of the months
	aged              [4]money.Amount
	recent            money.Amount // charged within the rule's days of debt
	months            []charged    // the last is the running one
}

type charged struct{ fees, other, received money.Amount }

type monthSums struct {
	fees, collected, received money.Amount
	served, left              int64
}

// Book adds up a branch. Give it an account's charges and payments, and then Add the account.
type Book struct {
	// These say what the source lacks. A condition that needs it excludes nobody, and its figures are left out.
	NoMoney, NoPayments, NoCharges, NoSessions bool

	head        Figures
	now         int64
	starts      []int64 // of the whole months, and of the running one
	months      []monthSums
	firstCharge int64
	counts      map[string]int64
	amounts     map[string]money.Amount
	identities  map[string]bool
}

// NewBook begins a statement with a valid rule.
func NewBook(head Figures, zone *time.Location) *Book {
	head.Rule, head.At, head.Zone = head.Rule.WithDefaults(), head.At.In(zone).Truncate(time.Second), zone.String()
	b := &Book{head: head, now: head.At.Unix(), firstCharge: math.MaxInt64, months: make([]monthSums, head.Rule.Months+1),
		counts: map[string]int64{}, amounts: map[string]money.Amount{}, identities: map[string]bool{}}
	for back := head.Rule.Months; back >= 0; back-- {
		b.starts = append(b.starts, time.Date(head.At.Year(), head.At.Month()-time.Month(back), 1, 0, 0, 0, 0, zone).Unix())
	}
	return b
}

// monthOf returns -1 for a time before the first month.
func (b *Book) monthOf(at int64) int {
	i, _ := slices.BinarySearch(b.starts, at+1)
	return i - 1
}

func (b *Book) daysAgo(days int) int64 { return b.now - int64(days)*Day }

// Charge counts a charge, or with a negative amount a refund.
func (b *Book) Charge(a *Account, at int64, amount money.Amount, fee bool) {
	b.firstCharge = min(b.firstCharge, at)
	a.aged[min(max(b.now-at-Day, 0)/(30*Day), 3)] += amount
	if at > b.daysAgo(b.head.Rule.OverdueDays+1) { // an age is in whole days
		a.recent += amount
	}
	if fee && amount > 0 {
		a.lastFee = max(a.lastFee, at)
	}
	m := b.monthOf(at)
	if m < 0 {
		return
	}
	if fee {
		b.month(a, m).fees += amount
	} else {
		b.month(a, m).other += amount
	}
}

func (b *Book) month(a *Account, m int) *charged {
	if a.months == nil {
		a.months = make([]charged, len(b.months))
	}
	return &a.months[m]
}

// Payment counts a credit, by its method as a package writes it.
func (b *Book) Payment(a *Account, at int64, amount money.Amount, method string) {
	m, gift := b.monthOf(at), method == "bonus" || method == "adjustment"
	if !gift && amount > 0 {
		a.lastPaid = max(a.lastPaid, at)
	}
	switch {
	case m < 0, method == "transfer":
	case gift:
		a.gifts += amount
	default:
		b.month(a, m).received += amount
	}
}

// Add counts an account.
func (b *Book) Add(a *Account) {
	b.addMoney(a)
	for i := range a.Services {
		s := &a.Services[i]
		if s.PaidUntil == 0 && a.lastFee != 0 {
			s.PaidUntil = b.periodEnd(a.lastFee, s.Period)
		}
	}
	for i := range a.Services {
		s := &a.Services[i]
		if !s.AddOn {
			b.addLifetime(s)
		}
		if !s.Closed {
			b.addService(a, s)
		}
	}
	for _, s := range a.Services {
		for _, id := range s.Identities {
			if id != "" && !s.Closed && !s.Stopped {
				b.identities[id] = true
			}
		}
	}
}

func (b *Book) periodEnd(from, period int64) int64 {
	if period%Month != 0 {
		return from + period
	}
	return time.Unix(from, 0).In(b.head.At.Location()).AddDate(0, int(period/Month), 0).Unix()
}

// addMoney takes the debt to be the newest charges, since a payment settles the oldest.
func (b *Book) addMoney(a *Account) {
	debt := max(-a.Balance, 0)
	b.amounts["prepaid"] += max(a.Balance, 0)
	b.amounts["debt"] += debt
	unpaid := max(max(a.gifts, 0)-a.Balance, 0) // the debt that there would be without gifts
	for i, key := range []string{"debt_30", "debt_60", "debt_90", "debt_older"} {
		b.amounts[key] += take(&debt, a.aged[i])
	}
	b.amounts["debt_undated"] += debt
	tax := b.taxOfAccount(a)
	for m, c := range slices.Backward(a.months) {
		take(&unpaid, c.other)
		b.months[m].fees += tax.deduct(c.fees)
		b.months[m].collected += tax.deduct(c.fees - take(&unpaid, c.fees))
		b.months[m].received += tax.deduct(c.received)
	}
}

func take(from *money.Amount, most money.Amount) money.Amount {
	part := min(*from, max(most, 0))
	*from -= part
	return part
}

// addLifetime counts a service that ends at midnight on the 1st as lost in the month before.
func (b *Book) addLifetime(s *Service) {
	ended := int64(math.MaxInt64)
	if s.Closed {
		ended = min(cmp.Or(s.Ended, s.PaidUntil, s.Seen), b.now)
	}
	for m := range b.head.Rule.Months {
		if s.Since <= b.starts[m] && ended > b.starts[m] {
			if b.months[m].served++; ended <= b.starts[m+1] {
				b.months[m].left++
			}
		}
	}
}

func (b *Book) isFree(s *Service) bool {
	return s.Price <= 0 && !s.Metered && !b.NoMoney || s.FreeUntil > b.now || s.PaidUntil > b.now+year+s.Period
}

// classOf returns the first reason for which a service does not qualify.
func (b *Book) classOf(a *Account, s *Service) string {
	rule := &b.head.Rule
	since := min(b.daysAgo(rule.PaidDays), b.now-s.Period-s.Period/60-5*Day) // months differ in length
	paidAhead := a.lastPaid != 0 && a.lastFee >= since && a.Balance >= max(a.gifts, 0)
	switch {
	case s.Test:
		return "test"
	case s.Stopped:
		return "stopped"
	case slices.ContainsFunc(s.Identities, func(id string) bool { return b.identities[id] }):
		return "duplicate"
	case b.isFree(s):
		return "free"
	case !b.NoCharges && -a.Balance-max(a.recent, 0) >= b.head.Currency.MinorUnit():
		return "overdue"
	case !b.NoPayments && a.lastPaid < since && !paidAhead:
		return "not_paying"
	case !b.NoSessions && b.isOffline(a, s):
		return "offline"
	}
	return "qualifying"
}

// isOffline judges an add-on by the other services of its account.
func (b *Book) isOffline(a *Account, s *Service) bool {
	if s.AddOn {
		return !slices.ContainsFunc(a.Services, func(base Service) bool { return !base.AddOn && !base.Closed && !b.isOffline(a, &base) })
	}
	return !s.NoLogin && s.Seen < b.daysAgo(b.head.Rule.OnlineDays)
}

// leftAfterDays is the reports' default for how long a prepaid service is unpaid until it counts as left.
const leftAfterDays = 60

// bringsNothing reports whether a service is paused or has left for not paying, or is an add-on of only such plans.
// The report of recurring revenue leaves the same services out.
func (b *Book) bringsNothing(a *Account, s *Service) bool {
	idle := func(x *Service) bool {
		return x.Paused || x.Unpaid && x.PaidUntil != 0 && x.PaidUntil <= b.daysAgo(leftAfterDays)
	}
	hasPlan := func(isIdle bool) bool {
		return slices.ContainsFunc(a.Services, func(x Service) bool { return !x.AddOn && !x.Closed && idle(&x) == isIdle })
	}
	return idle(s) || s.AddOn && hasPlan(true) && !hasPlan(false)
}

func (b *Book) addService(a *Account, s *Service) {
	class, tax := b.classOf(a, s), b.taxOf(s)
	if !s.AddOn {
		b.counts["services"]++
		b.counts[class]++
	}
	b.amounts["listed"] += tax.deduct(scale(s.List, Month, s.Period))
	if b.isFree(s) {
		return
	}
	monthly := tax.deduct(scale(s.Price, Month, s.Period))
	if b.bringsNothing(a, s) {
		monthly = 0
	}
	b.amounts["agreed"] += monthly
	if class == "qualifying" {
		b.amounts["qualifying_fees"] += monthly
	}
	if days := (s.PaidUntil - b.now) / Day; days > 0 {
		b.counts["unserved_days"] += days
		b.amounts["unserved"] += s.priceOfDays(days)
	}
}

// priceOfDays prices days of a service. A day of a plan by months costs a thirtieth of a month.
func (s *Service) priceOfDays(days int64) money.Amount {
	if s.Period%Month == 0 {
		return scale(s.Price, days, 30*(s.Period/Month))
	}
	return scale(s.Price, days*Day, s.Period)
}

// scale returns a × n / d, and 0 if that cannot be computed.
func scale(a money.Amount, n, d int64) money.Amount {
	if a < 0 {
		return -scale(-max(a, -math.MaxInt64), n, d)
	}
	scaled, _ := money.MulDiv(int64(a), n, max(d, 1), money.HalfUp)
	return money.Amount(scaled)
}

// average sums up the whole months that the history of charges covers.
func (b *Book) average() {
	var sum monthSums
	for m, month := range b.months[:b.head.Rule.Months] {
		sum.served, sum.left = sum.served+month.served, sum.left+month.left
		if b.NoCharges || b.firstCharge < b.starts[m]+3*Day {
			b.counts["months"]++
			sum.fees, sum.collected, sum.received = sum.fees+month.fees, sum.collected+month.collected,
				sum.received+month.received
		}
	}
	for key, amount := range map[string]money.Amount{"charged": sum.fees, "collected": sum.collected, "received": sum.received} {
		b.amounts[key] = scale(amount, 1, b.counts["months"])
	}
	const hundredth = money.Micro / 100
	b.counts["left"], b.amounts["churn"] = sum.left, scale(100*100, sum.left, sum.served)*hundredth
}

// Close returns the statement.
func (b *Book) Close() Figures {
	b.average()
	b.counts["claimed"] = cmp.Or(b.head.Rule.Claimed, b.counts["services"])
	noFees := b.NoCharges || b.counts["months"] == 0
	unknown := map[string]bool{"overdue": b.NoCharges, "not_paying": b.NoPayments, "offline": b.NoSessions,
		"charged": noFees, "collected": noFees, "received": b.NoPayments || b.counts["months"] == 0}
	b.head.Values = map[string]string{}
	for _, l := range lines {
		amount := b.amounts[l.key]
		switch {
		case l.key == "", unknown[l.key]:
		case l.unit == count:
			b.head.Values[l.key] = strconv.FormatInt(b.counts[l.key], 10)
		case l.unit == percent:
			b.head.Values[l.key] = amount.String()
		case !b.NoMoney:
			b.head.Values[l.key] = b.head.Currency.Round(amount).String()
		}
	}
	return b.head
}
