package moneytest

// handOverBarredLine gives a line away on 16 April. It returns the step that lifts the bar on 18 April.
func (w givenBackCases) handOverBarredLine() (unbar func()) {
	old, heir := w.of["barred"], w.of["heir"]
	heir.post("/v1/accounts/heir/credit-limit", object{"amount": "1000"}, nil)
	for kind, value := range map[string]string{"mac": "02:00:5e:10:00:01", "imsi": "262011234567890", "circuit": "eth 1/7"} {
		old.post("/v1/subscriptions/barred/identifiers", object{"type": kind, "value": value}, nil)
	}
	old.do("/v1/orders", object{"subscription": old.id, "action": "bar"}, nil)
	request := object{"process": "handover", "subscription": old.id, "customer": heir.id, "account": heir.id,
		"password": "secret12", "keep_identifiers": "mac,sim"}
	old.wantRefused("/v1/service-changes", request, "not a type of personal identifier")
	request["keep_identifiers"] = "imsi,alias"
	var made struct{ Subscription string }
	old.do("/v1/service-changes", request, &made)

	var identifiers struct{ Items []struct{ Type string } }
	heir.get("/v1/subscriptions/"+made.Subscription+"/identifiers", &identifiers)
	heir.want("the identifiers that have passed", identifiers.Items, "[{circuit} {imsi}]")
	return func() {
		heir.want("the barred line is let in", w.admits("barred", "secret12"), "false")
		heir.want("both holders", []amount{old.balance(old.id), heir.balance(heir.id)}, "[-8.40 0.00]")
		heir.do("/v1/orders", object{"subscription": made.Subscription, "action": "unbar"}, nil)
		heir.want("the unbarred line is let in", w.admits("barred", "secret12"), "true")
		heir.want("13 days from the unbarring", heir.balance(heir.id), "-15.60")
	}
}
