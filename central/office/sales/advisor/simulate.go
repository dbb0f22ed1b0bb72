package advisor

import (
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
	"meridian/internal/trial"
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
	term := trial.Term{From: start, Until: calendar.AddMonths(start, q.Months), Leaves: p.replaces == nil}
	used, reasons := q.usage(&p, term)
	if len(reasons) > 0 {
		return sum, reasons
	}
	last := term.Until.AddDate(1, 0, 0) // by then the fees in arrears have fallen due
	for c, err := range plan.Price(whatif.Story{Subscribers: q.subscribers(&p, start), Used: used, Last: last, Term: term}) {
		q.rated++
		switch {
		case q.rated > maxEvents || ctx.Err() != nil:
			return sum, nil
		case err != nil:
			return sum, notRated(err)
		case p.replaces != nil && (c.Recurring != 0 || c.OneTime != 0):
			continue // see countFees
		case c.Stopped && (!p.stays() || q.days == 0): // the real usage did fit the present plan
			return sum, []Reason{{Code: "runs_out"}}
		}
		sum.slowed = sum.slowed || c.Speed < whatif.Speed(p.Profile.DownBps)
		if reasons := q.count(&sum, &p, c.Offering, c.Component, c.TermCost); len(reasons) > 0 {
			return sum, reasons
		}
	}
	if p.replaces != nil {
		reasons = q.countFees(&sum, &p, term)
	}
	return sum, reasons
}

// countFees adds the fees of an existing service from its timeline, which knows what is paid and its discounts.
func (q *comparison) countFees(sum *cost, p *purchase, term trial.Term) []Reason {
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
		if reasons := q.count(sum, p, step.Plan.ID, step.Component, costIn(term, &step)); len(reasons) > 0 {
			return reasons
		}
	}
	return nil
}

// costIn returns the part of a charge or a refund that is for the term.
func costIn(term trial.Term, step *contract.Step) (c trial.TermCost) {
	c.At = time.Unix(step.At, 0).In(term.From.Location())
	c.TaxCode, _ = step.Plan.Earning(step.Component)
	inside, whole := term.Days(step.From, step.To)
	if whole == 0 && !c.At.Before(term.From) && c.At.Before(term.Until) {
		inside = 1
	}
	share := func(a money.Amount) money.Amount {
		n, _ := money.MulDiv(int64(a), inside, max(whole, 1), money.HalfEven) // at most a
		return money.Amount(n)
	}
	switch step.Kind {
	case contract.OneTime:
		c.Discount = share(step.Discount())
		c.OneTime = share(step.Amount) + c.Discount
	case contract.Fee:
		c.Discount = share(step.Discount())
		c.Recurring = share(step.Amount) + c.Discount
	case contract.Credit:
		c.Recurring = -share(step.Amount)
	case contract.Carried:
	}
	return c
}

// count adds a cost with its tax.
func (q *comparison) count(sum *cost, p *purchase, offering, component string, c trial.TermCost) []Reason {
	x := cost{oneTime: c.OneTime, recurring: c.Recurring, usage: c.Usage, discount: c.Discount}
	for _, part := range p.Split(component, 0, x.total()) {
		if part.Amount == 0 {
			continue
		}
		code := c.TaxCode
		if part.Name != component {
			code, _ = p.Earning(part.Name)
		}
		rate, err := q.tax.Rate(offering, code, c.At)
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
