package suite_test

import (
	"net/http"
	"slices"
	"strings"
	"testing"

	"meridian/central/core/access"
	"meridian/central/office/network/live"
	"meridian/central/office/testkit"
	"meridian/internal/setting/diameter/peer"
)

func TestDiameterPeers(t *testing.T) {
	c := testkit.Shared(t)
	const route, add = "/v1/nas/ims/diameter", "/console/regions/north/add-nas"
	admin := c.User("dina", access.Admin)
	form := func(groups string) []string {
		return []string{"id", "ims", "address", "192.0.2.5", "diameter", "true", "events", "sms", "rating_groups", groups}
	}
	for _, groups := range []string{"voice", "1=a\n1=b", "4294967296=a", "1=" + strings.Repeat("a", 65)} {
		if got := c.SubmitPage(admin, add, form(groups)...); got.Status == http.StatusSeeOther {
			t.Errorf("the rating groups %q were accepted", groups)
		}
		c.Refused(http.StatusNotFound, "GET", route, nil)
	}
	if got := c.SubmitPage(admin, add, form("100 = voice\r\n\r\n4294967295=<video>")...); got.Status != http.StatusSeeOther {
		t.Fatalf("status %d: %s", got.Status, got.Text())
	}
	get := func() (p live.DiameterPeer) {
		c.Get(route, &p)
		return p
	}
	if got, want := get(), []peer.RatingGroup{{Group: 100, Service: "voice"}, {Group: 1<<32 - 1, Service: "<video>"}}; got.Off ||
		got.Events != "sms" || !slices.Equal(got.RatingGroups, want) {
		t.Errorf("the peer is %+v", got)
	}
	for path, want := range map[string]string{"/console/nas/ims/connect": "3868", "/console/nas/ims/edit": "100=voice", "/console/regions/north": "Diameter"} {
		if page := c.Page(admin, path); !strings.Contains(page.Body, want) || strings.Contains(page.Body, "<video>") {
			t.Errorf("%s lacks %s, or has markup: %s", path, want, page.Text())
		}
	}
	c.Refused(http.StatusBadRequest, "POST", route, `{"rating_groups":[{"group":1,"service":"a\u0000"}]}`)
	c.User("southerner", access.NOC, "south").Refused(http.StatusForbidden, "POST", route, `{}`)

	c.Want("* [ims=exempt sos=exempt]", get().Realm, get().APNs)
	c.Refused(http.StatusBadRequest, "POST", route, `{"realm":"two words"}`)
	c.Refused(http.StatusBadRequest, "POST", route, `{"apns":[{"apn":"a","service":"x"},{"apn":"A","service":"y"}]}`)
	c.Post(route, `{"realm":"ocs.example","apns":[]}`, nil)
	c.Post(route, `{"events":"sms"}`, nil)
	c.Want("ocs.example []", get().Realm, get().APNs)

	c.Post(route, `{"off":true}`, nil)
	if got := get(); !got.Off || len(got.RatingGroups) > 0 {
		t.Errorf("after turning it off: %+v", got)
	}
	c.Post(route, `{}`, nil)
	c.Post("/v1/nas/remove", `{"nas":"ims"}`, nil)
	c.Post("/v1/nas", `{"id":"ims","region":"north","address":"192.0.2.5","vendor":"generic","secret":"a long secret"}`, nil)
	if got := get(); !got.Off {
		t.Errorf("a new NAS has the settings of the removed one: %+v", got)
	}
}
