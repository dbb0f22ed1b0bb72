package contract

import (
	"cmp"
	"slices"

	"meridian/internal/pure/money"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/tariff"
)

// promote takes off a charge what promotions take.
func (p *Plan) promote(s *State, f *Facts, c *Charge) error {
	c.Amount = c.Price
	if len(p.Promotions) == 0 || c.Price <= 0 {
		return p.discount(f, c)
	}
	var list []tariff.Promotion
	for i := range p.Promotions {
		x := &p.Promotions[i]
		rule := *x
		ends, calendar := p.ends(s, x, c)
		if calendar {
			rule.Periods = 0
		}
		if calendar && c.From >= ends || !p.eligible(s, f, &rule, c.Component, c.Due) {
			continue
		}
		if f.dry(x, p.unit()) {
			c.Dry = append(c.Dry, x.Name+" ("+x.ID+")")
			continue
		}
		s.limit(x, c, ends)
		off, err := plain(x, p.tenure(s, c.Due), c.Days, c.Of)
		off.Most = f.Most(s, x)
		if err != nil {
			return err
		}
		list = append(list, off)
	}
	for i := range list {
		if err := p.ForDay(&list[i], c.Component, c.From, len(list) == 1); err != nil {
			return err
		}
	}
	var left func(string) (money.Amount, int64)
	if f != nil && f.Left != nil {
		left = f.left
	}
	var err error
	c.Off, c.Amount, err = rating.Reduce(list, &rating.Facts{At: c.Due, Component: c.Component, Left: left, Unit: p.unit(), Rounding: p.rounding()}, c.Price)
	if err != nil {
		return err
	}
	return p.discount(f, c)
}

// Promoted picks, of what promotions may take off a usage component's prices
// (tariff.Offering.Lessens), what holds at an instant; nil where the component's own prices do.
// A window's hold while it is in force.
func (p *Plan) Promoted(s *State, f *Facts, list []tariff.Less, component string, at int64) tariff.Promoted {
	return p.pick(s, f, list, component, at, func(rule *tariff.Promotion) {
		if rule.Kind == tariff.HappyHours {
			rule.Kind = tariff.Discount
		}
	})
}

// Paying picks, of the promotions that may pay a part of a component's usage
// (tariff.Offering.Paying), what does at an instant. Had tells which of them the session at
// hand has had something of: it is one of the person's times already, and no other takes its place
// when nothing is left.
func (p *Plan) Paying(s *State, f *Facts, list []tariff.Less, component string, at int64, had func(promotion string) bool) tariff.Promoted {
	return p.pick(s, f, list, component, at, func(rule *tariff.Promotion) {
		if had(rule.ID) {
			rule.PerPerson, rule.Most = 0, 0
		}
	})
}

func (p *Plan) pick(s *State, f *Facts, list []tariff.Less, component string, at int64, as func(*tariff.Promotion)) tariff.Promoted {
	if s.Activated == 0 {
		return nil
	}
	var apply []tariff.Less
	for _, x := range list {
		rule := *x.Promotion
		as(&rule)
		if !p.eligible(s, f, &rule, component, at) || rule.Kind == tariff.Loyalty && p.tenure(s, at) < x.Months {
			continue
		}
		if n := len(apply); n > 0 && apply[n-1].Promotion == x.Promotion { // the longer time
			apply = apply[:n-1]
		}
		apply = append(apply, x)
	}
	return tariff.Stack(apply)
}

// plain makes a promotion that applies one of a percentage and an amount; of a part
// of a period it takes a part of the amount.
func plain(x *tariff.Promotion, tenure int, days, of int64) (tariff.Promotion, error) {
	out := tariff.Promotion{ID: x.ID, Name: x.Name, Kind: tariff.Discount, Percent: x.Percent, Budget: x.Budget, Count: x.Count,
		Order: x.Order, Group: x.Group, Exclusive: x.Exclusive}
	switch x.Kind {
	case tariff.Trial:
		out.Percent = tariff.Hundred
	case tariff.Loyalty:
		out.Percent = 0
		for _, t := range x.Tenure {
			if tenure >= t.Months {
				out.Percent = t.Percent
			}
		}
	}
	n, err := money.MulDiv(int64(x.Amount), days, max(of, 1), money.Floor)
	out.Amount = money.Amount(n)
	return out, err
}

