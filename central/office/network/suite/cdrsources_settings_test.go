package suite_test

import (
	"net/http"
	"strings"
	"testing"

	"meridian/central/core/access"
	"meridian/central/office/network/cdrsources"
	"meridian/central/office/testkit"
)

func withPBX(c *testkit.World) *testkit.World {
	c.Post("/v1/nas", `{"id":"pbx","address":"192.0.2.1","region":"north","vendor":"generic","secret":"a-long-enough-nas-secret"}`, nil)
	return c
}

func TestSourcesAreSetUpAndChecked(t *testing.T) {
	c := withPBX(testkit.Shared(t))
	noc, stranger := c.User("cora", access.NOC, "north"), c.User("sam", access.NOC, "south")
	listed := func(u testkit.User) bool {
		return strings.Contains(u.Do("GET", cdrsources.Path, "", nil).Body, "pbx")
	}
	page := c.SubmitPage(noc, "/console/cdr-sources/edit", "nas", "pbx", "format", "csv", "zone", "UTC",
		"columns.subscriber", "Caller", "columns.start", "When", "columns.seconds", "Length")
	if !strings.Contains(c.Page(noc, "/console/cdr-sources/edit?nas=pbx").Body, `value="Caller"`) || !listed(noc) || listed(stranger) {
		t.Fatalf("after %s", page.Text())
	}
	for field, body := range map[string]string{
		"zone":            `"format":"asterisk","zone":"Mars"`,
		"from":            `"format":"asterisk","zone":"UTC","from":"today"`,
		"columns.cost":    `"format":"asterisk","zone":"UTC","columns":{"cost":"3"}`,
		"columns.start":   `"format":"csv","zone":"UTC","columns":{"subscriber":"1"}`,
		"columns.seconds": `"format":"csv","zone":"UTC","columns":{"subscriber":"1","start":"2","seconds":"Length"}`,
	} {
		if got := noc.Refused(http.StatusBadRequest, "POST", cdrsources.Path, `{"nas":"pbx",`+body+`}`); got.Field != field {
			t.Errorf("%s: %+v", body, got)
		}
	}
	const source = `{"nas":"pbx","format":"asterisk","zone":"UTC"}`
	stranger.Refused(http.StatusForbidden, "POST", cdrsources.Path, source)
	if c.SubmitPage(noc, "/console/cdr-sources/remove?nas=pbx", "_step", "confirm"); listed(noc) {
		t.Error("the source was not removed")
	}
	noc.Post(cdrsources.Path, source, nil)
	if c.Post("/v1/nas/remove", `{"nas":"pbx"}`, nil); listed(noc) {
		t.Error("the source outlives its NAS")
	}
	c.Refused(http.StatusBadRequest, "POST", cdrsources.Path, source)
}
