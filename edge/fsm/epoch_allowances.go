package fsm

import (
	"cmp"
	"encoding/json"
	"slices"

	"meridian/edge/command"
	"meridian/internal/pure/charging"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/tariff"
)

// A bucket ends with its epoch. A new epoch allocates a periodic allowance again in full, and of any other what the
// centre knows to be left.

// leftRecord and an account are the key of what is left of its allowances, until the new epoch has allocated that.
const leftRecord = "left/"

type leftAllowance struct {
	feed.Left
	Subscription string `json:"subscription"`
}

// givenOnce reports whether a new epoch would not allocate an allowance by itself.
func givenOnce(a *tariff.Allowance) bool { return a.Every == nil || a.ValidFor != nil }

func (s *State) allowancesLeft(account string) (list []leftAllowance) {
	if value, ok := s.records[leftRecord+account]; ok {
		_ = json.Unmarshal([]byte(value), &list) // saveLeft wrote it
	}
	return list
}

func (s *State) saveLeft(account string, list []leftAllowance) {
	if len(list) == 0 {
		s.dropRecord(leftRecord + account)
		return
	}
	value, _ := json.Marshal(list) // strings and integers always encode
	s.putRecord(leftRecord+account, string(value))
}

// noteLeft keeps what a row of Service says is left of a subscription's allowances.
func (s *State) noteLeft(sub *Subscription, e *feed.Service, now int64) {
	o := s.inForce(sub, now)
	if s.Level < command.LevelOneTime || o == nil || sub.Terminated || len(e.Left) == 0 {
		return
	}
	list := s.allowancesLeft(sub.Account)
	list = slices.DeleteFunc(list, func(x leftAllowance) bool { return x.Subscription == sub.ID })
	for _, left := range e.Left {
		if a := o.Allowance(left.Allowance); a != nil && givenOnce(a) || a == nil && left.Offering != "" {
			list = append(list, leftAllowance{left, sub.ID})
		}
	}
	s.saveLeft(sub.Account, list)
}

// restoreAllowances allocates what noteLeft has kept. A pool is allocated once, as its newest entry has left it.
func (s *State) restoreAllowances(sub *Subscription, o *version, now int64) {
	if s.Since == 0 || s.Gathering {
		return
	}
	list := s.allowancesLeft(sub.Account)
	if len(list) == 0 {
		return
	}
	var waiting []leftAllowance
	for i := 0; o != nil && !sub.Terminated && i < len(o.Allowances); i++ {
		a := &o.Allowances[i]
		isIt := func(x leftAllowance) bool {
			return x.Allowance == a.Name && (a.Shared != nil || x.Subscription == sub.ID)
		}
		found := slices.DeleteFunc(slices.Clone(list), func(x leftAllowance) bool { return !isIt(x) })
		if len(found) == 0 {
			continue
		}
		list = slices.DeleteFunc(list, isIt)
		newest := slices.MaxFunc(found, func(x, y leftAllowance) int { return cmp.Compare(x.At, y.At) })
		if next := s.restoreAllowance(sub, o, a, newest.Left, now); next != 0 {
			waiting = append(waiting, leftAllowance{newest.Left, sub.ID})
			s.wakeRenewal(sub, next)
		}
	}
	for _, x := range list {
		if x.Subscription == sub.ID && !sub.Terminated {
			s.restorePack(sub, x.Left, now)
		}
	}
	list = slices.DeleteFunc(list, func(x leftAllowance) bool { return x.Subscription == sub.ID })
	s.saveLeft(sub.Account, append(list, waiting...))
}

// restorePack allocates what is left of a pack that the plan in force does not sell.
func (s *State) restorePack(sub *Subscription, left feed.Left, now int64) {
	seller := s.offeringVersion(left.Offering, left.Version)
	if seller == nil {
		return
	}
	a := seller.Allowance(left.Allowance)
	if a == nil || a.Shared != nil {
		return
	}
	s.restoreAllowance(sub, seller, a, left, now)
	if b := s.allowanceBucket(sub, a); b != nil {
		s.beforeBucket(b)
		b.Made.Offering, b.Made.Version = seller.ID, seller.Version
	}
}

// restoreAllowance allocates what is left of an allowance, until its old end. An allowance that is given each period
// for a limited time may have nothing left of this period: then the start of the next one is returned.
func (s *State) restoreAllowance(sub *Subscription, o *version, a *tariff.Allowance, left feed.Left, now int64) (next int64) {
	first, amount := left.Since, min(left.Amount, charging.MaxValue)
	if a.Every != nil {
		first = left.First
	}
	from, until := o.allowancePeriod(a, first, now)
	if a.Every != nil && from > left.Since {
		amount, left.Since = a.Amount, now
	}
	switch {
	case until != 0 && until <= now, amount <= 0 && a.Every == nil:
		return 0
	case amount <= 0:
		return until
	}
	b := s.allowanceBucket(sub, a)
	if b == nil {
		b = s.makeBucket(sub.Account, unitOf(o, a), a.Priority, madeFor(sub, a, first))
		b.Expires, b.Made.From = until, from
	}
	s.beforeBucket(b)
	b.Take(amount)
	s.emit(journal.Entry{
		Kind: journal.KindGiven, Account: b.Account, Subscription: sub.ID, Bucket: b.ID, Unit: b.Unit, Amount: amount,
		Detail: a.Name, Ref: s.grantOf(o, a, b).Ref(sub.ID), Quantity: left.Since,
	})
	b.Made.Given = max(b.Made.Given, b.Available()+b.H)
	s.sortBuckets(b)
	return 0
}
