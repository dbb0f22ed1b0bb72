package radius

import (
	"net/netip"
	"time"

	"meridian/radius/attr"
)

// Dropped describes a packet that gets no reply. See Config.OnDrop.
type Dropped struct {
	Reason     DropReason
	Source     netip.AddrPort
	Accounting bool    // it came to the accounting port
	Client     *Client // nil when the source address is not registered

	// Attributes are empty for a malformed packet and valid during the call only. Nothing proves who wrote them.
	Attributes attr.List
	Code       Code // 0 for a malformed packet
	Identifier byte

	// Of a request that reached the handler.
	Received time.Time
	Note     Note
}

// DroppedPacket describes a packet that is well formed.
func DroppedPacket(p Packet, reason DropReason, source netip.AddrPort, client *Client) Dropped {
	return Dropped{
		Reason: reason, Source: source, Client: client, Accounting: p.Code() == CodeAccountingRequest,
		Attributes: p.Attributes(), Code: p.Code(), Identifier: p.Identifier(),
	}
}

// report passes a dropped datagram to Config.OnDrop.
func (s *Server) report(p *port, reason DropReason, source netip.AddrPort, client *Client, datagram []byte) {
	if s.cfg.OnDrop == nil {
		return
	}
	d := Dropped{Reason: reason, Source: source, Client: client}
	if packet, err := Parse(datagram); err == nil {
		d = DroppedPacket(packet, reason, source, client)
	}
	d.Accounting = p.acct
	s.cfg.OnDrop(d)
}
