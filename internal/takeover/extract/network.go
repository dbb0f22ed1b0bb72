package extract

import (
	"net/netip"
	"strings"

	"meridian/internal/takeover/oldreply"
	"meridian/internal/takeover/pack"
)

func isAddressOrNetwork(text string) bool {
	_, notAddress := netip.ParseAddr(text)
	_, notNetwork := netip.ParsePrefix(text)
	return notAddress == nil || notNetwork == nil
}

// wholeKbps rounds down, but not to 0, which would mean no limit.
func wholeKbps(bps int64) int64 { return max(bps/1000, min(bps, 1)) }

// rateLimit reads the speed in a MikroTik rate limit, in kbit/s.
func rateLimit(text string) (down, up int64, ok bool) {
	rate, _, _ := strings.Cut(strings.TrimSpace(text), " ")
	down, up, ok = oldreply.Rates(rate)
	return wholeKbps(down), wholeKbps(up), ok
}

// replyOf writes a login's attributes for the package, which has the fixed address in a column of its own.
func replyOf(pairs []*pair) string {
	var reply []oldreply.Pair
	for _, p := range pairs {
		if p.key != "fall-through" && p.key != "framed-ip-address" {
			reply = append(reply, oldreply.Pair{Name: p.name, Value: p.value})
		}
	}
	return oldreply.Format(reply)
}

// vote counts the vendors of the attributes that a login gets at the NAS with an address, which may be unknown.
func (x *extraction) vote(nas, reply string) {
	vendors := map[string]bool{}
	for _, p := range oldreply.Parse(reply) {
		vendors[p.Vendor()] = true
	}
	delete(vendors, "")
	for vendor := range vendors {
		for _, at := range []string{nas, anyNAS} {
			if x.votes[at] == nil {
				x.votes[at] = map[string]int{}
			}
			x.votes[at][vendor]++
		}
	}
}

const anyNAS = "*"

// writeNAS gives a NAS of an unknown type the vendor whose attributes most of its users get, or else most of all users.
func (x *extraction) writeNAS(n pack.NAS) {
	votes := x.votes[n.Address]
	if votes == nil {
		votes = x.votes[anyNAS]
	}
	if n.Vendor == "generic" && votes == nil {
		n.Vendor = "" // the dry run warns of it
	} else if n.Vendor == "generic" {
		for _, vendor := range sortedKeys(votes) {
			if votes[vendor] >= votes[n.Vendor] && vendor != "generic" {
				n.Vendor = vendor
			}
		}
		x.changed(n.Origin, "", "the type of the NAS is unknown, and was taken as %s from its users' attributes", n.Vendor)
	}
	write(x, n)
}
