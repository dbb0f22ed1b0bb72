package aaa

import (
	"bytes"
	"errors"
	"slices"
	"strconv"

	"meridian/edge/fsm"
	"meridian/internal/pure/mschap"
	"meridian/internal/pure/region/loginrule"
	"meridian/radius"
	"meridian/radius/attr"
	"meridian/radius/eap"
	"meridian/radius/hidden"
)

// classEAP ends the Class of a login by EAP. The User-Name of its accounting may be the outer identity, which the
// device chooses freely, so this Class decides who pays.
const classEAP = ";eap"

var (
	errStale     = errors.New("the replica may be out of date")
	errElsewhere = errors.New("the other region of a moving NAS may have the login")
)

// accessEAP takes an EAP conversation one request further.
func (h *Handler) accessEAP(req *radius.Request, w *radius.Responder) {
	switch offer := h.realms.snap.Load().offerFor(req); {
	case len(offer.methods) == 0:
		h.reject(req, w, RejectMethod)
	case offer.policy == nil:
		h.dropAuth(w, DropSealed)
	case h.cfg.Full != nil && h.cfg.Full():
		h.dropAuth(w, DropMemory)
	case h.realms.redirected.has(req):
		h.dropForOtherRegion(w)
	default:
		go h.stepEAP(req, w, offer.policy) // a TLS handshake would hold up a worker
	}
}

func (h *Handler) stepEAP(req *radius.Request, w *radius.Responder, policy *eap.Policy) {
	mtu, _ := req.Attributes.Uint32(attr.FramedMTU)
	reply := h.realms.eap.Step(eap.Request{
		NAS: req.Client.ID, State: req.Attributes.Bytes(attr.State), Message: eap.Message(req.Attributes), MTU: int(mtu),
		At: req.Received, Policy: policy, Check: func(c eap.Credential) (eap.Verdict, error) { return h.checkInner(req, c) },
		Abandoned: h.noteAbandoned(req),
	})
	switch {
	case reply.Outcome == eap.Challenge:
		var b attr.Builder
		eap.AppendMessage(&b, reply.Message)
		b.Bytes(attr.State, reply.State)
		list, err := b.List()
		if err != nil {
			h.cannotReply(w, err)
			return
		}
		h.answer(w, radius.CodeAccessChallenge, list)
	case reply.Outcome == eap.Accept:
		h.admitInner(renamed(req, reply.User), w, &reply, text(req.Attributes.Bytes(attr.UserName)))
	case reply.Outcome == eap.Reject:
		h.rejectInner(renamed(req, reply.User), w, &reply)
	case errors.Is(reply.Err, errStale):
		h.dropAuth(w, DropStale)
	case errors.Is(reply.Err, errElsewhere):
		h.realms.redirected.add(req)
		h.dropForOtherRegion(w)
	case errors.Is(reply.Err, eap.ErrUndecided):
		h.notOpened(w, reply.Err)
	case errors.Is(reply.Err, eap.ErrBusy):
		h.dropAuth(w, DropOverload)
	default:
		w.Drop(radius.DropInProgress)
	}
}

