package suite_test

import (
	"net/url"
	"os"
	"strings"
	"testing"

	"meridian/central/api"
	"meridian/central/core/access"
	"meridian/central/office/network/replies"
	"meridian/central/office/testkit"
	"meridian/internal/setting/reply"
	"meridian/radius/nasprofile"
)

// The test uploads the dictionaries of the installed FreeRADIUS.
//
//meridian:deep
func TestSettingsAreCheckedAndKeptToRegions(t *testing.T) {
	t.Parallel()
	c := testkit.Start(t)
	ada, bob := c.Subscriber("Ada", "ada", "north", "1.00"), c.Subscriber("Bob", "bob", "south", "1.00")
	c.Post("/v1/nas", `{"id":"bng","region":"north","address":"192.0.2.9","vendor":"generic","secret":"a long secret"}`, nil)
	noc, chief := c.User("nina", access.NOC, "north"), c.User("chief", access.NOC)
	for _, vendor := range strings.Fields("mikrotik cisco erx huawei alcatel.sr chillispot wispr microsoft rfc2865 ericsson.ab") {
		text, err := os.ReadFile("/usr/share/freeradius/dictionary." + vendor)
		testkit.Must(t, err)
		chief.Post(replies.DictionariesPath, testkit.Body{"name": vendor, "text": "\ufeff" + strings.ReplaceAll(string(text), "\n", "\r\n")}, nil)
	}
	accept := strings.Join(nasprofile.Builtin("generic").Spec().Accept, "\r\n")
	for _, form := range [][]string{
		{"/profiles/edit?name=generic", "name", "se100", "region", "north", "accept", accept + "\r\nContext-Name = isp", "identify", "Acct-Session-Id"},
		{"/edit?nas=bng", "profile", "se100"},
		{"/edit?offering=home&region=north", "attributes", "Framed-MTU = 1492"},
		{"/edit?subscription=" + ada.Subscription, "attributes", `Filter-Id = "<b>, x"`},
		{"/choose", "kind", "subscription", "id", "ada"},
		{"/gardens/edit?region=north", "filter", "pay", "reasons", "unpaid"},
	} {
		if page := c.SubmitPage(noc, "/console/replies"+form[0], form[1:]...); page.Status >= 400 {
			t.Fatalf("%s: %s", form[0], page.Text())
		}
	}
	mtu := []string{"Framed-MTU = 1400"}
	chief.Post(replies.AttributesPath, testkit.Body{"subscription": bob.Subscription, "attributes": mtu}, nil)
	chief.Post(replies.GardensPath, testkit.Body{"region": "south", "filter": "pay"}, nil)

	for _, x := range []struct {
		user       testkit.User
		path, want string
		body       testkit.Body
	}{
		{noc, replies.AttributesPath, "line 2", testkit.Body{"nas": "bng", "attributes": []string{"", "No-Such = 1"}}},
		{noc, replies.AttributesPath, "exactly one", testkit.Body{"nas": "bng", "offering": "home"}},
		{noc, replies.AttributesPath, "no such profile", testkit.Body{"nas": "bng", "profile": "none"}},
		{noc, replies.AttributesPath, "forbidden", testkit.Body{"offering": "home", "attributes": mtu}},
		{noc, replies.AttributesPath, "forbidden", testkit.Body{"subscription": bob.Subscription, "region": "north"}},
		{chief, replies.AttributesPath, "not_found", testkit.Body{"offering": "none", "attributes": mtu}},
		{noc, replies.ProfilesPath, "forbidden", testkit.Body{"name": "cisco", "accept": mtu, "identify": mtu}},
		{chief, replies.ProfilesPath, "Acct-Interim-Interval", testkit.Body{"name": "cisco", "accept": mtu, "identify": mtu}},
		{noc, replies.ProfilesPath + "/remove", "NAS bng uses", testkit.Body{"name": "se100", "region": "north"}},
		{chief, replies.DictionariesPath + "/remove", "profile se100 needs", testkit.Body{"name": "ericsson.ab"}},
		{chief, replies.DictionariesPath, "profile se100 needs", testkit.Body{"name": "ericsson.ab", "text": "ATTRIBUTE Other 200 string"}},
		{chief, replies.DictionariesPath, "already defined", testkit.Body{"name": "x", "text": "ATTRIBUTE Filter-Id 200 string"}},
		{chief, replies.DictionariesPath, "line 2", testkit.Body{"name": "x", "text": "\n$INCLUDE other"}},
		{noc, replies.GardensPath, "cannot replace", testkit.Body{"region": "north", "filter": "x", "reasons": []string{"password"}}},
		{noc, replies.GardensPath, "out of range", testkit.Body{"region": "north", "filter": "x", "speed_kbps": -1}},
	} {
		if got := x.user.Do("POST", x.path, "", x.body); got.Status/100 != 4 || !strings.Contains(got.Body, x.want) {
			t.Errorf("%s %v: %d %s", x.path, x.body, got.Status, got.Body)
		}
	}
	noc.Refused(409, "GET", reply.TestPath+"?nas=bng&login=ada", nil)

	for path, want := range map[string]string{
		"replies": "&lt;b&gt;, x", "replies/profiles": "Context-Name = isp", "replies/dictionaries?contains=context-n": "Context-Name",
		"replies/gardens": "The fee is not paid", "replies/edit?offering=home&region=north": "Framed-MTU = 1492</textarea>",
		"replies/edit?subscription=" + ada.Subscription: "Service ada", "test-login?nas=bng": "does not respond", "test-login": `<option value="bng"`,
	} {
		if page := c.Page(noc, "/console/"+path); !strings.Contains(page.Body+page.Text(), want) || strings.Contains(page.Body, "south") {
			t.Errorf("%s lacks %q, or shows another region: %s", path, want, page.Text())
		}
	}

	owners := func() (all string) {
		for page := (api.List[replies.ListedAttributes]{}); ; {
			after := page.Next
			page.Items = nil
			noc.Get(replies.AttributesPath+"?limit=1&after="+url.QueryEscape(after), &page)
			if all += page.Items[0].NAS + page.Items[0].Offering + page.Items[0].Login + " "; page.Next == "" {
				return all
			}
		}
	}
	if got := owners(); got != "bng home ada " {
		t.Errorf("the lists are of %s", got)
	}
	noc.Post("/v1/nas/remove", testkit.Body{"nas": "bng"}, nil)
	noc.Post(replies.AttributesPath, testkit.Body{"subscription": ada.Subscription}, nil)
	c.SubmitPage(noc, "/console/replies/profiles/remove?name=se100&region=north", "_step", "confirm")
	chief.Post(replies.DictionariesPath+"/remove", testkit.Body{"name": "ericsson.ab"}, nil)
	if got := owners(); got != "home " {
		t.Errorf("after the removals, the lists are of %s", got)
	}
}
