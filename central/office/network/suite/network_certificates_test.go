package suite_test

import (
	"encoding/json"
	"net/http"
	"strings"
	"testing"

	"meridian/central/core/access"
	"meridian/central/office/network/live"
	"meridian/central/office/testkit"
)

func TestRevokeCertificate(t *testing.T) {
	c := testkit.Shared(t)
	in := live.CertificateRevocation{Region: "north", Node: "north-2", Reason: "the server was stolen"}
	c.User("rita", access.NOC).Refused(http.StatusForbidden, "POST", live.RevokePath, in)
	c.Refused(http.StatusNotFound, "POST", live.RevokePath, live.CertificateRevocation{Region: "nowhere", Node: "all", Reason: "x"})
	c.Refused(http.StatusNotFound, "POST", live.RevokePath, live.CertificateRevocation{Region: "north", Node: "a/b", Reason: "x"})
	c.Refused(http.StatusBadRequest, "POST", live.RevokePath, live.CertificateRevocation{Region: "north", Reason: "x"})
	var out live.RevokedCertificates
	c.Post(live.RevokePath, in, &out)
	var region live.RegionDetails
	if c.Get("/v1/network/regions/north", &region); len(region.Revoked) != 1 || region.Revoked[0] != out {
		t.Errorf("revoked %+v, listed %+v", out, region.Revoked)
	}
	var audit json.RawMessage
	if c.Get("/v1/audit?limit=500", &audit); !strings.Contains(string(audit), in.Reason) {
		t.Errorf("the audit log lacks the reason: %s", audit)
	}
}

//meridian:deep
func TestRevokeCertificatePage(t *testing.T) {
	c := testkit.Start(t)
	b := c.Browser(access.Admin)
	b.Open("/console/regions/north")
	b.Click("Revoke a certificate")
	b.Check("revoke-certificate")
	b.Fill("Node", "all")
	b.Fill("Reason", "the site was broken into")
	b.Click("Revoke a certificate")
	b.See("The certificate was revoked.", "All nodes of the region")
	b.Check("region-revoked")
}
