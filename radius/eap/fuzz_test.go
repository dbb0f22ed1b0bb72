package eap

import (
	"bytes"
	"crypto/tls"
	"testing"
	"time"

	"meridian/radius/attr"
)

// FuzzParsers feeds the parsers of what comes through the tunnel.
func FuzzParsers(f *testing.F) {
	f.Add([]byte("\x00\x00\x00\x01\x40\x00\x00\x0bann\x00\x00\x00\x00\x02\x40\x00\x00\x0dright\x00\x00\x00"))
	f.Add(mschap2Packet(opResponse, 1, append(append([]byte{49}, make([]byte, 49)...), "ann"...)))
	f.Add(packet(codeResponse, 1, byte(typeTLV), 0x80, tlvResult, 0, 2, 0, resultSuccess))
	f.Fuzz(func(t *testing.T, p []byte) {
		pap, papErr := parsePAP(p)
		chap, chapErr := parseMSCHAP2(p, [16]byte{})
		for _, got := range []struct {
			Credential
			err error
		}{{pap, papErr}, {chap, chapErr}} {
			if got.err == nil && (got.User == "" || len(got.User) > attr.MaxValue || len(got.Password) > maxPassword || !bytes.Contains(p, []byte(got.User))) {
				t.Errorf("%x gave %+v", p, got.Credential)
			}
		}
		if parseResult(p) == nil && !bytes.Contains(p, []byte{tlvResult, 0, 2, 0, resultSuccess}) {
			t.Errorf("%x passed for a success", p)
		}
	})
}

// FuzzConversation sends EAP-Responses, split at each 0xfe. Without a TLS handshake none may reach a password check.
func FuzzConversation(f *testing.F) {
	f.Add([]byte("\x01ann\xfe\x03\x15\xfe\x15\xc0\x00\x00\x00\x08\x16\x03\x01\x00\xfe\x15\x00\x03\x01\x00\x00"))
	f.Add([]byte("\x01\xfe\x19\x80\xff\xff\xff\xff"))
	policy := NewPolicy(tls.Certificate{}, tls.VersionTLS13, PEAP, TTLS)
	f.Fuzz(func(t *testing.T, script []byte) {
		s, err := NewServer(DefaultConfig())
		must(t, err)
		var state []byte
		var id byte
		for body := range bytes.SplitSeq(script, []byte{0xfe}) {
			r := s.Step(Request{State: state, Message: packet(codeResponse, id, body...), At: time.Unix(1, 0), Policy: policy,
				Check: func(Credential) (Verdict, error) { return Verdict{Accepted: true}, nil }})
			if r.Outcome == Accept || r.User != "" {
				t.Fatalf("%x got as far as %+v", script, r)
			}
			if r.Outcome != Challenge {
				break
			}
			state, id = r.State, r.Message[1]
		}
		if s.Close(); s.Stats().Open != 0 {
			t.Errorf("%x left a conversation open", script)
		}
	})
}
