package aaa

import (
	"errors"
	"log/slog"
	"time"

	"meridian/edge/command"
	"meridian/edge/fsm"
	"meridian/internal/pure/region/loginrule"
	"meridian/internal/pure/tariff"
	"meridian/radius"
	"meridian/radius/attr"
)

// access answers an Access-Request in steps: the form of the request, identify, verify and admit.
func (h *Handler) access(req *radius.Request, w *radius.Responder) {
	kind := req.Attributes.Credential()
	if h.forwardLogin(req, w, kind) {
		return
	}
	if kind == attr.CredentialEAP {
		h.accessEAP(req, w)
		return
	}
	name := req.Attributes.Bytes(attr.UserName)
	if why := checkForm(kind, name); why != verified && !h.mayOmit(req, why) && (why != RejectNoCredential || !h.cards.claims(req)) {
		h.reject(req, w, why)
		return
	}
	if h.cfg.Full != nil && h.cfg.Full() {
		h.dropAuth(w, DropMemory)
		return
	}
	v, why := h.identify(req, name)
	if why != verified {
		h.unidentified(req, w, why)
		return
	}
	why, err := h.verify(req, kind, &v)
	switch {
	case errors.Is(err, errSlowHash):
		h.verifySlowly(req, w, v)
	case err != nil:
		h.notOpened(w, err)
	case why == RejectMalformed:
		h.reject(req, w, why)
	case why != verified:
		h.refuseStranger(req, w, why)
	default:
		h.admit(req, w, &v)
	}
}

// checkForm returns verified if a request has a user name and a credential that verify can check.
func checkForm(kind attr.CredentialKind, name []byte) Reject {
	switch {
	case kind == attr.CredentialNone:
		return RejectNoCredential
	case kind != attr.CredentialPAP && kind != attr.CredentialCHAP && kind != attr.CredentialMSCHAP2:
		return RejectMethod
	case len(name) == 0:
		return RejectNoUserName
	}
	return verified
}

// candidate is a login whose subscription is known.
type candidate struct {
	user      string // the subscription's login, which may differ from the name in the request
	called    string // number that is to be called, "" = none
	found     fsm.Login
	trusted   bool              // the NAS vouches for the subscriber, so no password is needed
	learn     loginrule.Learned // the binding that a granted login teaches
	tunnelled bool              // the login was inside EAP
	outer     string            // the User-Name of that login, which the client chooses
	proof     *proof            // of MS-CHAPv2
	extra     attr.List         // added to the Access-Accept, such as EAP-Success and its keys
	walled    *replySnapshot    // of a login to the walled garden: the settings that let it in
	blocked   Reject            // and the refusal that the garden replaces
}

// disguised reports whether the NAS knows the candidate by another name than its login.
func (v *candidate) disguised() bool { return v.tunnelled && v.outer != v.user }

// needsCurrent reports whether a stale replica must leave the candidate to another node.
func (v *candidate) needsCurrent() bool {
	return v.found.MustReserve || v.found.Offering.WhenStale == tariff.StaleRefuse
}

// verified is no reason to reject.
const verified Reject = 255

// identify finds the subscription that a user name stands for at the request's NAS. For EAP the name is the inner one.
// It returns verified, or the reason why there is no candidate. It changes nothing.
func (h *Handler) identify(req *radius.Request, name []byte) (candidate, Reject) {
	v := candidate{user: text(name), called: number(req.Attributes.Bytes(attr.CalledStationID))}
	if rules := h.rules.of(req.Client.ID); rules != nil {
		return h.identifyByRules(req, rules, v)
	}
	h.log.View(func(s *fsm.State) { v.found = s.FindLogin(v.user, req.Client.ID, v.called) })
	if v.found.Subscription == "" {
		return v, rejectOf(v.found.Reason)
	}
	return v, verified
}

// unidentified answers a request for which identify found no subscription.
func (h *Handler) unidentified(req *radius.Request, w *radius.Responder, why Reject) {
	if why == RejectUnknown {
		card, verdict := h.cards.guess(req)
		if why = verdict; card != nil {
			h.accessCard(req, w, card)
			return
		}
	}
	h.refuseStranger(req, w, why)
}

// admit answers a candidate who has proven who it is: from the replica or, where the answer must be exact, from the log.
func (h *Handler) admit(req *radius.Request, w *radius.Responder, v *candidate) {
	stale := h.stale(req.Received)
	if v.disguised() { // accounting may have no Class; then only the log knows whose it is
		v.found.MustReserve, v.found.SlotOnly = true, v.found.SlotOnly || !v.found.MustReserve
	}
	h.waiveSlot(v)
	switch {
	case h.refusesStaff(req, v):
		h.refuse(req, w, rejectStaff, stale)
	case v.found.Reason == command.ReasonMoving && h.leavesToOtherRegion(req, w, RejectMoving):
	case v.found.Reason != command.ReasonNone:
		h.deny(req, w, v, rejectOf(v.found.Reason), stale)
	case stale && v.needsCurrent():
		h.dropAuth(w, DropStale)
	case v.found.MustReserve:
		h.propose(req, w, *v, h.reserveCommand(req, v))
	default:
		if stale {
			h.counters.acceptsStale.Add(1)
		}
		h.accept(req, w, v, command.Result{})
	}
}

