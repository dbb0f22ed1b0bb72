package suite_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"meridian/central/office/kit/feature"
	"meridian/central/office/network/realms"
	"meridian/central/office/testkit"
)

// Each certificate is passed, and then replaced as the runbook says.
func TestCertificatesOfEAPAndRadSecRaiseAnAlarm(t *testing.T) {
	t.Parallel()
	const day = 24 * time.Hour
	c := testkit.Start(t)
	alarms := c.Env.Alarms()
	alarm := alarms[slices.IndexFunc(alarms, func(w feature.Watch) bool { return w.Name == "radius_certificate_expiring" })]
	says := func(want string) {
		t.Helper()
		c.Await(want, func() bool { return strings.HasPrefix(fmt.Sprint(alarm.Find(t.Context())), want) })
	}
	pem := func(name string, days int) string {
		certificate, _ := keyPair(t, name, time.Duration(days)*day)
		return certificate
	}
	upload := func(days int, cas string) {
		certificate, key := keyPair(t, "radius", time.Duration(days)*day)
		c.Post(radiusRoute+"/certificate", realms.CertificateUpload{Chain: certificate + cas, Key: key}, nil)
	}
	c.Post("/v1/nas", `{"id":"one","address":"192.0.2.1","region":"north","vendor":"generic","secret":"a-long-enough-nas-secret"}`, nil)

	upload(200, "")
	c.Pass(171 * day)
	says(`north: the server certificate "CN=radius" expires at`)
	c.Pass(30 * day)
	says(`north: the server certificate "CN=radius" expired at`)
	c.Post(radiusRoute+"/options", `{"peap":false,"ttls":false}`, nil)
	says("<nil>")

	c.Post(radiusRoute+"/options", `{"peap":true,"ttls":true,"radsec_port":2083}`, nil)
	upload(900, pem("Issuing CA", 210))
	says(`north: the server certificate's CA "CN=Issuing CA" expires at`)

	c.Post(radiusRoute+"/client-ca", realms.ClientCAChange{Certificates: pem("Devices CA", 205)}, nil)
	c.Post(radiusRoute+"/radsec-clients", realms.RadSecClientChange{NAS: "one", Certificates: pem("one", 203)}, nil)
	c.Pass(20 * day)
	says(`north: the RadSec certificate of NAS one "CN=one" expired at`)
	c.Post(radiusRoute+"/radsec-clients", realms.RadSecClientChange{NAS: "one", Certificates: pem("one", 900)}, nil)
	says(`north: the EAP-TLS CA "CN=Devices CA" expired at`)
	c.Post(radiusRoute+"/client-ca", realms.ClientCAChange{Certificates: pem("Devices CA", 900)}, nil)
	c.Post(radiusRoute+"/certificate/generate", `{"server_name":"radius.example.net"}`, nil)
	says("<nil>")
}
