package listprice

import (
	"slices"
	"time"

	"meridian/central/office/customers/discounts"
	"meridian/central/office/customers/timeline"
	"meridian/central/office/insight/reports/deferral"
	"meridian/central/office/platform/giveaway"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

const oneDay = 24 * time.Hour

// earning says on which days an amount of a period is earned. It follows the books: a fee in advance is spread over its
// days, a fee in arrears counts when it falls due, and an early end settles the rest.
type earning struct {
	due, until  time.Time // dates; until is zero if all is earned on the first
	cut         time.Time // the date of an early end, or zero
	kept, whole int64     // the part that is earned after such an end

	paused []timeline.Reduction // each takes its part of the whole off, on its day
}

func (e earning) through(amount money.Amount, day time.Time) money.Amount {
	switch {
	case e.due.After(day):
		return 0
	case !e.cut.IsZero() && !e.cut.After(day):
		return scaled(amount, e.kept, e.whole)
	case e.until.IsZero():
		return amount
	case amount < 0:
		return -e.through(-amount, day)
	}
	earned := amount - deferral.ShareAfter(amount, e.due, e.until, day)
	for i := range e.paused {
		if r := &e.paused[i]; !r.Day.After(day) {
			earned -= scaled(amount, int64(r.Amount), e.whole)
		}
	}
	return earned
}

func (e earning) within(amount money.Amount, q *Query) money.Amount {
	return e.through(amount, q.Last) - e.through(amount, q.First.Add(-oneDay))
}

func scaled(amount money.Amount, part, whole int64) money.Amount {
	if amount < 0 {
		return -scaled(-amount, part, whole)
	}
	out, _ := money.MulDiv(int64(amount), part, max(whole, 1), money.HalfUp) // prices are far below the limit
	return money.Amount(out)
}

func daysBetween(from, until time.Time) int64 { return int64(until.Sub(from) / oneDay) }

// earningOf finds the early end of a free period among the service's orders, because no refund shows it.
func earningOf(s *service, p *timeline.Period, turns []turn) earning {
	e := earning{due: p.Day, kept: int64(p.Value), whole: int64(p.Value)}
	if p.Fee.Due != tariff.Arrears {
		e.until = p.Date(p.Until)
	}
	for _, r := range p.Reductions {
		if r.Kind == timeline.Credited {
			continue
		}
		e.kept = max(e.kept-int64(r.Amount), 0)
		if r.Paused {
			e.paused = append(e.paused, r)
		} else {
			e.cut = r.Day
		}
	}
	if p.Value > 0 || e.until.IsZero() {
		return e
	}
	i := slices.IndexFunc(turns, func(t turn) bool {
		return t.Subscription == s.ID && t.cuts(p.Plan.ID) && t.At >= p.From.Unix() && t.At < p.Until.Unix()
	})
	if i >= 0 {
		e.cut = p.Date(time.Unix(turns[i].At, 0))
		e.kept, e.whole = daysBetween(e.due, e.cut), daysBetween(e.due, e.until)
		if turns[i].Action == string(feed.ActionTerminate) { // the last day is served
			e.kept = min(e.kept+1, e.whole)
		}
	}
	return e
}

// part is an amount of one fee.
type part struct {
	bar       Bar
	amount    money.Amount
	plan      *tariff.Offering
	component string
	names     Names
}

// difference is an amount, with the days on which it is earned.
type difference struct {
	part
	earning
}

// explained returns the differences of all the fees that a service was charged.
func (b *batch) explained(s *service) (out []difference) {
	for _, p := range s.periods {
		if p.Origin != timeline.Charged {
			continue
		}
		e := earningOf(s, p, b.turns[s.Account])
		for _, x := range b.reductions(s, p) {
			if x.amount != 0 {
				out = append(out, difference{x, e})
			}
		}
	}
	return out
}

// rows divides some of a difference among the parts of its fee.
func (s *service) rows(d *difference, amount money.Amount) (out []Row) {
	for _, portion := range d.plan.Split(d.component, 0, amount) {
		r := Row{Bar: d.bar, Amount: int64(portion.Amount), Names: d.names, Day: d.due.Format(time.DateOnly)}
		r.Customer, r.Account, r.Subscription, r.Region = s.Customer, s.Account, s.ID, s.Home
		r.Currency, r.Offering = d.plan.Currency, d.plan.ID
		r.TaxCode, _ = d.plan.Earning(portion.Name)
		out = append(out, r)
	}
	return out
}

// reductions lists what lies between the list price of a period and its value.
func (b *batch) reductions(s *service, p *timeline.Period) []part {
	if p.Continues != nil { // the rest of a period after a pause is charged at that period's price
		parts := b.reductions(s, p.Continues)
		days := daysBetween(p.Date(p.From), p.Date(p.Until))
		whole := daysBetween(p.Date(p.Continues.From), p.Date(p.Continues.Until))
		for i := range parts {
			parts[i].amount = scaled(parts[i].amount, days, whole)
		}
		return parts
	}
	own := func(bar Bar, amount money.Amount, names Names) part {
		return part{bar, amount, p.Plan.Offering, p.Component, names}
	}
	parts := []part{own(Promotions, p.Discount-p.Personal, Names{})}
	if p.Personal != 0 {
		bar, names := s.discountOf(p)
		parts = append(parts, own(bar, p.Personal, names))
	}
	bar, listID, names := OldVersions, p.Plan.ID, Names{}
	if p.Plan.PriceOf != "" {
		bar, listID, names = OwnPrices, p.Plan.PriceOf, b.prices[giveaway.PriceOf(p.Plan.ID, p.Plan.Version)]
	}
	list := tariff.OnSale(b.catalog.Versions(listID), p.From.Unix())
	isFirst := len(p.Plan.Recurring) > 0 && p.Plan.Recurring[0].Name == p.Component
	if list == nil || !isFirst || list.ID == p.Plan.ID && list.Version == p.Plan.Version {
		return parts
	}
	// The plan's first fee bears the difference of all. The two plans may be taxed differently, so each has its own rows.
	for _, x := range []struct {
		plan *tariff.Offering
		sign money.Amount
	}{{list, 1}, {p.Plan.Offering, -1}} {
		for i := range x.plan.Recurring {
			fee := &x.plan.Recurring[i]
			parts = append(parts, part{bar, x.sign * priceFor(fee, p), x.plan, fee.Name, names})
		}
	}
	return parts
}

// priceFor returns what a fee would cost for a period of another.
func priceFor(fee *tariff.Recurring, p *timeline.Period) money.Amount {
	price := fee.Price
	if fee.InShares() && p.Fee.InShares() {
		price, _ = p.Plan.ListValue(fee, p.From.Unix(), 1, 1) // a published price cannot overflow
	}
	if fee.Every != p.Fee.Every {
		const unit = 1000 * money.Micro
		price = scaled(contract.MonthlyPrice(fee), unit, int64(contract.PerMonth(unit, p.Fee.Every)))
	}
	if days, of := p.Share(); of > 0 {
		return scaled(price, days, of)
	}
	return price
}

// discountOf finds the discount that has reduced a period. One that a takeover has brought without an end is an own
// price, also after it has been ended.
func (s *service) discountOf(p *timeline.Period) (Bar, Names) {
	from := p.From.Unix()
	i := slices.IndexFunc(s.Discounts, func(d discount) bool {
		return d.AppliesTo(p.Plan.ID) && !d.SetUp && d.From <= from && from <= d.Until
	})
	if i < 0 {
		return Discounts, Names{}
	}
	d := &s.Discounts[i]
	names := Names{d.By, d.ApprovedBy, d.Reason}
	if d.Until == discounts.NoEnd || d.WasEndless {
		return OwnPrices, names
	}
	return Discounts, names
}
