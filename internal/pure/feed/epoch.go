package feed

import (
	"fmt"

	"meridian/internal/pure/contract"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/rating"
)

// Service gives a region, at the beginning of a new epoch, what the centre knows of a
// subscription's service: what the ended epoch did is not done again.
type Service struct {
	Subscription Subscription `json:"subscription"`    // its newest row
	Version      uint64       `json:"version"`         // of that row
	Epoch        uint64       `json:"epoch"`           // that begins
	At           int64        `json:"at"`              // when the centre wrote it, Unix seconds
	Known        int64        `json:"known,omitempty"` // region time of the newest entry that it has of the region, Unix seconds; 0 = none
	Offering     string       `json:"offering"`        // in force
	Barred       bool         `json:"barred,omitempty"`
	BarredSince  int64        `json:"barred_since,omitempty"` // Unix seconds of region time, 0 = not known
	Terminated   bool         `json:"terminated,omitempty"`
	Charged      Fees         `json:"charged,omitempty"` // by component
	Given        []string     `json:"given,omitempty"`   // names of the allowances that were ever given
	Counted      []Counted    `json:"counted,omitempty"`
	Pauses       []Pause      `json:"pauses,omitempty"` // that are running

	History contract.History `json:"history,omitzero"` // read from feature level 8 on
	Left    []Left           `json:"left,omitempty"`   // read from feature level 10 on

	Sessions []Recorded `json:"sessions,omitempty"` // read from feature level 10 on
}

// Recorded is how far the ended epochs' usage records have counted a session.
type Recorded struct {
	NAS     string `json:"nas"`
	ID      string `json:"id"`
	In      uint64 `json:"in,omitempty"`
	Out     uint64 `json:"out,omitempty"`
	Seconds int64  `json:"seconds,omitempty"`
}

// Left is what the ended epochs have left of an allowance. Times are Unix seconds.
type Left struct {
	Allowance string `json:"allowance"`
	Amount    int64  `json:"amount,omitempty"`
	First     int64  `json:"first"` // when it was first allocated
	Since     int64  `json:"since"` // from when the validity of its newest allocation counts
	At        int64  `json:"at"`    // of its newest entry

	// Offering and Version have sold a pack, from feature level 10 on.
	Offering string `json:"offering,omitempty"`
	Version  uint32 `json:"version,omitempty"`
}

// Counted is how far a subscription has come with a component that is counted by period.
type Counted struct {
	Offering  string         `json:"offering"`
	Version   uint32         `json:"version"` // by whose prices the tally is
	Component string         `json:"component"`
	From      int64          `json:"from"` // begin of the period, Unix seconds
	Tally     rating.Tally   `json:"tally"`
	Draws     []journal.Draw `json:"draws,omitempty"`
}

// Charged is what was charged of a component of a subscription in all. Times are Unix
// seconds.
type Charged struct {
	Component string       `json:"component"`
	First     int64        `json:"first"`                // begin of the first stretch charged
	Last      int64        `json:"last"`                 // begin of the newest
	Until     int64        `json:"until,omitempty"`      // its end, or where the rest of it was given back; 0 = not known
	Paid      money.Amount `json:"paid_micro,omitempty"` // for the newest, less what was given back
}

// Fees is what was charged of a subscription's components. It is folded from the
// ledger, entry by entry in the ledger's order.
type Fees []Charged

// Charge adds a fee for a stretch of seconds from start on, 0 when the ledger does not
// say how many.
func (f *Fees) Charge(component string, start, seconds int64, amount money.Amount) {
	until := int64(0)
	if seconds > 0 {
		until = start + seconds
	}
	c := f.of(component)
	if c == nil {
		*f = append(*f, Charged{Component: component, First: start, Last: start, Until: until, Paid: amount})
		return
	}
	c.First = min(c.First, start)
	switch {
	case start == c.Last && until == c.Until: // paid from several buckets
		c.Paid += amount
	case start >= c.Last:
		c.Last, c.Until, c.Paid = start, until, amount
	}
}

// Begin notes from when a fee in arrears is counted.
func (f *Fees) Begin(component string, at int64) {
	switch c := f.of(component); {
	case c == nil:
		*f = append(*f, Charged{Component: component, First: at, Last: at, Until: at})
	case at >= c.Last:
		c.Last, c.Until, c.Paid = at, at, 0
	}
}

// Credit ends the newest stretch where the rest of it was given back.
func (f *Fees) Credit(component string, from int64, amount money.Amount) {
	c := f.of(component)
	if c == nil || from < c.Last {
		return
	}
	if c.Until == 0 || from < c.Until {
		c.Until = from
	}
	c.Paid = max(c.Paid-amount, 0)
}

func (f *Fees) of(component string) *Charged {
	for i := range *f {
		if (*f)[i].Component == component {
			return &(*f)[i]
		}
	}
	return nil
}

// Epoch says that a region has all it needs to begin an epoch, once it has Services
// rows of Service.
type Epoch struct {
	Region   string `json:"region"`
	Epoch    uint64 `json:"epoch"`
	Services uint64 `json:"services"`
	At       int64  `json:"at"` // when the centre wrote it, Unix seconds
}

func (s *Service) fault() string {
	if s.Subscription.Account == "" || s.Subscription.Login == "" || s.Offering == "" || s.Epoch == 0 {
		return "account, login, offering and epoch must be named"
	}
	for _, c := range s.Charged {
		if c.Component == "" || c.First < 0 || c.Last < c.First || c.Until != 0 && c.Until < c.Last || c.Paid < 0 {
			return fmt.Sprintf("component %q is charged from %d to %d, until %d, %d for the newest: must be named, in order and not negative", c.Component, c.First, c.Last, c.Until, c.Paid)
		}
	}
	for i := range s.Counted {
		if c := &s.Counted[i]; c.Offering == "" || c.Component == "" || c.From <= 0 || c.Tally.Quantity < 0 || c.Tally.Charged < 0 {
			return fmt.Sprintf("component %q of offering %q has counted %d since %d, charged %d: must be named and not negative", c.Component, c.Offering, c.Tally.Quantity, c.From, c.Tally.Charged)
		}
	}
	return ""
}
