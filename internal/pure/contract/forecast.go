package contract

import (
	"cmp"
	"slices"

	"meridian/internal/pure/money"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/tariff"
)

const (
	forecastSeconds = 366 * secondsPerDay
	// maxForecast bounds the renewals that a forecast looks at. It is more than a year of daily fees.
	maxForecast = 400
	// maxWorth bounds the renewals that Worth looks at. It is ten years of daily fees.
	maxWorth = 3700
)

// FeeRun is a number of renewals in a row that cost the same.
type FeeRun struct {
	From   int64        `json:"from"` // when the first is due
	Count  int          `json:"count"`
	Amount money.Amount `json:"amount"`
}

// Running is a promotion that reduces a contract's present or next fee.
type Running struct {
	ID    string `json:"id"`
	Name  string `json:"name"`
	Until int64  `json:"until,omitempty"` // the end of the last period that it reduces; 0 = no end is in sight

	// Price is the fees of the first whole period that it reduces, and After those of the first period after it.
	// Each is nil if there is none.
	Price *money.Amount `json:"price,omitempty"`
	After *money.Amount `json:"after,omitempty"`
}

// forecast sets the quote's Next, Later and Promotions by running the contract forward, as if every fee were paid on
// time. opening are the charges that have just been taken from the state.
func (p *Plan) forecast(q *Quote, s *State, f *Facts, opening []Charge, now int64) error {
	var seen sightings
	seen.note(p, opening, true)
	for n := range maxForecast {
		var at int64
		var ok bool
		p, at, ok = p.nextRenewal(s)
		listPrice := len(p.Promotions) == 0 && !f.discounted(p.ID)
		if !ok || n > 0 && (listPrice || at > now+forecastSeconds && !seen.ending()) {
			break
		}
		charges, err := p.takeDue(s, f.ahead(), at)
		if err != nil {
			return err
		}
		seen.note(p, charges, n == 0)
		lines := linesOf(charges)
		switch last := len(q.Later) - 1; {
		case n == 0:
			q.Next = lines
		case last >= 0 && q.Later[last].Amount == Total(lines):
			q.Later[last].Count++
		default:
			q.Later = append(q.Later, FeeRun{From: at, Count: 1, Amount: Total(lines)})
		}
	}
	for _, x := range seen {
		if !x.ended {
			x.Until, x.After = 0, nil
		}
		q.Promotions = append(q.Promotions, x.Running)
	}
	return nil
}

// nextRenewal returns when the next charge falls due, and the version that will make it.
func (p *Plan) nextRenewal(s *State) (_ *Plan, at int64, ok bool) {
	p = p.Synced(s)
	at, ok = p.Due(s)
	for p.Coming != nil && p.previous == nil && s.Ended == 0 && (!ok || p.Coming.Since <= at) {
		p = p.Coming.Follow(p, p.Coming.Since).Synced(s)
		at, ok = p.Due(s)
	}
	return p, at, ok
}

// ahead returns the facts for a future renewal. It does not draw on the region's slice of a promotion's budget, which
// the centre refills.
func (f *Facts) ahead() *Facts {
	if f == nil {
		return nil
	}
	out := *f
	out.took = slices.Clone(f.took)
	return &out
}

// sighting follows a running promotion through a forecast.
type sighting struct {
	Running
	component string // of the fee that it reduces longest
	limited   bool   // by periods or by a date
	ended     bool
}

type sightings []sighting

// note follows the promotions through some charges. With add, it also begins to follow new ones.
func (list *sightings) note(p *Plan, charges []Charge, add bool) {
	var fees money.Amount
	for i := range charges {
		if charges[i].Kind == Fee {
			fees += charges[i].Amount + charges[i].Counted
		}
	}
	for i := range charges {
		c := &charges[i]
		for _, r := range c.Off {
			rule := cmp.Or(p.Promotion(r.Promotion), DiscountRule(r))
			if add && rule != nil && c.Kind == Fee && !slices.ContainsFunc(*list, func(x sighting) bool { return x.ID == r.Promotion }) {
				limited := rule.Periods > 0 || rule.Until != 0 || rule.ID == DiscountID
				*list = append(*list, sighting{Running: Running{ID: rule.ID, Name: rule.Name}, limited: limited})
			}
		}
		for j := range *list {
			x := &(*list)[j]
			reduced := slices.ContainsFunc(c.Off, func(r rating.Reduction) bool { return r.Promotion == x.ID })
			switch {
			case reduced && c.To > x.Until && (x.limited || !x.ended):
				x.Until, x.component, x.ended = c.To, c.Component, false
				if !c.Part() && x.Price == nil {
					x.Price = &fees
				}
			case !reduced && c.Component == x.component && !x.ended:
				x.ended, x.After = true, &fees
			}
		}
	}
}

// ending reports whether the end of a limited promotion is still ahead.
func (list *sightings) ending() bool {
	return slices.ContainsFunc(*list, func(x sighting) bool { return x.limited && !x.ended })
}

// Worth returns what a promotion takes off the charges of a contract that is sold with it at an instant, if every fee
// is paid on time. A promotion without a limit counts for a year.
func (p *Plan) Worth(x *tariff.Promotion, at int64) (sum money.Amount, _ error) {
	s := &State{Promotion: x.ID}
	p.Activate(s, at)
	reduced := at // until when
	for due, ok, n := at, true, 0; ok && n < maxWorth; n++ {
		if due > reduced+forecastSeconds || due >= at+forecastSeconds && x.Periods == 0 && x.Most == 0 {
			break
		}
		charges, err := p.takeDue(s, nil, due)
		if err != nil {
			return 0, err
		}
		for i := range charges {
			for _, r := range charges[i].Off {
				if r.Promotion == x.ID {
					sum, reduced = min(sum+r.Amount, tariff.MaxPrice), max(reduced, charges[i].To)
				}
			}
		}
		due, ok = p.Due(s)
	}
	return sum, nil
}
