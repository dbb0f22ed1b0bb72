package aaa

import (
	"meridian/edge/fsm"
	"meridian/radius"
)

// leavesToOtherRegion gives no answer to a login that the other region of a moving NAS may serve, now or in a moment.
// A NAS asks its next server after a silence, but not after a refusal.
func (h *Handler) leavesToOtherRegion(req *radius.Request, w *radius.Responder, why Reject) (shared bool) {
	if why != RejectUnknown && why != RejectMoving {
		return false
	}
	h.log.View(func(s *fsm.State) { shared = s.LeavesUnknownAt(req.Client.ID) })
	if shared {
		h.counters.authLeft.Add(1)
		w.Drop(radius.DropElsewhere)
	}
	return shared
}
