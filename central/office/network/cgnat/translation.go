// Package cgnat goes from a public address, a port and a time to the private address behind a carrier-grade NAT. It owns
// the fixed rules of RFC 7422, and judges the port blocks that NAT devices have reported. The IP lookup of package
// projection then finds the subscriber. See docs/network/nat.md.
package cgnat

import (
	"slices"
	"time"

	"meridian/central/office/platform/projection/natlog"
)

// Doubt is a reason why an answer is not confirmed.
type Doubt string

// Doubts.
const (
	NoPort        Doubt = "no_port"
	Several       Doubt = "several_holders"
	NearBoundary  Doubt = "near_boundary"
	ReleaseLost   Doubt = "release_lost"
	StartLost     Doubt = "allocation_lost"
	SizeUnknown   Doubt = "block_size_unknown"
	Gap           Doubt = "records_lost"
	Silent        Doubt = "not_reported_since"
	RegionBehind  Doubt = "region_incomplete"
	SessionSilent Doubt = "session_not_reported"
	OtherSession  Doubt = "other_session"
	EarlierHolder Doubt = "earlier_holder"
	NotRead       Doubt = "records_not_read"
	EndLost       Doubt = "session_end_lost"

	AddressChanged Doubt = "address_changed"
	NotHeard       Doubt = "sessions_not_reported"
	ClockUnknown   Doubt = "clock_unknown"
	GivenLater     Doubt = "attributes_changed"
	Proxied        Doubt = "logins_proxied"
	NoAccounting   Doubt = "login_not_reported"
)

// Sources of a translation.
const (
	ByRule   = "rule"
	ByIPFIX  = "ipfix"
	ByRADIUS = "radius"
)

// NATTranslation says which private address had some ports of a public address.
type NATTranslation struct {
	Source    string     `enum:"rule,ipfix,radius" json:"source"`
	Region    string     `json:"region"`
	Rule      string     `doc:"The rule's name." json:"rule,omitempty"`
	NAS       string     `doc:"The NAS that reported the block, or the one that the rule names." json:"nas,omitempty"`
	Private   string     `doc:"Absent if the device did not report it." json:"private,omitempty"`
	FirstPort int        `json:"first_port"`
	LastPort  int        `doc:"Absent if the device did not report it." json:"last_port,omitempty"`
	From      *time.Time `doc:"The rule's start, or the block's last report before the time." json:"from,omitempty"`
	To        *time.Time `doc:"The rule's end, or the block's first report after the time." json:"to,omitempty"`
	Doubts    []Doubt    `doc:"Why the answer is not confirmed, as codes that the manual lists." json:"doubts,omitempty"`

	SessionID string   `json:"-"` // of the accounting request that reported the block
	Stretch   *Stretch `json:"-"` // the IPFIX records that must be complete
}

// Has reports whether there is one of the doubts.
func (t *NATTranslation) Has(doubts ...Doubt) bool {
	return slices.ContainsFunc(doubts, func(d Doubt) bool { return slices.Contains(t.Doubts, d) })
}

// DoubtIf adds a doubt once. A copy of t keeps its own list.
func (t *NATTranslation) DoubtIf(cond bool, d Doubt) {
	if cond && !t.Has(d) {
		t.Doubts = append(slices.Clip(t.Doubts), d)
	}
}

// Near reports whether two clocks could disagree about the order of two times.
func Near(a, b time.Time) bool { return a.Sub(b).Abs() <= natlog.Margin }
