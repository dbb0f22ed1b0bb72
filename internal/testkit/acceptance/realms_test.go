package acceptance

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/hex"
	"encoding/json"
	"encoding/pem"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"meridian/central/office/network/realms"
	"meridian/central/office/testkit"
)

const (
	radiusAccess = realms.Path + "/main"
	homeSecret   = "the-home-server's-secret"
	realmsPlan   = `id: wifi
currency: EUR
name: Wi-Fi
service: internet
usage: [{name: usage, unit: bytes, rates: [{price: 0.01 per MB}]}]
profile: {session_limit: 64, interim: 60s}
reservation: {quota: 1MB, ttl: 180s}
overrun: owed
`
)

// realmSite is an installation with one node, on a loopback address of its own. Each login's password is LOGIN-password.
type realmSite struct {
	*testkit.Client
	t       *testing.T
	ip, dir string
	up      *process
	ca      string // the file of the CA that Meridian created
}

func newRealmSite(t *testing.T, ip, nasAddress, nasSecret string, logins ...string) *realmSite {
	s := &realmSite{t: t, ip: ip, dir: filepath.Join(t.TempDir(), "billing")}
	s.connect()
	s.meridian("ctl", "catalog", "publish", s.file("plan.yaml", realmsPlan))
	s.Post("/v1/nas", map[string]string{"id": "nas", "region": "main", "address": nasAddress, "vendor": "generic", "secret": nasSecret}, nil)
	s.subscribe(logins...)
	return s
}

// connect starts a new installation, and makes its client.
func (s *realmSite) connect() {
	s.start()
	s.Client = testkit.NewClient(s.t, "http://"+s.ip+":8080", readFile(s.t, s.dir, "keys", "admin.token"))
}

func (s *realmSite) start() {
	s.up = start(s.t, "up", "--dir", s.dir, "--host", s.ip, "--api", s.ip)
	up := s.up
	s.t.Cleanup(func() { // so that it stops its database
		up.signal(syscall.SIGTERM)
		up.wait(s.t, patience)
	})
	up.prints(s.t, "Meridian is ready", patience)
}

func (s *realmSite) file(name, content string) string {
	path := filepath.Join(filepath.Dir(s.dir), name)
	if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
		s.t.Fatal(err)
	}
	return path
}

func (s *realmSite) meridian(args ...string) []byte {
	s.t.Helper()
	cmd := exec.CommandContext(s.t.Context(), binary, args...)
	var errs strings.Builder
	cmd.Env, cmd.Stderr = append(os.Environ(), "MERIDIAN_DIR="+s.dir), &errs
	out, err := cmd.Output()
	if err != nil {
		s.t.Fatalf("meridian %v: %v\n%s%s", args, err, out, &errs)
	}
	return out
}

func (s *realmSite) subscribe(logins ...string) {
	rows := "name,login,password,offering,balance\n"
	for _, login := range logins {
		balance := "10.00"
		if login == "broke" {
			balance = "-1.00"
		}
		rows += fmt.Sprintf("%[1]s,%[1]s,%[1]s-password,wifi,%s\n", login, balance)
	}
	s.meridian("ctl", "import", "subscribers", s.file("subscribers.csv", rows))
}

func (s *realmSite) createCertificate() {
	var got realms.RadiusAccess
	s.Post(radiusAccess+"/certificate/generate", `{"server_name":"radius.example.net"}`, &got)
	s.ca = s.file("ca.pem", got.Certificate.CA)
}

// charged waits until a login's account has been charged exactly that much.
func (s *realmSite) charged(login, want string) {
	s.t.Helper()
	eventually(s.t, patience, func() error {
		var got struct{ Charges string }
		if err := json.Unmarshal(s.meridian("ctl", "account", "statement", "--login", login), &got); err != nil || got.Charges != want {
			return errors.Join(err, fmt.Errorf("%s at %s was charged %s, want %s", login, s.ip, got.Charges, want))
		}
		return nil
	})
}

// eapPeer is a device that checks the server's certificate and name.
type eapPeer struct {
	method, outer, inner, password, ca string
	tls13                              bool
}

