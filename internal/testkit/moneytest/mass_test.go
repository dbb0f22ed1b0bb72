package moneytest

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"
)

// personalDiscount reduces the fees that begin within a time, on any plan.
type personalDiscount struct {
	givenOn     []*recurring
	percent     int64
	from, until instant
}

func yearlyOf(fees []*recurring) (sum amount) {
	for _, f := range fees {
		sum += f.yearly()
	}
	return sum
}

// lessPersonal returns the price of some days of a fee's period after the personal discount. On another plan that is
// never worth more a month than when it was given, and a fee for more months gets only those that are left.
func (s *service) lessPersonal(f *runningFee, price amount, days, of int64) amount {
	money := f.plan.currency
	for _, d := range s.personal {
		if f.next < d.from || f.next >= d.until || price == 0 {
			continue
		}
		then, now := yearlyOf(d.givenOn)/money.coin, yearlyOf(s.versionOf(f))/money.coin
		top, bottom := f.price/money.coin*amount(d.percent)*min(then, now), 100*now
		months := int64((d.until - f.next + 31*oneDay - 1) / (31 * oneDay))
		for _, old := range d.givenOn {
			months = max(months, int64(old.months))
		}
		limited := now > then
		if charged := int64(f.months) * days; months*of < charged {
			top, bottom, limited = top*amount(months*of), bottom*amount(charged), true
		}
		off := money.share(price, d.percent, 100, true)
		if f.shares && price == f.ofDay(f.price, f.next) {
			off = f.ofDay(money.share(f.price, d.percent, 100, true), f.next)
		}
		ownPlan := slices.ContainsFunc(f.plan.versions, func(v version) bool { return slices.Contains(v.fees, d.givenOn[0]) })
		if limited && !ownPlan {
			most := (2*top + bottom) / (2 * bottom) * money.coin
			off = min(off, money.share(f.ofDay(most, f.next), days, of, true))
		}
		return price - off
	}
	return price
}

// versionOf returns the fees of the version that charges a fee.
func (s *service) versionOf(f *runningFee) []*recurring {
	for _, d := range []day{s.owner.today, s.owner.today - 1} {
		if fees := s.feesOn(d); slices.Contains(fees, f.recurring) {
			return fees
		}
	}
	for _, v := range f.plan.versions {
		if slices.Contains(v.fees, f.recurring) {
			return v.fees
		}
	}
	return []*recurring{f.recurring}
}

type massChange struct {
	ID, State string
	Rows      map[string]int
	Totals    []struct{ Amount amount }
	Notes     []struct{ Note string }
}

func (c *client) awaitMass(m *massChange, done func() bool) {
	for deadline := time.Now().Add(2 * time.Minute); c.err == nil; time.Sleep(50 * time.Millisecond) {
		*m = massChange{ID: m.ID}
		if c.get("/v1/mass-changes/"+m.ID, m); done() {
			return
		}
		if time.Now().After(deadline) {
			c.err = fmt.Errorf("the mass change stays at %+v", m)
		}
	}
}

// mass previews a change of some rows of a list. Unless all are skipped, it starts it and waits until they are placed.
func (c *client) mass(request object, list string, ids ...string) (m massChange) {
	if request["reason"] = "for many"; list != "" {
		request["list"], request["ids"] = list, ids
	}
	c.post("/v1/mass-changes", request, &m)
	if c.awaitMass(&m, func() bool { return m.State != "previewing" }); m.Rows["ready"] > 0 {
		c.post("/v1/mass-changes/"+m.ID+"/start", object{}, nil)
		c.awaitMass(&m, func() bool { return m.Rows["ready"] == 0 })
	}
	return m
}

// finishMass waits for the one row of a change.
func (t *turn) finishMass(m massChange) {
	t.awaitMass(&m, func() bool { return m.Rows["ready"]+m.Rows["held"] == 0 })
	t.same(fmt.Sprint("the rows that are refused ", m.Notes), m.Rows["skipped"]+m.Rows["failed"], 0)
}

