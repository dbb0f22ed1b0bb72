package replay

import (
	"errors"
	"slices"

	"meridian/internal/pure/charging"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/tariff"
)

// course is where an account stands while its life is played. It goes by the rules of
// edge/fsm, which may not be known here: the simulation holds the one against the other.
type course struct {
	*Life
	corrected bool
	steps     []step                   // to come
	costs     map[*journal.Entry]*Cost // nobody has asked for
	wallet    charging.Wallet
	cash      *purse
	purses    []*purse
	stands    map[stand]*stood
	holds     map[journal.SessionKey]*held
	enjoyed   map[string]*enjoyed // by subscription
	acts      []*Moved            // of thresholds that a report is about to cross
	r         charging.Result
}

func (l *Life) course(corrected bool) *course {
	return &course{Life: l, corrected: corrected, costs: map[*journal.Entry]*Cost{}, stands: map[stand]*stood{}, holds: map[journal.SessionKey]*held{}, enjoyed: map[string]*enjoyed{},
		cash: &purse{id: cashID, used: map[string]int64{}}}
}

// stood is the state of a component of a session or, where it counts by period, of a subscription.
type stood struct {
	by          *Version
	was         *Version // that has charged it in truth: its usage goes on anew where another one came
	at          charging.Session
	known       bool
	guess       bool                    // what promotions took off is not sure
	lent        map[string]money.Amount // of promotions' limits for all customers, that records had
	owed        bool                    // nobody has paid what was charged last, or something of the session
	anew        bool                    // its newest report has it hold anew: other prices hold, or nothing could pay it
	from, until int64                   // of the period, Unix seconds
	begun       map[journal.SessionKey]bool

	beside charging.Beside[journal.SessionKey] // of a period
}

// by is the version that charges what one has charged.
func (c *course) by(v *Version) *Version {
	if c.corrected && v == c.Wrong {
		return c.Right
	}
	return v
}

// inForce is from when on a version holds.
func (c *course) inForce(v *Version) int64 {
	if c.corrected && v == c.Right {
		return min(c.Wrong.ValidFrom, v.ValidFrom)
	}
	return v.ValidFrom
}

func (c *course) move(m *Moved, at int64) {
	if c.corrected && m.Corrects {
		return
	}
	if m.less != nil {
		c.tookFee(m.Subscription, m.less)
		return
	}
	if m.Balance != "" {
		c.acts = append(c.acts, m)
		return
	}
	for i := 0; m.Promotion != "" && i < len(c.versions[m.Subscription]); i++ {
		v := c.by(c.versions[m.Subscription][i])
		if p := v.Promotion(m.Promotion); p != nil && v.Allowance(p.Gives) != nil {
			c.bring(m.Subscription, v, v.Allowance(p.Gives), m.Amount, at)
			return
		}
	}
	c.cash.value = max(c.cash.value+m.Amount, 0)
}

// use charges one report.
func (c *course) use(x *Used, p *piece, u rating.Use, at int64, out *Cost) error {
	e, v := x.Entry, p.by
	c.giveAll(e.Subscription, v, at)
	s := c.sit(x, p, &u)
	c.lend(x, p, s)
	zone, sure := c.zone(x, p, u.From, at)
	s.anew = p.leads && c.holds[e.Session].repriced(x.By, p.zone, zone) && s.at.State.Quantity > 0
	s.at.Context.Component, s.at.Context.Zone, s.guess = p.component, zone, s.guess || !sure
	sum := Difference{Component: v.Plan.Name(p.component)}
	for more := u; ; {
		part, rest := more, rating.Use{}
		if p.asks {
			part, rest = s.at.Hours(v.Plan, v.Hours(&v.Usage[p.component]), more)
		}
		cost, err := c.pay(x, p, s, part, at, out)
		if err != nil {
			return err
		}
		sum.More, sum.Off = sum.More+cost, sum.Off+c.r.Gave()
		if more = rest; rest.Quantity == 0 {
			break
		}
	}
	out.Known, out.Sure = out.Known && s.known, out.Sure && !s.guess
	out.Guessed = out.Guessed || c.guessesShare(e.Subscription, at) || c.guessesDays(e.Subscription, v, u.From)
	if u.From > e.Usage.From && s.until != 0 {
		if _, until := v.Plan.Around(v.Usage[p.component].CountedEvery(), true, e.Usage.From, e.Usage.From); until < s.until {
			out.Later = append(out.Later, Later{sum, u.From})
		}
	}
	if p.leads {
		c.hold(x, p, s, u, at)
	}
	if e.Session.NAS == journal.SoldNAS {
		for i := range v.Allowances {
			if a := &v.Allowances[i]; a.SoldBy == v.Usage[p.component].Name {
				c.bring(e.Subscription, v, a, a.Amount, at)
			}
		}
	}
	return nil
}

