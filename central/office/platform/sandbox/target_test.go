package sandbox

import (
	"strings"
	"testing"
	"time"

	"meridian/internal/pure/zones"
)

func at(t testing.TB, zone, local string) time.Time {
	t.Helper()
	location, err := zones.Load(zones.Latest, zone)
	if err != nil {
		t.Fatal(err)
	}
	out, err := time.ParseInLocation("2006-01-02 15:04", local, location)
	if err != nil {
		t.Fatal(err)
	}
	return out
}

func TestTargets(t *testing.T) {
	for _, c := range []struct{ zone, now, to, by, want string }{
		{"UTC", "2027-01-31 10:00", "", "1month", "2027-02-28T10:00:00Z"},
		{"UTC", "2028-01-31 10:00", "", "1 Month", "2028-02-29T10:00:00Z"},
		{"UTC", "2028-02-29 10:00", "", "1year", "2029-02-28T10:00:00Z"},
		{"UTC", "2027-01-15 10:00", "", "90minutes", "2027-01-15T11:30:00Z"},
		{"UTC", "2027-01-15 10:00", "", "2weeks", "2027-01-29T10:00:00Z"},
		{"Europe/Berlin", "2027-03-27 10:00", "", "1day", "2027-03-28T10:00:00+02:00"},
		{"Europe/Berlin", "2027-03-27 10:00", "", "24hours", "2027-03-28T11:00:00+02:00"},
		{"Europe/Berlin", "2027-10-30 10:00", "", "1day", "2027-10-31T10:00:00+01:00"},
		{"Europe/Berlin", "2027-01-15 10:00", "2027-07-01", "", "2027-07-01T00:00:00+02:00"},
		{"America/Santiago", "2027-01-15 10:00", "2027-09-05", "", "2027-09-05T01:00:00-03:00"},
		{"UTC", "2027-01-15 10:00", "2027-01-15T12:00:00+01:00", "", "2027-01-15T12:00:00+01:00"},
		{"UTC", "2027-01-15 10:00", "2027-01-15", "", "only moves forward"},
		{"UTC", "2027-01-15 10:00", "", "0days", "only moves forward"},
		{"UTC", "2027-01-15 10:00", "2072-01-15", "", "too far ahead"},
		{"UTC", "2098-01-15 10:00", "", "3years", "too far ahead"},
		{"UTC", "2027-01-15 10:00", "tomorrow", "", "not a time"},
		{"UTC", "2027-01-15 10:00", "", "3m", "not a length of time"},
		{"UTC", "2027-01-15 10:00", "2027-02-01", "1day", "exactly one"},
		{"UTC", "2027-01-15 10:00", "", "", "exactly one"},
	} {
		to, err := target(c.to, c.by, at(t, c.zone, c.now))
		got := to.Format(time.RFC3339)
		if err != nil {
			got = err.Error()
		}
		if !strings.Contains(got, c.want) {
			t.Errorf("at %s in %s, to %q by %q: got %s, want %s", c.now, c.zone, c.to, c.by, got, c.want)
		}
	}
}

func TestStopsAreOnQuarterHours(t *testing.T) {
	for _, c := range []struct{ zone, now, due, want string }{
		{"UTC", "2027-01-15 10:00", "2027-01-15 10:16", "2027-01-15 10:30"},
		{"UTC", "2027-01-15 10:00", "2027-01-15 10:30", "2027-01-15 10:30"},
		{"UTC", "2027-01-15 10:00", "2027-01-14 10:00", "2027-01-15 10:15"},
		{"Asia/Kathmandu", "2027-01-15 10:00", "2027-02-01 10:00", "2027-01-16 00:00"},
		{"Europe/Berlin", "2027-10-31 00:00", "2027-12-01 10:00", "2027-11-01 00:00"},
		{"America/Santiago", "2027-09-04 10:00", "2027-12-01 10:00", "2027-09-05 01:00"},
	} {
		got := nextStop(at(t, c.zone, c.now), 1, []time.Time{{}, at(t, c.zone, c.due)})
		if want := at(t, c.zone, c.want); !got.Equal(want) {
			t.Errorf("%+v: got %s", c, got)
		}
	}
}

func FuzzTarget(f *testing.F) {
	f.Add("2027-03-01", "")
	f.Add("", "999999years")
	f.Add("", "3months")
	now := at(f, "Europe/Berlin", "2027-01-31 10:00")
	f.Fuzz(func(t *testing.T, to, by string) {
		if got, err := target(to, by, now); err == nil && (!got.After(now) || got.After(now.AddDate(maxYears, 0, 0))) {
			t.Errorf("to %q by %q gives %s", to, by, got)
		}
	})
}

func TestAStrideStopsAtTheSameMidnightsFromAnyStart(t *testing.T) {
	// 1 January 1970 was a Thursday, like the 21st.
	for now, want := range map[string]string{
		"2027-01-14 00:00": "2027-01-21 00:00", "2027-01-20 23:45": "2027-01-21 00:00", "2027-01-21 00:00": "2027-01-28 00:00",
	} {
		if got := nextStop(at(t, "Asia/Tokyo", now), 7, nil); !got.Equal(at(t, "Asia/Tokyo", want)) {
			t.Errorf("after %s: got %s", now, got)
		}
	}
}
