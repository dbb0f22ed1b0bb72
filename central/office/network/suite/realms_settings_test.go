package suite_test

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"errors"
	"net/http"
	"strings"
	"testing"
	"time"

	"meridian/central/core/access"
	"meridian/central/core/accounts"
	"meridian/central/office/network/realms"
	"meridian/central/office/testkit"
)

const radiusRoute, radiusPage = realms.Path + "/north", "/console/radius-access/north"

func keyPair(t *testing.T, name string, lasts time.Duration) (certificate, key string) {
	private, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	testkit.Must(t, err)
	template := &x509.Certificate{Subject: pkix.Name{CommonName: name}, NotBefore: time.Now().Add(-48 * time.Hour), NotAfter: time.Now().Add(lasts),
		BasicConstraintsValid: true, IsCA: strings.HasSuffix(name, " CA")}
	der, certErr := x509.CreateCertificate(rand.Reader, template, template, private.Public(), private)
	keyDER, keyErr := x509.MarshalPKCS8PrivateKey(private)
	if err := errors.Join(certErr, keyErr); err != nil {
		t.Fatal(err)
	}
	return string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der})), string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: keyDER}))
}

func TestRealmSettings(t *testing.T) {
	c := testkit.Start(t)
	admin := c.User("ada", access.Admin)
	for _, nas := range []string{
		`"id":"one","address":"192.0.2.1","region":"north"`, `"id":"two","address":"192.0.2.2","region":"north"`,
		`"id":"far","address":"192.0.2.3","region":"south"`,
	} {
		c.Post("/v1/nas", `{`+nas+`,"vendor":"generic","secret":"a-long-enough-nas-secret"}`, nil)
	}
	c.Refused(http.StatusBadRequest, "POST", radiusRoute+"/options", `{"peap":true,"ttls":true,"radsec_port":2083}`)
	submit := func(path string, fields ...string) {
		t.Helper()
		if got := c.SubmitPage(admin, radiusPage+path, fields...); got.Status != http.StatusSeeOther {
			t.Fatalf("%s: status %d: %s", path, got.Status, got.Text())
		}
	}
	ca, _ := keyPair(t, "Devices CA", time.Hour)
	c.Refused(http.StatusBadRequest, "POST", radiusRoute+"/client-ca", realms.ClientCAChange{Certificates: ca})
	submit("/generate", "server_name", "radius.example.net")
	if got := c.Page(admin, radiusPage+"/ca"); !strings.HasPrefix(got.Body, "-----BEGIN CERTIFICATE-----") {
		t.Errorf("the CA is %.200s", got.Body)
	}
	cert, key := keyPair(t, "<script>uploaded", time.Hour)
	submit("/upload", "chain", cert, "key", key)
	submit("/options", "ttls", "true", "mschapv2", "vpn", "radsec_port", "2083")
	submit("/client-ca", "certificates", ca, "skip_revocation", "true")
	submit("/client", "nas", "one", "certificates", cert)
	submit("/route", "name", "old", "realms", "@Branch.example", "unknown", "true", "servers",
		"192.0.2.9\n192.0.2.10:1645 192.0.2.11:1646", "secret", "home-secret")
	submit("/route", "name", "old", "realms", "branch.example", "unknown", "true", "servers", "192.0.2.9")
	submit("/copy", "name", "dpi", "address", "192.0.2.20", "secret", "home-secret")
	submit("/copy", "name", "dpi", "address", "192.0.2.20", "nas", "one")
	for path, wants := range map[string][]string{
		radiusPage: {"script", "TTLS, EAP-TLS, EAP-MSCHAPv2", "Devices CA",
			"Revocation is not checked", "TCP 2083", "branch.example", "192.0.2.9:1812 192.0.2.9:1813", "192.0.2.20:1813"},
		radiusPage + "/client-ca":      {"BEGIN CERTIFICATE"},
		radiusPage + "/copy?name=dpi":  {"Only these NAS"},
		"/console/radius-access":       {"south", "TCP 2083"},
		radiusPage + "/route?name=old": {"192.0.2.9:1813"},
	} {
		got := c.Page(admin, path)
		for _, want := range wants {
			if !strings.Contains(got.Text(), want) || strings.Contains(got.Body, "<script>uploaded") {
				t.Errorf("%s lacks %q, or has markup from a name: %s", path, want, got.Text())
			}
		}
	}

	expired, expiredKey := keyPair(t, "expired", -time.Hour)
	expiredCA, _ := keyPair(t, "Old CA", -time.Hour)
	for _, bad := range []struct {
		path, field string
		body        any
	}{
		{"/certificate", "key", realms.CertificateUpload{Chain: cert, Key: expiredKey}},
		{"/certificate", "chain", realms.CertificateUpload{Chain: expired, Key: expiredKey}},
		{"/certificate", "chain", realms.CertificateUpload{Chain: key, Key: key}},
		{"/client-ca", "certificates", realms.ClientCAChange{Certificates: cert}},
		{"/client-ca", "certificates", realms.ClientCAChange{Certificates: ca + expiredCA}},
		{"/options", "mschapv2", `{"peap":true,"ttls":true,"mschapv2":"on"}`},
		{"/certificate/generate", "server_name", `{"server_name":"no name"}`},
		{"/radsec-clients", "certificates", realms.RadSecClientChange{NAS: "two", Certificates: cert}},
		{"/radsec-clients", "nas", realms.RadSecClientChange{NAS: "far", Certificates: expired}},
		{"/accounting-copies", "address", `{"name":"b","address":"192.0.2.20","secret":"s"}`},
		{"/accounting-copies", "secret", `{"name":"dpi","address":"192.0.2.21"}`},
		{"/accounting-copies", "nas", `{"name":"dpi","address":"192.0.2.20","nas":["far"]}`},
		{"/proxy-routes", "realms", `{"name":"b","realms":["BRANCH.example"],"servers":[{"auth":"192.0.2.9","secret":"s"}]}`},
		{"/proxy-routes", "unknown", `{"name":"b","unknown":true,"servers":[{"auth":"192.0.2.9","secret":"s"}]}`},
		{"/proxy-routes", "servers[0].auth", `{"name":"b","realms":["b"],"servers":[{"auth":"radius.example","secret":"s"}]}`},
		{"/proxy-routes", "servers[0].secret", `{"name":"old","realms":["b"],"servers":[{"auth":"192.0.2.99"}]}`},
	} {
		if got := c.Refused(http.StatusBadRequest, "POST", radiusRoute+bad.path, bad.body); got.Field != bad.field {
			t.Errorf("%s %v: %+v, want the field %s", bad.path, bad.body, got, bad.field)
		}
	}
	c.User("sam", access.Admin, "south").Refused(http.StatusForbidden, "POST", radiusRoute+"/options", `{"peap":true,"ttls":true}`)

	shown := c.Do("GET", "/v1/audit?limit=500", "", nil).Body + c.Do("GET", realms.Path, "", nil).
		Body + c.SubmitPage(admin, radiusPage+"/upload", "chain", "x", "key", key).Body
	if !strings.Contains(shown, "radius-access/north") || strings.Contains(shown, "home-secret") || strings.Contains(shown, strings.Split(key, "\n")[1]) {
		t.Errorf("the audit log lacks the changes, or a secret is shown: %s", shown)
	}
	submit("/remove-route?name=old", "_step", "confirm")
	submit("/remove-copy?name=dpi", "_step", "confirm")
	submit("/client", "nas", "one")
	submit("/client-ca", "certificates", "")
	var got realms.RadiusAccess
	c.Get(radiusRoute, &got)
	if len(got.Routes)+len(got.Clients)+len(got.Copies) != 0 || got.Options.PEAP || got.ClientCA != nil || got.Options.MSCHAPv2 != "vpn" {
		t.Errorf("after the removals: %+v", got)
	}
}

func TestASealedSettingNeedsItsKey(t *testing.T) {
	c := testkit.Start(t)
	check := func() error { return c.Env.Core.Accounts.CheckKeys(t.Context(), "north", "the file", nil) }
	before := check()
	c.Post(radiusRoute+"/proxy-routes", `{"name":"old","unknown":true,"servers":[{"auth":"192.0.2.9","secret":"s"}]}`, nil)
	if after := check(); before != nil || !errors.Is(after, accounts.ErrKeyNeeded) {
		t.Errorf("without keys: %v before the setting, and %v after it", before, after)
	}
}
