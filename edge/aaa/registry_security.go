package aaa

import (
	"context"
	"fmt"
	"net/netip"
	"sync"

	"meridian/edge/fsm"
	"meridian/internal/pure/region/loginrule"
	"meridian/radius"
	"meridian/radius/attr"
	"meridian/radius/coa"
)

// secure gives a new entry's client its Message-Authenticator policy and, during a rotation, its old secret.
func (r *registry) secure(e *nasEntry) error {
	if e.security == nil {
		return nil
	}
	switch e.security.MessageAuthenticator {
	case loginrule.Require:
		e.client.MA = radius.MARequire
	case loginrule.Optional:
		e.client.MA = radius.MAOptional
	}
	if !e.overlaps {
		return nil
	}
	old, err := r.opener.Open(e.security.OldSecret, loginrule.SecretAAD(e.row.ID))
	if err != nil {
		return fmt.Errorf("open old secret: %w", err)
	}
	e.client.OldSecret, e.client.Overlap = old, &rotation{switched: map[netip.Addr]bool{}}
	return nil
}

// rotation remembers the devices that this node has seen using the new secret.
type rotation struct {
	mu       sync.Mutex
	switched map[netip.Addr]bool // at most radius.MaxDevices; for further ones the old secret is tried first
}

// UsesOld implements radius.Overlap.
func (r *rotation) UsesOld(source netip.Addr) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return !r.switched[source.Unmap()]
}

// Proved implements radius.Overlap.
func (r *rotation) Proved(source netip.Addr, old bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if old {
		delete(r.switched, source.Unmap())
	} else if len(r.switched) < radius.MaxDevices {
		r.switched[source.Unmap()] = true
	}
}

// send sends an effect's request to the device that has the session. During a rotation silence may mean the wrong
// secret, so the other one is tried too.
func (e *Effects) send(ctx context.Context, nas *nasEntry, ef *fsm.Effect, attrs attr.List) (coa.Result, error) {
	to, device := coa.Target{Addr: nas.coa, Secret: nas.client.Secret, MA: e.cfg.MessageAuthenticator}, nas.prefix.Addr()
	if nas.client.Shared && nas.coa.Addr().IsUnspecified() {
		device, _ = netip.ParseAddr(ef.Sent.Source) // no prefix contains the zero address
		if !nas.prefix.Contains(device) {
			return coa.Result{}, fmt.Errorf("%w: the session's source %q is not in %s", coa.ErrTarget, ef.Sent.Source, nas.prefix)
		}
		to.Addr = netip.AddrPortFrom(device, nas.coa.Port())
	}
	request, other := e.sender.CoA, nas.client.OldSecret
	if ef.Kind == fsm.EffectDisconnect {
		request = e.sender.Disconnect
	}
	if len(other) > 0 && nas.client.Overlap.UsesOld(device) {
		to.Secret, other = other, to.Secret
	}
	result, err := request(ctx, to, attrs)
	if err != nil || len(other) == 0 || result.Outcome != coa.Timeout {
		return result, err
	}
	to.Secret = other
	return request(ctx, to, attrs)
}