// eligible tells whether a promotion is there for a charge of a component.
func (p *Plan) eligible(s *State, f *Facts, x *tariff.Promotion, component string, at int64) bool {
	if f == nil {
		f = &Facts{}
	}
	if !f.open(s, x, at) || len(x.Applies) > 0 && !slices.Contains(x.Applies, component) {
		return false
	}
	if x.Periods > 0 && p.periods(s, x, component, at) >= int64(x.Periods) {
		return false
	}
	switch x.Kind {
	case tariff.Discount, tariff.Trial:
		return true
	case tariff.Loyalty:
		return p.tenure(s, at) >= x.Tenure[0].Months
	case tariff.CrossSell:
		return !slices.ContainsFunc(x.With, func(id string) bool { return !slices.Contains(f.Holds, id) })
	case tariff.HappyHours:
		in, _ := p.Rating.InWindow(p.Rating.Window(x.Window), at)
		return in
	case tariff.Birthday:
		return p.birthday(f, x.Days, at)
	}
	return false // a bonus: see Bonuses
}

// open tells whether a promotion runs at an instant and the customer may still use
// it.
func (f *Facts) open(s *State, x *tariff.Promotion, at int64) bool {
	return x.Runs(at) && (x.Offer == nil || x.ID == s.Promotion) && (x.PerPerson == 0 || f.times(s, x.ID) < x.PerPerson) && (x.Most == 0 || f.Most(s, x) > 0)
}

// Most is what the customer may still get of a promotion with a budget for each; 0 also where
// it has none.
func (f *Facts) Most(s *State, x *tariff.Promotion) money.Amount {
	left := x.Most - s.given(x.ID)
	if f != nil {
		for _, o := range f.Others {
			left -= o.given(x.ID)
		}
	}
	return max(left, 0)
}

// times is how often the customer has used a promotion.
func (f *Facts) times(s *State, promotion string) int64 {
	n := s.Times(promotion)
	if f != nil {
		for _, o := range f.Others {
			n += o.Times(promotion)
		}
	}
	return n
}

// given is what a promotion with a budget for each customer has taken off.
func (s *State) given(promotion string) (sum money.Amount) {
	for i := range s.Uses {
		if s.Uses[i].Promotion == promotion {
			sum += s.Uses[i].Given
		}
	}
	return sum
}

// Times is how often a promotion was used.
func (s *State) Times(promotion string) (n int64) {
	for i := range s.Uses {
		if s.Uses[i].Promotion == promotion {
			n += s.Uses[i].Times
		}
	}
	return n
}

// periods is how many periods of a promotion are over: of a recurring or one-time
// component its charges, of usage the months since the activation.
func (p *Plan) periods(s *State, x *tariff.Promotion, component string, at int64) int64 {
	if p.Rating.Component(component) >= 0 {
		return int64(p.months(s.Activated, at))
	}
	for i := range s.Uses {
		if s.Uses[i].Promotion == x.ID && s.Uses[i].Component == component {
			return s.Uses[i].Periods
		}
	}
	return 0
}

// birthday tells whether an instant lies within days of the customer's birthday. A
// birthday on 29 February is kept on 28 February where the year has none.
func (p *Plan) birthday(f *Facts, days int, at int64) bool {
	if f.BirthMonth == 0 {
		return false
	}
	day, _ := p.Rating.Local(at)
	year, _, _ := tariff.Civil(day)
	for _, y := range []int64{year, year - 1} {
		month := int64(f.BirthMonth)
		first := tariff.DayNumber(y, month, min(int64(f.BirthDay), tariff.DaysIn(y, month)))
		if day >= first && day < first+int64(days) {
			return true
		}
	}
	return false
}

// tenure is the whole months of the customer's time.
func (p *Plan) tenure(s *State, at int64) int { return p.months(cmp.Or(s.Since, s.Activated), at) }

