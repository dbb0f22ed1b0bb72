package creditcontrol

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/fiorix/go-diameter/v4/diam"
	"github.com/fiorix/go-diameter/v4/diam/avp"

	"meridian/internal/format/diameter"
	"meridian/internal/setting/diameter/peer"
	"meridian/internal/setting/realm"
)

func eventually(t *testing.T, done func() bool) {
	t.Helper()
	for end := time.Now().Add(patience); !done(); time.Sleep(5 * time.Millisecond) {
		if time.Now().After(end) {
			t.Fatal("it did not happen")
		}
	}
}

func TestOnlyPeersAreServed(t *testing.T) {
	r := newRegion(t, patience)
	if r.port(&r.plain) != "" {
		t.Fatal("the port is open without a peer")
	}
	c := r.connect()
	for _, refused := range []struct {
		from string
		m    *diam.Message
		want string
	}{
		{"127.0.0.2", hello(), "E 3010"},
		{"127.0.0.1", message(diam.CapabilitiesExchange, 0, one(avp.AuthApplicationID, 16777238)), "5010"},
		{"127.0.0.1", message(diam.CapabilitiesExchange, 0, one(avp.AuthApplicationID, 4), one(avp.InbandSecurityID, 1)), "5017"},
	} {
		other := r.dial(refused.from, &r.plain)
		other.expect(refused.m, refused.want)
		other.ends()
	}
	rude := r.dial("127.0.0.1", &r.plain)
	rude.send(wire(t, ccr("s", 1, 0, one(avp.UserName, "anna"))))
	rude.ends()

	for range maxStrangers + 1 { // idle ones keep no peer out
		r.dial("127.0.0.2", &r.plain)
	}
	leaver := r.connect()
	leaver.expect(message(diam.DisconnectPeer, 0, one(avp.DisconnectCause, 0)), "2001")
	c.expect(message(diam.DeviceWatchdog, 0), "2001")
	r.set(peer.Kind, "pgw", nil)
	c.ends(diam.DisconnectPeer)
	if r.port(&r.plain) != "" {
		t.Error("the port is open after the last peer has gone")
	}
}

func TestSilentPeerIsDisconnected(t *testing.T) {
	newRegion(t, 50*time.Millisecond).connect().ends(diam.DeviceWatchdog)
}

func TestTakenPortIsAProblem(t *testing.T) {
	r := newRegion(t, patience)
	other, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	must(t, err)
	r.Server.mu.Lock()
	r.cfg.Port = uint16(other.Addr().(*net.TCPAddr).Port)
	r.Server.mu.Unlock()
	if r.set(peer.Kind, "pgw", peer.Peer{}); r.Problem() == nil {
		t.Error("there is no problem")
	}
	must(t, other.Close())
	eventually(t, func() bool { return r.Problem() == nil })
}

func TestTLS(t *testing.T) {
	r := newRegion(t, patience)
	certificate := func() tls.Certificate {
		key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
		must(t, err)
		template := &x509.Certificate{NotAfter: time.Now().Add(time.Hour)}
		der, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
		must(t, err)
		return tls.Certificate{Certificate: [][]byte{der}, PrivateKey: key}
	}
	server, own := certificate(), certificate()
	key, err := x509.MarshalPKCS8PrivateKey(server.PrivateKey)
	must(t, err)
	r.set(realm.KindCertificate, realm.Single, realm.Certificate{Chain: server.Certificate, Key: key})
	r.set(realm.KindClient, "pgw", realm.Client{Certificates: []realm.CertificatePin{{Fingerprint: realm.Fingerprint(own.Certificate[0])}}})
	r.set(peer.Kind, "pgw", peer.Peer{TLSOnly: true})
	dial := func(from string, cert tls.Certificate) *client {
		c := r.dial(from, &r.secure)
		c.Conn = tls.Client(c.Conn, &tls.Config{Certificates: []tls.Certificate{cert}, InsecureSkipVerify: true})
		return c
	}
	r.dial("127.0.0.1", &r.plain).expect(hello(), "E 3010")
	dial("127.0.0.1", certificate()).expect(hello(), "E 3010")
	c := dial("127.0.0.2", own)
	c.expect(hello(), "2001")
	c.expect(ccr("s", 1, 0, one(avp.UserName, "anna")), "2001")
	r.set(realm.KindClient, "pgw", nil)
	c.ends(diam.DisconnectPeer)
}

