package suite_test

import (
	"context"
	"strings"
	"testing"

	"meridian/central/base/store"
	"meridian/central/core/payments"
	"meridian/central/database/db"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/testkit"
	"meridian/internal/pure/tariff"
)

// invoicesWorld is a centre whose clock starts at noon on 1 March 2027.
type invoicesWorld struct {
	*testkit.World
	s *invoices.Service
}

func startInvoices(t *testing.T) invoicesWorld {
	w := testkit.StartAt(t, noon(t, "2027-03-01"))
	return invoicesWorld{w, w.Server.Office().Invoices}
}

func (o invoicesWorld) account(login string) string {
	return o.Subscriber(login, login, "north", "").Account
}

func line(account, exact string, rate tariff.Percent) invoices.Line {
	return invoices.Line{Account: account, Kind: invoices.LineManual, Description: "Installation", Exact: amount(exact), TaxRate: rate}
}

// bill books each line as a manual charge or credit, and issues the invoice over them.
func (o invoicesWorld) bill(payer string, lines ...invoices.Line) (v *invoices.Invoice) {
	o.T.Helper()
	o.Tx(func(ctx context.Context, tx store.Tx) error {
		v = &invoices.Invoice{ID: o.Env.NewID(), Kind: invoices.KindInvoice, Account: payer, Currency: "EUR", Lines: append([]invoices.Line{}, lines...)}
		accounts := []string{payer}
		for _, l := range lines {
			id, kind := o.Env.NewID(), payments.ManualCharge
			if accounts = append(accounts, l.Account); l.Exact < 0 {
				kind = payments.ManualCredit
			}
			if _, err := o.Env.Core.Payments.AdjustTx(ctx, tx, payments.Adjustment{Key: "adjustment/" + id,
				Account: l.Account, Kind: kind, Amount: max(l.Exact, -l.Exact), Reason: "test"}); err != nil {
				return err
			}
			if _, err := db.Exec(ctx, tx, "test", `INSERT INTO adjustments (id, account, kind, amount, currency,
				description, reason, tax_code, created_at, created_by, invoice)
				VALUES ($1, $2, $3, $4, 'EUR', '', '', '', $5, '', $6)`, id, l.Account, string(kind), int64(l.Exact), o.Env.Now(), v.ID); err != nil {
				return err
			}
		}
		carries, err := invoices.Carries(ctx, tx, accounts)
		if err != nil {
			return err
		}
		if err := v.Round(carries); err != nil {
			return err
		}
		return o.s.Issue(ctx, tx, []*invoices.Invoice{v})
	})
	return v
}

func (o invoicesWorld) pay(account, sum, reference string) string {
	o.T.Helper()
	p, err := o.Env.Core.Payments.Deposit(o.T.Context(), payments.Deposit{
		Key: o.Env.NewID(), Account: account, Amount: amount(sum), Currency: "EUR", Method: "bank", Reference: reference,
	})
	if err != nil {
		o.T.Fatal(err)
	}
	return p.ID
}

func (o invoicesWorld) chargeBack(payment string) {
	o.T.Helper()
	o.Post("/v1/chargebacks", map[string]string{"payment": payment, "reason": "returned"}, nil)
}

func (o invoicesWorld) get(id string) (d invoices.InvoiceDetail) {
	o.T.Helper()
	o.Get("/v1/invoices/"+id, &d)
	return d
}

// expect compares the documents' states and open amounts with a text such as "paid 0.00, issued 5.00".
func (o invoicesWorld) expect(want string, docs ...*invoices.Invoice) {
	o.T.Helper()
	got := strings.Join(db.Column(docs, func(v *invoices.Invoice) string {
		d := o.get(v.ID)
		return string(d.State) + " " + d.Open
	}), ", ")
	if got != want {
		o.T.Errorf("the invoices are %s, want %s", got, want)
	}
}

func (o invoicesWorld) expectBalance(account, want string) {
	o.T.Helper()
	var b payments.Balance
	o.Tx(func(ctx context.Context, tx store.Tx) (err error) {
		b, err = o.Env.Core.Payments.BalanceTx(ctx, tx, account)
		return err
	})
	if b.Balance != amount(want) {
		o.T.Errorf("the balance is %s, want %s", b.Balance, want)
	}
}

// failures lists the checks of Verify that fail, with their details.
func (o invoicesWorld) failures() (ids, details string) {
	o.T.Helper()
	findings, err := invoices.Verify(o.T.Context(), o.Env.DB)
	if err != nil {
		o.T.Fatal(err)
	}
	for _, f := range findings {
		if !f.OK {
			ids, details = ids+f.ID, details+f.Detail+"\n"
		}
	}
	return ids, details
}

func (o invoicesWorld) verify() {
	o.T.Helper()
	if ids, details := o.failures(); ids != "" {
		o.T.Errorf("%s: %s", ids, details)
	}
}