// eapol runs eapol_test, which also compares the session keys, and returns its output.
func (s *realmSite) eapol(p eapPeer, to string, port int) (string, error) {
	no13 := map[bool]int{false: 1, true: 0}[p.tls13]
	conf := s.file("peer.conf", fmt.Sprintf("network={\nkey_mgmt=WPA-EAP\neap=%s\nidentity=%q\nanonymous_identity=%q\npassword=%q\nca_cert=%q\n"+
		"domain_match=\"radius.example.net\"\nphase1=\"tls_disable_tlsv1_3=%d\"\nphase2=\"auth=%s\"\n}\n",
		p.method, p.inner, p.outer, p.password, p.ca, no13, map[string]string{"PEAP": "MSCHAPV2", "TTLS": "PAP"}[p.method]))
	out, err := exec.CommandContext(s.t.Context(), "eapol_test", "-c", conf, "-a", to, "-p", fmt.Sprint(port), "-s", secret, "-t", "20").CombinedOutput()
	if err == nil && !strings.Contains(string(out), "MPPE keys OK: 1  mismatch: 0") {
		err = errors.New("the session keys differ")
	}
	if err != nil {
		err = fmt.Errorf("eapol_test as %+v: %w\n%s", p, err, out[max(0, len(out)-1500):])
	}
	return string(out), err
}

// admits waits until the peer can log in, since settings take a moment to arrive.
func (s *realmSite) admits(p eapPeer, to string, port int) (out string) {
	s.t.Helper()
	eventually(s.t, patience, func() (err error) {
		out, err = s.eapol(p, to, port)
		return err
	})
	return out
}

// answers waits until a login by radclient gets a reply that contains want.
func (s *realmSite) answers(want string, attributes ...string) (out string) {
	s.t.Helper()
	eventually(s.t, patience, func() error {
		if out, _ = radclient(s.t, s.ip+":1812", "auth", secret, append(attributes, "Message-Authenticator = 0x00")...); !strings.Contains(out, want) {
			return fmt.Errorf("want %s: %s", want, out)
		}
		return nil
	})
	return out
}

// report sends the Stop of a session of 10 MB, which costs 0.10.
func (s *realmSite) report(to, user, session string, more ...string) {
	s.t.Helper()
	if out, ok := radclient(s.t, to, "acct", secret, append(usage(user, session, "Stop", time.Now().Unix()-60, 60, 0, 10_000_000), more...)...); !ok {
		s.t.Fatal(out)
	}
}

// TestEAPProxyAndRadSec puts one real installation in front of another, and logs in with eapol_test, radclient and radsecproxy.
func TestEAPProxyAndRadSec(t *testing.T) {
	ip := network(150) + ".0."
	front := newRealmSite(t, ip+"1", "127.0.0.1", secret, "anna", "victim", "broke")
	home := newRealmSite(t, ip+"2", front.ip, homeSecret, "bob@branch.example", "carl")
	front.answers("Received Access-Accept", "User-Name = victim", "User-Password = victim-password")
	front.testEAP()
	front.testEAPTLS()
	front.testProxy(home)
	front.testRadSec()
	front.testKeyRotation()
}

