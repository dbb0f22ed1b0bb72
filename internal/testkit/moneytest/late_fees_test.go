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

// oweOnTwoDays is such a customer with invoices of 20.00 and 7.80, who pays the first late fee before the second is
// charged. Had the end been entered on time, those 5.00 would have paid the rest of the second invoice.
func (w givenBackCases) oweOnTwoDays() (payFee, end func()) {
	c := &customer{client: w.client(), site: w.sandbox, t: w.t, id: "paid-fee"}
	c.open("unused")
	c.bill()
	c.pay("25.20", "")
	for days, sum := range []string{"20.00", "7.80"} {
		c.post("/v1/accounts/"+c.id+"/billing-profile", object{"term_days": days}, nil)
		c.adjust("manual_charge", sum)
		c.bill()
	}
	payFee = func() {
		fee := c.documents(c.id)[0]
		c.want("the first late fee", fee.Total, "5.00")
		c.pay("5.00", fee.ID)
	}
	return payFee, func() { c.leaveOwing("2028-04-11", "0.00") }
}
