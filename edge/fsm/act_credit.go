package fsm

import (
	"encoding/json"
	"slices"
	"strconv"
	"strings"

	"meridian/edge/command"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/region/local"
)

// The credits of a day are one record. creditDays of them are used in turn, which covers local.CreditWindow.
const (
	creditRecord = "credit/"
	creditDays   = 32
)

func creditKey(day int64) string { return creditRecord + strconv.FormatInt(day%creditDays, 10) }

// creditsAt returns the credits in a record that still count.
func (s *State) creditsAt(key string) (list []local.Given) {
	_ = json.Unmarshal([]byte(s.records[key]), &list) // a missing record is an empty list
	return slices.DeleteFunc(list, func(g local.Given) bool { return !s.stillCounts(&g) })
}

func (s *State) stillCounts(g *local.Given) bool { return g.At > s.seconds()-local.CreditWindow }

// credits returns, by id, the credits that count against the limits: the region's own, and those of earlier epochs.
func (s *State) credits() map[string]local.Given {
	all := map[string]local.Given{}
	s.EachSetting(local.GivenSetting, func(_, value string) {
		var g local.Given
		if json.Unmarshal([]byte(value), &g) == nil && s.stillCounts(&g) && g.Amount > all[g.ID].Amount {
			all[g.ID] = g
		}
	})
	for day := range int64(creditDays) {
		for _, g := range s.creditsAt(creditKey(day)) {
			all[g.ID] = g
		}
	}
	return all
}

// needs returns what an account must be lent for a subscription to be served, and false if money would not help.
// Staff may lend before the money has run out.
func (s *State) needs(sub *Subscription, byStaff bool) (money.Amount, bool) {
	b, view := s.cashOf(sub.Account), s.standingView(sub)
	owed := b.Debt() - s.deferred(b) // new money repays this first
	switch view.Blocked {
	case feed.BlockedUnpaid:
		return money.Amount(owed) + max(view.Resume.Short, 1), true
	case feed.BlockedOverLimit:
		if p := s.debtPlan(sub); p != nil {
			return money.Amount(owed) - s.balanceFor(sub, p), true
		}
		return money.Amount(owed + sub.rare.excess.amount), true
	case feed.BlockedNoMoney:
		return money.Amount(owed + 1), true
	}
	return money.Amount(owed + 1), view.Blocked == "" && (byStaff || view.Restricted == feed.BlockedNoMoney)
}

// CheckCredit completes a request for emergency credit with its amount and its end, or says why it would be refused.
// A repeat of a credit gets the amount that was given. It changes nothing.
func (s *State) CheckCredit(a *local.Action) local.Refusal {
	why := s.checkCredit(a, s.credits)
	if a.ID == "" || a.Until == 0 {
		return why
	}
	if g, given := s.credits()[a.ID]; given {
		a.Amount, a.Until = money.Amount(g.Amount), a.Until-s.seconds()+g.At
		return ""
	}
	return why
}

func (s *State) checkCredit(a *local.Action, credits func() map[string]local.Given) local.Refusal {
	sub := s.subscriptions.get(a.Subscription)
	if sub == nil || s.cashOf(sub.Account) == nil {
		return local.NotServed
	}
	var limits local.CreditLimits
	value, _ := s.Setting(local.CreditSetting, local.CreditKey)
	byStaff := a.By == local.Staff
	switch {
	case json.Unmarshal([]byte(value), &limits) != nil, limits.Account <= 0, !byStaff && !limits.Customers,
		journal.Unit(limits.Currency) != s.cashOf(sub.Account).Unit:
		return local.CreditOff
	}
	if a.Currency, a.Until = limits.Currency, s.seconds()+limits.Seconds; s.Mode == command.Connected {
		return local.CreditConnected
	}
	account, _ := json.Marshal(sub.Account) // a string always encodes
	if denied, _ := s.Setting(local.DeniedSetting, local.CreditKey); strings.Contains(denied, string(account)) {
		return local.CreditDenied
	}
	need, helps := s.needs(sub, byStaff)
	if !helps {
		return local.CreditNoUse
	}
	var lent local.Lent
	for _, g := range credits() { // sums do not depend on the order
		lent.Region, lent.Count = lent.Region+g.Amount, lent.Count+1
		if g.Account == sub.Account {
			lent.Account += g.Amount
		}
		if g.User == a.User {
			lent.Staff += g.Amount
		}
	}
	left, limit := limits.Left(lent, byStaff)
	if a.Amount == 0 {
		a.Amount = left
	}
	switch {
	case left == 0 || a.Amount > left:
		return limit
	case a.Amount%a.Currency.MinorUnit() != 0:
		return local.Invalid
	case a.Amount < need:
		return local.CreditTooSmall
	}
	return ""
}

func (s *State) giveCredit(a *local.Action, sub *Subscription) command.Result {
	credits := s.credits()
	if _, given := credits[a.ID]; given {
		return command.Result{Code: command.Repeated}
	}
	if why := s.checkCredit(a, func() map[string]local.Given { return credits }); why != "" {
		return command.Refuse(why)
	}
	key := creditKey(s.seconds() / 86400)
	list, _ := json.Marshal(append(s.creditsAt(key), // strings and integers always encode
		local.Given{ID: a.ID, Account: a.Account, User: a.User, Amount: int64(a.Amount), At: s.seconds()}))
	s.putRecord(key, string(list))
	b := s.cashOf(sub.Account)
	s.lend(a, b, creditLoan+b.ID, a.Until)
	return command.Result{}
}
