package feed

import (
	"fmt"
	"slices"
)

// Home gives a region an account's subscriptions that another home released, with their
// service state: what was charged and given there is not charged and given again.
type Home struct {
	Subscription Subscription   `json:"subscription"`   // the newest row of the one that the entry names
	With         []Subscription `json:"with,omitempty"` // those of the others, of the same version
	Epoch        uint64         `json:"epoch"`          // of the region that becomes the home
	From         string         `json:"from"`           // region that released them
	Order        string         `json:"order"`          // that asked for it
	State        []byte         `json:"state"`          // as the entry has it
}

// A row of Home has room for this: MaxBody.
const (
	MaxMoved = 500     // subscriptions that move together
	MaxState = 1 << 20 // octets of their service state
)

// All are the rows of all subscriptions.
func (h *Home) All() []*Subscription {
	all := []*Subscription{&h.Subscription}
	for i := range h.With {
		all = append(all, &h.With[i])
	}
	return all
}

func (h *Home) fault() string {
	switch {
	case h.Epoch == 0 || h.From == "" || slices.ContainsFunc(h.All(), func(s *Subscription) bool {
		return s.ID == "" || s.Login == "" || s.Account == "" || s.Account != h.Subscription.Account
	}):
		return "one account, each login, the epoch and the region that released them must be named"
	case len(h.State) == 0 || len(h.State) > MaxState:
		return fmt.Sprintf("service state of %d octets: must be from 1 to %d", len(h.State), MaxState)
	}
	return ""
}
