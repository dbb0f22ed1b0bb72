package edge

import "time"

// certificateEnds is when the certificate in use expires. It moves with each renewal.
func (n *Node) certificateEnds() time.Time {
	if ends, renewed := n.cfg.Identity.RenewedUntil(); renewed {
		return ends
	}
	return n.expires
}
