package aaa

import (
	"encoding/binary"

	"meridian/edge/command"
	"meridian/radius"
)

// CoovaChilli says in each accounting request from which side it counts.
const (
	vendorChilli    = 14559
	chilliViewPoint = 10 // CoovaChilli-Acct-View-Point
	clientViewPoint = 2
)

// quirksOf returns the quirks of an accounting request's NAS. What the request itself says wins over the profile.
func (h *Handler) quirksOf(req *radius.Request) command.Quirks {
	p := h.replies.snap.Load().profile(req.Client)
	q := command.Quirks{Reversed: p.Spec().ReversedCounters, StopResets: p.Spec().StopResets, NamesSpeeds: p.NamesOldSpeeds()}
	if v, ok := req.Attributes.VSA(vendorChilli, chilliViewPoint); ok && len(v) == 4 {
		q.Reversed = binary.BigEndian.Uint32(v) == clientViewPoint
	}
	return q
}
