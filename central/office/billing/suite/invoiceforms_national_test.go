package suite_test

import (
	"encoding/base64"
	"net/http"
	"strings"
	"testing"

	"meridian/central/core/access"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/billing/runs"
	"meridian/central/office/testkit"
	"meridian/central/office/testkit/portaltest"
	"meridian/internal/format/pdf/pdftest"
)

// taxWorld has a company for each seller's country.
type taxWorld struct {
	*billingWorld
	finance testkit.User
}

// company creates a legal entity and its customer, and an account with a charge of 1200.00 at 20 %. All have one id.
func (w taxWorld) company(id, currency, seller, buyer string) {
	w.Post("/v1/entities", `{"id":"`+id+`",`+seller+`}`, nil)
	w.Post("/v1/customers", `{"id":"`+id+`","kind":"company",`+buyer+`}`, nil)
	w.Post("/v1/accounts", `{"id":"`+id+`","customer":"`+id+`","currency":"`+currency+`"}`, nil)
	w.Post("/v1/accounts/"+id+"/billing-profile", `{"entity":"`+id+`"}`, nil)
	w.Post("/v1/accounts/"+id+"/adjustments", `{"kind":"manual_charge","amount":"1200.00","reason":"Cable","tax_code":"STD"}`, nil)
}

// invoice bills an account, and returns the document's path.
func (w taxWorld) invoice(account string) string {
	var billed runs.Billed
	w.Post("/v1/accounts/"+account+"/invoices", "{}", &billed)
	return "/v1/invoices/" + billed.ID
}

func (w taxWorld) note(path, kind, amount string) string {
	var note invoices.InvoiceSummary
	w.Post(path+"/"+kind+"-notes", `{"reason":"Outage","amount":"`+amount+`"}`, &note)
	return "/v1/invoices/" + note.ID
}

func (w taxWorld) forms(path string) string {
	var d invoices.InvoiceDetail
	w.Get(path, &d)
	for _, m := range d.Missing {
		d.Forms = append(d.Forms, "no:"+m.Field)
	}
	return strings.Join(d.Forms, " ")
}

func printed(t *testing.T, name, file string) string {
	t.Helper()
	return strings.Join(pdftest.Open(t, name, []byte(file)).Pages(), " ")
}

//meridian:deep
func TestTaxDocuments(t *testing.T) {
	t.Parallel()
	w := taxWorld{billingWorld: startBilling(t)}
	w.finance = w.User("finance", access.Finance)
	w.company("ru", "RUB", `"name":"ООО «Сеть»","tax_id":"77 0708 3893","tax_branch_code":"773601001",`+
		`"address":{"street":"ул. Лесная, 5","city":"Москва","country":"RU"}`,
		`"name":"АО «Лён»","tax_number":"7830002293","addresses":[{"kind":"billing","street":"а/я 7",`+
			`"city":"Тверь"},{"kind":"legal","street":"пр-т Мира, 18","city":"Тверь","country":"Россия"}]`)
	w.company("sa", "SAR", `"name":"Ufuq","tax_id":"310122393500003","address":{"street":"7420 King Fahd Road","city":"Riyadh","country":"SA"}`,
		`"name":"Al Noor","tax_number":"310987654300003"`)
	w.company("de", "EUR", `"name":"Nordlicht","tax_id":"DE136695976","address":{"country":"DE"}`,
		`"name":"Alpen GmbH","addresses":[{"street":"Ring 1","country":"Austria"}]`)
	w.setClock("03-02")
	step(t, w.World, "numbers", w.numbers)
	step(t, w.World, "Russia", w.russia)
	step(t, w.World, "Saudi Arabia", w.saudiArabia)
	step(t, w.World, "reverse charge", w.reverseCharge)
}

