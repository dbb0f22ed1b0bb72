package moneytest

import (
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"
)

// convergent has prices for a megabyte of the world, of peering and of video, for a second of a call, and for a message.
const convergent = `{id: one, name: One, currency: EUR, service: internet, services: [local, peering, video, voice, sms], overrun: owed,
profile: {session_limit: 2, interim: 60s}, reservation: {quota: 1MB, ttl: 180s}, usage: [
{name: world, unit: bytes, rates: [{price: %s per MB}]},
{name: peering, service: peering, unit: bytes, rates: [{price: 0.10 per MB}]},
{name: video, service: video, unit: bytes, rates: [{price: %s per MB}]},
{name: calls, service: voice, unit: seconds, rates: [{price: 0.60 per minute, next: 1s}]},
{name: messages, service: sms, unit: events, rates: [{price: %s}]}]}`

// networkUser has used a line that is charged by flows, mobile data, a call and messages.
type networkUser struct{ *customer }

// TestNetworkUsageInEveryReader follows usage from Diameter and from flows to all that show or reprice it.
func TestNetworkUsageInEveryReader(t *testing.T) {
	t.Parallel()
	start := time.Date(2028, time.March, 6, 10, 0, 0, 0, time.UTC)
	w := &world{sandbox: newSandbox(t, start), now: start}
	w.post("/v1/offerings", fmt.Sprintf(convergent, "1.00", "0.20", "0.03"))
	p := newPeers(w.sandbox, object{"group": 2, "service": "video"}, object{"group": 100, "service": "voice"}, object{"group": 200, "service": "sms"})
	w.post("/v1/traffic-classes", object{"rows": []object{{"prefix": "192.0.2.0/24", "class": "local"}, {"prefix": "198.51.100.0/24", "class": "peering"}}})
	c := networkUser{&customer{client: w.client(), site: w.sandbox, t: t, id: "anna"}}
	c.open("one")
	w.moveTo(start.Add(20 * time.Minute))

	w.must(p.surf(w.node(mainRegion), c.id, c.id, w.now, download{"192.0.2.10", 300_000},
		download{"198.51.100.10", 200_000}, download{"203.0.113.10", 830_000}))
	w.must(p.credit(c.id, "data", initial, 0, units(1, 0, 0), units(2, 0, 0)))
	w.must(p.credit(c.id, "call", initial, 0, units(100, 0, 0)))
	w.settle()
	w.must(p.credit(c.id, "data", termination, 1, units(1, 60, 500_000), units(2, 60, 1_000_000)))
	w.must(p.credit(c.id, "call", termination, 1, units(100, 21, 0)))
	w.must(p.credit(c.id, "sent", event, 0, messages(debit, 200, 2)))
	w.must(p.credit(c.id, "failed", event, 0, messages(debit, 200, 1)))
	w.must(p.credit(c.id, "failed", event, 0, messages(undoDebit, 200, 1)))
	w.moveTo(start.Add(2 * time.Hour))
	c.wantNoAlarms(w.node(mainRegion))
	w.moveTo(start.Add(27 * time.Hour))

	c.want("balance", c.balance(c.id), "-1.82") // 0.85 of flows, 0.70 of data, 0.21 of the call and 0.06 of messages
	c.wantTraffic()
	c.wantExplained()
	c.wantNoCases()
	c.wantInvoice()

	w.post("/v1/offerings?urgent=wrong+prices", fmt.Sprintf(convergent, "0.50", "0.10", "0.01"))
	var report struct {
		Refunded, Owed amount
		Skipped        map[string]int
	}
	c.approveAll()
	c.post("/v1/rerate", object{"offering": "one", "version": 1, "corrected": 2, "undercharge": "waive",
		"from": start.Format(time.RFC3339), "to": w.now.Format(time.RFC3339)}, &report)
	c.want("re-rating", report, "{0.805 0.00 map[]}") // half of 1.33 and of 0.20, and 0.02 for each message that was sent
	w.verify()
}

func (c networkUser) approveAll() {
	var open struct{ Items []struct{ ID string } }
	c.get("/v1/approvals", &open)
	for _, p := range open.Items {
		c.post("/v1/proposals/decide", object{"id": p.ID, "outcome": "approved"}, nil)
	}
}

func (c networkUser) wantNoAlarms(node *client) {
	var region struct {
		Nodes []struct{ Alarms []struct{ Name string } }
	}
	node.get("/v1/alarms", &region)
	c.want("nodes", len(region.Nodes), "1")
	for _, n := range region.Nodes {
		for _, a := range n.Alarms { // others depend on the machine
			c.want("alarm "+a.Name, strings.HasPrefix(a.Name, "flows_") || strings.Contains(a.Name, "uncharged") ||
				strings.Contains(a.Name, "overrun"), "false")
		}
	}
	var uncharged struct{ Total int }
	node.get("/v1/uncharged", &uncharged)
	c.site.must(node.err)
	c.want("uncharged usage", uncharged.Total, "0")
}

