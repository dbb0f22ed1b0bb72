package aaa

import (
	"meridian/internal/pool"
	"meridian/radius/attr"
)

// withPoolAddresses puts the addresses that the log has given into the candidate's Access-Accept.
func (v *candidate) withPoolAddresses(given pool.Addresses) {
	if p := given[pool.IPv4]; p.IsValid() {
		v.found.Address = p.Addr().String()
	}
	if !given[pool.IPv6].IsValid() && !given[pool.Delegated].IsValid() {
		return
	}
	var b attr.Builder
	b.Raw(v.extra)
	if p := given[pool.IPv6]; p.IsValid() {
		b.Prefix(attr.FramedIPv6Prefix, p)
	}
	if p := given[pool.Delegated]; p.IsValid() {
		b.Prefix(attr.DelegatedIPv6Prefix, p)
	}
	if list, err := b.List(); err == nil { // it fails only beyond a packet's size, and then so does the reply
		v.extra = list
	}
}
