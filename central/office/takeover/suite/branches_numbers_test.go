package suite_test

import (
	"context"
	"fmt"
	"html"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"time"

	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/payments/bank"
	"meridian/central/office/takeover/branches"
	"meridian/internal/pure/money"
	"meridian/internal/takeover/pack"
)

// owing is a subscriber who owes 60.00 on each of the old invoices. The first is the oldest.
func owing(id, name, contract string, numbers ...string) []any {
	rows := []any{pack.Customer{ID: id, Name: name}, service(id),
		pack.Account{ID: id, Customer: id, Number: contract, Balance: -60 * eur * money.Amount(len(numbers))}}
	for i, number := range numbers {
		rows = append(rows, pack.Invoice{ID: id + number, Account: id, Number: number,
			Date: time.Now().AddDate(0, 0, i-10), Total: 60 * eur, Open: 60 * eur})
	}
	return rows
}

func oldInvoiceNumbers(f *branch) {
	own := &invoices.Invoice{}
	native := f.Subscriber("Nina Native", "nina", "north", "")
	f.Post("/v1/entities/default", `{"name":"Seller"}`, nil)
	f.Tx(func(ctx context.Context, tx store.Tx) error {
		*own = invoices.Invoice{Kind: invoices.KindProForma, Account: native.Account, Currency: "EUR",
			Lines: []invoices.Line{{Kind: invoices.LineManual, Amount: 9 * eur}}}
		return f.Server.Office().Invoices.Issue(ctx, tx, []*invoices.Invoice{own})
	})
	f.take(time.Now(), owing("n1", "Paweł Wójcik", "1/U/2023", "1/03/2026", "1/04/2026"),
		owing("n11", "Jörg Müller", "11/U/2023", "11/04/2026", "11/05/2026"),
		owing("n101", "Lis-Bud Sp. z o.o.", "101/U/2024", "FV/101/08/2026", "FV/101/09/2026", "FV/101/10/2026"),
		owing("n8", "Jan Bór", "C-2020-000008"), owing("n7", "Ewa Kot", "7/U/2024", "77/04/2026", own.Number))
	made := f.accounts(f.run("/waves", everyone))
	other := &branch{f.World, "numbers2", branches.Path + "/numbers2"}
	f.Post(branches.Path, branches.NewBranch{ID: other.id, Name: other.id, Region: "north"}, nil)
	other.take(time.Now(), owing("m7", "Olga Sowa", "7/U/2024", "77/04/2026"))
	other.run("/waves", everyone)
	open := func(id string) string {
		return f.query(`SELECT reason FROM invoices WHERE account = $1 AND open > 0 ORDER BY due_date`, made[id].Account)
	}
	const waits, unclear = "unidentified/no_match", "unidentified/ambiguous"
	for _, c := range [][4]string{
		{"60.00", "WOJCIK PAWEL UL. DLUGA 5", "FV 1/04/2026", "credited/invoice"},
		{"120.00", "LIS-BUD SP Z OO", "fv 101 09 2026 i FV/101/10/2026 umowa 101/U/2024", "credited/invoice"},
		{"1.00", "MUELLER JOERG", "11/u/2023 od 1/04/2026", "credited/contract"},
		{"2.00", "Paweł Wójcik", "FV 11/04/2026", waits},
		{"3.00", "Paweł Wójcik", "FV 21/04/2026 1/04/20261 5/1/04/2026 1.04.2026", waits},
		{"4.00", "Anna Wójcik", "FV 1/03/2026", waits},
		{"5.00", "Paweł Wójcik", "FV 1/03/2026 i 11/04/2026", unclear},
		{"60.00", "A Stranger", "internet from 1/03/2026", waits},
		{"58.00", "A Friend", "FV 11/05/2026", waits},
		{"60.00", "A Friend", "FV 11/05/2026", "credited/invoice"}, // the amount is the second sign
		{"60.00", "A Friend", "FV 77/04/2026", waits},              // two branches have it, with the same amount
		{"60.00", "Ewa Kot", "FV 77/04/2026", "credited/invoice"},
		{"6.00", "Somebody Else", own.Number, unclear},
		{"7.00", "Nina Native", own.Number, "credited/invoice"},
	} {
		f.transferFrom("", c[0], c[1], c[2], c[3])
	}
	f.Want("1/03/2026 FV/101/08/2026", open("n1"), open("n101"))
	f.Equal("search", found(f.Client, url.QueryEscape("FV 1/04/2026")), "[Paweł Wójcik by old_invoice]")
	f.Equal("search without the prefix", found(f.Client, "101/09/2026"), "[Lis-Bud Sp. z o.o. by old_invoice]")

	f.Want("11/04/2026 "+own.Number, open("n11"), open("n7"))

	f.transferFrom("", "60.00", "Lis-Bud Sp. z o.o.", "internet", waits)
	acceptSuggestions(f, "[Lis-Bud Sp. z o.o.: Lis-Bud Sp. z o.o.  [amount name]]")
	f.Equal("open after the suggestion", f.Number(`SELECT count(*) FROM invoices WHERE account = $1 AND open > 0`, made["n101"].Account), 0)

	knownPayersOfOthers(f, native.Customer)

	other.run("/waves/1/roll-back", `{"reason":"test"}`)
	f.transferFrom("", "8.00", "Olga Sowa", "FV 77/04/2026", waits)
	f.transferFrom("", "9.00", "Ewa Kot", "7/U/2024", "credited/contract")
}

