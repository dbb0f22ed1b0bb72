package suite_test

import (
	"strings"

	"meridian/central/office/testkit/portaltest"
	"meridian/internal/format/pdf/pdftest"
)

func (w walletWorld) maskedInvoice() {
	const street, postcode, taxNumber, email = "Quince Lane 7", "LS1 4AP", "DE136695976", "masha@example.net"
	me := w.customer("masha", "")
	w.Post("/v1/customers/change", object{"customer": me.ids.Customer, "tax_number": taxNumber, "emails": []string{email},
		"addresses": []object{{"street": street, "postcode": postcode, "city": "Leeds"}}}, nil)
	me.Client = w.site.SignIn(me.ids.Customer) // the new address has ended the session
	v := w.issue(me.ids.Customer, me.ids.Account)
	read := func(name string, c *portaltest.Client) string {
		return strings.Join(pdftest.Open(w.T, name, []byte(c.Page("/my/invoices/"+v.ID+"/pdf").Body)).Pages(), " ")
	}
	viewed := read("viewed", w.site.View(w.User("onlooker", "admin"), me.ids.Customer))
	w.see(viewed, v.Number, "Customer masha")
	w.see(read("own", me.Client), street, postcode, taxNumber)
	for _, private := range []string{street, postcode, taxNumber, email} {
		if strings.Contains(viewed, private) {
			w.T.Errorf("the agent sees %q", private)
		}
	}
}
