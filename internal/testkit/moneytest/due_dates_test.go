package moneytest

import (
	"strings"
	"testing"
	"time"
)

// dueDates is a sandbox that begins on 28 January 2028. Its plan home costs 62.00 a calendar month.
type dueDates struct{ *customer }

func TestWhoIsServed(t *testing.T) {
	t.Parallel()
	s := newSandbox(t, time.Date(2028, time.January, 28, 9, 0, 0, 0, time.UTC))
	s.post("/v1/billing/settings", object{"term_days": 30})
	for _, plan := range []string{
		"home, recurring: [{name: fee, price: 62.00, every: month, anchor: calendar, proration: actual-days}]",
		"year, recurring: [{name: fee, price: 366.00, every: year}]",
		`year, valid_from: "2028-01-31T00:00:00Z", recurring: [{name: fee, price: 400.00, every: year}]`,
		"metered, overrun: owed, reservation: {quota: 1MB, ttl: 180s}, usage: [{name: data, unit: bytes, rates: [{price: 1.00 per MB}]}, " +
			"{name: messages, unit: events, rates: [{price: 1.00}]}]",
	} {
		s.post("/v1/offerings?urgent=test", "{name: Plan, currency: EUR, id: "+plan+"}")
	}
	c := dueDates{&customer{client: s.client(), site: s, t: t}}
	c.startEarlier()
	c.useUpTheMoney()
	c.oweTwoFees()
	c.payLate()
	c.wantRefusal("ann", "2028-01-29", "prices have changed")
	c.holdAfterAFee()
	c.restartByTimer()
	s.must(c.err)
	s.wantNoWrongFees()
	s.verify()
}

func (c dueDates) newAccount(id string, customer object) {
	c.id, customer["id"], customer["name"] = id, id, id
	c.post("/v1/customers", customer, nil)
	c.post("/v1/accounts", object{"id": id, "customer": id}, nil)
}

func (c dueDates) sale(account, plan, date string) object {
	return object{"process": "new_connection", "customer": account, "account": account, "region": mainRegion,
		"offering": plan, "login": account + date, "password": "secret", "date": date}
}

func (c dueDates) wantRefusal(account, date, text string) {
	c.t.Helper()
	for _, path := range []string{"/v1/service-changes/preview", "/v1/service-changes"} {
		other := c.site.client()
		other.post(path, c.sale(account, "year", date), nil)
		if other.err == nil || !strings.Contains(other.err.Error(), text) {
			c.t.Errorf("%s as of %s: %v, want %q", path, date, other.err, text)
		}
	}
}

func (c dueDates) eventsOf(customer, kind string) (n int) {
	var history struct{ Items []struct{ Kind string } }
	c.get("/v1/customers/"+customer+"/history?limit=100", &history)
	for _, e := range history.Items {
		n += count(e.Kind == kind)
	}
	return n
}

func (c dueDates) credit(account string) (out struct{ Available, Warning string }) {
	c.get("/v1/accounts/"+account+"/credit", &out)
	return out
}

func (c dueDates) startEarlier() {
	c.newAccount("ann", object{"kind": "individual"})
	c.pay("360", "")
	c.wantRefusal("ann", "2028-01-20", "take a payment first")
	c.pay("6", "")
	var shown struct {
		Cost struct {
			Total    string
			PastDays string `json:"past_days"`
		}
	}
	c.post("/v1/service-changes/preview", c.sale("ann", "year", "2028-01-20"), &shown)
	c.want("the preview", shown.Cost, "{366.00 8.00}")
	c.do("/v1/service-changes", c.sale("ann", "year", "2028-01-20"), nil)
	c.want("the balance after a backdated year", c.balance("ann"), "0.00")

	c.newAccount("bob", object{"kind": "individual"})
	c.do("/v1/service-changes", c.sale("bob", "home", "2028-01-20"), nil)
	c.want("eight calendar days without money", c.balance("bob"), "-16.00")
}

func (c dueDates) useUpTheMoney() {
	c.newAccount("carl", object{"kind": "individual"})
	var made struct{ Subscription string }
	c.do("/v1/service-changes", c.sale("carl", "metered", "now"), &made)
	c.pay("2", "")
	node := (&world{sandbox: c.site}).node(mainRegion)
	for _, sent := range []string{"0", "1"} {
		var clock struct{ Now string }
		c.get("/v1/clock", &clock)
		message := object{"id": sent, "subscription": made.Subscription, "usage": "messages", "quantity": 1, "at": clock.Now}
		node.post("/v1/events", message, nil)
		c.site.must(node.err)
		c.site.advance(object{"by": "1hour"})
		c.want("notices that the money is used up", c.eventsOf("carl", "balance.used_up"), sent)
	}
}

