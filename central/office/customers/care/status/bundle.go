package status

import (
	"meridian/central/office/customers/timeline"
	"meridian/internal/pure/tariff"
)

// BundlePart is a part of a bundle, with what happens when it ends.
type BundlePart struct {
	Name        string `json:"name"`
	Title       string `doc:"The name in the reader's language." json:"title"`
	Service     string `json:"service"`
	Without     string `doc:"The plan on which the other parts go on when this one ends. Absent if the whole bundle ends." json:"without,omitempty"`
	WithoutName string `json:"without_name,omitempty"`
	Currency    string `json:"currency,omitempty"`
	Fees        []Fee  `doc:"The list prices of that plan." json:"fees,omitempty" needs:"money:read"`
}

// FeesOf sums an offering's list prices by period.
func FeesOf(o *tariff.Offering) (out []Fee) {
	periods, sums := timeline.ListPrices(o)
	for _, p := range periods {
		out = append(out, Fee{Amount: sums[p].String(), Unit: string(p.Unit), Count: p.Count, Daily: timeline.TakenDaily(o, p)})
	}
	return out
}
