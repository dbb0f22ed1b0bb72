package imports_test

import (
	"context"
	"strings"
	"testing"
	"time"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/payments"
	"meridian/central/core/rerating"
	"meridian/central/database/storetest"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/tariff"
	"meridian/internal/pure/why"
)

func TestPaymentsClearAnOpeningDebtFirst(t *testing.T) {
	w := newWorld(t)
	w.expect("1 new, 0 unchanged, EUR +0.00 -8.00", row("ben", "-8"))
	granted := func(want money.Amount) {
		t.Helper()
		if got := money.Amount(w.Bucket("ben").Leases[0].Totals.G); got != want {
			t.Errorf("the region may spend %s, want %s", got, want)
		}
	}
	granted(0)
	w.books(map[string]string{journal.Receivable + "a-ben": "8.00", journal.OpeningBalances: "-8.00", journal.Cash: "0.00"})
	w.Deposit("ben", "first", 5*money.Micro)
	granted(0)
	w.Deposit("ben", "second", 5*money.Micro)
	granted(2 * money.Micro)
	w.statement("ben", "opening_debt -8.00, payment 5.00, payment 5.00, closing 2.00")
	w.expect("0 new, 1 unchanged", row("ben", "-8")) // a paid debt does not come back
	w.books(map[string]string{journal.Receivable + "a-ben": "0.00", journal.CustomerPrepaid + "a-ben": "-2.00", journal.Cash: "10.00"})
}

func TestOpeningBalanceIsNotAPayment(t *testing.T) {
	w := newWorld(t)
	o := storetest.Offering("prepaid")
	o.Promotions = []tariff.Promotion{{ID: "t", Name: "Top-up", Kind: tariff.TopUpBonus, Bonus: []tariff.BonusTier{{Percent: tariff.Hundred / 10}}}}
	w.publish(o)
	w.expect("2 new, 0 unchanged, EUR +20.00 -1.00", row("ann", "20"), row("ben", "-1"))
	w.statement("ann", "opening_balance 20.00, closing 20.00")
	w.books(map[string]string{journal.OpeningBalances: "19.00", journal.CustomerPrepaid + "a-ann": "-20.00", journal.Cash: "0.00"})

	bonusOrders := func() (n int) {
		w.Drain()
		rows, err := w.Sequencer.Rows(w.Ctx, "north", 0, 100)
		must(t, err)
		for _, r := range rows {
			if r.Kind == feed.KindOrder {
				n++
			}
		}
		return n
	}
	if n := bonusOrders(); n != 0 {
		t.Errorf("the import ordered %d bonuses", n)
	}
	w.Deposit("ann", "k", money.Micro)
	if n := bonusOrders(); n != 1 {
		t.Errorf("a real payment ordered %d bonuses", n)
	}
	if _, err := w.Payments.Chargeback(w.Ctx, payments.Taken{Payment: "opening-a-ann", Reason: "bank"}); !fault.Is(err, fault.Conflict) {
		t.Errorf("chargeback of an opening balance: %v", err)
	}
	for source, want := range map[string]string{"payment/opening-a-ann": "An opening balance of 20.00 EUR", "claim/opening-a-ben/0": "A debt of 1.00 EUR"} {
		answer, err := w.Explain.Of(w.Ctx, source, why.English)
		if err != nil || !strings.HasPrefix(answer.Sentence, want) {
			t.Errorf("why %s: %q, %v", source, answer.Sentence, err)
		}
	}
}

// Each subscriber uses 2 GB at 1.00 a GB, and the price is then corrected to 0.25.
func TestReratingImportedAccounts(t *testing.T) {
	w := newWorld(t)
	w.expect("2 new, 0 unchanged, EUR +5.00 -1.00", row("ann", "5"), row("ben", "-1"))
	w.Deposit("ben", "k", 4*money.Micro)
	wrong, err := store.Read(w.Ctx, w.db, "test", func(ctx context.Context, tx store.Tx) (tariff.Offering, error) {
		return w.Catalog.Latest(ctx, tx, "offering", "prepaid")
	})
	must(t, err)
	right := storetest.Offering("prepaid")
	right.Usage = tariff.PerUnit(tariff.Bytes, money.Micro/4, 1e9)
	w.publish(right)

	edge := storetest.NewEdge("north")
	edge.Add(storetest.Epoch())
	for _, login := range []string{"ann", "ben"} {
		usage := storetest.Usage(login, 2e9)
		u := usage.Usage
		u.Offering, u.OfferingVersion, u.TariffHash, u.CumulativeIn = wrong.ID, wrong.Version, wrong.Hash(), 2e9
		u.Slices = []rating.Slice{{Rule: "prepaid@1/usage", Quantity: 2e9, Amount: 2 * money.Micro}}
		edge.Add(usage, storetest.Charge(login, 2*money.Micro))
	}
	w.Ingest(edge, edge.All())

	request := rerating.Request{Offering: "prepaid", Version: 1, Corrected: 2, Undercharge: rerating.Owe,
		To: w.Accounts.Now().Add(time.Hour).UnixMicro()}
	report, err := store.Run(w.Ctx, w.db, "rerate", func(ctx context.Context, tx store.Tx) (rerating.Report, error) {
		return w.Rerating.PageTx(ctx, tx, request, "run-1", "", false)
	})
	must(t, err)
	if report.Refunded != 3*money.Micro {
		t.Errorf("refunded %s, want 3.00: %+v", report.Refunded, report)
	}
	w.books(map[string]string{journal.CustomerPrepaid + "a-ann": "-4.50", journal.CustomerPrepaid + "a-ben": "-2.50",
		journal.Receivable + "a-ben": "0.00", journal.OpeningBalances: "4.00", journal.RevenueUsage: "-1.00"})
}
