// Package addrlist is the list of fixed addresses that a router without RADIUS fetches from a node: its settings, its
// lines and its formats. See docs/network/address-lists.md.
package addrlist

import (
	"crypto/sha256"
	"encoding/hex"
	"net/netip"
	"slices"
	"time"

	"meridian/internal/pure/feed"
)

// Kind is the setting, by the id of a NAS, that gives it a list.
const Kind feed.SettingKind = "address-list"

// KindEnded is the setting, by a prefix, that keeps it blocked after its line has ended. The value is an Ended.
const KindEnded feed.SettingKind = "ended-address"

// Ended says whose a prefix was. It has no effect while any line has the prefix.
type Ended struct {
	Subscription string `json:"subscription"`
}

// FetchOverdue is how long after its last fetch a router's list counts as out of date.
const FetchOverdue = 5 * time.Minute

// Settings say what one router's list has.
type Settings struct {
	TokenHash    string         `json:"token_hash"`
	Networks     []netip.Prefix `json:"networks,omitempty"`      // empty for the whole region
	Redirect     bool           `json:"redirect,omitempty"`      // unpaid lines are Redirected, not Blocked
	BlockUnknown bool           `json:"block_unknown,omitempty"` // the addresses of Networks that no line has
}

// Hash returns a token as the settings hold it.
func Hash(token string) string {
	sum := sha256.Sum256([]byte(token))
	return hex.EncodeToString(sum[:])
}

// State is what a router does with a line.
type State string

// States.
const (
	Active     State = "active"
	Redirected State = "redirected" // to the subscriber's page, because a payment would restore it
	Blocked    State = "blocked"
)

// Line is a service with fixed addresses. Speeds are bits per second, and 0 for no limit.
type Line struct {
	Subscription string         `json:"subscription"`
	Login        string         `json:"login"`
	Addresses    []netip.Prefix `json:"addresses"`
	State        State          `json:"state"`
	Reason       string         `json:"reason,omitempty"` // why it is not active
	Down         int64          `json:"down_bps"`
	Up           int64          `json:"up_bps"`
}

// Equal reports whether two lines have the same values.
func (l *Line) Equal(other *Line) bool {
	return l.Subscription == other.Subscription && l.Login == other.Login && slices.Equal(l.Addresses, other.Addresses) &&
		l.State == other.State && l.Reason == other.Reason && l.Down == other.Down && l.Up == other.Up
}

// List is what one router gets.
type List struct {
	Lines   []*Line        `json:"lines"`
	Unknown []netip.Prefix `json:"unknown,omitempty"` // blocked, because no line has them
}

// Covers reports whether an address or prefix is behind the router.
func (s *Settings) Covers(p netip.Prefix) bool {
	return len(s.Networks) == 0 || slices.ContainsFunc(s.Networks, p.Overlaps)
}

// Select makes the router's list of a region's lines. It has each line of which any address is behind the router. Of the
// prefixes of ended lines, it blocks the parts that no other line has.
func (s *Settings) Select(all []*Line, ended ...netip.Prefix) (out List) {
	blocked := slices.DeleteFunc(slices.Clone(ended), func(p netip.Prefix) bool { return !s.Covers(p) })
	var known []netip.Prefix
	out.Lines = []*Line{}
	for _, l := range all {
		if len(blocked) > 0 || s.BlockUnknown {
			known = append(known, l.Addresses...)
		}
		if !slices.ContainsFunc(l.Addresses, s.Covers) {
			continue
		}
		if l.State == Redirected && !s.Redirect {
			l = new(*l)
			l.State = Blocked
		}
		out.Lines = append(out.Lines, l)
	}
	if s.BlockUnknown && len(out.Lines)+len(blocked) > 0 {
		blocked = append(blocked, s.Networks...)
	}
	known = outermost(known)
	for _, network := range outermost(blocked) {
		out.Unknown = appendGaps(out.Unknown, network, known)
	}
	return out
}

// addresses returns those in a state and of one IP version, in order.
func (list List) addresses(state State, ipv4 bool) (found []netip.Prefix) {
	if state == Blocked {
		found = slices.Clone(list.Unknown)
	}
	for _, l := range list.Lines {
		if l.State == state {
			found = append(found, l.Addresses...)
		}
	}
	return outermost(ofVersion(found, ipv4))
}
