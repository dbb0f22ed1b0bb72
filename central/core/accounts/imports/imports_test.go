package imports_test

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"sync"
	"testing"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/accounts/imports"
	"meridian/central/database/storetest"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
)

func TestRepeatedImportAddsNothing(t *testing.T) {
	w := newWorld(t)
	rows := []imports.Row{row("ann", "12.50", withoutIDs), row("ben", "-3.20", withoutIDs), row("cy", "", withoutIDs), row("dee", "7")}
	rows[3].Offering = "mistyped"
	w.expect("3 new, 0 unchanged, EUR +12.50 -3.20, 3:offering", rows...)
	rows[3].Offering = "Prepaid"
	w.expect("1 new, 3 unchanged, EUR +7.00 -0.00", rows...)
	w.expect("0 new, 4 unchanged", rows...)
	w.expect("1 new, 1 unchanged, EUR +1.00 -0.00", row("eve", "1", withoutIDs), row("eve", "1", withoutIDs))
	w.books(map[string]string{journal.OpeningBalances: "17.30", journal.Cash: "0.00"})
}

func TestConcurrentImportsOfOneFileStoreItOnce(t *testing.T) {
	w := newWorld(t)
	var rows []imports.Row
	for i := range 50 {
		rows = append(rows, row(fmt.Sprint("u", i), "2", withoutIDs))
	}
	var wg sync.WaitGroup
	imported := make([]int, 4)
	for i := range imported {
		wg.Go(func() {
			result, err := store.Run(w.Ctx, w.db, "import", func(ctx context.Context, tx store.Tx) (imports.Result, error) {
				return w.Imports.ImportTx(ctx, tx, rows)
			})
			if err != nil {
				t.Error(err)
			}
			imported[i] = len(result.Imported)
		})
	}
	wg.Wait()
	if sum := imported[0] + imported[1] + imported[2] + imported[3]; sum != len(rows) {
		t.Errorf("imported %v, want %d in all", imported, len(rows))
	}
	w.books(map[string]string{journal.OpeningBalances: "100.00"})
}

