package moneytest

// oweTwoInvoices has customers pay their fee, and leave two later invoices unpaid. The function that it returns backdates
// their ends, which frees 22.80 of the payment. That pays one invoice of 20.00, or both of 11.40.
func (w givenBackCases) oweTwoInvoices() (end func()) {
	owe := func(id, sum string) *customer {
		c := &customer{client: w.client(), site: w.sandbox, t: w.t, id: id}
		c.open("unused")
		c.post("/v1/accounts/"+id+"/billing-profile", object{"term_days": 1}, nil)
		c.bill()
		c.pay("25.20", "")
		for range 2 {
			c.adjust("manual_charge", sum)
			c.bill()
		}
		return c
	}
	one, both := owe("one-fee", "20.00"), owe("both-fees", "11.40")
	return func() {
		one.want("with two late fees each", []amount{one.balance(one.id), one.balance(both.id)}, "[-50.00 -32.80]")
		one.leaveOwing("2028-04-11", "22.20")
		both.leaveOwing("2028-04-11", "0.00")
	}
}
