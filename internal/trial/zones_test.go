package trial

import (
	"strings"
	"testing"

	"meridian/internal/format/sheet"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/tariff"
)

// A zone that neither the shared table nor the sheet has is told where the table is at hand:
// a rate for it would never hold, and an allowance for it never pay.
func TestZonesOfASharedTable(t *testing.T) {
	t.Parallel()
	const offering = `id: world
name: World
currency: EUR
service: voice
usage: [{name: c, unit: seconds, table: world, destinations: [{zone: own, prefixes: [+4900]}], rates: [{zone: home, price: 0.06 per minute}, {price: 1 per minute}]}]
allowances: [{name: v, unit: seconds, amount: 600, filter: {zones: [own, home]}}]
profile: {session_limit: 1, interim: 60s}
reservation: {quota: 60s, ttl: 180s}
overrun: owed
`
	world, err := rating.NewPrefixes([]rating.PrefixZone{{Prefix: "+49", Zone: "home"}})
	if err != nil {
		t.Fatal(err)
	}
	for change, want := range map[string]string{"": "", "{zone: home,": "usage[0].rates[0].zone", "[own, home]": "allowances[0].filter.zones[1]"} {
		text := offering
		if change != "" {
			text = strings.Replace(offering, change, strings.Replace(change, "home", "hoem", 1), 1)
		}
		_, err := sheet.Read("t.yaml", []byte(text), nil, func(o *tariff.Offering) error { return Check(o, map[string]*rating.Prefixes{"world": world}) })
		if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, want %q", change, err, want)
		}
	}
}
