//meridian:norace

package pauses

import (
	"strings"
	"testing"
	"time"

	"meridian/central/core/orders"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/zones"
)

func TestPlan(t *testing.T) {
	zone, err := zones.Load(zones.Latest, "Europe/Berlin")
	if err != nil {
		t.Fatal(err)
	}
	midnight := func(month time.Month, day int) int64 { return time.Date(2027, month, day, 0, 0, 0, 0, zone).Unix() }
	now := time.Date(2027, 3, 20, 0, 30, 0, 0, zone) // still the 19th in UTC
	others := []orders.Pause{
		{Cause: feed.PauseHoliday, State: orders.PauseScheduled, From: midnight(12, 1), Until: midnight(12, 10)},
		{Cause: feed.PauseHoliday, State: orders.PauseCancelled, From: midnight(4, 1), Until: midnight(4, 10)},
	}
	for _, c := range []struct {
		in          Request
		from, until int64
		refusal     string
	}{
		{in: Request{Until: "2027-03-21"}, until: midnight(3, 21)},
		{in: Request{From: "2027-03-25", Until: "2027-09-21"}, from: midnight(3, 25), until: midnight(9, 21)},
		{in: Request{From: "2027-12-10", Until: "2027-12-11"}, from: midnight(12, 10), until: midnight(12, 11)},
		{in: Request{Cause: feed.PauseDebt}},
		{in: Request{}, refusal: "needs an end"},
		{in: Request{From: "2027-03-19", Until: "2027-04-01"}, refusal: "in the past"},
		{in: Request{From: "2027-03-25", Until: "2027-09-22"}, refusal: "181 days"},
		{in: Request{From: "2027-03-25", Until: "2027-03-25"}, refusal: "before it starts"},
		{in: Request{From: "9999-03-25", Until: "9999-03-26"}, refusal: "too far ahead"},
		{in: Request{From: "25.03.2027", Until: "2027-02-30"}, refusal: "not a date"},
		{in: Request{From: "2027-12-09", Until: "2027-12-20"}, refusal: "already has a pause"},
	} {
		p, err := Plan(c.in, others, now)
		switch {
		case c.refusal != "" && (err == nil || !strings.Contains(err.Error(), c.refusal)):
			t.Errorf("%+v: got %v, want %q", c.in, err, c.refusal)
		case c.refusal == "" && (err != nil || p.From != c.from || p.Until != c.until):
			t.Errorf("%+v: got %d to %d (%v), want %d to %d", c.in, p.From, p.Until, err, c.from, c.until)
		}
	}
}
