package verify_test

import (
	"slices"

	"meridian/internal/pure/journal"
	"meridian/internal/pure/verify"
)

func claimMutations() []mutation {
	const ann = "ann/cash"
	return []mutation{
		{"claim served and not said", func(w *world) { w.buckets[0].Claims[0].Served = 90 },
			map[string]string{"V1": "receivable c1 on bucket " + ann + " shows 100 owed and 90 paid, but its journals show 100 and 100"}},
		{"claim larger than was booked", func(w *world) { w.buckets[0].Claims[0] = verify.ClaimTotals{ID: "c1", Amount: 110, Served: 110} },
			map[string]string{"V1": "shows 110 owed and 110 paid, but its journals show 100 and 100"}},
		{"claim served beyond what is owed", func(w *world) { w.buckets[0].Claims[0].Served = 101 },
			map[string]string{"V1": "receivable c1 on bucket " + ann + ": 101 of 100 are paid"}},
		{"claim's row lost", func(w *world) { w.buckets[0].Claims = nil },
			map[string]string{"V1": "receivable c1: journals show 100 owed and 100 paid, but the centre has no row for it"}},
		{"claim passed over while money is unleased", func(w *world) {
			w.buckets[0].Claims[0].Amount = 110
			i := slices.IndexFunc(w.journals, func(j journal.Journal) bool { return j.Source == "claim/c1/0" })
			w.journals[i] = journal.Transfer("claim/c1/0", now, "test", journal.Receivable+"ann", journal.Cash, "EUR", 110)
			w.rebalance()
		}, map[string]string{"V1": "bucket " + ann + ": receivables of 10 are unpaid while 60 is unleased"}},
		{"released of a lease that lives", func(w *world) { w.buckets[2].Leases[0].Released = 5 },
			map[string]string{"V1": "lease carl/cash of region north, epoch 1: 5 was released, but the epoch has not ended and the"}},
		{"less than nothing released", func(w *world) { w.regions[0].Closed, w.buckets[0].Leases[0].Released = true, -5 },
			map[string]string{"V1": "lease ann/cash of region north, epoch 1: -5 were released"}},
		{"claim served twice", func(w *world) {
			w.journals = append(w.journals, journal.Transfer("claim/c1/200", now, "test", journal.CustomerPrepaid+"ann", journal.Receivable+"ann", "EUR", 100))
			w.rebalance()
		}, map[string]string{"V1": " shows 100 owed and 100 paid, but its journals show 100 and 200"}},
	}
}
