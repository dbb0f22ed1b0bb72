package eap

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"slices"

	"meridian/radius/attr"
)

// The layout of an AVP (RFC 5281 §10.1): code, flags, a length of three octets, a vendor if flagged, data, padding.
const (
	avpHeader    = 8
	avpVendor    = 0x80
	avpMandatory = 0x40

	maxPassword = 128 // RFC 2865 §5.2
)

// ttlsMessage has the AVPs that are understood. An absent one is nil.
type ttlsMessage struct {
	name, password, eap, challenge, response []byte
}

// ttls reads the peer's credential. On TLS 1.3 it may have come with the peer's Finished (RFC 9427 §3).
func (c *conversation) ttls(t *tunnel) error {
	avps, err := t.read()
	if err != nil {
		return err
	}
	m, err := parseTTLS(avps)
	switch {
	case err != nil:
		return err
	case m.eap != nil:
		if identity, err := parseResponse(m.eap); err != nil || identity.method != typeIdentity {
			return fmt.Errorf("%w: no inner Identity", ErrMalformed)
		}
		return c.innerMSCHAP2(t.askTTLS)
	case m.response != nil:
		return c.ttlsMSCHAP2(t, m)
	case m.password == nil:
		return fmt.Errorf("%w: TTLS without a password", ErrInnerMethod)
	}
	if err := checkName(m.name); err != nil {
		return err
	}
	return c.check(Credential{User: string(m.name), Password: m.password})
}

// ttlsMSCHAP2 follows RFC 5281 §11.2.4. The challenge and its identifier must be derived from this tunnel, or a
// response that was overheard elsewhere could be replayed.
func (c *conversation) ttlsMSCHAP2(t *tunnel, m ttlsMessage) error {
	state := t.tls.ConnectionState()
	derived, err := state.ExportKeyingMaterial("ttls challenge", nil, 17)
	if err != nil {
		return t.failure(err)
	}
	credential, err := m.mschap2([17]byte(derived))
	if err != nil {
		return err
	}
	if err := c.check(credential); err != nil {
		return err
	}
	return t.tell(avp(attr.VendorMicrosoft, uint32(attr.MSCHAP2Success), append([]byte{credential.MSCHAP2.Identifier}, c.verdict.MSCHAP2...)))
}

// mschap2 reads identifier, flags, the peer's challenge, 8 reserved octets and the response (RFC 2548 §2.3.2).
func (m ttlsMessage) mschap2(derived [17]byte) (Credential, error) {
	const size = 50
	if len(m.response) != size || !bytes.Equal(m.challenge, derived[:16]) || m.response[0] != derived[16] {
		return Credential{}, fmt.Errorf("%w: not an MS-CHAPv2 response to this tunnel's challenge", ErrMalformed)
	}
	return Credential{User: string(m.name), MSCHAP2: &attr.MSCHAP2{
		Identifier: derived[16], Challenge: [16]byte(derived[:]), PeerChallenge: [16]byte(m.response[2:]), Response: [24]byte(m.response[26:]),
	}}, checkName(m.name)
}

// askTTLS is the asker of TTLS (RFC 5281 §11.2.1).
func (t *tunnel) askTTLS(method Method, data ...byte) (response, error) {
	request := packet(codeRequest, t.c.id+1, append([]byte{byte(method)}, data...)...)
	avps, err := t.ask(avp(0, uint32(attr.EAPMessage), request)...)
	if err != nil {
		return response{}, err
	}
	m, err := parseTTLS(avps)
	if err != nil {
		return response{}, err
	}
	return parseResponse(m.eap)
}

// avp encodes a mandatory AVP. Vendor 0 is none.
func avp(vendor, code uint32, data []byte) []byte {
	flags := uint32(avpMandatory)
	if vendor != 0 {
		flags |= avpVendor
		data = append(binary.BigEndian.AppendUint32(nil, vendor), data...)
	}
	p := binary.BigEndian.AppendUint32(binary.BigEndian.AppendUint32(nil, code), flags<<24|uint32(avpHeader+len(data)))
	return slices.Concat(p, data, make([]byte, -len(data)&3))
}

func parseTTLS(p []byte) (m ttlsMessage, err error) {
	for len(p) > 0 {
		if len(p) < avpHeader {
			return m, fmt.Errorf("%w: an AVP of %d octets", ErrMalformed, len(p))
		}
		code, flags, size := binary.BigEndian.Uint32(p), p[4], int(binary.BigEndian.Uint32(p[4:])&0xffffff)
		if size < avpHeader || size > len(p) || flags&avpVendor != 0 && size < avpHeader+4 {
			return m, fmt.Errorf("%w: an AVP of length %d in %d octets", ErrMalformed, size, len(p))
		}
		data, vendor := p[avpHeader:size], uint32(0)
		if flags&avpVendor != 0 {
			data, vendor = data[4:], binary.BigEndian.Uint32(data)
		}
		switch {
		case vendor == 0 && code == uint32(attr.UserName):
			m.name = data
		case vendor == 0 && code == uint32(attr.UserPassword):
			m.password = bytes.TrimRight(data, "\x00")
		case vendor == 0 && code == uint32(attr.EAPMessage):
			m.eap = append(m.eap, data...)
		case vendor == attr.VendorMicrosoft && code == uint32(attr.MSCHAPChallenge):
			m.challenge = data
		case vendor == attr.VendorMicrosoft && code == uint32(attr.MSCHAP2Response):
			m.response = data
		case flags&avpMandatory != 0:
			return m, fmt.Errorf("%w: TTLS with AVP %d of vendor %d", ErrInnerMethod, code, vendor)
		}
		p = p[min((size+3)&^3, len(p)):]
	}
	if len(m.password) > maxPassword {
		return m, fmt.Errorf("%w: a password of %d octets, the most is %d", ErrMalformed, len(m.password), maxPassword)
	}
	return m, nil
}
