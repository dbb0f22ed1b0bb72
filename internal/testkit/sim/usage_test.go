package sim

import (
	"fmt"
	"math"
	"testing"
	"time"

	"meridian/central/core/accounts"
	"meridian/central/core/ledger"
	"meridian/central/core/statements/usage"
	"meridian/edge/command"
	"meridian/internal/pure/tariff"
)

// The usage of a flat rate is exported to who asks for it, report by report, each once, in pages
// that are bounded by their events too.
func TestUsageOfAFlatRateIsExportedByReport(t *testing.T) {
	t.Parallel()
	const reports = 12_000
	w := newCalmWorld(t)
	sv, r, flat := w.office.services, w.regions[0], perDay(0)
	must := func(_ any, err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	flat.Usage, flat.Recurring = nil, tariff.EachDays(1, 30)
	must(sv.Catalog.Publish(t.Context(), []tariff.Offering{flat}))
	must(sv.Accounts.OpenAccount(t.Context(), accounts.NewAccount{ID: "u", Customer: "cust", Currency: "EUR"}))
	must(sv.Accounts.Subscribe(t.Context(), accounts.NewSubscription{ID: "u", Account: "u", Home: r.name, Login: "u", Password: "a long password", Offering: flat.ID}))
	w.runUntil(w.now + 5*time.Second)
	for n := int64(1); n <= reports; n++ {
		must(r.do(&command.Accounting{NAS: r.nas, Login: "u", SessionID: "s", Status: command.Interim, Event: w.unix() + n, Seconds: n, Out: uint64(n) * 1e6, Giga: true}))
	}
	must(r.do(&command.CutAll{Limit: 1}))
	w.runUntil(w.now + 30*time.Second)

	for unit, want := range map[tariff.Unit]string{"": "map[] in 1", tariff.Bytes: "map[1MB:12000] in 2", tariff.Seconds: "map[1s:12000] in 2"} {
		quantities, pages := map[string]int{}, 0
		for after := new(ledger.Place); after != nil; pages++ {
			page, err := sv.Usage.Read(t.Context(), usage.Query{Region: r.name, To: math.MaxInt64, ByReport: true, Unpriced: unit}, *after, usage.MaxPage)
			must(nil, err)
			for i := range page.Events {
				quantities[page.Events[i].Quantity]++
			}
			after = page.Next
		}
		if got := fmt.Sprint(quantities, " in ", pages); got != want {
			t.Errorf("unpriced %q: %s pages, want %s", unit, got, want)
		}
	}
}
