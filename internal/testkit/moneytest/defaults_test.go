package moneytest

import (
	"encoding/json"
	"fmt"
	"slices"
	"testing"
	"time"

	"meridian/internal/web/webtest"
)

// route is a way by which staff work. Its functions give only what has no default.
type route struct {
	name    string
	limit   func(account string)
	charge  func(account string)
	noTax   func(account string)
	preview func()               // of a billing run
	outage  func()               // of all regions
	nas     func(address string) // with the CoA port 3799
}

func consoleRoute(b *webtest.Browser) route {
	adjust := func(account, tax string) {
		b.Open("/console/customers/" + account + "/adjust")
		b.Tick("Manual charge", true)
		b.Fill("Amount with tax", "119.00")
		b.Fill("Reason", "visit")
		if tax != "" {
			b.Fill("Tax code", tax)
		}
		b.Click("Continue")
		b.Click("Book 119.00 EUR")
	}
	return route{
		name: "console",
		limit: func(account string) {
			b.Open("/console/customers/" + account + "/credit-limit")
			b.Click("Continue")
			b.Click("Apply")
		},
		charge: func(account string) { adjust(account, "") },
		noTax:  func(account string) { adjust(account, "No tax") },
		preview: func() {
			b.Open("/console/billing/new-run")
			b.Click("Preview")
		},
		outage: func() {
			b.Open("/console/outages/new")
			b.Fill("Title", "Cable")
			b.Tick("All regions", true)
			b.Fill("Message to customers", "Sorry")
			b.Click("Announce an outage")
		},
		nas: func(address string) {
			b.Open("/console/regions/main/add-nas")
			b.Fill("Name", "console")
			b.Fill("Address", address)
			b.Fill("Vendor", "generic")
			b.Click("Save")
		},
	}
}

func apiRoute(s *sandbox) route {
	return route{
		name:  "api",
		limit: func(account string) { s.post("/v1/accounts/"+account+"/credit-limit", object{}) },
		charge: func(account string) {
			s.post("/v1/accounts/"+account+"/adjustments", object{"kind": "manual_charge", "amount": "119", "reason": "visit"})
		},
		noTax: func(account string) {
			s.post("/v1/accounts/"+account+"/adjustments",
				object{"kind": "manual_charge", "amount": "119", "reason": "visit", "tax_code": noTax})
		},
		preview: func() { s.post("/v1/billing/runs", object{"preview": true}) },
		outage:  func() { s.post("/v1/outages", object{"title": "Cable", "all_regions": true, "text": "Sorry"}) },
		nas: func(address string) {
			s.post("/v1/nas", object{"id": "api", "region": mainRegion, "address": address, "vendor": "generic",
				"secret": forecastSecret, "coa": ":3799"})
		},
	}
}

func ctlRoute(s *sandbox) route {
	return route{
		name:  "ctl",
		limit: func(account string) { s.run("ctl", "credit", "limit", account) },
		charge: func(account string) {
			s.run("ctl", "adjust", "charge", account, "--amount", "119", "--reason", "visit")
		},
		noTax: func(account string) {
			s.run("ctl", "adjust", "charge", account, "--amount", "119", "--reason", "visit", "--tax-code", noTax)
		},
		preview: func() { s.run("ctl", "billing", "run", "--preview") },
		nas: func(address string) {
			s.run("ctl", "nas", "create", "--id", "ctl", "--address", address, "--no-radius", "--coa", ":3799")
		},
	}
}

func massRoute(c *customer) route {
	change := func(account string, terms object) { c.mass(terms, "accounts", account) }
	return route{
		name:   "mass",
		limit:  func(account string) { change(account, object{"action": "credit_limit", "amount": "50", "force": true}) },
		charge: func(account string) { change(account, object{"action": "charge", "amount": "119"}) },
		noTax:  func(account string) { change(account, object{"action": "charge", "amount": "119", "tax_code": noTax}) },
	}
}

// taxes lists the amount and the tax of each line of a document.
func (c *customer) taxes(id string) (lines []string) {
	for _, l := range c.printed(id).Lines {
		lines = append(lines, fmt.Sprint(l.Amount, "/", l.Tax))
	}
	return lines
}

