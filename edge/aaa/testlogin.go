package aaa

import (
	"errors"
	"fmt"
	"net/netip"
	"time"

	"meridian/edge/command"
	"meridian/edge/fsm"
	"meridian/internal/setting/reply"
	"meridian/radius"
	"meridian/radius/attr"
	"meridian/radius/dictionary"
)

// TestLogin returns what a login would get now. It takes the steps of access, with a right password and with a preview
// in place of the log. It changes nothing, not even a counter. An error means that t describes no request.
func (h *Handler) TestLogin(t reply.TestLogin) (reply.LoginOutcome, error) {
	list, err := testAttributes(&t)
	if err != nil {
		return reply.LoginOutcome{}, err
	}
	out := outcome{reply.LoginOutcome{Node: h.cfg.Node}}
	nas := h.registry.nas(t.NAS)
	switch {
	case nas == nil:
		out.by(dropCauses[radius.DropUnknownClient])
		out.Message = "The region has no NAS with this id."
	case nas.client == nil:
		out.by(dropCauses[radius.DropUnknownClient])
		out.Message = "The NAS is registered wrongly: " + nas.fault
	default:
		out.Profile = h.replies.snap.Load().profile(nas.client).Name()
		req := &radius.Request{Code: radius.CodeAccessRequest, Attributes: list, Client: nas.client,
			Source: netip.AddrPortFrom(nas.prefix.Addr(), 0), Received: time.Now()} //meridian:wallclock
		if v, ok := h.testIdentity(req, &out); ok {
			h.testAdmission(req, &v, &out)
		}
	}
	return out.LoginOutcome, nil
}

func testAttributes(t *reply.TestLogin) (attr.List, error) {
	if t.NAS == "" {
		return nil, errors.New("nas is missing")
	}
	var b attr.Builder
	b.Uint32(attr.NASPortType, attr.PortEthernet)
	switch t.Type {
	case "", reply.TypePPP:
		b.Uint32(attr.FramedProtocol, attr.ProtocolPPP)
		fallthrough
	case reply.TypeHotspot:
		b.Bytes(attr.UserPassword, make([]byte, 16))
	case reply.TypeIPoE:
	default:
		return nil, errors.New("type is not ppp, hotspot or ipoe")
	}
	for _, a := range []struct {
		field, value string
		vendor       uint32
		number       attr.Type
	}{
		{"login", t.Login, 0, attr.UserName}, {"mac", t.MAC, 0, attr.CallingStationID}, {"port", t.Port, 0, attr.NASPortID},
		{"called", t.Called, 0, attr.CalledStationID}, {"imsi", t.IMSI, vendor3GPP, gppIMSI},
		{"circuit", t.Circuit, vendorDSLForum, dslCircuitID}, {"remote", t.Remote, vendorDSLForum, dslRemoteID},
	} {
		switch {
		case a.value == "":
		case a.vendor == 0:
			b.String(a.number, a.value)
		default:
			b.VSAString(a.vendor, uint8(a.number), a.value)
		}
		if _, err := b.List(); err != nil {
			return nil, fmt.Errorf("%s is too long for a RADIUS attribute", a.field)
		}
	}
	return b.List()
}

type outcome struct{ reply.LoginOutcome }

func (o *outcome) by(c cause) { o.Result, o.Reason, o.Message = c.result, c.reason, c.message }

// refuse follows Handler.refuse.
func (o *outcome) refuse(why Reject, stale bool) {
	if stale {
		o.by(dropCauses[DropStale.radius()])
		return
	}
	o.by(rejectCauses[why])
	o.Attributes = []dictionary.Pair{{Name: "Reply-Message", Value: why.Message()}}
}

// testIdentity follows access as far as admit.
func (h *Handler) testIdentity(req *radius.Request, out *outcome) (v candidate, ok bool) {
	kind, name, stale := req.Attributes.Credential(), req.Attributes.Bytes(attr.UserName), h.stale(req.Received)
	card := h.cards.find(req)
	if to := h.routeOf(h.realms.snap.Load(), req); to != nil && card == nil && (!stale || to.inRealm(req)) {
		out.Result, out.Route, out.Message = reply.Proxied, to.name, "A home server would decide. It was not asked."
		return v, false
	}
	if why := checkForm(kind, name); why != verified && !h.mayOmit(req, why) {
		out.refuse(why, false)
		return v, false
	}
	if h.cfg.Full != nil && h.cfg.Full() {
		out.by(causeOverload)
		return v, false
	}
	v, why := h.identify(req, name)
	if why == RejectUnknown && card != nil {
		h.testCard(req, card, out)
		return v, false
	}
	if why == verified {
		out.Login, out.Subscription = v.user, v.found.Subscription
		if kind != attr.CredentialNone || v.trusted {
			return v, true
		}
		why = RejectNoCredential
	}
	out.refuse(why, stale)
	return v, false
}

// testAdmission follows admit.
func (h *Handler) testAdmission(req *radius.Request, v *candidate, out *outcome) {
	h.waiveSlot(v)
	if h.refusesStaff(req, v) {
		out.refuse(rejectStaff, false)
		return
	}
	if h.stale(req.Received) && (v.found.Reason != command.ReasonNone || v.needsCurrent()) {
		out.by(dropCauses[DropStale.radius()])
		return
	}
	res := command.Result{Reason: v.found.Reason}
	preview := func(c *command.Reserve) { h.log.View(func(s *fsm.State) { res = s.PreviewReserve(c) }) }
	if res.Reason == command.ReasonNone && v.found.MustReserve {
		preview(h.reserveCommand(req, v))
	}
	out.Result, out.Message = reply.Accepted, "Every check has passed."
	if res.Reason != command.ReasonNone {
		why := rejectOf(res.Reason).inView(&v.found)
		out.refuse(why, false)
		if s := h.gardenFor(req, why); s != nil {
			if c := h.gardenLogin(req, v, s); c != nil {
				preview(c)
			}
		}
		if res.Reason != command.ReasonNone {
			return
		}
		out.Result, out.Attributes = reply.InGarden, nil
	}
	if res.Code != command.OK {
		out.by(dropCauses[DropNotConfigured.radius()])
		return
	}
	out.Offering = v.found.Offering.ID
	list, err := h.acceptAttributes(new(attr.Builder), req, v, res)
	if err != nil {
		out.by(dropCauses[radius.DropBadReply])
		out.Message = err.Error()
		return
	}
	out.Attributes = h.replies.snap.Load().dictionary.Describe(list)
}
