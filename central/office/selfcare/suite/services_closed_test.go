package suite_test

import (
	"fmt"
	"net/http"
	"testing"

	"meridian/central"
	"meridian/central/core/access"
	"meridian/central/office/sales/advisor"
)

func TestSelfCareSellsOnlyWhatWasOpened(t *testing.T) {
	t.Parallel()
	const (
		opened = "eligibility: {channels: [office, self-care]}"
		office = "eligibility: {channels: [office]}"
		silent = "grandfathered: false"
	)
	w := servicesWorld{start(t, func(*central.Config) {})}
	marketer := w.User("mona", access.Marketer)
	publish := func(id, price, terms string) {
		plan := fmt.Sprintf(`{id: %[1]s, name: %[1]s, currency: EUR, service: internet, overrun: owed, %[3]s,
			recurring: [{name: fee, price: "%[2]s", every: month}], profile: {session_limit: 1, interim: 60s}}`,
			id, price, terms)
		var made struct{ Proposal struct{ ID string } }
		if marketer.Post("/v1/offerings", plan, &made); made.Proposal.ID != "" { // a price of zero needs approval
			w.Post("/v1/proposals/decide", object{"id": made.Proposal.ID, "outcome": "approved"}, nil)
		}
	}
	publish("old", "10.00", silent)
	publish("old-edited", "10.00", silent)
	publish("old-closed", "10.00", silent)
	publish("old-free", "0.00", silent)
	publish("old-staff", "10.00", silent)
	w.Exec(`UPDATE offerings SET opt_in = false WHERE id LIKE 'old%'`) // as release 0.5.0 published them
	publish("old-edited", "11.00", silent)
	publish("old-closed", "10.00", office)
	publish("old-closed", "11.00", silent)
	publish("new", "10.00", silent)
	publish("new-opened", "10.00", opened)
	publish("new-free", "0.00", opened)
	publish("new-staff", "10.00", opened)
	publish("new-shell", "10.00", opened)
	for id, attribute := range map[string]string{
		"old-staff":  "Service-Type = Administrative-User",
		"new-staff":  "Service-Type = NAS-Prompt-User",
		"new-shell":  `Cisco-AVPair += "shell:priv-lvl=15"`,
		"new-opened": `Cisco-AVPair += "ip:vrf-id=internet"`,
	} {
		w.Post("/v1/radius/attributes", object{"offering": id, "attributes": []string{attribute}}, nil)
	}

	c := w.customer("ann", "home")
	w.Want("[new-opened old old-edited]", c.plans())
	var advice advisor.Advice
	w.Post("/v1/plan-advice", advisor.Needs{Subscription: c.ids.Subscription, Channel: "self-care"}, &advice)
	advised := map[string]bool{}
	for _, o := range advice.Options {
		advised[o.Offering] = true
	}
	w.Want("map[new-opened:true old:true old-edited:true]", advised)

	for id, why := range map[string]string{
		"new": "not sold in channel self-care", "old-closed": "not sold in channel self-care",
		"new-free": "costs nothing", "old-free": "costs nothing", "new-staff": "as staff", "old-staff": "as staff",
		"new-shell": "as staff",
	} {
		w.Contains(c.Refused(http.StatusBadRequest, "POST", c.route+"/plan", object{"offering": id}).Message, "not on offer")
		// An operator's own shop or bot names the channel.
		change := object{"subscription": c.ids.Subscription, "action": "change_offering", "offering": id, "channel": "self-care"}
		w.Contains(w.Refused(http.StatusBadRequest, "POST", "/v1/orders", change).Message, why)
		sale := object{"account": c.ids.Account, "home": "north", "login": id, "password": "secret", "offering": id, "channel": "self-care"}
		w.Contains(w.Refused(http.StatusBadRequest, "POST", "/v1/subscriptions", sale).Message, why)
		delete(sale, "channel")
		w.Post("/v1/subscriptions", sale, nil)
	}
}
