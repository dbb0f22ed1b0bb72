package contract

import (
	"slices"

	"meridian/internal/pure/tariff"
)

// A fee that waits for the end of a paid period begins on that date at its own time of day. For some hours the ledger
// then has neither a running period nor the new fee. This file recovers such a fee.

// longestWait is how many seconds after the paid period such a fee can be missing, with time for its report.
const longestWait = 2 * 24 * 3600

// recent reports whether a fee may still be waiting for its hour after a period that ended at an instant.
func (p *Plan) recent(end int64, from *Recovery) bool {
	if p.Before.ForgetsWaitingFee {
		return false
	}
	return from.Paused == 0 && from.Changed <= end && end <= from.Now && from.Now < end+longestWait
}

// justEnded returns the end of the last period of a fee that the plan does not have, if it ran out recently, or else 0.
func (p *Plan) justEnded(from *Recovery) int64 {
	var last PaidPeriod
	for _, x := range from.History.Periods {
		if (x.Offering != p.ID || p.recurring(x.Component) == nil) && x.Until > last.Until {
			last = x
		}
	}
	if last.Cut != 0 || !p.recent(last.Until, from) {
		return 0
	}
	return last.Until
}

// renewedWithout returns when the plan's running periods began, if that was recently and each was charged by a version
// that has the fee r already. Otherwise it returns 0.
func (p *Plan) renewedWithout(r *tariff.Recurring, own []PaidPeriod, from *Recovery) (began int64) {
	for _, x := range own {
		if (&Plan{Offering: from.Find(p.ID, x.Version)}).recurring(r.Name) == nil {
			return 0
		}
		began = max(began, x.From)
	}
	charged := slices.ContainsFunc(from.Charged, func(c Charged) bool { return c.Component == r.Name })
	if charged || !p.recent(began, from) {
		return 0
	}
	return began
}

// beginAtOwnHour lets a fee in advance begin after the end of another period, and reports whether it has done so. It
// leaves a fee alone that has been charged up to that end.
func (p *Plan) beginAtOwnHour(s *State, r *tariff.Recurring, from *Recovery, end int64) bool {
	if r.Due == tariff.Arrears || newestOf(from.History.Periods, p.ID, r.Name).Until >= end {
		return false
	}
	s.setPart(p.beginAfter(p, r, begin(s, r, end), end-EndMargin))
	return true
}

func (s *State) setPart(next Part) {
	if x := s.part(next.Component); x != nil {
		*x = next
	} else {
		s.Parts = append(s.Parts, next)
	}
}

// ChangedInPause completes a recovered contract whose plan was taken during its running pause. The ledger has nothing
// of that plan yet, or only the periods of an earlier time on it.
func (p *Plan) ChangedInPause(s *State, from *Recovery) {
	charged := slices.ContainsFunc(from.Charged, func(c Charged) bool { return c.Last >= from.Changed })
	if from.Paused == 0 || from.Changed < from.Paused || from.Changed == from.Paused && charged {
		return
	}
	if s.Activated == 0 {
		p.Activate(s, from.Changed)
	}
	s.Bought, s.Once = from.Changed, 0
	for i := range p.Recurring {
		r := &p.Recurring[i]
		if x := s.part(r.Name); len(s.Former) == 0 && (x == nil || x.Next <= from.Changed) {
			s.setPart(begin(s, r, from.Changed))
		}
	}
}
