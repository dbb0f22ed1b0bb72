package suite_test

import (
	"context"
	"net/http"
	"strings"
	"testing"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/billing/invoices"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
)

func (o invoicesWorld) expectTaxPayable(want string) {
	o.T.Helper()
	o.Tx(func(ctx context.Context, tx store.Tx) error {
		got, err := db.Value[money.Amount](ctx, tx, "test", `SELECT coalesce(-sum(amount), 0)::INT8
			FROM ledger_balances WHERE account = $1`, journal.TaxPayable)
		if got != amount(want) {
			o.T.Errorf("tax payable is %s, want %s", got, want)
		}
		return err
	})
}

func (o invoicesWorld) note(v *invoices.Invoice, route, body string) (out invoices.InvoiceSummary) {
	o.T.Helper()
	o.Post("/v1/invoices/"+v.ID+"/"+route, body, &out)
	return out
}

func TestTaxIsAlikeInInvoiceNoteAndLedger(t *testing.T) {
	t.Parallel()
	o := startInvoices(t)
	a := o.account("tax")
	net := line(a, "8180.00", 99_750)
	net.NetPrice = true
	v := o.bill(a, net)
	if d := o.get(v.Number); d.Tax != "815.96" || d.Total != "8995.96" || d.Taxes[0].Percent != "9.975" || d.Number != "INV-2027-000001" {
		t.Errorf("%+v", d)
	}
	o.expectTaxPayable("815.96")
	o.expectBalance(a, "-8995.96")
	if n := o.note(v, "credit-notes", `{"reason":"wrong"}`); n.Tax != "-815.96" || n.Total != "-8995.96" || n.Number != "CN-2027-000001" {
		t.Errorf("%+v", n)
	}
	o.expect("credited 0.00", v)
	o.expectTaxPayable("0")
	o.expectBalance(a, "0")

	v = o.bill(a, line(a, "90.00", 50_000), line(a, "55.00", 50_000))
	if d := o.get(v.ID); d.Total != "145.00" || d.Tax != "6.90" || d.Lines[0].Net != "85.71" ||
		d.Lines[1].Net != "52.39" || d.Adjustments != "-8995.96" || d.AmountDue != "145.00" {
		t.Errorf("%+v", d)
	}
	o.expectTaxPayable("6.90")
	if n := o.note(v, "credit-notes", `{"reason":"wrong"}`); n.Tax != "-6.90" || n.Total != "-145.00" {
		t.Errorf("%+v", n)
	}
	o.expectTaxPayable("0")

	net.Exact = amount("-100.00") // a refund at a net price gives its tax back too
	o.bill(a, net)
	o.expectTaxPayable("-9.98")
	o.expectBalance(a, "109.98")
	o.verify()
}

func TestCorrections(t *testing.T) {
	t.Parallel()
	o := startInvoices(t)
	a := o.account("notes")
	v := o.bill(a, line(a, "120.00", 200_000), line(a, "60.00", 0))
	path := "/v1/invoices/" + v.ID
	if n := o.note(v, "credit-notes", `{"reason":"outage","amount":"18.00"}`); n.Total != "-18.00" || n.Tax != "-2.00" {
		t.Errorf("%+v", n)
	}
	if n := o.note(v, "credit-notes", `{"reason":"not delivered","lines":[{"line":2}]}`); n.Total != "-54.00" {
		t.Errorf("%+v", n)
	}
	for body, field := range map[string]string{
		`{"reason":"x","amount":"108.01"}`: "amount", `{"reason":"x","amount":"0"}`: "amount", `{"reason":"x","amount":"1.001"}`: "amount",
		`{"reason":"x","amount":""}`: "amount", `{"reason":" "}`: "reason",
		`{"reason":"x","lines":[{"line":2}]}`: "lines[0].line", `{"reason":"x","lines":[]}`: "lines",
	} {
		if got := o.Refused(http.StatusBadRequest, http.MethodPost, path+"/credit-notes", body); got.Field != field {
			t.Errorf("%s: %+v", body, got)
		}
	}
	o.expect("issued 108.00", v)
	o.Pass(invoices.DefaultTermDays * day)
	o.expect("issued 108.00", v)
	o.Pass(day)
	o.expect("overdue 108.00", v)

	fee := o.note(v, "debit-notes", `{"reason":"Late fee","amount":"10.80","tax_like_line":0}`)
	if fee.Open != "10.80" || fee.Tax != "0.00" || o.get(v.ID).Total != "180.00" {
		t.Errorf("%+v", fee)
	}
	o.pay(a, "8.00", "")
	o.note(v, "write-off", `{"reason":"insolvent"}`)
	o.expect("written_off 0.00", v)
	o.expectBalance(a, "-10.80")
	o.Refused(http.StatusConflict, http.MethodPost, path+"/write-off", `{"reason":"again"}`)
	if d := o.get(v.ID); len(d.Notes) != 3 || len(d.Allocations) != 4 || d.Paid != "8.00" || d.WrittenOff != "100.00" {
		t.Errorf("%+v", d)
	}

	// A full credit note names no amount, and is still held against the limit.
	large := o.bill(a, line(a, "10000.01", 0))
	held := o.User("fin", access.Finance).Do(http.MethodPost, "/v1/invoices/"+large.ID+"/credit-notes", "", `{"reason":"void"}`)
	if held.Status != http.StatusAccepted || !strings.Contains(held.Body, "10000.01 EUR, account "+a) {
		t.Fatalf("%+v", held)
	}
	o.expect("issued 10000.01", large)
	id, _, _ := strings.Cut(held.Body[strings.Index(held.Body, `"id":"`)+6:], `"`)
	o.Post("/v1/proposals/decide", map[string]any{"id": id, "outcome": "approved"}, nil)
	o.expect("credited 0.00", large)
	o.verify()
}

