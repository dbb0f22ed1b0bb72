package catalog

import (
	"testing"

	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

func TestWhichDraftsChangeSubscribersPrices(t *testing.T) {
	const now = 100
	fee := func(price money.Amount, from, until int64) tariff.Offering {
		return tariff.Offering{ID: "home", ValidFrom: from, ValidUntil: until, Recurring: []tariff.Recurring{{Name: "fee", Price: price}}}
	}
	kept := func(o tariff.Offering) tariff.Offering {
		o.Grandfathered = true
		return o
	}
	table := func(hash string) tariff.Offering {
		return tariff.Offering{ID: "home", Usage: []tariff.Usage{{Table: "world", TableHash: hash}}}
	}
	type versions = []tariff.Offering
	for name, c := range map[string]struct {
		published versions
		draft     tariff.Offering
		want      bool
	}{
		"a new offering":                   {nil, fee(20, now, 0), false},
		"the same price":                   {versions{fee(10, 1, 0), fee(20, 2, 0)}, fee(20, now, 0), false},
		"a lower price":                    {versions{fee(20, 1, 0)}, fee(10, now, 0), true},
		"a later price brought forward":    {versions{fee(20, 1, 0), fee(200, 500, 0)}, fee(200, now, 0), true},
		"a later price cancelled":          {versions{fee(20, 1, 0), fee(10, 500, 0)}, fee(20, now, 0), true},
		"the same until a later price":     {versions{fee(20, 1, 0), fee(10, 500, 0)}, fee(20, now, 500), false},
		"a temporary price made permanent": {versions{fee(20, 1, 0), fee(200, 2, 500)}, fee(200, now, 0), true},
		"subscribers keep their version":   {versions{kept(fee(20, 1, 0))}, fee(200, now, 0), false},
		"only some keep theirs":            {versions{fee(20, 1, 0), kept(fee(20, 500, 0))}, fee(200, now, 0), true},
		"another table of destinations":    {versions{table("a")}, table("b"), true},
	} {
		if got := reprices(&c.draft, c.published, now); got != c.want {
			t.Errorf("%s: %t, want %t", name, got, c.want)
		}
	}
}
