package feed

import (
	"slices"
	"strconv"
	"strings"

	"meridian/internal/pure/contract"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
)

// NoPeriod stands for the index of a period that the ledger does not have.
const NoPeriod = -1

const microsPerSecond = 1_000_000

// Period is one charge of a recurring fee. Times are Unix seconds, and indexes refer to the result of PeriodsOf.
type Period struct {
	Offering    string
	Version     uint32 // 0 in ledgers that name no versions
	Component   string
	From, Until int64
	Days, Of    int64 // both are 0 for the whole price

	Paid    money.Amount // in money
	Counted money.Amount // by the unused days of earlier periods
	Sources []Source     // of Counted, without what this period has carried on
	Off     money.Amount // by promotions and a personal discount
	OwnOff  money.Amount // the part of the personal discount

	BookedAt  int64
	Resumed   bool // it charges the rest of a period after a pause
	Continues int  // the period whose rest this one charges after a pause, or NoPeriod
	Cut       Cut
	Gaps      []Gap
}

// Gap is a pause that has left its period paid. Its Cut has the start, and what was given back.
type Gap struct {
	Cut
	Until int64        // 0 while the pause runs
	Rest  money.Amount // the value of the period's days from Until on
}

// cash is the period's own money that has not been given back.
func (p *Period) cash() money.Amount {
	left := p.Paid - p.Cut.Refunded - p.Cut.Carried
	for i := range p.Gaps {
		left -= p.Gaps[i].Refunded
	}
	return max(left, 0)
}

// reduced returns the cut or the gap to which a refund or a carried amount belongs.
func (p *Period) reduced(e *journal.Entry, at int64) *Cut {
	n := len(p.Gaps)
	if e.ReturnsPausedDays() && n > 0 {
		p.Gaps[n-1].Until = at + e.Quantity
		return &p.Gaps[n-1].Cut
	}
	if n > 0 && p.Gaps[n-1].Until == 0 { // the period ends where the pause began
		p.Gaps = p.Gaps[:n-1]
	}
	p.Cut.date(e, at)
	return &p.Cut
}

// Source is carried value, with the period for which the money was charged. That is NoPeriod for days that another
// billing system or holder has paid.
type Source struct {
	Period int
	Amount money.Amount
}

// Cut is the early end of a period by a pause, a change of plan or a termination. It is zero if there was none.
type Cut struct {
	At, BookedAt      int64
	Days              int64 // that were refunded; 0 if the entry does not say
	Refunded, Carried money.Amount
}

// PeriodsOf lists every period in a subscription's fee entries, which are in the order in which they were made. It also
// returns the cut of the days that were paid elsewhere, if a change of plan has carried them over.
func PeriodsOf(entries []journal.Entry) (periods []Period, elsewhere Cut) {
	var f periodFold
	for i := range entries {
		e := &entries[i]
		component, start, ok := feeOf(e)
		switch {
		case !ok:
		case e.BeginsPause(), e.EndsPause():
			f.pause(e, component, start)
		case e.Carried() > 0:
			f.carry(e, component, start)
		case e.Kind == journal.KindCredit:
			f.refund(e, component, start)
		case e.Kind.Fee() && e.Quantity > 0:
			f.charge(e, component, start)
		}
	}
	return f.periods, f.elsewhere
}

type periodFold struct {
	periods   []Period
	elsewhere Cut
	carried   []Source // that no fee has used yet, oldest first
}

// covering returns the newest period of a component that reaches an instant. The empty offering matches all.
func (f *periodFold) covering(offering, component string, at int64) int {
	for i := range slices.Backward(f.periods) {
		p := &f.periods[i]
		if p.Component == component && (offering == "" || p.Offering == offering) && p.From <= at && at <= p.Until {
			return i
		}
	}
	return NoPeriod
}

