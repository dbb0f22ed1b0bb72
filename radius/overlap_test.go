package radius_test

import (
	"net/netip"
	"testing"

	"meridian/radius"
)

type stillOld struct{}

func (stillOld) UsesOld(netip.Addr) bool { return true }
func (stillOld) Proved(netip.Addr, bool) {}

func TestARetransmissionThatProvesNoSecretGetsTheOtherOne(t *testing.T) {
	c := &radius.Client{ID: "nas", Secret: []byte("new"), OldSecret: []byte("old"), Overlap: stillOld{}}
	s := serve(t, testConfig(), table(t, c), radius.HandlerFunc(func(_ *radius.Request, w *radius.Responder) {
		_ = w.Reply(radius.CodeAccessAccept, nil)
	}))
	p, packet := dial(t, s.AuthAddr()), request(t, radius.CodeAccessRequest, 1, c.Secret, false, pap(c.Secret))
	for i, key := range [][]byte{c.OldSecret, c.Secret, c.OldSecret} {
		if err := p.ask(packet).VerifyResponse(key, [16]byte(packet[4:20])); err != nil {
			t.Errorf("reply %d is not signed with %s: %v", i, key, err)
		}
	}
}
