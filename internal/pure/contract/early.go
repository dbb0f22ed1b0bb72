package contract

import (
	"slices"

	"meridian/internal/pure/tariff"
)

// A customer whose volume is gone can begin the next period now. The days that are left have no volume, so they are
// not refunded.

// Why a period cannot begin early. Regions write these words into their ledgers.
const (
	NotRenewable = "no paid period with included volume can begin again"
	VolumeLeft   = "included volume is left"
)

// spentShare is the part of an allowance below which it counts as used: a router cannot be stopped at the last byte.
const spentShare = 100

// earlyFee returns the fee that can begin again to bring an allowance, or nil.
func earlyFee(o *tariff.Offering, a *tariff.Allowance) *tariff.Recurring {
	r := o.PayerOf(a)
	if r == nil || r.Every != *a.Every || r.Anchor == tariff.Calendar || r.Due == tariff.Arrears {
		return nil
	}
	return r
}

// RenewsEarly reports whether a plan has included volume whose period can begin on any day.
func RenewsEarly(o *tariff.Offering) bool {
	return slices.ContainsFunc(o.Allowances, func(a tariff.Allowance) bool { return earlyFee(o, &a) != nil })
}

// EndEarly ends the paid period of a fee whose volume is used, so that its next one is due. It returns a refund of
// nothing, which tells the ledger of that end, or else why it cannot.
func (p *Plan) EndEarly(s *State, f *Facts, at int64) (_ Charge, refusal string) {
	refusal = NotRenewable
	if f == nil || s.Paused != 0 || p.current(s) != p {
		return Charge{}, refusal
	}
	for _, v := range f.Volume {
		r := earlyFee(p.Offering, v.Allowance)
		if r == nil || v.Of != nil || v.Until <= at {
			continue
		}
		x := s.part(r.Name)
		if x == nil || x.Paid == 0 || x.From >= at-1 || x.To <= at {
			continue
		}
		if refusal = VolumeLeft; v.Left > v.Allowance.Amount/spentShare {
			continue
		}
		// The refund begins a second earlier than the new fee, whose key it would otherwise have.
		end := Charge{Kind: Credit, Component: r.Name, From: at - 1, To: x.To, Due: at, Price: x.Paid}
		end.Of = p.daysBetween(x.From, x.To)
		*x = Part{Component: r.Name, Anchor: at, Next: at}
		return end, ""
	}
	return Charge{}, refusal
}

// RenewEarly quotes EndEarly and the period that then begins.
func (x Position) RenewEarly() (Quote, error) {
	q := Quote{Money: x.Money, Left: x.Money, Refusal: NotRenewable}
	if x.Unpaid || x.stopped() {
		return q, nil
	}
	x.Plan = x.inForce()
	s := x.begun()
	if _, q.Refusal = x.Plan.EndEarly(s, x.facts(x.Plan), x.Now); q.Refusal != "" {
		return q, nil
	}
	err := x.open(&q, x.Plan, s, nil, false)
	return q, err
}
