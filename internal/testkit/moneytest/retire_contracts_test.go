package moneytest

import (
	"fmt"
	"maps"
	"strings"
	"testing"
)

// boughtPlansSandbox has plans like those of a bought branch. The old ones, except dsl, have net prices, so that 31.00
// is a bill of 36.89. Each fee of 31.00 costs 1.00 a day.
func boughtPlansSandbox(t *testing.T) *sandbox {
	const month = ", cancel: unused, " + calendarMonth
	tv := func(id, price, more string) string {
		return fmt.Sprintf("id: %s\nname: %[1]s\nservice: tv\ncurrency: EUR\nzone: %s\n"+
			"recurring: [{name: fee, tax: TV, price: %s}]\n%s\n", id, zone, price+month, more)
	}
	s := retirementSandbox(t, speedPlan("home", 100, "37.20"+month, setUpCharge), speedPlan("giga", 1000, "62.00"+month, ""),
		speedPlan("fibre", 102, "31.00"+month, ""), speedPlan("dsl", 102, "37.20"+month, ""),
		speedPlan("fast", 600, "31.00"+month, ""), speedPlan("bound", 600, "40.00"+month, boundTerm),
		speedPlan("late", 102, "31.00, due: arrears, "+calendarMonth, ""), speedPlan("mid", 102, "31.00, day: 15"+month, ""),
		speedPlan("year", 102, "372.00, every: year", ""))
	s.post("/v1/taxes", object{"code": "TV", "percent": "8%"})
	s.post("/v1/offerings", tv("tv", "33.48", "")+"---\n"+tv("box", "31.00", "requires: [fibre]")+"---\n"+
		tv("box15", "31.00, day: 15", "requires: [fibre]"))
	for id := range strings.FieldsSeq("fibre fast bound late mid year box box15 giga") {
		s.post("/v1/billing/tax/net-prices", object{"offering": id, "net": true})
	}
	return s
}

func (c *customer) addTV(offering string) {
	id := c.id + "-tv"
	c.do("/v1/subscriptions", object{"id": id, "account": c.id, "home": "main", "login": id, "password": "secret",
		"offering": offering}, nil)
}

func boughtCustomers(s *sandbox) map[string]*customer {
	people := map[string]*customer{}
	for plan, ids := range map[string]string{
		"fibre": "viewer waits spared buys away paused leaves tight free half stuck before after", "fast": "fast", "bound": "bound cut",
		"late": "late", "mid": "mid", "year": "year",
	} {
		maps.Copy(people, s.subscribers(plan, ids))
	}
	people["prepaid"] = s.prepaidWith("prepaid", "dsl", "100.00")
	for id := range strings.FieldsSeq("viewer spared away leaves stuck") {
		people[id].addTV("box")
	}
	people["waits"].addTV("box15")
	people["leaves"].schedule(leaving("2028-01-31"))
	for _, id := range []string{"away", "paused"} {
		s.post("/v1/subscriptions/"+id+"/pauses", object{"cause": "debt", "reason": "no end"})
	}
	s.post("/v1/accounts/tight/credit-limit", object{"amount": "62", "kind": "fixed"})
	s.post("/v1/subscriptions/free/discounts", object{"percent": "100", "until": "2028-12-01", "reason": "staff"})
	s.post("/v1/subscriptions/half/discounts", object{"percent": "50", "until": "2028-03-31", "reason": "an offer"})
	s.settle()
	return people
}

// listedMail is like mail, but opens no message, because a user may reveal only a few in an hour.
func (s *sandbox) listedMail(words string) (texts []string) {
	var list struct{ Items []struct{ Text string } }
	c := s.client()
	c.get("/v1/sandbox/outbox?limit=500", &list)
	s.must(c.err)
	for _, item := range list.Items {
		if strings.Contains(item.Text, words) {
			texts = append(texts, item.Text)
		}
	}
	return texts
}

func (s *sandbox) wantMail(login string, parts ...string) {
	s.t.Helper()
	text := strings.Join(s.listedMail("our service "+login+" "), "\n")
	for _, part := range parts {
		if !strings.Contains(text, part) {
			s.t.Errorf("the messages to %s lack %q:\n%s", login, part, text)
		}
	}
}

