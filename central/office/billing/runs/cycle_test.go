package runs

import (
	"testing"
	"time"

	"meridian/central/office/billing/invoices"
	"meridian/internal/pure/money"
	"meridian/internal/pure/zones"
)

func TestPeriods(t *testing.T) {
	for _, c := range []struct{ length, anniversary, zone, at, start, end string }{
		{Monthly, "", "UTC", "2027-03-01T00:00:00Z", "2027-03-01T00:00:00Z", "2027-04-01T00:00:00Z"},
		{Monthly, "", "Europe/Moscow", "2027-02-28T21:00:00Z", "2027-03-01T00:00:00+03:00", "2027-04-01T00:00:00+03:00"},
		{Monthly, "", "Europe/Berlin", "2027-03-31T21:59:59Z", "2027-03-01T00:00:00+01:00", "2027-04-01T00:00:00+02:00"},
		{Monthly, "2026-01-31", "UTC", "2028-03-15T00:00:00Z", "2028-02-29T00:00:00Z", "2028-03-31T00:00:00Z"},
		{Monthly, "2026-01-10", "UTC", "2027-01-09T23:59:59Z", "2026-12-10T00:00:00Z", "2027-01-10T00:00:00Z"},
		{Monthly, "2020-01-11", "America/Santiago", "2022-09-20T00:00:00Z", "2022-09-11T01:00:00-03:00", "2022-10-11T00:00:00-03:00"},
		{HalfMonthly, "", "UTC", "2027-02-15T23:00:00Z", "2027-02-01T00:00:00Z", "2027-02-16T00:00:00Z"},
		{HalfMonthly, "", "UTC", "2027-12-31T00:00:00Z", "2027-12-16T00:00:00Z", "2028-01-01T00:00:00Z"},
		{HalfMonthly, "2026-05-30", "UTC", "2027-03-01T00:00:00Z", "2027-02-28T00:00:00Z", "2027-03-15T00:00:00Z"},
		{Quarterly, "", "UTC", "2027-06-30T00:00:00Z", "2027-04-01T00:00:00Z", "2027-07-01T00:00:00Z"},
		{Quarterly, "2026-11-30", "UTC", "2027-01-05T00:00:00Z", "2026-11-30T00:00:00Z", "2027-02-28T00:00:00Z"},
		{Yearly, "", "UTC", "2027-12-31T00:00:00Z", "2027-01-01T00:00:00Z", "2028-01-01T00:00:00Z"},
		{Yearly, "2024-02-29", "UTC", "2028-01-01T00:00:00Z", "2027-02-28T00:00:00Z", "2028-02-29T00:00:00Z"},
	} {
		zone, err := zones.Load("", c.zone)
		if err != nil {
			t.Fatal(err)
		}
		at, _ := time.Parse(time.RFC3339, c.at)
		if start, end := newCycle(c.length, c.anniversary, zone).period(at); start.Format(time.RFC3339) != c.start || end.Format(time.RFC3339) != c.end {
			t.Errorf("%+v: from %s to %s", c, start, end)
		}
	}
}

func TestOutliers(t *testing.T) {
	settings := Settings{OutlierFactor: 3, OutlierMinimum: "50"}
	for _, c := range []struct {
		name                   string
		previous, previousDays int64
		total                  money.Amount
		days                   int
		want                   bool
	}{
		{"a first invoice", 0, 0, 9000, 30, false},
		{"as before", 100, 31, 110, 30, false},
		{"three times as much", 100, 31, 300, 30, true},
		{"a small difference", 2, 31, 40, 30, false},
		{"a third", 300, 30, 100, 30, true},
		{"a credit note", 100, 30, -5, 30, true},
		{"after a change from half-monthly", 40, 15, 160, 30, false},
		{"little in mid-cycle", 300, 30, 1, 10, false},
		{"much in mid-cycle", 100, 30, 400, 10, true},
	} {
		from := time.Date(2027, time.April, 1, 0, 0, 0, 0, time.UTC)
		b := bill{account: &account{progress: progress{Baseline: money.Amount(c.previous) * money.Micro, BaselineDays: c.previousDays}},
			cycle: newCycle(Monthly, "", time.UTC), from: from, until: from.AddDate(0, 0, c.days), invoice: &invoices.Invoice{Total: c.total * money.Micro}}
		if got := settings.isOutlier(&b); got != c.want {
			t.Errorf("%s: held is %v", c.name, got)
		}
	}
}
