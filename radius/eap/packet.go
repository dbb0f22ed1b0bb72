// Package eap is an EAP server for PEAPv0 with MS-CHAPv2, EAP-TTLSv0 with PAP, MS-CHAPv2 or EAP-MSCHAPv2, EAP-TLS, and
// EAP-MSCHAPv2 without a tunnel. TLS is 1.2 or 1.3.
//
// It owns the conversations: the choice of a method, fragmentation, the tunnel, the session keys, and their limits. It
// verifies client certificates, but knows no user and no password: each credential is handed to the caller.
// The sources are RFC 3748, 3579, 5216, 5281, 9190 and 9427, and Microsoft's MS-PEAP and MS-CHAP.
package eap

import (
	"crypto/rand"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"

	"meridian/radius/attr"
	"meridian/radius/hidden"
)

// Codes of EAP packets (RFC 3748 §4).
const (
	codeRequest  = 1
	codeResponse = 2
	codeSuccess  = 3
	codeFailure  = 4

	headerSize = 4
)

// Method is an EAP type.
type Method uint8

// The methods that are served.
const (
	TLS      Method = 13
	TTLS     Method = 21
	PEAP     Method = 25
	MSCHAPv2 Method = 26 // without a tunnel

	typeIdentity Method = 1
	typeNak      Method = 3
	typeTLV      Method = 33
)

// Reasons why a conversation fails. Reply.Err wraps one of them.
var (
	ErrMalformed   = errors.New("malformed EAP message")
	ErrMethod      = errors.New("no common EAP method")
	ErrInnerMethod = errors.New("unsupported inner method")
	ErrTLS         = errors.New("TLS failed")
	ErrRefused     = errors.New("the credential was refused")
	ErrState       = errors.New("unknown or expired EAP conversation")
	ErrLimit       = errors.New("the EAP conversation is too long")
	ErrBusy        = errors.New("too many EAP conversations")
	ErrUndecided   = errors.New("the credential could not be checked")
)

// More exact reasons. Reply.Err wraps them together with ErrTLS.
var (
	ErrTLSVersion        = errors.New("no common TLS version or cipher")
	ErrNoEMS             = errors.New("the peer uses TLS 1.2 without the extended master secret")
	ErrDistrusted        = errors.New("the peer refused the server's certificate")
	ErrServerExpired     = errors.New("the server's certificate has expired")
	ErrNoCertificate     = errors.New("the peer sent no certificate")
	ErrUnknownCA         = errors.New("the peer's certificate is from an unknown CA")
	ErrExpired           = errors.New("the peer's certificate has expired or is not valid yet")
	ErrRevoked           = errors.New("the peer's certificate is revoked")
	ErrUnfitCertificate  = errors.New("the peer's certificate is not fit for a login")
	ErrRevocationUnknown = errors.New("there is no current revocation list")
)

// ErrAbandoned is given to Request.Abandoned when a peer stops responding for no known reason.
var ErrAbandoned = errors.New("the conversation was abandoned")

// response is an EAP-Response.
type response struct {
	id     byte
	method Method
	data   []byte
}

// parseResponse ignores octets beyond Length, which are padding.
func parseResponse(p []byte) (response, error) {
	if len(p) <= headerSize || p[0] != codeResponse {
		return response{}, fmt.Errorf("%w: not an EAP-Response", ErrMalformed)
	}
	n := int(binary.BigEndian.Uint16(p[2:]))
	if n <= headerSize || n > len(p) {
		return response{}, fmt.Errorf("%w: Length is %d in a packet of %d octets", ErrMalformed, n, len(p))
	}
	return response{id: p[1], method: Method(p[headerSize]), data: p[headerSize+1 : n]}, nil
}

func packet(code, id byte, body ...byte) []byte {
	return append(binary.BigEndian.AppendUint16([]byte{code, id}, uint16(headerSize+len(body))), body...)
}

// Failure returns the EAP-Failure that answers a message.
func Failure(message []byte) []byte {
	if len(message) < 2 {
		return packet(codeFailure, 0)
	}
	return packet(codeFailure, message[1])
}

// Message joins the EAP-Message attributes of a request.
func Message(l attr.List) []byte {
	var message []byte
	for part := range l.Values(attr.EAPMessage) {
		message = append(message, part...)
	}
	return message
}

// AppendMessage appends an EAP packet as EAP-Message attributes.
func AppendMessage(b *attr.Builder, message []byte) {
	for part := range slices.Chunk(message, attr.MaxValue) {
		b.Bytes(attr.EAPMessage, part)
	}
}

// AppendKeys appends the session keys of an accepting Reply. Those of MSCHAPv2 have 16 octets each: an IKEv2 gateway
// joins the two to get the MSK.
func AppendKeys(b *attr.Builder, r *Reply, k hidden.Key) {
	if r.Method != MSCHAPv2 {
		hidden.AppendMSK(b, r.MSK, k)
		return
	}
	var salt [2]byte
	_, _ = rand.Read(salt[:]) // it does not fail
	b.MPPEKeys([16]byte(r.MSK[16:]), [16]byte(r.MSK[:]), binary.BigEndian.Uint16(salt[:]), k.Secret, k.Authenticator)
}
