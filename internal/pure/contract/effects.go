package contract

import "meridian/internal/pure/tariff"

// Effect is what a new version does to one recurring fee of those who have the version before.
type Effect struct {
	Old, New *tariff.Recurring // Old is nil for a fee that is added, and New for one that is removed

	// From and By are the first and the last instant at which it reaches a subscriber. They differ where each has
	// their own anniversary.
	From, By int64
}

// Effects lists the fees that differ in a version which replaces another at since. It takes two contracts through the
// change: one that has just been renewed, and one that is about to be.
func Effects(old, next *Plan, since int64) (effects []Effect, _ error) {
	for i := range next.Recurring {
		r := &next.Recurring[i]
		if was := old.replacement(next, r); was == nil || !sameTerms(was, r) || was.Price != r.Price || was.Name != r.Name {
			effects = append(effects, Effect{Old: was, New: r})
		}
	}
	starts := []int64{since - 1}
	for i := range old.Recurring {
		r := &old.Recurring[i]
		if starts = append(starts, old.anniversaryBefore(anniversary(r), since, since-1)); next.replacement(old, r) == nil {
			effects = append(effects, Effect{Old: r})
		}
	}
	for _, start := range starts {
		var s State
		old.Activate(&s, start)
		if err := old.takeAll(&s, since-1); err != nil {
			return nil, err
		}
		before := s.Clone()
		if _, err := next.Follow(old, since).Finish(&s, nil); err != nil {
			return nil, err
		}
		for i := range effects {
			e := &effects[i]
			at := since
			if e.New != nil {
				at = max(at, s.part(e.New.Name).Next)
			} else {
				at = max(at, before.part(e.Old.Name).Next)
			}
			if e.By = max(e.By, at); e.From == 0 || at < e.From {
				e.From = at
			}
		}
	}
	return effects, nil
}

// anniversary returns a fee with the same period that is counted from the activation.
func anniversary(r *tariff.Recurring) *tariff.Recurring {
	if r.Every.Unit == tariff.HalfMonth { // it is always by the calendar
		return &tariff.Recurring{Every: tariff.Period{Unit: tariff.Day, Count: 1}}
	}
	return &tariff.Recurring{Every: r.Every}
}

// takeAll takes everything that is due by an instant.
func (p *Plan) takeAll(s *State, now int64) error {
	for {
		charges, err := p.takeDue(s, nil, now)
		if err != nil || len(charges) == 0 {
			return err
		}
	}
}
