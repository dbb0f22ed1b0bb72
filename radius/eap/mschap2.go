package eap

import (
	"crypto/rand"
	"fmt"
	"slices"

	"meridian/radius/attr"
)

// Operations of EAP-MSCHAPv2 (draft-kamath-pppext-eap-mschapv2).
const (
	opChallenge = 1
	opResponse  = 2
	opSuccess   = 3
	opFailure   = 4
)

// asker sends an EAP-Request and returns the response: in the clear, or through PEAP or TTLS.
type asker func(method Method, data ...byte) (response, error)

// challenge opens EAP-MSCHAPv2.
type challenge struct {
	id    byte
	value [16]byte
}

func newChallenge(id byte) challenge {
	ch := challenge{id: id}
	_, _ = rand.Read(ch.value[:]) // it does not fail
	return ch
}

func (ch challenge) request() []byte {
	return packet(opChallenge, ch.id, slices.Concat([]byte{byte(len(ch.value))}, ch.value[:], []byte("radius"))...)
}

// innerMSCHAP2 runs EAP-MSCHAPv2 in a tunnel.
func (c *conversation) innerMSCHAP2(ask asker) error {
	ch := newChallenge(c.id + 1)
	r, err := ask(MSCHAPv2, ch.request()...)
	if err != nil {
		return err
	}
	return c.mschap2(ask, ch, r)
}

// mschap2 has the response to a challenge checked, and proves the server to an accepted peer. The name in the response
// decides the user, because the response is computed over it.
//
// A refusal is not announced by a Failure request. Peers such as strongSwan do not respond to one, so the NAS would
// never get its Access-Reject.
func (c *conversation) mschap2(ask asker, ch challenge, r response) error {
	credential, err := parseMSCHAP2(r, ch.value)
	if err != nil {
		return err
	}
	if err := c.check(credential); err != nil {
		return err
	}
	if r, err = ask(MSCHAPv2, packet(opSuccess, credential.MSCHAP2.Identifier, c.verdict.MSCHAP2...)...); err != nil {
		return err
	}
	if r.method != MSCHAPv2 || len(r.data) == 0 || r.data[0] != opSuccess {
		return fmt.Errorf("%w: the peer did not confirm the MS-CHAPv2 success", ErrMalformed)
	}
	return nil
}

// parseMSCHAP2 reads operation, identifier, length, value size, the peer's challenge, 8 reserved octets, the
// response, flags and the name.
func parseMSCHAP2(r response, challenge [16]byte) (Credential, error) {
	const valueAt, valueSize = 5, 49
	p := r.data
	if r.method == typeNak {
		return Credential{}, fmt.Errorf("%w: the peer declines MS-CHAPv2 inside the tunnel", ErrInnerMethod)
	}
	if r.method != MSCHAPv2 || len(p) < valueAt+valueSize || p[0] != opResponse || p[valueAt-1] != valueSize {
		return Credential{}, fmt.Errorf("%w: not an MS-CHAPv2 response", ErrMalformed)
	}
	value, name := p[valueAt:], p[valueAt+valueSize:]
	m := &attr.MSCHAP2{Identifier: p[1], Challenge: challenge, PeerChallenge: [16]byte(value), Response: [24]byte(value[24:])}
	return Credential{User: string(name), MSCHAP2: m}, checkName(name)
}

func checkName(name []byte) error {
	if len(name) == 0 || len(name) > attr.MaxValue {
		return fmt.Errorf("%w: an inner identity of %d octets, must be 1 to %d", ErrMalformed, len(name), attr.MaxValue)
	}
	return nil
}
