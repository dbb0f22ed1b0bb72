package fsm

import (
	"meridian/edge/command"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/tariff"
)

// cashback credits the order's amount to the account's money as a bonus. It returns why it cannot, or "".
// No promotion is involved, so a service that is stopped or has not begun gets it too.
func (s *State) cashback(o *feed.Order, sub *Subscription) string {
	v := s.inForce(sub, s.seconds())
	switch {
	case s.Level < command.LevelCashback:
		return "action " + string(o.Action) + " is not known here"
	case s.giftsOf(sub.Account, o.Payment) != nil:
		return "a bonus was given for payment " + o.Payment
	case v == nil:
		return "offering " + sub.Offering + " is not valid here now"
	}
	bonus := contract.Bonus{Promotion: feed.CashbackPromotion, Name: "Cashback", Gives: tariff.MoneyBalance, Amount: o.Amount}
	if why := s.mayGive(sub, v, []contract.Bonus{bonus}); why != "" {
		return why
	}
	s.give(sub, v, bonus, o)
	s.freed(sub.Account)
	s.renewSoon(sub)
	return ""
}
