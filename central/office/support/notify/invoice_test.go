package notify

import (
	"strings"
	"testing"
	"time"

	"meridian/central/office/billing/invoices"
	"meridian/central/office/kit/events"
	"meridian/central/office/kit/feature"
	"meridian/internal/pure/money"
	"meridian/internal/web"
)

func TestAPaidInvoiceAsksForNoPayment(t *testing.T) {
	s, issued := &Service{env: &feature.Env{Now: time.Now}, zone: time.UTC}, topicNamed("invoice.issued")
	message := func(template NotificationTemplate, name Channel, paid money.Amount) string {
		v := &invoices.Invoice{}
		v.Kind, v.Number, v.Total, v.Payments = invoices.KindInvoice, "N-7", 31*money.Micro, paid*money.Micro
		v.Due = time.Date(2027, time.June, 15, 0, 0, 0, 0, time.UTC)
		f := &facts{Event: &events.Event{}, invoice: v}
		f.account.Currency = "EUR"
		r := s.compose(f, issued, template, &channel{name: name})
		return r.Subject + "\n" + r.Body
	}
	nothing := map[string]string{"en": "nothing to pay", "ru": "Оплачивать его не нужно", "ar": "لا يوجد مبلغ مطلوب"}
	for _, l := range web.Languages() {
		edited := NotificationTemplate{l.Code, "{number} is due on {due}", "Send {amount_due} by {due}", "Pay by {due}"}
		for _, name := range Channels() {
			for _, template := range []NotificationTemplate{issued.standard(l.Code), edited} {
				got := message(template, name, 40)
				if strings.Contains(got, "2027") || !strings.Contains(got, nothing[l.Code]) || !strings.Contains(got, "N-7") {
					t.Errorf("a paid invoice, by %s: %q", name, got)
				}
				if got = message(template, name, 30); !strings.Contains(got, "2027") || strings.Contains(got, nothing[l.Code]) {
					t.Errorf("an unpaid invoice, by %s: %q", name, got)
				}
			}
		}
	}
	neutral := NotificationTemplate{"en", "Your bill", "Here is {number}.", "See {number}."}
	if got := message(neutral, Email, 40); got != "Your bill\nHere is N-7." {
		t.Errorf("a template that asks for no payment became %q", got)
	}
}