func (s *realmSite) testEAP() {
	rejected := func(p eapPeer) {
		s.t.Helper()
		if out, err := s.eapol(p, s.ip, 1812); err == nil || !strings.Contains(out, "(Access-Reject)") {
			s.t.Errorf("%+v was not rejected: %v", p, err)
		}
	}
	s.answers("EAP-Message = 0x04", "User-Name = anna", "EAP-Message = 0x0201000901616e6e61") // off without a certificate
	s.createCertificate()
	var out string
	for _, method := range []string{"PEAP", "TTLS"} {
		for version, tls13 := range map[string]bool{"TLSv1.2": false, "TLSv1.3": true} {
			p := eapPeer{method, "victim", "anna", "anna-password", s.ca, tls13}
			if out = s.admits(p, s.ip, 1812); !strings.Contains(out, "Using TLS version "+version) {
				s.t.Errorf("%+v did not use %s", p, version)
			}
			rejected(eapPeer{method, "anna", "anna", "wrong", s.ca, tls13})
		}
		rejected(eapPeer{method, "anna", "nobody", "anna-password", s.ca, true})
		rejected(eapPeer{method, "anna", "broke", "broke-password", s.ca, true})
	}
	// The outer identity names another subscriber, who has just logged in too.
	class := regexp.MustCompile(`Attribute 25 \(Class\).*\n\s*Value: ([0-9a-f]+)`).FindStringSubmatch(out)
	if class == nil {
		s.t.Fatalf("no Class in:\n%s", out)
	}
	s.report(s.ip+":1813", "victim", "wifi-1", "Class = 0x"+class[1])
	s.charged("anna", "0.10")
	s.charged("victim", "0.00")
}

func (s *realmSite) testProxy(home *realmSite) {
	const accept, reject = "Received Access-Accept", "Received Access-Reject"
	route := realms.ProxyRoute{Name: "branch", Realms: []string{"Branch.example"}, TimeoutMS: 10000, Servers: []realms.HomeServer{
		{Auth: home.ip + ":1900", Secret: "of-a-server-that-is-down"}, {Auth: home.ip, Secret: homeSecret}}}
	home.createCertificate()
	s.Post(radiusAccess+"/proxy-routes", route, nil)
	for _, password := range []string{"User-Password", "CHAP-Password"} {
		s.answers(accept, "User-Name = bob@branch.example", password+` = "bob@branch.example-password"`)
	}
	s.answers(reject, "User-Name = bob@branch.example", "User-Password = wrong")
	s.admits(eapPeer{"PEAP", "anonymous@branch.example", "bob@branch.example", "bob@branch.example-password", home.ca, true}, s.ip, 1812)
	s.report(s.ip+":1813", "bob@branch.example", "began-before-the-route")
	home.charged("bob@branch.example", "0.10")

	s.answers(reject, "User-Name = carl", "User-Password = carl-password")
	route.Unknown, route.Servers = true, []realms.HomeServer{{Auth: home.ip}} // it keeps its secret
	s.Post(radiusAccess+"/proxy-routes", route, nil)
	mark := "Class = 0x" + hex.EncodeToString([]byte("meridian-proxy:branch"))
	s.answers(mark, "User-Name = carl", "User-Password = carl-password")
	s.admits(eapPeer{"TTLS", "anonymous", "anna", "anna-password", s.ca, true}, s.ip, 1812)

	// Carl is imported during his session, which stays the home server's.
	s.subscribe("carl")
	eventually(s.t, patience, func() error {
		if out := s.answers(accept, "User-Name = carl", "User-Password = carl-password"); strings.Contains(out, mark) {
			return errors.New("carl is still proxied")
		}
		return nil
	})
	s.report(s.ip+":1813", "carl", "proxied", mark)
	home.charged("carl", "0.10")
	s.report(s.ip+":1813", "anna", "local") // after it, an entry for carl would have arrived too
	s.charged("anna", "0.20")
	s.charged("carl", "0.00")
}

// clientCertificate writes a self-signed certificate and its key to one file, and returns the file and the certificate.
func (s *realmSite) clientCertificate(name string) (file, certificate string) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		s.t.Fatal(err)
	}
	template := &x509.Certificate{Subject: pkix.Name{CommonName: name}, NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().Add(24 * time.Hour)}
	der, certErr := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	keyDER, keyErr := x509.MarshalPKCS8PrivateKey(key)
	if err := errors.Join(certErr, keyErr); err != nil {
		s.t.Fatal(err)
	}
	certificate = string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der}))
	return s.file(name+".pem", certificate+string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: keyDER}))), certificate
}