// massDiscount gives a discount from tomorrow, or ends the one that is running.
func massDiscount(t *turn) string {
	s := t.service
	if !t.served() {
		return ""
	}
	for i := range s.personal {
		if d := &s.personal[i]; d.until > t.now {
			t.finishMass(t.mass(object{"action": "end_discount"}, "subscriptions", s.id))
			d.until = t.now
			return "end the personal discount"
		}
	}
	percent, last := 1+t.dice.Int64N(60), t.today+day(20+t.dice.IntN(90))
	request := object{"action": "discount", "percent": fmt.Sprint(percent), "when": (t.today + 1).String(),
		"until": last.String()}
	m := t.mass(request, "subscriptions", s.id)
	if len(m.Notes) > 0 && m.Notes[0].Note == "no fee begins in that time" {
		return "try a discount that no fee would get"
	}
	t.finishMass(m)
	s.personal = append(s.personal, personalDiscount{s.feesOn(t.today + 1), percent, (t.today + 1).start(), (last + 1).start()})
	return fmt.Sprintf("give %d%% off until %s", percent, last)
}

type massTotal struct{ Amount, Monthly amount }

func (c *client) massTotal(m massChange) massTotal {
	var change struct{ Totals []massTotal }
	c.get("/v1/mass-changes/"+m.ID, &change)
	return append(change.Totals, massTotal{})[0]
}

func massChangePlan(t *turn) string {
	if !t.changeable() {
		return ""
	}
	p := pick(t, t.plans(), t.service.canTake)
	if p == nil {
		return ""
	}
	m := t.mass(object{"action": "change_plan", "offering": p.id(), "force": true}, "subscriptions", t.service.id)
	if strings.Contains(fmt.Sprint(m.Notes), "would stop in paid days") {
		var most amount
		for _, f := range p.feesOn(t.today) {
			most += f.price
		}
		t.same("the credit may be too small for the move", t.account.balance+t.limit.sum <= most, true)
		return "try a mass change that would stop the service"
	}
	t.finishMass(m)
	if t.massTotal(m).Monthly > 0 { // TestTheCauseDecidesTermSetUpAndExitFee checks this amount
		t.service.waiveAfter(t.today)
	}
	t.service.changeBy(true, p, nil)
	return "change to " + p.name + " by a mass change"
}

// withFormerCustomers makes a mass charge reach an account whose services have ended.
func withFormerCustomers(request object) object {
	request["force"] = request["action"] == "charge"
	return request
}

func massAdjust(t *turn) string {
	sum := t.upTo(1500 * t.coin)
	request := object{"action": "credit", "amount": sum, "currency": t.code, "tax_code": noTax}
	if t.dice.IntN(2) == 0 {
		t.give(sum)
	} else {
		asked, code := t.taxOfACharge()
		request["action"], request["tax_code"] = "charge", asked
		t.book(&charge{kind: manual, exact: sum, code: code, from: t.today})
	}
	t.finishMass(t.mass(withFormerCustomers(request), "accounts", t.id))
	return fmt.Sprint(request["action"], " ", sum, " by a mass change")
}

// Each case begins on 27 December with a fee of 119.00 that is paid until 27 January, and ends on 28 February.
func TestMassChangesOnTheirDates(t *testing.T) {
	t.Parallel()
	s := newSandbox(t, time.Date(2027, time.December, 27, 14, 0, 0, 0, time.UTC))
	setUpCases(s)
	const later = "2028-01-06"
	cases := []struct {
		name           string
		request        object
		total, balance string
	}{
		{"10% off one fee", object{"action": "discount", "percent": "10", "until": "2028-02-26"}, "-11.90", "-345.10"},
		{"9.00 off two fees", object{"action": "discount", "amount": "9", "until": "2028-02-27", "when": later},
			"-18.00", "-339.00"},
		{"a plan on a day", object{"action": "change_plan", "offering": "small", "when": later}, "-73.84", "-65.16"},
		{"a plan at the period's end", object{"action": "change_plan", "offering": "small", "when": "period_end"},
			"10.00", "-139.00"},
		{"a pause", object{"action": "pause", "when": later, "until": "2028-01-16"}, "-38.39", "-318.61"},
		{"a bar before the renewal", object{"action": "bar", "when": "period_end"}, "0.00", "-119.00"},
		{"a credit", object{"action": "credit", "amount": "7", "when": later}, "-7.00", "-350.00"},
		{"a termination", object{"action": "terminate", "when": "2028-01-05"}, "-80.61", "-38.39"},
	}
	var checks []func()
	for i, x := range cases {
		for _, withdrawn := range []bool{false, true} {
			if withdrawn && x.request["when"] == nil {
				continue
			}
			c := &customer{client: s.client(), site: s, t: t, id: fmt.Sprintf("mass%d%t", i, withdrawn)}
			c.open("gross")
			c.post("/v1/accounts/"+c.id+"/collection-holds", object{"reason": "no late fees"}, nil)
			m := c.startMass(x.request)
			c.want(x.name+": the preview", append(m.Totals, struct{ Amount amount }{})[0].Amount, x.total)
			state, balance := "done", x.balance
			if withdrawn {
				c.do("/v1/mass-changes/"+m.ID+"/cancel", object{}, nil)
				state, balance = "cancelled", "-357.00"
			}
			checks = append(checks, func() {
				c.awaitMass(&m, func() bool { return m.State == state })
				c.want(x.name+": rows", m.Rows, "map["+state+":1]")
				c.want(x.name+", "+state, c.balance(c.id), balance)
			})
		}
	}
	s.advance(object{"to": "2028-02-28"})
	for _, check := range checks {
		check()
	}
	c := &customer{client: s.client(), site: s, t: t, id: "mass0false"}
	c.try("/v1/accounts/"+c.id+"/invoices", object{}, nil)
	var reduced []string
	for _, d := range c.documents(c.id) {
		var invoice struct {
			Lines []struct{ Description, Discount string }
		}
		c.get("/v1/invoices/"+d.ID, &invoice)
		for _, line := range invoice.Lines {
			if strings.HasSuffix(strings.Join(strings.Fields(line.Description), " "), "(Personal discount until 26 Feb 2028)") {
				reduced = append(reduced, line.Discount)
			}
		}
	}
	c.want("the discounts on invoices", reduced, "[11.90]")
	s.verify()
	s.wantNoWrongFees()
}