func (c networkUser) selfCare() *client {
	var session struct{ Token string }
	c.post("/v1/customers/"+c.id+"/portal/view", object{}, &session)
	return &client{url: c.url, token: session.Token, err: c.err}
}

func (c networkUser) wantTraffic() {
	var sessions struct {
		Items []struct {
			Service  string
			Seconds  int
			BytesOut int `json:"bytes_out"`
		}
	}
	c.get("/v1/customers/"+c.id+"/sessions", &sessions)
	c.want("sessions", sorted(sessions.Items), "[{ 60 1330000} {internet 60 500000} {video 60 1000000} {voice 21 0}]")
	var own struct {
		Items []struct {
			Service string
			Bytes   int `json:"download_bytes"`
		}
	}
	selfCare := c.selfCare()
	selfCare.get("/my/api/accounts/"+c.id+"/sessions", &own)
	c.site.must(selfCare.err)
	c.want("sessions in self-care", sorted(own.Items), "[{ 1330000} { 500000} {video 1000000} {voice 0}]")
	var report struct {
		Items []struct{ Traffic, Sessions, Online string }
	}
	c.get("/v1/reports/traffic?by=none", &report)
	c.want("the traffic report", report.Items, "[{2830000 3 }]")
	report.Items = nil
	c.get("/v1/reports/top-users?by=none", &report)
	c.want("the report of top users", report.Items, "[{2830000  141}]")
}

func sorted[T any](items []T) (texts []string) {
	for _, item := range items {
		texts = append(texts, fmt.Sprint(item))
	}
	slices.Sort(texts)
	return texts
}

// wantExplained asks why of each line of the statement, also in self-care.
func (c networkUser) wantExplained() {
	var statement struct {
		Lines []struct {
			Kind, Source string
			Amount       amount
			Bytes        int `json:"out_octets"`
		}
	}
	c.get("/v1/accounts/"+c.id+"/statement", &statement)
	var bytes int
	var sum amount
	var told []string
	selfCare := c.selfCare()
	for _, l := range statement.Lines {
		if !slices.Contains([]string{"usage", "charge", "refund"}, l.Kind) {
			continue
		}
		var why struct {
			Explained        bool
			Reason, Sentence string
		}
		c.get("/v1/entries/"+url.PathEscape(l.Source)+"/why", &why)
		c.want("explained: "+why.Sentence+why.Reason, why.Explained, "true")
		var own struct{ Sentences []string }
		if l.Amount != 0 {
			selfCare.get("/my/api/why?entry="+url.QueryEscape(l.Source), &own)
		}
		bytes, sum, told = bytes+l.Bytes, sum+l.Amount, append(append(told, why.Sentence), own.Sentences...)
	}
	c.site.must(selfCare.err)
	c.want("the statement's bytes and amounts", fmt.Sprint(bytes, " ", sum), "2830000 -1.82")
	for _, text := range []string{"200 kB", "0.03 EUR was refunded to", "because the network cancelled a sale of sms", "you got it back"} {
		c.want("why says "+text, strings.Contains(strings.Join(told, " "), text), "true")
	}
}

func (c networkUser) wantNoCases() {
	c.do("/v1/assurance/runs", object{}, nil)
	var overview struct {
		Open    int
		Running bool
		Rules   []struct{ Rule, Problem string }
		Flows   []struct {
			NAS    string
			RADIUS int `json:"radius_bytes"`
			Gap    int `json:"gap_bytes"`
		}
	}
	c.site.await("revenue assurance", func() bool { c.get("/v1/assurance", &overview); return c.err != nil || !overview.Running })
	for _, r := range overview.Rules {
		c.want("the problem of "+r.Rule, r.Problem, "")
	}
	c.want("cases", overview.Open, "0")
	c.want("RADIUS and its gap to flows", overview.Flows, "[{router 1330000 0}]")
}

func (c networkUser) wantInvoice() {
	c.bill()
	var invoice struct {
		Lines []struct {
			Description string
			Quantity    int
			Amount      amount
		}
	}
	c.get("/v1/invoices/"+c.invoice.ID, &invoice)
	c.want("the invoice", sorted(invoice.Lines), "[{Calls 21 0.21} {Messages 2 0.06} {Peering 200000 0.02} {Video 1000000 0.20} {World 1330000 1.33}]")
	status, pdf, err := c.send(http.MethodGet, "/v1/invoices/"+c.invoice.ID+"/pdf", "", nil)
	c.site.must(err)
	c.want("its PDF", fmt.Sprintf("%d %.4s", status, pdf), "200 %PDF")
}
