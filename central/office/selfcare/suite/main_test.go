package suite_test

import (
	"context"
	"encoding/json"
	"net/http"
	"slices"
	"testing"

	"meridian/central"
	"meridian/central/base/store"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/testkit"
	"meridian/central/office/testkit/portaltest"
	"meridian/internal/pure/money"
)

func TestMain(m *testing.M) { testkit.Main(m, nil) }

type object = testkit.Body

const get, post = http.MethodGet, http.MethodPost

// world is a centre with its self-care.
type world struct {
	*testkit.World
	site     *portaltest.Site
	stranger *portaltest.Client
}

func start(t *testing.T, change func(*central.Config)) *world {
	w := &world{World: testkit.Start(t, change)}
	w.openSite()
	return w
}

func (w *world) openSite() {
	w.site = portaltest.New(w.T, w.Centre)
	w.stranger = w.site.With("")
}

// run runs a subtest on the same centre, with an SMS gateway of its own. The subtests of a world cannot be parallel.
func (w *world) run(t *testing.T, name string, part func()) {
	t.Run(name, func(sub *testing.T) {
		admin := w.Client
		defer func() { w.T, w.Client = t, admin }()
		w.T, w.Client = sub, testkit.NewClient(sub, w.URL, testkit.AdminToken)
		w.openSite()
		part()
	})
}

func (w *world) auditLog() string {
	w.T.Helper()
	var log json.RawMessage
	w.Get("/v1/audit?limit=500", &log)
	return string(log)
}

// accountNumber waits until an account has its number.
func (w *world) accountNumber(account string) (number string) {
	w.T.Helper()
	w.Await("the account has a number", func() bool {
		number = w.Text(`SELECT coalesce(number::TEXT, '') FROM accounts WHERE id = $1`, account)
		return number != ""
	})
	return number
}

// debitNote issues a debit note in EUR to a buyer.
func (w *world) debitNote(buyer, account string, lines ...invoices.Line) (v *invoices.Invoice) {
	w.T.Helper()
	w.Tx(func(ctx context.Context, tx store.Tx) error {
		v = &invoices.Invoice{Kind: invoices.KindDebitNote, Customer: buyer, Account: account, Currency: "EUR",
			Lines: slices.Clone(lines)}
		return w.Server.Office().Invoices.Issue(ctx, tx, []*invoices.Invoice{v})
	})
	return v
}

func manualLine(description string, amount money.Amount) invoices.Line {
	return invoices.Line{Kind: invoices.LineManual, Description: description, Amount: amount}
}
