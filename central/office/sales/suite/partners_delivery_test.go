package suite_test

import (
	"context"
	"crypto/sha256"
	"fmt"
	"net/http"
	"net/netip"
	"slices"
	"testing"
	"time"

	"meridian/central"
	"meridian/central/api"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/office/insight/assurance"
	"meridian/central/office/platform/regionsettings"
	"meridian/central/office/sales/changes"
	"meridian/central/office/support/partners"
	"meridian/central/office/testkit"
	"meridian/central/office/testkit/portaltest"
	"meridian/internal/setting/entitlement"
)

//meridian:deep
func TestPartnerPlatforms(t *testing.T) {
	t.Parallel()
	s := openTVShop(t)
	for _, step := range []func(tvShop){statesFollowTheService, lateSuspension, orderWaitsForThePlatform, nightlyComparison, fileDriver, mediaServer,
		bundleSale, failingPlatform, platformSettings} {
		step(s)
	}
}

func statesFollowTheService(s tvShop) {
	ann := s.Subscriber("Ann", "ann-tv", "north", "50.00")
	s.confirms(ann, "false [basic news] 2")
	payFee(s.World, ann, "home", 30)
	s.confirms(ann, "true [basic news] 2")
	s.Pass(time.Second)
	renewed := payFee(s.World, ann, "home", 60)
	s.Await("the renewal arrives", func() bool { return s.tv.held(ann.Subscription).PaidUntil.Equal(renewed) })

	sport := testkit.Subscriber{Account: ann.Account, Subscription: "ann-sport"}
	s.Post("/v1/subscriptions", body{
		"id": sport.Subscription, "account": ann.Account, "home": "north", "login": "ann-sport", "password": "secret",
		"offering": "sport",
	}, nil)
	payFee(s.World, sport, "sport", 30)
	s.confirms(ann, "true [basic news sport] 3")
	s.execute(sport, body{"action": "terminate"})
	s.confirms(ann, "true [basic news] 2")
	s.Equal("the add-on as a viewer", s.tv.held(sport.Subscription).Revision, int64(0))

	s.Post("/v1/subscriptions/"+ann.Subscription+"/pauses", body{"until": s.Now().AddDate(0, 0, 9).Format(time.DateOnly)}, nil)
	s.Exec(`DELETE FROM orders WHERE subscription = $1 AND action = 'resume'`, ann.Subscription) // it is not due
	s.answer(ann.Subscription, "executed", "")
	s.confirms(ann, "false [basic news] 2")
	s.Contains(s.Page(s.agent, "/console/customers/"+ann.Customer).Text(), "Wanted Confirmed", "Cinema", "Off Paused")
	s.execute(ann, body{"action": "change_offering", "offering": "metered"})
	s.confirms(ann, "false [] 0")

	s.Post("/v1/offerings/metered/packages", body{"platform": s.tv.ID, "packages": []string{"free"}}, nil)
	s.confirms(ann, "false [free] 0")
	s.execute(ann, body{"action": "terminate"})
	s.confirms(ann, "false [] 0")
	s.Equal("reason", viewerOf(s.World, ann, s.tv.ID).Wanted.Reason, "terminated")
}

// lateSuspension has the suspension stuck in a proxy until the resumption is confirmed.
func lateSuspension(s tvShop) {
	for _, naive := range []bool{false, true} {
		bob := s.watching(fmt.Sprint("bob-", naive))
		s.tv.do(func() { s.tv.naive, s.tv.status, s.tv.delayed = naive, http.StatusGatewayTimeout, nil })
		s.execute(bob, body{"action": "bar"})
		s.Await("the delivery fails", func() bool { return viewerOf(s.World, bob, s.tv.ID).Error != "" })
		v := viewerOf(s.World, bob, s.tv.ID)
		s.Want("barred true true", v.Wanted.Reason, v.Confirmed.Active, v.Pending)
		s.Contains(s.Page(s.User(fmt.Sprint("boss-", naive), access.Admin), "/console/partner-platforms").Text(), "Failing", "status 504")

		s.execute(bob, body{"action": "unbar"})
		s.Await("the service resumes", func() bool { return viewerOf(s.World, bob, s.tv.ID).Wanted.Active })
		s.tv.do(func() { s.tv.status = 0 })
		s.Pass(time.Minute)
		s.confirms(bob, "true [basic news] 2")
		s.tv.do(func() { s.tv.apply(s.tv.delayed[0]) })
		s.Equal("active after the late suspension", s.tv.held(bob.Subscription).Active, !naive)
		s.Pass(3 * time.Minute)
		s.confirms(bob, "true [basic news] 2")
	}
	s.tv.do(func() { s.tv.naive = false })
}

