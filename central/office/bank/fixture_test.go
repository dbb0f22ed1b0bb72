package bank_test

import (
	"context"
	"encoding/base64"
	"fmt"
	"os"
	"strings"
	"testing"

	"meridian/central"
	"meridian/central/api"
	"meridian/central/office/bank"
	"meridian/central/office/invoices"
	"meridian/central/office/officetest"
	"meridian/central/payments"
	"meridian/central/store"
	"meridian/internal/money"
)

func TestMain(m *testing.M) { officetest.MainWithVictim(m, victim) }

type body = map[string]any

type fixture struct {
	*officetest.Centre
	t *testing.T
}

func start(t *testing.T, changes ...func(*central.Config)) fixture {
	return fixture{officetest.Start(t, changes...), t}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func sample(t *testing.T, name string) string {
	t.Helper()
	data, err := os.ReadFile("../../../internal/bankfile/testdata/" + name)
	must(t, err)
	return string(data)
}

// account opens an account of a new customer, whose id is c-ID. An id must not be a number that the centre might assign.
func (f fixture) account(id, name, currency string) {
	f.Post("/v1/customers", body{"id": "c-" + id, "kind": "company", "name": name}, nil)
	f.Post("/v1/accounts", body{"id": id, "customer": "c-" + id, "currency": currency}, nil)
}

// issue charges an account, and returns the number of the charge's invoice.
func (f fixture) issue(account, currency, sum string) string {
	f.t.Helper()
	amount, err := money.Parse(sum)
	must(f.t, err)
	v, err := store.Run(f.t.Context(), f.Env.DB, "test", func(ctx context.Context, tx store.Tx) (*invoices.Invoice, error) {
		_, err := f.Env.Core.Payments.AdjustTx(ctx, tx, payments.Adjustment{Key: f.Env.NewID(), Account: account, Kind: payments.ManualCharge, Amount: amount, Reason: "Service"})
		if err != nil {
			return nil, err
		}
		v := &invoices.Invoice{Kind: invoices.KindInvoice, Account: account, Currency: money.Currency(currency),
			Lines: []invoices.Line{{Kind: invoices.LineManual, Description: "Service", Exact: amount, Amount: amount}}}
		return v, f.Server.Office().Invoices.Issue(ctx, tx, []*invoices.Invoice{v})
	})
	must(f.t, err)
	return v.Number
}

func (f fixture) wantOpen(number, want string) {
	f.t.Helper()
	found, err := store.Read(f.t.Context(), f.Env.DB, "test", func(ctx context.Context, tx store.Tx) ([]invoices.Invoice, error) {
		return invoices.ByNumbers(ctx, tx, []string{number})
	})
	if must(f.t, err); found[0].Open.String() != want {
		f.t.Errorf("%s of %s is open, want %s", found[0].Open, number, want)
	}
}

// wantBalances takes account, balance, account, balance.
func (f fixture) wantBalances(pairs ...string) {
	f.t.Helper()
	for i := 0; i < len(pairs); i += 2 {
		b, err := store.Read(f.t.Context(), f.Env.DB, "test", func(ctx context.Context, tx store.Tx) (payments.Balance, error) {
			return f.Env.Core.Payments.BalanceTx(ctx, tx, pairs[i])
		})
		if must(f.t, err); b.Balance.String() != pairs[i+1] {
			f.t.Errorf("the balance of %s is %s, want %s", pairs[i], b.Balance, pairs[i+1])
		}
	}
}

func upload(content string) bank.Upload {
	return bank.Upload{Name: "statement", Content: base64.StdEncoding.EncodeToString([]byte(content))}
}

func (f fixture) await(id string) (i bank.Import) {
	f.t.Helper()
	officetest.Eventually(f.t, "the import is done", func() bool {
		i = bank.Import{}
		if f.Get("/v1/bank/imports/"+id, &i); i.Job != nil && i.Job.Error != "" {
			f.t.Fatal(i.Job.Error)
		}
		return i.State == bank.Done
	})
	return i
}

// run imports a file and returns its new transactions. The preview must have foretold the result.
func (f fixture) run(content, want string) []bank.Line {
	f.t.Helper()
	var i bank.Import
	var preview bank.Preview
	var added api.List[bank.Line]
	f.Post("/v1/bank/imports", upload(content), &i)
	f.Get("/v1/bank/imports/"+i.ID+"/preview", &preview)
	f.Post("/v1/bank/imports/"+i.ID+"/start", nil, nil)
	if i = f.await(i.ID); fmt.Sprint(i.Totals) != fmt.Sprint(preview.Totals) {
		f.t.Errorf("the totals are %v, and the preview's were %v", i.Totals, preview.Totals)
	}
	f.Get("/v1/bank/imports/"+i.ID+"/transactions", &added)
	var got []string
	for _, l := range added.Items {
		got = append(got, fmt.Sprint(l.Amount, " ", l.State, "/", l.Reason))
	}
	if strings.Join(got, ", ") != want {
		f.t.Fatalf("the import added\n%s\nwant\n%s", strings.Join(got, ", "), want)
	}
	return added.Items
}

func csv(rows ...string) string {
	return "Date,Amount,Payer,Payer account,Purpose\n" + strings.Join(rows, "\n") + "\n"
}
