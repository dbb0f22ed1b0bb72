package contract

import (
	"meridian/internal/money"
	"meridian/internal/tariff"
)

// Unused returns what the end of a contract at an instant would have saved of a fee that was charged for a period. A fee
// in arrears is by the day if it is prorated.
func (p *Plan) Unused(component string, paid money.Amount, from, to, at int64) (money.Amount, error) {
	r := p.recurring(component)
	if p.Part(component) != nil {
		r = p.Bundle()
	}
	if from > at {
		return paid, nil
	}
	if r == nil {
		return 0, nil
	}
	rule := *r
	if rule.Due == tariff.Arrears && prorates(r) {
		rule.Cancel = tariff.PartCredit
	}
	c, err := p.credit(&rule, &Part{Anchor: from, From: from, To: to, Paid: paid}, at, true)
	return c.Amount, err
}