func TestNoteForReRatingMovesNoMoney(t *testing.T) {
	t.Parallel()
	o := startInvoices(t)
	a := o.account("rerated")
	v := o.bill(a, line(a, "120.00", 200_000))
	o.Tx(func(ctx context.Context, tx store.Tx) error {
		note := &invoices.Invoice{
			Kind: invoices.KindCreditNote, Booked: true, Corrects: v.ID, Account: a, Currency: "EUR",
			Lines: []invoices.Line{line(a, "-12.00", 200_000)},
		}
		if err := note.Round(nil); err != nil {
			return err
		}
		return o.s.Issue(ctx, tx, []*invoices.Invoice{note})
	})
	o.expect("issued 108.00", v)
	o.expectBalance(a, "-120.00")
	o.expectTaxPayable("18.00")
}

func TestDraftsListsAndBuyers(t *testing.T) {
	t.Parallel()
	o := startInvoices(t)
	north, south := o.Subscriber("Nadia", "nadia", "north", ""), o.Subscriber("Sam", "sam", "south", "")
	o.Post("/v1/customers/change", `{"customer":"`+north.Customer+
		`","addresses":[{"street":"1 Mill Lane","city":"Leeds","postcode":"LS1","country":"GB"}]}`, nil)
	first, foreign := o.bill(north.Account, line(north.Account, "10.00", 0)), o.bill(south.Account, line(south.Account, "10.00", 0))
	o.Tx(func(ctx context.Context, tx store.Tx) error {
		return o.s.SaveDrafts(ctx, tx, []*invoices.Invoice{
			{ID: "draft", Kind: invoices.KindProForma, Account: north.Account, Currency: "EUR",
				Lines: []invoices.Line{{Amount: amount("5.00")}}},
		})
	})
	clerk := o.User("clerk", access.Agent, "north")
	for query, want := range map[string]int{
		"": 2, "state=draft": 1, "state=open": 1, "state=overdue": 0, "state=issued": 1, "kind=invoice": 1, "entity=default": 2, "number=inv-2027": 1,
		"account=" + north.Account: 2, "customer=" + north.Customer: 2, "from=2027-03-02": 0, "to=2027-03-01&sort=date": 2, "run=none": 0,
	} {
		got := 0
		for page := (api.List[invoices.InvoiceSummary]{}); ; {
			clerk.Get("/v1/invoices?limit=1&after="+page.Next+"&"+query, &page)
			if got += len(page.Items); page.Next == "" {
				break
			}
		}
		if got != want {
			t.Errorf("%s: %d documents, want %d", query, got, want)
		}
	}
	clerk.Refused(http.StatusForbidden, http.MethodGet, "/v1/invoices/"+foreign.Number, nil)
	clerk.Refused(http.StatusBadRequest, http.MethodGet, "/v1/invoices?from=March", nil)

	// With March closed, a document of March is issued on 1 April.
	o.Post("/v1/customers/change", `{"customer":"`+north.Customer+`","name":"Nadia Reed","addresses":[]}`, nil)
	o.Exec(`INSERT INTO accounting_periods (month, closed_at, closed_by) VALUES ('2027-03', $1, 'admin')`, o.Env.Now())
	o.Tx(func(ctx context.Context, tx store.Tx) error {
		_, err := o.s.IssueDrafts(ctx, tx, []string{"draft"})
		return err
	})
	if d := o.get("draft"); d.Number != "PF-2027-000001" || d.Date != "2027-04-01" || d.DueDate != "2027-04-15" ||
		d.Open != "0.00" || d.BuyerName != "Nadia Reed" {
		t.Errorf("%+v", d)
	}
	if err := o.Env.DB.Do(t.Context(), "test", func(ctx context.Context, tx store.Tx) error {
		return o.s.DeleteDrafts(ctx, tx, []string{first.ID})
	}); !fault.Is(err, fault.Conflict) {
		t.Errorf("deleting an issued invoice: %v", err)
	}
	o.Exec(`UPDATE customer_profiles SET wrapped_key = NULL, personal = NULL WHERE customer = $1`, north.Customer) // as erasure does
	o.Tx(func(ctx context.Context, tx store.Tx) error {
		v, err := o.s.Load(ctx, tx, first.ID)
		if err == nil && (v.Buyer.Name != "Nadia" || v.Buyer.Street != "1 Mill Lane" || len(v.Lines) != 1) {
			t.Errorf("%+v", v)
		}
		if sealed, _ := db.Value[[]byte](ctx, tx, "test", `SELECT buyer FROM invoices WHERE id = $1`,
			first.ID); len(sealed) == 0 || strings.Contains(string(sealed), "Mill") {
			t.Errorf("the address is stored as %q", sealed)
		}
		return err
	})
	o.verify()
}

func TestWriteOffIsAtMostTheDebt(t *testing.T) {
	t.Parallel()
	o := startInvoices(t)
	a := o.account("forgiven")
	v := o.bill(a, line(a, "100.00", 0))
	path := "/v1/invoices/" + v.ID + "/write-off"
	o.Post("/v1/accounts/"+a+"/adjustments", `{"kind":"manual_credit","amount":"70","reason":"goodwill"}`, nil)
	o.expect("partly_paid 30.00", v)
	o.Refused(http.StatusBadRequest, http.MethodPost, path, `{"reason":"insolvent","amount":"30.01"}`)
	o.note(v, "write-off", `{"reason":"insolvent"}`)
	o.Refused(http.StatusConflict, http.MethodPost, path, `{"reason":"again"}`)
	o.expect("written_off 0.00", v)
	o.expectBalance(a, "0")
	o.verify()
}
