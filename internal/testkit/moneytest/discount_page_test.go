package moneytest

import "testing"

func TestTheDiscountPageGivesShowsAndEndsADiscount(t *testing.T) {
	t.Parallel()
	w := newOutageWorld(t)
	w.post("/v1/offerings", outagePlan("line", givenFee))
	c := &customer{client: w.client(), site: w.sandbox, t: t, id: "ann"}
	c.connect("line")
	w.settle()
	paidAhead := c.balance(c.id)

	const page = "/console/customers/ann/discount?service=ann"
	b := w.signIn("owner")
	defer b.Close()
	b.Open(page)
	b.Fill("Percentage off", "10")
	b.Fill("Last day", "2028-12-15") // December is reduced as a whole
	b.Fill("Reason", "Loyal")
	b.Click("Preview")
	b.Click("Give the discount")
	b.See("The discount was given.")

	b.Open("/console/customers/ann/service?service=ann")
	b.See("Personal discount until 31 Dec")
	b.Open(page)
	b.See("10%", "Loyal", "Discounted until 31 Dec")
	b.Check("discount-given")
	b.Click("End the discount")
	b.See("The discount has ended.")
	b.Open(page)
	b.See("Percentage off")

	w.moveTo(april(30, 9, 0).AddDate(0, 0, 2))
	c.want("May's fee, without the discount", paidAhead-c.balance(c.id), "35.70")
	c.asksAndIsAnswered(b)
}
