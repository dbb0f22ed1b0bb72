package contract

import "meridian/internal/pure/tariff"

// changeWithoutCarry is Change below feature level 8. Prorated fees refund their unused days, including the day of the
// change, which the new plan charges. Other fees run to the end of what is paid, and their successors begin there.
// The new plan's one-time charges are due.
func changeWithoutCarry(from, to *Plan, s *State, f *Facts, at int64) ([]Charge, error) {
	out, err := from.close(s, f, at, byChange)
	if err != nil {
		return nil, err
	}
	paid := map[string]int64{}
	rest := s.Rest
	for i := range from.Recurring {
		r := &from.Recurring[i]
		x := s.part(r.Name)
		if x == nil || prorates(r) || r.Due == tariff.Arrears || x.To <= at {
			continue
		}
		if to.recurring(r.Name) != nil {
			paid[r.Name] = x.To
		} else {
			rest = max(rest, x.To)
		}
	}
	parts := make([]Part, 0, len(to.Recurring))
	for i := range to.Recurring {
		r := &to.Recurring[i]
		start := at
		if r.Due != tariff.Arrears {
			start = max(at, rest)
			if until, known := paid[r.Name]; known {
				start = until
			}
		}
		x := begin(s, r, start)
		if start > at {
			x.From, x.To = at, start
			if _, goesOn := paid[r.Name]; goesOn {
				old := s.part(r.Name)
				x.Anchor, x.From, x.Paid = old.Anchor, old.From, old.Paid
			}
		}
		parts = append(parts, x)
	}
	s.Parts, s.Bought, s.Once, s.Rest = parts, at, 0, rest
	return out, nil
}
