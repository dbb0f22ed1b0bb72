package eap

import (
	"crypto/rand"
	"encoding/binary"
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

// The Result TLV of PEAPv0 and its values.
const (
	tlvMandatory  = 0x8000
	tlvTypeMask   = 0x3fff
	tlvResult     = 3
	resultSuccess = 1
	resultFailure = 2
)

// peap runs the inner conversation of PEAPv0. Its packets have no EAP header, except those with TLVs.
func (c *conversation) peap(t *tunnel) error {
	if len(t.out) > 0 { // on TLS 1.2 the peer acknowledges the server's Finished first
		if err := t.exchange(); err != nil {
			return err
		}
	}
	identity, err := t.ask(byte(typeIdentity))
	if err != nil {
		return err
	}
	if len(identity) == 0 || Method(identity[0]) != typeIdentity {
		return fmt.Errorf("%w: no inner Identity", ErrMalformed)
	}
	if err := c.mschap2(t); err != nil {
		return err
	}
	result := byte(resultFailure)
	if c.verdict.Accepted {
		result = resultSuccess
	}
	answer, err := t.ask(packet(codeRequest, c.id+1, byte(typeTLV), tlvMandatory>>8, tlvResult, 0, 2, 0, result)...)
	switch {
	case !c.verdict.Accepted:
		return ErrRefused
	case err != nil:
		return err
	}
	return parseResult(answer)
}

// mschap2 challenges the peer, has its response checked, and tells it the verdict. The name in the response decides
// the user, because the response is computed over it.
func (c *conversation) mschap2(t *tunnel) error {
	var challenge [16]byte
	_, _ = rand.Read(challenge[:]) // it does not fail
	id := c.id + 1
	answer, err := t.ask(mschap2Packet(opChallenge, id, slices.Concat([]byte{byte(len(challenge))}, challenge[:], []byte("radius")))...)
	if err != nil {
		return err
	}
	credential, err := parseMSCHAP2(answer, challenge)
	if err != nil {
		return err
	}
	if err := c.check(credential); err != nil {
		return err
	}
	op, text := byte(opFailure), c.verdict.MSCHAP2
	if c.verdict.Accepted {
		op = opSuccess
	} else if len(text) == 0 {
		text = fmt.Appendf(nil, "E=691 R=0 C=%X V=3", challenge)
	}
	answer, err = t.ask(mschap2Packet(op, credential.MSCHAP2.Identifier, text)...)
	switch {
	case err != nil && !c.verdict.Accepted:
		return ErrRefused
	case err != nil:
		return err
	case c.verdict.Accepted && (len(answer) < 2 || Method(answer[0]) != typeMSCHAP2 || answer[1] != opSuccess):
		return fmt.Errorf("%w: the peer did not confirm the MS-CHAPv2 success", ErrMalformed)
	}
	return nil
}

func mschap2Packet(op, id byte, body []byte) []byte {
	return append([]byte{byte(typeMSCHAP2)}, packet(op, id, body...)...)
}

// parseMSCHAP2 reads type, operation, identifier, length, value size, the peer's challenge, 8 reserved octets, the
// response, flags and the name.
func parseMSCHAP2(p []byte, challenge [16]byte) (Credential, error) {
	const valueAt, valueSize = 6, 49
	if len(p) > 0 && Method(p[0]) == typeNak {
		return Credential{}, fmt.Errorf("%w: the peer declines MS-CHAPv2 inside PEAP", ErrInnerMethod)
	}
	if len(p) < valueAt+valueSize || Method(p[0]) != typeMSCHAP2 || p[1] != opResponse || p[valueAt-1] != valueSize {
		return Credential{}, fmt.Errorf("%w: not an MS-CHAPv2 response", ErrMalformed)
	}
	value, name := p[valueAt:], p[valueAt+valueSize:]
	m := &attr.MSCHAP2{Identifier: p[2], Challenge: challenge, PeerChallenge: [16]byte(value), Response: [24]byte(value[24:])}
	return Credential{User: string(name), MSCHAP2: m}, checkName(name)
}

func checkName(name []byte) error {
	if len(name) == 0 || len(name) > attr.MaxValue {
		return fmt.Errorf("%w: an inner identity of %d octets, must be 1 to %d", ErrMalformed, len(name), attr.MaxValue)
	}
	return nil
}

// parseResult returns nil if the packet has a Result TLV that says success.
func parseResult(p []byte) error {
	r, err := parseResponse(p)
	if err != nil {
		return err
	}
	for tlvs := r.data; r.method == typeTLV && len(tlvs) >= 4; {
		kind, size := binary.BigEndian.Uint16(tlvs)&tlvTypeMask, int(binary.BigEndian.Uint16(tlvs[2:]))
		if size > len(tlvs)-4 {
			break
		}
		if kind == tlvResult && size == 2 && binary.BigEndian.Uint16(tlvs[4:]) == resultSuccess {
			return nil
		}
		tlvs = tlvs[4+size:]
	}
	return fmt.Errorf("%w: the peer did not confirm the PEAP result", ErrMalformed)
}
