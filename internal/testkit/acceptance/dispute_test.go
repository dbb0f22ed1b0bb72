package acceptance

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"meridian/central/office/billing/invoices"
	"meridian/central/office/billing/runs"
	"meridian/central/office/customers/care/status"
	"meridian/central/office/testkit"
)

// A fee that the region has refunded cannot be credited again, by an open dispute or by a new one.
func TestDeepARefundedFeeIsNotCreditedAgain(t *testing.T) {
	t.Parallel()
	d := &careDesk{host: newHost(t)}
	d.serveNew()
	d.write("plans.yaml", strings.Replace(leaverPlan, "cancel: none", "cancel: full", 1))
	d.run("meridian ctl catalog publish --dir billing plans.yaml")
	d.api = testkit.NewClient(t, d.expose("8080"), readFile(t, d.dir, "billing", "keys", "admin.token"))
	anna := d.api.Sell(testkit.Sale{
		Name: "Anna", Login: "anna", Password: "first", Region: "main", Offering: "fixed", Deposit: "25.00", PayFirst: true,
	})
	d.customer, d.account = anna.Customer, anna.Account
	d.awaitService(status.Ready, "")

	invoice := d.bill("20.00").ID
	dispute := map[string]any{"invoice": invoice, "line": 1, "text": "It never worked."}
	var ticket struct{ ID string }
	d.api.Post("/v1/tickets/disputes", dispute, &ticket)
	d.api.Post("/v1/orders", map[string]string{"subscription": anna.Subscription, "action": "terminate"}, nil)
	eventually(t, patience, func() error {
		var v invoices.InvoiceDetail
		if d.api.Get("/v1/invoices/"+invoice, &v); v.Credited != "20.00" {
			return fmt.Errorf("the refund has no credit note: %+v", v)
		}
		return nil
	})

	path := "/v1/tickets/" + ticket.ID + "/dispute/"
	if got := d.api.Refused(http.StatusConflict, http.MethodPost, path+"credit", "{}"); !strings.Contains(got.Message, "refunded already") {
		t.Errorf("crediting: %+v", got)
	}
	d.api.Post(path+"withdraw", "{}", nil)
	if got := d.api.Refused(http.StatusConflict, http.MethodPost, "/v1/tickets/disputes", dispute); !strings.Contains(got.Message, "no charge left") {
		t.Errorf("disputing again: %+v", got)
	}
}

func (d *careDesk) awaitUnbilled(total string) (p runs.InvoicePreview) {
	d.t.Helper()
	eventually(d.t, patience, func() error {
		if d.api.Post("/v1/accounts/"+d.account+"/invoice-preview", nil, &p); p.Total != total {
			return fmt.Errorf("want %s, and the preview is %+v", total, p)
		}
		return nil
	})
	return p
}

// bill issues an invoice as soon as the unbilled charges have a total.
func (d *careDesk) bill(total string) (v runs.Billed) {
	d.t.Helper()
	d.api.Post("/v1/accounts/"+d.account+"/invoices", map[string]any{"until": d.awaitUnbilled(total).Until}, &v)
	return v
}