func TestEveryRouteHasTheSameDefaults(t *testing.T) {
	t.Parallel()
	s := newSandbox(t, time.Date(2028, time.January, 10, 9, 0, 0, 0, time.UTC))
	s.post("/v1/offerings", "{id: home, name: Home, currency: EUR, recurring: [{name: fee, price: 59.50, every: month}]}")
	s.post("/v1/billing/tax/default", object{"country": "DE", "percent": "19"})
	c := &customer{client: s.client(), site: s, t: t}
	var settings struct{ Scheduled bool }
	c.get("/v1/billing/settings", &settings)
	c.want("scheduled billing after the first setting of the tax", settings.Scheduled, "true")

	for i, r := range []route{consoleRoute(s.signIn("owner")), apiRoute(s), ctlRoute(s), massRoute(c)} {
		dueDates{c}.newAccount(r.name, object{"kind": "individual", "emails": []string{r.name + "@example.org"}})
		r.limit(c.id)
		var credit struct {
			Kind  string
			Limit amount `json:"credit_limit"`
		}
		c.get("/v1/accounts/"+c.id+"/credit", &credit)
		c.want(r.name+": the kind of limit", credit.Kind, "usage")
		c.want(r.name+": the limit", credit.Limit, "50.00")

		c.do("/v1/service-changes", dueDates{c}.sale(c.id, "home", "now"), nil)
		r.charge(c.id)
		c.bill()
		c.want(r.name+": the fee and a charge", c.taxes(c.invoice.ID), "[59.50/9.50 119.00/19.00]")
		r.noTax(c.id)
		c.bill()
		c.want(r.name+": a charge without tax", c.taxes(c.invoice.ID), "[119.00/0.00]")

		var statement struct{ Taxes []struct{ Tax amount } }
		c.get("/v1/accounts/"+c.id+"/statement", &statement)
		c.want(r.name+": the fee's tax in the statement", statement.Taxes, "[{9.50}]")

		r.compareOthers(c, fmt.Sprint("192.0.2.", i+1))
	}
	var run struct{ Cycles bool }
	if err := json.Unmarshal(s.run("ctl", "billing", "run", "--until", "now", "--preview", "--wait"), &run); err != nil {
		t.Fatal(err)
	}
	c.want("ctl: a run until now is limited to cycles", run.Cycles, "false")
	c.wantTaxReport("2028-01", "VAT 19% 714.00 114.00 600.00")
	s.verify()
}

// compareOthers checks the defaults that only some routes have. The NAS has no session, so nothing is sent to it.
func (r route) compareOthers(c *customer, nasAddress string) {
	if r.preview != nil {
		r.preview()
		c.site.settle()
		var runs struct{ Items []struct{ Cycles bool } }
		c.get("/v1/billing/runs?limit=1", &runs)
		c.want(r.name+": the run bills only cycles that have ended", runs.Items, "[{true}]")
	}
	if r.outage != nil {
		r.outage()
		c.site.advance(object{"by": "10minutes"})
		var messages struct{ Items []struct{ Topic string } }
		c.get("/v1/customers/"+c.id+"/messages", &messages)
		sent := slices.Contains(messages.Items, struct{ Topic string }{"outage.started"})
		c.want(r.name+": the message of an outage is sent", sent, "true")
	}
	if r.nas != nil {
		r.nas(nasAddress)
		var nas struct{ CoA string }
		c.get("/v1/nas/"+r.name, &nas)
		c.want(r.name+": the CoA address", nas.CoA, nasAddress+":3799")
	}
}

// wantTaxReport compares the command line's report. A row is the code, the rate, the charged sum, the tax and the rest.
func (c *customer) wantTaxReport(month string, rows ...string) {
	c.t.Helper()
	var report struct {
		Taxes []struct {
			Code, Percent     string
			Charged, Tax, Net amount
		}
	}
	c.site.must(json.Unmarshal(c.site.run("ctl", "tax", "report", "--month", month), &report))
	var got []string
	for _, x := range report.Taxes {
		got = append(got, fmt.Sprintf("%s %s %s %s %s", x.Code, x.Percent, x.Charged, x.Tax, x.Net))
	}
	c.want("the tax report of "+month, got, fmt.Sprint(rows))
}

func TestAPromotionEndsUnlessStaffAskOtherwise(t *testing.T) {
	t.Parallel()
	s := newSandbox(t, time.Date(2028, time.January, 10, 9, 0, 0, 0, time.UTC))
	s.post("/v1/offerings", "{id: home, name: Home, currency: EUR, recurring: [{name: fee, price: 59.50, every: month}]}")
	c := &customer{client: s.client(), site: s, t: t}
	for name, x := range map[string]struct {
		request object
		want    string
	}{
		"by default":     {object{}, "3"},
		"without an end": {object{"periods": 0}, "0"},
	} {
		x.request["name"], x.request["plans"], x.request["percent"] = name, []string{"home"}, "50"
		var promotion struct {
			ID      string
			Periods int
		}
		c.do("/v1/promotions", x.request, &promotion)
		c.get("/v1/promotions/"+promotion.ID, &promotion)
		c.want("the periods "+name, promotion.Periods, x.want)
	}
}

