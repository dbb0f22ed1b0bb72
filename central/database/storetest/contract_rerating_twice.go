package storetest

import (
	"context"
	"fmt"
	"sync"
	"testing"

	"meridian/central/base/store"
	"meridian/central/core/rerating"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// Two persons run the same correction at once: 3 GB at 1.00 cost 0.75 by version 2, and
// 2.25 come back once, whichever of them was first. What the other one did says so, or it
// failed and changed nothing.
func testReratingAtOnce(t *testing.T, open Opener) {
	w := NewWorld(t, open)
	w.Subscriber("u1", "north")
	w.Deposit("u1", "k", 5*money.Micro)
	v1, err := w.Catalog.List(w.Ctx, "", 0, 1)
	w.must(err)
	o := Offering("prepaid")
	o.Usage = tariff.PerUnit(tariff.Bytes, money.Micro/4, 1e9)
	_, err = w.Catalog.Publish(w.Ctx, []tariff.Offering{o})
	w.must(err)
	e := NewEdge("north")
	e.Add(Epoch())
	e.Add(cut(1, 0, 3000, &v1[0].Offering, 3*money.Micro, 0, "")...)
	w.Ingest(e, e.All())
	w.clock.Store(start + 3600e6)
	request := rerating.Request{Offering: "prepaid", Version: 1, Corrected: 2, To: start + 3600e6, Undercharge: rerating.Owe}
	const runs = 4
	var reports [runs]rerating.Report
	var failed [runs]error
	var wg sync.WaitGroup
	wg.Add(runs)
	for i := range runs {
		go func() {
			defer wg.Done()
			failed[i] = w.Backend.Do(w.Ctx, "rerate", func(ctx context.Context, tx store.Tx) (err error) {
				reports[i], err = w.Rerating.PageTx(ctx, tx, request, fmt.Sprint("run-", i), "", false)
				return err
			})
		}()
	}
	wg.Wait()
	did := 0
	for i := range runs {
		if failed[i] == nil && reports[i].Refunded == 2_250_000 {
			did++
		} else if failed[i] == nil && (reports[i].Refunded != 0 || reports[i].Before != 1) {
			t.Errorf("run %d: %+v", i, reports[i])
		}
	}
	s, err := w.Statement.Of(w.Ctx, "a-u1", 0, 0)
	w.must(err)
	if did > 1 || s.Closing != 4_250_000 {
		t.Errorf("%d runs say that they gave back 2.25, the statement closes at %s; %v", did, s.Closing, failed)
	}
}
