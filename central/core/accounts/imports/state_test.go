package imports_test

import (
	"testing"
	"time"

	"meridian/central/core/accounts/imports"
	"meridian/internal/pure/tariff"
)

func TestRunningPeriodEnd(t *testing.T) {
	t.Parallel()
	now := time.Date(2027, time.April, 11, 10, 0, 0, 0, time.UTC)
	since := time.Date(2021, time.September, 20, 0, 0, 0, 0, time.UTC).Unix()
	fee := func(period tariff.Period, anchor tariff.Anchor) tariff.Recurring {
		return tariff.Recurring{Price: 1, Every: period, Anchor: anchor}
	}
	month, year := tariff.Period{Count: 1, Unit: tariff.Month}, tariff.Period{Count: 1, Unit: tariff.Year}
	monthly, fromTheFirst := fee(month, tariff.Anniversary), fee(month, tariff.Calendar)
	yearly, fromJanuary := fee(year, tariff.Anniversary), fee(year, tariff.Calendar)
	daily := fee(tariff.Period{Count: 1, Unit: tariff.Day}, tariff.Anniversary)
	for name, c := range map[string]struct {
		fees  []tariff.Recurring
		since int64
		want  string // empty if the end is not known
	}{
		"a calendar month":         {[]tariff.Recurring{fromTheFirst}, 0, "2027-05-01"},
		"a calendar year":          {[]tariff.Recurring{fromJanuary}, 0, "2028-01-01"},
		"a month from since":       {[]tariff.Recurring{monthly}, since, "2027-04-20"},
		"a month without since":    {[]tariff.Recurring{monthly}, 0, ""},
		"a day without since":      {[]tariff.Recurring{daily}, 0, "2027-04-12"},
		"a year from since":        {[]tariff.Recurring{yearly}, since, "2027-09-20"},
		"a year without since":     {[]tariff.Recurring{yearly}, 0, ""},
		"two months that differ":   {[]tariff.Recurring{monthly, fromTheFirst}, since, ""},
		"two months that agree":    {[]tariff.Recurring{monthly, monthly}, since, "2027-04-20"},
		"a month and a year":       {[]tariff.Recurring{monthly, yearly}, since, ""},
		"no fee, and no paid time": {nil, 0, "1970-01-01"},
	} {
		got := ""
		if end, known := imports.RunningPeriodEnd(&tariff.Offering{Recurring: c.fees}, c.since, now); known {
			got = time.Unix(end, 0).UTC().Format(time.DateOnly)
		}
		if got != c.want {
			t.Errorf("%s: it ends on %q, want %q", name, got, c.want)
		}
	}
}
