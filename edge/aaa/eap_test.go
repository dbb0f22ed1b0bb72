package aaa

import (
	"cmp"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"meridian/internal/pure/region/loginrule"
	"meridian/internal/pure/tariff"
	"meridian/internal/setting/realm"
	"meridian/radius"
	"meridian/radius/attr"
	"meridian/radius/radtest"
	"meridian/radius/vendor"
)

const (
	accepted = "accepted"
	asVPN    = "-N61:d:5" // NAS-Port-Type Virtual; eapol_test's own is Wi-Fi
)

// tlsVersions are the lines by which a peer chooses TLS 1.2 and 1.3.
var tlsVersions = []string{`phase1="tls_disable_tlsv1_3=1"`, `phase1="tls_disable_tlsv1_3=0"`}

// peer returns the settings of alice's device. Later lines replace earlier ones.
func peer(lines ...string) string {
	return "network={\nkey_mgmt=WPA-EAP\nidentity=\"alice\"\npassword=\"alicepw\"\nca_cert=\"REGION-CA.pem\"\ndomain_match=\"radius.noc.test\"\n" +
		strings.Join(lines, "\n") + "\n}\n"
}

func certified(file string, lines ...string) string {
	return peer(append(lines, "eap=TLS", `client_cert="`+file+`.pem"`, `private_key="`+file+`.key"`)...)
}

func (s *eapSite) sample(name string) string {
	content, err := os.ReadFile(filepath.Join("testdata", "eap", name))
	s.must(err)
	return string(content)
}

// lastLogin returns the newest line of the login log as "LOGIN accepted" or "LOGIN REASON".
func (n *node) lastLogin() string {
	all := allLogins(n.handler)
	if len(all) == 0 {
		return "nothing"
	}
	return all[0].Login + " " + cmp.Or(all[0].Reason, all[0].Result)
}

// expect logs in with eapol_test, which also compares the session keys. An option with "=" is for its environment.
func (s *eapSite) expect(login, outcome, conf string, options ...string) {
	s.t.Helper()
	s.write("peer.conf", []byte(conf))
	cmd := exec.CommandContext(s.t.Context(), "eapol_test", "-c", "peer.conf", "-a", "127.0.0.1", "-p", fmt.Sprint(s.server.AuthAddr().Port()), "-s", secret)
	cmd.Dir, cmd.Env = s.dir, os.Environ()
	for _, option := range options {
		if strings.Contains(option, "=") {
			cmd.Env = append(cmd.Env, option)
		} else {
			cmd.Args = append(cmd.Args, option)
		}
	}
	began := time.Now()
	out, err := cmd.CombinedOutput()
	admitted := outcome == accepted || outcome == causeGarden.reason
	want := map[bool]string{true: "MPPE keys OK: 1  mismatch: 0", false: "(Access-Reject)"}[admitted]
	if got := s.lastLogin(); got != login+" "+outcome || allLogins(s.handler)[0].At.Before(began) ||
		(err == nil) != admitted || !strings.Contains(string(out), want) {
		s.t.Errorf("the log has %q, want %s %s; eapol_test: %v\n%s%s", got, login, outcome, err, conf, out[max(0, len(out)-700):])
	}
}

//meridian:deep
func TestEAPWithPasswords(t *testing.T) {
	t.Parallel()
	s := newEAPSite(t)
	hashed := s.subscriberWith("hashed", "alicepw", "flat")
	hashed.NTHash = nil
	s.feed(hashed, s.subscriberWith("barred", "alicepw", "flat"))
	s.bar("barred")
	for _, file := range []string{"eapol-eap-mschapv2.conf", "eapol-ttls-mschapv2.conf", "eapol-ttls-eapmschapv2.conf", "eapol-noems.conf"} {
		s.expect("alice", accepted, s.sample(file), asVPN)
	}
	for _, method := range []string{"eap=MSCHAPV2", "eap=PEAP", "eap=TTLS\nphase2=\"auth=MSCHAPV2\"", "eap=TTLS\nphase2=\"autheap=MSCHAPV2\""} {
		var port []string
		if method == "eap=MSCHAPV2" {
			port = []string{asVPN}
		}
		for _, version := range tlsVersions {
			s.expect("alice", accepted, peer(method, version, `anonymous_identity="barred"`), port...)
			s.expect("alice", "password", peer(method, version, `password="wrong"`), port...)
		}
		s.expect("nobody", "unknown", peer(method, `identity="nobody"`), port...)
		s.expect("barred", "barred", peer(method, `identity="barred"`, `anonymous_identity="alice"`), port...)
		s.expect("hashed", "no_nt_hash", peer(method, `identity="hashed"`), port...)
	}
}