func TestARetirementKeepsToEachContract(t *testing.T) {
	t.Parallel()
	s := boughtPlansSandbox(t)
	people := boughtCustomers(s)
	c := people["viewer"]
	people["cut"].moveTo("home", "period_end")
	s.wantMail("cut", "download speed falls to 100", "without a fee until 31 Jan 2028")

	f := c.forecast(forecasts, object{"plans": strings.Fields("fibre dsl fast bound late mid year box box15"),
		"targets": []string{"home", "giga", "tv"}, "table": []string{"box=tv", "box15=tv"},
		"max_rise": "10", "taper_months": 1, "notice_days": 1, "day": "2028-01-01"})
	route := forecasts + "/" + f.ID
	c.post(route+"/overrule", object{"subscription": "spared-tv", "stay": true}, nil)
	c.wantBoughtForecast(f.ID)
	for id, target := range map[string]string{
		"viewer-tv": "home", "viewer": "tv", "prepaid": "giga", "tight": "home",
		"half": "home", // the limit of its discount is without tax
	} {
		c.want(id+" gets "+target, c.try(route+"/overrule", object{"subscription": id, "target": target}, nil), "false")
	}
	for id, target := range map[string]string{"fast": "giga", "bound": "home", "half": "giga"} {
		c.post(route+"/overrule", object{"subscription": id, "target": target}, nil)
	}
	discount := object{"percent": "50", "until": "2028-01-31", "reason": "the forecast does not know it"}
	s.post("/v1/subscriptions/before/discounts", discount)
	c.want("the wave", c.wave(f.ID, 0).Rows, "map[scheduled:16 skipped:1]")
	c.want("a discount whose net limit would pass to the scheduled plan",
		c.try("/v1/subscriptions/after/discounts", discount, nil), "false")
	s.post("/v1/orders", object{"subscription": "stuck-tv", "action": "change_offering", "offering": "tv",
		"not_before": "2027-12-31T23:50:00+01:00", "if_version": 999}) // the region refuses it after the plan's move is due
	people["buys"].addTV("box")
	s.wantMail("bound", "37.20 EUR instead of 47.60 EUR", "download speed falls to 100", "without a fee")
	s.wantMail("fast", "73.78 EUR instead of 36.89 EUR", "discount of 36.89 EUR")
	s.wantMail("half", "55.34 EUR instead of 18.45 EUR")
	s.wantMail("viewer-tv", "33.48 EUR instead of 33.48 EUR", "no longer pause or end")
	s.wantMail("late", "in advance")
	s.wantMail("mid", "first renews on 1 Feb 2028")
	c.want("notices of a lower speed", len(s.listedMail("speed falls")), "2")

	s.advance(object{"to": "2028-02-02"})
	for _, id := range []string{"buys", "stuck"} {
		s.wantMail(id, "keeps the plan")
	}
	for id, want := range map[string]string{
		"viewer": "home", "viewer-tv": "tv", "waits": "home", "waits-tv": "tv", "buys": "fibre", "buys-tv": "box",
		"paused": "home", "year": "year", "stuck": "fibre", "stuck-tv": "box", "before": "fibre", "after": "home",
	} {
		var sub struct {
			Offering   string
			Terminated bool
		}
		c.get("/v1/subscriptions/"+id, &sub)
		c.want("the plan of "+id, sub, "{"+want+" false}")
	}
	for id, want := range map[string]string{ // five days of December with tax, then January and February
		"viewer": "-152.40", // 5.95 + 36.89 + 37.20, and 5.40 + 2 * 33.48
		"late":   "-80.04",
		"half":   "-79.74", // 5.95 + 18.45 + 55.34, as announced
		"after":  "-80.04", // 5.95 + 36.89 with its taper of 0.31, + 37.20
		"paused": "0.00",   // the first day of a pause is free
	} {
		c.want("the balance of "+id, c.balance(id), want)
	}
	s.verify()
	s.wantNoWrongFees()
}

func (c *customer) wantBoughtForecast(forecast string) {
	rows := c.forecastRows(forecast)
	for id, want := range map[string]string{
		"viewer": "home Jan 1", "viewer-tv": "tv Jan 1", "waits": "home Feb 1", "waits-tv": "tv Jan 15",
		"late": "home Jan 1", "mid": "home Jan 15", "year": "home Dec 27", "paused": "home Jan 1", "prepaid": "home Jan 1",
		"spared": "add_ons", "away": "add_ons", "leaves": "leaving", "leaves-tv": "leaving",
		"free": "dearer", "half": "dearer", "fast": "dearer", "bound": "minimum_term",
		"away-tv": "refused the add-on is paused with its plan",
		"tight":   "refused the credit limit does not cover the new plan",
		"cut":     "refused the service already has a running order",
	} {
		row := rows[id]
		got := strings.TrimSpace(row.Reason + " " + row.Note)
		if row.Target != "" {
			got = row.Target + row.At.Format(" Jan 2")
		}
		c.want("the forecast for "+id, got, want)
	}
	var report struct {
		Relaxed []struct {
			Rules    []string
			Services int
			Change   string
			MaxRise  string `json:"max_rise"`
			ExitFees string `json:"exit_fees"`
		}
	}
	c.get(forecasts+"/"+forecast, &report)
	// home brings 31.26 without tax. The higher rise moves fast, free and half to giga, for 31.00 more each.
	c.want("the relaxed rules", report.Relaxed, "[{[slower] 1 0.26 1 0.00} {[dearer] 3 93.00  0.00} "+
		"{[slower minimum_term] 1 -8.74 0 120.00} {[dearer minimum_term] 1 22.00 55 120.00}]")
}
