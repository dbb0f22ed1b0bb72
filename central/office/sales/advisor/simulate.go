package advisor

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"time"

	"meridian/central/database/db"
	"meridian/central/office/customers/offerings"
	"meridian/central/office/customers/timeline"
	"meridian/central/office/customers/whatif"
	"meridian/central/office/kit/calendar"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

type cost struct {
	oneTime, recurring, usage, discount, tax money.Amount
	slowed                                   bool
}

func (c *cost) add(x cost) {
	c.oneTime, c.recurring, c.usage = c.oneTime+x.oneTime, c.recurring+x.recurring, c.usage+x.usage
	c.discount, c.tax = c.discount+x.discount, c.tax+x.tax
}

func (c *cost) total() money.Amount { return c.oneTime + c.recurring + c.usage - c.discount + c.tax }

// term is the time over which offerings are compared.
type term struct{ From, Until time.Time }

// purchase is some subscriptions to one offering.
type purchase struct {
	*offerings.Versioned
	lines    int
	holds    []tariff.Offering
	replaces *offerings.Versioned // the present plan, which may be the same; nil for a new service
	used     bool                 // false for an add-on, of which only the fees count
}

func (p *purchase) stays() bool { return p.replaces == p.Versioned }

func notRated(err error) []Reason { return []Reason{{"not_rated", err.Error()}} }

// simulate rates a purchase over the term. It stops early at the limit of events or of time, which the caller checks.
func (q *comparison) simulate(ctx context.Context, p purchase) (sum cost, _ []Reason) {
	versions := p.Versions
	if p.replaces != nil && !p.stays() {
		versions = slices.Concat(versions, p.replaces.Versions)
	}
	plan, err := whatif.New(p.Offering, versions, q.tables)
	if err != nil {
		return sum, notRated(err)
	}
	start := time.Date(q.start.Year(), q.start.Month(), q.start.Day(), 0, 0, 0, 0, plan.Location)
	if start.Before(q.now) { // the offering's zone is ahead of the installation's
		start = start.AddDate(0, 0, 1)
	}
	term := term{start, calendar.AddMonths(start, q.Months)}
	used, reasons := q.usage(&p, term)
	if len(reasons) > 0 {
		return sum, reasons
	}
	last := term.Until.AddDate(1, 0, 0) // by then the fees in arrears have fallen due
	for c, err := range plan.Price(whatif.Story{Subscribers: q.subscribers(&p, start), Used: used, Last: last}) {
		q.rated++
		switch {
		case q.rated > maxEvents || ctx.Err() != nil:
			return sum, nil
		case err != nil:
			return sum, notRated(err)
		case p.replaces != nil && c.Kind != "" && c.Kind != whatif.Minimum:
			continue // see countFees
		case c.Stopped && (!p.stays() || q.days == 0): // the real usage did fit the present plan
			return sum, []Reason{{Code: "runs_out"}}
		}
		sum.slowed = sum.slowed || c.Speed < whatif.Speed(p.Profile.DownBps)
		if reasons := q.count(&sum, &p, term, &c); len(reasons) > 0 {
			return sum, reasons
		}
	}
	if p.replaces != nil {
		reasons = q.countFees(&sum, &p, term)
	}
	return sum, reasons
}

// countFees adds the fees of an existing service from its timeline, which knows what is paid and its discounts.
func (q *comparison) countFees(sum *cost, p *purchase, term term) []Reason {
	var to *contract.Plan
	var err error
	if !p.stays() {
		versions, at := tariff.Pointers(p.Versions), term.From.Unix()
		if to, err = new(timeline.Catalog).Link(versions, tariff.OnSale(versions, at).Version, at); err != nil {
			return notRated(err)
		}
	}
	steps, err := q.line.Compare(to, term.From.Unix(), term.Until.AddDate(1, 0, 0).Unix())
	if err != nil {
		return notRated(err)
	}
	for _, step := range slices.Repeat(steps, p.lines) {
		c := whatif.Charge{Kind: whatif.OneTime, Component: step.Component, Plan: step.Plan, Net: step.Net()}
		c.At = time.Unix(step.At, 0).In(term.From.Location())
		if step.Kind != contract.OneTime {
			c.Kind, c.From, c.Until = whatif.Fee, time.Unix(step.From, 0), time.Unix(step.To, 0)
		}
		if step.Kind == contract.OneTime || step.Kind == contract.Fee {
			c.Discount = step.Discount()
		}
		if reasons := q.count(sum, p, term, &c); len(reasons) > 0 {
			return reasons
		}
	}
	return nil
}

// part returns the fraction of a charge that is for the term. A period counts by its days inside, so that fees for a
// month and for 30 days compare. If the service leaves with the term, a longer fee counts in full, unless it is refunded.
func (t term) part(c *whatif.Charge, leaves bool) (inside, whole int64) {
	const longestMonth, day = 31, 86400
	start, end, at := t.From.Unix(), t.Until.Unix(), c.At.Unix()
	if !c.From.IsZero() {
		offset := day/2 - start%day // both ends go to the nearest midnight, so that the parts of a period add up
		days := func(from, until int64) int64 { return max((until+offset)/day-(from+offset)/day, 0) }
		at = c.From.Unix()
		inside, whole = days(max(at, start), min(c.Until.Unix(), end)), days(at, c.Until.Unix())
		refunded := slices.ContainsFunc(c.Plan.Recurring, func(f tariff.Recurring) bool {
			return f.Name == c.Component && (f.Cancel == tariff.PartCredit || f.Cancel == tariff.FullCredit)
		})
		if whole > 0 && (whole <= longestMonth || refunded || !leaves) {
			return inside, whole
		}
	}
	if at < start || at >= end {
		return 0, 1
	}
	return 1, 1
}

// count adds the part of a charge that is for the term, with its tax.
func (q *comparison) count(sum *cost, p *purchase, term term, c *whatif.Charge) []Reason {
	inside, whole := term.part(c, p.replaces == nil)
	share := func(a money.Amount) money.Amount {
		n, _ := money.MulDiv(int64(max(a, -a)), inside, whole, money.HalfEven) // at most a
		return money.Amount(n * int64(cmp.Compare(a, 0)))
	}
	x := cost{discount: share(c.Discount)}
	switch price := share(c.Net) + x.discount; c.Kind {
	case whatif.OneTime:
		x.oneTime = price
	case whatif.Fee, whatif.Credit:
		x.recurring = price
	default:
		x.usage = price
	}
	for _, part := range c.Plan.Split(c.Component, 0, x.total()) {
		if part.Amount == 0 {
			continue
		}
		code, _ := c.Plan.Earning(part.Name)
		rate, err := q.tax.Rate(c.Plan.ID, code, c.At)
		if err != nil {
			return notRated(err)
		}
		x.tax += money.Amount(rate.Of(int64(part.Amount)))
	}
	if sum.add(x); max(sum.oneTime, sum.recurring, sum.usage) > 16*tariff.MaxPrice {
		return notRated(money.ErrOverflow)
	}
	return nil
}

// subscribers returns the lines of a purchase that begins at an instant.
func (q *comparison) subscribers(p *purchase, start time.Time) (list []whatif.Subscriber) {
	s := whatif.Subscriber{Account: "buyer", Start: start, Holds: db.Column(p.holds, func(o tariff.Offering) string { return o.ID })}
	if p.replaces != nil {
		s = whatif.Existing(&q.sub, q.joined, s.Holds)
		if !p.stays() {
			s.Former, s.Changes = p.replaces.ID, start
		}
	}
	for n := range p.lines {
		s.ID = strconv.Itoa(n)
		list = append(list, s)
	}
	return list
}
