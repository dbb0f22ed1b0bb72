//meridian:norace

package suite_test

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"slices"
	"testing"

	"meridian/central/base/store"
	"meridian/central/core/payments"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/testkit"
	"meridian/internal/pure/money"
)

func TestMain(m *testing.M) {
	if spec := os.Getenv(webhookVictimEnv); spec != "" {
		fmt.Fprintln(os.Stderr, webhookVictim(spec))
		os.Exit(1)
	}
	testkit.Main(m, testkit.Victims{"import": killedImport})
}

type body = testkit.Body

const get, post = http.MethodGet, http.MethodPost

// world has the steps that the area's features share.
type world struct{ *testkit.World }

// invoice charges an account, and returns the number of the charge's invoice.
func (w world) invoice(account string, currency money.Currency, sum string) (number string) {
	w.T.Helper()
	amount := money.Amount(testkit.Micro(sum))
	w.Tx(func(ctx context.Context, tx store.Tx) error {
		charge := payments.Adjustment{Key: w.Env.NewID(), Account: account, Kind: payments.ManualCharge, Amount: amount, Reason: "Service"}
		if _, err := w.Env.Core.Payments.AdjustTx(ctx, tx, charge); err != nil {
			return err
		}
		v := &invoices.Invoice{Kind: invoices.KindInvoice, Account: account, Currency: currency,
			Lines: []invoices.Line{{Kind: invoices.LineManual, Description: "Service", Exact: amount, Amount: amount}}}
		err := w.Server.Office().Invoices.Issue(ctx, tx, []*invoices.Invoice{v})
		number = v.Number
		return err
	})
	return number
}

// wantUnpaid compares what is open of an invoice.
func (w world) wantUnpaid(number, want string) {
	w.T.Helper()
	found, err := store.Read(w.T.Context(), w.Env.DB, "test", func(ctx context.Context, tx store.Tx) ([]invoices.Invoice, error) {
		return invoices.ByNumbers(ctx, tx, []string{number})
	})
	testkit.Must(w.T, err)
	w.Equal("open of "+number, found[0].Open, want)
}

func (w world) balance(account string) string {
	w.T.Helper()
	b, err := store.Read(w.T.Context(), w.Env.DB, "test", func(ctx context.Context, tx store.Tx) (payments.Balance, error) {
		return w.Env.Core.Payments.BalanceTx(ctx, tx, account)
	})
	testkit.Must(w.T, err)
	return b.Balance.String()
}

// wantBalance takes account, balance, account, balance.
func (w world) wantBalance(pairs ...string) {
	w.T.Helper()
	for pair := range slices.Chunk(pairs, 2) {
		w.Equal("the balance of "+pair[0], w.balance(pair[0]), pair[1])
	}
}

// redirect expects a redirect, and returns its target.
func redirect(t *testing.T, p testkit.Page) string {
	t.Helper()
	if p.Status != http.StatusSeeOther {
		t.Fatalf("status %d, want a redirect: %s", p.Status, p.Text())
	}
	return p.Header.Get("Location")
}

// step runs a subtest on a shared world, which reports to the subtest meanwhile.
func step(t *testing.T, w *testkit.World, name string, run func(t *testing.T)) {
	t.Helper()
	client := w.Client
	defer func() { w.T, w.Client = t, client }()
	t.Run(name, func(t *testing.T) {
		w.T, w.Client = t, testkit.NewClient(t, w.URL, testkit.AdminToken)
		run(t)
	})
}