func knownPayersOfOthers(f *branch, nativeCustomer string) {
	const unclear = "unidentified/ambiguous"
	f.transferFrom("XX00TEST0000000007", "0.10", "Ewa Kot", "account "+f.query(`SELECT a.number::TEXT FROM accounts AS a
		JOIN customers AS c ON c.id = a.customer WHERE c.name = 'Ewa Kot'`), "credited/account")
	for i, c := range [][2]string{
		{"FV 77/04/2026", "credited/invoice"}, // two branches have it, and the name decides
		{"za 101/08/2026", unclear},           // another's, without its letters
		{"FV 5/04/2026", unclear},             // it has not moved
		{"internet 500/04/2026", unclear},
		{"internet 100/20 za 04/2026", "credited/payer"},
	} {
		f.transferFrom("XX00TEST0000000007", fmt.Sprint("0.2", i), "Ewa Kot", c[0], c[1])
	}
	f.transferFrom("XX00TEST0000000008", "0.11", "Paweł Wójcik", "FV 1/03/2026", "credited/invoice")
	f.transferFrom("XX00TEST0000000008", "119.89", "Paweł Wójcik", "FV 1/03/2026 i FV 5/04/2026", unclear)
	f.transferFrom("", "0.30", "Jan Bór", "C-2020-000008", "credited/contract")
	f.Exec(`INSERT INTO contracts (id, number, sales_order, customer, region, language, issued_at)
		VALUES ('k8', 'C-2020-000008', '', $1, 'north', 'en', now())`, nativeCustomer)
	f.transferFrom("", "0.31", "Jan Bór", "C-2020-000008", "credited/contract")
	f.transferFrom("", "0.32", "A Friend", "C-2020-000008", "unidentified/no_match")
}

// acceptSuggestions accepts them all in the console, and then one of them again.
func acceptSuggestions(f *branch, want string) {
	var got, form []string
	matches := list[bank.LikelyMatch](f, "/v1/bank/suggestions")
	for _, m := range matches {
		got = append(got, fmt.Sprint(m.Party, ": ", m.Name, " ", m.Invoice, " ", m.Agrees))
	}
	slices.Sort(got)
	f.Equal("suggestions", got, want)
	const page = "/console/bank/unidentified/suggestions"
	user := f.User("accepts", access.Finance)
	for _, box := range regexp.MustCompile(`name="items" value="(.*?)" checked`).FindAllStringSubmatch(f.Page(user, page).Body, -1) {
		form = append(form, "items", html.UnescapeString(box[1]))
	}
	f.Equal("accepted", f.SubmitPage(user, page, form...).Status, http.StatusSeeOther)
	var again struct{ Credited, Skipped []string }
	f.Post("/v1/bank/suggestions/accept", fmt.Sprintf(`{"items":[{"id":%q,"account":%q}]}`, matches[0].ID, matches[0].Account), &again)
	f.Want("0 1", len(again.Credited), len(again.Skipped))
}

func importedPayers(f *branch) {
	const national = "61109010140000071219812874"
	rows := subscriber("paid", 0)
	rows[1] = pack.Account{ID: "paid", Customer: "paid", Number: "5/P/2020", PayerAccounts: national + ", PL " + national + ", none"}
	f.take(time.Now(), rows)
	wave := f.run("/waves", everyone)
	f.Contains(fmt.Sprint(f.problems(wave)), "payer_accounts")
	f.Equal("search", found(f.Client, "PL"+national), "[Customer paid by bank_account]")
	f.run("/waves/1/roll-back", `{"reason":"test"}`)
	f.Equal("search after a roll-back", found(f.Client, national), "[]")

	rows[2] = pack.Subscription{ID: "paid", Account: "paid", Plan: "p", Login: "paid2", Password: "secret"}
	f.take(time.Now().Add(time.Minute), rows)
	f.run("/waves", everyone)
	f.transferFrom("PL"+national, "1.00", "PAID CUSTOMER", "internet", "credited/payer")
	f.transferFrom("PL"+national, "2.00", "A Spouse", "internet", "unidentified/no_match")
	f.transferFrom("PL"+national, "3.00", "A Spouse", "5/P/2020", "credited/contract")
}

func taxNumbersWithPrefixes(f *branch) {
	f.Post("/v1/customers", `{"name":"Prefixed","kind":"company","tax_number":"PL 739-747-73-88"}`, nil)
	f.Post("/v1/customers", `{"name":"Bare","kind":"company","tax_number":"7392049908"}`, nil)
	var rows [][]any
	for i, number := range []string{"CZ7397477388", "PL7392049908", "SK7394809542", "PL7394809542", "U12345678", "ATU12345678"} {
		id := fmt.Sprint("tax", i)
		rows = append(rows, append(subscriber(id, 0)[1:], pack.Customer{ID: id, Name: id, TaxID: number}))
	}
	duplicates := func(rows ...[]any) (ids []string) {
		f.take(time.Now(), rows...)
		for _, d := range list[branches.Duplicate](f, f.path+"/duplicates") {
			ids = append(ids, d.Customer)
		}
		slices.Sort(ids)
		return ids
	}
	f.Equal("duplicates", duplicates(rows...), "[tax1 tax5]")
	bare := pack.Customer{ID: "tax6", Name: "tax6", TaxID: "7397477388"}
	f.Equal("of a stored number with a prefix", duplicates(append(subscriber("tax6", 0)[1:], bare)), "[tax6]")
	f.Equal("search", found(f.Client, "7397477388"), "[Prefixed by document]")
}
