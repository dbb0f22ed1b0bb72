package suite_test

import (
	"context"
	"slices"
	"sync"
	"testing"

	"meridian/central/base/store"
	"meridian/central/core/payments"
	"meridian/central/office/billing/invoices"
)

//meridian:deep
func TestAllocation(t *testing.T) {
	t.Parallel()
	o := startInvoices(t)
	for name, run := range map[string]func(invoicesWorld){
		"oldest first, and the summary": oldestFirst, "named": namedPayments, "prepaid": prepaid, "bonuses": bonuses,
		"company": company, "a branch in credit": branchInCredit, "at once": atOnce,
		"a branch's credit pays its reopened share": reopenedShare,
	} {
		step(t, o.World, name, func(*testing.T) {
			run(o)
			o.verify()
		})
	}
}

func oldestFirst(o invoicesWorld) {
	a := o.account("oldest")
	first, second := o.bill(a, line(a, "100.00", 0)), o.bill(a, line(a, "50.00", 0))
	early := o.pay(a, "100.00", "")
	o.pay(a, "20.00", "")
	o.expect("paid 0.00, partly_paid 30.00", first, second)
	third := o.bill(a, line(a, "10.00", 0))
	if d := o.get(third.ID); d.PreviousBalance != "150.00" || d.Payments != "120.00" || d.Adjustments != "0.00" || d.AmountDue != "40.00" {
		o.T.Errorf("summary: %+v", d)
	}
	o.chargeBack(early)
	o.expect("issued 100.00, partly_paid 30.00, issued 10.00", first, second, third)
	o.pay(a, "145.00", "")
	o.expect("paid 0.00, paid 0.00, paid 0.00", first, second, third)
	if last := o.bill(a, line(a, "8.00", 0)); last.Prepaid != amount("5.00") || last.AmountDue() != amount("3.00") || last.Payments != amount("45.00") {
		o.T.Errorf("the credit does not settle the next invoice: %+v", last)
	}
}

func namedPayments(o invoicesWorld) {
	a := o.account("named")
	first, second, third := o.bill(a, line(a, "10.00", 0)), o.bill(a, line(a, "20.00", 0)), o.bill(a, line(a, "30.00", 0))
	byReference := o.pay(a, "20.00", "invoice "+second.Number)
	o.Tx(func(ctx context.Context, tx store.Tx) error {
		if err := invoices.NameInvoices(ctx, tx, invoices.Target{Key: "named", Invoice: third.ID}); err != nil {
			return err
		}
		_, err := o.Env.Core.Payments.DepositsTx(ctx, tx,
			[]payments.Deposit{{Key: "named", Account: a, Amount: amount("34.00"), Currency: "EUR", Method: "bank"}})
		return err
	})
	o.expect("partly_paid 6.00, paid 0.00, paid 0.00", first, second, third)
	o.chargeBack(byReference)
	o.expect("partly_paid 6.00, issued 20.00, paid 0.00", first, second, third)
	misplaced := o.pay(a, "6.00", "")
	o.Post("/v1/invoices/"+second.ID+"/payments", map[string]string{"payment": misplaced}, nil)
	o.expect("partly_paid 6.00, partly_paid 14.00, paid 0.00", first, second, third)
}

func prepaid(o invoicesWorld) {
	a := o.account("prepaid")
	o.pay(a, "20.00", "")
	first, second := o.bill(a, line(a, "4.995", 0), line(a, "5.009", 0)), o.bill(a, line(a, "9.996", 0))
	if first.Total != amount("10.00") || second.Total != amount("10.00") || second.State != invoices.Paid || second.AmountDue() != 0 {
		o.T.Errorf("%+v\n%+v", first, second)
	}
	o.pay(a, "0.995", "")
	o.expect("paid 0.00", o.bill(a, line(a, "1.00", 0))) // half a cent is no debt
}

// bonuses adds rows as the projection does. They cancel out, because no ledger has their entries.
func bonuses(o invoicesWorld) {
	a := o.account("bonus")
	v := o.bill(a, line(a, "10.00", 0))
	move := func(kind, sum string) {
		o.Exec(`INSERT INTO daily_movements (account, day, kind, currency, amount) VALUES ($1, '2027-03-01', $2, 'EUR', $3)`, a, kind, int64(amount(sum)))
		o.Tx(func(ctx context.Context, tx store.Tx) error { return o.s.ObserveMovements(ctx, tx, []string{a}) })
	}
	move("bonus", "10.00")
	o.expect("paid 0.00", v)
	move("expiry", "-10.00")
	o.expect("issued 10.00", v)
}

func company(o invoicesWorld) {
	head, east, west := o.account("head"), o.account("east"), o.account("west")
	o.pay(east, "5.00", "")
	v := o.bill(head, line(east, "40.00", 200_000), line(west, "60.00", 200_000))
	o.expect("partly_paid 95.00", v)
	payment := o.pay(head, "95.00", "")
	o.expect("paid 0.00", v)
	for _, account := range []string{head, east, west} {
		o.expectBalance(account, "0")
	}
	o.chargeBack(payment)
	o.expect("partly_paid 95.00", v)
	o.expectBalance(head, "0")
	o.expectBalance(west, "-60.00")
	o.Tx(func(ctx context.Context, tx store.Tx) error {
		debts, err := invoices.Debts(ctx, tx, []string{head})
		if len(debts) != 2 || debts[0].Open != amount("35.00") || debts[1].Account != west {
			o.T.Errorf("debts: %+v", debts)
		}
		return err
	})
	o.pay(head, "95.00", "")
	o.Post("/v1/invoices/"+v.ID+"/credit-notes", `{"reason":"wrong company"}`, nil)
	o.expect("credited 0.00", v)
	o.expectBalance(head, "95.00")
	o.expectBalance(east, "5.00")
}

func branchInCredit(o invoicesWorld) {
	head, branch := o.account("main"), o.account("refunded")
	v := o.bill(head, line(head, "100.00", 0), line(branch, "-30.00", 0))
	o.expect("issued 70.00", v)
	o.verify()
	var receivables struct {
		Items []struct{ Account, Total string }
	}
	if o.Get("/v1/books/receivables", &receivables); !slices.Contains(receivables.Items, struct{ Account, Total string }{head, "70.00"}) {
		o.T.Errorf("the receivables are %v, want 70.00 of %s", receivables.Items, head)
	}
	o.Post("/v1/invoices/"+v.ID+"/credit-notes", `{"reason":"void"}`, nil)
	o.expect("credited 0.00", v)
	o.expectBalance(head, "0")
	o.expectBalance(branch, "0")
}

func reopenedShare(o invoicesWorld) {
	head, branch := o.account("bounced"), o.account("saver")
	v := o.bill(head, line(head, "50.00", 0), line(branch, "30.00", 0))
	payment := o.pay(head, "80.00", "")
	o.pay(branch, "12.00", "")
	o.chargeBack(payment)
	o.expect("partly_paid 68.00", v)
	o.expectBalance(head, "-50.00")
	o.expectBalance(branch, "-18.00")
}

func atOnce(o invoicesWorld) {
	a := o.account("busy")
	var wg sync.WaitGroup
	docs := make([]*invoices.Invoice, 3)
	for i := range docs {
		wg.Go(func() { docs[i] = o.bill(a, line(a, "10.00", 0)) })
		wg.Go(func() { o.pay(a, "10.00", "") })
	}
	o.verify()
	wg.Wait()
	o.expect("paid 0.00, paid 0.00, paid 0.00", docs...)
}