func (s *realmSite) testRadSec() {
	listens := func(want bool) {
		eventually(s.t, patience, func() error {
			conn, err := new(net.Dialer).DialContext(s.t.Context(), "tcp", s.ip+":2083")
			if (err == nil) != want {
				err = errors.Join(err, fmt.Errorf("want RadSec listening: %t", want))
			} else {
				err = nil
			}
			if conn != nil {
				err = errors.Join(err, conn.Close())
			}
			return err
		})
	}
	listens(false)
	file, certificate := s.clientCertificate("nas")
	s.Post(radiusAccess+"/radsec-clients", map[string]string{"nas": "nas", "certificates": certificate}, nil)
	s.Post(radiusAccess+"/options", `{"peap":true,"ttls":true,"radsec_port":2083}`, nil)
	listens(true)

	stranger, _ := s.clientCertificate("stranger")
	for file, known := range map[string]bool{file: true, stranger: false} {
		pair, pairErr := tls.LoadX509KeyPair(file, file)
		roots := x509.NewCertPool()
		roots.AppendCertsFromPEM([]byte(readFile(s.t, s.ca)))
		dialer := tls.Dialer{Config: &tls.Config{Certificates: []tls.Certificate{pair}, RootCAs: roots, ServerName: "radius.example.net",
			MinVersion: tls.VersionTLS12, MaxVersion: tls.VersionTLS12}} // on 1.2 a refusal fails the handshake
		conn, err := dialer.DialContext(s.t.Context(), "tcp", s.ip+":2083")
		if err == nil {
			err = conn.Close()
		}
		if pairErr != nil || (err == nil) != known {
			s.t.Errorf("connecting with %s: %v, %v", file, pairErr, err)
		}
	}

	conf := s.file("radsecproxy.conf",
		fmt.Sprintf("ListenUDP %[1]s:11812\ntls default {\n CACertificateFile %[2]s\n CertificateFile %[3]s\n CertificateKeyFile %[3]s\n}\n"+
			"client 127.0.0.1 {\n type udp\n secret %[4]s\n}\nserver meridian {\n host %[1]s\n type tls\n CertificateNameCheck off\n}\n"+
			"realm * {\n server meridian\n accountingServer meridian\n}\n", s.ip, s.ca, file, secret))
	startBuild(s.t, "sh", "-c", `PATH=$PATH:/usr/sbin exec radsecproxy -f -c "$0"`, conf).prints(s.t, "listening for udp", patience)
	s.admits(eapPeer{"PEAP", "anonymous", "anna", "anna-password", s.ca, true}, s.ip, 11812)
	if out, ok := radclient(s.t, s.ip+":11812", "auth", secret, "User-Name = anna", "User-Password = anna-password", "Message-Authenticator = 0x00"); !ok {
		s.t.Error(out)
	}
	s.report(s.ip+":11812", "anna", "by-radsec")
	s.charged("anna", "0.30")
	s.Post(radiusAccess+"/options", `{"peap":true,"ttls":true}`, nil)
	listens(false)
}

// testKeyRotation replaces the region's credential key, and then needs the server's key and the home server's secret.
func (s *realmSite) testKeyRotation() {
	ring := filepath.Join(s.dir, "keys", "regions", "main.ring")
	restartAfter := func(args ...string) {
		s.up.stop(s.t, patience)
		s.meridian(append(args, "--file", ring)...)
		s.file(filepath.Join("billing", "keys", "node.ring"), readFile(s.t, ring)+"\n")
		s.start()
	}
	restartAfter("keys", "add")
	var got struct {
		Sealed int
		Needed []int `json:"keys_needed"`
	}
	s.Post("/v1/regions/reseal", `{"region":"main"}`, &got)
	if want := 4 + 1 + 2; got.Sealed != want || !slices.Equal(got.Needed, []int{2}) { // subscriptions, the NAS, settings
		s.t.Errorf("reseal: %+v, want %d sealed and only key 2 needed", got, want)
	}
	restartAfter("keys", "drop", "1")
	s.admits(eapPeer{"PEAP", "anonymous", "anna", "anna-password", s.ca, true}, s.ip, 1812)
	s.answers("Received Access-Accept", "User-Name = bob@branch.example", `User-Password = "bob@branch.example-password"`)
}