// checkInner checks the credential of an EAP login. An accepting verdict names its subscription in a Class.
func (h *Handler) checkInner(req *radius.Request, c eap.Credential) (verdict eap.Verdict, err error) {
	v, why := h.identify(req, []byte(c.User))
	verdict.Why = refusedAs(RejectPassword)
	switch {
	case why != verified:
		verdict.Why = refusedAs(why)
	case c.Certified && c.Issued.Unix() < h.handedOver(v.found.Subscription):
		verdict.Why = errEarlierHolder
	case c.Certified:
		verdict.Accepted = true
	case c.MSCHAP2 == nil:
		verdict.Accepted, err = h.checkPassword(&v, c.Password)
	case len(v.found.NTHash) == 0:
		verdict.Why = refusedAs(RejectNoHash)
	default:
		var a *mschap.Authenticator
		a, err = h.credentials.hashes.open(v.found.Subscription, v.found.NTHash)
		challenge := mschap.NewChallenge(c.MSCHAP2.PeerChallenge, c.MSCHAP2.Challenge, []byte(c.User))
		if err == nil && a.Verify(challenge, c.MSCHAP2.Response) {
			success := a.Success(challenge, c.MSCHAP2.Response)
			verdict.Accepted, verdict.MSCHAP2 = true, success[:]
			verdict.SendKey, verdict.ReceiveKey = a.Keys(c.MSCHAP2.Response)
		}
	}
	switch refusal, _ := eapCause(verdict.Why); {
	case verdict.Accepted:
		var b attr.Builder
		b.Bytes(attr.Class, []byte(v.found.Subscription))
		verdict.Attributes, err = b.List()
	case err == nil && h.stale(req.Received): // another node may know a new password
		err = errStale
	case err == nil && h.otherRegionMayServe(req, refusal):
		err = errElsewhere
	}
	return verdict, err
}

// handedOver returns when a subscription got its login from another holder, in Unix seconds, or 0.
func (h *Handler) handedOver(subscription string) (at int64) {
	h.log.View(func(s *fsm.State) {
		value, _ := s.Setting(loginrule.KindHandover, subscription)
		at, _ = strconv.ParseInt(value, 10, 64) // 0 without the setting
	})
	return at
}

// admitInner ends a conversation whose credential was right. That may have been some requests ago, so the
// subscription is read again. outer is the User-Name that the NAS sent.
func (h *Handler) admitInner(req *radius.Request, w *radius.Responder, reply *eap.Reply, outer string) {
	v, why := h.identify(req, []byte(reply.User))
	if why == verified && v.found.Subscription != string(reply.Attributes.Bytes(attr.Class)) {
		why = RejectPassword
	}
	if why != verified {
		h.refuseStranger(req, w, why)
		return
	}
	var b attr.Builder
	eap.AppendMessage(&b, reply.Message)
	eap.AppendKeys(&b, reply, hidden.Key{Secret: req.Secret(), Authenticator: req.Authenticator})
	b.Bytes(attr.UserName, []byte(reply.User)) // for the NAS to use in accounting (RFC 2865 section 5.1)
	extra, err := b.List()
	if err != nil {
		h.cannotReply(w, err)
		return
	}
	v.extra, v.tunnelled, v.outer = extra, true, outer
	h.admit(req, w, &v)
}

// renamed returns a copy of a request with the inner identity, if there is one, as its User-Name.
func renamed(req *radius.Request, inner string) *radius.Request {
	if inner == "" {
		return req
	}
	var b attr.Builder
	b.Bytes(attr.UserName, []byte(inner))
	name, err := b.List()
	if err != nil {
		return req
	}
	c := *req
	c.Attributes = slices.Concat(name, without(req.Attributes, func(t attr.Type, _ []byte) bool { return t == attr.UserName }))
	return &c
}

// without copies a list, except the attributes that match.
func without(l attr.List, match func(attr.Type, []byte) bool) (out attr.List) {
	for t, v := range l.All() {
		if !match(t, v) {
			out = append(append(out, byte(t), byte(2+len(v))), v...)
		}
	}
	return out
}

// tunnelledLogin returns the login that an accounting request is charged to, if its Class is of a login by EAP.
func (h *Handler) tunnelledLogin(l attr.List) (login string, ok bool) {
	for class := range l.Values(attr.Class) {
		slash := bytes.LastIndexByte(class, '/')
		if slash <= 0 || !bytes.HasSuffix(class, []byte(classEAP)) {
			continue
		}
		login = text(class) // nobody's, if the region no longer has the subscription
		h.log.View(func(s *fsm.State) {
			if sub, found := s.Subscription(string(class[:slash])); found {
				login = sub.Login
			}
		})
		return login, true
	}
	return "", false
}
