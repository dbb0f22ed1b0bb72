package suite_test

import (
	"testing"

	"meridian/central/core/access"
	"meridian/central/office/network/live"
	"meridian/central/office/testkit"
)

func TestCoAFollowsTheAddressOfItsNAS(t *testing.T) {
	c := testkit.Start(t)
	c.Post("/v1/nas", `{"id":"bng","region":"north","address":"192.0.2.1","vendor":"cisco","secret":"a-secret-1","coa":":1700"}`, nil)
	want := func(step, coa string) {
		t.Helper()
		var n live.NAS
		c.Get("/v1/nas/bng", &n)
		c.Equal(step, n.CoA, coa)
	}
	c.SubmitPage(c.User("nora", access.NOC), "/console/nas/bng/edit", "address", "192.0.2.2", "vendor", "cisco", "coa", "192.0.2.1:1700")
	want("in the form", "192.0.2.2:1700")
	for _, step := range []struct{ name, change, coa string }{
		{"another address", `"address":"2001:db8::1"`, "[2001:db8::1]:1700"},
		{"a prefix", `"address":"198.51.100.0/24"`, ":1700"},
		{"one device again", `"address":"192.0.2.3"`, "192.0.2.3:1700"},
		{"it is told to stay", `"address":"192.0.2.4","coa":"192.0.2.3:1700"`, "192.0.2.3:1700"},
		{"it was set apart", `"address":"192.0.2.5"`, "192.0.2.3:1700"},
	} {
		c.Post("/v1/nas/change", `{"nas":"bng",`+step.change+`}`, nil)
		want(step.name, step.coa)
	}
}
