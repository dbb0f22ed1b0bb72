package trial

import (
	"testing"

	"meridian/internal/format/sheet"
	"meridian/internal/pure/why"
)

// By hand: two months at 10.00 in advance and 2.00 in arrears, 1.00 off, are 22.00, whenever the usage
// was; the activation and the first month's half price are those of new customers. ann's
// usage costs 3 x 0.50 more. ben was activated by the file on 16 April: half of April's
// 10.00, and nothing of May's, of which the file tells nothing.
func TestFeesOfTheMonths(t *testing.T) {
	t.Parallel()
	const offering = `id: f
name: F
currency: EUR
zone: Europe/Berlin
service: main
one_time: [{name: activation, price: 30}]
recurring:
  - {name: fee, price: 10, every: month, anchor: calendar, proration: actual-days}
  - {name: box, price: 2, every: month, anchor: calendar, due: arrears}
promotions:
  - {id: half, name: Half, kind: discount, applies: [fee], percent: 50%, periods: 1}
  - {id: start, name: Start, kind: discount, applies: [activation], percent: 50%}
  - {id: both, name: Both, kind: discount, applies: [activation, box], amount: 1}
usage: [{name: u, unit: events, rates: [{price: 0.50}]}]
profile: {session_limit: 1, interim: 60s}
overrun: owed
`
	const usage = `subscription,event,start,quantity
ann,,2026-03-31T22:30:00Z,3
ben,activate,2026-04-15T22:00:00Z,
cid,,2026-05-31T21:59:59Z,0
`
	offerings, err := sheet.Read("f.yaml", []byte(offering), nil)
	if err != nil {
		t.Fatal(err)
	}
	in, err := ReadUsage("u.csv", []byte(usage))
	if err != nil {
		t.Fatal(err)
	}
	fees := FeesOf(in.Usage, &offerings[0])
	if first, last := fees.Months(); first != "2026-04" || last != "2026-05" {
		t.Errorf("months %s to %s", first, last)
	}
	x, err := New(Standing(offerings), nil)
	if err != nil {
		t.Fatal(err)
	}
	rated, err := x.Rate("u.csv", fees.Events(in.Usage), why.Language(""))
	if err != nil {
		t.Fatal(err)
	}
	got := map[string]string{}
	s, err := Compare(nil, fees.Within(rated))
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range s.Customers {
		got[c.Subscription] = c.AfterText
	}
	if got["ann"] != "23.50" || got["cid"] != "22.00" || got["ben"] != "5.00" {
		t.Errorf("got %v", got)
	}
}

// By hand: without fees, 3 GB at 1.00 and a fifth off are 2.40 for ann; of ben's two minutes at
// 0.60 the one from 18:00 on is half the price. What depends on who a customer is is left out.
func TestPromotionsOffUsageWithoutFees(t *testing.T) {
	t.Parallel()
	const offering = `id: f
name: F
currency: EUR
service: main
services: [voice]
windows: [{name: evening, from: "18:00", to: "20:00"}]
one_time: [{name: activation, price: 30}]
recurring: [{name: fee, price: 10, every: month}]
usage:
  - {name: data, unit: bytes, counted: period, min_period: 5, rates: [{price: 1.00 per GB}]}
  - {name: calls, service: voice, unit: seconds, rates: [{price: 0.60 per minute}]}
promotions:
  - {id: a, name: A, kind: discount, applies: [fee, data], percent: 20%}
  - {id: b, name: B, kind: happy-hours, window: evening, applies: [calls], percent: 50%}
  - {id: c, name: C, kind: loyalty, applies: [data], tenure: [{months: 0, percent: 50%}]}
  - {id: d, name: D, kind: discount, applies: [activation], percent: 20%}
profile: {session_limit: 1, interim: 60s}
reservation: {quota: 1MB, ttl: 180s}
overrun: owed
`
	const usage = `subscription,usage,start,quantity
ann,data,2026-03-10T10:00:00Z,2GB
ann,data,2026-03-02T10:00:00Z,1GB
ben,calls,2026-03-10T17:59:00Z,120s
ann,data,2026-04-10T10:00:00Z,0
`
	offerings, err := sheet.Read("f.yaml", []byte(offering), nil)
	if err != nil {
		t.Fatal(err)
	}
	in, err := ReadUsage("u.csv", []byte(usage))
	if err != nil {
		t.Fatal(err)
	}
	x, err := New(Metered(offerings), nil)
	if err != nil {
		t.Fatal(err)
	}
	rated, err := x.Rate("u.csv", Served(offerings, in.Usage), why.Language(""))
	if err != nil {
		t.Fatal(err)
	}
	s, err := Compare(nil, rated)
	if err != nil {
		t.Fatal(err)
	}
	got := map[string]string{}
	for _, c := range s.Customers {
		got[c.Subscription] = c.AfterText
	}
	if got["ann"] != "2.40" || got["ben"] != "0.90" {
		t.Errorf("got %v", got)
	}
}
