package suite_test

import (
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"sync"
	"testing"

	"meridian/central"
	"meridian/central/core/accounts/imports"
	"meridian/central/office/customers/records"
	"meridian/central/office/customers/records/normal"
	"meridian/central/office/testkit"
)

// subscriber creates a customer, an account and a subscription, which all have the id of the login.
func subscriber(c *testkit.World, id, name, region string, more object) {
	row := object{
		"customer_id": id, "account_id": id, "subscription_id": id, "login": id, "name": name, "password": "secret",
		"region": region, "offering": "home",
	}
	for key, value := range more {
		row[key] = value
	}
	c.Import(row)
}

func get(c *testkit.Client, id string) (out records.Customer) {
	c.Get("/v1/customers/"+id, &out)
	return out
}

// listed returns the ids in all pages of a list, separated by spaces.
func listed(c *testkit.Client, path string) string {
	var ids []string
	for after := ""; ; {
		var page struct {
			Items []struct{ ID string }
			Next  string
		}
		c.Get(path+"&after="+url.QueryEscape(after), &page)
		for _, item := range page.Items {
			ids = append(ids, item.ID)
		}
		if after = page.Next; after == "" {
			return strings.Join(ids, " ")
		}
	}
}

// finds checks the sorted results of searches.
func finds(t *testing.T, c *testkit.Client, want map[string]string) {
	t.Helper()
	for q, ids := range want {
		got := strings.Fields(listed(c, "/v1/customers?q="+url.QueryEscape(q)))
		if slices.Sort(got); strings.Join(got, " ") != ids {
			t.Errorf("%q finds %q, want %q", q, got, ids)
		}
	}
}

func TestProfileIsMaskedAndChangedFieldByField(t *testing.T) {
	c := testkit.Shared(t)
	var made records.Created
	c.Post("/v1/customers", `{"id":"ann","kind":"individual","name":"Ann Lee","phones":["+44 7700 900823","+447700900823"],"emails":["Ann@example.com"],
		"addresses":[{"street":"1 Mill Lane","city":"York","postcode":"YO1 7HH"}],"document":{"number":"AB 123456"},"tax_number":"7712345678",
		"language":"EN","credit_class":"A","tags":["VIP","vip"],"consents":{"marketing_sms":true},"open_account":true}`, &made)
	got := get(c.Client, "ann")
	summary := fmt.Sprint(got.Phones, got.Emails, got.Addresses, *got.Document, got.TaxNumber, got.Tags, got.Language)
	if want := "[+447•••••••23] [A•••@example.com] [{home ••• York  }] {passport •••56   }•••78[vip]en"; summary != want {
		t.Errorf("got  %s\nwant %s", summary, want)
	}
	if _, ok := normal.AccountNumber(got.Accounts[0].Number); !ok || got.Accounts[0].ID != made.Account || got.Accounts[0].Payer != "ann" {
		t.Errorf("the account is %+v", got.Accounts)
	}

	c.Post("/v1/customers/change", `{"customer":"ann","phones":["020 7946 0000"],"tags":[],"consents":{"marketing_sms":false}}`, nil)
	var revealed records.Personal
	c.Get("/v1/customers/ann/personal", &revealed)
	got = get(c.Client, "ann")
	if !slices.Equal(revealed.Phones, []string{"02079460000"}) || revealed.Document.Number != "AB 123456" || got.Tags != nil || got.CreditClass != "A" ||
		len(got.Consents) != 1 || got.Consents[0].Given || got.Consents[0].By != "admin" {
		t.Errorf("after the change: %+v, %+v", revealed, got)
	}
	finds(t, c.Client, map[string]string{"0823": "", "0000": "ann", "ab123456": "ann", "77 1234 5678": "ann"})
	if history := c.Texts(`SELECT data FROM events WHERE kind = 'customer.changed'
		AND customer = 'ann'`); !slices.Equal(history, []string{`{"fields":"tags,consents,phones"}`}) {
		t.Errorf("the history has %q", history)
	}

	for fields, field := range map[string]string{
		`"phones":["call me"]`: "phones", `"emails":["Ann <a@example.com>"]`: "emails", `"language":"not one"`: "language", `"tags":["a,b"]`: "tags",
		`"consents":{"anything":true}`: "consents", `"document":{"issued_by":"York"}`: "document.number", `"tax_number":"•••78"`: "tax_number",
		`"addresses":[{"kind":"moon","city":"x"}]`: "addresses[0].kind", `"unit":"branch"`: "unit", `"name":""`: "name",
	} {
		if got := c.Refused(http.StatusBadRequest, http.MethodPost, "/v1/customers/change",
			`{"customer":"ann",`+fields+`}`); got.Field != field || got.Remedy == "" {
			t.Errorf("%s: %+v", fields, got)
		}
	}
}

