package imports_test

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"meridian/central/base/store"
	"meridian/central/core"
	"meridian/central/core/accounts/imports"
	"meridian/central/database/cockroach"
	"meridian/central/database/storetest"
	"meridian/central/database/testdb"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
	"meridian/internal/pure/verify"
)

func TestMain(m *testing.M) { testdb.Main(m) }

// world is a centre on a real database, with region north and offering prepaid. The first commit
// of every transaction fails, so each import also proves that it can be retried.
type world struct {
	*storetest.World
	db *cockroach.DB
}

func newWorld(t *testing.T) *world {
	t.Helper()
	cfg := cockroach.DefaultConfig()
	cfg.BeforeCommit = cockroach.FailFirstCommit
	db, err := cockroach.Open(t.Context(), testdb.Used(t), cfg)
	must(t, err)
	t.Cleanup(db.Close)
	must(t, db.Migrate(t.Context()))
	return &world{db: db, World: storetest.NewWorld(t, func(*testing.T) (core.Backend, func() verify.CentreReader) { return db, nil })}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// row is a valid row. Its ids are those that storetest's helpers expect for the login.
func row(login, balance string, changes ...func(*imports.Row)) imports.Row {
	r := imports.Row{Name: "Customer " + login, Login: login, Password: "secret-" + login, Offering: "prepaid", Region: "north",
		Balance: balance, AccountID: "a-" + login, SubscriptionID: "s-" + login}
	for _, change := range changes {
		change(&r)
	}
	return r
}

func withoutIDs(r *imports.Row) { r.AccountID, r.SubscriptionID = "", "" }

// run imports rows after a dry run, and checks that the two agree.
func (w *world) run(rows ...imports.Row) imports.Result {
	w.T.Helper()
	dry, err := store.Read(w.Ctx, w.db, "check", func(ctx context.Context, tx store.Tx) (imports.Result, error) {
		return w.Imports.CheckTx(ctx, tx, rows)
	})
	must(w.T, err)
	result, err := store.Run(w.Ctx, w.db, "import", func(ctx context.Context, tx store.Tx) (imports.Result, error) {
		return w.Imports.ImportTx(ctx, tx, rows)
	})
	must(w.T, err)
	if summary(dry) != summary(result) {
		w.T.Errorf("the dry run said %q, the import %q", summary(dry), summary(result))
	}
	return result
}

func (w *world) expect(want string, rows ...imports.Row) imports.Result {
	w.T.Helper()
	result := w.run(rows...)
	if got := summary(result); got != want {
		w.T.Errorf("got  %s\nwant %s\n%+v", got, want, result.Errors)
	}
	return result
}

func summary(r imports.Result) string {
	parts := []string{fmt.Sprintf("%d new, %d unchanged", len(r.Imported), r.Unchanged)}
	for _, t := range r.Totals {
		parts = append(parts, fmt.Sprintf("%s +%s -%s", t.Currency, t.Credit, t.Debt))
	}
	for _, e := range r.Errors {
		parts = append(parts, fmt.Sprintf("%d:%s", e.Row, e.Field))
	}
	return strings.Join(parts, ", ")
}

func (w *world) publish(o tariff.Offering) {
	w.T.Helper()
	_, err := w.Catalog.Publish(w.Ctx, []tariff.Offering{o})
	must(w.T, err)
}

// books runs the checks of `meridian verify` and compares general ledger balances in EUR.
func (w *world) books(want map[string]string) {
	w.T.Helper()
	w.Drain()
	reader, err := w.db.Reader(w.Ctx)
	must(w.T, err)
	defer func() { must(w.T, reader.Close(w.Ctx)) }()
	for _, f := range verify.Check(w.Ctx, reader, nil, nil, verify.Options{}) {
		if !f.OK {
			w.T.Errorf("verify %s: %s", f.ID, f.Detail)
		}
	}
	balances, err := reader.LedgerBalances(w.Ctx)
	must(w.T, err)
	for code, amount := range want {
		if got := money.Amount(balances[verify.BalanceKey{Account: code, Unit: "EUR"}]).String(); got != amount {
			w.T.Errorf("%s is %s, want %s", code, got, amount)
		}
	}
}

// statement checks the lines and the closing balance of a login's account.
func (w *world) statement(login, want string) {
	w.T.Helper()
	s, err := w.Statement.Of(w.Ctx, "a-"+login, 0, 0)
	must(w.T, err)
	var got strings.Builder
	for _, l := range s.Lines {
		fmt.Fprintf(&got, "%s %s, ", l.Kind, l.Amount)
	}
	if fmt.Fprintf(&got, "closing %s", s.Closing); got.String() != want {
		w.T.Errorf("statement of %s: %s\nwant %s", login, &got, want)
	}
}
