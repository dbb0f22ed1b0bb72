package eap

import (
	"bytes"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"math/big"
	"os"
	"slices"
	"testing"
	"time"

	"meridian/radius/attr"
)

// FuzzParsers feeds the parsers of what comes through the tunnel.
func FuzzParsers(f *testing.F) {
	f.Add([]byte("\x00\x00\x00\x01\x40\x00\x00\x0bann\x00\x00\x00\x00\x02\x40\x00\x00\x0dright\x00\x00\x00"))
	f.Add(packet(opResponse, 1, append(append([]byte{49}, make([]byte, 49)...), "ann"...)...))
	f.Add(slices.Concat(avp(0, 1, []byte("ann")), avp(attr.VendorMicrosoft, 11, make([]byte, 16)), avp(attr.VendorMicrosoft, 25, make([]byte, 50))))
	f.Add(packet(codeResponse, 1, byte(typeTLV), 0x80, tlvResult, 0, 2, 0, resultSuccess))
	f.Fuzz(func(t *testing.T, p []byte) {
		m, err := parseTTLS(p)
		if err == nil && len(m.password) > maxPassword {
			t.Errorf("%x gave %+v", p, m)
		}
		plain, plainErr := m.mschap2([17]byte{})
		if _, err := m.mschap2([17]byte{1}); err == nil && plainErr == nil {
			t.Errorf("%x passes in two tunnels", p)
		}
		chap, chapErr := parseMSCHAP2(response{method: MSCHAPv2, data: p}, [16]byte{})
		for _, got := range []struct {
			Credential
			err error
		}{{plain, plainErr}, {chap, chapErr}} {
			if got.err == nil && (got.User == "" || len(got.User) > attr.MaxValue || !bytes.Contains(p, []byte(got.User))) {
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
	f.Add([]byte("\x01ann\xfe\x03\x0d\x1a\xfe\x0d\x00\x15\x03\x03\x00\x02\x02\x30"))
	policy := NewPolicy(tls.Certificate{}, tls.VersionTLS13, PEAP, TTLS, TLS).WithClients(NewClients(nil, nil))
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

// The sample is what "openssl ca -gencrl" writes by default: a list of version 1, here with the serial 1000 revoked.
func TestAListOfVersion1(t *testing.T) {
	text, err := os.ReadFile("testdata/ca.pem")
	must(t, err)
	block, _ := pem.Decode(text)
	ca, err := x509.ParseCertificate(block.Bytes)
	must(t, err)
	for serial, want := range map[int64]error{0x1000: ErrRevoked, 0x1001: nil} {
		chain := []*x509.Certificate{{SerialNumber: big.NewInt(serial)}, ca}
		if err := NewCRLFile("testdata/version1.crl").check([][]*x509.Certificate{chain}, ca.NotBefore); !errors.Is(err, want) {
			t.Errorf("serial %x: %v, want %v", serial, err, want)
		}
	}
}

func FuzzCRLs(f *testing.F) {
	text, err := os.ReadFile("testdata/version1.crl")
	if err != nil {
		f.Fatal(err)
	}
	block, _ := pem.Decode(text)
	f.Add(text)
	f.Add(block.Bytes)
	f.Fuzz(func(t *testing.T, file []byte) {
		if lists, err := parseCRLs(file); (err == nil) != (len(lists) > 0) {
			t.Errorf("%d lists and %v", len(lists), err)
		}
	})
}
