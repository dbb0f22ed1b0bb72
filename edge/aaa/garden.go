package aaa

import (
	"bytes"
	"slices"

	"meridian/edge/command"
	"meridian/edge/fsm"
	"meridian/radius"
	"meridian/radius/attr"
	"meridian/radius/vendor"
)

// classGarden follows the offering in the Class of a login to the walled garden.
const classGarden = ";garden"

var causeGarden = cause{LoginAccepted, "garden", "The subscription is blocked, so it was accepted into the walled garden."}

// hasGarden reports whether a NAS confines PPP sessions, or other ones, to the region's garden.
func (s *replySnapshot) hasGarden(nas *nasEntry, ppp bool) bool {
	if s.garden == nil || nas == nil || nas.client == nil || !s.profile(nas.client).HasGarden(ppp) {
		return false
	}
	return len(s.garden.NAS) == 0 && nas.row.CoA != "" || slices.Contains(s.garden.NAS, nas.row.ID)
}

// gardenFor returns the settings by which a refused login goes to the garden, or nil if it does not.
func (h *Handler) gardenFor(req *radius.Request, why Reject) *replySnapshot {
	s := h.replies.snap.Load()
	if s.garden == nil || !slices.Contains(s.garden.Reasons, why.String()) {
		return nil
	}
	protocol, _ := req.Attributes.Uint32(attr.FramedProtocol)
	if !s.hasGarden(h.registry.nas(req.Client.ID), protocol == attr.ProtocolPPP) {
		return nil
	}
	// Access points and IKEv2 gateways, such as hostapd and strongSwan, take a Disconnect but ignore Filter-Id.
	if len(s.garden.NAS) == 0 && req.Client.Vendor == vendor.Generic && req.Attributes.Has(attr.EAPMessage) {
		return nil
	}
	return s
}

// gardenLogin turns a refused candidate into one for the garden, and returns its command. That is nil if the replica
// rules the garden out.
func (h *Handler) gardenLogin(req *radius.Request, v *candidate, s *replySnapshot) *command.Reserve {
	c := h.reserveCommand(req, v)
	c.Key = fsm.GardenKey(c.Key)
	var found fsm.Login
	var ok bool
	h.log.View(func(s *fsm.State) { found, ok = s.FindGardenLogin(c) })
	if !ok || found.Subscription != v.found.Subscription {
		return nil
	}
	v.found, v.walled = found, s
	return c
}

// enterGarden asks the log for a session in the garden. If there is none, the first refusal stands.
func (h *Handler) enterGarden(req *radius.Request, w *radius.Responder, v candidate, why Reject, s *replySnapshot) {
	if c := h.gardenLogin(req, &v, s); c != nil {
		v.blocked = why
		h.propose(req, w, v, c)
		return
	}
	h.reject(req, w, why)
}

// inGarden reports whether an accounting request has the Class of a login to the garden.
func inGarden(l attr.List) bool {
	for class := range l.Values(attr.Class) {
		if bytes.HasSuffix(bytes.TrimSuffix(class, []byte(classEAP)), []byte(classGarden)) {
			return true
		}
	}
	return false
}
