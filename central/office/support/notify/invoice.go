package notify

import "strings"

// withNothingToPay adapts the template of invoice.issued to an invoice that is already paid, such as a prepaid
// customer's. Each text that names the amount due or the due date is replaced, also if staff have written it.
func withNothingToPay(t NotificationTemplate) NotificationTemplate {
	paid := phrase(t.Language, "nothing_to_pay")
	if asksForPayment(t.Subject) {
		t.Subject = topicNamed("invoice.issued").standard(t.Language).Subject
	}
	if asksForPayment(t.Text) {
		t.Text = phrase(t.Language, "greeting") + "\n\n" + paid
	}
	if asksForPayment(t.SMS) {
		t.SMS = paid
	}
	return t
}

func asksForPayment(text string) bool {
	return strings.Contains(text, "{amount_due}") || strings.Contains(text, "{due}")
}