func (p *Plan) months(from, to int64) int {
	a, _ := p.Rating.Local(from)
	b, _ := p.Rating.Local(to)
	y, m, d := tariff.Civil(a)
	y2, m2, d2 := tariff.Civil(b)
	n := (y2-y)*12 + m2 - m
	if d2 < min(d, tariff.DaysIn(y2, m2)) {
		n--
	}
	return int(max(n, 0))
}

// limit notes on a charge which of a promotion's limits it counts towards.
func (s *State) limit(x *tariff.Promotion, c *Charge, ends int64) {
	if x.Periods > 0 && (ends != 0 || !s.extra(x, c)) {
		c.counted = append(c.counted, period{x.ID, ends})
	}
	if x.Most > 0 {
		c.limited = append(c.limited, x.ID)
	}
}

// use notes what a charge used of promotions, and of the amount that was carried over.
func (s *State) use(c *Charge) {
	s.Carry -= c.Counted
	for _, x := range c.counted {
		u := s.useOf(x.promotion, c.Component)
		u.Periods, u.Ends = u.Periods+1, x.ends
	}
	for _, r := range c.Off {
		u := s.useOf(r.Promotion, c.Component)
		u.Times++
		if slices.Contains(c.limited, r.Promotion) {
			u.Given += r.Amount
		}
	}
}

// Took notes what a promotion has taken off usage, as far as it has limits for each customer:
// each session that had something of it counts once.
func (s *State) Took(x *tariff.Promotion, component string, off money.Amount, first bool) {
	if first && x.PerPerson > 0 {
		s.useOf(x.ID, component).Times++
	}
	if off > 0 && x.Most > 0 {
		s.useOf(x.ID, component).Given += off
	}
}

func (s *State) useOf(promotion, component string) *Use {
	for i := range s.Uses {
		if s.Uses[i].Promotion == promotion && s.Uses[i].Component == component {
			return &s.Uses[i]
		}
	}
	if len(s.Uses) >= MaxUses {
		s.Uses = s.Uses[1:]
	}
	s.Uses = append(s.Uses, Use{Promotion: promotion, Component: component})
	return &s.Uses[len(s.Uses)-1]
}

// Bonus is what a promotion gives for a payment.
type Bonus struct {
	Promotion string
	Name      string
	Gives     string // allowance, or tariff.MoneyBalance
	Amount    money.Amount
}

// Bonuses is what promotions of a kind that gives bonuses give for an amount: by
// order and id; of a group only the best, and an exclusive one alone. The state
// notes that they were given.
func (p *Plan) Bonuses(s *State, f *Facts, kind tariff.PromotionKind, at int64, amount money.Amount) ([]Bonus, error) {
	type gift struct {
		*tariff.Promotion
		amount money.Amount
	}
	var list []gift
	for i := range p.Promotions {
		x := &p.Promotions[i]
		if x.Kind != kind || !f.open(s, x, at) {
			continue
		}
		n, err := rating.Bonus(x, amount)
		if err != nil {
			return nil, err
		}
		if f != nil && f.Left != nil {
			budget, times := f.Left(x.ID)
			if x.Count > 0 && times <= 0 {
				continue
			}
			if x.Budget > 0 {
				n = min(n, budget)
			}
		}
		if n > 0 {
			list = append(list, gift{x, n})
		}
	}
	slices.SortFunc(list, func(a, b gift) int { return cmp.Or(cmp.Compare(a.Order, b.Order), cmp.Compare(a.ID, b.ID)) })
	if i := slices.IndexFunc(list, func(g gift) bool { return g.Exclusive }); i >= 0 {
		list = list[i : i+1]
	}
	var out []Bonus
	for i, g := range list {
		better := func(j int) bool {
			o := list[j]
			return o.Group == g.Group && (o.amount > g.amount || o.amount == g.amount && j < i)
		}
		beaten := false
		for j := range list {
			beaten = beaten || g.Group != "" && better(j)
		}
		if beaten {
			continue
		}
		s.useOf(g.ID, "").Times++
		out = append(out, Bonus{g.ID, g.Name, cmp.Or(g.Gives, tariff.MoneyBalance), g.amount})
	}
	return out, nil
}
