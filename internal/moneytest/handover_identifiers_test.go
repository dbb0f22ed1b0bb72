package moneytest

// handOverIdentifiers passes on the line's circuit and the chosen SIM card, but not the old holder's MAC address.
func (w givenBackCases) handOverIdentifiers() {
	old, heir := w.of["seller"], w.of["heir"]
	heir.post("/v1/accounts/heir/credit-limit", object{"amount": "1000"}, nil)
	for kind, value := range map[string]string{"mac": "02:00:5e:10:00:01", "imsi": "262011234567890", "circuit": "eth 1/7"} {
		old.post("/v1/subscriptions/seller/identifiers", object{"type": kind, "value": value}, nil)
	}
	request := object{"process": "handover", "subscription": old.id, "customer": heir.id, "account": heir.id,
		"password": "secret12", "keep_identifiers": "mac,sim"}
	old.wantRefused("/v1/service-changes", request, "not a type of personal identifier")
	request["keep_identifiers"] = "imsi,alias"
	var made struct{ Subscription string }
	old.do("/v1/service-changes", request, &made)

	var identifiers struct{ Items []struct{ Type string } }
	heir.get("/v1/subscriptions/"+made.Subscription+"/identifiers", &identifiers)
	old.want("the handover", made.Subscription != "", "true")
	heir.want("the identifiers that have passed", identifiers.Items, "[{circuit} {imsi}]")
}
