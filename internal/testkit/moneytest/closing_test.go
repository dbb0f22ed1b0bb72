package moneytest

import (
	"bytes"
	"fmt"
	"math/big"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/xuri/excelize/v2"
)

// steadyPlan is a plan with one fee in advance, and what a whole period of it is without 19 % tax.
type steadyPlan struct {
	id, fee string
	months  int
	net     amount
}

func steadyPlans() []steadyPlan {
	const parts = "parts: [{name: line, service: internet, tax: STD, percent: 60%}, {name: tv, service: tv, tax: STD, percent: 40%}]"
	return []steadyPlan{
		{"yearly", "price: 357.00, every: year, tax: STD", 12, 300 * whole},
		{"quarterly-net", "price: 90.00, every: quarter, tax: STD", 3, 90 * whole},
		{"bundle", "price: 59.50, every: month, " + parts, 1, 50 * whole},
	}
}

// subscriber is a customer on a steadyPlan.
type subscriber struct {
	*customer
	plan           steadyPlan
	since          day
	left, defaults bool
}

// unearned adds up, day by day, what the running period's fee pays for after a day. It is cut to a millionth.
func (s *subscriber) unearned(after day) amount {
	sum := new(big.Rat)
	for from := s.since; from <= after && !s.left; from = from.plusMonths(s.plan.months) {
		until := from.plusMonths(s.plan.months)
		for d := after + 1; d < until; d++ {
			sum.Add(sum, big.NewRat(int64(s.plan.net), int64(until-from)))
		}
	}
	return amount(new(big.Int).Quo(sum.Num(), sum.Denom()).Int64())
}

// TestAYearOfClosedMonths sells a plan each month. Most customers pay on time by a transfer that is imported only in the
// next month, after their late fee. The others are written off.
func TestAYearOfClosedMonths(t *testing.T) {
	t.Parallel()
	first := dayOf(time.Date(2028, time.January, 1, 0, 0, 0, 0, time.UTC))
	s := newSandbox(t, first.time().Add(12*time.Hour).In(berlin()))
	goTo := func(d day) { s.advance(object{"to": d.time().Add(12 * time.Hour).Format(time.RFC3339)}) }
	s.post("/v1/billing/tax/default", object{"country": "DE", "percent": "19", "code": "STD"})
	s.post("/v1/billing/settings", object{"scheduled": true, "outlier_factor": 0})
	s.post("/v1/collections/policies", object{"class": "standard", "active": true, "minimum": "1",
		"steps": []object{{"days": 1, "action": "late_fee", "fee": "5.00"}}})
	for _, p := range steadyPlans() {
		s.post("/v1/offerings", fmt.Sprintf(
			"{id: %s, name: %[1]s, currency: EUR, zone: %s, services: [tv], recurring: [{name: fee, cancel: unused, %s}]}", p.id, zone, p.fee))
	}
	s.post("/v1/billing/tax/net-prices", object{"offering": "quarterly-net", "net": true})

	var all []*subscriber
	c := &customer{client: s.client(), site: s, t: t}
	for month := range 12 {
		start, end := first.plusMonths(month), first.plusMonths(month+1)
		goTo(start + day(15+month))
		x := &subscriber{customer: &customer{client: c.client, site: s, t: t, id: fmt.Sprint("c", month)},
			plan: steadyPlans()[month%3], since: start + day(15+month), defaults: month%4 == 2}
		x.connect(x.plan.id)
		if all = append(all, x); month == 7 {
			all[3].terminate()
			all[3].left = true
		}
		statement, paid := collectFrom(all, start+11)
		goTo(end + 1)
		file := filepath.Join(t.TempDir(), "statement.csv")
		s.must(os.WriteFile(file, []byte(statement), 0o600))
		s.run("ctl", "bank", "import", file)
		s.settle()
		var deferred amount
		for _, x := range all {
			deferred += x.unearned(end - 1)
		}
		c.closeMonth(start.time().Format("2006-01"), paid, deferred)
	}
	c.want("the balance of a customer who paid on time", c.balance("c0"), "0.00")
	c.want("their late fee, and its credit note",
		[]amount{all[0].newest("debit_note").Total, all[0].newest("credit_note").Total}, "[5.00 -5.00]")
	c.want("there is bad debt", c.badDebt() > 0, "true")
	c.wantWorkbook()
	s.verify()
}

// collectFrom returns a bank statement that pays the open invoices, and writes off what the defaulters owe.
func collectFrom(all []*subscriber, on day) (statement string, paid amount) {
	statement = "date,amount,currency,name,text\n"
	for _, d := range []day{on.firstOfMonth(), on.plusMonths(1).firstOfMonth() - 1} { // so it covers the month
		statement += fmt.Sprintf("%s,-1.00,EUR,Bank,Account fee\n", d)
	}
	for _, x := range all {
		for _, d := range x.documents(x.id) {
			if d.Open > 0 && x.defaults {
				x.post("/v1/invoices/"+d.ID+"/write-off", object{"reason": "hopeless"}, nil)
			} else if d.Open > 0 && d.Kind == "invoice" {
				statement, paid = statement+fmt.Sprintf("%s,%s,EUR,%s,%s\n", on, d.Open, x.id, d.Number), paid+d.Open
			}
		}
	}
	return statement, paid
}

// closeMonth compares a month's checks and its trial balance with the test's own sums.
func (c *customer) closeMonth(month string, paid, deferred amount) {
	checks := map[string]monthCheck{}
	for _, check := range c.site.monthChecks(month) {
		if checks[check.Name] = check; !check.OK || check.Difference != 0 {
			c.t.Errorf("closing %s: %+v", month, check)
		}
	}
	c.post("/v1/books/periods/"+month+"/close", object{}, nil)
	books := c.trialBalanceOf("?from=" + month + "-01")
	c.want("the transfers of "+month, checks["bank"].figure("ledger"), paid.String())
	debts := checks["receivables"]
	c.want("customer debts", books["EUR asset/receivable"],
		(debts.figure("open_items") + debts.figure("not_invoiced")).String())
	c.want("customer balances", books["EUR liability/prepaid"], debts.figure("prepaid").String())
	const cuts = 4 // each of the bundles has two parts, which are cut to a millionth
	if got := -books["EUR liability/deferred-revenue"]; got > deferred || got < deferred-cuts {
		c.t.Errorf("deferred revenue of %s is %s, want %s", month, got, deferred)
	}
}

// wantWorkbook reads January, which had a yearly fee of 357.00 on the 16th and no invoice.
func (c *customer) wantWorkbook() {
	_, file, err := c.send(http.MethodGet, "/v1/books/periods/2028-01/workbook", "", nil)
	c.site.must(err)
	book, err := excelize.OpenReader(bytes.NewReader(file))
	c.site.must(err)
	c.want("sheets", strings.Join(book.GetSheetList(), ", "),
		"Checks, Trial balance, Summary journal, Revenue and cash, Tax, Deferred revenue, Receivables, Journal")
	rows, err := book.GetRows("Summary journal")
	c.site.must(err)
	var lines []string
	for _, row := range rows[1:] {
		lines = append(lines, row[2]+" "+row[4]+"/"+row[5])
	}
	c.want("the summary journal", strings.Join(lines, "; "),
		"Customer debts 357/0; Accrued tax 0/57; Deferred revenue 0/286.89; "+
			"Subscription revenue 0/357; Tax included in prices 57/0; Change in deferred revenue 286.89/0")
	b := c.site.signIn("finance")
	b.Open("/console/books/periods/2028-11/close")
	b.See("No check shows a difference.", "Download the workbook")
	b.Check("closed-month")
}