func (w taxWorld) numbers(t *testing.T) {
	for _, c := range [][3]string{
		{"/v1/entities/ru", `"name":"A","address":{"country":"RU"},"tax_id":"7707083894"`, "tax_id"},
		{"/v1/entities/ru", `"name":"A","address":{"country":"RU"},"tax_branch_code":"7736"`, "tax_branch_code"},
		{"/v1/entities/sa", `"name":"A","address":{"country":"SA"},"tax_id":"110122393500003"`, "tax_id"},
		{"/v1/customers/change", `"customer":"ru","tax_branch_code":"7830"`, "tax_branch_code"},
		{"/v1/customers/change", `"customer":"ru","tax_number":"7830002294","tax_branch_code":"783001001"`, "tax_number"},
	} {
		if got := w.Refused(http.StatusBadRequest, http.MethodPost, c[0], "{"+c[1]+"}"); got.Field != c[2] || got.Remedy == "" {
			t.Errorf("%s: %+v", c[1], got)
		}
	}
}

func (w taxWorld) russia(t *testing.T) {
	const lacks = "The customer's KPP is missing or not valid"
	w.Contains(w.Page(w.finance, "/console/customers/ru/billing").Text(), lacks)
	path := w.invoice("ru")
	page := strings.Replace(path, "/v1/", "/console/", 1)
	w.Equal("the forms", w.forms(path), "invoice no:buyer.tax_branch_code")
	w.Contains(printed(t, "ru-bill", fetch(t, w.Client, path+"/pdf")), "Счёт на оплату", "7707083893/773601001", "Одна тысяча двести рублей 00 копеек")
	w.Equal("the field", w.Refused(http.StatusConflict, http.MethodGet, path+"/pdf?form=upd", nil).Field, "buyer.tax_branch_code")
	w.Refused(http.StatusConflict, http.MethodPost, path+"/details", "{}")
	w.Contains(w.Page(w.finance, page).Text(), lacks, "Add the missing details")

	w.Post("/v1/customers/change", `{"customer":"ru","name":"АО «Хлопок»","tax_branch_code":"783001001"}`, nil)
	w.SubmitPage(w.finance, page+"/details")
	w.Equal("the forms", w.forms(path), "invoice act vat_invoice upd")
	w.Refused(http.StatusConflict, http.MethodPost, path+"/details", "{}")
	w.Equal("the field", w.Refused(http.StatusConflict, http.MethodGet, path+"/pdf?form=tax_invoice", nil).Field, "form")
	first := w.note(path, "credit", "120.00")
	files := map[string]string{first + "/pdf?form=upd": ""}
	for _, form := range []string{"act", "vat_invoice", "upd"} {
		files[path+"/pdf?form="+form] = ""
		w.Contains(printed(t, "ru-"+form, fetch(t, w.Client, path+"/pdf?form="+form)), "АО «Лён»",
			"7830002293/783001001", "пр-т Мира, 18", "1 000,00", "200,00", "1 200,00")
	}
	for target := range files {
		files[target] = fetch(t, w.Client, target)
	}

	// A second correction starts from the first.
	w.Contains(printed(t, "ru-second-note", fetch(t, w.Client, w.note(path, "credit", "240.00")+"/pdf?form=vat_invoice")),
		"1 080,00", "840,00", "(сумма строк Г) 200,00 Х 40,00 240,00")
	w.Contains(printed(t, "ru-debit", fetch(t, w.Client, w.note(path, "debit", "60.00")+"/pdf?form=upd")), "(сумма строк В) 50,00 Х 10,00 60,00")
	w.Post("/v1/entities/ru", `{"name":"Moved","address":{"country":"KZ"}}`, nil)
	w.Post("/v1/customers/change", `{"customer":"ru","tax_branch_code":"695001001","addresses":[]}`, nil)
	for target, file := range files {
		w.Equal(target+" is unchanged", fetch(t, w.Client, target) == file, true)
	}

	upd, own := files[path+"/pdf?form=upd"], strings.Replace(path, "/v1/", "/my/", 1)
	w.Contains(w.Page(w.finance, page).Body, page+"/pdf?form=upd")
	w.Equal("the console's file", w.Page(w.finance, page+"/pdf?form=upd").Body == upd, true)
	site := portaltest.New(t, w.Centre)
	me := site.SignIn("ru")
	w.Contains(me.Page(own).Body, own+"/pdf?form=upd")
	w.Equal("the customer's file", me.Page(own+"/pdf?form=upd").Body == upd, true)
	for name, file := range map[string]string{"ru-cashier": fetch(t, w.User("cashier", access.Cashier).Client, path+"/pdf?form=upd"),
		"ru-viewed": site.View(w.User("onlooker", access.Admin), "ru").Page(own + "/pdf?form=upd").Body} {
		w.Lacks(printed(t, name, file), "Мира", "7830002293", "783001001")
	}
	day := at("03-02").Format("2006-01-02")
	w.Contains(printed(t, "ru-batch", fetch(t, w.Client, "/v1/print-batch/pdf?form=act&from="+day+"&to="+day)), "Акт №", "Корректировочный акт №")
}

