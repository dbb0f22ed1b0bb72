package aaa

import (
	"encoding/binary"

	"meridian/edge/session"
	"meridian/radius/attr"
)

// Nokia SR OS counts forwarded octets for each queue and policer. The statistics mode of each decides which of these
// attributes it has, so no octet is in two of them.
const (
	nokiaInInProfile, nokiaInOutOfProfile   = 19, 20
	nokiaOutInProfile, nokiaOutOutOfProfile = 21, 22
	nokiaInHigh, nokiaInLow                 = 108, 109
	nokiaOutHigh, nokiaOutLow               = 110, 111
	nokiaInAll, nokiaOutAll                 = 116, 117

	nokiaCounterSize = 10 // queue or policer, its id, and 64 bits
)

// nokiaOctets sums the Alc-Acct counters of a request, and reports whether it has any.
func nokiaOctets(l attr.List) (in, out uint64, found bool) {
	for t, v := range l.VSAs(vendorNokia) {
		if len(v) != nokiaCounterSize {
			continue
		}
		sum := &in
		switch t {
		case nokiaInInProfile, nokiaInOutOfProfile, nokiaInHigh, nokiaInLow, nokiaInAll:
		case nokiaOutInProfile, nokiaOutOutOfProfile, nokiaOutHigh, nokiaOutLow, nokiaOutAll:
			sum = &out
		default:
			continue
		}
		const tooMuch = session.MaxOctets + 1 // the meter refuses it
		*sum, found = min(*sum+min(binary.BigEndian.Uint64(v[2:]), tooMuch), tooMuch), true
	}
	return in, out, found
}
