package moneytest

import (
	"strconv"
	"time"
)

// This file has the manual's examples of logins and outages.

type testedLogin struct {
	Reason     string
	Attributes []struct{ Name, Value string }
}

func (c *customer) testLogin() (reply testedLogin) {
	c.get("/v1/radius/test-login?nas="+exampleNAS+"&login="+c.id, &reply)
	return reply
}

func volumeLimitAtLogin(e *example) {
	c := e.prepaid(e.usagePlan("2.00 per GB"), "20.00")
	bytesIn := map[string]int64{"Mikrotik-Total-Limit": 1, "Mikrotik-Total-Limit-Gigawords": 1 << 32}
	var limit int64
	for _, attribute := range c.testLogin().Attributes {
		if unit := bytesIn[attribute.Name]; unit > 0 {
			n, err := strconv.ParseInt(attribute.Value, 10, 64)
			e.site.must(err)
			limit += n * unit
		}
	}
	e.says("A subscriber with a balance of 20.00 and a price of 2.00 per GB logs in, "+
		"and the router is sent a limit of %d GB.", limit/1e9)
}

func unpaidLogin(e *example) {
	e.on("2027-03-01")
	c := e.prepaid(e.plan("30.00"+refunded, ""), "42.00")
	e.on("2027-04-01")
	e.holds("her login is accepted", e.site.admits(c.id, "secret"), "false")
	e.says("`alice` has a balance of %s when her fee of 30.00 falls due, so her logins are refused as `%s`. "+
		"She pays 18.00, the region charges the fee, and her next login is accepted.", e.balance(c.id), c.testLogin().Reason)
	c.pay("18.00", "")
	e.holds("her balance and her next login", []any{e.balance(c.id), e.site.admits(c.id, "secret")}, "[0.00 true]")
}

func creditForTwoHours(e *example) {
	e.on("2027-04-01")
	c := e.postpaid(e.plan("36.00"+refunded, ""))
	c.bill()
	e.on("2027-04-11")
	c.lose(e.due.Add(-3*time.Hour), e.due.Add(-time.Hour))
	note := c.newest("credit_note")
	e.says("a line costs 36.00 in April, with 19 %% tax, and loses two hours. "+
		"Its credit is 36.00 × 2 ÷ 720 = %s, of which %s is tax.", -note.Total, -note.Tax)
}
