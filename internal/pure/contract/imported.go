package contract

import (
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// TakeOverPaused begins the contract of a service that another billing system has stopped, and whose paid days are over.
// It is suspended since their end, so it keeps its anniversaries when it resumes.
func (p *Plan) TakeOverPaused(s *State, paidUntil, now int64) {
	p.Activate(s, paidUntil-1)
	p.TakeOver(s, paidUntil)
	p.Interrupt(s, paidUntil-1)
	s.Bought = now
}

// ImportedValue returns what another billing system has charged for some days from an instant on, where the fee's
// period has of days.
func (p *Plan) ImportedValue(f *Facts, fee *tariff.Recurring, from, days, of int64) (money.Amount, error) {
	price, err := p.ListValue(fee, from, days, of)
	if err != nil {
		return 0, err
	}
	if f == nil || p.Before.ImportedAtListPrice {
		return price, nil
	}
	for _, d := range f.Discounts {
		if d.Imported {
			c := Charge{Kind: Fee, Component: fee.Name, From: from, Days: days, Of: of, Price: price, Amount: price}
			d.From, d.Until = from, from+1
			d.Yearly = 0 // those days were charged on its own plan
			err := p.discount(&Facts{Discounts: []Discount{d}}, &c)
			return c.Amount, err
		}
	}
	return price, nil
}

// listImported gives the days that another billing system has charged their price of then, in place of a later version's.
func (p *Plan) listImported(s *State, f *Facts, at int64) {
	if f == nil || f.Imported == nil || p.Before.ImportedAtNewestPrice {
		return
	}
	for _, l := range p.terms(s) {
		was := (&Plan{Offering: f.Imported}).recurring(l.Component)
		if s.imported(l, at) && was != nil && sameTerms(was, l.fee) {
			l.Listed = was.Price
		}
	}
}
