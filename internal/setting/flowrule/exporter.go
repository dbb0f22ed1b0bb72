// Package flowrule has the settings of flow accounting, which the centre writes and the nodes read: which NAS export
// flows, and the tables from prefix to traffic class.
package flowrule

import (
	"cmp"
	"errors"
	"net/netip"
	"time"

	"meridian/internal/pure/feed"
)

// KindExporter is an Exporter, of one region, by the NAS's id. The state machine knows it as fsm.KindFlows.
const KindExporter feed.SettingKind = "nas-flows"

// DefaultPort is the UDP port on which a node takes flows.
const DefaultPort = 2055

// Values of Exporter.Direction.
const (
	Auto    = "auto"
	Ingress = "ingress"
	Egress  = "egress"
)

// Exporter says how the flows of a NAS are counted.
type Exporter struct {
	Charge    bool     `doc:"Flows, and not RADIUS, are the source of the NAS's charged bytes. If false, they are only counted." json:"charge" required:"false"`
	Sampled   bool     `doc:"The exporter samples packets. Such flows are never charged." json:"sampled,omitempty"`
	Direction string   `doc:"Which records count. auto counts a packet once if it is metered on ingress and on egress." enum:"auto,ingress,egress" json:"direction,omitempty"`
	Source    string   `doc:"The address or prefix from which the flows come. The default is that of the NAS." json:"source,omitempty" maxLength:"64"`
	Networks  []string `doc:"Only subscribers' addresses in these prefixes count at this exporter. The default is all." json:"networks,omitempty" maxItems:"1000"`
	SavedAt   int64    `doc:"Unix seconds. The centre sets it." json:"saved_at,omitempty" readOnly:"true"`

	Reverse bool `doc:"Element 23 counts the opposite direction, as in nProbe." json:"reverse,omitempty"`
	// The state machine reads this field too.
	SharesLoad bool `doc:"Exporters with this setting never see the same packet, so their bytes add up." json:"shares_load,omitempty"`
}

// ExporterState is what nodes have had from an exporter, each since its start.
type ExporterState struct {
	Charge    bool      `doc:"As the region has it." json:"charge"`
	LastHeard time.Time `json:"last_heard,omitzero"`
	Records   uint64    `json:"records"`
	Lost      uint64    `doc:"Records and datagrams that never arrived, had no template, or found no room." json:"lost"`
	Damaged   uint64    `doc:"Datagrams." json:"damaged"`
	Repeated  uint64    `doc:"Datagrams that this or another node had counted." json:"repeated"`
	Sampled   uint64    `doc:"Records that were left out because they are samples." json:"sampled"`
	Misdated  uint64    `doc:"Datagrams from an exporter whose clock is wrong." json:"misdated"`
	Waiting   int       `doc:"Sets of records that wait for their template." json:"waiting"`

	Unattributed uint64 `doc:"Bytes of flows whose addresses nobody had." json:"unattributed"`
	Discarded    uint64 `doc:"Bytes of packets that the router dropped or denied." json:"discarded,omitempty"`
	Duplicate    uint64 `doc:"Bytes that were reported twice, or in the excluded direction." json:"duplicate,omitempty"`
	Ignored      uint64 `doc:"Bytes in element 23 that differ from element 1. See reverse." json:"ignored,omitempty"`
	Redated      uint64 `doc:"Records that were over a week old, and were dated by arrival." json:"redated,omitempty"`
	Overlapping  uint64 `doc:"Bytes not charged because another exporter charged the address. Since the setting was saved." json:"overlapping,omitempty"`

	Unread         uint64 `doc:"Records without a byte counter that Meridian reads." json:"unread,omitempty"`
	UnreadTemplate uint16 `doc:"The template of the last of them." json:"unread_template,omitempty"`
	UnreadNAT      uint64 `doc:"NAT events that are not a readable port block." json:"unread_nat,omitempty"`
}

// Add adds what another node has had.
func (s *ExporterState) Add(o *ExporterState) {
	if o.LastHeard.After(s.LastHeard) {
		s.LastHeard = o.LastHeard
	}
	s.Charge = s.Charge || o.Charge
	s.Records += o.Records
	s.Lost += o.Lost
	s.Damaged += o.Damaged
	s.Repeated += o.Repeated
	s.Sampled += o.Sampled
	s.Misdated += o.Misdated
	s.Waiting += o.Waiting
	s.Unattributed += o.Unattributed
	s.Discarded += o.Discarded
	s.Duplicate += o.Duplicate
	s.Ignored += o.Ignored
	s.Redated += o.Redated
	s.Overlapping = max(s.Overlapping, o.Overlapping) // every node has the region's count
	s.Unread += o.Unread
	s.UnreadTemplate = cmp.Or(s.UnreadTemplate, o.UnreadTemplate)
	s.UnreadNAT += o.UnreadNAT
}

// ParsePrefix reads a prefix, or an address as a prefix of its own. The error continues a sentence that the text begins.
func ParsePrefix(text string) (netip.Prefix, error) {
	p, err := netip.ParsePrefix(text)
	if a, notOne := netip.ParseAddr(text); notOne == nil && a.Zone() == "" {
		p, err = netip.PrefixFrom(a, a.BitLen()), nil
	}
	switch {
	case err != nil || p.Addr().Is4In6():
		return netip.Prefix{}, errors.New("is not an IP address or prefix")
	case p != p.Masked():
		return netip.Prefix{}, errors.New("has host bits; its network is " + p.Masked().String())
	}
	return p, nil
}

// PrefixRemedy says how a prefix is written.
const PrefixRemedy = "write it as 198.51.100.0/24 or 2001:db8::/32"
