package fsm

import (
	"cmp"

	"meridian/internal/pure/money"
	"meridian/internal/pure/region/local"
)

// SelfCare returns what the subscriber with a login may see. It changes nothing.
func (s *State) SelfCare(login string) (local.Standing, bool) {
	sub := s.logins.get(login)
	if sub == nil || sub.Terminated {
		return local.Standing{}, false
	}
	view := s.standingView(sub)
	out := local.Standing{
		Login: sub.Login, Subscription: sub.ID, Account: sub.Account, Stopped: cmp.Or(view.Blocked, view.Restricted),
		Short: view.Resume.Short,
	}
	b := s.cashOf(sub.Account)
	if b == nil {
		return out, true
	}
	out.Currency, out.Balance = money.Currency(b.Unit), money.Amount(s.loanAt(voucherLoan+b.ID).amount)
	for _, v := range s.Account(sub.Account) {
		if v.Unit == b.Unit && v.Allowance == "" {
			out.Balance += money.Amount(v.Net())
		}
	}
	credit := s.loanAt(creditLoan + b.ID)
	out.Credit, out.CreditUntil = money.Amount(credit.amount), credit.until
	if a := (local.Action{By: local.Customer, Subscription: sub.ID}); s.CheckCredit(&a) == "" {
		out.Offer, out.OfferFor = a.Amount, a.Until-s.seconds()
	}
	return out, true
}

// StoppedAt returns the login of the subscriber whose session has an IPv4 address, if no other open session has it and
// the subscriber is in a walled garden. It reads all open sessions.
func (s *State) StoppedAt(address string) (login string, ok bool) {
	var found *Session
	for _, n := range s.nas {
		for sess := range n.open {
			if sess.FramedIP != address {
				continue
			}
			if found != nil {
				return "", false
			}
			found = sess
		}
	}
	if found == nil {
		return "", false
	}
	sub := s.subscriptions.get(found.Subscription)
	if sub == nil || !found.walled() && !s.standingView(sub).Garden {
		return "", false
	}
	return sub.Login, true
}
