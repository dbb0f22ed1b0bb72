package replay

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/tariff"
)

// By hand: what an allowance took by the first version, in whole minutes, and what it
// takes by the corrected one. What comes back is the difference over the session; while
// it may go on, the rest of a minute that is begun waits.
func TestAllowanceTakesLess(t *testing.T) {
	pack := func(a tariff.Allowance) *Version {
		a.Name, a.Unit, a.Amount = "minutes", tariff.Seconds, 600
		return calls(t, []string{"+49"}, []string{"+4915"}, nil, func(o *tariff.Offering) { o.Allowances = []tariff.Allowance{a} })
	}
	zones := func(zones ...string) tariff.Filter { return tariff.Filter{Zones: zones} }
	rule := rating.Rule(pack(tariff.Allowance{}).Offering, &tariff.Usage{Name: "calls"})
	type record struct {
		seconds int64
		covered []int64 // counts that the allowance paid for and that it took, by step
		cost    money.Amount
		paid    int64
		back    int64 // of the session, until then
		more    money.Amount
	}
	for _, c := range []struct {
		name     string
		old, new tariff.Allowance
		records  []record
		refused  string
	}{
		{"the same", tariff.Allowance{Step: 60}, tariff.Allowance{Step: 60}, []record{{65, []int64{65, 120}, 0, 120, 0, 0}}, ""},
		{"by the second", tariff.Allowance{Step: 60}, tariff.Allowance{}, []record{{65, []int64{65, 120}, 0, 120, 55, 0}}, ""},
		{"by the half minute", tariff.Allowance{Step: 60}, tariff.Allowance{Step: 30}, []record{{65, []int64{65, 120}, 0, 120, 30, 0}}, ""},
		{"the minute goes on in the next record", tariff.Allowance{Step: 60}, tariff.Allowance{}, []record{{65, []int64{65, 120}, 0, 120, 0, 0}, {30, []int64{30, 0}, 0, 0, 25, 0}}, ""},
		{"and ends in it", tariff.Allowance{Step: 60}, tariff.Allowance{}, []record{{65, []int64{65, 120}, 0, 120, 0, 0}, {70, []int64{55, 0, 15, 60}, 0, 60, 45, 0}}, ""},
		{"half of it, while it goes on", tariff.Allowance{Step: 60}, tariff.Allowance{Step: 30}, []record{{70, []int64{70, 120}, 0, 120, 0, 0}, {50, []int64{50, 0}, 0, 0, 0, 0}}, ""},
		{"two for one", tariff.Allowance{Factor: tariff.Ratio{Num: 2, Den: 1}}, tariff.Allowance{Factor: tariff.Ratio{Num: 3, Den: 2}}, []record{{65, []int64{65, 65}, 0, 130, 33, 0}, {5, []int64{5, 5}, 0, 10, 35, 0}}, ""},
		{"money paid the rest, and does", tariff.Allowance{Step: 60}, tariff.Allowance{}, []record{{180, []int64{120, 120}, 130_000, 120, 0, 0}}, ""},
		{"for calls home only", tariff.Allowance{Filter: zones("home", "mobile")}, tariff.Allowance{Filter: zones("home")}, []record{{120, []int64{120, 120}, 0, 120, 120, 260_000}}, ""},
		{"charged otherwise", tariff.Allowance{Step: 60}, tariff.Allowance{}, []record{{65, []int64{65, 120}, 0, 119, 0, 0}}, "charged otherwise than its slices say"},
		{"a longer step", tariff.Allowance{Step: 60}, tariff.Allowance{Step: 120}, nil, "may have paid for other usage"},
		{"one that is no part of it", tariff.Allowance{Step: 60}, tariff.Allowance{Step: 50}, nil, "may have paid for other usage"},
		{"a larger factor", tariff.Allowance{}, tariff.Allowance{Factor: tariff.Ratio{Num: 2, Den: 1}}, nil, "may have paid for other usage"},
		{"more that it may pay for", tariff.Allowance{Filter: zones("home")}, tariff.Allowance{}, nil, "may have paid for other usage"},
	} {
		change, err := NewChange(pack(c.old), pack(c.new))
		before := int64(0)
		for i, x := range c.records {
			p := journal.UsagePart{Component: "calls", Zone: "mobile", Before: rating.Tally{State: rating.State{Quantity: before}}, Uses: []rating.Use{{Quantity: x.seconds}}}
			left := x.seconds
			for k := 0; k < len(x.covered); k += 2 {
				s := journal.PaidSlice{Rule: "minutes", Kind: rating.KindCovered, Quantity: x.covered[k], Charged: x.covered[k+1], Bucket: "north/1/2"}
				if s.Charged == 0 {
					s.Rule, s.Bucket = rule, ""
				}
				p.Slices, left = append(p.Slices, s), left-s.Quantity
			}
			if left > 0 {
				p.Slices = append(p.Slices, journal.PaidSlice{Rule: rule + "/mobile", Quantity: left, Charged: left, Amount: x.cost})
			}
			u := &journal.UsageRecord{Number: uint32(i + 1), CalledStation: "+4915", Parts: []journal.UsagePart{p}}
			var paid []Paid
			if x.paid > 0 {
				paid = append(paid, Paid{"north/1/2", "seconds", x.paid})
			}
			more, back, e := change.Record(&journal.Entry{Session: journal.SessionKey{NAS: "n", ID: "x"}, Usage: u}, paid, i == len(c.records)-1)
			if err, before = e, before+x.seconds; err != nil {
				break
			}
			if more != x.more || fmt.Sprint(back) != fmt.Sprint([]Paid{{"north/1/2", "seconds", x.back}}) {
				t.Errorf("%s, record %d: %s more, %v back", c.name, i+1, more, back)
			}
		}
		if refused := errors.Is(err, ErrRecord) && c.refused != "" && strings.Contains(err.Error(), c.refused); refused != (c.refused != "") || !refused && err != nil {
			t.Errorf("%s: %v", c.name, err)
		}
	}
}
