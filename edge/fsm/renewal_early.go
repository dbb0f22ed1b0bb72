package fsm

import (
	"meridian/edge/command"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/feed"
)

// tryRenew begins a subscription's next period now, or returns why it cannot. The running period ends only if the next
// one is paid.
func (s *State) tryRenew(sub *Subscription) (refused string) {
	if s.Level < command.LevelIncluded {
		return "action " + string(feed.ActionRenew) + " is not known here"
	}
	now := s.seconds()
	o := s.inForce(sub, now)
	if o == nil || !s.inStanding(sub, o) {
		return contract.NotRenewable
	}
	p := s.fees(o)
	s.activate(sub, p, now)
	next := sub.Contract.Clone()
	end, refused := p.EndEarly(next, s.facts(sub, p), now)
	if refused != "" {
		return refused
	}
	var bill []contract.Charge
	more, ok := s.bill(sub, p, next, &bill, now, false)
	if !ok {
		return contract.NotRenewable
	}
	left := s.moneyFor(sub, p)
	for i := range bill {
		left -= bill[i].Amount
	}
	if left < 0 {
		return command.ReasonNoBalance.String()
	}
	s.renewWith(sub, func(sub *Subscription) {
		sub.Contract = *next
		sub.Version++
		s.conclude(sub, p, append([]contract.Charge{end}, bill...))
		s.rest(sub, p, more)
	})
	return ""
}
