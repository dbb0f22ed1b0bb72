package moneytest

import (
	"testing"
	"time"
)

// The period has 31 days. On its first, each customer uses some megabytes, and changes the plan or gives notice.
func TestVolumeFollowsItsFee(t *testing.T) {
	t.Parallel()
	const capped = "usage: [{name: data, unit: bytes, tax: STD, counted: period, max_period: 10.00, rates: [{price: 10.00 per GB}]}]\n" +
		"reservation: {quota: 10MB, ttl: 180s}\n"
	s := retirementSandbox(t,
		speedPlan("small", 10, "6.20"+from27th, meteredAt("10.00", 620)),
		speedPlan("large", 10, "31.00"+from27th, meteredAt("10.00", 3100)),
		speedPlan("after", 10, "31.00, every: month, anchor: calendar, day: 27, proration: actual-days, due: arrears",
			meteredAt("10.00", 3100)),
		speedPlan("one", 10, "31.00"+from27th, capped),
		speedPlan("two", 10, "31.00"+from27th, capped))
	cases := []struct {
		id, plan  string
		megabytes []uint32 // before each order, and after the last
		orders    []string // the new plan, "pause", or "" for the end
		cost      string
	}{
		{"up", "small", []uint32{620, 2580}, []string{"large"}, "32.00"}, // 100 MB beyond the larger plan
		{"down", "large", []uint32{3100}, []string{"small"}, "30.20"},    // the smaller plan covers a part of the seventh day
		{"gone", "large", []uint32{3100}, []string{""}, "31.00"},         // no day has any volume left
		{"half", "large", []uint32{1500}, []string{""}, "15.00"},         // 16 days have
		{"later", "after", []uint32{1500}, []string{""}, "15.00"},        // the same in arrears
		{"away", "large", []uint32{3100}, []string{"pause"}, "31.00"},
		{"short", "large", []uint32{2900}, []string{"pause"}, "29.00"},           // two of the four paused days have volume
		{"cap", "one", []uint32{400, 400, 600}, []string{"two", "one"}, "41.00"}, // one cap
	}
	people := map[string]*customer{}
	for _, c := range cases {
		people[c.id] = s.subscribers(c.plan, c.id)[c.id]
	}
	now := time.Date(2027, time.December, 27, 15, 0, 0, 0, berlin())
	s.advance(object{"to": now.Format(time.RFC3339)})
	for step := range 3 {
		for _, c := range cases {
			if now = now.Add(time.Second); step < len(c.megabytes) {
				s.session(c.id, now, c.megabytes[step]*1_000_000)
			}
		}
		s.settle()
		for _, c := range cases {
			switch who := people[c.id]; {
			case step >= len(c.orders):
			case c.orders[step] == "pause":
				who.do("/v1/subscriptions/"+c.id+"/pauses", object{"from": "2027-12-28", "until": "2028-01-01"}, nil)
			case c.orders[step] == "":
				shown := who.changeService(object{"process": "termination", "reason": "moving", "date": "2027-12-27"})
				who.want("the previewed debt of "+c.id, shown.Termination.Debt, c.cost)
			default:
				who.changeService(object{"process": "plan_change", "offering": c.orders[step], "date": "2027-12-27"})
			}
		}
		s.settle()
	}
	s.advance(object{"to": "2028-01-02T12:00:00+01:00"})
	for _, c := range cases {
		who := people[c.id]
		who.want("the cost of "+c.id, -who.balance(c.id), c.cost)
		s.must(who.err)
	}
	s.wantNoWrongFees()
	s.verify()
}