// waiveSlot lets a flat-rate login in without the log while there is no disk space to record its slot.
// The replica cannot count sessions then, because it misses their Stops. Sessions beyond the limit are
// disconnected when accounting resumes.
func (h *Handler) waiveSlot(v *candidate) {
	if v.found.SlotOnly && h.cfg.ShortOfDisk != nil && h.cfg.ShortOfDisk() {
		v.found.MustReserve = false
	}
}

// deny answers a candidate who has proven who it is but may not go online, by the replica or by the log.
func (h *Handler) deny(req *radius.Request, w *radius.Responder, v *candidate, why Reject, stale bool) {
	if why = why.inView(&v.found); v.walled != nil {
		why = v.blocked
	} else if s := h.gardenFor(req, why); s != nil && !stale {
		go h.enterGarden(req, w, *v, why, s) // the log's callback must not read the replica
		return
	}
	h.refuse(req, w, why, stale)
}

// verify compares the credential with the subscription's, in constant time: verified
// or why it is rejected. A subscription without a password matches nothing. An
// error says that the credential cannot be opened on this node.
func (h *Handler) verify(req *radius.Request, kind attr.CredentialKind, v *candidate) (Reject, error) {
	if kind == attr.CredentialMSCHAP2 {
		return h.verifyMSCHAP2(req, v)
	}
	if v.trusted {
		return verified, nil
	}
	if kind == attr.CredentialNone {
		return RejectNoCredential, nil
	}
	return h.verifyPassword(req, kind, v)
}

// notOpened gives no answer: another node may be able to open the credential.
func (h *Handler) notOpened(w *radius.Responder, err error) {
	if h.sealed.allow() {
		h.logger.Error("login not answered", slog.String("error", err.Error()), slog.Uint64("faults", h.counters.passwordFaults.Load()))
	}
	h.dropAuth(w, DropSealed)
}

// reserveCommand asks for a session slot and, for a metered subscription, a hold.
// The key makes a repeated request get the first answer.
func (h *Handler) reserveCommand(req *radius.Request, v *candidate) *command.Reserve {
	l := req.Attributes
	session, station, port := text(l.Bytes(attr.AcctSessionID)), text(l.Bytes(attr.CallingStationID)), portOf(l)
	c := &command.Reserve{
		Meta: h.meta(req.Received),
		NAS:  req.Client.ID, Key: fsm.ReserveKey(req.Client.ID, session, station, port, v.user),
		SessionID: session, Login: v.user, CallingStation: station, NASPort: port, Called: v.called,
		Details: h.details(req),
	}
	c.Details.Learn = v.learn
	if v.disguised() && c.Details.Present && h.level() >= command.LevelAuthenticated {
		c.Details.Outer = v.outer
	}
	return c
}

// propose answers a candidate when the log has decided.
func (h *Handler) propose(req *radius.Request, w *radius.Responder, v candidate, c *command.Reserve) {
	h.counters.reserves.Add(1)
	h.counters.reservesWaiting.Add(1)
	h.log.Propose(c, func(res command.Result, err error) {
		h.counters.reservesWaiting.Add(-1)
		if err != nil {
			h.dropAuth(w, DropLog)
			return
		}
		switch res.Code {
		case command.OK, command.Repeated:
			h.accept(req, w, &v, res)
		case command.Refused:
			if why := rejectOf(res.Reason); why == RejectUnknown || why == RejectMoving {
				go h.refuseMoved(req, w, why) // the log's callback must not read the replica
				return
			}
			h.deny(req, w, &v, rejectOf(res.Reason), false)
		case command.Overloaded:
			h.dropAuth(w, DropOverload)
		default:
			h.dropAuth(w, DropNotConfigured)
		}
	})
}

// refuse rejects; a stale node gives no answer, since another may
// know of a payment or a new password.
func (h *Handler) refuse(req *radius.Request, w *radius.Responder, why Reject, stale bool) {
	if stale {
		h.dropAuth(w, DropStale)
		return
	}
	h.reject(req, w, why)
}

func (h *Handler) dropAuth(w *radius.Responder, why Drop) {
	h.counters.authDropped[why].Add(1)
	w.Drop(why.radius())
}

// meta says who proposes, and when by the machine's clock.
func (h *Handler) meta(at time.Time) command.Meta {
	if h.cfg.Sandbox {
		at, _ = h.regionTime(at)
	}
	return command.Meta{At: at.UnixMicro(), Node: h.cfg.Node}
}

// interimOf is the service's interim interval with a share of up to a fifth on
// top, by login: after a power cut the interims of a region do not come all at
// once. An exact one is left as it is.
func interimOf(seconds int, exact bool, login string) int64 {
	interim := int64(seconds)
	if exact {
		return interim
	}
	return interim + int64(fnv32(login))%(interim/5+1)
}
