package aaa

import (
	"context"
	"crypto/rand"
	"errors"
	"net/netip"
	"strings"
	"syscall"

	"meridian/internal/setting/realm"
	"meridian/internal/takeover/shadow"
	"meridian/radius"
	"meridian/radius/attr"
	"meridian/radius/proxy"
)

// probeTimeoutMS is above the second by which FreeRADIUS delays a refusal, and below the centre's patience.
const probeTimeoutMS = 1800

// Probe sends a home server a login that nobody has, and says how it answers.
func (h *Handler) Probe(ctx context.Context, p shadow.Probe) shadow.ProbeResult {
	out := shadow.ProbeResult{Node: h.cfg.Node}
	source := netip.AddrFrom4([4]byte{127, 0, 0, 1})
	if h.cfg.Addr.IsValid() && !h.cfg.Addr.IsUnspecified() {
		source, out.Address = h.cfg.Addr, h.cfg.Addr.String()
	}
	switch err := h.sendProbe(ctx, p, source); { // a pool keeps its problems as text
	case err == nil:
		out.Outcome = shadow.Answered
	case strings.HasPrefix(err.Error(), "invalid reply"):
		out.Outcome = shadow.WrongSecret
	case strings.Contains(err.Error(), radius.ErrMAMissing.Error()):
		out.Outcome = shadow.Unsigned
	case strings.Contains(err.Error(), syscall.ECONNREFUSED.Error()):
		out.Outcome = shadow.PortClosed
	case strings.HasPrefix(err.Error(), "no reply"):
		out.Outcome = shadow.Silent
	default:
		out.Outcome, out.Detail = shadow.NotSent, err.Error()
	}
	return out
}

func (h *Handler) sendProbe(ctx context.Context, p shadow.Probe, source netip.Addr) error {
	if h.cfg.Sandbox {
		return errors.New("a sandbox asks no other server")
	}
	pool, err := h.realms.openPool(p.Route, &realm.Route{TimeoutMS: probeTimeoutMS, AllowUnsigned: p.AllowUnsigned,
		Servers: []realm.Server{{Auth: p.Server, Acct: p.Server, Secret: p.Secret}}})
	if err != nil {
		return err
	}
	req := proxy.Request{Code: radius.CodeAccessRequest, Secret: []byte(rand.Text()), Source: source}
	var b attr.Builder
	b.String(attr.UserName, "meridian-test-"+rand.Text()[:8])
	b.UserPassword([]byte(rand.Text()), req.Secret, req.Authenticator)
	if req.Attributes, err = b.List(); err != nil {
		return err
	}
	if _, err = pool.Forward(ctx, req); errors.Is(err, proxy.ErrNoReply) {
		return errors.New(pool.Stats()[0].Problem)
	}
	return err
}