func orderWaitsForThePlatform(s tvShop) {
	s.Post("/v1/offerings/northern/packages", body{"platform": s.tv.ID, "packages": []string{"north"}}, nil)
	eve := s.watching("eve")
	s.tv.do(func() { s.tv.status = http.StatusServiceUnavailable })
	clerk := s.as(s.agent.Token)
	path := clerk.start(body{"process": "plan_change", "subscription": eve.Subscription})
	clerk.reach(path, changes.Activation)
	clerk.Post(path+"/activation", body{}, nil)
	s.answer(eve.Subscription, "executed", "")
	s.Await("the delivery is repeated", func() bool {
		s.Pass(10 * time.Second)
		return s.Number(`SELECT attempts FROM partner_viewers WHERE subscription = $1`, eve.Subscription) > 1
	})
	o := clerk.order(path)
	s.Want("waiting Cinema", o.State, o.Platform)
	s.tv.do(func() { s.tv.status = 0 })
	s.Pass(10 * time.Minute)
	clerk.await(path)
	s.Want("[north]", s.tv.held(eve.Subscription).Packages)
}

func nightlyComparison(s tvShop) {
	lost, free, ahead := s.watching("lost"), s.watching("free"), s.watching("ahead")
	s.execute(free, body{"action": "bar"})
	s.confirms(free, "false [basic news] 2")
	s.tv.do(func() {
		delete(s.tv.viewers, lost.Subscription)
		on, more := s.tv.viewers[free.Subscription], s.tv.viewers[ahead.Subscription]
		on.Active, more.Packages, more.Revision = true, []string{"everything"}, 1<<50
		s.tv.viewers[free.Subscription], s.tv.viewers[ahead.Subscription] = on, more
		s.tv.viewers["stranger"] = partners.HeldViewer{Subscription: "stranger", Active: true}
	})
	s.Post(platformsRoute+"/compare", body{}, nil)
	var p partners.PartnerPlatform
	s.Await("the comparison ends", func() bool { s.Get(s.tv.path, &p); return p.ComparedAt != nil })
	s.confirms(lost, "true [basic news] 2")
	s.confirms(free, "false [basic news] 2")
	s.confirms(ahead, "true [basic news] 2")

	s.Post("/v1/assurance/runs", body{}, nil)
	var cases api.List[assurance.AssuranceCase]
	s.Await("the cases are opened", func() bool { s.Get("/v1/assurance/cases?rule=partner-difference", &cases); return len(cases.Items) > 0 })
	got := map[string]string{}
	for _, c := range cases.Items {
		got[c.Subject] = c.Difference + " " + c.Amount
	}
	s.Want(fmt.Sprint(map[string]string{lost.Subscription: "not_served 20.00", free.Subscription: "active_without_service 20.00",
		ahead.Subscription: "other_terms 20.00", "stranger": "unknown 0.00"}), got)
}

func fileDriver(s tvShop) {
	kim := s.watching("kim")
	var p partners.PartnerPlatform
	s.Post(platformsRoute, body{"name": "Library", "driver": "file"}, &p)
	s.Post("/v1/offerings/home/packages", body{"platform": p.ID, "packages": []string{"books", "audio"}}, nil)
	s.Await("the state is worked out", func() bool { return viewerOf(s.World, kim, p.ID).Pending })
	revision, path := viewerOf(s.World, kim, p.ID).Wanted.Revision, platformsRoute+"/"+p.ID
	s.Contains(s.Do(http.MethodGet, path+"/export", "", nil).Body, fmt.Sprintf("%s,%s,%d,true,,audio books,0,20", kim.Subscription, kim.Account, revision))
	var result partners.PartnerReportResult
	s.Post(path+"/report", body{"viewers": []body{
		{"subscription": kim.Subscription, "revision": revision, "active": true, "packages": []string{"books", "audio"}}, {"subscription": "x", "active": true},
	}}, &result)
	s.Want("{1 1} false", result, viewerOf(s.World, kim, p.ID).Pending)

	s.refuses(http.StatusConflict, "id", path+"/delete", body{})
	s.Post("/v1/offerings/home/packages", body{"platform": p.ID}, nil)
	s.Post(path+"/delete", body{}, nil)
	s.Await("its viewers are deleted", func() bool { return s.Number(`SELECT count(*) FROM partner_viewers WHERE platform = $1`, p.ID) == 0 })
}