func TestServerWithoutTheDataKeyServesNamesAndLosesNothing(t *testing.T) {
	t.Parallel()
	c := testkit.Start(t)
	c.Post("/v1/customers", `{"id":"ann","kind":"individual","name":"Ann Lee","phones":["+447700900123"]}`, nil)
	keyless := func(cfg central.Config) central.Config { cfg.DataKeyFile = ""; return cfg }
	other := testkit.Serve(t, keyless(c.Config))
	other.Post("/v1/customers/change", `{"customer":"ann","name":"Ann Berg","tags":["vip"]}`, nil)
	if got := get(other.Client, "ann"); !got.Locked || got.Phones != nil {
		t.Errorf("without the key: %+v", got)
	}
	finds(t, other.Client, map[string]string{"berg": "ann", "0123": ""})
	for _, refusal := range []testkit.Refusal{
		other.Refused(http.StatusConflict, http.MethodPost, "/v1/customers/change", `{"customer":"ann","phones":[]}`),
		other.Refused(http.StatusConflict, http.MethodPost, "/v1/customers", `{"kind":"individual","name":"Bo","emails":["bo@example.com"]}`),
		other.Refused(http.StatusConflict, http.MethodPost, "/v1/customers/ann/erase", nil),
	} {
		if !strings.Contains(refusal.Remedy, "data_key_file") {
			t.Errorf("%+v", refusal)
		}
	}
	finds(t, c.Client, map[string]string{"+447700900123": "ann"})
}

func TestRowsOfAnEarlierReleaseAreFoundAndNumbered(t *testing.T) {
	t.Parallel()
	c := testkit.Start(t)
	subscriber(c, "new", "Olga Smirnova", "north", nil)
	c.Exec(`INSERT INTO customers (id, kind, name, created_at) VALUES ('old', 'individual', 'Omar Haddad', 1)`)
	c.Exec(`INSERT INTO accounts (id, customer, currency, created_at) SELECT 'old' || n::TEXT, 'old', 'EUR', 1 FROM generate_series(1, 600) AS n`)
	c.Exec(`UPDATE customers SET name = 'Olga Orlova' WHERE id = 'new'`)
	finds(t, c.Client, map[string]string{"haddad om": "old", "orlova": "new"})

	var wg sync.WaitGroup
	for range 8 {
		wg.Go(func() { c.Post("/v1/accounts", `{"customer":"new"}`, nil) })
	}
	c.Upgrade("accounts.numbers", "customers.names")
	wg.Wait()
	c.Equal("rows that are not indexed or numbered",
		len(c.Texts(`SELECT id FROM customers WHERE name <> indexed_name UNION ALL SELECT id FROM accounts WHERE number IS NULL`)), 0)
	finds(t, c.Client, map[string]string{"haddad om": "old", "orlova": "new", "smirnova": ""})
	for _, number := range c.Texts(`SELECT number::TEXT FROM accounts`) {
		if _, ok := normal.AccountNumber(number); !ok || len(number) != 6 {
			t.Fatalf("an account has the number %s", number)
		}
	}
}

