package tariff_test

import (
	"testing"

	"meridian/internal/pure/tariff"
)

func TestWhichPlansCostNothing(t *testing.T) {
	pack := tariff.PerUnit(tariff.Events, 3_000_000, 1)
	for name, c := range map[string]struct {
		o    tariff.Offering
		free bool
	}{
		"no charge":             {tariff.Offering{Service: "internet"}, true},
		"a fee of zero":         {tariff.Offering{Service: "internet", Recurring: tariff.EachDays(0, 30)}, true},
		"free traffic":          {tariff.Offering{Service: "internet", Usage: tariff.PerUnit(tariff.Bytes, 0, 1)}, true},
		"only an optional pack": {tariff.Offering{Service: "internet", Usage: pack}, true},
		"a fee":                 {tariff.Offering{Service: "internet", Recurring: tariff.EachDays(1, 30)}, false},
		"priced traffic":        {tariff.Offering{Service: "internet", Usage: tariff.PerUnit(tariff.Bytes, 1, 1)}, false},
		"priced messages":       {tariff.Offering{Service: "sms", Usage: pack}, false},
	} {
		if got := c.o.Free(); got != c.free {
			t.Errorf("%s: free is %v", name, got)
		}
	}
}

func TestAProfileInheritsTheSpeedThatItLeavesOut(t *testing.T) {
	usual := tariff.Profile{UpBps: 50, DownBps: 100, Garden: "open"}
	for name, c := range map[string]struct {
		profile  tariff.Profile
		up, down int64
	}{
		"only down":     {tariff.Profile{DownBps: 2}, 50, 2},
		"only up":       {tariff.Profile{UpBps: 1}, 1, 100},
		"both":          {tariff.Profile{UpBps: 1, DownBps: 2}, 1, 2},
		"only a garden": {tariff.Profile{Garden: "pay"}, 50, 100},
		"no limit":      {tariff.Profile{}, 0, 0},
	} {
		if up, down := c.profile.SpeedsOver(&usual); up != c.up || down != c.down {
			t.Errorf("%s: %d up and %d down, want %d and %d", name, up, down, c.up, c.down)
		}
	}
}
