package moneytest

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"
)

// moveCashbacks takes over prepaid accounts, each "login,balance,cashback_percent", that pay 110.00 on 1 May.
func moveCashbacks(t *testing.T, rows ...string) givenBackCases {
	w := givenBackCases{outageCases{newOutageWorld(t), nil}}
	tables := map[string]string{
		"branch":        "name,currency,time_zone,extracted_at\ncash,EUR,UTC," + april(9, 12, 0).Format(time.RFC3339) + "\n",
		"plans":         "id,price,calendar\np,110,yes\n",
		"customers":     "id,name\n",
		"accounts":      "customer,id,balance,cashback_percent\n",
		"subscriptions": "id,account,plan,login,password,paid_until\n",
	}
	for _, row := range rows {
		login, _, _ := strings.Cut(row, ",")
		tables["customers"] += fmt.Sprintf("%s,%[1]s\n", login)
		tables["accounts"] += login + "," + row + "\n"
		tables["subscriptions"] += fmt.Sprintf("%s,%[1]s,p,%[1]s,secret,2028-05-01\n", login)
	}
	for _, step := range []string{
		"create cash --region main", "upload cash " + w.writePackage(tables), "map cash --grandfather", "check cash",
		"wave cash --override test --count 99",
	} {
		w.run(strings.Fields("ctl branch " + step)...)
	}
	return w
}

func TestACashbackPaysFeesAndGoesWithItsPayment(t *testing.T) {
	t.Parallel()
	w := moveCashbacks(t, "pays,0,10", "debtor,-300,10", "reversed,0,10", "spent,0,10", "ended,0,10", "offline,0,10")
	w.connectThroughRelay()
	pay := func(login string) (c *customer, account, payment string) {
		var booked struct{ ID string }
		c, _, account = w.imported(login)
		c.do("/v1/deposits", object{"account": account, "amount": "100", "method": "card"}, &booked)
		return c, account, booked.ID
	}
	c, account, _ := pay("pays")
	c.want("the balance, and what can be paid out", []amount{c.balance(account), c.payable(account)}, "[110.00 100.00]")
	c, account, _ = pay("debtor")
	c.want("a debt", c.balance(account), "-190.00")
	c, account, payment := pay("reversed")
	c.do("/v1/chargebacks", object{"payment": payment, "amount": "40", "reason": "test"}, nil)
	c.want("after a part is reversed", c.balance(account), "66.00")
	c.do("/v1/chargebacks", object{"payment": payment, "reason": "test"}, nil)
	c.want("after all is reversed", c.balance(account), "0.00")
	c, _, account = w.imported("ended")
	c.do("/v1/accounts/"+account+"/cashback/end", object{}, nil)
	pay("ended")
	c.want("a payment after the end", c.balance(account), "100.00")
	c, _, account = w.imported("offline")
	var early struct{ ID string }
	w.setCut(true)
	c.post("/v1/deposits", object{"account": account, "amount": "200", "method": "card"}, &early)
	c.post("/v1/chargebacks", object{"payment": early.ID, "amount": "100", "reason": "test"}, nil)
	w.setCut(false)
	w.settle()
	c.want("a half that was reversed before the region knew of it", c.balance(account), "110.00")
	offline := c
	_, _, payment = pay("spent")

	w.advance(object{"to": "2028-05-02"})
	c, _, account = w.imported("pays")
	c.want("100.00 have paid a fee of 110.00", []any{c.state(), c.balance(account)}, "[[{active}] 0.00]")
	c, _, account = w.imported("spent")
	c.do("/v1/chargebacks", object{"payment": payment, "reason": "test"}, nil)
	c.do("/v1/accounts/"+account+"/invoices", object{}, nil)
	owed, _ := c.openItems(account)
	c.want("the balance and the open items after an invoiced fee and a reversal", []amount{c.balance(account), owed}, "[-110.00 110.00]")
	c.want("the statement's line", (&customer{client: c.client, site: c.site, t: t, id: account}).statementLines("cashback_reversed"), "[-10.00]")
	offline.do("/v1/chargebacks", object{"payment": early.ID, "reason": "test"}, nil)
	c.want("the cost of the cashbacks that stay", c.trialBalance()["EUR expense/allowance"], "20.00")
	var report struct{ Totals []struct{ Cost amount } }
	c.get("/v1/reports/promotions?from=2028-04-01&through=2028-05-02", &report)
	c.want("that cost in the report", report.Totals, "[{20.00}]")
	w.verify()
}

// The model knows only the rule: each payment brings its share to the nearest cent, and a reversal takes its part back.
func TestRandomPaymentsWithACashback(t *testing.T) {
	t.Parallel()
	const cent = whole / 100
	perMille := map[string]amount{"low": 25, "odd": 333, "all": 1000}
	w := moveCashbacks(t, "low,0,2.5", "odd,0,33.3", "all,0,100")
	nearest := func(sum, n, d amount) amount { return (2*(sum/cent)*n + d) / (2 * d) * cent }
	dice := rand.New(rand.NewPCG(102, 3))
	type paid struct {
		id              string
		sum, bonus, out amount
	}
	for _, login := range []string{"low", "odd", "all"} {
		c, _, account := w.imported(login)
		var payments []*paid
		for step := range 10 {
			if i := dice.IntN(3*len(payments) + 1); i < len(payments) && payments[i].out < payments[i].sum {
				p := payments[i]
				part := amount(1+dice.Int64N(int64((p.sum-p.out)/cent))) * cent
				c.do("/v1/chargebacks", object{"payment": p.id, "amount": part, "reason": "test"}, nil)
				p.out += part
			} else {
				var booked struct{ ID string }
				sum := amount(1+dice.IntN(20_000)) * cent
				request := object{"account": account, "amount": sum, "method": []string{"bank", "card"}[dice.IntN(2)]}
				c.do("/v1/deposits", request, &booked)
				payments = append(payments, &paid{id: booked.ID, sum: sum, bonus: nearest(sum, perMille[login], 1000)})
			}
			var own, bonuses amount
			for _, p := range payments {
				own += p.sum - p.out
				bonuses += p.bonus - nearest(p.bonus, p.out/cent, p.sum/cent)
			}
			c.want(fmt.Sprint("the balance and the payable amount after step ", step),
				[]amount{c.balance(account), c.payable(account)}, fmt.Sprint([]amount{own + bonuses, own}))
		}
	}
	w.verify()
}