//meridian:deep
func TestWhoIsOfferedMSCHAPv2WithoutATunnel(t *testing.T) {
	t.Parallel()
	s, bare := newEAPSite(t), peer("eap=MSCHAPV2")
	options := func(value string) { s.putSetting(realm.KindOptions, realm.Single, value) }
	s.expect("alice", "eap_no_method", bare) // on Wi-Fi, by default
	s.expect("alice", accepted, bare, asVPN)
	options(`{"peap":true,"mschapv2":"off"}`)
	s.expect("alice", "eap_no_method", bare, asVPN)
	options(`{}`) // a certificate for RadSec alone
	s.expect("alice", "eap_off", bare, asVPN)
	s.trust(s.ca, true) // and for EAP-TLS
	s.expect("alice", "eap_no_method", bare, asVPN)
	options(`{"peap":true,"mschapv2":"vpn"}`)
	s.expect("alice", "eap_no_method", bare)
	s.expect("alice", accepted, bare, asVPN)
	s.putSetting(realm.KindCertificate, realm.Single, "")
	s.expect("alice", "eap_off", bare)
	s.expect("alice", accepted, bare, asVPN)
	options("")
	s.expect("alice", "eap_off", bare, asVPN)
}

//meridian:deep
func TestEAPRefusalsNameTheirCause(t *testing.T) {
	t.Parallel()
	s := newEAPSite(t)
	s.issue("other", nil, asCA)
	s.write("noems.cnf", []byte(s.sample("eap-no-extended-master-secret.openssl.cnf")))
	s.expect("alice", "eap_no_ems", s.sample("eapol-noems.conf"), "OPENSSL_CONF=noems.cnf")
	s.expect("alice", "eap_no_method", peer("eap=MD5"))
	s.expect("alice", "eap_no_method", certified("other"))
	for _, inner := range []string{"auth=CHAP", "auth=MSCHAP", "autheap=GTC"} {
		s.expect("alice", "eap_inner_method", peer("eap=TTLS", `phase2="`+inner+`"`))
	}
	s.expect("alice", "eap_inner_method", peer("eap=PEAP", `phase2="auth=GTC"`))
	s.expect("alice", "eap_tls_version", peer("eap=PEAP", `phase1="tls_disable_tlsv1_0=0 tls_disable_tlsv1_2=1 tls_disable_tlsv1_3=1"`))
	s.expect("alice", "eap_tls_version", peer("eap=PEAP", `openssl_ciphers="AES128-SHA"`))
	for _, version := range tlsVersions {
		s.expect("alice", "eap_server_refused", peer("eap=PEAP", version, `ca_cert="other.pem"`))
		s.expect("alice", "eap_server_refused", peer("eap=TTLS", `phase2="auth=PAP"`, version, `domain_match="other.test"`))
	}
	s.setCertificate(expired)
	s.expect("alice", "eap_server_expired", peer("eap=PEAP"))

	send := func(state []byte) radtest.Reply {
		r, err := s.exchange(radius.CodeAccessRequest, s.server.AuthAddr(), func(b *attr.Builder, _ [16]byte) {
			b.String(attr.UserName, "guest")
			b.Bytes(attr.EAPMessage, []byte("\x02\x01\x00\x0a\x01guest"))
			if state != nil {
				b.Bytes(attr.State, state)
			}
		})
		s.must(err)
		return r
	}
	state := send(nil).Attributes.Bytes(attr.State)
	s.handler.realms.eap.Sweep(time.Now().Add(time.Hour))
	first := s.lastLogin()
	if send(state); first != "guest eap_abandoned" || s.lastLogin() != "guest eap_lost" {
		t.Errorf("the log has %q after the time-out, and then %q", first, s.lastLogin())
	}
}