// payLate has a branch with a limit of 50.00 on usage, whose head office is late with an invoice of 1 February.
func (c dueDates) payLate() {
	c.newAccount("head", object{"kind": "company"})
	c.post("/v1/accounts/head/billing-profile", object{"consolidated": true, "term_days": 30}, nil)
	c.newAccount("branch", object{"kind": "company", "parent": "head"})
	c.post("/v1/accounts/branch/credit-limit", object{"amount": "50", "kind": "usage"}, nil)
	c.do("/v1/service-changes", c.sale("branch", "home", "now"), nil)
	c.want("a warning of the payer's 30 days", c.credit("branch").Warning, "")
	c.post("/v1/accounts/head/billing-profile", object{"term_days": 0}, nil)
	c.post("/v1/billing/settings", object{"scheduled": true}, nil)
	c.adjust("manual_charge", "20")
	c.want("credit after a charge", c.credit("branch"), "{50.00 }")

	c.site.advance(object{"to": "2028-02-07T12:00:00Z"})
	c.adjust("manual_charge", "500")
	c.want("available six days late", c.credit("branch").Available, "50.00")
	c.site.advance(object{"to": "2028-02-08T12:00:00Z"})
	c.want("available seven days late", c.credit("branch").Available, "0.00")
	c.want("notices to the payer", c.eventsOf("head", "account.overdue"), "1")
	c.want("notices that the money is used up, ten days later", c.eventsOf("carl", "balance.used_up"), "1")

	var hold struct{ ID string }
	c.do("/v1/accounts/head/collection-holds", object{"reason": "talks"}, &hold)
	c.want("available under a hold", c.credit("branch").Available, "50.00")
	c.post("/v1/accounts/head/collection-holds/"+hold.ID+"/release", object{}, nil)
	c.site.advance(object{"by": "1hour"})
	c.want("available after the hold", c.credit("branch").Available, "0.00")
	c.id = "head"
	c.pay("90", "") // 8.00 for January, 62.00 for February and the first charge
	c.want("available with 500.00 that is not due", c.credit("branch").Available, "50.00")
}

// oweTwoFees has an account with a limit of 50.00 on usage, which does not pay its invoice of 1 February.
func (c dueDates) oweTwoFees() {
	c.newAccount("dora", object{"kind": "individual"})
	c.post("/v1/accounts/dora/billing-profile", object{"term_days": 0}, nil)
	c.post("/v1/accounts/dora/credit-limit", object{"amount": "50", "kind": "usage"}, nil)
	c.do("/v1/service-changes", c.sale("dora", "home", "2028-01-01"), nil)
}

func (c dueDates) blocked(customer string) bool {
	var overview struct{ Services []struct{ State string } }
	c.get("/v1/customers/"+customer+"/overview", &overview)
	c.site.must(c.err)
	return overview.Services[0].State == "blocked"
}

func (c dueDates) holdAfterAFee() {
	c.site.advance(object{"to": "2028-03-01T12:00:00Z"})
	c.want("blocked by the third fee", c.blocked("dora"), "true")
	c.do("/v1/accounts/dora/collection-holds", object{"reason": "disputed"}, nil)
	c.want("blocked under a hold", c.blocked("dora"), "false")
	c.want("available under a hold", c.credit("dora").Available, "50.00")
	c.want("the balance under a hold", c.balance("dora"), "-186.00")
}

// restartByTimer begins on 1 March, with the money for 30 of its 31 days.
func (c dueDates) restartByTimer() {
	c.newAccount("emil", object{"kind": "individual"})
	c.pay("61", "")
	var made struct{ Subscription string }
	c.do("/v1/service-changes", c.sale("emil", "home", "now"), &made)
	var shown struct{ Bills []struct{ At, Total string } }
	c.get("/v1/subscriptions/"+made.Subscription+"/timeline", &shown)
	c.want("the bills of an unpaid service", shown.Bills,
		"[{2028-03-02T00:00:00Z 60.00} {2028-04-01T00:00:00Z 62.00} {2028-05-01T00:00:00Z 62.00}]")
	c.site.advance(object{"to": "2028-03-02T01:00:00Z"})
	c.want("the balance after its restart", c.balance("emil"), "1.00")
}
