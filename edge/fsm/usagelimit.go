package fsm

import (
	"encoding/json"
	"slices"

	"meridian/edge/balance"
	"meridian/edge/command"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/tariff"
)

// Under a usage limit, the region books a fee as owed and leaves the credit in the bucket for usage. The entry says how
// much it did not count, and the centre does not reclaim that. See docs/office/postpaid.md for the rule.

// usageLimitRecord, followed by a cash bucket, is the key of a usageLimit.
const usageLimitRecord = "limit/"

// maxFeeMonths bounds usageLimit.Months. Beyond it, the oldest month's fees count against the limit.
const maxFeeMonths = 48

// usageLimit is what the region knows of the fees of an account that has a usage limit. Amounts are micro-units.
type usageLimit struct {
	Epoch     uint64     `json:"e"`
	Uncounted int64      `json:"u,omitempty"` // the centre's total, and what the region has added since
	Cleared   int64      `json:"c,omitempty"` // the centre's total
	Months    []feeMonth `json:"m,omitempty"` // since the account last owed no fee, oldest first

	// From feature level 9 on, as the lease says.
	Overdue bool  `json:"o,omitempty"`
	Charges int64 `json:"x,omitempty"`

	Capped int64 `json:"p,omitempty"` // the fees in Months that the centre may yet add to Uncounted
}

// feeMonth is the fees that were booked in one calendar month.
type feeMonth struct {
	At     int64 `json:"t"` // of the first of them, Unix seconds
	Amount int64 `json:"a"`
}

func (u *usageLimit) unpaid() int64 { return max(u.Uncounted-u.Cleared, 0) }

// note adds fees to the month that began at an instant.
func (u *usageLimit) note(amount, now, month int64) {
	if n := len(u.Months); n > 0 && u.Months[n-1].At >= month {
		u.Months[n-1].Amount += amount
		return
	}
	u.Months = append(u.Months[max(len(u.Months)+1-maxFeeMonths, 0):], feeMonth{At: now, Amount: amount})
}

// since sums the fees from an instant on.
func (u *usageLimit) since(from int64) (sum int64) {
	for _, m := range u.Months {
		if m.At >= from {
			sum += m.Amount
		}
	}
	return sum
}

// usageLimitOf reports false for a bucket without a usage limit.
func (s *State) usageLimitOf(bucket string) (u usageLimit, ok bool) {
	value, ok := s.records[usageLimitRecord+bucket]
	if !ok || json.Unmarshal([]byte(value), &u) != nil || u.Epoch != s.Epoch {
		return usageLimit{}, false
	}
	return u, true
}

func (s *State) putUsageLimit(bucket string, u *usageLimit) {
	u.Epoch = s.Epoch
	value, _ := json.Marshal(u) // integers always encode
	s.putRecord(usageLimitRecord+bucket, string(value))
}

// applyUsageLimit takes the kind of limit and the centre's totals from a lease. Unpaid fees that another region or
// epoch has booked come without their dates, so they are taken as booked now.
func (s *State) applyUsageLimit(l *feed.Lease) (becameOverdue bool) {
	if !l.UsageLimit {
		if _, had := s.records[usageLimitRecord+l.Bucket]; had {
			s.dropRecord(usageLimitRecord + l.Bucket)
		}
		return false
	}
	u, _ := s.usageLimitOf(l.Bucket)
	if s.Level >= command.LevelDueDates {
		becameOverdue = l.Overdue && !u.Overdue
		u.Overdue, u.Charges = l.Overdue, l.ChargesUncounted
	}
	foreign := l.FeesUncounted - u.Uncounted
	own := min(max(foreign, 0), u.Capped)
	foreign, u.Capped = foreign-own, u.Capped-own
	u.Uncounted, u.Cleared = max(u.Uncounted, l.FeesUncounted), l.FeesCleared
	switch {
	case u.unpaid() == 0:
		u.Months, u.Capped = nil, 0
	case foreign > 0:
		u.note(min(foreign, u.unpaid()), s.seconds(), s.seconds())
	}
	s.putUsageLimit(l.Bucket, &u)
	return becameOverdue
}

// dueDates reports false unless usage limits follow due dates.
func (s *State) dueDates() (rule feed.DueDates, ok bool) {
	if s.Level < command.LevelDueDates {
		return rule, false
	}
	value, sent := s.Setting(feed.SettingDueDates, feed.SettingDueDates)
	if !sent {
		return feed.DueDates{IsolationDays: feed.DefaultIsolationDays}, s.Level >= command.LevelPunctual
	}
	err := json.Unmarshal([]byte(value), &rule)
	return rule, err == nil
}

// paysOnTime reports whether the region may assume that an account has nothing overdue.
func (s *State) paysOnTime(u *usageLimit, rule feed.DueDates) bool {
	const microsPerDay = 86400 * 1_000_000
	if u.Overdue {
		return false
	}
	return s.Mode != command.Isolated || (s.Now-s.ModeSince)/microsPerDay < rule.IsolationDays
}