//meridian:deep
func TestEAPTLSGoesByTheCertificate(t *testing.T) {
	t.Parallel()
	s := newEAPSite(t)
	s.feed(prepaid("metered", tariff.Bytes, micros, 1<<30, 1<<20))
	s.feed(s.subscriber("bob", "flat"), s.subscriber("barred", "flat"), s.subscriber("broke", "metered"))
	s.bar("barred")
	s.putSetting(loginrule.KindRules, loginrule.RulesKey(""), show(loginrule.Rules{Realms: []string{"isp.test"}}))
	root := s.issue("root", nil, asCA)
	branch := s.issue("branch", root, asCA)
	s.trust(root, false)
	lost := s.issue("lost", root, named("bob"))
	s.write("eap.crl", slices.Concat(s.crl(root, 24*time.Hour, lost), s.crl(branch, 24*time.Hour)))
	for _, login := range []string{"bob", "barred", "broke", "nobody"} {
		s.issue(login, root)
	}
	s.issue("deep", branch, named("bob"))
	s.issue("mail", root, named(""), func(c *x509.Certificate) { c.EmailAddresses = []string{"bob@isp.test"} })
	s.issue("old", root, named("bob"), expired)
	s.issue("foreign", s.issue("impostor", nil, asCA, named("root")), named("bob"))
	s.issue("server", root, named("bob"), func(c *x509.Certificate) { c.ExtKeyUsage = []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth} })
	s.issue("nameless", root, named(""), func(c *x509.Certificate) { c.Subject.Organization = []string{"bob"} })
	for _, c := range []struct{ file, login, outcome string }{ // the outer identity is always alice
		{"bob", "bob", accepted}, {"deep", "bob", accepted}, {"mail", "bob@isp.test", accepted},
		{"barred", "barred", "barred"}, {"broke", "broke", "no_balance"}, {"nobody", "nobody", "unknown"},
		{"lost", "bob", "eap_revoked"}, {"old", "bob", "eap_expired"}, {"foreign", "bob", "eap_unknown_ca"},
		{"server", "bob", "eap_unfit_certificate"}, {"nameless", "alice", "eap_unfit_certificate"},
	} {
		for _, version := range tlsVersions {
			s.expect(c.login, c.outcome, certified(c.file, version, "fragment_size=300"))
		}
	}
	s.write("noems.cnf", []byte(s.sample("eap-no-extended-master-secret.openssl.cnf")))
	for _, cipher := range []string{"AES128-GCM-SHA256", "AES256-GCM-SHA384", "AES128-SHA"} {
		s.expect("bob", accepted, certified("bob", `openssl_ciphers="ECDHE-ECDSA-`+cipher+`"`), "OPENSSL_CONF=noems.cnf")
	}
	s.write("eap.crl", slices.Concat(s.crl(root, 24*time.Hour, branch), s.crl(branch, 24*time.Hour)))
	s.expect("bob", "eap_revoked", certified("deep"))
	s.write("eap.crl", s.crl(root, 24*time.Hour))
	s.expect("bob", "eap_no_crl", certified("deep"))

	s.putSetting(loginrule.KindHandover, s.subscriber("bob", "flat").ID, show(time.Now().Add(-30*time.Minute).Unix()))
	s.issue("heir", root, named("bob"), func(c *x509.Certificate) { c.NotBefore = time.Now().Add(-time.Minute) })
	for _, version := range tlsVersions {
		s.expect("bob", "eap_earlier_holder", certified("bob", version))
		s.expect("bob", accepted, certified("heir", version))
	}
}

