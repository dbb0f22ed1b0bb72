package aaa

import (
	"sort"
	"sync"

	"meridian/internal/takeover/shadow"
	"meridian/radius"
	"meridian/radius/attr"
	"meridian/radius/proxy"
)

// proxiedKept is how many answers of home servers a node keeps for the centre. At the limit the oldest is dropped.
const proxiedKept = 50_000

// proxiedLog is a ring of answers in the order of their At. The zero value is empty.
type proxiedLog struct {
	mu     sync.Mutex
	ring   []shadow.Answer
	oldest int
	last   int64
}

func (l *proxiedLog) add(a shadow.Answer) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.last = max(a.At, l.last+1)
	if a.At = l.last; len(l.ring) < proxiedKept {
		l.ring = append(l.ring, a)
		return
	}
	l.ring[l.oldest], l.oldest = a, (l.oldest+1)%proxiedKept
}

func (l *proxiedLog) after(at int64, limit int) (out []shadow.Answer) {
	l.mu.Lock()
	defer l.mu.Unlock()
	nth := func(i int) *shadow.Answer { return &l.ring[(l.oldest+i)%len(l.ring)] }
	for i := sort.Search(len(l.ring), func(i int) bool { return nth(i).At > at }); i < len(l.ring) && len(out) < limit; i++ {
		out = append(out, *nth(i))
	}
	return out
}

// noteProxied keeps a home server's final answer. EAP is left out, because its User-Name need not be the login.
func (h *Handler) noteProxied(request attr.List, reply proxy.Reply, seen shadow.Answer) {
	if reply.Code == radius.CodeAccessChallenge || request.Has(attr.EAPMessage) {
		return
	}
	if a, ok := shadow.Read(reply.Code == radius.CodeAccessAccept, reply.Attributes); ok {
		a.Node, a.At, a.InRealm, a.NAS, a.Route = h.cfg.Node, seen.At, seen.InRealm, seen.NAS, seen.Route
		if a.Accepted {
			a.Method, a.NotPPP = shadow.MethodOf(request), !request.Has(attr.FramedProtocol)
			a.Reply = shadow.Describe(h.replies.snap.Load().dictionary, reply.Attributes)
		}
		a.Login, a.Station = text(request.Bytes(attr.UserName)), text(request.Bytes(attr.CallingStationID))
		h.proxied.add(a)
	}
}

// Proxied returns up to limit answers of home servers after a time in Unix nanoseconds, oldest first.
func (h *Handler) Proxied(after int64, limit int) []shadow.Answer {
	return h.proxied.after(after, limit)
}
