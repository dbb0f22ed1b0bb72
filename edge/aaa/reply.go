package aaa

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"log/slog"
	"net/netip"

	"meridian/edge/command"
	"meridian/edge/fsm"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/region/pool"
	"meridian/radius"
	"meridian/radius/attr"
	"meridian/radius/nasprofile"
	"meridian/radius/vendor"
)

// accept sends an Access-Accept.
func (h *Handler) accept(req *radius.Request, w *radius.Responder, v *candidate, granted command.Result) {
	b := h.builder()
	defer h.builders.Put(b)
	list, err := h.acceptAttributes(b, req, v, granted)
	if err != nil {
		h.cannotReply(w, err)
		return
	}
	h.counters.accepts.Add(1)
	req.Note().Subscription = v.found.Subscription
	if v.walled != nil {
		h.logins.answered(req, &causeGarden)
	} else {
		h.logins.accepted(req)
	}
	h.answer(w, radius.CodeAccessAccept, list)
}

// acceptAttributes builds an Access-Accept with the offering's profile and, when the log granted a limit, that limit.
// It changes nothing.
func (h *Handler) acceptAttributes(b *attr.Builder, req *radius.Request, v *candidate, granted command.Result) (attr.List, error) {
	found, o := &v.found, v.found.Offering
	values, s := acceptValues(req, v, granted), cmp.Or(v.walled, h.replies.snap.Load())
	extras := s.extras(req.Client.ID, o.ID, found.Subscription)
	if v.walled != nil { // the attributes of the offering and the subscription could switch the service on
		extras[1], extras[2] = s.gardenLines, nil
	}
	if len(extras[2]) > 0 {
		values.YieldTo(extras[2])
	}
	profile, timeout := s.profile(req.Client), h.dailyTimeout(s, req.Client, v.user)
	if timeout > 0 {
		values.TimeSeconds = min(values.TimeSeconds, timeout)
	}
	if err := profile.Accept(b, &values, extras[:]...); err != nil {
		return nil, fmt.Errorf("accept %s: %w", found.Subscription, err)
	}
	if timeout > 0 {
		appendLimits(b, profile, &values, timeout)
	}
	var space [attr.MaxValue]byte
	if class := classOf(space[:0], found); class != nil {
		if v.walled != nil {
			class = append(class, classGarden...)
		}
		if v.tunnelled {
			class = append(class, classEAP...)
		}
		b.Bytes(attr.Class, class)
	}
	if req.Attributes.Has(attr.ChargeableUser) { // only a NAS that asks gets one (RFC 4372 section 2.1)
		sum := sha256.Sum256([]byte("cui/" + found.Subscription))
		b.String(attr.ChargeableUser, hex.EncodeToString(sum[:16]))
	}
	if v.proof != nil {
		v.proof.append(b, req)
	}
	for t, value := range v.extra.All() {
		b.Bytes(t, value)
	}
	list, err := b.List()
	if err != nil {
		return nil, fmt.Errorf("accept %s by offering %s: %w", found.Subscription, feed.OfferingKey(o.ID, o.Version), err)
	}
	return list, nil
}

// acceptValues returns what a candidate is given. granted is the log's result, or zero if the log was not asked.
func acceptValues(req *radius.Request, v *candidate, granted command.Result) nasprofile.Values {
	found, limit := &v.found, limitProfile(granted.LimitUnits, granted.Seconds)
	protocol, _ := req.Attributes.Uint32(attr.FramedProtocol)
	x := nasprofile.Values{
		UpBps: found.Profile.UpBps, DownBps: found.Profile.DownBps, Pool: found.Profile.Pool, Garden: found.Profile.Garden,
		VolumeBytes: limit.VolumeLimitBytes, TimeSeconds: limit.SessionTimeoutS, InterimSeconds: interimOf(found.Interim, found.InterimExact, v.user),
		Login: v.user, Subscription: found.Subscription, PPP: protocol == attr.ProtocolPPP,
	}
	if found.Address != "" {
		x.FramedIP, _ = netip.ParseAddr(found.Address) // the centre has validated it
	}
	if granted.Addresses != "" {
		given := pool.ParseAddresses(granted.Addresses)
		x.FramedIP, x.IPv6Prefix, x.DelegatedPrefix = cmp.Or(given[pool.IPv4].Addr(), x.FramedIP), given[pool.IPv6], given[pool.Delegated]
	}
	if x.FramedIP.IsValid() {
		x.Pool = ""
	}
	if v.walled != nil {
		g := v.walled.garden
		x.Walled, x.Garden, x.UpBps, x.DownBps = true, g.Filter, g.SpeedKbps*1000, g.SpeedKbps*1000
		x.VolumeBytes, x.TimeSeconds, x.NoIPv6 = 0, g.Minutes*60, !g.IPv6
	}
	return x
}