func TestImportStoresContacts(t *testing.T) {
	c := testkit.Shared(t)
	row := func(login, customer, phone, email string) imports.Row {
		return imports.Row{
			Name: "Name " + customer, Login: login, Password: "secret", Offering: "metered", Region: "north",
			CustomerID: customer, Phone: phone, Email: email,
		}
	}
	run := func(rows ...imports.Row) (out imports.Result) {
		c.Post("/v1/imports/subscribers", object{"rows": rows}, &out)
		return out
	}
	got := run(row("l1", "ida", "+7 916 123-45-67; 555 0101", "ida@example.com"), row("l2", "ida", "555 0202", ""),
		row("l3", "bo", "", ""), row("l4", "cy", "none", ""))
	if len(got.Imported) != 3 || len(got.Errors) != 1 || got.Errors[0].Row != 3 || got.Errors[0].Field != "phone" {
		t.Fatalf("%+v", got)
	}
	number := get(c.Client, "bo").Accounts[0].Number
	finds(t, c.Client, map[string]string{"89161234567": "ida", "0101": "ida", "0202": "ida", "ida@example.com": "ida", "name": "bo ida", number: "bo"})

	// A repeated import fills in what an earlier one had no column for, and undoes no correction.
	c.Post("/v1/customers/change", `{"customer":"ida","phones":[],"emails":[]}`, nil)
	if got := run(row("l1", "ida", "555 0101", ""), row("l3", "bo", "555 0303", "")); got.Unchanged != 2 {
		t.Fatalf("%+v", got)
	}
	finds(t, c.Client, map[string]string{"0101": "", "0303": "bo"})
}

func TestCompanyTreeAndPayers(t *testing.T) {
	c := testkit.Shared(t)
	for _, fields := range []string{
		`"id":"hq"`, `"id":"york","parent":"hq"`, `"id":"it","parent":"york","unit":"department"`,
		`"id":"bath","parent":"hq"`, `"id":"rival"`,
	} {
		c.Post("/v1/customers", `{"kind":"company","name":"Acme",`+fields+`}`, nil)
	}
	c.Post("/v1/accounts", `{"id":"a","customer":"it"}`, nil)
	c.Post("/v1/accounts/a/payer", `{"payer":"york"}`, nil)
	tree := func() (out string) {
		var s records.Structure
		c.Get("/v1/customers/it/structure", &s)
		for _, u := range s.Units {
			out += fmt.Sprint(" ", u.Depth, u.ID)
			for _, a := range u.Accounts {
				out += "<" + a.Payer
			}
		}
		return out
	}
	if got := tree(); got != " 0hq 1bath 1york 2it<york" {
		t.Error(got)
	}
	c.Refused(http.StatusBadRequest, http.MethodPost, "/v1/accounts/a/payer", `{"payer":"bath"}`)
	c.Refused(http.StatusBadRequest, http.MethodPost, "/v1/customers/change", `{"customer":"hq","parent":"it"}`)
	c.Refused(http.StatusBadRequest, http.MethodPost, "/v1/customers", `{"kind":"individual","name":"Ann","parent":"hq"}`)
	c.Refused(http.StatusNotFound, http.MethodPost, "/v1/customers", `{"kind":"company","name":"Lost","parent":"nobody"}`)
	c.Refused(http.StatusConflict, http.MethodPost, "/v1/customers/change", `{"customer":"it","parent":"bath"}`)
	c.Refused(http.StatusConflict, http.MethodPost, "/v1/customers/hq/erase", nil)
	c.Post("/v1/customers/change", `{"customer":"york","parent":"rival"}`, nil)
	if got := tree(); got != " 0rival 1york 2it<york" {
		t.Error(got)
	}
}

func TestAKeyThatIsRepeatedInARowIsRefused(t *testing.T) {
	c := testkit.Shared(t)
	refused := c.Refused(http.StatusBadRequest, http.MethodPost, "/v1/imports/subscribers",
		`{"rows":[{"login":"a"},{"status":"active","ſtatus":"blocked"}]}`)
	c.Equal("the field", refused.Field, "rows[1].status")
	c.Contains(refused.Message, "is repeated")
}
