package aaa

import (
	"meridian/edge/fsm"
	"meridian/radius"
)

// leavesToOtherRegion gives no answer to a login that the other region of a moving NAS may serve, now or in a moment.
// A NAS asks its next server after a silence, but not after a refusal. A wrong password gets the same silence, or a
// refusal would show that its login exists.
func (h *Handler) leavesToOtherRegion(req *radius.Request, w *radius.Responder, why Reject) (shared bool) {
	if shared = h.otherRegionMayServe(req, why); shared {
		h.dropForOtherRegion(w)
	}
	return shared
}

func (h *Handler) otherRegionMayServe(req *radius.Request, why Reject) (shared bool) {
	if why == RejectUnknown || why == RejectMoving || why == RejectPassword || why == RejectNoHash {
		h.log.View(func(s *fsm.State) { shared = s.LeavesUnknownAt(req.Client.ID) })
	}
	return shared
}

func (h *Handler) dropForOtherRegion(w *radius.Responder) {
	h.counters.authLeft.Add(1)
	w.Drop(radius.DropElsewhere)
}

// refuseStranger answers a login that has not proven who it is. Only the login log says that it is moving.
func (h *Handler) refuseStranger(req *radius.Request, w *radius.Responder, why Reject) {
	switch stale := h.stale(req.Received); {
	case h.leavesToOtherRegion(req, w, why):
	case why == RejectMoving && !stale:
		h.rejectAs(req, w, why, RejectUnknown)
	default:
		h.refuse(req, w, why, stale)
	}
}

// refuseMoved answers a proven login whose account the log has found gone or on its way.
func (h *Handler) refuseMoved(req *radius.Request, w *radius.Responder, why Reject) {
	if !h.leavesToOtherRegion(req, w, why) {
		h.reject(req, w, why)
	}
}