func (f *periodFold) charge(e *journal.Entry, component string, start int64) {
	p := Period{Offering: e.Offering, Version: e.Version, Component: component, Continues: NoPeriod}
	p.From, p.Until = start, start+e.Quantity
	p.Paid, p.Counted = money.Amount(e.Amount), e.Counted()
	p.Days, p.Of = daysOf(e)
	p.BookedAt, p.Resumed = e.At/microsPerSecond, strings.Contains(e.Detail, contract.AfterPause)
	for part := range strings.SplitSeq(e.Detail, "; ") {
		r, _ := journal.Off(part)
		if p.Off += r.Amount; r.Promotion == contract.DiscountID {
			p.OwnOff += r.Amount
		}
	}
	if i := f.covering(e.Offering, component, start); i != NoPeriod {
		before := &f.periods[i]
		if before.From == start && before.Cut.At == 0 { // several balances have paid one charge
			before.Paid += p.Paid
			return
		}
		if before.Until == p.Until && p.Resumed {
			p.Continues, p.Version = i, before.Version
		}
	}
	p.Sources, f.carried = take(f.carried, p.Counted)
	f.periods = append(f.periods, p)
}

func (f *periodFold) pause(e *journal.Entry, component string, at int64) {
	i := f.covering("", component, at)
	if i == NoPeriod {
		return
	}
	p := &f.periods[i]
	if e.BeginsPause() {
		p.Gaps = append(p.Gaps, Gap{Cut: Cut{At: at}})
	} else if n := len(p.Gaps); n > 0 {
		gap := &p.Gaps[n-1]
		gap.Until, gap.BookedAt = at, e.At/microsPerSecond
		gap.Rest, _ = e.StaysPaid()
	}
}

func (f *periodFold) refund(e *journal.Entry, component string, at int64) {
	i := f.covering(e.Offering, component, at)
	if i == NoPeriod { // below feature level 8, a period that runs on is refunded in the new plan's name
		i = f.covering("", component, at)
	}
	if i == NoPeriod {
		return
	}
	c := f.periods[i].reduced(e, at)
	c.Days, _ = daysOf(e)
	c.Refunded += money.Amount(e.Amount)
}

// carry takes the period's own money first, as a refund does, and then the value that had been carried to it.
func (f *periodFold) carry(e *journal.Entry, component string, at int64) {
	i, amount := f.covering("", component, at), e.Carried()
	if i == NoPeriod {
		f.elsewhere.date(e, at)
		f.elsewhere.Carried += amount
		f.carried = append(f.carried, Source{NoPeriod, amount})
		return
	}
	p := &f.periods[i]
	own := min(amount, p.cash())
	p.reduced(e, at).Carried += amount
	var passed []Source
	passed, p.Sources = take(p.Sources, amount-own)
	f.carried = append(f.carried, passed...)
	if own > 0 {
		f.carried = append(f.carried, Source{i, own})
	}
}

func (c *Cut) date(e *journal.Entry, at int64) {
	if c.At == 0 {
		c.At, c.BookedAt = at, e.At/microsPerSecond
	}
}

// take divides sources into the first ones, which are worth an amount, and the rest.
func take(sources []Source, amount money.Amount) (taken, rest []Source) {
	for _, s := range sources {
		part := min(s.Amount, amount)
		amount -= part
		if part > 0 {
			taken = append(taken, Source{s.Period, part})
		}
		if part < s.Amount {
			rest = append(rest, Source{s.Period, s.Amount - part})
		}
	}
	return taken, rest
}

// daysOf reads "3 of 31 days" at the start of an entry's detail, after the notes of a limit or a bundle.
func daysOf(e *journal.Entry) (days, of int64) {
	detail, _ := journal.CutPaidBefore(e.Detail)
	first, _, _ := strings.Cut(detail, "; ")
	part, whole, _ := strings.Cut(strings.TrimSuffix(first, " days"), " of ")
	days, err := strconv.ParseInt(part, 10, 64)
	if err != nil {
		return 0, 0
	}
	if of, err = strconv.ParseInt(whole, 10, 64); err != nil {
		return 0, 0
	}
	return days, of
}