// TestAPunctualPayerUnderBillingByHand has a fee of 59.50, a limit of 50.00 and 30 days to pay.
func TestAPunctualPayerUnderBillingByHand(t *testing.T) {
	t.Parallel()
	s := newSandbox(t, time.Date(2028, time.January, 1, 9, 0, 0, 0, time.UTC))
	s.post("/v1/offerings", "{id: home, name: Home, currency: EUR, "+
		"recurring: [{name: fee, price: 59.50, every: month, anchor: calendar}]}")
	c := dueDates{&customer{client: s.client(), site: s, t: t}}
	for _, id := range []string{"late", "punctual"} {
		c.newAccount(id, object{"kind": "individual"})
		c.post("/v1/accounts/"+id+"/billing-profile", object{"term_days": 30}, nil)
		c.post("/v1/accounts/"+id+"/credit-limit", object{"amount": "50"}, nil)
		c.do("/v1/service-changes", c.sale(id, "home", "now"), nil)
	}
	billOn := func(day string) {
		s.advance(object{"to": day + "T12:00:00Z"})
		s.run("ctl", "billing", "run", "--wait")
	}
	billOn("2028-02-01")
	billOn("2028-03-01")
	c.want("stopped by the third fee, before anything is due", c.blocked("punctual"), "false")
	c.pay("119.00", "")
	s.advance(object{"to": "2028-03-31T12:00:00Z"})
	c.pay("59.50", "")
	billOn("2028-04-01")
	c.want("stopped after paying on time", c.blocked("punctual"), "false")
	c.want("stopped by a fee while overdue", c.blocked("late"), "true")
	s.verify()
}

// TestACorrectionTaxesEachComponent has a session of 100 MB at 19% and ten minutes at 7%, whose prices are corrected
// after the invoice.
func TestACorrectionTaxesEachComponent(t *testing.T) {
	t.Parallel()
	const plan = `{id: %s, name: Plan, currency: EUR, service: internet, overrun: owed,
		profile: {session_limit: 1, interim: 60s}, reservation: {quota: 1MB, ttl: 20m}, usage: [
		{name: data, unit: bytes, rates: [{price: %s per MB}]},
		{name: time, unit: seconds, tax: LOW, rates: [{price: %s per minute}]}]}`
	cases := []struct{ id, data, time, kind, lines string }{
		{"dearer", "0.476", "4.28", "invoice", "[23.80/3.80 21.40/1.40]"},
		{"cheaper", "0.119", "1.07", "credit_note", "[-11.90/-1.90 -10.70/-0.70]"},
	}
	start := time.Date(2028, time.March, 6, 10, 0, 0, 0, time.UTC)
	w := &world{sandbox: newSandbox(t, start), now: start}
	w.post("/v1/billing/tax/default", object{"country": "DE", "percent": "19"})
	w.post("/v1/taxes", object{"code": "LOW", "percent": "7%"})
	w.post("/v1/nas", object{"id": "nas", "region": mainRegion, "address": w.host, "vendor": "generic", "secret": forecastSecret})
	c := &customer{client: w.client(), site: w.sandbox, t: t}
	for _, x := range cases {
		w.post("/v1/offerings", fmt.Sprintf(plan, x.id, "0.238", "2.14"))
		c.id = x.id
		c.open(x.id)
	}
	router := &peers{sandbox: w.sandbox, router: w.host}
	attribute := func(kind byte, value any) []byte { return wire(kind, byte(2+len(wire(value))), value) }
	report := func(after time.Duration, status, bytes, seconds uint32) {
		w.moveTo(start.Add(after))
		for _, x := range cases {
			w.must(router.account(wire(attribute(1, []byte(x.id)), attribute(40, status), attribute(43, bytes),
				attribute(44, []byte(x.id)), attribute(46, seconds), attribute(55, uint32(w.now.Unix())))))
		}
	}
	report(time.Hour, 1, 0, 0)
	report(time.Hour+10*time.Minute, 2, 100_000_000, 600)
	w.moveTo(start.Add(27 * time.Hour))

	for _, x := range cases {
		c.id = x.id
		c.bill()
		c.want(x.id+": the first invoice", c.taxes(c.invoice.ID), "[23.80/3.80 21.40/1.40]")
		w.post("/v1/offerings?urgent=wrong+prices", fmt.Sprintf(plan, x.id, x.data, x.time))
		networkUser{c}.approveAll()
		var proposed struct{ Proposal struct{ ID string } }
		c.post("/v1/rerate", object{"offering": x.id, "version": 1, "corrected": 2, "undercharge": "receivable",
			"to": w.now.Format(time.RFC3339), "propose": true, "reason": "wrong prices"}, &proposed)
		networkUser{c}.approveAll()
		c.do("/v1/rerate", object{"run": proposed.Proposal.ID}, nil)
		w.advance(object{"by": "1hour"})
		if x.kind == "invoice" {
			c.bill()
		}
		c.want(x.id+": the correction", c.taxes(c.newest(x.kind).ID), x.lines)
	}
	c.wantTaxReport("2028-03", "LOW 7% 53.50 3.50 50.00", "VAT 19% 59.50 9.50 50.00")
	w.verify()
}
