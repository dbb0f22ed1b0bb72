package eap

import (
	"crypto/hmac"
	"crypto/sha256"
	"crypto/sha512"
	"crypto/tls"
	"fmt"
	"slices"
	"strings"
)

// secrets derives the MSK of EAP-TLS on TLS 1.2, also for a peer without the extended master secret, such as strongSwan.
//
// crypto/tls exports no keys then, because two connections can be given the same master secret (RFC 7627). That matters
// to a credential which is sent after the handshake, as in PEAP and TTLS, and to resumed or renegotiated sessions.
// EAP-TLS has none of these here: its peer signs the one handshake that gives the keys.
type secrets struct {
	master, clientRandom, serverRandom []byte
}

// Write takes a line of tls.Config.KeyLogWriter.
func (s *secrets) Write(line []byte) (int, error) {
	_, _ = fmt.Sscanf(string(line), "CLIENT_RANDOM %x %x", &s.clientRandom, &s.master) // the lines of TLS 1.3 do not match
	return len(line), nil
}

// noteHello keeps the random of the ServerHello, with which the server's first records begin.
func (s *secrets) noteHello(records []byte) {
	const at, size = 5 + 4 + 2, 32 // after the record's header, the message's, and the version
	if s.serverRandom == nil && len(records) >= at+size {
		s.serverRandom = slices.Clone(records[at : at+size])
	}
}

// masterKey is the PRF of RFC 5246 §5.
func (s *secrets) masterKey(label string, suite uint16) ([64]byte, error) {
	if len(s.master) == 0 || len(s.serverRandom) == 0 {
		return [64]byte{}, fmt.Errorf("%w: the handshake gave no master secret", ErrTLS)
	}
	hash := sha256.New
	if strings.HasSuffix(tls.CipherSuiteName(suite), "SHA384") {
		hash = sha512.New384
	}
	mac := func(p []byte) []byte {
		h := hmac.New(hash, s.master)
		h.Write(p)
		return h.Sum(nil)
	}
	var key []byte
	seed := slices.Concat([]byte(label), s.clientRandom, s.serverRandom)
	for a := mac(seed); len(key) < 64; a = mac(a) {
		key = append(key, mac(slices.Concat(a, seed))...)
	}
	return [64]byte(key), nil
}
