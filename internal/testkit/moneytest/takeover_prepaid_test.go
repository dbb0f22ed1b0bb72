package moneytest

import (
	"strings"
	"testing"
	"time"
)

// Both lines cost 36.00, are paid until 1 May, and get their money on 6 May. One plan follows the calendar.
func TestALatePayerOfACalendarPlanKeepsTheFirst(t *testing.T) {
	t.Parallel()
	w := givenBackCases{outageCases{newOutageWorld(t), nil}}
	tables := map[string]string{
		"branch":    "name,currency,time_zone,extracted_at\nlate,EUR,UTC," + april(9, 12, 0).Format(time.RFC3339) + "\n",
		"plans":     "id,price,calendar\nfirst,36,yes\nown,36,\n",
		"customers": "id,name\nfirst,First\nown,Own\n",
		"accounts":  "id,customer,balance\nfirst,first,0\nown,own,0\n",
		"subscriptions": "id,account,plan,login,password,paid_until\n" +
			"first,first,first,first,secret,2028-05-01\nown,own,own,own,secret,2028-05-01\n",
	}
	for _, step := range []string{
		"create late --region main", "upload late " + w.writePackage(tables), "map late --grandfather", "check late",
		"wave late --override test --count 9",
	} {
		w.run(strings.Fields("ctl branch " + step)...)
	}
	w.advance(object{"to": "2028-05-06"})
	for _, login := range []string{"first", "own"} {
		c, _, account := w.imported(login)
		c.do("/v1/deposits", object{"account": account, "amount": "36", "method": "card"}, nil)
		c.want("after the payment", []any{c.state(), c.balance(account)}, "[[{active}] 0.00]")
	}
	w.advance(object{"to": "2028-06-03"})
	for login, state := range map[string]string{"first": "[{unpaid}]", "own": "[{active}]"} {
		c, _, _ := w.imported(login)
		c.want("on 3 June", c.state(), state)
	}
	w.verify()
}
