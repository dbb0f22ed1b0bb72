package moneytest

import (
	"archive/zip"
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

// analystYear is 2027 in Berlin, with 19 % tax and fees for whole calendar months. The prices here are without tax.
//
//	ann  100; her invoice of April is credited in May, and usage of November arrives two weeks late
//	bob   50; pays no invoice from October on
//	cat  100, prepaid; pays for January, and again from July
//	dan   30, retired to 50 in June; leaves in July, and is erased in December
//	eve   30, retired to 50 in June; pays the invoices of October and November in December
//	fay   50; has an outage and a ticket in August, and leaves in September
//	gus  100 from March, half of it for three months
//	hal   50, prepaid; is also a customer of the branch
//
// The branch lake has four customers at 100 since October 2026, of whom two leave before its takeover on 31 March.
type analystYear struct {
	*world
	c         *customer
	exportDir string
	database  string // the URL of a BI login
}

const erasedTown, erasedTag = "Zwickau", "beekeeper"

func newAnalystYear(t *testing.T) *analystYear {
	start := time.Date(2027, time.January, 1, 10, 0, 0, 0, berlin())
	y := &analystYear{exportDir: t.TempDir()}
	y.world = &world{sandbox: newSandbox(t, start), regions: 1, now: start}
	y.c = &customer{client: y.client(), site: y.sandbox, t: t}
	y.edit("centre.yaml", `export_dir: ""`, "export_dir: "+y.exportDir)
	y.connectThroughRelay()
	y.database = strings.TrimSpace(string(y.run("analytics", "login", "analyst")))
	return y
}

func (y *analystYear) on(month time.Month, day int) {
	y.must(y.c.err)
	y.moveTo(time.Date(2027, month, day, 11, 0, 0, 0, berlin()))
}

func (y *analystYear) deposit(account string, sum amount) {
	y.post("/v1/deposits", object{"account": account, "amount": sum, "method": "bank"})
}

// payday moves to the 10th, when some customers pay what they owe.
func (y *analystYear) payday(month time.Month, accounts string) {
	y.on(month, 10)
	for account := range strings.FieldsSeq(accounts) {
		if owed, _ := y.c.openItems(account); owed > 0 {
			y.deposit(account, owed)
		}
	}
}

// join opens a postpaid account, or a prepaid one with some money.
func (y *analystYear) join(id, plan, town, building string, prepaid amount) {
	y.post("/v1/customers", object{"id": id, "kind": "individual", "name": id + " Meyer",
		"emails": []string{id + "@example.net"}, "addresses": []object{{"city": town}},
		"fields": object{"building": building}})
	y.post("/v1/accounts", object{"id": id, "customer": id, "currency": "EUR"})
	if prepaid > 0 {
		y.deposit(id, prepaid)
	} else {
		y.post("/v1/accounts/"+id+"/credit-limit", object{"amount": "1000"})
	}
	y.post("/v1/subscriptions", object{"id": id, "account": id, "home": mainRegion, "login": id, "password": "secret",
		"offering": plan})
}

func (y *analystYear) showLabels(on bool) {
	y.post("/v1/customer-base/settings", object{"town": on, "tags": on})
}

func (y *analystYear) openShop() {
	const monthly = ", every: month, anchor: calendar"
	const intro = "promotions: [{id: intro, name: Intro, kind: discount, applies: [fee], percent: 50%, periods: 3}]"
	y.post("/v1/billing/tax/default", object{"country": "DE", "percent": "19", "code": "STD"})
	y.post("/v1/billing/settings", object{"scheduled": true, "outlier_factor": 0})
	y.post("/v1/nas", object{"id": "nas", "region": mainRegion, "address": y.host, "vendor": "generic",
		"secret": forecastSecret})
	y.post("/v1/own-fields", object{"key": "building", "of": "customer", "kind": "text", "name": "Building"})
	y.showLabels(true)
	y.post("/v1/offerings", strings.Join([]string{
		speedPlan("home", 100, "119.00"+monthly, ""), speedPlan("start", 100, "119.00"+monthly, intro),
		speedPlan("basic", 50, "59.50"+monthly, ""), speedPlan("old", 30, "35.70"+monthly, ""),
	}, "---\n"))
	y.join("ann", "home", "Kiel", "house", 0)
	y.join("bob", "basic", "Kiel", "flat", 0)
	y.join("cat", "home", "Bonn", "flat", 119*whole)
	y.join("dan", "old", erasedTown, "house", 0)
	y.join("eve", "old", "Bonn", "house", 0)
	y.join("fay", "basic", "Bonn", "flat", 0)
	y.join("hal", "basic", "Bonn", "house", 1000*whole)
	y.post("/v1/customers/change", object{"customer": "dan", "tags": []string{erasedTag}})
}

func (y *analystYear) takeOverLake() {
	charges := "id,account,subscription,time,amount,kind\n"
	for i, months := range []int{6, 6, 2, 5} {
		for m := range months {
			day := time.Date(2026, time.October+time.Month(m), 1, 0, 0, 0, 0, time.UTC).Format(time.DateOnly)
			charges += fmt.Sprintf("%d-%s,%[1]d,%[1]d,%[2]s,119.00,fee\n", i+1, day)
		}
	}
	var packed bytes.Buffer
	archive := zip.NewWriter(&packed)
	for name, text := range map[string]string{
		"branch": "name,currency,time_zone,extracted_at\nLake,EUR,Europe/Berlin,2027-03-31T08:00:00Z\n",
		"plans":  "id,name,price,down_kbps,up_kbps\n1,Lakeside,119.00,20000,5000\n",
		"customers": "id,name,since\n1,Ida Stays,2026-10-01\n2,hal Meyer,2026-10-01\n" +
			"3,Kim Gone,2026-10-01\n4,Lou Gone,2026-10-01\n",
		"accounts": "id,customer,balance,earlier_balance,closed,closed_at\n1,1,1190.00,1785.00,,\n2,2,1190.00,1904.00,,\n" +
			"3,3,0.00,238.00,yes,2026-11-15\n4,4,0.00,595.00,yes,2027-03-01\n",
		"subscriptions": "id,account,plan,login,password,status,paid_until,since\n" +
			"1,1,1,ida,secret,active,2027-04-01,2026-10-01\n2,2,1,hal2,secret,active,2027-04-01,2026-10-01\n" +
			"3,3,1,kim,secret,closed,,2026-10-01\n4,4,1,lou,secret,closed,,2026-10-01\n",
		"charges": charges,
		// Midnight in Berlin is still November in UTC.
		"payments": "id,account,time,amount,method\n1,1,2026-12-01,119.00,cash\n",
		"invoices": "id,account,date,number,total,open\n1,1,2026-12-01,L-1,119.00,0\n",
	} {
		w, err := archive.Create(name + ".csv")
		y.must(err)
		fmt.Fprint(w, text)
	}
	y.must(archive.Close())
	file := filepath.Join(y.t.TempDir(), "lake.zip")
	y.must(os.WriteFile(file, packed.Bytes(), 0o600))
	for _, step := range []string{"create lake", "upload lake " + file, "map lake --grandfather", "check lake",
		"dry-run lake", "parallel lake", "wave lake --count 1", "wave lake --rest"} {
		y.run(strings.Fields("ctl branch " + step)...)
	}
	y.post("/v1/customers/change", object{"customer": y.customerOf("hal2"), "emails": []string{"hal@example.net"}})
}

func (y *analystYear) customerOf(login string) string {
	var found struct{ Items []struct{ Customer string } }
	y.c.get("/v1/subscriptions?login="+login, &found)
	y.must(y.c.err)
	return found.Items[0].Customer
}

// playToNovember ends while the region is cut off.
func (y *analystYear) playToNovember() {
	const everybody = "ann bob dan eve fay gus"
	y.openShop()
	y.payday(time.February, "ann bob dan eve fay")
	y.on(time.March, 1)
	y.join("gus", "start", "Bonn", "house", 0)
	y.payday(time.March, everybody)
	y.on(time.March, 31)
	y.takeOverLake()
	y.payday(time.April, everybody)
	april := y.c.documents("ann")[0]
	y.payday(time.May, everybody)
	y.post("/v1/invoices/"+april.ID+"/credit-notes", object{"reason": "goodwill"})
	f := y.c.forecast(forecasts, object{"plans": []string{"old"}, "targets": []string{"basic"}, "notice_days": 3,
		"day": "2027-06-01"})
	y.c.want("the retirement", y.c.wave(f.ID, 0).Rows, "map[scheduled:2]")
	y.payday(time.June, everybody)
	y.on(time.July, 1)
	y.deposit("cat", 1000*whole)
	y.payday(time.July, everybody)
	y.post("/v1/terminations", object{"subscriptions": []string{"dan"}, "reason": "price"})
	y.payday(time.August, everybody)
	y.c.pastOutage(object{"customers": []string{"fay"}}, y.now.Add(-3*time.Hour), y.now.Add(-time.Hour))
	y.post("/v1/tickets", object{"customer": "fay", "subject": "No service", "text": "Since the morning"})
	y.payday(time.September, everybody)
	y.post("/v1/terminations", object{"subscriptions": []string{"fay"}, "reason": "quality"})
	y.payday(time.October, "ann fay gus")
	y.payday(time.November, "ann gus")
	y.on(time.November, 12)
	y.session("ida", y.now, 4e9)
	y.session("hal2", y.now.Add(time.Second), 1e9)
	y.settle()
	y.setCut(true)
	y.session("ann", y.now.Add(2*time.Second), 2e9)
	y.on(time.November, 26)
}

// playLateEntries changes days that were exported weeks ago.
func (y *analystYear) playLateEntries() {
	y.setCut(false)
	y.payday(time.December, "ann eve gus")
	y.settle()
}
