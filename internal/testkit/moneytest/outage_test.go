package moneytest

import (
	"errors"
	"fmt"
	"slices"
	"sync"
	"testing"
	"time"

	"meridian/internal/web/webtest"
)

// outagePlan costs 36.00 a month with 19 % tax, which in April is 0.05 an hour.
func outagePlan(id, fee string) string {
	return fmt.Sprintf("id: %s\nname: %[1]s\ncurrency: EUR\nservice: internet\nprofile: {session_limit: 1, interim: 1800s}\n"+
		"recurring: [{name: fee, tax: STD, anchor: calendar, %s}]\n", id, fee)
}

const monthlyFee = "price: 36.00, every: month, proration: actual-days"

func april(date, hour, minute int) time.Time {
	return time.Date(2028, time.April, date, hour, minute, 0, 0, time.UTC)
}

func newOutageWorld(t *testing.T) *world {
	w := &world{sandbox: newSandbox(t, april(10, 6, 0)), regions: 1}
	w.post("/v1/billing/tax/default", object{"country": "DE", "percent": "19", "code": "STD", "scheduled": false})
	w.post("/v1/offerings", outagePlan("home", monthlyFee))
	w.peers = &peers{sandbox: w.sandbox, router: w.host}
	w.post("/v1/nas", object{"id": "bng", "region": mainRegion, "address": w.host, "vendor": "generic",
		"secret": forecastSecret})
	return w
}

// Values of Acct-Status-Type.
const acctStart, acctStop, acctInterim = 1, 2, 3

// homeLine is a subscriber's session.
type homeLine struct {
	login, port, circuit string
	since                time.Time
	bytes                uint32
}

// report sends an accounting request with so many more bytes in each direction.
func (w *world) report(l *homeLine, status, more uint32) error {
	if l.bytes += more; status == acctStart {
		l.since, l.bytes = w.now, 0
	}
	field := func(kind byte, value any) []byte { return wire(kind, byte(2+len(wire(value))), value) }
	request := wire(field(1, []byte(l.login)), field(40, status), field(42, l.bytes), field(43, l.bytes),
		field(44, fmt.Append(nil, l.login, l.since.Unix())), field(46, uint32(w.now.Sub(l.since)/time.Second)),
		field(55, uint32(w.now.Unix())), field(87, []byte(l.port)))
	if l.circuit != "" {
		request = wire(request, field(26, wire(uint32(3561), field(1, []byte(l.circuit)))))
	}
	return w.peers.account(request)
}

func (w *world) reportAll(lines []*homeLine, status uint32) {
	for some := range slices.Chunk(lines, 100) {
		var wg sync.WaitGroup
		failures := make([]error, len(some))
		for i, l := range some {
			wg.Go(func() { failures[i] = w.report(l, status, 1000) })
		}
		wg.Wait()
		w.must(errors.Join(failures...))
	}
}

// awaitMeasure waits until an outage's lost time is known.
func (c *client) awaitMeasure(id string) {
	var got struct {
		State string
		At    string `json:"measured_at"`
	}
	for deadline := time.Now().Add(patience / 10); c.err == nil; time.Sleep(50 * time.Millisecond) {
		if c.get("/v1/outages/"+id+"/impact", &got); got.State == "done" && got.At != "" {
			return
		}
		if time.Now().After(deadline) {
			c.err = fmt.Errorf("the survey of the outage stays %s", got.State)
		}
	}
}

// pastOutage announces an outage, and resolves it.
func (c *client) pastOutage(scope object, from, to time.Time) string {
	var made struct{ ID string }
	scope["title"], scope["text"], scope["started_at"] = "A cut cable", "We are repairing it.", from
	c.post("/v1/outages", scope, &made)
	c.post("/v1/outages/"+made.ID+"/resolve", object{"text": "It is repaired.", "ended_at": to}, nil)
	c.awaitMeasure(made.ID)
	return made.ID
}

func (c *client) compensate(outage string) massChange {
	return c.mass(object{"action": "compensate", "outage": outage}, "")
}