// limitProfile says how much a session may use in all since it began, in octets or
// seconds; 0 is no limit.
func limitProfile(units int64, seconds bool) vendor.Profile {
	if seconds {
		return vendor.Profile{SessionTimeoutS: max(units, 0)}
	}
	return vendor.Profile{VolumeLimitBytes: max(units, 0)}
}

// classOf names the subscription and the offering version for people who read the
// NAS's accounting. It comes back in accounting as a hint only, except after
// EAP. One that no attribute can hold is left out. It is appended to dst.
func classOf(dst []byte, found *fsm.Login) []byte {
	dst = append(dst, found.Subscription...)
	dst = append(dst, '/')
	dst = feed.AppendOfferingKey(dst, found.Offering.ID, found.Offering.Version)
	if len(dst) > attr.MaxValue {
		return nil
	}
	return dst
}

// reject sends an Access-Reject with the reason's words and, after MS-CHAPv2, its
// number.
func (h *Handler) reject(req *radius.Request, w *radius.Responder, why Reject) {
	h.rejectAs(req, w, why, why)
}

// rejectAs logs and counts one reason, and gives the subscriber another.
func (h *Handler) rejectAs(req *radius.Request, w *radius.Responder, why, told Reject) {
	b := h.builder()
	defer h.builders.Put(b)
	switch req.Attributes.Credential() {
	case attr.CredentialEAP:
		appendEAPFailure(b, req)
	case attr.CredentialMSCHAP2:
		appendMSCHAPError(b, req, told)
		vendor.Message(b, told.Message())
	default:
		vendor.Message(b, told.Message())
	}
	h.countersOf(req.Client).rejected.Add(1)
	h.logins.rejected(req, why)
	h.sendReject(w, why, b)
}

// EAP's Failure (RFC 3748 section 4.2): code, identifier, length 4.
const eapFailure = 4

// appendEAPFailure writes what a rejected EAP conversation must end with: an EAP-Failure,
// and no Reply-Message beside it (RFC 3579 sections 2.6.3, 2.6.5).
func appendEAPFailure(b *attr.Builder, req *radius.Request) {
	var identifier byte
	if v := req.Attributes.Bytes(attr.EAPMessage); len(v) > 1 {
		identifier = v[1]
	}
	b.Bytes(attr.EAPMessage, []byte{eapFailure, identifier, 0, 4})
}

func (h *Handler) sendReject(w *radius.Responder, why Reject, b *attr.Builder) {
	list, err := b.List()
	if err != nil {
		h.cannotReply(w, fmt.Errorf("reject (%v): %w", why, err))
		return
	}
	h.counters.rejects[why].Add(1)
	h.answer(w, radius.CodeAccessReject, list)
}

// answer replies. A reply that cannot be sent any more (replaced by a
// new request, closing) is the NAS's to ask for again.
func (h *Handler) answer(w *radius.Responder, code radius.Code, list attr.List) {
	if err := w.Reply(code, list); err != nil {
		h.counters.replyFailed.Add(1)
	}
}

// cannotReply drops a request whose reply has a fault of the catalog's making.
func (h *Handler) cannotReply(w *radius.Responder, err error) {
	if h.broken.allow() {
		h.logger.Error("RADIUS reply cannot be built", slog.String("error", err.Error()))
	}
	h.dropAuth(w, DropReply)
}

func (h *Handler) builder() *attr.Builder {
	b := h.builders.Get().(*attr.Builder)
	b.Reset()
	return b
}
