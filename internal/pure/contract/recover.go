package contract

import (
	"cmp"
	"slices"

	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// History is what a subscription's ledger entries say beyond Charged. The centre sends it to a new epoch as JSON.
type History struct {
	Periods   []PaidPeriod `json:"periods,omitempty"`
	Carry     money.Amount `json:"carry_micro,omitempty"`
	Discounts []Discounted `json:"discounts,omitempty"`
}

// PaidPeriod is the newest fee of one component of one offering.
type PaidPeriod struct {
	Offering  string       `json:"offering"`
	Version   uint32       `json:"version"`
	Component string       `json:"component"`
	From      int64        `json:"from"`
	Until     int64        `json:"until"`
	Paid      money.Amount `json:"paid_micro,omitempty"`    // with Counted, and less Back
	Counted   money.Amount `json:"counted_micro,omitempty"` // see Part
	Cut       int64        `json:"cut,omitempty"`           // from when its days were refunded or carried over; 0 = never
	Back      money.Amount `json:"back_micro,omitempty"`    // the value of those days

	// After a pause within the period, From, Paid and Counted are those of the days that were left.
	Paused int64 `json:"paused,omitempty"` // from when its days are paused and not given back yet; 0 = they are not
}

// Discounted is what a promotion has taken off the charges of a component.
type Discounted struct {
	Promotion string       `json:"promotion"`
	Component string       `json:"component"`
	First     int64        `json:"first,omitempty"` // the start of the first fee; 0 for a one-time charge
	Times     int64        `json:"times"`
	Given     money.Amount `json:"given_micro"`
}

// Recovery is all that is known of a contract whose state is not at hand.
type Recovery struct {
	Charged []Charged
	History History
	Find    func(offering string, version uint32) *tariff.Offering // nil for an unknown version
	Paused  int64                                                  // the start of a running suspension; 0 = none
	Changed int64                                                  // when the plan was taken; 0 = not known
	Now     int64

	Continued *Continued // with which the subscription began, or nil
}

// Recover is Restore from feature level 8 on. It also brings back the periods that run on with their own terms, the
// amount that was carried over, what a pause has settled, and how far each promotion has run.
func (p *Plan) Recover(from *Recovery) State {
	own, former := p.running(from)
	covered, rest := int64(0), int64(0)
	for _, x := range own {
		covered = max(covered, x.Until)
	}
	for i := range former {
		rest = max(rest, former[i].end())
	}
	ended := p.justEnded(from)
	s := p.Restore(sinceActivation(from.Charged, from.Continued.State()), cmp.Or(rest, ended))
	if s.Carry = from.History.Carry; s.Activated == 0 {
		return s
	}
	p.Align(&s, from.Now)
	s.Rest, s.Version, s.Former = 0, p.Version, former
	for i := range p.Recurring {
		r := &p.Recurring[i]
		k := slices.IndexFunc(own, func(x PaidPeriod) bool { return x.Component == r.Name })
		switch x := s.part(r.Name); {
		case k >= 0 && x != nil:
			x.Paid, x.Counted, x.Interrupted = own[k].Paid, own[k].Counted, own[k].interruption()
			x.From = max(x.From, own[k].From)
			x.reprice((&Plan{Offering: from.Find(p.ID, own[k].Version)}).recurring(r.Name), r)
		case rest == 0 && p.beginAtOwnHour(&s, r, from, max(ended, p.renewedWithout(r, own, from))):
		case r.Due != tariff.Arrears && max(covered, rest) > 0:
			p.wait(&s, r, max(covered, rest), from.Now)
		case x != nil && x.Next > s.Activated && !prorates(r):
			w := p.span(r, x)
			x.Interrupted.ByDays = w.from != w.begin && r.Due == tariff.Arrears
		}
	}
	if from.Paused != 0 && !p.Before.ForgetsPause {
		p.recoverPause(&s, from)
	}
	if !p.Before.ForgetsPromotions {
		p.recallEarlierPlans(&s, from)
	}
	p.recall(&s, from.History.Discounts)
	p.inherit(&s, from.Continued)
	return s
}

// recoverPause corrects the fees of a suspended contract, whose entries all end at the suspension. Its first day is not
// owed in arrears, and a refunded period still ends on its anniversary.
func (p *Plan) recoverPause(s *State, from *Recovery) {
	for _, c := range from.Charged {
		r, x := p.recurring(c.Component), s.part(c.Component)
		if r == nil || x == nil {
			continue
		}
		if r.Due == tariff.Arrears {
			if days := p.clock(r, x.Anchor); days.day(x.Next) == days.day(from.Paused) {
				x.Next, x.To = max(x.Next, from.Paused), max(x.To, from.Paused)
				p.pauseArrears(term{Part: x, fee: r}, from.Now)
			}
		} else if k := newestOf(from.History.Periods, p.ID, r.Name); k.Cut >= from.Paused && !prorates(r) {
			c.Until = k.Until
			x.Anchor = p.anchor(r, s.Activated, c)
		}
	}
}

// newestOf returns the period of an offering's fee. It is zero if there is none.
func newestOf(periods []PaidPeriod, offering, component string) PaidPeriod {
	for _, x := range periods {
		if x.Offering == offering && x.Component == component {
			return x
		}
	}
	return PaidPeriod{}
}

// running divides the periods in advance that have not ended into those with the plan's own terms, and former ones.
func (p *Plan) running(from *Recovery) (own []PaidPeriod, former []Former) {
	for _, x := range from.History.Periods {
		o := from.Find(x.Offering, x.Version)
		suspended := from.Paused != 0 && x.Cut >= from.Paused && x.Cut > x.From
		if o == nil || x.Until <= from.Now && x.Paused == 0 || x.Cut != 0 && !suspended {
			continue
		}
		was := (&Plan{Offering: o}).recurring(x.Component)
		if was == nil || was.Due == tariff.Arrears {
			continue
		}
		if r := p.recurring(x.Component); o.ID == p.ID && r != nil && sameTerms(was, r) {
			own = append(own, x)
		} else if x.Paid+x.Back > 0 && (o.ID == p.ID || !refundable(was) || !suspended) {
			part := Part{Component: x.Component, Anchor: x.Until, Next: x.Until, From: x.From, To: x.Until}
			if suspended {
				part.Next, part.To = x.Cut, x.Cut
			}
			part.Paid, part.Counted, part.Interrupted = x.Paid, x.Counted, x.interruption()
			former = append(former, term{Part: &part, fee: was}.keep(o))
		}
	}
	return own, former
}

func (x *PaidPeriod) interruption() Interruption {
	if x.Cut == 0 {
		return Interruption{ByDays: x.Paused != 0, Since: x.Paused}
	}
	return Interruption{ByDays: true, Refunded: x.Back, Until: x.Until}
}

// wait lets a fee in advance that has no running period begin after the period that it replaces, or else at covered.
func (p *Plan) wait(s *State, r *tariff.Recurring, covered, now int64) {
	x := s.part(r.Name)
	replaced := slices.IndexFunc(s.Former, func(f Former) bool { return f.Offering == p.ID && f.Fee.Every == r.Every })
	switch {
	case replaced >= 0:
		covered = s.Former[replaced].end()
	case x != nil && !slices.ContainsFunc(s.Former, func(f Former) bool { return f.Offering != p.ID }):
		// Its own period has ended.
		return
	}
	s.setPart(p.beginAfter(p, r, begin(s, r, covered), now))
}