func (w taxWorld) saudiArabia(t *testing.T) {
	path := w.invoice("sa")
	w.Equal("the forms", w.forms(path), "invoice no:buyer.address")
	w.Lacks(printed(t, "sa-plain", fetch(t, w.Client, path+"/pdf")), "Tax Invoice")
	w.Post("/v1/customers/change", `{"customer":"sa","addresses":[{"street":"15 Prince Sultan Street","city":"Jeddah"}]}`, nil)
	w.Post(path+"/details", "{}", nil)
	w.Equal("the forms", w.forms(path), "tax_invoice")
	for _, c := range [][4]string{{"sa-invoice", path, "Tax Invoice", "\x04\x071200.00\x05\x06200.00"},
		{"sa-credit", w.note(path, "credit", "120.00"), "Tax Credit Note", "\x04\x06120.00\x05\x0520.00"}} {
		file := pdftest.Open(t, c[0], []byte(fetch(t, w.Client, c[1]+"/pdf")))
		code, err := base64.StdEncoding.DecodeString(file.QR(1))
		testkit.Must(t, err)
		w.Contains(file.Pages()[0], c[2], "310987654300003", "15 Prince Sultan Street", "1,000.00 SAR")
		w.Contains(string(code), "\x01\x04Ufuq\x02\x0f310122393500003\x03\x14"+at("03-02").Format("2006-01-02T"), c[3])
	}

	// An earlier release stored no edition, and its PDF stays as it was.
	w.Exec(`UPDATE invoices SET seller = replace(seller, ',"edition":2', '') WHERE entity = 'sa'`)
	w.Equal("the forms", w.forms(path), "invoice tax_invoice")
	w.Lacks(printed(t, "sa-earlier", fetch(t, w.Client, path+"/pdf")), "Tax Invoice")
	w.Contains(printed(t, "sa-asked", fetch(t, w.Client, path+"/pdf?form=tax_invoice")), "Tax Invoice")
}

func (w taxWorld) reverseCharge(t *testing.T) {
	const profile = "/v1/accounts/de/billing-profile"
	w.Contains(w.Refused(http.StatusBadRequest, http.MethodPost, profile, `{"reverse_charge":true}`).Message, "customer's INN or VAT number")
	w.Post(profile, `{"tax_exemption":"Reverse charge, Article 196"}`, nil) // as before there was a flag
	path := w.invoice("de")
	w.Equal("the field", w.Refused(http.StatusConflict, http.MethodGet, path+"/ubl", nil).Field, "buyer.tax_number")
	w.Post("/v1/customers/change", `{"customer":"de","tax_number":"atu 13585627"}`, nil)
	w.Post(path+"/details", "{}", nil)
	for _, document := range []string{path, w.note(path, "credit", "100.00")} {
		w.Contains(fetch(t, w.Client, document+"/ubl"), "<cbc:ID>AE<", "VATEX-EU-AE", "Reverse charge, Article 196", ">DE136695976<", ">ATU13585627<")
		w.Contains(printed(t, "reverse-charge", fetch(t, w.Client, document+"/pdf")), "Reverse charge: the customer accounts", "DE136695976", "atu 13585627")
	}
	for _, c := range [][2]string{{"false", ""}, {"true", "Reverse charge"}} {
		var p runs.AccountBilling
		w.Post(profile, `{"reverse_charge":`+c[0]+`}`, &p)
		w.Equal("the exemption", p.Exemption, c[1])
	}
}
