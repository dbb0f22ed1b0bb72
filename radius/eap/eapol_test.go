package eap

import (
	"crypto/rand"
	"crypto/rsa"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"log/slog"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"layeh.com/radius/rfc2759"

	"meridian/radius"
	"meridian/radius/attr"
	"meridian/radius/hidden"
)

// checkAnn knows the user ann with the password "right".
func checkAnn(c Credential) (Verdict, error) {
	m, user, password := c.MSCHAP2, []byte("ann"), []byte("right")
	if m == nil {
		return Verdict{Accepted: c.User == "ann" && string(c.Password) == "right"}, nil
	}
	want, err := rfc2759.GenerateNTResponse(m.Challenge[:], m.PeerChallenge[:], user, password)
	if err != nil || c.User != "ann" || [24]byte(want) != m.Response {
		return Verdict{}, err
	}
	text, err := rfc2759.GenerateAuthenticatorResponse(m.Challenge[:], m.PeerChallenge[:], want, user, password)
	return Verdict{Accepted: true, MSCHAP2: []byte(text)}, err
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// serve starts a RADIUS server for EAP on a loopback port.
func serve(t *testing.T) netip.AddrPort {
	key, err := rsa.GenerateKey(rand.Reader, 2048)
	must(t, err)
	template := &x509.Certificate{DNSNames: []string{strings.Repeat("radius.", 30) + "example"}, NotAfter: time.Now().Add(time.Hour)}
	der, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	must(t, err)
	policy := NewPolicy(tls.Certificate{Certificate: [][]byte{der}, PrivateKey: key}, tls.VersionTLS13, PEAP, TTLS)
	s, err := NewServer(DefaultConfig())
	must(t, err)
	t.Cleanup(s.Close)
	codes := map[Outcome]radius.Code{Challenge: radius.CodeAccessChallenge, Accept: radius.CodeAccessAccept, Reject: radius.CodeAccessReject}
	handler := radius.HandlerFunc(func(req *radius.Request, w *radius.Responder) {
		r := s.Step(Request{State: req.Attributes.Bytes(attr.State), Message: Message(req.Attributes), At: req.Received, Policy: policy, Check: checkAnn})
		var b attr.Builder
		AppendMessage(&b, r.Message)
		switch r.Outcome {
		case Challenge:
			b.Bytes(attr.State, r.State)
		case Accept:
			hidden.AppendMSK(&b, r.MSK, hidden.Key{Secret: req.Secret(), Authenticator: req.Authenticator})
		}
		l, _ := b.List()
		w.Reply(codes[r.Outcome], l)
	})
	clients, err := radius.NewClientTable(map[netip.Prefix]*radius.Client{netip.MustParsePrefix("127.0.0.1/32"): {ID: "nas", Secret: []byte("secret")}})
	must(t, err)
	cfg := radius.DefaultConfig()
	cfg.AuthAddr, cfg.AcctAddr = netip.MustParseAddrPort("127.0.0.1:0"), netip.AddrPort{}
	server, err := radius.New(cfg, clients, handler, slog.New(slog.DiscardHandler))
	must(t, err)
	must(t, server.Start(t.Context()))
	t.Cleanup(func() { server.Close() })
	return server.AuthAddr()
}

//meridian:deep
func TestEapolTestLogsIn(t *testing.T) {
	addr, file := serve(t), filepath.Join(t.TempDir(), "peer.conf")
	for method, inner := range map[string]string{"PEAP": "MSCHAPV2", "TTLS": "PAP"} {
		for version, no13 := range map[string]int{"TLSv1.2": 1, "TLSv1.3": 0} {
			for password, want := range map[string]string{"right": "MPPE keys OK: 1  mismatch: 0", "wrong": "(Access-Reject)"} {
				must(t, os.WriteFile(file, fmt.Appendf(nil, "network={\nkey_mgmt=WPA-EAP\neap=%s\nidentity=\"ann\"\nanonymous_identity=\"anonymous\"\n"+
					"password=%q\nphase1=\"tls_disable_tlsv1_3=%d\"\nphase2=\"auth=%s\"\nfragment_size=100\n}\n", method, password, no13, inner), 0o600))
				out, err := exec.Command("eapol_test", "-c", file, "-a", "127.0.0.1", "-p", fmt.Sprint(addr.Port()), "-s", "secret").CombinedOutput()
				if text := string(out); (err == nil) != (password == "right") || !strings.Contains(text, want) ||
					!strings.Contains(text, "Using TLS version "+version) {
					t.Errorf("%s on %s with the %s password: %v\n%s", method, version, password, err, out[max(0, len(out)-1500):])
				}
			}
		}
	}
}