func TestBadRowsAreRefusedWithoutTheirValues(t *testing.T) {
	w := newWorld(t)
	w.Region("south")
	several, regional := storetest.Offering("several"), storetest.Offering("regional")
	several.Profile.SessionLimit, regional.Eligibility.Segments = 2, []string{"student"}
	w.publish(several)
	w.publish(regional)
	w.Subscriber("old", "north")
	w.Deposit("old", "k", money.Micro)
	ann := row("ann", "5", func(r *imports.Row) { r.IPAddress, r.CustomerID = "192.0.2.1", "c-ann" })
	w.expect("1 new, 0 unchanged, EUR +5.00 -0.00", ann)

	const secret = "secret word" // a password that has slipped into another column
	fresh := row("new", "1")
	joins := row("new", "", func(r *imports.Row) { r.Name, r.AccountID = ann.Name, ann.AccountID })
	cases := []struct {
		base   imports.Row
		change func(*imports.Row)
		field  string
	}{
		{fresh, func(r *imports.Row) { r.Name = "" }, "name"},
		{fresh, func(r *imports.Row) { r.Login = "a\tb" }, "login"},
		{fresh, func(r *imports.Row) { r.Password = strings.Repeat(secret, 20) }, "password"},
		{fresh, func(r *imports.Row) { r.Offering = secret }, "offering"},
		{fresh, func(r *imports.Row) { r.Offering, r.Segment = "regional", secret }, "offering"},
		{fresh, func(r *imports.Row) { r.Region = secret }, "region"},
		{fresh, func(r *imports.Row) { r.Balance = secret }, "balance"},
		{fresh, func(r *imports.Row) { r.Balance = "-9000000000" }, "balance"},
		{fresh, func(r *imports.Row) { r.Currency = secret }, "currency"},
		{fresh, func(r *imports.Row) { r.Currency = "USD" }, "offering"},
		{fresh, func(r *imports.Row) { r.Kind = secret }, "kind"},
		{fresh, func(r *imports.Row) { r.AccountID = secret }, "account_id"},
		{fresh, func(r *imports.Row) { r.AccountID = "a-ann"; r.Balance = "" }, "account_id"},
		{fresh, func(r *imports.Row) { r.CustomerID = "c-ann" }, "customer_id"},
		{fresh, func(r *imports.Row) { r.SubscriptionID = "s-ann" }, "subscription_id"},
		{fresh, func(r *imports.Row) { r.IPAddress = secret }, "ip_address"},
		{fresh, func(r *imports.Row) { r.IPAddress = ann.IPAddress }, "ip_address"},
		{fresh, func(r *imports.Row) { r.IPAddress, r.Offering = "192.0.2.2", "several" }, "ip_address"},
		{fresh, func(r *imports.Row) { r.Since = secret }, "since"},
		{fresh, func(r *imports.Row) { r.Birthday = secret }, "birthday"},
		{joins, func(r *imports.Row) { r.Region = "south" }, "region"},
		{joins, func(r *imports.Row) { r.Balance = "6" }, "balance"},
		{joins, func(r *imports.Row) { r.Name, r.AccountID, r.Balance = "Customer old", "a-old", "1" }, "balance"},
		{ann, func(r *imports.Row) { r.Name = secret }, "login"},
		{ann, func(r *imports.Row) { r.Password = secret }, "password"},
		{ann, func(r *imports.Row) { r.Offering = secret }, "offering"},
		{ann, func(r *imports.Row) { r.Balance = "-5" }, "balance"},
		{ann, func(r *imports.Row) { r.Balance = "" }, "balance"},
		{ann, func(r *imports.Row) { r.Region = "south" }, "region"},
	}
	var rows []imports.Row
	want := "0 new, 0 unchanged"
	for i, c := range cases {
		c.change(&c.base)
		rows, want = append(rows, c.base), fmt.Sprintf("%s, %d:%s", want, i, c.field)
	}
	result := w.expect(want, rows...)
	for _, e := range result.Errors {
		if e.Message == "" || e.Remedy == "" {
			t.Errorf("no message or remedy: %+v", e)
		}
	}
	text, err := json.Marshal(result)
	must(t, err)
	if strings.Contains(string(text), "secret") || !strings.Contains(string(text), "use one of: prepaid, regional, several") {
		t.Errorf("the result quotes a value, or lists no offerings: %s", text)
	}
	w.books(map[string]string{journal.OpeningBalances: "5.00"})
}

func TestRowsShareAccountsAndCustomers(t *testing.T) {
	w := newWorld(t)
	family := func(login, account, balance string) imports.Row {
		return row(login, balance, func(r *imports.Row) { r.Name, r.CustomerID, r.AccountID = "Family", "c-family", "a-"+account })
	}
	first := []imports.Row{family("f1", "home", "10"), family("f2", "home", "10"), family("f3", "home", ""), family("g1", "shop", "")}
	w.expect("4 new, 0 unchanged, EUR +10.00 -0.00", first...)
	// In a later batch: the repeated balance counts once, and an account without one can still get it.
	second := []imports.Row{family("f4", "home", "10"), family("g2", "shop", "-4")}
	w.expect("2 new, 0 unchanged, EUR +0.00 -4.00", second...)
	w.expect("0 new, 6 unchanged", append(first, second...)...)
	w.statement("home", "opening_balance 10.00, closing 10.00")
	w.statement("shop", "opening_debt -4.00, closing -4.00")
	w.books(map[string]string{journal.OpeningBalances: "6.00"})
}

func TestBatchSizeIsLimited(t *testing.T) {
	s := imports.New(imports.Deps{})
	if _, err := s.ImportTx(t.Context(), nil, make([]imports.Row, imports.MaxRows+1)); !fault.Is(err, fault.TooLarge) {
		t.Errorf("too many rows: %v", err)
	}
	if _, err := s.CheckTx(t.Context(), nil, nil); !fault.Is(err, fault.Invalid) {
		t.Errorf("no rows: %v", err)
	}
}
