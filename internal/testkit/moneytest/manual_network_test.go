package moneytest

import (
	"fmt"
	"net"
	"net/netip"
	"regexp"
	"strconv"
	"strings"
	"time"

	"meridian/internal/testkit/flowtest"
	"meridian/internal/testkit/loopback"
)

// This file has the manual's examples of logins, outages and flows.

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
		"She pays 18.00, the region charges the fee, and her next login is accepted.",
		e.balance(c.id), c.testLogin().Reason)
	c.pay("18.00", "")
	e.holds("her balance and her next login", []any{e.balance(c.id), e.site.admits(c.id, "secret")}, "[0.00 true]")
}

// burstInApril publishes the page's own file, and exports the flows of its table.
func burstInApril(e *example) {
	e.on("2027-03-31")
	router, _, _ := net.SplitHostPort(loopback.Free(e.t))
	e.post("/v1/nas", object{
		"id": "leased", "region": mainRegion, "address": router, "vendor": "mikrotik", "secret": forecastSecret,
	}, nil)
	e.post("/v1/nas/leased/flows", object{"charge": false}, nil)
	e.post("/v1/taxes", object{"code": "TWENTY", "percent": "20%"}, nil)
	file := regexp.MustCompile("id: leased-100[^`]*").FindString(readPage(e.t, e.page))
	e.post("/v1/offerings", strings.ReplaceAll(file, "STD", "TWENTY"), nil)
	c := e.postpaid("leased-100")
	line, peer := netip.MustParseAddr("198.18.0.1"), netip.MustParseAddr("203.0.113.10")
	c.do("/v1/subscriptions/address", object{"subscription": c.id, "address": line.String()}, nil)

	dialer := net.Dialer{LocalAddr: &net.UDPAddr{IP: net.ParseIP(router)}}
	conn, err := dialer.DialContext(e.t.Context(), "udp", net.JoinHostPort(e.site.host, "2055"))
	e.site.must(err)
	defer func() { _ = conn.Close() }()
	const samplesADay, bytesPerKbit = 288, 300 * 125
	var sent, measured uint32
	at := time.Date(2027, time.April, 1, 0, 0, 0, 0, berlin())
	for _, row := range []struct{ samples, downKbit, upKbit uint32 }{
		{400, 900_000, 120_000}, {100, 143_200, 120_000}, {8000, 60_000, 5000},
	} {
		e.says("| %d | %g | %d |", row.samples, float64(row.downKbit)/1000, row.upKbit/1000)
		for left := row.samples; left > 0; left -= min(left, samplesADay) {
			samples := min(left, samplesADay)
			end, bytes := at.Add(time.Duration(samples)*5*time.Minute), uint64(samples)*bytesPerKbit
			if end.After(e.due) { // a flow keeps its own time only for a week
				e.awaitSamples(c.id, measured)
				e.at(fmt.Sprintf("2027-04-%02d 18:00", (end.Day()+4)/5*5))
			}
			flows := flowtest.Data(
				flowtest.Flow{From: peer, To: line, Bytes: bytes * uint64(row.downKbit), Start: at, End: end},
				flowtest.Flow{From: line, To: peer, Bytes: bytes * uint64(row.upKbit), Start: at, End: end})
			_, err := conn.Write(flowtest.IPFIX(e.due, sent, flowtest.Templates(10), flows))
			e.site.must(err)
			at, sent, measured = end, sent+2, measured+samples
		}
	}
	e.awaitSamples(c.id, measured)

	e.on("2027-05-01")
	var april struct {
		Samples, Dropped, Measured int
		Down                       float64 `json:"down_bps"`
		Up                         float64 `json:"up_bps"`
		Excess                     float64 `json:"excess_bps"`
		Amount                     amount
	}
	e.get("/v1/subscriptions/"+c.id+"/burst?at=2027-04-15T00:00:00Z", &april)
	e.says("April has %d samples, so %d are dropped,", april.Samples, april.Dropped)
	var tax amount
	for _, printed := range e.printed(c.newest("invoice").ID).Lines {
		if printed.Amount == april.Amount {
			tax = printed.Tax
		}
	}
	e.says("The other %d were lost. The 433rd highest download is %g Mbit/s, and the 433rd highest upload is %g Mbit/s. "+
		"The excess is %g Mbit/s, which costs %s. With 20 %% tax included, %s of that is tax.",
		april.Samples-april.Measured, april.Down/1e6, april.Up/1e6, april.Excess/1e6, april.Amount, tax)
}

// awaitSamples returns when the centre has so many samples of a line's running month.
func (e *example) awaitSamples(service string, want uint32) {
	var got struct{ Measured uint32 }
	for deadline := time.Now().Add(patience / 20); got.Measured < want; time.Sleep(20 * time.Millisecond) {
		e.get("/v1/subscriptions/"+service+"/burst", &got)
		e.site.must(e.err)
		if time.Now().After(deadline) {
			e.t.Fatalf("the centre has %d of %d samples", got.Measured, want)
		}
	}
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
