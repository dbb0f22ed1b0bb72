package replay

import (
	"fmt"
	"slices"

	"meridian/internal/pure/charging"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/tariff"
)

// promotions are those that paid a part of what a record says, in their order: by the terms that
// held, and no more than they did.
func (v *Version) promotions(component int, off []journal.PaidSlice) (out []charging.Promotion) {
	if len(off) == 0 {
		return nil
	}
	for _, x := range v.Paying(&v.Usage[component]) {
		k := slices.IndexFunc(off, func(y journal.PaidSlice) bool { return y.Rule == x.ID })
		if n := len(out); k >= 0 && (n == 0 || out[n-1].ID != x.ID) { // of a loyalty promotion one tier holds
			out = append(out, charging.Promotion{ID: x.ID, Name: x.Name, Percent: tariff.Percent(off[k].Charged), Amount: x.Amount, Limit: &charging.Limit{Left: -int64(off[k].Amount)}})
			if v.Plan.Falls(component) { // it may have taken more, and given that back
				out[len(out)-1].Limit = nil
			}
		}
	}
	return out
}

// holding are those of a record's promotions that hold for a report: some may have hours, and
// others none beside them, and of a price that may fall one that has ended pays no more. Else
// each pays until it has paid what the record says.
func (v *Version) holding(j *job, s *charging.Session, u rating.Use) (out []charging.Promotion) {
	hours, falls, at := len(v.Hours(&v.Usage[j.component])) > 0, v.Plan.Falls(j.component), u.From
	if !hours && !falls {
		return j.promotions
	}
	if hours {
		at = s.Begins(v.Plan, u)
	}
	var apply []tariff.Less
	for i := range j.promotions {
		x := &j.promotions[i]
		p := v.Promotion(x.ID)
		in := !falls || p.Runs(at) && x.Percent > 0 // else it has only given back
		if in && p.Kind == tariff.HappyHours {
			in, _ = v.Plan.InWindow(v.Plan.Window(p.Window), at)
		}
		if in {
			apply = append(apply, tariff.Less{Promotion: p, Percent: x.Percent})
		}
	}
	for _, x := range tariff.Stack(apply) {
		k := slices.IndexFunc(j.promotions, func(y charging.Promotion) bool { return y.ID == x.ID })
		out = append(out, j.promotions[k])
	}
	return out
}

// unlimited are promotions of a record that take as much of another price as they do.
func unlimited(list []charging.Promotion) []charging.Promotion {
	for i := range list {
		list[i].Limit = nil
	}
	return list
}

// less lets promotions pay their part of what a report of a record has cost, which has gone on
// from a tally. Of a price that may fall this hangs on each step of it, as at the edge.
func (p *Part) less(v *Version, j *job, u rating.Use, before rating.Tally) error {
	if len(j.promotions) == 0 {
		return nil
	}
	s := charging.Session{Context: rating.Context{Component: j.component, Zone: j.zone, Start: j.start}, State: before, Draws: p.After.Draws}
	list := v.holding(j, &s, u)
	if v.Plan.Falls(j.component) {
		var r charging.Result
		s.Ledger = s.Unborne(v.Plan)
		if err := charging.Debit(v.Plan, &s, &charging.Wallet{Promotions: list}, u, charging.Owe, &r); err != nil {
			return fmt.Errorf("%w: %w", ErrRecord, err)
		}
		p.off(j, r.Off)
	} else {
		if u.New {
			s.Anew(v.Plan)
		}
		p.off(j, charging.Lessen(list, &s, p.After.Tally.Charged-before.Charged))
	}
	p.After.Draws = s.Draws
	return nil
}

// off notes what promotions have paid, as the record lists them.
func (p *Part) off(j *job, list []charging.Off) {
	if p.Off == nil {
		for _, x := range j.off {
			p.Off = append(p.Off, journal.PaidSlice{Rule: x.Rule, Kind: rating.KindOff, Charged: x.Charged})
		}
	}
	for _, x := range list {
		if k := slices.IndexFunc(p.Off, func(y journal.PaidSlice) bool { return y.Rule == x.Promotion }); k >= 0 {
			p.Off[k].Amount -= x.Amount
		}
	}
}

// draws are a part's as charging has them.
func draws(p *journal.UsagePart) (out []charging.Draw) {
	for _, d := range p.Draws {
		out = append(out, charging.Draw(d))
	}
	return out
}
