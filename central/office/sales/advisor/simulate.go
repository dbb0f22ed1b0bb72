package advisor

import (
	"context"
	"iter"
	"slices"
	"strconv"
	"strings"
	"time"

	"meridian/central/database/db"
	"meridian/central/office/customers/offerings"
	"meridian/central/office/customers/timeline"
	"meridian/central/office/kit/calendar"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
	"meridian/internal/pure/zones"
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
	t, err := trial.New(versions, q.tables)
	if err != nil {
		return sum, notRated(err)
	}
	zone, err := zones.Load(p.TZData, p.Zone)
	if err != nil {
		return sum, notRated(err)
	}
	start := time.Date(q.start.Year(), q.start.Month(), q.start.Day(), 0, 0, 0, 0, zone)
	if start.Before(q.now) { // the offering's zone is ahead of the installation's
		start = start.AddDate(0, 0, 1)
	}
	term := trial.Term{From: start, Until: calendar.AddMonths(start, q.Months), Leaves: p.replaces == nil}
	used, reasons := q.usage(&p, term)
	if len(reasons) > 0 {
		return sum, reasons
	}
	for e := range q.events(&p, term, used) {
		if q.rated++; q.rated > maxEvents || ctx.Err() != nil {
			break
		}
		results, err := t.Rate(p.ID, []trial.Event{e}, "")
		if err != nil {
			return sum, notRated(err)
		}
		for i := range results {
			c := t.CostIn(term, &results[i])
			if p.replaces != nil && (c.Recurring != 0 || c.OneTime != 0) {
				continue // see countFees
			}
			if reasons := q.count(&sum, &p, &results[i], c); len(reasons) > 0 {
				return sum, reasons
			}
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
		charge := trial.Rated{Offering: step.Plan.ID, Usage: step.Component}
		if reasons := q.count(sum, p, &charge, costIn(term, &step)); len(reasons) > 0 {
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

func (q *comparison) count(sum *cost, p *purchase, r *trial.Rated, c trial.TermCost) []Reason {
	stopped := r.Stopped()
	if i := slices.IndexFunc(p.Profiles, func(n tariff.NamedProfile) bool { return n.Name == r.Profile }); i >= 0 {
		profile := &p.Profiles[i]
		stopped = stopped || profile.Garden != ""
		sum.slowed = sum.slowed || profile.DownBps != 0 && (p.Profile.DownBps == 0 || profile.DownBps < p.Profile.DownBps)
	}
	if stopped && (!p.stays() || q.days == 0) { // the real usage did fit the present plan
		return []Reason{{Code: "runs_out"}}
	}
	x := cost{oneTime: c.OneTime, recurring: c.Recurring, usage: c.Usage, discount: c.Discount}
	for _, part := range p.Split(r.Usage, 0, x.total()) {
		if part.Amount == 0 {
			continue
		}
		code := c.TaxCode
		if part.Name != r.Usage {
			code, _ = p.Earning(part.Name)
		}
		rate, err := q.tax.Rate(r.Offering, code, c.At)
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

func stamp(t time.Time) string { return t.UTC().Format(time.RFC3339) }

// events puts usage between the start of the purchase and the time by which fees in arrears have fallen due.
func (q *comparison) events(p *purchase, term trial.Term, used iter.Seq[trial.Event]) iter.Seq[trial.Event] {
	var first, last []trial.Event
	holds := strings.Join(db.Column(p.holds, func(o tariff.Offering) string { return o.ID }), " ")
	for n := range p.lines {
		e := trial.Event{Subscription: strconv.Itoa(n), Account: "buyer", Offering: p.ID, Event: "activate", Start: stamp(term.From), Holds: holds}
		if p.replaces != nil {
			old := e
			old.Offering, old.Start, old.Since, e.Event = p.replaces.ID, stamp(q.joined), stamp(time.UnixMicro(q.sub.CreatedAt)), "change"
			if q.sub.Since != 0 {
				old.Since = stamp(time.Unix(q.sub.Since, 0))
			}
			if q.sub.Birthday != "" {
				old.Born = "2000-" + q.sub.Birthday // a leap year
			}
			first = append(first, old)
		}
		if !p.stays() {
			first = append(first, e)
		}
		last = append(last, trial.Event{Subscription: e.Subscription, Event: "renew", Start: stamp(term.Until.AddDate(1, 0, 0))})
	}
	var capped []string // free components that end with their allowance
	for i := range p.Usage {
		if p.Stops(&p.Usage[i]) {
			capped = append(capped, p.Usage[i].Name)
		}
	}
	return func(yield func(trial.Event) bool) {
		for _, part := range []iter.Seq[trial.Event]{slices.Values(first), used, slices.Values(last)} {
			for e := range part {
				if slices.Contains(capped, e.Usage) {
					e.Event = "debit-max"
				}
				if !yield(e) {
					return
				}
			}
		}
	}
}
