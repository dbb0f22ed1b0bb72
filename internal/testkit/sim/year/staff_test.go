package year

import (
	"context"
	"fmt"
	"slices"
	"time"

	"meridian/central/base/store"
	"meridian/central/core/payments"
	"meridian/central/core/rerating"
	"meridian/central/office/billing/invoices"
	"meridian/internal/pure/money"
)

// payment is what is left of one after its chargebacks.
type payment struct {
	id      string
	account *account
	left    money.Amount
}

func (w *world) deposit(list []payments.Deposit) {
	if len(list) == 0 {
		return
	}
	for i := range list {
		list[i].Key, list[i].Currency, list[i].Method = fmt.Sprint("pay-", len(w.payments)+i), "EUR", "bank"
	}
	made, err := store.Run(w.t.Context(), w.Env.DB, "test", func(ctx context.Context, tx store.Tx) ([]payments.Payment, error) {
		return w.Env.Core.Payments.DepositsTx(ctx, tx, list)
	})
	w.must(err)
	for i := range made {
		a, amount := w.byID[made[i].Account], made[i].Amount
		w.payments, a.funds, w.cash = append(w.payments, &payment{made[i].ID, a, amount}), a.funds+amount, w.cash+amount
	}
}

// topUp lets one in every few prepaid customers pay in.
func (w *world) topUp(few int) {
	var list []payments.Deposit
	for _, a := range w.accounts {
		if w.rng.IntN(few) == 0 && !a.postpaid && !a.ended {
			list = append(list, payments.Deposit{Account: a.id, Amount: w.upTo(6000 * cent)})
		}
	}
	w.deposit(list)
}

// document is an issued invoice or debit note.
type document struct {
	ID, Number, Account string
	Open, Creditable    money.Amount
}

func (w *world) documents(condition string) []document {
	return rows[document](w, `SELECT id, number, account, open, total - credited - written_off AS creditable FROM invoices
		WHERE state <> 'draft' AND kind IN ('invoice', 'debit_note') AND `+condition+` ORDER BY account, created_at`)
}

// payInvoices lets customers pay in full, in part, too much or not at all, with or without the invoice's number.
func (w *world) payInvoices() {
	var list []payments.Deposit
	for _, d := range w.documents("open > 0") {
		p := payments.Deposit{Account: d.Account, Amount: d.Open, Reference: pick(w, []string{"", "Invoice " + d.Number})}
		switch w.rng.IntN(10) {
		case 0, 1, 2, 3:
			continue
		case 4:
			p.Amount = w.upTo(d.Open)
		case 5:
			p.Amount += w.upTo(2000 * cent)
		}
		list = append(list, p)
	}
	w.deposit(list)
}

// correct issues notes and writes off debts.
func (w *world) correct() {
	for range len(w.accounts)/100 + 1 {
		all, open := w.documents("total > credited + written_off"), w.documents("open > 0")
		if len(open) == 0 {
			return
		}
		d, action := pick(w, all), w.rng.IntN(4)
		if action == 0 || w.rng.IntN(2) == 0 {
			d = pick(w, open)
		}
		a, path, body := w.byID[d.Account], "/v1/invoices/"+d.ID, fields{"reason": "agreed"}
		var note invoices.InvoiceSummary
		switch {
		case action == 0:
			amount := pick(w, []money.Amount{d.Open, w.upTo(d.Open)})
			if body["amount"] = amount.String(); w.try("write-off", path+"/write-off", body, nil) {
				a.relief, w.badDebt = a.relief+amount, w.badDebt+amount
			}
		case action == 1 && !a.careful:
			body["amount"] = w.upTo(900 * cent).String()
			w.try("debit note", path+"/debit-notes", body, &note)
		case action == 2:
			body["amount"] = w.upTo(d.Creditable).String()
			w.try("partial credit note", path+"/credit-notes", body, &note)
		default:
			w.try("full credit note", path+"/credit-notes", body, &note)
		}
		if note.ID != "" {
			a.relief -= w.amount(note.Total)
		}
	}
}

// serve does one thing that a customer asks for, or that staff decide.
func (w *world) serve(a *account) {
	switch n := w.rng.IntN(16); {
	case n < 5 && !a.steady && !a.ended:
		w.changeService(a, n)
	case n == 5:
		w.try("transfer", "/v1/orders", fields{"subscription": a.id, "action": "transfer", "to": w.other(a).id, "amount": w.upTo(1500 * cent).String()}, nil)
	case n == 6:
		w.adjust(a, "manual_credit", w.upTo(1000*cent))
	case n == 7:
		w.payOut(a)
	case n == 8:
		w.try("profile", a.path("billing-profile"), w.profile(a), nil)
	case n == 9:
		w.try("pro-forma", a.path("pro-formas"), fields{"amount": "30.00"}, nil)
	case n > 9 && !a.careful:
		w.changeCredit(a, n-10)
	}
}

func (w *world) other(a *account) *account {
	for {
		if b := pick(w, w.accounts); b != a {
			return b
		}
	}
}