func TestFaultyMessagesDisturbNoSession(t *testing.T) {
	r := newRegion(t, patience)
	c, anna := r.connect(), one(avp.UserName, "anna")
	c.expect(ccr("good", 1, 0, anna), "2001")
	bad := func(avps ...*diam.AVP) []byte { return wire(t, ccr("bad", 1, 0, append(avps, anna)...)) }
	patched := func(b []byte, at int, value byte) []byte {
		b[(at+len(b))%len(b)] = value
		return b
	}
	var many []*diam.AVP
	for i := range 33 {
		many = append(many, data(i, mb))
	}
	odd := append(bad(), 0)
	for i, fault := range []struct {
		message []byte
		want    string
	}{
		{wire(t, message(271, 4)), "E 3001"},
		{wire(t, message(diam.CreditControl, 16777238)), "E 3007"},
		{patched(bad(), 4, diam.RequestFlag|diam.ErrorFlag), "E 3008"},
		{bad(one(99<<32|7, "x")), "5001 failed=7"},
		{wire(t, ccr("bad", 5, 0)), "E 5004 failed=416"},
		{wire(t, ccr("b\x00d", 1, 0)), "5004 failed=263"},
		{wire(t, ccr("bad", 4, 0, one(avp.RequestedAction, 4))), "5004 failed=436"},
		{wire(t, ccr("bad", 4, 0)), "5005 failed=436"},
		{wire(t, message(diam.CreditControl, 4, one(avp.SessionID, "bad"))), "E 5005 failed=416"},
		{bad(one(avp.CCRequestNumber, 1)), "5009 failed=415"},
		{bad(many...), "5009 failed=456"},
		{bad(mscc(one(avp.RatingGroup, "abc"))), "5014 failed=432"},
		{bad(one(avp.MultipleServicesCreditControl, "\x00\x00\x01\xb5\x40\x00\x00\x04")), "5014 failed=437"},
		{patched(bad(), -5, 200), "5014 failed=296"},
		{patched(odd, 3, byte(len(odd))), "5015"},
		{bad(one(avp.ServiceContextID, strings.Repeat("x", 16*diameter.MaxMessage))), "5015"},
	} {
		c.send(fault.message)
		c.receive(fault.want)
		c.expect(ccr("good", 2, 1+i), "2001")
	}
	proxied := c.expect(ccr("good", 3, 99, group(avp.ProxyInfo, one(avp.ProxyHost, "relay"))), "2001")
	if _, err := proxied.FindAVP(avp.ProxyHost, 0); err != nil {
		t.Errorf("Proxy-Info was not returned: %v", err)
	}
	for want, message := range map[string][]byte{"E 5011": patched(bad(), 0, 2), "E 5015": patched(bad(), 3, 8)} {
		other := r.connect()
		other.send(message)
		other.receive(want)
		other.ends(diam.DisconnectPeer)
	}
	c.expect(message(diam.DeviceWatchdog, 0), "2001")
}

func TestMoreRequestsThanMayBeInFlight(t *testing.T) {
	c := newRegion(t, patience).connect()
	batch := []byte(strings.Repeat(string(wire(t, message(diam.DeviceWatchdog, 0))), 2*maxInFlight))
	sent := make(chan error)
	go func() {
		_, err := c.Write(batch)
		sent <- err
	}()
	for range 2 * maxInFlight {
		c.receive("2001")
	}
	must(t, <-sent)
}
