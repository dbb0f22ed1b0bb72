package moneytest

import "fmt"

// restoringPayments has lines suspended for different debts. The amount that the desk names restores each, and a cent
// less does not.
func (w followers) restoringPayments() func() {
	all := w.debtors("home", "late twice partly")
	for _, c := range all {
		c.bill()
	}
	all["twice"].adjust("manual_charge", "40.00")
	all["twice"].bill()
	all["partly"].do("/v1/invoices/"+all["partly"].invoice.ID+"/disputes", object{"amount": "2.00", "reason": "too much"}, nil)

	prepaid := w.prepaidWith("recalled", "week", "1.00") // it needs the debt, and then a week's fee
	prepaid.pay("6.00", "")
	w.post("/v1/accounts/recalled/billing-profile", object{"term_days": 1})
	prepaid.bill()
	prepaid.chargeBack()
	all[prepaid.id] = prepaid
	return func() {
		for id, c := range all {
			var page struct {
				Accounts [1]struct {
					ToRestore amount `json:"to_restore"`
				}
			}
			c.get("/v1/customers/"+id+"/overview", &page)
			state, _ := c.shownState()
			c.want("the state of "+id, state, "suspended")
			const cent = whole / 100
			sum := page.Accounts[0].ToRestore
			c.pay(fmt.Sprint(sum-cent), "")
			c.want(fmt.Sprintf("%s after a cent less than %s", id, sum), w.admits(id, "secret"), "false")
			c.pay("0.01", "")
			c.want(fmt.Sprintf("%s after %s", id, sum), w.admits(id, "secret"), "true")
		}
	}
}
