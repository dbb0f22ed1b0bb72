package fsm

import (
	"slices"

	"meridian/edge/command"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
)

// contract is the version as the contract's rules see it.
func (v *version) contract() *contract.Plan {
	return &contract.Plan{Offering: v.Offering, Rating: v.plan}
}

// fees is the version's contract with the rules of the region's feature level. Use it wherever an amount is worked out.
func (s *State) fees(v *version) *contract.Plan {
	p := v.contract()
	p.Before = command.Before(s.Level)
	return p
}

// follow links the version in force to the one that a contract is still on. k is the subscription's contract, or a
// copy of it.
func (s *State) follow(sub *Subscription, k *contract.State, p *contract.Plan) {
	if p.Before.Unversioned || k.Activated == 0 || k.Ended != 0 {
		return
	}
	now := s.seconds()
	if k.Version == 0 {
		k.Adopt(func(at int64) uint32 {
			if v := s.inForce(sub, min(at, now)); v != nil {
				return v.Version
			}
			return p.Version
		})
	}
	if k.Version == p.Version {
		return
	}
	if before := s.offeringVersion(p.ID, k.Version); before != nil {
		*p = *p.Follow(s.fees(before), s.began(sub, p.ID, p.Version, now))
	}
}

// announce tells a forecast of the versions that replace the plan after an instant, for a subscriber who holds a version.
func (s *State) announce(p *contract.Plan, held uint32, after int64) *contract.Plan {
	if p.Before.Unversioned {
		return p
	}
	var instants []int64
	for _, v := range s.offerings[p.ID] {
		instants = append(instants, v.ValidFrom, v.ValidUntil)
	}
	slices.Sort(instants)
	last := p
	for _, at := range instants {
		if at <= after {
			continue
		}
		if v := s.heldAt(p.ID, held, at); v != nil && v.Version != last.Version {
			last.Coming = s.fees(v)
			last = last.Coming
			last.Since = at
		}
	}
	return p
}

// activate begins the contract, or goes on with the period that was paid before
// contracts were kept. It links p to the version that the contract is still on.
func (s *State) activate(sub *Subscription, p *contract.Plan, now int64) {
	k := &sub.Contract
	if k.Activated == 0 {
		s.dropFirstDay(sub)
		p.Activate(k, now)
		if sub.cutOver != 0 {
			p.TakeOver(k, sub.PaidUntil)
		} else if until := sub.PaidUntil; until != 0 && len(k.Parts) > 0 {
			k.Parts[0].Anchor, k.Parts[0].Next, k.Parts[0].To = until, until, until
			k.Once = len(p.OneTime)
		}
		if sub.Lapsed {
			k.Pause(max(sub.PaidUntil, 1))
		}
		if len(sub.pauses()) > 0 || sub.Barred && s.Level >= command.LevelStopped {
			k.Pause(now)
		}
	}
	s.follow(sub, k, p)
	p.Sync(k, s.began(sub, p.ID, p.Version, now))
}

// bill takes what is due by now from the contract, at most maxBill charges, or only
// what falls due at one instant. Not ok when a price does not fit.
func (s *State) bill(
	sub *Subscription, p *contract.Plan, k *contract.State, bill *[]contract.Charge, now int64, instant bool,
) (more, ok bool) {
	var f *contract.Facts
	if len(p.Promotions) > 0 || p.Since != 0 || s.discountsOf(sub) != nil { // nothing else asks for them
		f = s.facts(sub, p)
	}
	for i := range *bill {
		f.Take(&(*bill)[i])
	}
	for {
		c, due, err := p.Next(k, f, now)
		if err != nil {
			s.Anomalies++ // prices are bounded where they enter
			return false, false
		}
		if !due {
			return false, true
		}
		if n := len(*bill); n > 0 && instant && c.Due != (*bill)[0].Due || n >= maxBill {
			return true, true
		}
		p.Take(k, &c)
		f.Take(&c)
		*bill = append(*bill, c)
	}
}

// changeContract ends the old offering's charges and begins the new one's.
func (s *State) changeContract(sub *Subscription, to *version) {
	s.oweEarlier(sub)
	now := s.seconds()
	from := s.inForce(sub, now)
	if from == nil || from.ID == to.ID && (from == to || s.Level < command.LevelPaidDays) {
		return
	}
	p := s.fees(from)
	s.activate(sub, p, now)
	if from.ID == to.ID { // it gives up a grandfathered version
		s.finish(sub, p)
		s.finish(sub, s.fees(to).Follow(p, now))
		return
	}
	s.minimums(sub, from, now)
	s.lastMinimums(sub, from, to)
	list, err := contract.Change(p, s.fees(to), &sub.Contract, s.facts(sub, p), now)
	if err != nil {
		s.Anomalies++
		return
	}
	s.conclude(sub, p, list)
}

// finish charges at once what the version before still has to charge.
func (s *State) finish(sub *Subscription, p *contract.Plan) {
	list, err := p.Finish(&sub.Contract, s.facts(sub, p))
	if err != nil {
		s.Anomalies++
	}
	s.conclude(sub, p, list)
}

// endContract charges what was used in arrears and gives back what the offering
// says.
func (s *State) endContract(sub *Subscription) {
	s.oweEarlier(sub)
	now := s.seconds()
	o := s.inForce(sub, now)
	if o == nil || sub.Contract.Activated == 0 || sub.Contract.Ended != 0 {
		return
	}
	s.minimums(sub, o, now)
	s.lastMinimums(sub, o, nil)
	p := s.fees(o)
	s.follow(sub, &sub.Contract, p)
	list, err := p.Cancel(&sub.Contract, s.facts(sub, p), now)
	if err != nil {
		s.Anomalies++
		return
	}
	s.conclude(sub, p, list)
}

// conclude executes what ending or changing a contract brings.
func (s *State) conclude(sub *Subscription, p *contract.Plan, list []contract.Charge) {
	for i := range list {
		c, unit := &list[i], journal.Unit(p.Currency)
		e := journal.Entry{Account: sub.Account, Subscription: sub.ID, Ref: chargeRef(sub.ID, c)}
		e.Quantity = feed.PausedSeconds(c)
		switch note, isNote := feed.NoteOf(c); {
		case isNote:
			e.Kind, e.Detail = journal.KindBegun, note
			s.emit(e)
		case c.Kind == contract.Credit:
			by := s.chargedBy(p, c)
			e.Offering, e.Version = by.ID, by.Version
			e.Kind, e.Unit, e.Amount, e.Detail = journal.KindCredit, unit, int64(c.Amount), chargeDetail(c)
			s.refund(s.longest(sub.Account, unit), e)
		default:
			s.payFee(sub, p, c)
		}
	}
	sub.PaidUntil = sub.Contract.PaidUntil(p)
}

// chargedBy returns the version whose terms a charge has.
func (s *State) chargedBy(p *contract.Plan, c *contract.Charge) *contract.Plan {
	if c.Offering == "" {
		return p
	}
	if v := s.offeringVersion(c.Offering, c.Version); v != nil {
		return s.fees(v)
	}
	return p
}
