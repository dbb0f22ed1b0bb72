package aaa

import (
	"bytes"
	"cmp"
	"errors"
	"log/slog"
	"slices"
	"strings"

	"meridian/edge/fsm"
	"meridian/internal/takeover/shadow"
	"meridian/radius"
	"meridian/radius/attr"
	"meridian/radius/proxy"
)

// classProxied begins the Class of a proxied login, and the route's name follows. The session's accounting goes the
// same way, even if its login has been imported since.
const classProxied = "meridian-proxy:"

// routeOf returns the route of a request's User-Name, or nil. A login that is the region's is never proxied.
func (h *Handler) routeOf(s *realmSnapshot, req *radius.Request) *route {
	name := req.Attributes.Bytes(attr.UserName)
	to := cmp.Or(s.byNAS[req.Client.ID], s.unknown)
	if at := bytes.LastIndexByte(name, '@'); at >= 0 {
		if own := s.byRealm[strings.ToLower(string(name[at+1:]))]; own != nil {
			to = own
		}
	}
	if to == nil || len(name) == 0 || h.owns(req, name) {
		return nil
	}
	return to
}

// inRealm reports whether a request's User-Name ends in one of the route's realms.
func (to *route) inRealm(req *radius.Request) bool {
	name := strings.ToLower(req.Attributes.Text(attr.UserName))
	return slices.ContainsFunc(to.setting.Realms, func(suffix string) bool { return strings.HasSuffix(name, "@"+suffix) })
}

// forwardLogin proxies an Access-Request that has a route, and reports whether it had one.
func (h *Handler) forwardLogin(req *radius.Request, w *radius.Responder, kind attr.CredentialKind) bool {
	s := h.realms.snap.Load()
	if len(s.routes) == 0 {
		return false
	}
	switch to := h.routeOf(s, req); {
	case to == nil:
		return false
	case kind == attr.CredentialEAP && len(s.offerFor(req).methods) > 0 && !to.inRealm(req): // an outer identity is unknown by design
		return false
	case h.cards.claims(req):
		return false
	case h.stale(req.Received) && !to.inRealm(req): // the login may be new here
		h.dropAuth(w, DropStale)
	case h.cfg.Sandbox:
		h.reject(req, w, RejectSandbox)
	default:
		go h.relayLogin(s, to, req, w)
	}
	return true
}

func (h *Handler) relayLogin(s *realmSnapshot, to *route, req *radius.Request, w *radius.Responder) {
	asked := proxy.RequestOf(req)
	reply, ok := h.relay(s, to, asked)
	if !ok {
		w.Drop(radius.DropUnavailable)
		return
	}
	seen := shadow.Answer{At: req.Received.UnixNano(), InRealm: to.inRealm(req), NAS: req.Client.ID, Route: to.name}
	defer h.noteProxied(asked.Attributes, reply, seen) // after the NAS has its reply
	switch reply.Code {
	case radius.CodeAccessAccept:
		class := classProxied + to.name // first, because some NAS return only one Class
		reply.Attributes = slices.Concat(attr.List{byte(attr.Class), byte(2 + len(class))}, attr.List(class), reply.Attributes)
		h.counters.accepts.Add(1)
		h.logins.accepted(req)
	case radius.CodeAccessReject:
		h.counters.rejects[RejectByHome].Add(1)
		h.countersOf(req.Client).rejected.Add(1)
		h.logins.rejected(req, RejectByHome)
	}
	h.answer(w, reply.Code, reply.Attributes)
}

// forwardAccounting proxies the accounting of a proxied session, and reports whether the request was of one.
func (h *Handler) forwardAccounting(req *radius.Request, w *radius.Responder, a *attr.Accounting) bool {
	s := h.realms.snap.Load()
	if a.Status == attr.AcctOn || a.Status == attr.AcctOff { // it ends sessions here and at every home server
		for _, to := range s.routes {
			go h.relay(s, to, proxy.RequestOf(req))
		}
		return false
	}
	var mark []byte
	if a.Class != nil {
		mark = proxyMark(req.Attributes)
	}
	var to *route
	switch {
	case mark != nil:
		if to = s.routes[string(mark[len(classProxied):])]; to == nil { // the route is removed, and nobody here is to pay
			h.answer(w, radius.CodeAccountingResponse, nil)
			return true
		}
	case len(s.routes) == 0 || subscriptionOfClass(req.Attributes) != "":
		return false
	default:
		if to = h.routeOf(s, req); to == nil || !to.inRealm(req) && h.ofOuterIdentity(req, a) || h.cards.find(req) != nil {
			return false
		}
		if h.beganHere(req, a) {
			return false
		}
		if h.stale(req.Received) && !to.inRealm(req) {
			h.dropAcct(w, DropStale)
			return true
		}
	}
	if h.cfg.Sandbox {
		h.answer(w, radius.CodeAccountingResponse, nil)
		return true
	}
	out := proxy.RequestOf(req)
	out.Attributes = without(out.Attributes, func(t attr.Type, v []byte) bool { return t == attr.Class && bytes.Equal(v, mark) })
	go func() {
		if reply, ok := h.relay(s, to, out); ok {
			h.answer(w, reply.Code, reply.Attributes)
		} else {
			w.Drop(radius.DropUnavailable)
		}
	}()
	return true
}

// proxyMark returns the Class that relayLogin has added, or nil.
func proxyMark(l attr.List) []byte {
	for class := range l.Values(attr.Class) {
		if bytes.HasPrefix(class, []byte(classProxied)) {
			return class
		}
	}
	return nil
}

// relay waits for a home server's reply, and logs why there is none.
func (h *Handler) relay(s *realmSnapshot, to *route, req proxy.Request) (proxy.Reply, bool) {
	if to.pool == nil { // a sandbox, or refresh has logged why
		return proxy.Reply{}, false
	}
	reply, err := to.pool.Forward(s.life, req)
	if err == nil || s.life.Err() != nil || !h.realms.proxyFaults.allow() {
		return reply, err == nil
	}
	for _, port := range to.pool.Stats() {
		if port.Problem != "" {
			err = errors.Join(err, errors.New(port.Address.String()+": "+port.Problem))
		}
	}
	h.logger.Warn("request not proxied", slog.String("route", to.name), slog.String("error", err.Error()))
	return reply, false
}

// ofOuterIdentity reports whether an accounting request with an unknown name is of an EAP login that this region took.
func (h *Handler) ofOuterIdentity(req *radius.Request, a *attr.Accounting) (known bool) {
	h.log.View(func(s *fsm.State) {
		known = s.KnowsOuter(req.Client.ID, text(a.SessionID), text(a.CallingStation), text(a.UserName))
	})
	return known
}
