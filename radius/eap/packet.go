// Package eap is an EAP server for PEAPv0 with MS-CHAPv2 and for EAP-TTLSv0 with PAP, on TLS 1.2 and 1.3.
//
// It owns the conversations: the choice of a method, fragmentation, the tunnel, the session keys, and their limits. It
// knows no user and no password: the credential that a peer sends through the tunnel is handed to the caller.
// The sources are RFC 3748, 3579, 5216, 5281, 9190 and 9427, and Microsoft's MS-PEAP.
package eap

import (
	"encoding/binary"
	"errors"
	"fmt"
	"slices"

	"meridian/radius/attr"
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
	TTLS Method = 21
	PEAP Method = 25

	typeIdentity Method = 1
	typeNak      Method = 3
	typeMSCHAP2  Method = 26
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
