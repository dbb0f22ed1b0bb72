package suite_test

import (
	"fmt"
	"net/http"
	"testing"

	"meridian/central/office/testkit"
	"meridian/internal/pure/journal"
)

func TestAnAddOnIsSoldWithAnyOfItsPlans(t *testing.T) {
	t.Parallel()
	w := massWorld{testkit.Start(t)}
	for _, plan := range []string{"slow", "fast", "other"} {
		w.publishFlat(plan, "20", "")
		w.flatSubscriberOn(plan, plan)
	}
	w.publishFlat("listed", "5", "requires_one_of: [slow, fast]")
	w.publishFlat("kind", "5", "requires_service: internet")
	w.publishFlat("calls", "5", "requires_service: voice")
	for _, x := range []struct{ account, addOn, refusal string }{
		{"slow", "listed", ""}, {"fast", "listed", ""}, {"other", "listed", "requires offering slow or fast"},
		{"other", "kind", ""}, {"other", "calls", "requires a plan with the service voice"},
	} {
		id := x.account + "-" + x.addOn
		sale := body{"id": id, "account": x.account, "home": "north", "login": id, "password": "secret", "offering": x.addOn}
		if x.refusal == "" {
			w.Post("/v1/subscriptions", sale, nil)
			continue
		}
		w.Contains(fmt.Sprint(w.Refused(http.StatusBadRequest, http.MethodPost, "/v1/subscriptions", sale)), x.refusal)
	}
}

func TestAnOfferingThatARegionCannotReadIsRefused(t *testing.T) {
	t.Parallel()
	w := testkit.Start(t)
	w.Settle("north", journal.Entry{Kind: journal.KindWatermark, Quantity: w.Now().Unix()}) // it states no level
	const addOn = `{id: tv, name: TV, currency: EUR, service: tv, requires_service: internet,
  recurring: [{name: fee, every: month, price: 5}]}`
	w.Contains(fmt.Sprint(w.Refused(http.StatusConflict, http.MethodPost, "/v1/offerings", addOn)), "feature level 10", "north")
}
