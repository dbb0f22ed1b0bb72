package eap

import (
	"cmp"
	"encoding/binary"
	"fmt"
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
	identity, err := t.askPEAP(typeIdentity)
	if err != nil {
		return err
	}
	if identity.method != typeIdentity {
		return fmt.Errorf("%w: no inner Identity", ErrMalformed)
	}
	result := byte(resultSuccess)
	switch err := c.innerMSCHAP2(t.askPEAP); {
	case c.refusal != nil: // the error's number makes a device ask its user for the password again
		text := c.verdict.MSCHAP2
		if len(text) == 0 {
			text = fmt.Appendf(nil, "E=691 R=0 C=%X V=3", newChallenge(0).value)
		}
		if _, err := t.askPEAP(MSCHAPv2, packet(opFailure, c.id, text...)...); err != nil {
			return c.refusal
		}
		result = resultFailure
	case err != nil:
		return err
	}
	answer, err := t.ask(packet(codeRequest, c.id+1, byte(typeTLV), tlvMandatory>>8, tlvResult, 0, 2, 0, result)...)
	return cmp.Or(c.refusal, err, parseResult(answer))
}

// askPEAP is the asker of PEAP.
func (t *tunnel) askPEAP(method Method, data ...byte) (response, error) {
	p, err := t.ask(append([]byte{byte(method)}, data...)...)
	if err != nil {
		return response{}, err
	}
	if len(p) == 0 {
		return response{}, fmt.Errorf("%w: an empty inner message", ErrMalformed)
	}
	return response{method: Method(p[0]), data: p[1:]}, nil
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
