package sheet

import (
	"strings"
	"testing"
	"time"
)

func TestPlainDateIsMidnightInTheOfferingsZone(t *testing.T) {
	const rest = "id: a\nname: A\ncurrency: RUB\nservice: internet\nrecurring: [{name: fee, price: 500, every: month}]\n" +
		"profile: {session_limit: 1, interim: 5m}\noverrun: owed\n"
	for fields, want := range map[string]string{
		"valid_from: 2027-01-01\nzone: Europe/Moscow":           "2026-12-31T21:00:00Z",
		"valid_from: 2027-01-01\nzone: UTC":                     "2027-01-01T00:00:00Z",
		"valid_from: 2026-09-06\nzone: America/Santiago":        "2026-09-06T04:00:00Z", // this day has no midnight
		"valid_from: 2026-11-01\nzone: America/Havana":          "2026-11-01T04:00:00Z", // this day has two
		"valid_from: 2027-01-01T00:00:00Z\nzone: Europe/Moscow": "2027-01-01T00:00:00Z",
		"valid_from: 2027-01-01":                                "add your zone",
		"valid_from: 01.01.2027":                                "write a date such as 2026-12-01",
	} {
		var got string
		if list, err := Read("f", []byte(rest+fields+"\n"), nil); err != nil {
			got = err.Error()
		} else {
			got = time.Unix(list[0].ValidFrom, 0).UTC().Format(time.RFC3339)
		}
		if !strings.Contains(got, want) {
			t.Errorf("%q: got %s, want %s", fields, got, want)
		}
	}
}
