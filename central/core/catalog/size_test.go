package catalog

import (
	"fmt"
	"testing"
	"time"

	"meridian/central/base/fault"
	"meridian/internal/pure/tariff"
)

// An offering that is well formed and larger than a region takes is refused where it is
// published: each prefix has 15 digits, a sign, two quotes and a comma: 19 octets. So 8 components of
// 20 000 have 3 040 000 octets, below 3 MiB = 3 145 728, and 9 have 3 420 000.
func TestPublishingRefusesWhatNoRegionTakes(t *testing.T) {
	offering := func(components int) tariff.Offering {
		o := tariff.Offering{ID: "voice", Name: "Voice", Currency: "EUR", Service: "voice",
			Profile: tariff.Profile{SessionLimit: 1, InterimSeconds: 60}, Reservation: tariff.Reservation{Quota: 60, TTLSeconds: 180}, Overrun: tariff.Owed}
		for i := range components {
			u := tariff.Usage{Name: fmt.Sprint("calls-", i), Unit: tariff.Seconds, Destinations: []tariff.Destination{{Zone: "far"}},
				Rates: []tariff.Rate{{Zone: "far", Price: tariff.Price{Amount: 60_000, Per: 60}}}}
			for k := range tariff.MaxPrefixes {
				u.Destinations[0].Prefixes = append(u.Destinations[0].Prefixes, fmt.Sprintf("+%015d", 490_000_000_000_000+k))
			}
			o.Usage = append(o.Usage, u)
		}
		return o
	}
	now := time.Unix(1_800_000_000, 0)
	if _, _, err := number([]tariff.Offering{offering(8)}, map[string]tariff.Offering{}, nil, now); err != nil {
		t.Fatalf("8 components: %v", err)
	}
	_, _, err := number([]tariff.Offering{offering(9)}, map[string]tariff.Offering{}, nil, now)
	if list := fault.List(err); len(list) != 1 || list[0].Code != fault.TooLarge || list[0].Field != "offering" || list[0].Value != "voice@1" || list[0].Remedy == "" {
		t.Fatalf("9 components: %v", err)
	}
}
