package suite_test

import (
	"context"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"meridian/central"
	"meridian/central/base/store"
	"meridian/central/database/cockroach"
	"meridian/central/database/testdb"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/testkit"
	"meridian/internal/pure/journal"
)

// Two accounts have the same year, but only Ann keeps her checkpoints.
//
//meridian:deep
func TestCheckpointsChangeNoInvoice(t *testing.T) {
	t.Parallel()
	var world atomic.Pointer[billingWorld]
	w := startBilling(t, func(c *central.Config) {
		c.CoreClock = func() time.Time {
			if w := world.Load(); w != nil {
				return w.Now()
			}
			return time.Now()
		}
	})
	world.Store(w)
	ann, bob := w.Subscriber("Ann", "ann", "north", "30.00"), w.Subscriber("Bob", "bob", "north", "30.00")
	for month := 3; month < 12; month++ {
		w.setClock(fmt.Sprintf("%02d-20", month))
		w.RunJob("invoices.checkpoint")
		w.Exec(`WITH funds AS (DELETE FROM invoice_checkpoint_funds WHERE account = $1 RETURNING 1)
				DELETE FROM invoice_checkpoints WHERE account = $1`, bob.Account)
		for _, s := range []testkit.Subscriber{ann, bob} {
			w.Post("/v1/deposits", testkit.Body{"account": s.Account, "amount": "11.00", "method": "bank"}, nil)
			w.settle(fee(s, fmt.Sprintf("%02d-10", month), "12.00"), usage(s, fmt.Sprintf("%02d-11", month), "0.333333"))
			if month == 10 { // the first payment is long spent, and before the checkpoint
				w.Post("/v1/chargebacks", testkit.Body{"payment": s.Payment, "reason": "returned"}, nil)
			}
		}
		w.run(fmt.Sprintf("%02d-19", month))
	}
	summary := func(s testkit.Subscriber) (lines []string) {
		for _, v := range w.documents(s.Account) {
			lines = append(lines, fmt.Sprintln(v.Total, v.PreviousBalance, v.Payments, v.Adjustments, v.Prepaid, v.Open))
		}
		return lines
	}
	w.Equal("Ann's invoices", summary(ann), summary(bob))
	// 9 × 12.333333 = 110.99, of which 9 × 11.00 are paid.
	w.Equal("her debt", w.Number(`SELECT sum(open)::INT8 FROM invoices WHERE account = $1`, ann.Account),
		testkit.Micro("11.99"))
	w.consistent()

	if testdb.Cockroach(t) {
		t.Log("the rows read are not compared, because only PostgreSQL counts them")
		return
	}
	rowsRead := func(s testkit.Subscriber) int64 {
		var m cockroach.Meter
		testkit.Must(t, w.Env.DB.View(cockroach.WithMeter(t.Context(), &m), "test", func(ctx context.Context, tx store.Tx) error {
			_, err := invoices.Carries(ctx, tx, []string{s.Account})
			return err
		}))
		return m.Rows.Load()
	}
	// PostgreSQL also counts the index entries of the nine drafts, until a read finds that no snapshot needs them. Both
	// accounts have those. Bob is read first, so he has never lost more of them than Ann.
	without := rowsRead(bob)
	rowsRead(ann)
	if with := rowsRead(ann); with+5 > without {
		t.Errorf("an account with nine invoices has %d rows read with a checkpoint, and %d without", with, without)
	}
}

// While the first batch commits, the other workers have their plans. The charges that arrive then must not be closed unbilled.
//
//meridian:deep
func TestDeepChargesArriveAfterPlanning(t *testing.T) {
	var arrive atomic.Pointer[func()]
	w := startBilling(t, func(c *central.Config) {
		c.Database.BeforeCommit = func(name string, _ int) error {
			if name == "jobs.step" && testkit.CalledFrom("billPart") {
				if do := arrive.Swap(nil); do != nil {
					(*do)()
				}
			}
			return nil
		}
	})
	w.populate()
	w.setClock("05-02")
	arrive.Store(new(func() {
		var fees [][]journal.Entry
		for _, pair := range w.Texts(`SELECT account || ' ' || id FROM subscriptions`) {
			account, subscription, _ := strings.Cut(pair, " ")
			fees = append(fees, fee(testkit.Subscriber{Account: account, Subscription: subscription}, "03-10", "5.00"))
		}
		w.settle(fees...)
	}))
	w.run("05-01")
	w.run("05-01")
	w.Equal("invoiced", w.Number(`SELECT sum(total)::INT8 FROM invoices`), crowd*testkit.Micro("17.00"))
	w.consistent()
}
