package contract

// Backdate activates a contract at an earlier instant, and takes the charges that have fallen due from then until now.
// Regions do this from feature level 9 on.
func (p *Plan) Backdate(s *State, f *Facts, first, now int64) (all []Charge, _ error) {
	p.Activate(s, first)
	for len(all) < maxWorth {
		charges, err := p.takeDue(s, f, now)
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

// Backdated quotes the start of a new contract whose first day is an earlier instant.
func (x Position) Backdated(first int64) (Quote, error) {
	q, s, f := Quote{Money: x.Money, Left: x.Money}, x.State.Clone(), x.facts(x.Plan)
	opening, err := x.Plan.Backdate(s, f, first, x.Now)
	if err != nil {
		return q, err
	}
	q.Opening = linesOf(opening)
	price := Total(q.Opening)
	if q.Short = max(price-q.Left, 0); q.Short == 0 {
		q.Left -= price
	}
	err = x.Plan.forecast(&q, s, f, opening, x.Now)
	return q, err
}
