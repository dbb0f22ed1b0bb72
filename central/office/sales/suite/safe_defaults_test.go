package suite_test

import (
	"context"
	"net/http"
	"testing"

	"meridian/central/base/store"
	"meridian/central/core/accounts/imports"
	"meridian/central/office/network/replies"
	"meridian/central/office/platform/regionsettings"
	"meridian/central/office/sales/mass/retire"
	"meridian/central/office/support/partners"
	"meridian/central/office/testkit"
	"meridian/internal/setting/entitlement"
)

func TestAMassChargeSkipsCustomersWhoHaveLeft(t *testing.T) {
	t.Parallel()
	w := massWorld{testkit.Start(t)}
	var ids []string
	leave := map[string]func(){}
	for _, name := range []string{"stays", "left", "leaves"} {
		s := w.Subscriber(name, name, "north", "90")
		ids = append(ids, s.Account)
		leave[name] = func() {
			w.Post("/v1/orders", body{"subscription": s.Subscription, "action": "terminate"}, nil)
			w.answer()
		}
	}
	leave["left"]()
	charge := func(force bool) body {
		return body{"action": "charge", "amount": "5", "tax_code": "", "list": "accounts", "ids": ids, "force": force}
	}
	const note = " the customer has left, or has never had a service"
	m := w.preview(charge(false))
	w.Equal("the preview", w.rows(m), "leaves ready; left skipped"+note+"; stays ready")
	leave["leaves"]()
	w.Equal("the run", w.rows(w.run(m, massDone)), "leaves failed"+note+"; left skipped"+note+"; stays done")
	w.Equal("on request", w.run(w.preview(charge(true)), massDone).Rows["done"], 3)
}

func TestARetirementKeepsReplyAttributes(t *testing.T) {
	t.Parallel()
	w := massWorld{testkit.Start(t)}
	w.publishFlat("old", "20", "")
	w.publishFlat("near", "21", "")
	w.publishFlat("far", "25", "")
	w.flatSubscriber("anna")
	set := func(plan, region string, lines ...string) {
		w.Post(replies.AttributesPath, body{"offering": plan, "region": region, "attributes": lines}, nil)
	}
	terms := body{"plans": []string{"old"}, "targets": []string{"near", "far"}}
	before := forecastPlans(t, w.Client, terms)
	set("old", "", "Filter-Id = family", `Cisco-AVPair += "ip:vrf-id=home"`)
	w.Equal("a wave of an earlier forecast", w.rows(w.wave(before)), "anna skipped the new plan lacks reply attributes of the old one")
	for _, x := range []struct {
		name, plan, region string
		lines              []string
		want               string
	}{
		{"one is missing", "near", "", []string{"Filter-Id = family"}, retire.Attributes},
		{"another pair", "near", "", []string{"Filter-Id = family", `Cisco-AVPair += "ip:addr-pool=a"`}, retire.Attributes},
		{"in another region", "far", "south", []string{"Filter-Id = a", `Cisco-AVPair += "ip:vrf-id=b"`}, retire.Attributes},
		{"other values", "far", "north", []string{"if ppp: Filter-Id := a", `Cisco-AVPair += "ip:vrf-id=b"`}, "far"},
	} {
		set(x.plan, x.region, x.lines...)
		move := forecastPlans(t, w.Client, terms).Moves[0]
		w.Equal(x.name, move.Target+move.Reason, x.want)
	}
}

func TestAnOwnPriceHasItsPlansPackages(t *testing.T) {
	t.Parallel()
	s := openTVShop(t)
	var server partners.PartnerPlatform
	s.Post(platformsRoute, body{"name": "Streams", "driver": "flussonic", "streams": []string{"basic: one"}}, &server)
	s.Post("/v1/offerings/home/packages", body{"platform": server.ID, "packages": []string{"basic"}}, nil)
	acme := testkit.Subscriber{Customer: "acme", Account: "acme", Subscription: "acme"}
	s.Post("/v1/customers", body{"id": "acme", "kind": "company", "name": "Acme"}, nil)
	s.Post("/v1/accounts", body{"id": "acme", "customer": "acme", "currency": "EUR"}, nil)
	massWorld{s.World}.publishFlat("acme-home", "19", "price_of: home\ncompany: acme\neligibility: {customer_types: [company]}")
	s.Post("/v1/subscriptions", body{"id": "acme", "account": "acme", "home": "north", "login": "acme", "password": "secret",
		"offering": "acme-home"}, nil)
	payFee(s.World, acme, "acme-home", 30)
	s.confirms(acme, "true [basic news] 2")
	ref := regionsettings.Ref{Kind: entitlement.KindServer, Key: server.ID}
	told := func() (media *entitlement.MediaServer) {
		s.Tx(func(ctx context.Context, tx store.Tx) (err error) {
			media, err = regionsettings.Get[entitlement.MediaServer](ctx, tx, ref)
			return err
		})
		return media
	}
	media := told()
	s.Equal("the own price in the regions", media.Grants["acme-home"].Packages, "[basic]")
	delete(media.Grants, "acme-home") // as 0.5.0 has left it
	s.Tx(func(ctx context.Context, tx store.Tx) error { return regionsettings.Put(ctx, s.Env, tx, ref, media) })
	s.Upgrade("partners.own-prices")
	s.Equal("the own price after the upgrade", told().Grants["acme-home"].Packages, "[basic]")
	for _, x := range []struct {
		plan     string
		packages []string
		want     string
	}{
		{"home", []string{"films"}, "true [films] 0"},
		{"acme-home", nil, "false [] 0"},
		{"acme-home", []string{"films"}, "true [films] 0"}, // it follows the plan again
		{"home", []string{"news"}, "true [news] 0"},
	} {
		s.Post("/v1/offerings/"+x.plan+"/packages", body{"platform": s.tv.ID, "packages": append([]string{}, x.packages...)}, nil)
		s.confirms(acme, x.want)
	}
}

func TestALoginCannotBeAnothersAlias(t *testing.T) {
	t.Parallel()
	w := massWorld{testkit.Start(t)}
	anna := w.Subscriber("Anna", "anna", "north", "")
	w.Post("/v1/subscriptions/"+anna.Subscription+"/identifiers", body{"type": "alias", "value": "shop"}, nil)
	w.Post("/v1/customers", body{"id": "bo", "kind": "individual", "name": "Bo"}, nil)
	w.Post("/v1/accounts", body{"id": "bo", "customer": "bo", "currency": "EUR"}, nil)
	for route, request := range map[string]body{
		"/v1/subscriptions": {"account": "bo", "home": "north", "login": "shop", "password": "secret", "offering": "home"},
		"/v1/service-changes": {"process": "new_connection", "customer": "bo", "account": "bo", "region": "north",
			"login": "shop", "password": "secret", "offering": "home"},
	} {
		w.Equal(route, w.Refused(http.StatusConflict, http.MethodPost, route, request).Field, "login")
	}
	var result imports.Result
	row := imports.Row{Name: "Bo", Login: "shop", Password: "secret", Offering: "home", Region: "north"}
	w.Post("/v1/imports/subscribers", body{"rows": []imports.Row{row}}, &result)
	if len(result.Errors) != 1 || result.Errors[0].Field != "login" {
		t.Errorf("the import says %+v", result)
	}
	southern := w.Subscriber("Bo", "shop", "south", "")
	move := body{"subscription": southern.Subscription, "action": "move", "to": "north"}
	w.Contains(w.Refused(http.StatusConflict, http.MethodPost, "/v1/orders", move).Message, "alias")
}
