package moneytest

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"
)

// laterExtract has each login's plan, status, ends_at, discount_percent, discount_until and paid_until in two extracts.
// Without the last, September is paid. balance is that of 3 October, when the second extract has been applied.
var laterExtract = []struct{ login, first, second, balance string }{
	{"same", "p,,,,,", "p,,,,,", "-31.00"},
	{"late", "p,,,,,", "p,closed,2028-10-01,,,", "0.00"},
	{"oneday", "p,,,,,", "p,closed,2028-10-02,,,", "-1.00"},
	{"notice", "p,,,,,", "p,,2028-10-20,,,", "-31.00"},
	{"dearer", "p,,,,,2028-11-01", "q,,,,,2028-11-01", "-30.00"},  // 30 days at 1.00 more
	{"kept", "p,,,,,2028-11-01", "r,,,,,2028-11-01", "0.00"},      // it would begin a whole period, so it waits for the fee's day
	{"cheaper", "r,,,,,2028-10-03", "s,,,,,2028-10-03", "-10.00"}, // it waits for the end of the imported days
	{"waits", "r,,,,,", "s,,,,,", "-93.00"},
	{"dropped", "p,,,,,", "p,,2028-10-25,,,", "-31.00"},
	{"half", "p,,,,,", "p,,,50,2029-01-01,", "-31.00"},
	{"brief", "p,,,,,", "p,,,50,2028-10-02,", "-31.00"},
	{"upgone", "p,,,,,", "q,,2028-10-02,,,", "-1.00"},
	{"blocked", "p,,,,,", "p,blocked,,,,", "-31.00"},
	{"frozen", "p,blocked,,,,", "p,paused,,,,", "0.00"},
	{"back", "p,blocked,,,,", "p,,,,,", "-30.00"},
	{"barred", "p,,,,,", "p,,,,,", "0.00"},
}

func (s *sandbox) uploadLater(at string, second bool, replace ...string) {
	tables := map[string]string{
		"branch":        "name,currency,time_zone,extracted_at\nold,EUR," + zone + "," + at + "\n",
		"plans":         "id,price,down_kbps,up_kbps\np,31,20000,5000\nq,62,20000,5000\nr,93,20000,5000\ns,10,20000,5000\n",
		"customers":     "id,name,email\n",
		"accounts":      "id,customer,balance,postpaid,credit_limit\n",
		"subscriptions": "id,account,login,password,plan,status,ends_at,discount_percent,discount_until,paid_until\n",
	}
	for _, c := range laterExtract {
		row := c.first
		if second {
			row = strings.NewReplacer(replace...).Replace(c.second)
		}
		if strings.HasSuffix(row, ",") {
			row += "2028-10-01"
		}
		tables["customers"] += fmt.Sprintf("%s,%[1]s,%[1]s@example.org\n", c.login)
		tables["accounts"] += fmt.Sprintf("%s,%[1]s,0,yes,500\n", c.login)
		tables["subscriptions"] += fmt.Sprintf("%s,%[1]s,%[1]s,secret,%s\n", c.login, row)
	}
	for _, step := range []string{"upload old " + s.writePackage(tables), "map old --plan p=p --plan q=q --grandfather", "check old", "dry-run old"} {
		s.run(strings.Fields("ctl branch " + step)...)
	}
}

