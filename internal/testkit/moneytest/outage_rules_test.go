package moneytest

import (
	"strings"
	"testing"
	"time"
)

// outageCases are postpaid customers whose services began on 10 April.
type outageCases struct {
	*world
	of map[string]*customer
}

// credited lists the totals of a customer's credit notes, the newest first.
func (c *customer) credited() (totals []amount) {
	for _, d := range c.documents(c.id) {
		if d.Kind == "credit_note" {
			totals = append(totals, -d.Total)
		}
	}
	return totals
}

func (c *customer) lose(from, to time.Time) massChange {
	return c.compensate(c.pastOutage(object{"customers": []string{c.id}}, from, to))
}

func TestTheRulesOfCompensation(t *testing.T) {
	t.Parallel()
	w := outageCases{newOutageWorld(t), map[string]*customer{}}
	plans := map[string]string{"net": monthlyFee, "arrears": monthlyFee + ", due: arrears",
		"daily":  "price: 2.40, every: day",
		"double": strings.Replace(monthlyFee, "36", "72", 1)}
	for id, fee := range plans {
		w.post("/v1/offerings", outagePlan(id, fee))
	}
	dear := outagePlan("anniversary", strings.Replace(monthlyFee, "36", "144", 1))
	w.post("/v1/offerings", strings.Replace(dear, "anchor: calendar, ", "", 1))
	w.post("/v1/billing/tax/net-prices", object{"offering": "net", "net": true})
	for id := range strings.FieldsSeq("net arrears daily late overlap paused barred changed fixed planned " +
		"sla-first sla-last upgraded worked early idle silent") {
		c := &customer{client: w.client(), site: w.sandbox, t: t, id: id}
		w.of[id] = c
		if plans[id] != "" {
			c.connect(id)
		} else {
			c.connect("home")
		}
	}
	w.settle()
	for id, c := range w.of {
		if id != "late" && id != "arrears" && id != "upgraded" {
			c.post("/v1/accounts/"+id+"/invoices", object{}, nil)
		}
	}
	w.accounting()
	w.penalties()
	w.stopsAndPlannedWork()
	w.fees()
	w.verify()
}

// accounting plays four lines of one access node through a fault from 10:30 to 13:30.
func (w outageCases) accounting() {
	// A letter is half an hour from 08:00 on: Start, traffic, no traffic, or no request.
	days := map[string]string{"worked": "Stttttttttttt", "early": "Sttttt...Sttt", "idle": "Stttttnnnnnnt",
		"silent": "Sttttt......t"}
	lines := map[string]*homeLine{}
	for id := range days {
		lines[id] = &homeLine{login: id, port: "vlan7", circuit: "dslam-3 eth 1/" + id}
	}
	for step := range len(days["worked"]) {
		w.moveTo(april(10, 8, 30*step))
		for id, l := range lines {
			if letter := days[id][step]; letter == 'S' {
				w.must(w.report(l, acctStart, 0))
			} else if letter != '.' {
				w.must(w.report(l, acctInterim, uint32(1000*count(letter == 't'))))
			}
		}
	}
	c := w.of["worked"]
	id := c.pastOutage(object{"scope": object{"nas": "bng", "prefix": "dslam-4"}}, april(10, 10, 30), april(10, 13, 0))
	c.post("/v1/outages/"+id+"/correct", object{"scope": object{"prefix": "dslam-3"}, "ended_at": april(10, 13, 30)}, nil)
	c.awaitMeasure(id)
	c.want("the rows", c.compensate(id).Rows, "map[done:3]")
	for id, want := range map[string]string{"worked": "[]", "early": "[0.10]", "idle": "[0.15]", "silent": "[0.15]"} {
		c.want(id, w.of[id].credited(), want)
	}
}

// penalties grants 1.00 for a ticket and 1.20 for a day, in both orders.
func (w outageCases) penalties() {
	w.slaPolicies = map[string]string{}
	w.addSLAPolicy(currencies()[0])
	grants := map[*customer]string{}
	first, last := w.of["sla-first"], w.of["sla-last"]
	for _, c := range []*customer{first, last} {
		var ticket struct{ ID string }
		c.post("/v1/accounts/"+c.id+"/sla-policy", object{"policy": w.slaPolicies["EUR"]}, nil)
		c.post("/v1/tickets", object{"customer": c.id, "account": c.id, "subject": "no service", "text": "none"}, &ticket)
		grants[c] = "/v1/tickets/" + ticket.ID + "/penalties/response/grant"
	}
	w.moveTo(april(11, 13, 0))
	first.post(grants[first], object{"amount": "1.00"}, nil)
	first.lose(april(10, 12, 0), april(11, 12, 0))
	first.want("the penalty, and the rest of the day", first.credited(), "[0.20 1.00]")
	last.lose(april(10, 12, 0), april(11, 12, 0))
	last.want("a smaller penalty is granted", last.try(grants[last], object{"amount": "1.00"}, nil), "false")
	last.post(grants[last], object{"amount": "5.00"}, nil)
	last.want("the day, and the rest of a larger penalty", last.credited(), "[3.80 1.20]")
}

