package aaa

import (
	"context"
	"errors"
	"net/netip"
	"testing"
	"time"

	"meridian/edge/fsm"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/region/loginrule"
	"meridian/radius"
	"meridian/radius/attr"
	"meridian/radius/coa"
	"meridian/radius/radtest"
)

func (s *stage) secure(security loginrule.Security) {
	s.feed(feed.SettingRef{Kind: loginrule.KindSecurity, Region: "north", Key: nasID}.Row(show(security)))
	s.handler.Refresh()
}

// accepts reports whether ann's login is accepted, or else dropped.
func (s *stage) accepts(key string, signed bool) bool {
	s.t.Helper()
	ctx, stop := s.untilDropped()
	defer stop(nil)
	reply, err := s.nas.Exchanger().Do(ctx, radtest.Exchange{Code: radius.CodeAccessRequest, To: s.server.AuthAddr(), Secret: []byte(key), MA: signed,
		Fill: func(b *attr.Builder, authenticator [16]byte) {
			b.String(attr.UserName, "ann")
			b.UserPassword([]byte("pw"), []byte(key), authenticator)
		}})
	if errors.Is(context.Cause(ctx), errUnanswered) {
		return false
	}
	s.want(err, nil)
	s.want(reply.Code, radius.CodeAccessAccept)
	return true
}

// Case 17: a NAS sends Message-Authenticator in some requests only.
func TestMessageAuthenticatorPolicyOfANAS(t *testing.T) {
	for policy, want := range map[string][]bool{
		loginrule.Auto: {true, true, false}, loginrule.Optional: {true, true, true}, loginrule.Require: {false, true, false},
	} {
		s := newStage(t, "generic", false)
		s.play("subscriber", []string{"ann", "flat", "0"})
		s.secure(loginrule.Security{MessageAuthenticator: policy})
		s.step = policy
		s.want([]bool{s.accepts(secret, false), s.accepts(secret, true), s.accepts(secret, false)}, want)
	}
}

func TestThatANASSignsOutlivesARestart(t *testing.T) {
	s := newStage(t, "generic", false)
	s.play("subscriber", []string{"ann", "flat", "0"})
	restart := func(step string) {
		s.step = step
		s.settle() // loads the state from its dump
		s.handler = newHandler(t, s.region, testConfig())
		s.server = newServer(t, s.handler, s.handler)
	}
	restart("before it has signed")
	s.want(s.accepts(secret, false), true)
	s.want(s.accepts(secret, true), true)
	eventually(t, "the log has it", func() (all bool) {
		s.View(func(st *fsm.State) { _, all = st.Signs(nasID, nasAddr) })
		return all
	})
	restart("after it has signed")
	s.want(s.accepts(secret, false), false)
	s.want(s.accepts(secret, true), true)

	s.feed(s.region.nas(nasID, "", "generic", ""))
	s.feed(s.region.nas(nasID, nasAddr, "generic", ""))
	restart("removed, and registered again")
	s.want(s.accepts(secret, false), true)
}

func TestAnOverlapEndsWithoutTheCentre(t *testing.T) {
	s := newStage(t, "generic", false)
	s.play("subscriber", []string{"ann", "flat", "0"})
	security := loginrule.Security{OldSecret: s.seal("old", loginrule.SecretAAD(nasID)), OldUntil: time.Now().Add(time.Hour).Unix()}
	s.secure(security)
	for _, signed := range []bool{false, true} {
		s.want(s.accepts("old", signed) && s.accepts(secret, signed), true)
	}
	s.want(s.accepts("third", true), false)
	security.OldUntil = time.Now().Unix() + 1
	s.secure(security)
	eventually(t, "the old secret is refused", func() bool { return !s.accepts("old", true) })
	s.want(s.accepts(secret, true), true)
}

// switchedNAS hears only requests with the new secret.
type switchedNAS struct {
	Sender
	heard chan netip.AddrPort
}

func (n switchedNAS) Disconnect(_ context.Context, to coa.Target, _ attr.List) (coa.Result, error) {
	if string(to.Secret) != secret {
		return coa.Result{Outcome: coa.Timeout}, nil
	}
	n.heard <- to.Addr
	return coa.Result{Outcome: coa.ACK}, nil
}

func TestDisconnectFindsTheDeviceOfAPrefixAndItsSecret(t *testing.T) {
	s := newStage(t, "generic", true)
	s.feed(s.region.nas(nasID, "127.0.4.0/24", "generic", ":3799"))
	s.secure(loginrule.Security{OldSecret: s.seal("old", loginrule.SecretAAD(nasID)), OldUntil: time.Now().Add(time.Hour).Unix()})
	s.play("subscriber", []string{"ann", "flat", "0"})
	s.play("start", []string{"user=ann", "id=a", "nasip=127.0.4.99"})
	s.bar("ann")
	nas := switchedNAS{heard: make(chan netip.AddrPort, 10)}
	e := newEffects(t, s.region, fastEffects(s.region), nas)
	eventually(t, "the device is told", func() bool { return len(nas.heard) > 0 })
	s.want(<-nas.heard, nasAddr+":3799")
	_, err := e.send(t.Context(), s.handler.registry.nas(nasID), &fsm.Effect{Kind: fsm.EffectDisconnect}, nil)
	s.want(errors.Is(err, coa.ErrTarget), true)
}