func TestChangesOfALaterExtractAreApplied(t *testing.T) {
	t.Parallel()
	place, err := time.LoadLocation(zone)
	if err != nil {
		t.Fatal(err)
	}
	s := newSandbox(t, time.Date(2028, time.September, 30, 10, 0, 0, 0, place))
	c := s.client()
	want := func(what string, got any, want string) {
		t.Helper()
		if s.must(c.err); fmt.Sprint(got) != want {
			t.Errorf("%s: got %v, want %s", what, got, want)
		}
	}
	open := func(list string) (logins []string) {
		var found struct{ Items []struct{ Source string } }
		c.get("/v1/branches/old/"+list, &found)
		for _, x := range found.Items {
			logins = append(logins, x.Source)
		}
		return slices.Sorted(slices.Values(logins))
	}
	apply := func(action string) massChange {
		m := c.mass(object{"action": action, "branch": "old"}, "")
		want(fmt.Sprint("refused rows ", m.Notes), cmp.Or(m.Rows["skipped"], m.Rows["failed"]), "0")
		s.settle()
		return m
	}
	s.post("/v1/billing/tax/default", object{"country": "DE", "percent": "19", "code": "STD"})
	s.post("/v1/billing/settings", object{"scheduled": true, "outlier_factor": 0})
	for id, price := range map[string]string{"p": "31", "q": "62"} {
		s.post("/v1/offerings", strings.Replace(feePlan(id, "{name: fee, price: "+price+", cancel: unused, "+calendarMonth+"}"),
			"profile: {", "profile: {down: 20Mbit, up: 5Mbit, ", 1))
	}
	s.run(strings.Fields("ctl branch create old --region main")...)
	s.uploadLater("2028-09-30 02:00:00", false)
	s.run(strings.Fields("ctl branch wave old --override test --count 100 --letters")...)
	type service struct{ ID, Account, Login string }
	var moved struct{ Items []service }
	c.get("/v1/subscriptions", &moved)
	of := func(login string) service {
		return moved.Items[slices.IndexFunc(moved.Items, func(x service) bool { return x.Login == login })]
	}
	s.post("/v1/orders", object{"subscription": of("barred").ID, "action": "bar", "reason": "as in the old system of branch old",
		"not_before": time.Date(2028, time.September, 30, 23, 59, 59, 0, place)}) // as release 0.4.0 ended a service
	s.advance(object{"by": "2days"})
	letters := fmt.Sprint(s.mail(""))
	want("the letters", []int{strings.Count(letters, "1 Oct 2028: 31.00 EUR with tax"), strings.Count(letters, "1 Nov 2028: 31.00 EUR"),
		strings.Count(letters, "No fee is scheduled")}, "[10 2 2]")

	s.uploadLater("2028-10-02 02:00:00", true)
	want("the changes", open("changes"), "[back blocked brief cheaper dearer dropped frozen half kept late notice oneday upgone waits]")
	dated := c.mass(object{"action": "catch_up", "branch": "old"}, "")
	s.settle()
	want("leavers get 31, 30, 12 and 7 back", dated.Totals, "[{-80.00}]")
	want("the refusal names the days", strings.Contains(fmt.Sprint(dated.Notes), ": 2028-09-30 – 2028-10-02"), "true")
	want("the refused changes", open("changes"), "[back blocked brief cheaper dearer frozen half kept upgone waits]")
	want("a refused change costs nothing", c.balance(of("dearer").Account), "0.00")
	// Two fees are halved. The dearer plan and the restart cost 30 each.
	// The dearer grandfathered plan costs its fee of 93 on 1 November. A cheaper one costs nothing until the paid period ends.
	want("the preview", c.mass(object{"action": "catch_up", "branch": "old", "from_today": true}, "").Totals, "[{122.00}]")
	s.settle()
	want("an end after an undated change", open("changes"), "[upgone]")
	c.mass(object{"action": "catch_up", "branch": "old", "force": true}, "")
	s.settle()
	want("the bars", open("bars"), "[barred]")
	apply("convert_bars")
	want("what is left", append(open("changes"), open("bars")...), "[]")

	s.uploadLater("2028-10-02 03:00:00", true, "2028-10-20", "")
	want("the withdrawn notice", open("changes"), "[notice]")
	apply("catch_up")
	var scheduled struct{ Items []struct{ ID string } }
	c.get("/v1/sales-orders?state=open&process=plan_change", &scheduled)
	want("the scheduled plan changes", len(scheduled.Items), "3")
	var nextFees []string
	for _, o := range scheduled.Items {
		var preview struct{ Cost object }
		c.get("/v1/sales-orders/"+o.ID+"/preview?date=period_end", &preview)
		nextFees = append(nextFees, fmt.Sprint(preview.Cost["next_fee"]))
	}
	want("the next fees on the orders' pages", slices.Sorted(slices.Values(nextFees)), "[10.00 10.00 93.00]")
	s.advance(object{"by": "1day"})
	c.get("/v1/sales-orders?state=open", &scheduled)
	want("the scheduled orders", len(scheduled.Items), "3")
	for _, o := range scheduled.Items {
		s.post("/v1/service-changes/"+o.ID+"/cancel", object{})
	}
	want("the changes whose orders are gone", open("changes"), "[dropped kept waits]")
	want("they are left to staff", c.mass(object{"action": "catch_up", "branch": "old"}, "").Rows, "map[skipped:3]")
	for _, x := range laterExtract {
		want("the balance of "+x.login, c.balance(of(x.login).Account), x.balance)
	}
	s.post("/v1/subscriptions/"+of("frozen").ID+"/resume", object{})
	s.settle()
	want("29 days after the pause", c.balance(of("frozen").Account), "-29.00")
	s.verify()
}
