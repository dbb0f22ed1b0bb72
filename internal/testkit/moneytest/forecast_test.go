package moneytest

import (
	"crypto/md5" //nolint:gosec // RADIUS uses it
	"fmt"
	"net"
	"slices"
	"testing"
	"time"
)

const forecastSecret = "the-secret-of-this-test" //nolint:gosec // of a test's NAS

// forecastCase is a plan, and what its customer uses on the 10th of each month.
type forecastCase struct {
	id, charges string
	net         bool
	bytes       uint32
	films       int
}

func forecastCases() []forecastCase {
	const films = "{name: films, unit: events, tax: LOW, rates: [{price: 1.234567, fee: 0.10}], shares: [{partner: studio, percent: 50%}]}"
	return []forecastCase{
		{id: "home", bytes: 1_777_777_775, films: 2, charges: `
one_time: [{name: connection, price: 49.99, tax: STD}]
recurring: [{name: fee, price: 29.90, every: month, anchor: calendar, proration: actual-days, tax: STD}]
windows: [{name: night, from: "00:00", to: "06:00"}]
usage: [{name: data, unit: bytes, tax: STD, rates: [{price: 1.37 per GB, fee: 0.05}, {window: night, price: 0.11 per GB}]}, ` + films + `]
allowances: [{name: included, unit: bytes, amount: 100MB, every: month, anchor: calendar}]
reservation: {quota: 10MB, ttl: 180s}
promotions: [{id: welcome, name: Welcome, kind: discount, applies: [fee], percent: 33%, periods: 3, part_period: extra},
  {id: films, name: Films, kind: discount, applies: [films], amount: 0.25, budget_per_person: 2.10}]`},
		{id: "office", net: true, films: 1, charges: `
recurring: [{name: line, price: 99.99, every: month, anchor: calendar, day: 15, proration: actual-days, due: arrears, tax: STD},
  {name: router, price: 3.33, every: 30 days, tax: LOW}]
usage: [` + films + `]
promotions: [{id: years, name: Years, kind: loyalty, applies: [line], tenure: [{months: 6, percent: 7.5%}]}]`},
		{id: "bundle", films: 1, charges: `
services: [voice, tv]
recurring: [{name: fee, price: 49.90, every: month, anchor: calendar, proration: actual-days, parts: [{name: internet, service: internet, percent: 60%},
  {name: telephone, service: voice, percent: 15%}, {name: television, service: tv, percent: 25%, tax: LOW, shares: [{partner: studio, percent: 40%}]}]}]
usage: [` + films + `]
promotions: [{id: half, name: Half, kind: discount, applies: [fee], percent: 50%, periods: 3, part_period: extra},
  {id: five, name: Five, kind: discount, applies: [fee], amount: 5, budget_per_person: 31}]`},
		{id: "quarterly", films: 1, charges: `
recurring: [{name: fee, price: 19.99, every: 3 months}]
usage: [{name: films, unit: events, counted: period, min_period: 5, rates: [{price: 0.333333}]}]`},
	}
}

// TestForecast compares the catalog's preview with a year of real invoices. The rate of tax changes in the year.
func TestForecast(t *testing.T) {
	t.Parallel()
	start := time.Date(2028, time.January, 20, 12, 0, 0, 0, time.UTC)
	s := newSandbox(t, start.Add(-time.Hour))
	s.post("/v1/billing/tax/default", object{"country": "DE", "percent": "19", "code": "STD"})
	s.post("/v1/taxes", object{"code": "STD", "percent": "21%", "from": "2028-07-01"})
	s.post("/v1/taxes", object{"code": "LOW", "percent": "5.5%"})
	s.post("/v1/billing/settings", object{"scheduled": true, "outlier_factor": 0})
	s.post("/v1/nas", object{"id": "nas", "region": "main", "address": s.host, "vendor": "generic", "secret": forecastSecret})
	c, cases, promised := s.client(), forecastCases(), map[string][]document{}
	for _, x := range cases {
		file := fmt.Sprintf("id: %s\nname: %[1]s\ncurrency: EUR\nservice: internet\noverrun: owed\nprofile: {session_limit: 1, interim: 60s}%s\n",
			x.id, x.charges)
		if x.net { // only a published offering can have net prices
			s.post("/v1/offerings", file)
			s.post("/v1/billing/tax/net-prices", object{"offering": x.id, "net": true})
		}
		usage := []object{{"component": "films", "quantity": fmt.Sprint(x.films)}}
		if x.bytes > 0 {
			usage = append(usage, object{"component": "data", "quantity": fmt.Sprint(x.bytes)})
		}
		var forecast struct {
			Customers []struct{ Invoices []document }
		}
		c.post("/v1/catalog/forecast", object{"yaml": file, "customers": []object{{"day": 10, "usage": usage}}}, &forecast)
		s.must(c.err)
		if promised[x.id] = forecast.Customers[0].Invoices; !x.net {
			s.post("/v1/offerings", file)
		}
	}
	s.advance(object{"to": start.Format(time.RFC3339)})
	for _, x := range cases {
		(&customer{client: c, site: s, id: x.id}).open(x.id)
		s.post("/v1/accounts/"+x.id+"/credit-limit", object{"amount": "5000"})
	}
	node := &client{url: "http://" + net.JoinHostPort(s.host, "8090"), token: s.token}
	for month := time.February; month <= time.December; month++ {
		for _, hour := range []int{3, 20} {
			at := time.Date(2028, month, 10, hour, 0, 0, 0, time.UTC)
			s.advance(object{"to": at.Format(time.RFC3339)})
			for _, x := range cases {
				if x.bytes > 0 {
					s.session(x.id, at, map[int]uint32{3: x.bytes / 5, 20: x.bytes - x.bytes/5}[hour])
				}
				for n := range x.films * count(hour == 20) {
					node.post("/v1/events", object{
						"id": fmt.Sprint(x.id, month, n), "subscription": x.id, "usage": "films", "quantity": 1,
						"at": at.Format(time.RFC3339),
					}, nil)
				}
			}
			s.must(node.err)
		}
	}
	s.advance(object{"to": "2029-01-02T00:00:00Z"})
	for _, x := range cases {
		var issued []document
		for _, d := range slices.Backward(c.documents(x.id)) {
			issued = append(issued, document{Total: d.Total, Tax: d.Tax})
		}
		if s.must(c.err); len(issued) != 12 || !slices.Equal(issued, promised[x.id]) {
			t.Errorf("%s:\n issued   %v\n promised %v", x.id, issued, promised[x.id])
		}
	}
	s.post("/v1/terminations", object{"subscriptions": []string{"quarterly"}, "reason": "moving"})
	s.advance(object{"to": "2029-01-05T00:00:00Z"})
	checkResults(t, s)
	s.verify()
}

