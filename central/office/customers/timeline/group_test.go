//meridian:norace

package timeline

import (
	"fmt"
	"slices"
	"testing"

	"meridian/internal/pure/contract"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/tariff"
)

const today, oneDay = 1_800_000_000, 86400

// company has as many add-ons as lines. Line i ends on day 1 + i%30, and those that end last are paused on days 29 and 30.
func company(lines int) []*Schedule {
	catalog := &Catalog{versions: map[string][]*tariff.Offering{
		"line": {{ID: "line", Version: 1}}, "tv": {{ID: "tv", Version: 1, Requires: []string{"line"}}},
	}}
	members := make([]*Schedule, 2*lines)
	account := newGroup(members, today)
	for i := range members {
		s := &Schedule{Catalog: catalog, now: today, bought: 1, account: account}
		s.ID, s.Offering = fmt.Sprint("s", i), "tv"
		if i < lines {
			s.Offering = "line"
			s.order(Order{At: today + int64(1+i%30)*oneDay, Action: feed.ActionTerminate})
		}
		if i < lines && i%30 == 29 {
			s.pauses = []contract.Pause{{From: today + 28*oneDay}}
		}
		members[i] = s
	}
	return members
}

func TestAddOnsFollowTheLastOfManyLines(t *testing.T) {
	members := company(2500)
	wantOrders := []Order{{At: today + 30*oneDay, Action: feed.ActionTerminate, AddOn: true}}
	wantPauses := []contract.Pause{{From: today + 29*oneDay}}
	for _, s := range members[2500:] {
		if orders, pauses := s.Ahead(); !slices.Equal(orders, wantOrders) || !slices.Equal(pauses, wantPauses) {
			t.Fatalf("%s has the orders %+v and the pauses %+v", s.ID, orders, pauses)
		}
	}
	stays := (&Line{Schedule: *members[0]}).Staying()
	if orders, pauses := (&Line{Schedule: *members[2500]}).Beside(stays).Ahead(); len(orders)+len(pauses) > 0 {
		t.Errorf("beside a line that stays, it has the orders %+v and the pauses %+v", orders, pauses)
	}
}

func TestTheWorkOnAnAccountGrowsInStepWithItsServices(t *testing.T) {
	allocations := func(lines int) float64 {
		return testing.AllocsPerRun(1, func() {
			members := company(lines)
			stays := (&Line{Schedule: *members[0]}).Staying()
			for _, s := range members {
				s.Ahead()
				(&Line{Schedule: *s}).Beside(stays).Ahead()
			}
		})
	}
	if small, large := allocations(60), allocations(600); large > 12*small {
		t.Errorf("60 lines take %.0f allocations, and 600 take %.0f", small, large)
	}
}

func TestAnAddOnKnowsWhetherItWaitsForAFee(t *testing.T) {
	for name, c := range map[string]struct {
		change func(line *Schedule)
		want   bool
	}{
		"a paid line":        {func(*Schedule) {}, false},
		"an unpaid line":     {func(s *Schedule) { s.lapsed = true }, true},
		"unpaid, and barred": {func(s *Schedule) { s.lapsed, s.Barred = true, true }, false},
		"unpaid, and paused": {func(s *Schedule) { s.lapsed, s.pauses = true, []contract.Pause{{From: today}} }, false},
	} {
		members := company(1)
		c.change(members[0])
		if got := members[1].waitsForFee(); got != c.want {
			t.Errorf("%s: got %v", name, got)
		}
	}
}
