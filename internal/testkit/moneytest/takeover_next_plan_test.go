package moneytest

import (
	"fmt"
	"strings"
	"testing"
	"time"
)

// nextPlans are extracted on 8 April and move on the 10th. The plans s, m and l cost 30, 60 and 90 a calendar month.
// The plans as and al cost 30 and 90, and keep each subscriber's own day. Each account starts with 200.00.
var nextPlans = []struct {
	login, row      string // plan, status, paid_until, paused_until, discount_percent, next_plan, next_plan_at
	on2May, on2June string
}{
	{"down", "l,,2028-05-01,,,s,", "170.00", "140.00"},
	{"up", "s,,2028-05-01,,,m,2028-05-01", "140.00", "80.00"},
	{"june", "l,,2028-05-01,,,s,2028-06-01", "110.00", "80.00"},
	{"half", "s,,2028-05-01,,50,l,", "155.00", "110.00"},
	{"back", "l,paused,2028-05-01,2028-04-20,,s,", "170.00", "140.00"},
	{"away", "l,paused,2028-04-01,2028-06-01,,s,", "200.00", "170.00"},
	{"barred", "l,blocked,2028-05-01,,,s,", "200.00", "200.00"},
	{"day15", "as,,2028-04-15,,,al,2028-05-15", "170.00", "80.00"},
	{"within", "as,,2028-04-15,,,al,2028-05-01", "170.00", "80.00"},
	{"begun", "al,,2028-04-09,,,as,2028-04-09", "170.00", "140.00"},
	{"tv", "l,,2028-05-01,,,s,", "165.00", "130.00"},
}

func nextPlanTables() map[string]string {
	tables := map[string]string{
		"branch":    "name,currency,time_zone,extracted_at\nnext,EUR,UTC," + april(8, 12, 0).Format(time.RFC3339) + "\n",
		"plans":     "id,price,calendar,add_on,service\ns,30,yes,,\nm,60,yes,,\nl,90,yes,,\nas,30,,,\nal,90,,,\ntv,5,yes,yes,tv\n",
		"customers": "id,name,email\npoor,poor,poor@old.example\n",
		"accounts":  "id,customer,balance\npoor,poor,30\n",
		"subscriptions": "id,account,login,password,plan,status,paid_until,paused_until,discount_percent,next_plan,next_plan_at\n" +
			"poor,poor,poor,secret,l,,2028-05-01,,,s,\nfilms,tv,,,tv,,2028-05-01,,,,\n",
	}
	for _, c := range nextPlans {
		tables["customers"] += fmt.Sprintf("%s,%[1]s,\n", c.login)
		tables["accounts"] += fmt.Sprintf("%s,%[1]s,200\n", c.login)
		tables["subscriptions"] += fmt.Sprintf("%s,%[1]s,%[1]s,secret,%s\n", c.login, c.row)
	}
	return tables
}

func TestAPlanOrderedInTheOldSystemIsChargedFromItsDay(t *testing.T) {
	t.Parallel()
	w := givenBackCases{outageCases{newOutageWorld(t), nil}}
	for _, step := range []string{
		"create next --region main", "upload next " + w.writePackage(nextPlanTables()), "map next --grandfather", "check next",
		"wave next --override test --count 99 --letters",
	} {
		w.run(strings.Fields("ctl branch " + step)...)
	}
	w.advance(object{"to": "2028-05-02"})
	if letters := fmt.Sprint(w.mail("")); !strings.Contains(letters, "1 May 2028: 30.00 EUR") {
		t.Errorf("the letter must announce the next plan's fee: %s", letters)
	}
	c, _, account := w.imported("poor")
	c.want("the customer who has paid only for the next plan", []any{c.state(), c.balance(account)}, "[[{active}] 0.00]")
	for _, x := range nextPlans {
		c, _, account := w.imported(x.login)
		c.want("the balance on 2 May", c.balance(account), x.on2May)
	}
	w.advance(object{"to": "2028-06-02"})
	for _, x := range nextPlans {
		c, service, account := w.imported(x.login)
		c.want("the balance on 2 June", c.balance(account), x.on2June)
		next := strings.Split(x.row, ",")[5]
		c.want("it has the next plan", strings.HasPrefix(c.planOf(service.id), "next-"+next+"-"), "true")
	}
	w.verify()
}

// Each way of charging has a plan of 300.00 and one of 620.00 a month, in whole periods.
func TestANextPlanGoesWithEachWayOfCharging(t *testing.T) {
	t.Parallel()
	w := givenBackCases{outageCases{newOutageWorld(t), nil}}
	const monthly = "price: %d, every: month, anchor: calendar"
	plans, mapping := "id,price,calendar\n", "map ways"
	for way, terms := range map[string][2]string{
		"debt":  {monthly, "into_debt: always\n"},
		"once":  {monthly, "into_debt: once\n"},
		"daily": {"monthly_price: %d", ""},
	} {
		for _, price := range []int{300, 620} {
			id := fmt.Sprint(way, price)
			w.post("/v1/offerings", feePlanIn("UTC", id, fmt.Sprintf(terms[0], price))+"whole_periods: true\n"+terms[1])
			plans += fmt.Sprintf("%s,%d,yes\n", id, price)
			mapping += fmt.Sprintf(" --plan %s=%[1]s", id)
		}
	}
	cases := []struct{ login, balance, row, next, on2May string }{ // row: plan, status, paid_until, paused_until
		{"owes", "-620", "debt620,suspended,2028-05-01,", "debt300", "-920.00"},
		{"up", "0", "debt300,,2028-05-01,", "debt620", "-620.00"},
		{"thawed", "300", "debt620,paused,2028-04-01,2028-04-20", "debt300", "0.00"},
		{"frozen", "300", "debt620,paused,2028-04-01,2028-05-20", "debt300", "300.00"},
		{"stopped", "-620", "once620,suspended,2028-04-01,", "once300", "-620.00"},
		{"first", "0", "once620,,2028-05-01,", "once300", "-300.00"},
		{"daily", "1000", "daily300,,2028-04-11,", "daily620", "760.00"}, // 20 days at 10.00, and two at 20.00
	}
	tables := map[string]string{
		"branch":        "name,currency,time_zone,extracted_at\nways,EUR,UTC," + april(10, 2, 0).Format(time.RFC3339) + "\n",
		"plans":         plans,
		"customers":     "id,name\n",
		"accounts":      "id,customer,balance\n",
		"subscriptions": "id,account,login,password,plan,status,paid_until,paused_until,next_plan\n",
	}
	for _, c := range cases {
		tables["customers"] += fmt.Sprintf("%s,%[1]s\n", c.login)
		tables["accounts"] += fmt.Sprintf("%s,%[1]s,%s\n", c.login, c.balance)
		tables["subscriptions"] += fmt.Sprintf("%s,%[1]s,%[1]s,secret,%s,%s\n", c.login, c.row, c.next)
	}
	for _, step := range []string{
		"create ways --region main", "upload ways " + w.writePackage(tables), mapping, "check ways",
		"wave ways --override test --count 99",
	} {
		w.run(strings.Fields("ctl branch " + step)...)
	}
	w.moveTo(time.Date(2028, time.May, 2, 12, 0, 0, 0, time.UTC))
	for _, x := range cases {
		c, service, account := w.imported(x.login)
		c.want("the plan and the balance on 2 May", []any{c.planOf(service.id), c.balance(account)}, "["+x.next+" "+x.on2May+"]")
	}
	w.verify()
}