// exempt returns how much of a bill does not count against the account's limit, and records that. It is the part
// that the customer's own money does not pay. Unless the account pays on time, the unpaid fees must stay within
// those of two periods. The entries note what exceeds that cap, so that the centre can give its credit back.
func (s *State) exempt(p *contract.Plan, buckets []*balance.Bucket, price int64) (cash *balance.Bucket, amount int64) {
	i := slices.IndexFunc(buckets, func(b *balance.Bucket) bool { return b.Postpaid })
	if i < 0 {
		return nil, 0
	}
	cash = buckets[i]
	u, ok := s.usageLimitOf(cash.ID)
	if !ok {
		return nil, 0
	}
	surplus := max(cash.Own()-cash.Debt(), 0) // the centre takes it for the unpaid fees
	unpaid := max(u.unpaid()-surplus, 0)
	price -= max(surplus-u.unpaid(), 0)
	for _, b := range buckets {
		if b != cash {
			price -= b.Available()
		}
	}
	if price <= 0 {
		return nil, 0
	}
	now := s.seconds()
	u.note(price, now, monthStart(p, now, 0))
	amount = price
	rule, byDueDates := s.dueDates()
	if !byDueDates || !s.paysOnTime(&u, rule) {
		amount = max(min(price, u.since(monthStart(p, now, periodMonths(p)))-unpaid), 0)
	}
	if byDueDates {
		s.capped = price - amount
		u.Capped += s.capped
	}
	u.Uncounted += amount
	s.putUsageLimit(cash.ID, &u)
	return cash, amount
}

// payExempt books charges of which the buckets pay an amount. The rest is owed, and up to exempt of it is marked.
func (s *State) payExempt(
	sub *Subscription, p *contract.Plan, cash *balance.Bucket, bill []contract.Charge, counted, exempt int64,
) {
	buckets := s.usable(sub.Account, cash.Unit)
	spare := -counted
	for _, b := range buckets {
		spare += b.Available()
	}
	s.beforeBucket(cash)
	held := cash.Hold(max(spare, 0))
	s.exempted = exempt
	for i := range bill {
		s.payCharge(sub, p, buckets, &bill[i], true)
	}
	s.exempted = 0
	cash.Release(held)
}

// payFee books one fee whether or not the buckets can pay it, and stops no service.
func (s *State) payFee(sub *Subscription, p *contract.Plan, c *contract.Charge) {
	buckets := s.usable(sub.Account, journal.Unit(p.Currency))
	cash, exempt := s.exempt(p, buckets, int64(c.Amount))
	s.gather(buckets, int64(c.Amount)-exempt)
	if exempt > 0 {
		s.payExempt(sub, p, cash, []contract.Charge{*c}, int64(c.Amount)-exempt, exempt)
		return
	}
	s.payCharge(sub, p, buckets, c, true)
}

// markExempt notes in a fee's entry how much of it does not count against the limit, and how much exceeds the cap.
func (s *State) markExempt(e *journal.Entry) {
	var exempt int64
	switch e.Kind {
	case journal.KindOwed:
		exempt = min(s.exempted, e.Amount)
	case journal.KindRecurring, journal.KindOneTime:
	default:
		return
	}
	if n := min(s.capped, e.Amount-exempt); n > 0 {
		s.capped -= n
		e.Detail = journal.WithCapped(e.Detail, money.Amount(n))
	}
	if exempt > 0 {
		s.exempted -= exempt
		e.Detail = journal.WithUncounted(e.Detail, money.Amount(exempt))
	}
}

// periodMonths is the shortest period of a plan's fees in months, rounded up. Invoices come monthly, so it is at
// least one.
func periodMonths(p *contract.Plan) int {
	shortest := 0
	for i := range p.Recurring {
		if n := months(p.Recurring[i].Every); shortest == 0 || n < shortest {
			shortest = n
		}
	}
	return max(shortest, 1)
}

func months(every tariff.Period) int {
	const days = 31
	switch every.Unit {
	case tariff.Day:
		return (every.Count + days - 1) / days
	case tariff.Week:
		return (7*every.Count + days - 1) / days
	case tariff.HalfMonth:
		return (every.Count + 1) / 2
	case tariff.Year:
		return 12 * every.Count
	default:
		return every.Count
	}
}

// monthStart is when a calendar month of the plan's zone began: the one so many months before that of an instant.
func monthStart(p *contract.Plan, at int64, back int) int64 {
	monthly := tariff.Period{Unit: tariff.Month, Count: 1}
	day, _ := p.Rating.Local(at)
	first, _ := rating.Period(monthly, true, day, day)
	for range back {
		first, _ = rating.Period(monthly, true, first-1, first-1)
	}
	return p.Rating.Instant(first, 0)
}