//meridian:deep
func TestEAPTLSFollowsTheRevocationFile(t *testing.T) {
	t.Parallel()
	s := newEAPSite(t)
	alice, day := s.issue("alice", s.ca), 24*time.Hour
	revoked := s.crl(s.ca, day, alice)
	der, _ := pem.Decode(revoked)
	s.trust(s.ca, false)
	for _, step := range []struct {
		what    string
		file    []byte
		outcome string
		alarm   bool
	}{
		{"no file", nil, "eap_no_crl", true},
		{"a list", s.crl(s.ca, day), accepted, false},
		{"half of the next", revoked[:len(revoked)/2], accepted, true},
		{"all of it", revoked, "eap_revoked", false},
		{"an empty file", []byte{}, "eap_revoked", true},
		{"a list that ends soon", s.crl(s.ca, time.Hour), accepted, true},
		{"DER", der.Bytes, "eap_revoked", false},
		{"an expired list", s.crl(s.ca, -time.Hour), "eap_no_crl", true},
		{"that and a newer one", slices.Concat(s.crl(s.ca, -time.Hour), s.crl(s.ca, day)), accepted, false},
		{"a list with another's signature", s.crl(s.issue("impostor", nil, asCA, named("REGION-CA")), day), "eap_no_crl", false},
	} {
		if step.file != nil {
			s.write("eap.crl", step.file)
		}
		if err := s.handler.CRLProblem(); (err != nil) != step.alarm {
			t.Errorf("with %s, the alarm is %v", step.what, err)
		}
		s.expect("alice", step.outcome, certified("alice"))
	}
	s.write("eap.crl", nil)
	s.trust(s.ca, true)
	s.expect("alice", accepted, certified("alice"))
	s.must(s.handler.CRLProblem())
}

func TestUnsupportedCredentialsAreNamed(t *testing.T) {
	n := newNode(t, vendor.Generic)
	for want, fill := range map[string]func(*attr.Builder){
		"kamailio digest": func(b *attr.Builder) {
			b.String(206, strings.Repeat("0", 32))
			b.String(207, "\x01\x0aisp.test")
		},
		"rfc5090 digest":    func(b *attr.Builder) { b.String(103, strings.Repeat("0", 32)) },
		"ann mschap_v1":     func(b *attr.Builder) { b.VSA(attr.VendorMicrosoft, attr.MSCHAPResponse, make([]byte, 50)) },
		"ann no_credential": func(*attr.Builder) {},
		"ann several_credentials": func(b *attr.Builder) {
			b.Bytes(attr.UserPassword, make([]byte, 16))
			b.Bytes(attr.CHAPPassword, make([]byte, 17))
		},
	} {
		r, err := n.exchange(radius.CodeAccessRequest, n.server.AuthAddr(), func(b *attr.Builder, _ [16]byte) {
			b.String(attr.UserName, strings.Fields(want)[0])
			fill(b)
		})
		if got := n.lastLogin(); err != nil || r.Code != radius.CodeAccessReject || got != want {
			t.Errorf("%v, %v: the log has %q, want %q", r.Code, err, got, want)
		}
	}
}

// One router serves 802.1X and PPPoE, and signs only what it must.
func TestEAPDoesNotLockOutUnsignedPAP(t *testing.T) {
	n := newNode(t, vendor.Mikrotik, flat("flat", 2))
	n.feed(n.subscriber("n01", "flat"))
	pap := func(b *attr.Builder, authenticator [16]byte) {
		b.String(attr.UserName, "n01")
		b.UserPassword([]byte("pw-n01"), []byte(secret), authenticator)
	}
	identity := func(b *attr.Builder, _ [16]byte) {
		b.String(attr.UserName, "guest")
		b.Bytes(attr.EAPMessage, []byte("\x02\x01\x00\x0a\x01guest"))
	}
	for i, x := range []radtest.Exchange{{Fill: pap}, {Fill: identity, MA: true}, {Fill: pap}} {
		x.Code, x.To, x.Secret = radius.CodeAccessRequest, n.server.AuthAddr(), []byte(secret)
		ctx, stop := n.untilDropped()
		r, err := n.nas.Exchanger().Do(ctx, x)
		if stop(nil); err != nil || (r.Code == radius.CodeAccessReject) != x.MA {
			t.Errorf("request %d: %v, %v", i+1, r.Code, err)
		}
	}
}
