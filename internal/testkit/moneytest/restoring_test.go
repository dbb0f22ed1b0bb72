package moneytest

import (
	"fmt"
	"strings"
)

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
		w.lookAtTheDesk()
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

func (w followers) lookAtTheDesk() {
	b := w.signIn("owner")
	defer b.Close()
	b.Open("/console/cash")
	b.Click("Open the shift")
	b.Open("/console/customers/late/cash?account=late")
	b.See("suspended for debt", "Paying 31.00 EUR restores service.") // the invoice; its late fee restricts nothing
	b.Check("cash-desk-suspended")

	for _, page := range []string{"statement?period=2027", "history", "credit"} { // exitFees has ended this line for debt
		b.Open("/console/customers/owing/" + page)
		b.See("Exit fee")
		b.NotSee("Manual charge")
	}
	b.Open("/console/customers/owing/service?service=owing")
	b.See("New plan: bound", "At the customer's request · Entered by admin", "End of service: bound", "For debt")
	b.Check("timeline-changes")

	var contracts struct{ Items []struct{ Number string } }
	w.client().get("/v1/contracts?customer=owing", &contracts)
	b.Open("/console/search?q=" + strings.ToLower(contracts.Items[0].Number))
	b.See("owing", contracts.Items[0].Number)
}
