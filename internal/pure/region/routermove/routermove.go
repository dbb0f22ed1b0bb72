// Package routermove has what the centre and two regions say to each other while a NAS changes its region.
// See docs/development/design/subscriptions.md.
package routermove

import (
	"net/netip"
	"strings"

	"meridian/internal/pure/feed"
)

// Kind is the kind of the setting that holds a Move. Its key is the id of a NAS. Both regions have it during the move,
// and the new one keeps it.
const Kind feed.SettingKind = "nas-move"

// Move is the way of some NAS from one region to another.
type Move struct {
	From  string   `json:"from"`
	To    string   `json:"to"`
	NAS   []string `json:"nas"`             // all that move together, sorted
	Pools []string `json:"pools,omitempty"` // that move with them, by their names in the old region

	NewPools []string `json:"new_pools,omitempty"` // the same by their names in the new region
	Heard    bool     `json:"heard,omitempty"`     // the new region has had requests from each NAS, so accounts may move

	Done bool           `json:"done,omitempty"` // only the new region serves them
	Held []netip.Prefix `json:"held,omitempty"` // at that moment, by this NAS's lines whose accounts did not move
}

const orderPrefix = "router/"

// OrderID names an order that moves an account with its NAS. Such an account keeps its sessions and addresses.
func OrderID(unique string) string { return orderPrefix + unique }

// IsOrder reports whether OrderID has made an id.
func IsOrder(id string) bool { return strings.HasPrefix(id, orderPrefix) }

// Query asks a region for an Answer. Its subject is a Question in JSON.
const Query = "router-lines"

// PageSize bounds the lines of a NAS in one Answer.
const PageSize = 2000

// Question asks for the lines that are online at a NAS, or for where the services of some accounts were seen last.
type Question struct {
	NAS      string   `json:"nas,omitempty"`
	Status   bool     `json:"status,omitempty"` // the NAS's lines are only counted
	After    string   `json:"after,omitempty"`  // a Line's Session
	Accounts []string `json:"accounts,omitempty"`
}

// Answer lists lines, or gives the status of a NAS.
type Answer struct {
	Lines []Line `json:"lines,omitempty"`

	Shared bool `json:"shared,omitempty"` // the region knows that the NAS is moving
	Online int  `json:"online,omitempty"` // sessions

	// The new region listens until the move is Heard. Meanwhile it counts the requests that its nodes have had.
	Listens    bool   `json:"-"`
	Logins     uint64 `json:"logins,omitempty"`
	Accounting uint64 `json:"accounting,omitempty"`
}

// Line is a session.
type Line struct {
	Session      string         `json:"session,omitempty"`
	NAS          string         `json:"nas"`
	Account      string         `json:"account,omitempty"`
	Subscription string         `json:"subscription,omitempty"`
	Addresses    []netip.Prefix `json:"addresses,omitempty"`
}
