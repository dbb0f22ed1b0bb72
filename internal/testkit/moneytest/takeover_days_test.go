package moneytest

import (
	"fmt"
	"strings"
	"testing"
	"time"
)

// firstDaysServices are extracted on 8 April and move on the 10th. Each has an account of its own, which is prepaid and
// owes 10.00 if its name begins with "owes".
const firstDaysServices = `login,status,in_arrears,paid_until,ends_at
ahead,,,2028-04-09,
behind,,yes,2028-03-09,
owes,suspended,,2028-05-01,
owes-pays,suspended,,2028-05-01,
owes-withdrawn,suspended,,2028-05-01,
owes-lapses,suspended,,2028-04-11,
left,closed,yes,2028-02-01,2028-02-01
charged,paused,yes,2028-04-08,
held-paused,paused,yes,2028-02-01,
held-lately,paused,yes,2028-04-01,
held-barred,blocked,yes,2028-02-01,
held-suspended,suspended,yes,2028-02-01,
held-ended,,yes,2028-02-01,2028-02-20
held-closed,closed,yes,2028-02-01,2028-02-20
held-undated,closed,yes,,`

func firstDaysTables() map[string]string {
	rows := strings.Split(firstDaysServices, "\n")
	tables := map[string]string{
		"branch":        "name,currency,time_zone,extracted_at\ndays,EUR,UTC," + april(8, 12, 0).Format(time.RFC3339) + "\n",
		"plans":         "id,price\np,36\n",
		"customers":     "id,name,email\n",
		"accounts":      "id,customer,balance,postpaid\n",
		"subscriptions": "id,account,plan,password," + rows[0] + "\n",
	}
	for _, row := range rows[1:] {
		id, _, _ := strings.Cut(row, ",")
		terms := "0,yes"
		if strings.HasPrefix(id, "owes") {
			terms = "-10,no"
		}
		tables["customers"] += fmt.Sprintf("%s,%[1]s,%[1]s@old.example\n", id)
		tables["accounts"] += fmt.Sprintf("%s,%[1]s,%s\n", id, terms)
		tables["subscriptions"] += fmt.Sprintf("%s,%[1]s,p,secret,%s\n", id, row)
	}
	return tables
}

func TestTheFirstDaysAfterAWave(t *testing.T) {
	t.Parallel()
	w := givenBackCases{outageCases{newOutageWorld(t), nil}}
	w.post("/v1/billing/settings", object{"scheduled": true})
	for _, step := range []string{
		"create days --region main", "upload days " + w.writePackage(firstDaysTables()), "map days --grandfather",
	} {
		w.run(strings.Fields("ctl branch " + step)...)
	}
	w.post("/v1/branches/days/checks", object{}) // the command would fail on its critical findings
	w.settle()
	w.run(strings.Fields("ctl branch wave days --override test --count 99 --hold-back --letters")...)
	w.settle()
	w.heldForArrears()
	for _, login := range []string{"owes", "owes-pays", "owes-withdrawn", "owes-lapses"} {
		c, _, account := w.imported(login)
		c.want("the state after the wave", c.state(), "[{suspended}]")
		c.do("/v1/accounts/"+account+"/promised-payment", object{"amount": "15", "days": 1}, nil)
		c.want("the state during a promise", c.state(), "[{active}]")
	}
	c, _, account := w.imported("owes-pays")
	c.do("/v1/deposits", object{"account": account, "amount": "10", "method": "card"}, nil)
	c, _, account = w.imported("owes-withdrawn")
	c.do("/v1/accounts/"+account+"/promised-payment/cancel", object{}, nil)
	c.want("the state after a withdrawn promise", c.state(), "[{suspended}]")

	w.moveTo(april(11, 9, 0))
	c, _, _ = w.imported("owes-pays")
	c.want("the state after a kept promise", c.state(), "[{active}]")
	c, _, _ = w.imported("owes-lapses")
	c.want("the state after the paid period", c.state(), "[{unpaid}]")
	c, _, account = w.imported("owes")
	c.want("the state and the balance after a broken promise", []any{c.state(), c.balance(account)}, "[[{suspended}] -10.00]")
	c.want("the messages about it", strings.Count(fmt.Sprint(w.mail("")), "Service owes is suspended"), "1")
	c.do("/v1/deposits", object{"account": account, "amount": "10", "method": "card"}, nil)
	c.want("the state and the balance after the payment", []any{c.state(), c.balance(account)}, "[[{active}] 0.00]")
	w.missedInvoices()
	w.verify()
}

func (w givenBackCases) heldForArrears() {
	c, _, _ := w.imported("charged")
	var findings struct {
		Items []struct {
			Rule     string
			Accounts []string
		}
	}
	c.get("/v1/branches/days/findings", &findings)
	held := map[string]bool{}
	for _, f := range findings.Items {
		if f.Rule == "fee-not-kept" {
			held[f.Accounts[0]] = true
		}
	}
	for _, row := range strings.Split(firstDaysServices, "\n")[1:] {
		c.id, _, _ = strings.Cut(row, ",")
		c.want("held back", held[c.id] && c.state() == "[]", fmt.Sprint(strings.HasPrefix(c.id, "held")))
	}
}

func (w givenBackCases) missedInvoices() {
	for _, login := range []string{"ahead", "behind"} {
		c, _, account := w.imported(login)
		var totals []amount
		for _, d := range c.documents(account) {
			totals = append(totals, d.Total)
		}
		c.want("the invoices for 9 April", totals, "[36.00]")
	}
	if letters := fmt.Sprint(w.mail("")); strings.Count(letters, "11 Apr 2028: 36.00 EUR") != 3 {
		w.t.Errorf("the letters must announce both invoices, and the fee of owes-lapses: %s", letters)
	}
}