func TestAFaultThatTheNOCDeclaresOfflineIsCreditedOnce(t *testing.T) {
	t.Parallel()
	w := newOutageWorld(t)
	w.connectThroughRelay()
	var lines []*homeLine
	c := &customer{client: w.client(), site: w.sandbox, t: t}
	for i := range 1000 {
		id := fmt.Sprintf("line%03d", i)
		lines = append(lines, &homeLine{login: id, port: fmt.Sprintf("olt-%d/%d", []int{1, 10, 11, 2, 3}[i/200], i)})
		c.post("/v1/customers", object{"id": id, "kind": "individual", "name": id}, nil)
		c.post("/v1/accounts", object{"id": id, "customer": id}, nil)
		c.post("/v1/deposits", object{"account": id, "amount": "50.00", "method": "cash"}, nil)
		c.post("/v1/subscriptions", object{"account": id, "login": id, "password": "secret", "home": mainRegion, "offering": "home"}, nil)
	}
	w.must(c.err)
	w.moveTo(april(10, 9, 30))
	w.reportAll(lines, acctStart)
	b := w.signIn("owner")
	b.Open("/console/nas/bng")
	b.See("Sessions 1,000", "olt-1 200", "olt-10 200")

	w.setCut(true)
	id := w.dropForTwoHours(lines[:200], lines[200:])
	b.Open("/console/regions/main")
	b.See("These figures were taken")
	b.Check("nas-list-offline")
	w.setCut(false)
	w.settle()
	c.awaitMeasure(id)
	b.Open("/console/nas/bng")
	b.Check("nas")
	b.Open("/console/region-actions?show=all&kind=outage_declared")
	b.Click("Outage")
	b.See("Affected lines 200", "Not back 1", "line000", "until its NAS next reports it")
	b.Click("Preview the compensation")
	c.approveNewest(b)

	for i, l := range lines { // 21 days of April cost 25.20
		c.want("the balance of "+l.login, c.balance(l.login), []string{"24.80", "24.90"}[count(i < 200)])
	}
	c.id = lines[0].login
	note := c.newest("credit_note")
	c.want("the note", []any{note.Total, note.Tax, note.From, note.Corrects != ""}, "[-0.10 -0.02 2028-04-10 true]")
	c.want("it is compensated again", c.try("/v1/mass-changes",
		object{"action": "compensate", "outage": id, "reason": "again"}, nil), "false")
	c.want("it is corrected", c.try("/v1/outages/"+id+"/correct", object{}, nil), "false")
	again := c.compensate(c.pastOutage(object{"scope": object{"nas": "bng"}}, april(10, 10, 0), april(10, 12, 0)))
	c.want("the same hours for the whole NAS", []any{again.Rows, again.Notes},
		"[map[skipped:200] [{this time has already been credited}]]")

	var report struct{ Items []map[string]string }
	c.get("/v1/reports/compensation?from=2028-04-01&through=2028-04-30&by=nas", &report)
	c.want("the report's rows", len(report.Items), "1")
	row := report.Items[0]
	c.want("the report", []string{row["nas"], row["lines"], row["lost"], row["compensation"]}, "[bng 1000 1440000 20.00]")
	b.Open("/console/outages/" + id)
	b.Check("outage-credited")
	w.settle()
	w.verify()
}

// dropForTwoHours plays the fault, and returns the id of the outage that the node has taken. Half of the sessions end
// without a Stop, and the first line does not come back.
func (w *world) dropForTwoHours(down, up []*homeLine) string {
	node := w.node(mainRegion)
	var outage struct{ ID string }
	for step := range 5 {
		w.moveTo(april(10, 10, 30*step))
		w.await("the region's clock", func() bool {
			var status struct {
				Time time.Time `json:"region_time"`
			}
			node.get("/status", &status)
			return node.err != nil || !status.Time.Before(w.now)
		})
		w.reportAll(up, acctInterim)
		if step == 0 {
			w.reportAll(down[:100], acctStop)
			w.reportAll(down[100:], acctInterim)
		}
		node.post("/v1/outages", object{"reason": "OLT 1 has no power", "key": "repeated", "nas": "bng", "prefix": "olt-1",
			"started_at": april(10, 10, 0)}, &outage)
	}
	w.reportAll(down[1:], acctStart)
	w.moveTo(april(10, 12, 1))
	node.post("/v1/outages/end", object{"id": outage.ID, "reason": "The power is back", "ended_at": april(10, 12, 0)}, nil)
	w.must(node.err)
	return outage.ID
}

// approveNewest starts the mass change that a browser shows, and approves it as another person.
func (c *customer) approveNewest(b *webtest.Browser) {
	var changes struct{ Items []massChange }
	c.get("/v1/mass-changes", &changes)
	c.want("mass changes", len(changes.Items), "1")
	m := changes.Items[0]
	c.awaitMass(&m, func() bool { return m.State == "ready" })
	b.Open("/console/mass-changes/" + m.ID)
	b.See("Customers get 20.00")
	b.Check("compensation")
	b.Click("Start the change")
	var waiting struct{ Proposal string }
	c.get("/v1/mass-changes/"+m.ID, &waiting)
	b.Open("/console/approvals/" + waiting.Proposal)
	b.See("for 200 customers, 20.00 EUR")
	c.post("/v1/proposals/decide", object{"id": waiting.Proposal, "outcome": "approved"}, nil)
	c.awaitMass(&m, func() bool { return m.State == "done" })
	c.want("the rows", m.Rows, "map[done:200]")
}
