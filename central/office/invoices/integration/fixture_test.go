package integration_test

import (
	"context"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"meridian/central"
	"meridian/central/office/db"
	"meridian/central/office/invoices"
	"meridian/central/office/officetest"
	"meridian/central/payments"
	"meridian/central/store"
	"meridian/internal/money"
	"meridian/internal/tariff"
)

func TestMain(m *testing.M) { officetest.Main(m) }

// office is a centre whose office's clock stands on 1 March 2027 until days is raised.
type office struct {
	*officetest.Centre
	t    *testing.T
	s    *invoices.Service
	days *atomic.Int64
}

func start(t *testing.T) office {
	days := new(atomic.Int64)
	c := officetest.Start(t, func(cfg *central.Config) {
		cfg.OfficeClock = func() time.Time { return time.Date(2027, time.March, 1+int(days.Load()), 12, 0, 0, 0, time.UTC) }
	})
	return office{c, t, c.Server.Office().Invoices, days}
}

func amount(text string) money.Amount {
	a, err := money.Parse(text)
	if err != nil {
		panic(err)
	}
	return a
}

func (o office) do(fn func(ctx context.Context, tx store.Tx) error) {
	o.t.Helper()
	if err := o.Env.DB.Do(o.t.Context(), "test", fn); err != nil {
		o.t.Fatal(err)
	}
}

func (o office) exec(sql string, args ...any) {
	o.t.Helper()
	o.do(func(ctx context.Context, tx store.Tx) error {
		_, err := db.Exec(ctx, tx, "test", sql, args...)
		return err
	})
}

func (o office) account(login string) string { return o.Subscriber(login, login, "north", "").Account }

func line(account, exact string, rate tariff.Percent) invoices.Line {
	return invoices.Line{Account: account, Kind: invoices.LineManual, Description: "Installation", Exact: amount(exact), TaxRate: rate}
}

// bill books each line as a manual charge or credit, and issues the invoice over them.
func (o office) bill(payer string, lines ...invoices.Line) (v *invoices.Invoice) {
	o.t.Helper()
	o.do(func(ctx context.Context, tx store.Tx) error {
		v = &invoices.Invoice{ID: o.Env.NewID(), Kind: invoices.KindInvoice, Account: payer, Currency: "EUR", Lines: append([]invoices.Line{}, lines...)}
		accounts := []string{payer}
		for _, l := range lines {
			id, kind := o.Env.NewID(), payments.ManualCharge
			if accounts = append(accounts, l.Account); l.Exact < 0 {
				kind = payments.ManualCredit
			}
			if _, err := o.Env.Core.Payments.AdjustTx(ctx, tx, payments.Adjustment{Key: "adjustment/" + id, Account: l.Account, Kind: kind, Amount: max(l.Exact, -l.Exact), Reason: "test"}); err != nil {
				return err
			}
			if _, err := db.Exec(ctx, tx, "test", `INSERT INTO adjustments (id, account, kind, amount, currency, description, reason, tax_code, created_at, created_by, invoice)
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

func (o office) pay(account, sum, reference string) string {
	o.t.Helper()
	p, err := o.Env.Core.Payments.Deposit(o.t.Context(), payments.Deposit{Key: o.Env.NewID(), Account: account, Amount: amount(sum), Currency: "EUR", Method: "bank", Reference: reference})
	if err != nil {
		o.t.Fatal(err)
	}
	return p.ID
}

func (o office) chargeBack(payment string) {
	o.t.Helper()
	o.Post("/v1/chargebacks", map[string]string{"payment": payment, "reason": "returned"}, nil)
}

func (o office) get(id string) (d invoices.InvoiceDetail) {
	o.t.Helper()
	o.Get("/v1/invoices/"+id, &d)
	return d
}

// expect compares the documents' states and open amounts with a text such as "paid 0.00, issued 5.00".
func (o office) expect(want string, docs ...*invoices.Invoice) {
	o.t.Helper()
	got := strings.Join(db.Column(docs, func(v *invoices.Invoice) string {
		d := o.get(v.ID)
		return string(d.State) + " " + d.Open
	}), ", ")
	if got != want {
		o.t.Errorf("the invoices are %s, want %s", got, want)
	}
}

func (o office) expectBalance(account, want string) {
	o.t.Helper()
	var b payments.Balance
	o.do(func(ctx context.Context, tx store.Tx) (err error) {
		b, err = o.Env.Core.Payments.BalanceTx(ctx, tx, account)
		return err
	})
	if b.Balance != amount(want) {
		o.t.Errorf("the balance is %s, want %s", b.Balance, want)
	}
}

// failures lists the checks of Verify that fail, with their details.
func (o office) failures() (ids, details string) {
	o.t.Helper()
	findings, err := invoices.Verify(o.t.Context(), o.Env.DB)
	if err != nil {
		o.t.Fatal(err)
	}
	for _, f := range findings {
		if !f.OK {
			ids, details = ids+f.ID, details+f.Detail+"\n"
		}
	}
	return ids, details
}

func (o office) verify() {
	o.t.Helper()
	if ids, details := o.failures(); ids != "" {
		o.t.Errorf("%s: %s", ids, details)
	}
}
