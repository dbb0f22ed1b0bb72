package moneytest

import (
	"fmt"
	"strings"
	"time"
)

// This file has the manual's examples of taking over a branch.

// oldBranch is a branch with the tables of its package.
type oldBranch struct {
	*example
	id, mapping string
	tables      map[string]string
}

func (e *example) newBranch(tables map[string]string, mapping string) oldBranch {
	b := oldBranch{example: e, id: e.name[:min(len(e.name), 20)], mapping: mapping, tables: tables}
	b.ctl("create", "--region main")
	b.upload()
	return b
}

func (b oldBranch) ctl(command, arguments string) {
	b.site.must(b.err)
	b.site.run(append([]string{"ctl", "branch", command, b.id}, strings.Fields(arguments)...)...)
}

// upload extracts the tables now, and takes them through the dry run.
func (b oldBranch) upload() {
	b.tables["branch"] = "name,currency,time_zone,extracted_at\nold,EUR," + zone + "," + b.due.Format(time.RFC3339) + "\n"
	b.ctl("upload", b.site.writePackage(b.tables))
	b.ctl("map", b.mapping)
	b.ctl("check", "")
	b.ctl("dry-run", "")
}

func (b oldBranch) cutOver() {
	b.ctl("wave", "--override test --count 100")
	b.site.settle()
}

// catchUp uploads an extract in which a row of the services has changed, and applies the change.
func (b oldBranch) catchUp(old, changed string, fromToday bool) {
	b.tables["subscriptions"] = strings.Replace(b.tables["subscriptions"], old, changed, 1)
	b.upload()
	b.mass(object{"action": "catch_up", "branch": b.id, "from_today": fromToday}, "")
	b.site.settle()
}

func (e *example) importedAccount(login string) string {
	var found struct{ Items []struct{ Account string } }
	e.get("/v1/subscriptions?login="+login, &found)
	return one(e, found.Items).Account
}

func waveOpensAPaidAccount(e *example) {
	e.on("2027-03-20")
	e.newBranch(map[string]string{
		"plans":         "id,price\np,30.00\n",
		"customers":     "id,name\npaid,Paul Aid\n",
		"accounts":      "id,customer,balance\npaid,paid,45.00\n",
		"subscriptions": "id,account,login,password,plan,paid_until\npaid,paid,paid,secret,p,2027-04-01\n",
	}, "--grandfather").cutOver()
	account := e.importedAccount("paid")
	opened := e.balance(account)
	e.holds("the cost of March", e.costs(account, "2027-03-31"), "[0.00]")
	e.on("2027-04-01")
	e.says("a subscriber pays 30.00 a month, has paid until 1 April, and has 45.00 left. A wave on 20 March opens the "+
		"account with %s and charges nothing. Meridian charges its first fee on 1 April, which leaves %s.",
		opened, e.balance(account))
}

// septemberServices each have an account of their own. The first word is their login.
const septemberServices = `login,plan,paid_until,status,ends_at,discount_percent,discount_until,paused_until
half,73.80,2027-10-01,,,50,2027-11-01,
away,60.00,2027-08-01,paused,,,,2027-11-16
odd,40.65,2027-10-01,,,50,,
cancels,31.00,2027-10-01,,,,,
pauses,31.00,2027-10-01,,,,,
earlier,30.00,2027-05-16,closed,2027-05-16,,,`

func (e *example) septemberBranch() oldBranch {
	rows := strings.Split(septemberServices, "\n")
	tables := map[string]string{
		"plans":         "id,price\n",
		"customers":     "id,name\n",
		"accounts":      "id,customer,balance,postpaid,credit_limit\n",
		"subscriptions": "id,account,password," + rows[0] + "\n",
		"invoices":      "id,account,date,total,open\n1,half,2027-09-01,36.90,0\n",
		"payments":      "id,account,time,amount\n1,earlier,2027-04-16 00:00:00,30.00\n",
		"charges":       "id,account,subscription,time,amount,kind\n1,earlier,earlier,2027-04-16 00:00:00,30.00,fee\n",
	}
	var mapping string
	for _, price := range []string{"73.80", "60.00", "40.65", "31.00", "30.00"} {
		tables["plans"] += price + "," + price + "\n"
		mapping += fmt.Sprintf(" --plan %s=%s", price, e.plan(price+refunded, "", "STD", "ZERO"))
	}
	for _, row := range rows[1:] {
		id, _, _ := strings.Cut(row, ",")
		tables["customers"] += fmt.Sprintf("%s,%[1]s\n", id)
		tables["accounts"] += fmt.Sprintf("%s,%[1]s,0,yes,500\n", id)
		tables["subscriptions"] += fmt.Sprintf("%s,%[1]s,secret,%s\n", id, row)
	}
	return e.newBranch(tables, mapping)
}

func takeoverInSeptember(e *example) {
	e.on("2027-09-20")
	b := e.septemberBranch()
	var forecast struct {
		Items []struct {
			Last struct{ Total amount }
			Next [3]struct{ Total amount }
		}
	}
	e.get("/v1/branches/"+b.id+"/bills?cause=discount_ends", &forecast)
	bills := one(e, forecast.Items)
	e.says("a customer has half price through October. The last bill was %s, and the next are %s, %s and %s. "+
		"The account is in the group *A discount ends*.",
		bills.Last.Total, bills.Next[0].Total, bills.Next[1].Total, bills.Next[2].Total)

	b.cutOver()
	earned := func(month string) amount { return e.figure("arpu"+e.inMonth(month)+"&branch="+b.id, "earned") }
	e.page = "admin/migration-history.md"
	e.says("a fee of %s on 16 April that pays until 16 May is earned half in each month.",
		each(2*earned("2027-04"), 2*earned("2027-05")))

	e.on("2027-10-02")
	e.page = "admin/migration-contracts.md"
	e.says("so 40.65 at 50%% is %s.", -e.balance(e.importedAccount("odd")))
	cancels := e.importedAccount("cancels")
	charged := -e.balance(cancels)
	b.catchUp("cancels,31.00,2027-10-01,,", "cancels,31.00,2027-10-01,closed,2027-10-01", false)
	e.page = "admin/migration-changes.md"
	e.says("a customer cancels with 30 September as the last day, and Meridian charges %s on 1 October. You apply the "+
		"change on 2 October. The service ends as of 30 September, and the %s are credited.",
		charged, charged+e.balance(cancels))

	e.on("2027-10-03")
	b.catchUp("pauses,31.00,2027-10-01,", "pauses,31.00,2027-10-01,paused", true)
	e.on("2027-11-01") // October's paused days are refunded at its end
	e.says("the old office pauses a plan of 31.00 a month on 1 October, and you apply the pause on 3 October. "+
		"The two days cost %s unless you credit them.", -e.balance(e.importedAccount("pauses")))

	fees := e.costs(e.importedAccount("away"), "2027-11-16", "2027-12-01")
	e.page = "admin/migration-contracts.md"
	e.says("a line costs 60.00 a month, was paid until 1 August, and has been paused since. It resumes on 16 November. "+
		"Meridian charges %s for the rest of November, and %s on 1 December.", fees[0], fees[1])
}
