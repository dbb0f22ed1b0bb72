package verify

import (
	"strings"
	"testing"

	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/tariff"
)

// A minimum of 2.00 after usage of 0.70 is 1.30, by whatever balances; every other sum, and
// what the catalog or the records do not say, is found.
func TestAMinimumIsWhatThePeriodLacked(t *testing.T) {
	entry := func(amount money.Amount, l journal.Least) journal.Entry {
		return journal.Entry{Kind: journal.KindRecurring, Subscription: "s/1", Ref: "s/1/data/1000", Amount: int64(amount), Detail: l.String()}
	}
	said := journal.Least{Offering: "o", Version: 2, Minimum: 2_000_000, Usage: 700_000}
	usage, least, other := said, said, said
	usage.Usage, least.Minimum, other.Offering = 600_000, 1_900_000, "not known"
	for _, c := range []struct {
		name string
		list []journal.Entry
		want string
	}{
		{"one balance", []journal.Entry{entry(1_300_000, said)}, ""},
		{"two balances", []journal.Entry{entry(1_000_000, said), entry(300_000, said)}, ""},
		{"too little", []journal.Entry{entry(1_299_999, said)}, "was 1300000 micro-units short of its minimum, but 1299999 are charged"},
		{"too much", []journal.Entry{entry(1_300_000, said), entry(1, said)}, "1300001 are charged"},
		{"other usage", []journal.Entry{entry(1_400_000, usage)}, "usage of data was charged 0.60, but its records sum to 0.70"},
		{"another minimum", []journal.Entry{entry(1_200_000, least)}, "o version 2 has no minimum of 1.90 for component \"data\""},
		{"a version that the catalog lacks", []journal.Entry{entry(1_300_000, other)}, ""},
	} {
		a := &audit{prices: map[offeringKey]*price{{"o", 2}: {components: []tariff.Usage{{Name: "data", MinPeriod: 2_000_000}}}}}
		w := &walk{a: a, region: &Region{Name: "north"}, counted: map[countedKey]countedState{{"s/1", "data", "o", 1000}: {State: rating.State{Charged: 700_000}}}}
		for i := range c.list {
			w.closeLeast(c.list[i].Ref)
			w.minimum(&c.list[i])
		}
		w.closeLeast("")
		if got := a.v2.first; (c.want == "") != (a.v2.faults == 0) || !strings.Contains(got, c.want) {
			t.Errorf("%s: %s", c.name, got)
		}
	}
}