// pay charges a report, or a part of one in which the same promotions hold.
func (c *course) pay(x *Used, p *piece, s *stood, u rating.Use, at int64, out *Cost) (n money.Amount, err error) {
	e, v, mode := x.Entry, p.by, charging.Owe
	if e.Session.NAS == journal.SoldNAS {
		mode = charging.Whole
	}
	from := u.From
	if p.asks && len(v.Hours(&v.Usage[p.component])) > 0 {
		from = s.at.Begins(v.Plan, u)
	}
	if u.New {
		s.at.Anew(v.Plan)
	}
	c.fill(e, v, at)
	if sure := true; p.asks {
		had := slices.Clone(s.at.Draws)
		c.wallet.Promotions, sure = c.promised(x, p, &s.at, from, at)
		s.guess, s.anew = s.guess || !sure, s.anew || !slices.Equal(had, s.at.Draws)
		c.dries(x, p, &s.at, u)
	} else {
		c.wallet.Promotions = v.holding(&job{component: p.component, promotions: p.offs}, &s.at, u)
	}
	err = charging.Debit(v.Plan, &s.at, &c.wallet, u, mode, &c.r)
	if errors.Is(err, charging.ErrInsufficient) || errors.Is(err, charging.ErrMaximum) {
		err = charging.Debit(v.Plan, &s.at, &c.wallet, u, charging.Owe, &c.r)
	}
	if err != nil {
		return 0, err
	}
	c.took(x, p, s, out)
	s.anew = s.anew || c.r.Overrun > 0
	if c.r.Overrun > 0 || len(c.r.Payments) > 0 && v.Usage[p.component].Counted == tariff.ByPeriod {
		s.owed = c.r.Overrun > 0
	}
	return c.note(e, v, p.component, out), nil
}

// note keeps what a debit came to, and tells what of it is the component's.
func (c *course) note(e *journal.Entry, v *Version, component int, out *Cost) (sum money.Amount) {
	out.Price += c.r.Cost - c.r.Gave()
	sum = -c.r.Gave()
	for i := range c.r.Slices {
		if sum += c.r.Slices[i].Amount; c.r.Slices[i].Kind == rating.KindCovered {
			out.covered += c.r.Slices[i].Quantity
		}
	}
	out.add(v.Plan.Name(component), sum, c.r.Gave())
	for i := range c.r.Asides {
		for _, y := range c.r.Asides[i].Slices {
			out.add(v.Plan.Name(c.r.Asides[i].Component), y.Amount, 0)
		}
	}
	for _, y := range c.r.Payments {
		b := c.paidBy(y.Bucket)
		if b != c.cash && y.Unit == tariff.Money { // a bonus paid
			out.Price -= money.Amount(y.Amount)
		}
		c.captured(e.Session, y)
		b.pay(e.Subscription, y.Amount)
	}
	for _, y := range c.r.Lapsed { // nobody gets it
		out.Price += money.Amount(y.Amount)
	}
	return sum
}

// sit finds where the usage of a component goes on, by the version that charges it now.
func (c *course) sit(x *Used, p *piece, u *rating.Use) *stood {
	e, v := x.Entry, p.by
	component := &v.Usage[p.component]
	period := component.Counted == tariff.ByPeriod
	key := stand{session: e.Session, component: component.Name}
	if period {
		key = stand{subscription: e.Subscription, component: component.Name}
	}
	s := c.stands[key]
	from, until := int64(0), int64(0)
	if period {
		at := u.From
		if s != nil { // usage from before the running period counts in it
			at = max(at, s.from)
		}
		from, until = v.Plan.Around(component.CountedEvery(), true, at, at)
	}
	continued := period && p.part != nil && p.part.Before.Quantity > 0 // also over a plan change
	same := s != nil && (s.by.ID == v.ID || continued) && v.Plan.Same(p.component, s.by.Plan)
	if same && s.by.ID != v.ID {
		s.begun, s.beside = map[journal.SessionKey]bool{}, charging.Beside[journal.SessionKey]{}
	}
	switch {
	case s == nil, period && (u.From >= s.until || s.by != v && s.until != until), !same:
		next := &stood{by: v, was: x.By, from: from, until: until, begun: map[journal.SessionKey]bool{}, lent: map[string]money.Amount{}}
		next.known = e.Usage.Number <= 1 || p.part != nil && begins(p.part) || p.part == nil && e.Usage.Before == (rating.State{}) || s != nil && s.known || period && from >= c.From
		if s != nil && same {
			next.begun = s.begun
		}
		if s == nil && p.part != nil && p.part.Before == (rating.Tally{}) { // another version had begun it, and what promotions had done goes on
			next.at.Draws = charging.Kept(v.Plan, p.component, draws(p.part))
			next.known = next.known || len(next.at.Draws) == len(p.part.Draws)
		}
		next.known = next.known || c.resume(next, x, p)
		s = next
		c.stands[key] = s
	case s.was != x.By:
		s.follow(v, p.component)
		s.was = x.By
	}
	began := s.begun[e.Session]
	if !began {
		s.begun[e.Session] = true
		began = !period || p.part != nil && p.part.Period != 0 && !u.New
	}
	if u.New = period && !began; period {
		s.beside.Turn(v.Plan, p.component, e.Session, u.New, &s.at.State, &s.at.Draws)
	}
	t := &s.at.State
	switch {
	case p.part != nil && (p.part.Period != 0) == period:
		s.at.Context.Start = p.part.Start
	case u.New:
		s.at.Context.Start = u.From
	default:
		s.at.Context.Start = u.From - (t.Quantity - t.Base)
	}
	return s
}

// follow has another version of the offering go on.
func (s *stood) follow(v *Version, component int) {
	old := s.by.Plan
	s.beside.Follow(v.Plan, component, old)
	s.by, s.at.State = v, v.Plan.Continue(component, old, s.at.State)
	if v.Usage[component].Counted != tariff.ByPeriod || v.Plan.Falls(component) {
		s.at.Draws = charging.Kept(v.Plan, component, s.at.Draws)
	}
	if !v.Plan.Weighted(component) || s.at.State == (rating.Tally{}) {
		s.at.Ledger = charging.Ledger{}
	}
	others := s.at.Others
	s.at.Others = nil
	for _, o := range others {
		if k := v.Plan.Component(old.Name(o.Component)); k >= 0 && v.Aside(v.Usage[k].Name) {
			s.at.Others = append(s.at.Others, charging.Other{Component: k, State: charging.Follow(v.Plan, k, old, o.State)})
		}
	}
}
