package contract

import "cmp"

// EarlierStart is the time in which a service ran before its region knew it, while that time is not charged yet.
// Regions charge it from feature level 9 on.
type EarlierStart struct {
	Plan         *Plan // the version of the first day, linked to those that replace it
	First, Until int64 // Unix seconds

	Continues *State // the contract at First; nil if it begins then
}

// Backdated quotes the start of a new contract whose first day is an earlier instant.
func (x Position) Backdated(first int64) (Quote, error) {
	x.Earlier = &EarlierStart{Plan: x.Plan, First: first, Until: x.Now}
	return x.Resume()
}

// CaughtUp begins a contract on its earlier first day, and returns what a timely start would have charged in that time.
// If another fee has fallen due since then, the contract is unpaid from that instant, because it was not served.
func (x Position) CaughtUp() (Position, []Charge, error) {
	start, stopped := x.Earlier, x.State.Paused
	if start == nil {
		return x, nil, nil
	}
	x.State = &State{Since: x.State.Since, Promotion: x.State.Promotion}
	charges, err := x.takeEarlier()
	if err != nil {
		return x, nil, err
	}
	x.Earlier, x.Unpaid, x.Plan = nil, false, x.Plan.At(x.Now)
	last := start.Plan.At(start.Until)
	if last.Version != x.Plan.Version {
		x.Plan = x.Plan.Follow(last, start.Plan.At(x.Now).Since)
		for i := range charges {
			c := &charges[i]
			c.Offering, c.Version = last.ID, cmp.Or(c.Version, last.Version)
		}
	}
	servedUntil := x.Now
	if x.Barred && stopped != 0 {
		servedUntil = max(stopped, start.Until)
	}
	if due, ok := last.Due(x.State); ok && due < servedUntil {
		x.Unpaid, servedUntil = true, due
	}
	if x.Unpaid || x.Barred {
		x.State.Pause(servedUntil)
	}
	return x, charges, nil
}

// takeEarlier activates the state, and takes the charges of the earlier time, each by the version of its day.
func (x Position) takeEarlier() (all []Charge, _ error) {
	p, until := x.Earlier.Plan, x.Earlier.Until
	if had := x.Earlier.Continues; had != nil {
		*x.State = *had.Clone()
	} else {
		p.Activate(x.State, x.Earlier.First)
	}
	for ; p.Coming != nil && p.Coming.Since <= until; p = p.Coming {
		charges, err := p.Coming.Follow(p, p.Coming.Since).Finish(x.State, x.factsAfter(p, all))
		if err != nil {
			return nil, err
		}
		all = append(all, charges...)
	}
	f := x.factsAfter(p, all)
	for len(all) < maxWorth {
		charges, err := p.takeDue(x.State, f, until)
		if err != nil {
			return nil, err
		}
		if len(charges) == 0 {
			break
		}
		all = append(all, charges...)
	}
	return all, nil
}

// factsAfter returns the facts once some charges have drawn on the promotions' budgets.
func (x Position) factsAfter(p *Plan, taken []Charge) *Facts {
	f := x.facts(p)
	for i := range taken {
		f.Take(&taken[i])
	}
	return f
}
