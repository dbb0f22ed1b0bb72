package suite_test

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"meridian/central/base/store"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/payments/intake"
	"meridian/central/office/testkit"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/tariff"
)

func (w *billingWorld) documentChecks() invoicesWorld {
	return invoicesWorld{w.World, w.Server.Office().Invoices}
}

// invoiced returns a postpaid subscriber with an unpaid invoice of 12.00 for March.
func (w *billingWorld) invoiced(login string) (testkit.Subscriber, *invoices.Invoice) {
	s := w.Subscriber(login, login, "north", "")
	w.Post("/v1/accounts/"+s.Account+"/credit-limit", `{"amount":"100"}`, nil)
	w.settle(fee(s, "03-01", "12.00"))
	w.Post("/v1/accounts/"+s.Account+"/invoices", `{}`, nil)
	return s, w.documents(s.Account)[0]
}

// refund ingests a refund of unused days, and waits for its credit note.
func (w *billingWorld) refund(s testkit.Subscriber, from, sum string) {
	w.T.Helper()
	w.settle(fee(s, from, sum, kind(journal.KindCredit)))
	w.awaitCredits()
}

func (w *billingWorld) awaitCredits() {
	w.T.Helper()
	w.Await("the refund has its note", func() bool {
		return w.Number(`SELECT count(*) FROM jobs WHERE kind = 'billing.credits' AND state <> 'done'`) == 0
	})
}

func (w *billingWorld) wantPayable(account, want string) {
	w.T.Helper()
	var got intake.Payable
	if w.Get("/v1/accounts/"+account+"/payable", &got); got.Amount != want {
		w.T.Errorf("%s can be paid out, want %s", got.Amount, want)
	}
}

//meridian:deep
func TestAChargeIsGivenBackOnce(t *testing.T) {
	t.Parallel()
	w := startBilling(t)
	w.setClock("03-01 12:00")
	o := w.documentChecks()
	for name, run := range map[string]func(testkit.Subscriber, *invoices.Invoice){
		"credited": func(s testkit.Subscriber, v *invoices.Invoice) {
			o.pay(s.Account, "12.00", "")
			o.note(v, "credit-notes", `{"reason":"outage","amount":"5.00"}`)
			o.Tx(func(ctx context.Context, tx store.Tx) error {
				effect, err := o.s.RefundEffect(ctx, tx, s.Account, s.Subscription, []tariff.Portion{{Name: "line", Amount: amount("9.00")}}, false)
				if effect != amount("7.00") {
					t.Errorf("a preview would show %s", effect)
				}
				return err
			})
			w.refund(s, "03-07", "9.00")
			if note := w.wantLast(s.Account, "\nRefund for unused days: line 03-07..03-31 0 20% -7.00\ncredit_note -7.00, tax -1.17"); note.Corrects != v.ID {
				t.Errorf("the note corrects %q", note.Corrects)
			}
			o.expectBalance(s.Account, "12.00")
			w.wantPayable(s.Account, "12.00")
		},
		"refunded": func(s testkit.Subscriber, v *invoices.Invoice) {
			w.refund(s, "03-07", "9.00")
			o.expect("issued 3.00", v)
			w.Refused(http.StatusBadRequest, http.MethodPost, "/v1/invoices/"+v.ID+"/credit-notes", `{"reason":"outage","amount":"3.01"}`)
		},
		"written-off": func(s testkit.Subscriber, v *invoices.Invoice) {
			o.note(v, "write-off", `{"reason":"insolvent"}`)
			w.refund(s, "03-07", "9.00")
			o.expectBalance(s.Account, "0")
			o.pay(s.Account, "5.00", v.Number)
			o.expect("paid 0.00", v)
			w.wantPayable(s.Account, "2.00")
		},
		"unbilled": func(s testkit.Subscriber, _ *invoices.Invoice) {
			o.pay(s.Account, "12.00", "")
			w.settle(fee(s, "04-01", "12.00"))
			w.Post("/v1/accounts/"+s.Account+"/adjustments", `{"kind":"write_off","amount":"12","reason":"insolvent"}`, nil)
			w.refund(s, "04-07", "9.00")
			o.expectBalance(s.Account, "0")
		},
		"cents": func(s testkit.Subscriber, v *invoices.Invoice) { // each note alone would round its tax of 0.505 up
			for _, sum := range []string{"3.03", "3.03", "3.03", "2.91"} {
				o.note(v, "credit-notes", `{"reason":"outage","amount":"`+sum+`"}`)
			}
			if tax := w.Number(`SELECT sum(tax)::INT8 FROM invoices WHERE account = $1`, s.Account); tax != 0 {
				t.Errorf("%d of tax is left", tax)
			}
		},
		"goodwill": func(s testkit.Subscriber, _ *invoices.Invoice) {
			o.pay(s.Account, "20.00", "")
			w.Post("/v1/accounts/"+s.Account+"/adjustments", `{"kind":"manual_credit","amount":"15","reason":"loyalty"}`, nil)
			w.Exec(`UPDATE centre_movements SET at_us = $2 WHERE account = $1`, s.Account, w.Now().UnixMicro()) // the core has real time
			w.wantPayable(s.Account, "8.00")
			w.settle(fee(s, "04-01", "12.00")) // goodwill pays it first
			w.wantPayable(s.Account, "8.00")
		},
	} {
		run(w.invoiced(name))
	}
	o.verify()
}

