package moneytest

import (
	"context"
	"errors"
	"fmt"
	"time"
)

// buysThreeVersions sells a daily fee without tax through the entity "dealer". A partner gets 50 % of 10.00 on
// 30 January, 30 % of 20.00 on the next day, and then 10 % of 40.00.
func (c *customer) buysThreeVersions() {
	version := func(price, percent int) string {
		const fee = "{name: fee, tax: ZERO, price: %d, every: day, anchor: calendar, shares: [{partner: studio, percent: %d%%}]}"
		return feePlan("shared", fmt.Sprintf(fee, price, percent))
	}
	c.post("/v1/entities", object{"id": "dealer", "name": "dealer", "regions": []string{}}, nil)
	c.post("/v1/offerings", version(10, 50), nil)
	c.post("/v1/offerings?urgent=test", version(20, 30)+"valid_from: 2028-01-31\n", nil)
	c.post("/v1/offerings?urgent=test", version(40, 10)+"valid_from: 2028-02-01\n", nil)
	c.open("shared")
	c.do("/v1/accounts/"+c.id+"/billing-profile", object{"entity": "dealer"}, nil)
	c.site.must(c.err)
}

// wantSharesByVersion runs on 1 February, when January is closed. Closing it again must not move the shares again.
func (c *customer) wantSharesByVersion() {
	const january = "/v1/books/periods/2028-01/"
	wantOnce := func() {
		c.wantBooks("dealer", "2028-01", "partner:-11.00 receivable:30.00 recurring:-19.00")
		c.wantBooks("dealer", "2028-02", "partner:-15.00 receivable:70.00 recurring:-55.00")
		c.want("the shares left to the region's entity", c.trialBalanceOf("?entity=old&from=2028-02-01")["EUR liability/partner"], "0.00")
	}
	wantOnce()
	c.wantRefused(january+"close", object{}, "closed already")
	c.post(january+"reopen", object{"reason": "a test"}, nil)
	wantOnce()
	c.interruptUntilDone(january + "close")
	c.wantRefused(january+"close", object{}, "closed already")
	wantOnce()
}

// interruptUntilDone posts a request and hangs up, later each time, until the server has the time to answer.
func (c *customer) interruptUntilDone(path string) {
	for wait := 5 * time.Millisecond; wait < patience; wait *= 2 {
		impatient := c.site.client()
		impatient.timeout = wait
		if impatient.try(path, object{}, nil); !errors.Is(impatient.err, context.DeadlineExceeded) {
			c.site.must(impatient.err)
			return
		}
	}
	c.t.Fatalf("%s has never answered", path)
}

// sellTwoVersionsOnOneDay has two entities sell a daily fee of 10.00. A partner gets 50 % of the first, which is
// grandfathered, and 10 % of the second. Both are charged on 2 February.
func sellTwoVersionsOnOneDay(first, second *customer) {
	const fee = "{name: fee, tax: ZERO, price: 10, every: day, anchor: calendar, shares: [{partner: band, percent: %d%%}]}"
	s := first.site
	s.post("/v1/offerings", feePlan("music", fmt.Sprintf(fee, 50))+"grandfathered: true\n")
	s.post("/v1/offerings?urgent=test", feePlan("music", fmt.Sprintf(fee, 10))+"valid_from: 2028-02-02\n")
	sell := func(c *customer) {
		s.post("/v1/entities", object{"id": c.id, "name": c.id, "regions": []string{}})
		c.open("music")
		c.do("/v1/accounts/"+c.id+"/billing-profile", object{"entity": c.id}, nil)
	}
	sell(first)
	s.advance(object{"by": "1day"})
	sell(second)
	first.wantBooks(first.id, "2028-02", "partner:-10.00 receivable:20.00 recurring:-10.00")
	second.wantBooks(second.id, "2028-02", "partner:-1.00 receivable:10.00 recurring:-9.00")
}
