package suite_test

import (
	"net/http"
	"strings"
	"testing"

	"meridian/central/office/sales/mass"
	"meridian/central/office/testkit"
)

func TestSplittingAMassChangeAvoidsNoApproval(t *testing.T) {
	t.Parallel()
	w := massWorld{testkit.Start(t)}
	anna, omar := w.Subscriber("Anna", "anna", "north", ""), w.Subscriber("Omar", "omar", "north", "")
	gone := w.Subscriber("Gone", "gone", "north", "")
	w.Post("/v1/orders", body{"subscription": gone.Subscription, "action": "terminate"}, nil)
	w.answer()
	w.Post(mass.Route+"/settings", body{"approval_above": 4}, nil)
	w.Post("/v1/roles", body{"name": "clerk", "limits": body{"balances:adjust": "10"},
		"permissions": strings.Fields("customers:read customers:write personal:read money:read balances:adjust")}, nil)
	clerk := w.User("clerk", "clerk", "north")
	start := func(request body) (m mass.MassChange, status int) {
		request["list"] = "accounts"
		m = previewMass(t, clerk.Client, request)
		status = clerk.Do(http.MethodPost, mass.Route+"/"+m.ID+"/start", m.ID, body{}).Status
		id := m.ID
		m = mass.MassChange{}
		w.Get(mass.Route+"/"+id, &m)
		return m, status
	}
	credit := func(key, account, amount string) int {
		request := body{"kind": "manual_credit", "amount": amount, "reason": "Outage"}
		return clerk.Do(http.MethodPost, "/v1/accounts/"+account+"/adjustments", key, request).Status
	}
	says := func(m mass.MassChange) string {
		var approval struct{ Says []string }
		w.Get("/v1/approvals/"+m.Proposal, &approval)
		return strings.Join(approval.Says, " ")
	}

	// An account's money adds up over single and mass changes, in both orders.
	w.Want("201", credit("first", anna.Account, "7"))
	m, status := start(body{"action": "credit", "amount": "4", "ids": []string{anna.Account}})
	w.Want("202", status)
	w.Contains(says(m), "clerk has already booked 7.00 today")
	m, status = start(body{"action": "credit", "amount": "4", "ids": []string{omar.Account}})
	awaitMass(t, w.Client, m.ID, massDone)
	w.Want("201 202 201", status, credit("second", omar.Account, "7"), credit("third", omar.Account, "6"))

	// One customer is counted so far. Two more are allowed, and a further three are not.
	_, status = start(body{"action": "tag", "tag": "one", "ids": []string{anna.Account, omar.Account}})
	w.Want("201", status)
	m, status = start(body{"action": "tag", "tag": "two", "all": true, "filter": "region=north"})
	w.Want("202 {accounts region=north}", status, *m.SelectedBy)
	w.Contains(says(m), "clerk has already changed 3 customers today")
	w.Want("[{ready the customer has left, or has never had a service 1}]", m.Notes)
	w.Contains(w.Page(clerk, "/console/mass-changes/"+m.ID).Text(), "region = north")

	// An approved change is not counted, and loses its filter.
	w.Post("/v1/proposals/decide", body{"id": m.Proposal, "outcome": "approved"}, nil)
	w.Want("true", awaitMass(t, w.Client, m.ID, massDone).SelectedBy == nil)
	_, status = start(body{"action": "tag", "tag": "three", "ids": []string{anna.Account}})
	w.Want("201", status)
}
