package moneytest

import (
	"encoding/csv"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"
)

// afterServices move on 10 April, each with a prepaid account of its own unless it is an add-on.
const afterServices = `login,balance,plan,status,paid_until
mapped,100,refunding,,2028-04-11
kept,100,own,,2028-04-11
upgraded,200,own,,2028-04-14
may,0,own,suspended,2027-05-01
low,40,own,,2028-04-10
short,5,own,,2028-04-12
debtor,-72,own,,2028-05-01
frozen,0,own,paused,2027-10-01
frozen-tv,,tv,,2027-10-01`

func (w givenBackCases) uploadAfter(at time.Time, replace ...string) {
	tables := map[string]string{
		"branch":        "name,currency,time_zone,extracted_at\nafter,EUR,UTC," + at.Format(time.RFC3339) + "\n",
		"plans":         "id,price,service,add_on,tax_rate\nrefunding,35.70,,,19\nown,35.70,,,19\nfast,71.40,,,19\ntv,11.90,tv,yes,19\n",
		"customers":     "id,name,email\n",
		"accounts":      "id,customer,balance,postpaid,credit_limit,due_date\n",
		"subscriptions": "id,account,login,password,since,plan,status,paid_until\n",
	}
	for _, row := range strings.Split(strings.NewReplacer(replace...).Replace(afterServices), "\n")[1:] {
		cells := strings.SplitN(row, ",", 3)
		account, _, addOn := strings.Cut(cells[0], "-")
		tables["subscriptions"] += fmt.Sprintf("%s,%s,%[1]s,secret,2027-01-01,%[3]s\n", cells[0], account, cells[2])
		terms := "no,,"
		if account == "debtor" {
			terms = "yes,50,2028-02-01"
		}
		if !addOn {
			tables["customers"] += fmt.Sprintf("%s,%[1]s,%[1]s@old.example\n", account)
			tables["accounts"] += fmt.Sprintf("%s,%[1]s,%s,%s\n", account, cells[1], terms)
		}
	}
	for _, step := range []string{"upload after " + w.writePackage(tables), "map after --plan refunding=refunding --grandfather", "check after"} {
		w.run(strings.Fields("ctl branch " + step)...)
	}
}

func TestAfterAWaveAndItsRollBack(t *testing.T) {
	t.Parallel()
	w := givenBackCases{outageCases{newOutageWorld(t), nil}}
	w.post("/v1/offerings", feePlanIn("UTC", "refunding", "price: 35.70, every: month, proration: actual-days, cancel: unused"))
	w.post("/v1/warnings/settings", object{"days_ahead": 3, "low_balance": []object{{"currency": "EUR", "below": "10"}}})
	w.run(strings.Fields("ctl branch create after --region main")...)
	w.uploadAfter(april(10, 3, 0))
	w.run(strings.Fields("ctl branch wave after --override test --accounts mapped,kept")...)
	w.run(strings.Fields("ctl branch wave after --override test --rest")...)
	w.settle()

	w.moveTo(april(10, 12, 0))
	c, _, _ := w.imported("may")
	c.want("the state of a line that was cut off in May", c.state(), "[{unpaid}]")
	c.want("the messages of the waves", w.mail(""), "[]")
	w.frozenLinesBringNothing()

	w.uploadAfter(april(10, 11, 0), "upgraded,200,own", "upgraded,200,fast")
	w.run(strings.Fields("ctl branch dry-run after")...)
	c.want("the caught-up change", c.mass(object{"action": "catch_up", "branch": "after", "from_today": true}, "").Rows["skipped"], "0")

	w.moveTo(april(12, 12, 0))
	c.want("the messages about a later stop", len(w.mail("Service short is suspended")), "1")
	w.rollBackRefundsBothPlans()

	w.moveTo(april(15, 12, 0))
	c, service, account := w.imported("upgraded")
	var ahead struct{ Bills []struct{ At time.Time } }
	c.get("/v1/subscriptions/"+service.id+"/timeline", &ahead)
	c.want("the balance after the dearer plan's first fee", c.balance(account), "128.60")
	c.want("the day of its next fee", ahead.Bills[0].At.UTC().Format(time.DateOnly), "2028-05-14")
	w.verify()
}

// frozenLinesBringNothing compares six lines of 30.00 without tax. One more has left for not paying, and another is
// paused with its add-on of 10.00.
func (w givenBackCases) frozenLinesBringNothing() {
	c, _, _ := w.imported("frozen")
	for _, days := range []string{"from=2028-04-01&through=2028-04-30", "from=2028-01-01&through=2028-01-31"} {
		_, totals := c.reportRows("/v1/reports/recurring-revenue?branch=after&" + days)
		c.want("recurring revenue and its reductions for "+days, []amount{totals[0].Closing, totals[0].Discounts}, "[180.00 40.00]")
	}
	var run struct {
		Result struct {
			Statements []struct{ Values map[string]string }
		}
	}
	w.run(strings.Fields("ctl branch statement after")...)
	c.get("/v1/branches/after/runs/statement/1", &run)
	c.want("the statements", len(run.Result.Statements), "2")
	for _, s := range run.Result.Statements {
		c.want("a statement's recurring revenue", []string{s.Values["agreed"], s.Values["listed"]}, "[180.00 250.00]")
	}
	w.must(c.err)
}

// rollBackRefundsBothPlans runs on 12 April. Both lines have paid 35.70 for 30 days from the 11th.
func (w givenBackCases) rollBackRefundsBothPlans() {
	c, _, kept := w.imported("kept")
	file := filepath.Join(w.t.TempDir(), "back.csv")
	w.run("ctl", "branch", "roll-back", "after", "1", "--reason", "test", "--out", file)
	text, err := os.ReadFile(file)
	w.must(err)
	rows, err := csv.NewReader(strings.NewReader(string(text))).ReadAll()
	w.must(err)
	const account, kind, sum, value = 0, 3, 4, 6
	booked, paidUntil := map[string]amount{}, map[string]string{}
	for _, row := range rows[1:] {
		var a amount
		w.must(a.UnmarshalText([]byte(row[sum])))
		booked[row[account]] += a
		if row[kind] == "paid_until" {
			paidUntil[row[account]] = row[value]
		}
	}
	c.want("two days of each fee", booked, "map[kept:-2.38 mapped:-2.38]")
	c.want("the paid days", paidUntil, "map[kept:2028-04-13T00:00:00Z mapped:2028-04-13T00:00:00Z]")
	c.want("rows that were not handed back", slices.ContainsFunc(rows, func(r []string) bool { return r[kind] == "not_handed_back" }), "false")
	documents := len(c.documents(kept))
	w.moveTo(april(12, 15, 0))
	c.want("the balance and the documents after the job that follows", []any{c.balance(kept), len(c.documents(kept))},
		fmt.Sprint([]any{"0.00", documents}))
}
