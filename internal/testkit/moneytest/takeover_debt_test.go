package moneytest

import (
	"strings"
	"testing"
	"time"
)

// All plans cost 30.00 a month. The debtors were cut off in April, and pay on 6 June.
func TestATakeoverKeepsTheWaysOfCharging(t *testing.T) {
	t.Parallel()
	w := givenBackCases{outageCases{newOutageWorld(t), nil}}
	tables := map[string]string{
		"branch": "name,currency,time_zone,extracted_at\nways,EUR,UTC," + april(9, 12, 0).Format(time.RFC3339) + "\n",
		"plans": "id,price,calendar,daily,into_debt,whole_months\n" +
			"always,30,yes,,yes,yes\nonce,30,yes,,once,yes\ndaily,30,yes,yes,,\n",
		"customers": "id,name\nalways,Always\nonce,Once\nfrozen,Frozen\ndaily,Daily\ncredit,Credit\n",
		"accounts": "id,customer,balance,credit_limit\n" +
			"always,always,-10,\nonce,once,-10,\nfrozen,frozen,30,\ndaily,daily,200,\ncredit,credit,0,40\n",
		"subscriptions": "id,account,plan,login,password,paid_until,status,paused_until,discount_amount\n" +
			"always,always,always,always,secret,2028-05-01,suspended,,\n" +
			"once,once,once,once,secret,2028-05-01,suspended,,\n" +
			"frozen,frozen,always,frozen,secret,2028-03-01,paused,2028-05-20,\n" +
			"daily,daily,daily,daily,secret,2028-05-01,,,5\n" +
			"credit,credit,always,credit,secret,2028-05-01,,,\n",
	}
	for _, step := range []string{
		"create ways --region main", "upload ways " + w.writePackage(tables), "map ways --grandfather", "check ways",
		"wave ways --override test --count 9",
	} {
		w.run(strings.Fields("ctl branch " + step)...)
	}
	expect := func(when string, want map[string]string) {
		t.Helper()
		for login, outcome := range want {
			c, _, account := w.imported(login)
			c.want(login+" "+when, []any{c.state(), c.balance(account)}, outcome)
		}
	}
	w.advance(object{"to": "2028-05-31T12:00:00Z"})
	expect("on 31 May", map[string]string{
		"always": "[[{unpaid}] -40.00]", "once": "[[{unpaid}] -10.00]", "frozen": "[[{active}] 30.00]",
		"daily": "[[{active}] 175.00]", "credit": "[[{active}] -30.00]",
	})
	w.advance(object{"to": "2028-06-06"})
	expect("on 6 June", map[string]string{
		"always": "[[{unpaid}] -70.00]", "frozen": "[[{active}] 0.00]", "credit": "[[{unpaid}] -60.00]",
	})
	for login, sum := range map[string]string{"always": "70.00", "once": "10.00", "credit": "20.00"} {
		c, _, account := w.imported(login)
		var page struct {
			Accounts []struct {
				ToPay string `json:"to_pay"`
			}
		}
		var owner struct{ Customer string }
		c.get("/v1/accounts/"+account, &owner)
		c.get("/v1/customers/"+owner.Customer+"/overview", &page)
		c.want(login+" is asked for", page.Accounts, "[{"+sum+"}]")
		c.do("/v1/deposits", object{"account": account, "amount": sum, "method": "card"}, nil)
	}
	expect("after the payment", map[string]string{
		"always": "[[{active}] 0.00]", "once": "[[{active}] 0.00]", "credit": "[[{active}] -40.00]",
	})
	w.advance(object{"to": "2028-07-02"})
	expect("on 2 July", map[string]string{"always": "[[{unpaid}] -30.00]", "once": "[[{unpaid}] -30.00]"})
	w.verify()
}
