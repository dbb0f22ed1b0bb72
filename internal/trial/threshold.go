package trial

import (
	"meridian/internal/pure/charging"
	"meridian/internal/pure/tariff"
)

// observe lets thresholds fire and does what they say; without a session those on balances. The usage
// has come from a quantity on: of what is counted by session each of them passes a recurring threshold once.
func (t *Trial) observe(p *person, component int, s *charging.Session, from, at int64) (raised []string) {
	p.rearmAbove()
	for i := range p.watches {
		w := p.watches[i]
		value, given, ok := p.left(w)
		if w.Metric == tariff.Used && s != nil {
			value, ok = s.State.Quantity, w.On == p.v.plan.Name(component)
		}
		if !ok {
			continue
		}
		if w.Metric == tariff.Used && w.Recurring && p.v.Usage[component].Counted != tariff.ByPeriod {
			if from >= w.Value {
				continue
			}
			w.Rearm()
		}
		if !w.Observe(value, given) {
			continue
		}
		raised = append(raised, w.Name)
		if err := p.wallet.Apply(at, w.Actions); err != nil {
			raised = append(raised, w.Name+": "+err.Error())
		}
		p.keep()
	}
	p.rearmAbove()
	return raised
}

// left is what the balance that a threshold watches has, and what it had when it was given.
func (p *person) left(w *charging.Watch) (value, given int64, ok bool) {
	switch {
	case w.Metric == tariff.Used: // of a component, which may have an allowance's name
		return 0, 0, false
	case w.On == tariff.MoneyBalance:
		return p.money.Value, p.money.Given, true
	}
	if b := p.wallet.Bucket(w.On); b != nil {
		return p.v.Left(p.v.Allowance(w.On), b.Value), b.Given, true
	}
	return 0, 0, false
}

// rearmAbove lets recurring thresholds of balances fire again that have more than the
// threshold again.
func (p *person) rearmAbove() {
	for i := range p.watches {
		w := p.watches[i]
		if value, given, ok := p.left(w); ok && w.Recurring && !w.Crossed(value, given) {
			w.Rearm()
		}
	}
}
