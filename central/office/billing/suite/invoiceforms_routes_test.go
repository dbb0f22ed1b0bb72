package suite_test

import (
	"bytes"
	"context"
	"encoding/csv"
	"fmt"
	"image"
	"image/png"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"meridian/central"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/testkit"
	"meridian/internal/format/pdf/pdftest"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

const (
	cent    money.Amount = money.Micro / 100
	percent              = tariff.Hundred / 100
)

func date(month time.Month, day int) time.Time {
	return time.Date(2027, month, day, 0, 0, 0, 0, time.UTC)
}

// logoFile is a PNG with transparency.
func logoFile() []byte {
	var file bytes.Buffer
	png.Encode(&file, image.NewNRGBA(image.Rect(0, 0, 48, 16)))
	return file.Bytes()
}

// formsWorld is a centre with three invoices of the run "r1" and a draft.
type formsWorld struct {
	*testkit.World
	anna                       testkit.Subscriber
	kiel, bonn, nowhere, draft *invoices.Invoice
	dates                      string // a query that selects them all
}

func startForms(t *testing.T, changes ...func(*central.Config)) *formsWorld {
	o := &formsWorld{World: testkit.Start(t, changes...)}
	o.Post("/v1/entities/default", map[string]any{"name": "Nordlicht Netz GmbH", "tax_id": "DE123456789",
		"address": map[string]string{"city": "Kiel", "country": "DE"}, "bank": map[string]string{"iban": "DE89370400440532013000"}}, nil)
	o.Post("/v1/entities/default/logo", map[string]any{"image": logoFile()}, nil)
	nemo, boris := o.Subscriber("Nemo", "nemo", "north", ""), o.Subscriber("Boris", "boris", "south", "")
	o.anna = o.Subscriber("Anna", "=1+1", "north", "")
	for customer, address := range map[string][4]string{
		o.anna.Customer: {"Lindenweg 7", "Kiel", "24103", "Germany"}, boris.Customer: {"Markt 1", "Bonn", "53111"},
	} {
		o.Post("/v1/customers/change", map[string]any{
			"customer": customer, "addresses": []map[string]string{{"street": address[0], "city": address[1], "postcode": address[2], "country": address[3]}},
		}, nil)
	}
	invoice := func(s testkit.Subscriber) *invoices.Invoice {
		return &invoices.Invoice{Account: s.Account, Currency: "EUR", Run: "r1", From: date(1, 1), To: date(1, 31),
			Lines: []invoices.Line{{Subscription: s.Subscription,
				Service: "Home 100", Kind: "usage", Offering: "home", Component: "traffic", Description: "Traffic",
				Exact: 1190 * cent, Amount: 1190 * cent, TaxRate: 19 * percent}}}
	}
	o.Tx(func(ctx context.Context, tx store.Tx) error {
		service := o.Server.Office().Invoices
		o.nowhere, o.bonn, o.kiel, o.draft = invoice(nemo), invoice(boris), invoice(o.anna), invoice(o.anna)
		if err := service.Issue(ctx, tx, []*invoices.Invoice{o.nowhere, o.bonn, o.kiel}); err != nil {
			return err
		}
		return service.SaveDrafts(ctx, tx, []*invoices.Invoice{o.draft})
	})
	o.dates = fmt.Sprintf("from=%s&to=%[1]s", o.kiel.Date.Format(time.DateOnly))
	return o
}

func fetch(t *testing.T, c *testkit.Client, path string) string {
	t.Helper()
	got := c.Do(http.MethodGet, path, "", nil)
	if got.Status != http.StatusOK {
		t.Fatalf("%s: status %d: %s", path, got.Status, got.Body)
	}
	return got.Body
}

//meridian:deep
func TestRoutesOfInvoiceForms(t *testing.T) {
	t.Parallel()
	o := startForms(t, func(c *central.Config) { c.Security.ExportsPerDay = 12 })
	path, finance := "/v1/invoices/"+o.kiel.ID, o.User("finance", access.Finance)

	step(t, o.World, "forms", func(t *testing.T) {
		file := fetch(t, o.Client, path+"/pdf")
		testkit.Contains(t, pdftest.Open(t, "stored", []byte(file)).Pages()[0], o.kiel.Number, "Lindenweg 7", "11.90 EUR", "DE89 3704")
		testkit.Contains(t, file, "/Subtype/Image")
		if page := o.Page(finance, "/console/invoices/"+o.kiel.ID+"/pdf"); page.Body != file ||
			page.Header.Get("Content-Disposition") != "attachment; filename="+o.kiel.Number+".pdf" {
			t.Errorf("the console hands over other bytes, or as %q", page.Header.Get("Content-Disposition"))
		}
		page := o.Page(finance, "/console/invoices/"+o.kiel.ID+"/html?language=ar")
		testkit.Contains(t, page.Body+page.Header.Get("Content-Security-Policy"), `dir="rtl"`, "data:image/png",
			"default-src 'none'; style-src 'unsafe-inline'")
		testkit.Contains(t, fetch(t, o.Client, "/v1/invoices/"+o.kiel.Number+"/ubl"), "<cbc:ID>"+o.kiel.Number,
			"Lindenweg 7", `<cbc:PayableAmount currencyID="EUR">11.90<`)
		testkit.Contains(t, fetch(t, o.Client, "/v1/invoices/"+o.draft.ID+"/html?lang=ru"), "черновик")
		o.Refused(http.StatusConflict, http.MethodGet, "/v1/invoices/"+o.draft.ID+"/ubl", nil)
		o.Refused(http.StatusNotFound, http.MethodGet, "/v1/invoices/unknown/pdf", nil)
		if got := o.Refused(http.StatusBadRequest, http.MethodGet, path+"/pdf?lang=de", nil); got.Field != "lang" {
			t.Errorf("an unknown language: %+v", got)
		}
		if page := o.Page(finance, "/console/invoices/unknown/pdf"); page.Status != http.StatusNotFound || !strings.Contains(page.Body, "<html") {
			t.Errorf("the console shows status %d: %.200s", page.Status, page.Body)
		}
	})

	step(t, o.World, "access", func(t *testing.T) {
		south, analyst := o.User("south", access.Finance, "south"), o.User("analyst", access.Analyst)
		for _, form := range []string{"/pdf", "/html", "/ubl", "/usage"} {
			south.Refused(http.StatusForbidden, http.MethodGet, path+form, nil)
			analyst.Refused(http.StatusForbidden, http.MethodGet, path+form, nil)
		}
		cashier := o.User("cashier", access.Cashier)
		cashier.Refused(http.StatusForbidden, http.MethodGet, "/v1/print-batch/pdf?run=r1", nil)
		testkit.Contains(t, o.Page(cashier, "/console/invoices/print?run=r1&export=pdf").Text(), "needs the permission customers:export")
		if page := fetch(t, cashier.Client, path+"/html"); strings.Contains(page, "Lindenweg") || !strings.Contains(page, "Anna") {
			t.Error("a cashier should see the name, and not the street")
		}
		testkit.Contains(t, fetch(t, south.Client, "/v1/print-batch?"+o.dates), `"documents":1,`)
		testkit.Contains(t, fetch(t, o.Client, "/v1/audit"), "customer/"+o.anna.Customer, o.kiel.Number)

		clerk := o.User("clerk", access.Finance)
		for range 4 {
			fetch(t, clerk.Client, "/v1/print-batch/pdf?run=r1")
		}
		clerk.Refused(http.StatusTooManyRequests, http.MethodGet, path+"/pdf", nil)
	})

	step(t, o.World, "print batch", func(t *testing.T) {
		for query, want := range map[string][]string{
			"run=r1":                 {o.kiel.Number, o.bonn.Number, o.nowhere.Number},
			o.dates + "&duplex=true": {o.kiel.Number, "", o.bonn.Number, "", o.nowhere.Number, ""},
		} {
			pages := pdftest.Open(t, "batch", []byte(fetch(t, o.Client, "/v1/print-batch/pdf?"+query))).Pages()
			if got := db.Column(pages, regexp.MustCompile(`INV-[-\d]+`).FindString); !slices.Equal(got, want) {
				t.Errorf("%s: the pages are of %q, want %q", query, got, want)
			}
		}
		o.Refused(http.StatusBadRequest, http.MethodGet, "/v1/print-batch/pdf", nil)
		o.Refused(http.StatusNotFound, http.MethodGet, "/v1/print-batch/pdf?run=r1&entity=other", nil)
		testkit.Contains(t, o.Page(finance, "/console/invoices/print?run=r1").Text(), "3 documents", "without a postal address: 1")
		testkit.Contains(t, o.Page(finance, "/console/invoices/print?from=2027-02-01&to=2027-01-01").Text(), "Choose a first and a last date")
		testkit.Contains(t, o.Page(finance, "/console/invoices/print?run=r1&export=pdf").Body, "%%EOF")
	})

	step(t, o.World, "usage", func(t *testing.T) {
		const rows = 2500 // more than a page
		o.Tx(func(ctx context.Context, tx store.Tx) error {
			if _, err := db.Exec(ctx, tx, "add charges", `INSERT INTO daily_charges (account, day, subscription, kind, offering, component, currency, invoice,
				amount, quantity, unit, first_at, last_at, period_start, period_end)
				SELECT $1, '2020-01-01'::DATE + n::INT4, $2, 'usage', 'home', 'traffic', 'EUR', CASE WHEN n = 0 THEN 'another' ELSE $3::TEXT END,
				4760, 1000, 'bytes', now(), now(), now(), now() FROM generate_series(0, $4::INT8) AS g (n)`,
				o.anna.Account, o.anna.Subscription, o.kiel.ID, rows); err != nil {
				return err
			}
			_, err := db.Exec(ctx, tx, "add sessions", `INSERT INTO network_sessions (subscription, started_at, region,
				nas, session_id, account, service, last_seen,
				seconds, bytes_in, bytes_out, cause, ipv4, ipv6, ipv6_prefixes, mac, calling_station, called_station, nas_port)
				SELECT $1, t, 'north', 'n', 's', $2, '', t, 60, 1, 2, 1, '', '', '', '', '', '4943155501', '' FROM unnest($3::TIMESTAMPTZ[]) AS g (t)`,
				o.anna.Subscription, o.anna.Account, []time.Time{date(1, 1).Add(-time.Second), date(2, 1).Add(-time.Second), date(2, 1)})
			return err
		})
		read := func(query string) [][]string {
			records, err := csv.NewReader(strings.NewReader(fetch(t, o.Client, path+"/usage"+query))).ReadAll()
			if err != nil {
				t.Fatal(err)
			}
			return records
		}
		want := []string{"2020-01-02", o.kiel.AccountNumber(), "'=1+1", "Home 100", "Traffic", "1000", "bytes", "0.00", "0.00476", "EUR"}
		if got := read("?lang=ru"); len(got) != rows+1 || got[0][2] != "Логин" || !slices.Equal(got[1], want) {
			t.Errorf("%d records, beginning with %q", len(got), got[:min(len(got), 2)])
		}
		if got := read("?by=session"); len(got) != 2 || !slices.Equal(got[1], []string{"2027-01-31T23:59:59Z", "'=1+1", "4943155501", "60", "2", "1"}) {
			t.Errorf("the sessions are %q", got)
		}
		finance.Refused(http.StatusForbidden, http.MethodGet, path+"/usage?by=session", nil)

		o.Exec(`INSERT INTO session_retention (id, kept_since) VALUES (1, $1)`, date(1, 2))
		if got := o.Refused(http.StatusConflict, http.MethodGet, path+"/usage?by=session", nil); got.Field != "by" {
			t.Errorf("a period whose sessions have expired: %+v", got)
		}
	})
}

//meridian:deep
func TestDeepBatchOfMoreThanAPageOfIDs(t *testing.T) {
	const count = 1100
	o := startForms(t)
	day := o.kiel.Date.AddDate(0, 0, 2)
	o.Tx(func(ctx context.Context, tx store.Tx) error {
		docs := make([]*invoices.Invoice, count)
		for i := range docs {
			docs[i] = &invoices.Invoice{Account: o.anna.Account, Currency: "EUR", Run: "r2", Date: day, Lines: []invoices.Line{{Exact: cent, Amount: cent}}}
		}
		return o.Server.Office().Invoices.Issue(ctx, tx, docs)
	})
	testkit.Contains(t, fetch(t, o.Client, fmt.Sprintf("/v1/print-batch?from=%s&to=%[1]s", day.Format(time.DateOnly))), fmt.Sprintf(`"documents":%d,`, count))
	pages := pdftest.Open(t, "large-batch", []byte(fetch(t, o.Client, "/v1/print-batch/pdf?run=r2"))).Pages()
	numbers := db.Column(pages, regexp.MustCompile(`INV-[-\d]+`).FindString)
	if len(pages) != count || !slices.IsSorted(numbers) || len(slices.Compact(numbers)) != count {
		t.Errorf("%d pages, or not each invoice once and in order", len(pages))
	}
}

//meridian:deep
func TestBrowserPrintBatchAndInvoice(t *testing.T) {
	o := startForms(t)
	b := o.Browser(access.Finance)
	b.Open("/console/invoices/print?" + o.dates)
	b.Tick("For printing on both sides", true)
	b.Click("Apply")
	b.See("3 documents")
	if pages := strings.Count(b.Download("Download PDF"), "/Type/Page/"); pages != 6 { // Download reads a file as text
		t.Errorf("the batch has %d pages, want 6", pages)
	}
	b.Check("print-batch")
	for _, language := range []string{"en", "ar"} {
		b.Open("/console/invoices/" + o.kiel.ID + "/html?language=" + language)
		b.See(o.kiel.Number, "Lindenweg 7")
		b.Axe()
		b.Screenshot("invoice-html-" + language)
	}
}
