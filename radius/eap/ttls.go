package eap

import (
	"bytes"
	"encoding/binary"
	"fmt"

	"meridian/radius/attr"
)

// The layout of an AVP (RFC 5281 §10.1): code, flags, a length of three octets, a vendor if flagged, data, padding.
const (
	avpHeader    = 8
	avpVendor    = 0x80
	avpMandatory = 0x40

	maxPassword = 128 // RFC 2865 §5.2
)

// ttls reads the peer's name and password. On TLS 1.3 they may have come with its Finished (RFC 9427 §3).
func (c *conversation) ttls(t *tunnel) error {
	avps, err := t.read()
	if err != nil {
		return err
	}
	credential, err := parsePAP(avps)
	if err != nil {
		return err
	}
	if err := c.check(credential); err != nil {
		return err
	}
	if !c.verdict.Accepted {
		return ErrRefused
	}
	return nil
}

func parsePAP(p []byte) (Credential, error) {
	var name, password []byte
	for len(p) > 0 {
		if len(p) < avpHeader {
			return Credential{}, fmt.Errorf("%w: an AVP of %d octets", ErrMalformed, len(p))
		}
		code, flags, size := binary.BigEndian.Uint32(p), p[4], int(binary.BigEndian.Uint32(p[4:])&0xffffff)
		if size < avpHeader || size > len(p) {
			return Credential{}, fmt.Errorf("%w: an AVP of length %d in %d octets", ErrMalformed, size, len(p))
		}
		switch standard := flags&avpVendor == 0; {
		case standard && code == uint32(attr.UserName):
			name = p[avpHeader:size]
		case standard && code == uint32(attr.UserPassword):
			password = bytes.TrimRight(p[avpHeader:size], "\x00")
		case flags&avpMandatory != 0:
			return Credential{}, fmt.Errorf("%w: TTLS with AVP %d", ErrInnerMethod, code)
		}
		p = p[min((size+3)&^3, len(p)):]
	}
	switch {
	case password == nil:
		return Credential{}, fmt.Errorf("%w: TTLS without a password", ErrInnerMethod)
	case len(password) > maxPassword:
		return Credential{}, fmt.Errorf("%w: a password of %d octets, the most is %d", ErrMalformed, len(password), maxPassword)
	}
	return Credential{User: string(name), Password: password}, checkName(name)
}