func TestReRatingReducesTheInvoicedUsage(t *testing.T) {
	t.Parallel()
	w := startBilling(t)
	o, s := w.documentChecks(), w.subscriber("rerated")
	w.settle(usage(s, "03-02 10:00", "6.00"))
	w.setClock("03-03")
	w.run("")
	v := w.documents(s.Account)[0]
	o.note(v, "credit-notes", `{"reason":"dispute","amount":"4.00"}`)
	w.Exec(`INSERT INTO corrections (account, region, epoch, seq, version, offering, subscription, nas, session_id, session_start, run, at_us, unit, price,
			refunds, refunded, owed, absorbed, waived, up_to)
		SELECT account, region, epoch, seq, 1, 'fibre', subscription, '', '', 0, 'run', $2, 'EUR', 3000000, '[]', 3000000, 0, 0, 0, 0
		FROM ledger_entries WHERE account = $1 AND kind = $3`, s.Account, w.Now().UnixMicro(), int64(journal.KindUsage))
	w.Await("the correction has its note", func() bool { return len(w.documents(s.Account)) == 3 })
	if got := w.Texts(`SELECT kind || ' ' || (total / 10000)::TEXT FROM invoices WHERE corrects = $1 AND booked
		UNION ALL SELECT kind || ' ' || (amount / 10000)::TEXT FROM centre_movements WHERE kind = 'refund_reduced'
		ORDER BY 1`, v.ID); fmt.Sprint(got) != "[credit_note -200 refund_reduced -100]" {
		t.Errorf("got %v", got)
	}
}

func TestRefundsOfAnEarlierReleaseAreLeftToAPerson(t *testing.T) {
	t.Parallel()
	w := startBilling(t)
	w.setClock("03-01 12:00")
	o := w.documentChecks()
	s, v := w.invoiced("earlier")
	o.note(v, "credit-notes", `{"reason":"outage"}`)
	w.Exec(`INSERT INTO money_rules (id, since_us) VALUES (1, $1)`, at("03-08").UnixMicro())
	w.refund(s, "03-07", "9.00")
	o.expectBalance(s.Account, "9.00")
	w.wantPayable(s.Account, "0.00")
	findings, err := invoices.Verify(t.Context(), w.Env.DB)
	if i6 := findings[5]; err != nil || !i6.OK || !strings.HasSuffix(i6.Detail, "revenue assurance: 1") {
		t.Errorf("%+v: %v", i6, err)
	}

	// Below level 8, a period that had run on under another plan was refunded in that plan's name.
	moved, v := w.invoiced("moved")
	o.note(v, "credit-notes", `{"reason":"outage","amount":"7.00"}`)
	w.settle(fee(moved, "03-09", "9.00", kind(journal.KindCredit), func(e *journal.Entry) { e.Offering = "business" }))
	findings, err = invoices.Verify(t.Context(), w.Env.DB)
	if i6 := findings[5]; err != nil || !i6.OK || !strings.HasSuffix(i6.Detail, "revenue assurance: 2") {
		t.Errorf("a note of 7.00 and a refund of 9.00 on an invoice of 12.00 give %+v: %v", i6, err)
	}
}

func TestVerifyFindsEachBrokenMoneyRule(t *testing.T) {
	t.Parallel()
	w := startBilling(t)
	w.setClock("03-01 12:00")
	w.Await("the daily allocation, which would repair a fault, is over", func() bool {
		return w.Number(`SELECT count(*) FROM jobs WHERE kind = 'invoices.allocate' AND state <> 'done'`) == 0
	})
	o := w.documentChecks()
	paid, v := w.invoiced("paid")
	o.pay(paid.Account, "12.00", "")
	o.note(v, "credit-notes", `{"reason":"outage"}`)
	w.Post("/v1/payouts", body{"account": paid.Account, "amount": "12.00", "reason": "asked for"}, nil)
	owing, open := w.invoiced("owing")
	o.pay(owing.Account, "5.00", "")
	for _, c := range []struct{ check, change, where, account, names string }{
		{"I1", "daily_charges SET line_rate = line_rate", "invoice = '" + open.ID + "'", owing.Account, open.ID},
		{"I6", "invoice_lines SET net = net", "corrects > 0", paid.Account, v.Number},
		{"I6", "invoice_lines SET tax = tax", "corrects > 0", paid.Account, v.Number},
		{"I7", "invoice_allocations SET amount = amount", "invoice = '" + open.ID + "'", owing.Account, open.Number},
		{"I8", "centre_movements SET amount = amount", "kind = 'payout'", paid.Account, "payout"},
		{"I9", "invoice_lines SET tax_rate = tax_rate", "corrects > 0", paid.Account, v.Number},
	} {
		w.Exec("UPDATE " + c.change + " - 10000 WHERE " + c.where)
		findings, err := invoices.Verify(t.Context(), w.Env.DB)
		if f := findings[c.check[1]-'1']; err != nil || f.OK || !strings.Contains(f.Detail, c.account) || !strings.Contains(f.Detail, c.names) {
			t.Errorf("a wrong %s gives %+v: %v", c.change, f, err)
		}
		w.Exec("UPDATE " + c.change + " + 10000 WHERE " + c.where)
	}
	o.verify()
}

func TestASuspensionOutlastsItsOwnRefund(t *testing.T) {
	t.Parallel()
	w := startBilling(t)
	w.setClock("03-01 12:00")
	f := &collectionsWorld{w.World}
	f.policy(`{"days":1,"action":"suspend"}`)
	s, v := w.invoiced("suspended")
	f.pay(s.Account, "10.00")
	for day := 16; len(f.account(s.Account).Services) == 0 && day < 20; day++ { // on the next working day
		f.run(fmt.Sprintf("%d-03-%d", year, day))
	}
	f.wantOrders(s.Subscription, "pause")
	w.refund(s, "03-20", "4.00")
	w.documentChecks().expect("paid 0.00", v)
	f.run(fmt.Sprintf("%d-03-25", year))
	f.wantOrders(s.Subscription, "pause")
	f.pay(s.Account, "2.00")
	f.wantOrders(s.Subscription, "pause resume")
}