func (w outageCases) stopsAndPlannedWork() {
	paused, barred, planned := w.of["paused"], w.of["barred"], w.of["planned"]
	paused.mass(object{"action": "pause", "when": "2028-04-12", "until": "2028-04-13"}, "subscriptions", paused.id)
	barred.mass(object{"action": "bar"}, "subscriptions", barred.id)
	paused.mass(object{"action": "change_plan", "offering": "double", "when": "2028-04-13"}, "subscriptions", "changed")
	var work struct{ ID string }
	planned.post("/v1/outages", object{"title": "A new OLT", "text": "Sorry", "customers": []string{planned.id},
		"started_at": april(12, 1, 0), "expected_at": april(12, 5, 0)}, &work)
	w.moveTo(april(15, 12, 0))

	planned.post("/v1/outages/"+work.ID+"/resolve", object{"text": "Done", "ended_at": april(12, 8, 0)}, nil)
	planned.awaitMeasure(work.ID)
	planned.want("three hours beyond the announced end", planned.compensate(work.ID).Totals, "[{-0.15}]")
	paused.want("four hours around a pause", paused.lose(april(11, 22, 0), april(13, 2, 0)).Totals, "[{-0.20}]")
	id := barred.pastOutage(object{"customers": []string{barred.id}}, april(12, 0, 0), april(13, 0, 0))
	var lines struct{ Items []object }
	barred.get("/v1/outages/"+id+"/lines?state=stopped", &lines)
	barred.want("the lost time of a barred line", lines.Items[0]["lost_seconds"], "0")
}

func (w outageCases) fees() {
	from, to := april(12, 12, 0), april(13, 12, 0)
	for id, want := range map[string]string{"net": "1.43", "arrears": "1.20", "daily": "2.40", "late": "1.20",
		"changed": "1.80", "overlap": "1.20"} {
		w.of[id].want("a day of "+id, w.of[id].lose(from, to).Totals, "[{-"+want+"}]")
	}
	c := w.of["overlap"]
	c.lose(april(13, 0, 0), april(13, 18, 0))
	c.want("59 minutes", c.lose(april(14, 0, 0), april(14, 0, 59)).Notes, "[{the line was down for less than the minimum}]")
	c.want("six more hours", c.credited(), "[0.30 1.20]")
	c.want("before the invoice", w.of["late"].credited(), "[]")

	// The new plan's days begin at 06:00. A day costs 1.20, six hours cost nothing, and the last six cost 1.20.
	c = w.of["upgraded"]
	c.lose(april(14, 0, 0), april(15, 12, 0))
	c.do("/v1/orders", object{"subscription": c.id, "action": "change_offering", "offering": "anniversary"}, nil)
	c.bill()
	c.want("the hours at the prices that were paid in the end", c.credited(), "[2.40]")

	c = w.of["fixed"]
	c.post("/v1/outages/compensation-rule", object{"per_day": "10.00", "minimum_minutes": 0, "planned_exempt": false}, nil)
	c.lose(april(11, 0, 0), april(12, 1, 0))
	c.lose(april(14, 0, 0), april(14, 1, 0))
	c.want("two begun days, and what is left of 25.20", c.credited(), "[5.20 20.00]")

	w.moveTo(april(31, 3, 0))
	for id, want := range map[string]string{"net": "[1.43]", "arrears": "[1.20]", "daily": "[2.40]", "late": "[1.20]"} {
		w.of[id].bill()
		w.of[id].want("after the next invoice of "+id, w.of[id].credited(), want)
	}
}

func TestALineIsNotCreditedWhileItsNextReportIsDue(t *testing.T) {
	t.Parallel()
	w := newOutageWorld(t)
	w.post("/v1/outages/compensation-rule", object{"minimum_minutes": 30, "planned_exempt": true})
	healthy := &customer{client: w.client(), site: w.sandbox, t: t, id: "healthy"}
	dead := &customer{client: w.client(), site: w.sandbox, t: t, id: "dead"}
	healthy.connect("home")
	dead.connect("home")
	lines := []*homeLine{{login: healthy.id, port: "1"}, {login: dead.id, port: "2"}}
	w.moveTo(april(10, 9, 0))
	w.reportAll(lines, acctStart)
	w.moveTo(april(10, 10, 0))
	w.reportAll(lines, acctInterim)

	w.moveTo(april(10, 10, 55))
	id := dead.pastOutage(object{"scope": object{"nas": "bng"}}, april(10, 10, 2), april(10, 10, 50))
	early := dead.compensate(id)
	dead.want("before the hourly report", []any{early.Rows, early.Notes},
		"[map[skipped:2] [{the line may still report traffic: compensate again two hours after the end}]]")

	waiting := func() int {
		var list struct{ Items []object }
		dead.get("/v1/outages?state=compensate", &list)
		return len(list.Items)
	}
	w.moveTo(april(10, 11, 0))
	w.reportAll(lines[:1], acctInterim)
	dead.want("outages to compensate while the line is undecided", waiting(), "0")
	w.moveTo(april(10, 12, 51))
	dead.awaitMeasure(id)
	dead.want("and once it is decided", waiting(), "1")
	later := dead.compensate(id)
	dead.want("and after that", waiting(), "0")
	dead.want("48 minutes of the dead line alone", []any{later.Rows, later.Totals}, "[map[done:1] [{-0.04}]]")
}