// mediaServer checks what the nodes are sent. Package edge tests their answers.
func mediaServer(s tvShop) {
	lee := s.watching("lee")
	var p partners.PartnerPlatform
	s.Post(platformsRoute, body{"name": "Streams", "driver": "flussonic", "streams": []string{"basic: one, film-*"}}, &p)
	s.Post("/v1/offerings/home/packages", body{"platform": p.ID, "packages": []string{"basic"}}, nil)
	path := "/v1/subscriptions/" + lee.Subscription + "/viewer-tokens"
	var first, second api.List[partners.ViewerToken]
	s.Await("there is a token", func() bool { s.Get(path, &first); return len(first.Items) == 1 })
	valid := func(text string) (ok bool) {
		s.Tx(func(ctx context.Context, tx store.Tx) error {
			server, err := regionsettings.Get[entitlement.MediaServer](ctx, tx, regionsettings.Ref{Kind: entitlement.KindServer, Key: p.ID})
			testkit.Must(s.T, err)
			hash := sha256.Sum256([]byte(p.Secret))
			s.Want("true true", slices.Equal(server.KeyHash, hash[:]), server.Includes(server.Grants["home"].Packages, "film-2"))
			generation := s.Text(`SELECT coalesce(max(value), '') FROM region_settings WHERE kind = $1`, string(entitlement.KindToken))
			token, _ := entitlement.ParseToken(text)
			ok = server.Issued(token, generation) && token.Subscription == lee.Subscription
			return nil
		})
		return ok
	}
	s.Want("true", valid(first.Items[0].Token))
	s.Post(path, body{}, &second)
	token := second.Items[0].Token
	s.Want("false true", valid(first.Items[0].Token), valid(token))
	s.Contains(s.Page(s.agent, "/console/customers/"+lee.Customer+"/viewer-tokens/"+lee.Subscription).Text(), token)
	site := portaltest.New(s.T, s.centre)
	s.Contains(site.SignIn(lee.Customer).Page("/my/services").Text(), token)
	s.Lacks(site.View(s.agent, lee.Customer).Page("/my/services").Text(), token)
	s.Lacks(s.Do(http.MethodGet, "/v1/audit?limit=1000", "", nil).Body, token, p.Secret, s.tv.Secret)
}

func platformSettings(s tvShop) {
	s.refuses(http.StatusBadRequest, "url", platformsRoute, body{"name": "No address"})
	s.refuses(http.StatusBadRequest, "streams", platformsRoute, body{"name": "M", "driver": "flussonic", "streams": []string{"no colon"}})
	s.refuses(http.StatusBadRequest, "driver", s.tv.path, body{"name": "Cinema", "driver": "file"})
	s.refuses(http.StatusBadRequest, "packages", "/v1/offerings/home/packages", body{"platform": s.tv.ID, "packages": []string{"two words"}})
	var result partners.PartnerTest
	s.Post(s.tv.path+"/test", body{}, &result)
	s.Want("{true }", result)
	s.Post(s.tv.path+"/secret", body{}, nil)
	s.Post(s.tv.path+"/test", body{}, &result)
	s.Want("{false the platform responded with status 401}", result)
}

func TestSandboxReachesNoPlatform(t *testing.T) {
	t.Parallel()
	w := testkit.Start(t, testkit.SandboxAt(t, time.Date(2027, time.March, 3, 10, 0, 0, 0, time.UTC)), func(cfg *central.Config) {
		cfg.Outside.PrivateTargets = []netip.Prefix{netip.MustParsePrefix("127.0.0.1/32")}
	})
	tv := newStandIn(w)
	w.Post("/v1/offerings/home/packages", body{"platform": tv.ID, "packages": []string{"basic"}}, nil)
	ann := w.Subscriber("Ann", "ann", "north", "50.00")
	payFee(w, ann, "home", 30)
	w.Await("the state counts as confirmed", func() bool { v := viewerOf(w, ann, tv.ID); return v.Confirmed != nil && v.Confirmed.Active })
	w.Post(tv.path+"/test", body{}, nil)
	w.Want("[platform.test viewer.state] 0", w.Texts(`SELECT DISTINCT topic FROM sandbox_outbox WHERE kind = 'partner'
		ORDER BY 1`), tv.held(ann.Subscription).Revision)
}

//meridian:deep
func TestBrowserPartnerPlatforms(t *testing.T) {
	s := openTVShop(t)
	ann := s.watching("ann-tv")
	b := s.centre.Browser(access.Admin)
	b.Open("/console/partner-platforms")
	b.Click("Cinema")
	b.Click("Send a test")
	b.See("The platform accepted the test.", "Working", ann.Subscription)
	b.Check("partner-platform")

	b.Open("/console/partner-platforms/new")
	b.Click("Media server (Flussonic)")
	b.Fill("Name", "A media server")
	b.Fill("Streams of each package", "basic: one, two")
	b.Click("Save")
	b.See("/v1/play/")
	b.Open("/console/catalog/home")
	b.Click("Edit packages")
	b.Check("partner-packages")
	b.Fill("Packages", "basic, kids")
	b.Fill("Devices at once", "3")
	b.Click("Save")
	b.See("The packages were saved.", "kids")
	s.Await("the plan's subscribers follow", func() bool { return s.Number(`SELECT count(*) FROM partner_viewers`) == 2 })
	b.Open("/console/customers/" + ann.Customer)
	b.Check("partner-customer")
	b.Click("Show token")
	b.Click("Replace token")
	b.See("The token was replaced.")
}
