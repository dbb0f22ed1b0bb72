package edge

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"meridian/internal/pure/feed"
	"meridian/internal/setting/realm"
	"meridian/internal/takeover/shadow"
	"meridian/replication/link"
)

func TestAnyNodeGivesTheProxiedLoginsOfAll(t *testing.T) {
	home, r := newNOCRegion(t, 1), newNOCRegion(t, 3)
	home.put(feed.KindNAS, "nas", home.nas(r.cfgs[1].RadiusAuth.Addr()))
	home.put(feed.KindSubscription, "sub-cy", &feed.Subscription{
		ID: "sub-cy", Account: "acc-cy", Login: "cy", Offering: "flat", Password: home.cfgs[0].Ring.Seal(nil, []byte("pw"), []byte(feed.PasswordAAD("sub-cy"))),
	})
	r.put(feed.KindNAS, "nas", r.nas(r.source))
	route, _ := json.Marshal(realm.Route{Region: "front", Unknown: true, TimeoutMS: 10_000, Servers: []realm.Server{{
		Auth: home.cfgs[0].RadiusAuth.String(), Acct: home.cfgs[0].RadiusAcct.String(),
		Secret: r.cfgs[0].Ring.Seal(nil, []byte(nocSecret), []byte(realm.SecretAAD("old"))),
	}}})
	ref := feed.SettingRef{Kind: realm.KindRoute, Key: "old"}
	r.put(feed.KindOperator, ref.ID(), ref.Row(string(route)))

	cursor := shadow.Cursor{}
	collect := func() (page shadow.Page) {
		subject, _ := json.Marshal(cursor)
		body := r.nodes[2].answerCentre(link.Query{Kind: shadow.Query, Subject: string(subject)})
		if err := json.Unmarshal(body, &page); err != nil || strings.Contains(string(body), "mistyped") {
			t.Fatalf("%v: %s", err, body)
		}
		for _, a := range page.Answers {
			cursor[a.Node] = a.At
		}
		return page
	}
	r.login(1, "ann", "pw", nocSecret, true) // the region's own
	for _, password := range []string{"pw", "mistyped"} {
		r.login(1, "cy", password, nocSecret, true)
		var got []shadow.Answer
		r.until("the answer is collected", func() bool { got = collect().Answers; return len(got) > 0 })
		if a := got[0]; len(got) != 1 || a.Login != "cy" || a.Node != "north-2" || a.Accepted != (password == "pw") || a.Station != "02-00-5E-00-53-0c" {
			t.Errorf("with the password %s: %+v", password, got)
		}
	}
	r.stop(1)
	if page := collect(); len(page.Answers) > 0 || !slices.Contains(page.MissingNodes, "north-2") {
		t.Errorf("without a node: %+v", page)
	}
}
