// Package packetlog defines how the RADIUS packets that a region's nodes have recorded are asked for and shown.
package packetlog

import (
	"slices"
	"time"
)

// QueryKind asks a region for a Page. Its subject is a Query.
const QueryKind = "packets"

// Query selects the packets of a login or a device, or those of one session.
type Query struct {
	Text string `json:"text,omitempty"` // a login or a MAC address

	NAS     string    `json:"nas,omitempty"`
	Session string    `json:"session,omitempty"` // Acct-Session-Id
	Since   time.Time `json:"since,omitzero"`    // the session's start, because a NAS may use an id again

	Before time.Time `json:"before,omitzero"`
	Limit  int       `json:"limit"`
}

// Results of a Packet.
const (
	Accepted     = "accepted"
	Rejected     = "rejected"
	Dropped      = "dropped"
	Challenged   = "challenged"
	Acknowledged = "acknowledged"
	Resent       = "resent" // a retransmission got the earlier reply
)

// Packet is a request with its reply.
type Packet struct {
	At           time.Time `doc:"When it arrived." json:"at"`
	Node         string    `json:"node"`
	NAS          string    `doc:"Absent if the source address is not registered." json:"nas,omitempty"`
	Source       string    `json:"source"`
	Login        string    `doc:"Absent if the name could be a password or a card's code." json:"login,omitempty"`
	Subscription string    `json:"subscription,omitempty"`
	Session      string    `doc:"Acct-Session-Id." json:"session,omitempty"`
	Status       string    `doc:"Acct-Status-Type." json:"status,omitempty"`
	Result       string    `doc:"accepted, rejected, dropped, challenged, acknowledged or resent." json:"result"`
	Reason       string    `doc:"A stable code." json:"reason,omitempty"`
	Message      string    `doc:"The reason in English." json:"message,omitempty"`

	Request PacketContent  `json:"request"`
	Reply   *PacketContent `json:"reply,omitempty"`
	Usage   *PacketUsage   `doc:"What the region made of an accounting request." json:"usage,omitempty"`
}

// PacketContent is a RADIUS packet without its authenticator.
type PacketContent struct {
	Code       string            `json:"code"`
	Identifier int               `json:"identifier"`
	Attributes []PacketAttribute `json:"attributes" nullable:"false"`
}

// PacketAttribute is an attribute, in the place that it had in its packet.
type PacketAttribute struct {
	Name   string `json:"name"`
	Value  string `json:"value,omitempty"`
	Hidden bool   `doc:"The value was not recorded, because it is or may be a secret." json:"hidden,omitempty"`
}

// PacketUsage is what one accounting request added to its session.
type PacketUsage struct {
	Since   time.Time      `doc:"The start of the session that took it." json:"since,omitzero"`
	In      uint64         `doc:"Bytes from the subscriber." json:"in"`
	Out     uint64         `doc:"Bytes to the subscriber." json:"out"`
	Seconds int64          `json:"seconds"`
	Note    string         `doc:"Why it was not counted or not charged, in English." json:"note,omitempty"`
	Charges []PacketCharge `json:"charges,omitempty" needs:"money:read"`
}

// PacketCharge is an amount that a request took. It is negative if a falling price gave something back.
type PacketCharge struct {
	Unit   string `doc:"A currency, or the unit of an allowance." json:"unit"`
	Amount string `doc:"A decimal number." json:"amount"`
	Unpaid bool   `doc:"No balance could pay it: it is overrun." json:"unpaid,omitempty"`
}

// Page is the newest packets that match.
type Page struct {
	Packets []Packet `json:"packets"`        // newest first
	More    bool     `json:"more,omitempty"` // older ones match too
	// MissingNodes are members whose packets are not included: they are down, slow or of an older version.
	MissingNodes []string `json:"missing_nodes,omitempty"`
}

// Trim sorts the packets and keeps about limit of them. It does not part those of one instant, so that the time of the
// last one leads to the next page.
func (p *Page) Trim(limit int) {
	slices.SortStableFunc(p.Packets, func(a, b Packet) int { return b.At.Compare(a.At) })
	for limit > 0 && limit < len(p.Packets) && p.Packets[limit].At.Equal(p.Packets[limit-1].At) {
		limit++
	}
	if limit < len(p.Packets) {
		p.Packets, p.More = p.Packets[:limit], true
	}
}
