package moneytest

import (
	"strconv"
	"testing"
	"time"
)

// Each row is imported on 11 April. Every plan costs 30.00 a period, and 49.00 to set up.
func TestAnImportContinuesTheOldSystemsServices(t *testing.T) {
	t.Parallel()
	s := newSandbox(t, time.Date(2027, time.April, 11, 10, 0, 0, 0, berlin()))
	s.post("/v1/billing/tax/default", object{"country": "DE", "percent": "19", "code": "STD"})
	const setUp = "one_time: [{name: connection, price: 49.00, tax: STD}]"
	for id, period := range map[string]string{
		"days": calendarMonth, "whole": "every: month, anchor: calendar", "own": "every: month, anchor: anniversary",
		"year": "every: year",
	} {
		s.post("/v1/offerings?urgent=test", speedPlan(id, 100, "30.00, "+period, setUp))
	}
	type standing struct {
		online  bool
		balance string
	}
	cases := []struct {
		id, plan, balance string
		more              object
		april12, may2     standing
	}{
		{"covered", "days", "50.00", nil, standing{true, "50.00"}, standing{true, "20.00"}},
		{"covered-whole", "whole", "50.00", nil, standing{true, "50.00"}, standing{true, "20.00"}},
		{"not-charged", "days", "50.00", object{"paid_until": "2027-04-10"}, standing{true, "30.00"}, standing{true, "0.00"}},
		{"empty", "days", "0", nil, standing{true, "0.00"}, standing{false, "0.00"}},
		{"paid", "days", "40.00", object{"paid_until": "2027-04-30"}, standing{true, "40.00"}, standing{true, "10.00"}},
		{"paid-to-the-first", "whole", "40.00", object{"paid_until": "2027-05-01"}, standing{true, "40.00"}, standing{true, "10.00"}},
		{"paid-today", "own", "0", object{"paid_until": "2027-04-11"}, standing{false, "0.00"}, standing{false, "0.00"}},
		{"paid-long", "own", "40.00", object{"paid_until": "2027-05-02"}, standing{true, "40.00"}, standing{true, "40.00"}},
		{"unpaid", "own", "0", object{"paid_until": "2027-03-31"}, standing{false, "0.00"}, standing{false, "0.00"}},
		{"since-the-20th", "own", "5.00", object{"since": "2021-03-20T00:00:00+01:00"}, standing{true, "5.00"}, standing{false, "5.00"}},
		{"covered-since", "own", "50.00", object{"since": "2021-03-20T00:00:00+01:00"}, standing{true, "50.00"}, standing{true, "20.00"}},
		{"year-since", "year", "50.00", object{"since": "2021-09-20T00:00:00+02:00"}, standing{true, "50.00"}, standing{true, "50.00"}},
		{"unblocked", "days", "50.00", object{"status": "blocked"}, standing{false, "50.00"}, standing{true, "20.00"}},
		{"blocked", "days", "100.00", object{"status": "Blocked"}, standing{false, "100.00"}, standing{false, "100.00"}},
		{"suspended-with-money", "days", "100.00", object{"status": "suspended"}, standing{false, "100.00"}, standing{false, "100.00"}},
		{"suspended", "own", "0", object{"status": "suspended"}, standing{false, "0.00"}, standing{true, "0.00"}},
	}
	var rows []object
	for _, x := range cases {
		row := object{"name": x.id, "login": x.id, "password": "secret", "offering": x.plan, "balance": x.balance,
			"region": mainRegion, "customer_id": x.id, "account_id": x.id, "subscription_id": x.id}
		for field, value := range x.more {
			row[field] = value
		}
		rows = append(rows, row)
	}
	var result struct {
		Errors      []struct{ Field string }
		Blocked     int
		AssumedPaid int    `json:"assumed_paid"`
		FirstFeesBy string `json:"first_fees_by"`
	}
	of := func(id string) *customer { return &customer{client: s.client(), site: s, t: t, id: id} }
	for _, plan := range []string{"own", "year"} { // these rows have no billing day
		rows = append(rows, object{"name": "Yu", "login": plan, "password": "secret", "offering": plan, "region": mainRegion})
	}
	for _, route := range []string{"/v1/imports/subscribers/check", "/v1/imports/subscribers"} {
		of("").do(route, object{"rows": rows}, &result)
		refused := len(result.Errors) == 2 && result.Errors[0].Field == "paid_until" && result.Errors[1].Field == "paid_until"
		if !refused || result.Blocked != 3 || result.AssumedPaid != 8 || result.FirstFeesBy != "2027-09-20" {
			t.Fatalf("%s says %+v", route, result)
		}
	}

	s.post("/v1/nas", object{"id": exampleNAS, "region": mainRegion, "address": "127.0.0.1", "vendor": "generic", "secret": "demo-secret"})
	check := func(id, day string, want standing) {
		c := of(id)
		c.want(id+"'s balance on "+day, c.balance(id), want.balance)
		c.want(id+" is online on "+day, c.testLogin().Reason == "", strconv.FormatBool(want.online))
	}
	s.advance(object{"to": "2027-04-12T10:00:00+02:00"})
	for _, x := range cases {
		check(x.id, "12 April", x.april12)
	}
	of("suspended").pay("30.00", "")
	of("").do("/v1/orders", object{"subscription": "unblocked", "action": "unbar", "reason": "cleared"}, nil)
	s.advance(object{"to": "2027-05-02T10:00:00+02:00"})
	for _, x := range cases {
		check(x.id, "2 May", x.may2)
	}
	s.verify()
}

// No warning is turned on.
func TestEveryRiseIsAnnounced(t *testing.T) {
	t.Parallel()
	s := newSandbox(t, time.Date(2027, time.January, 10, 10, 0, 0, 0, berlin()))
	s.post("/v1/billing/tax/default", object{"country": "DE", "percent": "19", "code": "STD"})
	publish := func(id, fee, more string) {
		s.post("/v1/offerings?urgent=test", speedPlan(id, 100, fee+", cancel: unused, "+calendarMonth, more))
	}
	of := func(id string) *customer { return &customer{client: s.client(), site: s, t: t, id: id} }
	for _, plan := range []string{"rises", "at-once", "falls", "offer", "moved"} {
		publish(plan, "119.00", "")
		of(plan).open(plan)
	}
	publish("dearer", "149.00", "")
	publish("rises", "149.00", "valid_from: 2027-01-20")
	publish("at-once", "149.00", "")
	publish("falls", "99.00", "valid_from: 2027-01-20")
	publish("offer", "99.00", "valid_from: 2027-01-11\nvalid_until: 2027-02-01")
	s.settle()
	of("moved").moveTo("dearer", "period_end")
	of("joins-later").open("rises")
	s.advance(object{"to": "2027-01-11T10:00:00+01:00"})
	s.advance(object{"to": "2027-01-14T10:00:00+01:00"})
	for _, x := range []struct{ id, kind, want string }{
		{"rises", "price.changed", "149.00"}, {"at-once", "price.changed", "149.00"}, {"falls", "price.changed", ""},
		{"offer", "price.changed", "119.00"}, {"joins-later", "price.changed", "149.00"}, {"moved", "plan.altered", "30.00"},
	} {
		var list struct {
			Items []struct{ Kind, Amount string }
		}
		s.client().get("/v1/customers/"+x.id+"/history?limit=100", &list)
		var amounts string
		for _, e := range list.Items {
			if e.Kind == x.kind {
				amounts += e.Amount
			}
		}
		of(x.id).want("the notices of "+x.id, amounts, x.want)
	}
}