// checkResults wants the launch page's figures to agree with the revenue report and the invoices.
func checkResults(t *testing.T, s *sandbox) {
	type group struct {
		Services, Joined, Left int
		Revenue, Cost          amount
	}
	var results struct {
		Revenue        amount
		Shares         amount `json:"partner_shares"`
		Takers, Others group
	}
	c, invoiced := s.client(), amount(0)
	c.get("/v1/offerings/home/results", &results)
	for _, d := range c.documents("home") {
		invoiced += d.Total - d.Tax
	}
	var report struct{ Totals []struct{ Revenue amount } }
	c.get("/v1/reports/revenue?offering=home&from=2028-01-01&through=2029-01-05", &report)
	s.must(c.err)
	const cent, days = whole / 100, 350
	near := func(a, b amount) bool { return max(a-b, b-a) <= cent }
	// 22 films cost 1.334567 each, less 2.10. The discount on the fee is 3.82 for January and 9.87 for three months.
	shares := (22*1_334_567 - 210*cent) / 2
	takers, others := results.Takers, results.Others
	// Each of the twelve invoices rounds its tax.
	if results.Revenue != report.Totals[0].Revenue || !near(results.Revenue/12, invoiced/12) ||
		!near(results.Shares, shares) || !near(takers.Revenue, invoiced*30/days) ||
		!near(takers.Cost, (shares+(210+382+3*987)*cent)*30/days) || takers.Joined != 1 || takers.Left != 0 || others.Services != 3 || others.Left != 1 {
		t.Errorf("invoiced %s, and the results are %+v", invoiced, results)
	}
}

// session reports a download to the sandbox's node, as a NAS does with a Start and a Stop (RFC 2866).
func (s *sandbox) session(login string, at time.Time, bytes uint32) {
	s.t.Helper()
	conn, err := (&net.Dialer{LocalAddr: &net.UDPAddr{IP: net.ParseIP(s.host)}}).DialContext(s.t.Context(), "udp", s.radiusAddress(1813))
	s.must(err)
	defer func() { _ = conn.Close() }()
	number := func(n uint32) string { return string([]byte{byte(n >> 24), byte(n >> 16), byte(n >> 8), byte(n)}) }
	for i, used := range []uint32{0, bytes} {
		packet := append([]byte{4, byte(i)}, make([]byte, 18)...)
		for kind, value := range map[byte]string{1: login, 40: number(uint32(i + 1)), 43: number(used), 44: fmt.Sprint(login, at.Unix()), 46: number(0)} {
			packet = append(append(packet, kind, byte(2+len(value))), value...)
		}
		packet[3] = byte(len(packet))
		sum := md5.Sum(append(slices.Clone(packet), forecastSecret...)) //nolint:gosec // RADIUS uses it
		copy(packet[4:], sum[:])
		s.await("the node's response", func() bool {
			_, err := conn.Write(packet)
			s.must(err)
			s.must(conn.SetReadDeadline(time.Now().Add(2 * time.Second)))
			reply := make([]byte, 4096)
			_, err = conn.Read(reply)
			return err == nil && reply[1] == byte(i)
		})
	}
}
