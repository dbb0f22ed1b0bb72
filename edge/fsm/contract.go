package fsm

import (
	"meridian/edge/command"
	"meridian/internal/contract"
	"meridian/internal/journal"
)

// contract is the version as the contract's rules see it.
func (v *version) contract() *contract.Plan {
	return &contract.Plan{Offering: v.Offering, Rating: v.plan}
}

// fees is the version's contract with the rounding of the region's feature level. Use it wherever an amount is worked out.
func (s *State) fees(v *version) *contract.Plan {
	return &contract.Plan{Offering: v.Offering, Rating: v.plan, Unrounded: s.Level < command.LevelWholeFees}
}

// activate begins the contract, or goes on with the period that was paid before
// contracts were kept.
func (s *State) activate(sub *Subscription, p *contract.Plan, now int64) {
	k := &sub.Contract
	if k.Activated == 0 {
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
		if len(sub.pauses()) > 0 {
			k.Pause(now)
		}
	}
	p.Sync(k, s.began(sub, p.ID, p.Version, now))
}

// bill takes what is due by now from the contract, at most maxBill charges, or only
// what falls due at one instant. Not ok when a price does not fit.
func (s *State) bill(sub *Subscription, p *contract.Plan, k *contract.State, bill *[]contract.Charge, now int64, instant bool) (more, ok bool) {
	var f *contract.Facts
	if len(p.Promotions) > 0 { // nothing else asks for them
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
	now := s.seconds()
	from := s.inForce(sub, now)
	if from == nil || from.ID == to.ID {
		return
	}
	p := s.fees(from)
	s.activate(sub, p, now)
	s.minimums(sub, from, now)
	list, err := contract.Change(p, s.fees(to), &sub.Contract, s.facts(sub, p), now)
	if err != nil {
		s.Anomalies++
		return
	}
	s.conclude(sub, p, list)
}

// endContract charges what was used in arrears and gives back what the offering
// says.
func (s *State) endContract(sub *Subscription) {
	now := s.seconds()
	o := s.inForce(sub, now)
	if o == nil || sub.Contract.Activated == 0 || sub.Contract.Ended != 0 {
		return
	}
	s.minimums(sub, o, now)
	p := s.fees(o)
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
		c := &list[i]
		if c.Kind != contract.Credit {
			buckets := s.usable(sub.Account, journal.Unit(p.Currency))
			s.gather(buckets, int64(c.Amount))
			s.payCharge(sub, p, buckets, c, true)
			continue
		}
		s.refund(s.longest(sub.Account, journal.Unit(p.Currency)), journal.Entry{Kind: journal.KindCredit, Account: sub.Account, Subscription: sub.ID, Unit: journal.Unit(p.Currency), Amount: int64(c.Amount),
			Ref: chargeRef(sub.ID, c), Detail: chargeDetail(c), Offering: p.ID, Version: p.Version})
	}
	sub.PaidUntil = sub.Contract.PaidUntil(p)
}
