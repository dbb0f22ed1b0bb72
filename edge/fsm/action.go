package fsm

import (
	"fmt"
	"slices"

	"meridian/edge/balance"
	"meridian/internal/pure/charging"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/tariff"
)

// fire writes that a threshold was crossed, and does what it says, in order. The entries of
// what it gives and takes name it.
func (s *State) fire(sub *Subscription, o *version, t *tariff.Threshold, quantity int64) {
	s.emit(journal.Entry{Kind: journal.KindNotice, Account: sub.Account, Subscription: sub.ID, Ref: t.Name, Quantity: quantity, Detail: t.On})
	for _, a := range t.Actions {
		switch a.Do {
		case tariff.Credit:
			if b := s.living(sub, o, a.Balance); b != nil {
				s.beforeBucket(b)
				n := min(a.Amount, max(charging.MaxValue-b.Available()-b.H, 0), max(charging.MaxValue-b.T, 0))
				b.Take(n)
				s.acted(sub, b, journal.KindGiven, a.Balance, t, n)
			}
		case tariff.Debit:
			if b := s.living(sub, o, a.Balance); b != nil {
				s.takeAway(sub, b, a.Balance, t, a.Amount)
			}
		case tariff.ResetAll:
			for i := range o.Allowances {
				if b := s.living(sub, o, o.Allowances[i].Name); b != nil {
					s.takeAway(sub, b, o.Allowances[i].Name, t, b.Available())
				}
			}
			for _, b := range slices.Clone(s.usable(sub.Account, journal.Unit(o.Currency))) {
				s.takeAway(sub, b, tariff.MoneyBalance, t, b.Own())
			}
		}
	}
	if len(t.Actions) > 0 {
		s.freed(sub.Account)
	}
}

// living finds the bucket that an action is of: the account's money without end, or an
// allowance that was given and is not over; nil when there is none.
func (s *State) living(sub *Subscription, o *version, name string) *balance.Bucket {
	b := s.giftBucket(sub, o, name)
	if b == nil || b.Made != nil && b.Made.From == 0 || b.Expires != 0 && b.Expires <= s.seconds() {
		return nil
	}
	return b
}

// takeAway takes up to n of what is available of a bucket.
func (s *State) takeAway(sub *Subscription, b *balance.Bucket, name string, t *tariff.Threshold, n int64) {
	s.beforeBucket(b)
	n = min(n, b.Available())
	b.Expire(n)
	s.acted(sub, b, journal.KindExpired, name, t, n)
}

func (s *State) acted(sub *Subscription, b *balance.Bucket, kind journal.Kind, name string, t *tariff.Threshold, n int64) {
	if n <= 0 {
		return
	}
	from := int64(0)
	if b.Made != nil {
		from = b.Made.From
	}
	s.emit(journal.Entry{Kind: kind, Account: sub.Account, Subscription: sub.ID, Bucket: b.ID, Unit: b.Unit, Amount: n,
		Detail: journal.Acted{Balance: name, Threshold: t.Name}.String(), Ref: fmt.Sprintf("%s/%d", sub.ID, from)})
}

// chosen is the profile that a threshold has switched to: of those that were crossed, and are
// not armed again, the last in the offering that is of the service.
func (s *State) chosen(sub *Subscription, o *version) string {
	for i := len(o.Thresholds) - 1; i >= 0; i-- {
		t := &o.Thresholds[i]
		for k := len(t.Actions) - 1; k >= 0; k-- {
			if a := &t.Actions[k]; a.Do == tariff.UseProfile && o.named[a.Profile] != nil && s.fired(sub, o, t) {
				return a.Profile
			}
		}
	}
	return ""
}

// fired tells whether a threshold was crossed since it was last armed.
func (s *State) fired(sub *Subscription, o *version, t *tariff.Threshold) bool {
	switch {
	case t.On == tariff.MoneyBalance:
		return slices.Contains(sub.seldom().fired, t.Name)
	case t.Metric == tariff.Used:
		c := sub.countedOf(o, t.On)
		return c != nil && slices.Contains(c.fired, t.Name) && (s.seconds() < c.until || !t.Recurring)
	}
	a := o.Allowance(t.On)
	if a == nil {
		return false
	}
	b := s.allowanceBucket(sub, a)
	return b != nil && slices.Contains(b.Made.Fired, t.Name)
}