// startMass starts a change of the customer, and returns its preview.
func (c *customer) startMass(request object) (m massChange) {
	request["list"], request["ids"], request["reason"] = "customers", []string{c.id}, "for many"
	c.post("/v1/mass-changes", request, &m)
	c.awaitMass(&m, func() bool { return m.State != "previewing" })
	c.want(fmt.Sprint("the notes of ", request), m.Notes, "[]")
	c.do("/v1/mass-changes/"+m.ID+"/start", object{}, nil)
	return m
}

// The first change is sent before the centre notices the outage, and the second is held.
func TestMassChangesWaitForARegionThatIsCutOff(t *testing.T) {
	t.Parallel()
	w := newWorld(t, newCalendar(1, 120))
	w.post("/v1/offerings", "id: flat\nname: flat\ncurrency: EUR\nservice: internet\noverrun: owed\n"+
		"profile: {session_limit: 1, interim: 60s}\nrecurring: [{name: fee, price: 7.00, every: month}]\n---\n"+
		"id: free\nname: free\ncurrency: EUR\nservice: internet\noverrun: owed\n"+
		"profile: {session_limit: 1, interim: 60s}\none_time: [{name: joining, price: 1.00}]\n")
	c := &customer{client: w.client(), site: w.sandbox, t: t}
	homes := map[string]string{"near": otherRegion, "early": mainRegion, "late": mainRegion}
	for id, home := range homes {
		c.post("/v1/customers", object{"id": id, "kind": "individual", "name": id}, nil)
		c.post("/v1/accounts", object{"id": id, "customer": id, "currency": "EUR"}, nil)
		c.post("/v1/accounts/"+id+"/credit-limit", object{"amount": "1000"}, nil)
		c.do("/v1/subscriptions", object{"id": id, "account": id, "home": home, "login": id, "password": "secret",
			"offering": "free"}, nil)
	}
	change := object{"action": "change_plan", "offering": "flat"}
	w.link.block(true)
	first := c.mass(change, "subscriptions", "early")
	w.setCut(true)
	w.await("the centre counts the region as offline", func() bool {
		var states struct {
			Items []struct{ Name, State string }
		}
		c.get("/v1/network/regions", &states)
		return c.err != nil || slices.Contains(states.Items, struct{ Name, State string }{mainRegion, "offline"})
	})
	second := c.mass(change, "subscriptions", "near", "late")
	c.awaitMass(&second, func() bool { return second.Rows["done"] == 1 })
	c.want("the rows meanwhile", second.Rows, "map[done:1 held:1]")
	w.setCut(false)
	c.awaitMass(&first, func() bool { return first.Rows["done"] == 1 })
	c.awaitMass(&second, func() bool { return second.Rows["done"] == 2 })
	w.settle()
	for id := range homes {
		c.want("the balance of "+id, c.balance(id), "-8.00")
	}
	w.verify()
}
