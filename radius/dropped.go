package radius

import (
	"net/netip"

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
}

// report passes a dropped datagram to Config.OnDrop.
func (s *Server) report(p *port, reason DropReason, source netip.AddrPort, client *Client, datagram []byte) {
	if s.cfg.OnDrop == nil {
		return
	}
	d := Dropped{Reason: reason, Source: source, Accounting: p.acct, Client: client}
	if packet, err := Parse(datagram); err == nil {
		d.Attributes = packet.Attributes()
	}
	s.cfg.OnDrop(d)
}