func (w *world) changeService(a *account, n int) {
	switch n {
	case 0, 1:
		plans := []string{"fibre", "arrears", "bundle", "payg", "business"}
		w.try("plan change", "/v1/orders", fields{"subscription": a.id, "action": "change_offering", "offering": pick(w, plans)}, nil)
	case 2, 3:
		from := w.now().AddDate(0, 0, 1+w.rng.IntN(5))
		w.try("pause", "/v1/subscriptions/"+a.id+"/pauses", fields{
			"from": from.Format(time.DateOnly), "until": from.AddDate(0, 0, 3+w.rng.IntN(40)).Format(time.DateOnly),
		}, nil)
	default:
		to := "south"
		if w.number(`SELECT count(*) FROM subscriptions WHERE id = $1 AND home = $2`, a.id, to) > 0 {
			to = "north"
		}
		w.try("move", "/v1/orders", fields{"subscription": a.id, "action": "move", "to": to}, nil)
	}
}

func (w *world) changeCredit(a *account, n int) {
	switch {
	case n == 0:
		w.adjust(a, "manual_charge", w.upTo(4000*cent))
	case n == 1:
		w.chargeback(pick(w, w.payments))
	case n == 2:
		if debt := -w.balances()[a.id].Balance; debt >= cent {
			w.adjust(a, "write_off", w.upTo(debt))
		}
	case a.ended || a.steady:
	case n == 3 && a.postpaid:
		a.postpaid = !w.try("to prepaid", a.path("prepaid"), fields{}, nil)
	case n == 4 && !a.postpaid:
		w.try("promised payment", a.path("promised-payment"), fields{"amount": "25.00"}, nil)
	default:
		what := map[bool]string{false: "to postpaid", true: "new limit"}[a.postpaid]
		limit := fields{"amount": pick(w, []string{"0", "15", "60", "300"}), "kind": "fixed"}
		a.postpaid = w.try(what, a.path("credit-limit"), limit, nil) || a.postpaid
	}
}

func (w *world) adjust(a *account, kind string, amount money.Amount) {
	body := fields{"kind": kind, "amount": amount.String(), "reason": "agreed"}
	if kind != "write_off" {
		body["tax_code"] = "STD"
	}
	var made struct {
		At time.Time `json:"created_at"`
	}
	if !w.try(kind, a.path("adjustments"), body, &made) {
		return
	}
	switch kind {
	case "manual_charge":
		a.charges = append(a.charges, charge{at: made.At, amount: amount})
	case "manual_credit":
		a.charges = append(a.charges, charge{at: made.At, amount: -amount})
	default:
		a.relief, w.badDebt = a.relief+amount, w.badDebt+amount
	}
}

// payOut returns all that can be paid out, unless the account's region is offline and may have spent it.
func (w *world) payOut(a *account) {
	if slices.ContainsFunc(w.regions, func(r *region) bool { return !r.offline.IsZero() }) {
		return
	}
	w.exchange()
	amount, err := store.Run(w.t.Context(), w.Env.DB, "test", func(ctx context.Context, tx store.Tx) (money.Amount, error) {
		payable, err := w.Env.Core.Payments.PayableTx(ctx, tx, a.id)
		if payable -= payable % cent; err != nil || payable == 0 {
			return 0, err
		}
		_, err = w.Env.Core.Payments.AdjustTx(ctx, tx, payments.Adjustment{Key: w.Env.NewID(), Account: a.id,
			Kind: payments.Payout, Amount: payable, Reason: "asked for"})
		return payable, err
	})
	if w.must(err); amount > 0 {
		a.funds, w.cash = a.funds-amount, w.cash-amount
		w.seen["payout"]++
	}
}

func (w *world) chargeback(p *payment) {
	if p.left == 0 || p.account.careful {
		return
	}
	amount := pick(w, []money.Amount{p.left, w.upTo(p.left)})
	if w.try("chargeback", "/v1/chargebacks", fields{"payment": p.id, "amount": amount.String(), "reason": "returned by the bank"}, nil) {
		p.left, p.account.funds, w.cash = p.left-amount, p.account.funds-amount, w.cash-amount
	}
}

// rerate publishes new prices, and prices again what a version has rated.
func (w *world) rerate(version uint32, payg, business string) {
	w.Post("/v1/offerings", meteredAt(payg, business), nil)
	w.exchange()
	for _, offering := range []string{"payg", "business"} {
		request := rerating.Request{
			Offering: offering, Version: version, Corrected: version + 1, From: firstDay.UnixMicro(),
			To: w.now().UnixMicro(), Undercharge: rerating.Owe,
		}
		for after, more := "", true; more; more = after != "" {
			report, err := store.Run(w.t.Context(), w.Env.DB, "test", func(ctx context.Context, tx store.Tx) (rerating.Report, error) {
				return w.Server.Services().Rerating.PageTx(ctx, tx, request, fmt.Sprint(offering, "-", version), after, false)
			})
			w.must(err)
			for _, l := range report.Lines {
				a := w.byID[l.Account]
				a.charges, a.indebted = append(a.charges, charge{at: w.now(), amount: l.Owed - l.Refunded}), a.indebted || l.Owed > 0
				w.seen[map[bool]string{false: "re-rated down", true: "re-rated up"}[l.Owed > l.Refunded]]++
			}
			after = report.NextAfter
		}
	}
}
