package contract

import (
	"slices"

	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// Former is a paid period that runs on under another offering or version. It keeps its own terms, and is not renewed.
type Former struct {
	Part
	Offering string
	Version  uint32
	Fee      tariff.Recurring // without its tax code, shares and parts, which the version has
}

// term is a part with the terms by which it is charged and refunded.
type term struct {
	*Part
	fee    *tariff.Recurring
	former *Former // nil for a fee of the version in force
}

func (x *Former) term() term { return term{&x.Part, &x.Fee, x} }

// terms lists the plan's fees in its order, and then the former periods.
func (p *Plan) terms(s *State) []term {
	terms := make([]term, 0, len(p.Recurring)+len(s.Former))
	for i := range p.Recurring {
		if x := s.part(p.Recurring[i].Name); x != nil {
			terms = append(terms, term{Part: x, fee: &p.Recurring[i]})
		}
	}
	for i := range s.Former {
		terms = append(terms, s.Former[i].term())
	}
	return terms
}

// name makes a charge of a former period name the version that charged it.
func (l term) name(c *Charge) {
	if l.former != nil {
		c.Offering, c.Version = l.former.Offering, l.former.Version
	}
}

// keep returns the period with its terms.
func (l term) keep(o *tariff.Offering) Former {
	if l.former != nil {
		return *l.former
	}
	r, part := l.charged(), *l.Part
	part.Listed, part.Interrupted.Waived = 0, false
	terms := tariff.Recurring{Name: r.Name, Price: r.Price, Every: r.Every, Anchor: r.Anchor, Day: r.Day, Month: r.Month}
	terms.Proration, terms.Cancel = r.Proration, r.Cancel
	return Former{Part: part, Offering: o.ID, Version: o.Version, Fee: terms}
}

// charged returns the fee with the list price of its paid period.
func (l term) charged() *tariff.Recurring {
	fee := *l.fee
	if l.Listed != 0 && l.Listed != fee.Price {
		fee.Price, fee.MonthlyPrice = l.Listed, 0
	}
	return &fee
}

// reprice notes the list price of the paid period, when a version has another one for the same fee.
func (x *Part) reprice(was, now *tariff.Recurring) {
	if x.Listed == 0 && was.Price != now.Price && !refundable(was) && x.Paid+x.Interrupted.Refunded > 0 {
		x.Listed = was.Price
	}
}

// paid reports whether money has paid for days after an instant.
func (l term) paid(at int64) bool { return l.fee.Due != tariff.Arrears && l.Paid > 0 && l.To > at }

// end is where the next period begins. A suspension does not move it.
func (x *Part) end() int64 {
	if x.Interrupted.Refunded != 0 {
		return max(x.Next, x.Interrupted.Until)
	}
	return x.Next
}

func (s *State) forgetFormer(at int64) {
	if s.Former = slices.DeleteFunc(s.Former, func(x Former) bool { return x.end() <= at }); len(s.Former) == 0 {
		s.Former = nil
	}
}

func refundable(r *tariff.Recurring) bool {
	return r.Cancel == tariff.PartCredit || r.Cancel == tariff.FullCredit
}

// count lets the amount that was carried over pay a fee. The state changes when the charge is taken.
func (s *State) count(c *Charge) {
	if c.Kind == Fee {
		c.Counted = min(s.Carry, c.Amount)
		c.Amount -= c.Counted
	}
}

// withhold limits a refund to what money has paid of the fee. With carry, the rest is carried over again. Any other
// charge is returned as it is. The part has been reduced by the whole refund already.
func withhold(x *Part, c Charge, carry bool) (charges []Charge) {
	if c.Kind != Credit || x.Counted <= x.Paid {
		return []Charge{c}
	}
	held := x.Counted - x.Paid
	x.Counted = x.Paid
	if c.Amount, c.Withheld = c.Amount-held, held; c.Amount > 0 {
		charges = append(charges, c)
	}
	if carry {
		charges = append(charges, carried(c, c.From, held))
	}
	return charges
}

// carried ends the days of a fee at an instant, and has the value of the rest of them.
func carried(fee Charge, at int64, amount money.Amount) Charge {
	return Charge{Kind: Carried, Component: fee.Component, From: at, To: at, Due: at, Price: amount, Amount: amount}
}

// addCarried lets the amounts that some charges carry over count towards the next fees.
func (s *State) addCarried(charges []Charge) {
	for i := range charges {
		if charges[i].Kind == Carried {
			s.Carry += charges[i].Amount
		}
	}
}
