package parallel

import (
	"cmp"
	"slices"
	"time"

	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
	"meridian/internal/takeover/pack"
)

// Account is an old account with its history. Times are Unix seconds.
type Account struct {
	pack.Account
	Prepaid  bool // its fees wait for money in Meridian
	Services []Service
	Entries  []Entry // from the start of the period up to the extract
	Sessions []Session
}

// Service is a subscription with its past plans and statuses.
type Service struct {
	pack.Subscription
	History []pack.PastState
}

// EntryKind is what an Entry is for.
type EntryKind uint8

// Kinds of entries.
const (
	Payment EntryKind = iota
	Fee
	Usage
	OtherCharge
)

// NoService is the Service of an entry that names none.
const NoService = -1

// Entry is a payment or a charge of the old system.
type Entry struct {
	At      int64
	Amount  money.Amount
	Kind    EntryKind
	Service int32 // an index in Account.Services
}

// net is what the entry adds to the balance.
func (e *Entry) net() money.Amount {
	if e.Kind == Payment {
		return e.Amount
	}
	return -e.Amount
}

// Session is a time in which a service was online.
type Session struct {
	Service     int32
	Start, Stop int64
	Bytes       int64
	Open        bool // at the extract, which is then its Stop
}

// Terms are an old plan as one subscriber has it at some time.
type Terms struct {
	Key      string           // of the plan in the map
	Plan     pack.Plan        // with the price after the subscriber's discount
	Offering *tariff.Offering // that it is mapped to, with the same discount and with tax; nil if there is none
}

func (a *Account) sort() {
	slices.SortStableFunc(a.Entries, func(x, y Entry) int { return cmp.Compare(x.At, y.At) })
	slices.SortFunc(a.Sessions, func(x, y Session) int { return cmp.Compare(x.Start, y.Start) })
	for i := range a.Services {
		slices.SortStableFunc(a.Services[i].History, func(x, y pack.PastState) int { return x.Time.Compare(y.Time) })
	}
}

// balanceBefore returns the old balance just before an instant. It counts back from the extract.
func (a *Account) balanceBefore(at int64) money.Amount {
	balance := a.Balance
	for i := len(a.Entries) - 1; i >= 0 && a.Entries[i].At >= at; i-- {
		balance -= a.Entries[i].net()
	}
	return balance
}

// credit returns the lasting limit of an account that is not prepaid, or 0.
func (a *Account) credit() money.Amount {
	if a.Prepaid || a.Unlimited {
		return 0
	}
	return max(a.CreditLimit, 0)
}

// paidAhead reports whether the old system served the account by its balance and credit, and not by invoices.
func (a *Account) paidAhead() bool { return a.Prepaid || !a.Postpaid && a.credit() > 0 }

// overdrawn reports whether a fee has taken a prepaid account's balance below zero.
func (a *Account) overdrawn() bool {
	balance := a.balanceBefore(0)
	for i := range a.Entries {
		e := &a.Entries[i]
		balance += e.net()
		lasts := i+1 == len(a.Entries) || a.Entries[i+1].At > e.At+hour // a sale's payment may be booked after its fee
		if e.Kind == Fee && balance < 0 && lasts {
			return a.Prepaid
		}
	}
	return false
}

// end returns when a service ended, or 0.
func (a *Account) end(s *Service) int64 {
	end, closed := unix(s.EndsAt), unix(a.ClosedAt)
	return min(cmp.Or(end, closed), cmp.Or(closed, end))
}

// closed reports whether a service is only history.
func (a *Account) closed(s *Service) bool {
	return a.Closed || !a.ClosedAt.IsZero() || statusIs(s.Status, "closed")
}

// unix returns 0 for the zero time.
func unix(t time.Time) int64 { return max(t.Unix(), 0) }
