package journal

import "meridian/internal/pure/canon"

// KindOf returns the kind of an encoded entry without decoding the rest. It returns 0 if the entry is too short.
func KindOf(raw []byte) Kind {
	r := canon.NewReader(raw)
	r.Byte()    // format
	r.View()    // region
	r.Uvarint() // epoch
	r.Uvarint() // sequence number
	r.Varint()  // time
	return Kind(r.Byte())
}
