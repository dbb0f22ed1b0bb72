package pages

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/a-h/templ"

	"meridian/central/api"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/customers/records"
	"meridian/central/office/kit/console"
	"meridian/internal/pure/money"
	"meridian/internal/web"
)

// typedAmount reads the form's amount. most is empty if there is no limit.
func typedAmount(r *console.Request, d *detail, most string) string {
	text := r.Form.Decimal("amount")
	sum, err := money.Parse(text)
	limit, noLimit := money.Parse(most)
	switch {
	case strings.Contains(text, ",") || err != nil || sum <= 0:
		r.Form.Fail("amount", web.T(r, "Enter an amount above zero, such as 25.00."))
	case sum%money.Currency(d.Currency).MinorUnit() != 0:
		r.Form.Fail("amount", web.T(r, "This amount has too many decimals for {currency}.", d.Currency))
	case noLimit == nil && sum > limit && !r.Form.Confirmed(): // a repeated confirmation must reach the API, which knows its key
		r.Form.Fail("amount", web.T(r, "Enter at most {amount}.", web.Money(r, most, d.Currency)))
	}
	return invoices.AmountText(sum, money.Currency(d.Currency))
}

// correction is a form with an amount and a reason, which shows its effect before it is sent.
type correction struct {
	heading, route string
	initial, most  string // of the amount
	amountHint     string
	reasonHint     string
	extra          templ.Component
	body           func(amount string) any
	// effect says what the request will do. It reports false if the form must be corrected.
	effect func(amount string, body any) (templ.Component, bool)
	done   string
	next   string // the page that follows, if it is not the result's
}

func (c correction) serve(r *console.Request, d *detail) error {
	f, back := r.Form, web.Path(listPath, d.ID)
	if !r.Submitted() {
		f.Set("amount", c.initial)
	} else if !f.WentBack() && f.Require(r, "amount", "reason") {
		amount := typedAmount(r, d, c.most)
		body, result := c.body(amount), summary{ID: d.ID}
		if f.Confirmed() && r.Submit(web.Path(apiPath, d.ID, c.route), body, &result) {
			return r.Redirect(cmp.Or(c.next, web.Path(listPath, result.ID)), c.done)
		}
		if !f.Failed() {
			if effect, ok := c.effect(amount, body); ok {
				return r.Render(c.heading, subHeader(r, d, c.heading),
					panel(inside(f.Confirm(web.Confirmation{Label: c.heading, Back: true, Cancel: back}), effect,
						web.Facts(web.Fact{Label: web.T(r, "Reason"), Value: web.Text(f.Get("reason"))}))))
			}
		}
	}
	return r.Render(c.heading, subHeader(r, d, c.heading), panel(inside(f.Post(""),
		f.Input(web.Field{Name: "amount", Label: web.T(r, "Amount with tax"), Type: "decimal", Unit: d.Currency, Required: true, Hint: c.amountHint}), c.extra,
		f.Input(web.Field{Name: "reason", Label: web.T(r, "Reason"), Required: true, Autofocus: c.initial != "", Hint: c.reasonHint}),
		web.Submit(web.T(r, "Continue"), back))))
}

func irreversible(r *console.Request, text string) templ.Component {
	return web.Notice(web.Warn, web.T(r, "This cannot be undone."), text)
}

// creditPage credits the whole document, or the line that the parameter line names.
func creditPage(r *console.Request, d *detail) error {
	most, hint := d.Creditable, web.T(r, "Leave it as it is to credit all that is left. A smaller amount is spread over the lines.")
	n, _ := strconv.Atoi(r.Query("line")) // anything else is the whole document
	if n >= 1 && n <= len(d.Lines) {
		most, hint = d.Lines[n-1].Creditable, web.T(r, "For the line: {text}", describe(r, &d.Lines[n-1]))
	} else {
		n = 0
	}
	return correction{
		heading: web.T(r, "Issue credit note"), route: "credit-notes", initial: most, most: most, amountHint: hint,
		reasonHint: web.T(r, "It is printed on the note. Leave personal data out."), done: web.T(r, "The credit note was issued."),
		body: func(amount string) any {
			if n > 0 {
				return invoices.CreditNoteRequest{Reason: r.Form.Get("reason"), Lines: []invoices.CreditNoteLine{{Line: n, Amount: amount}}}
			}
			return invoices.CreditNoteRequest{Reason: r.Form.Get("reason"), Amount: amount}
		},
		effect: func(amount string, body any) (templ.Component, bool) {
			var note detail
			ok := r.Submit(web.Path(apiPath, d.ID, "credit-notes", "preview"), body, &note)
			return web.Group(
				irreversible(r,
					web.T(r, "The account is credited with {amount}. What was already paid of it becomes credit for other invoices.",
						web.Money(r, amount, d.Currency))),
				lineTable(r, &note, note.Lines), taxTable(r, &note)), ok
		},
	}.serve(r, d)
}

func debitPage(r *console.Request, d *detail) error {
	var rates []web.Option
	for i := range d.Lines {
		l := &d.Lines[i]
		if label := rate(r, l.TaxCategory, l.TaxPercent); l.TaxCategory != invoices.TaxOutside &&
			!slices.ContainsFunc(rates, func(o web.Option) bool { return o.Label == label }) {
			rates = append(rates, web.Option{Value: strconv.Itoa(l.Line), Label: label})
		}
	}
	rates = append(rates, web.Option{Value: "0", Label: web.T(r, "No tax")})
	chosen := rates[max(slices.IndexFunc(rates, func(o web.Option) bool { return o.Value == r.Form.Get("tax_like_line") }), 0)]
	r.Form.Set("tax_like_line", chosen.Value)
	like, _ := strconv.Atoi(chosen.Value) // written by Itoa
	return correction{
		heading: web.T(r, "Issue debit note"), route: "debit-notes",
		extra:      r.Form.Radios(web.Field{Name: "tax_like_line", Label: web.T(r, "Tax"), Options: rates, Required: true}),
		reasonHint: web.T(r, "It is printed on the note. Leave personal data out."), done: web.T(r, "The debit note was issued."),
		body: func(amount string) any {
			return invoices.DebitNoteRequest{Reason: r.Form.Get("reason"), Amount: amount, TaxLike: &like}
		},
		effect: func(amount string, _ any) (templ.Component, bool) {
			return web.Group(
				irreversible(r, web.T(r, "The account is charged {amount}. If it lacks the money, the service may stop.", web.Money(r, amount, d.Currency))),
				web.Facts(web.Fact{Label: web.T(r, "Tax"), Value: web.Text(chosen.Label)})), true
		},
	}.serve(r, d)
}

func writeOffPage(r *console.Request, d *detail) error {
	hint, text := web.T(r, "For debt that will not be paid. If the invoice is wrong, issue a credit note."),
		web.Mark("The customer no longer owes {amount}. It is booked as bad debt, and its tax stays payable.")
	if !d.Kind.IsDocument() {
		hint, text = "", web.Mark("The customer no longer owes {amount}. It is booked as bad debt.")
	}
	suspended, next := invoices.AfterWriteOff(r, d.Customer, d.Account)
	return correction{
		next:    next,
		heading: web.T(r, "Write off"), route: "write-off", initial: d.Open, most: d.Open, done: web.T(r, "The amount was written off."),
		amountHint: hint,
		body:       func(amount string) any { return invoices.InvoiceWriteOff{Reason: r.Form.Get("reason"), Amount: amount} },
		effect: func(amount string, _ any) (templ.Component, bool) {
			return web.Group(irreversible(r, web.T(r, text, web.Money(r, amount, d.Currency))), suspended), true
		},
	}.serve(r, d)
}

func assignPage(r *console.Request, d *detail) error {
	f, back, heading := r.Form, web.Path(listPath, d.ID), web.T(r, "Assign a payment")
	if r.Submitted() && f.Require(r, "payment") && r.Submit(web.Path(apiPath, d.ID, "payments"), invoices.PaymentAssignment{Payment: f.Get("payment")}, nil) {
		return r.Redirect(back, web.T(r, "The payment was assigned to this invoice."))
	}
	var list api.List[records.Payment]
	if err := r.Get(web.URL("/v1/payments", "account", d.Account, "limit", "20"), &list); err != nil {
		return err
	}
	var options []web.Option
	for i := range list.Items {
		if p := &list.Items[i]; cmp.Or(p.Reversed, "0") != p.Amount {
			options = append(options, web.Option{Value: p.ID, Label: web.Join(r, web.Money(r, p.Amount, p.Currency), web.Date(r, p.At)), Hint: p.Reference})
		}
	}
	if len(options) == 0 {
		return r.Render(heading, subHeader(r, d, heading), panel(web.Empty(web.T(r, "This account has no payment yet."))))
	}
	return r.Render(heading, subHeader(r, d, heading), panel(inside(f.Post(""),
		web.Notice(web.Info, "", web.T(r, "The payment will pay this invoice first. The invoices that it paid before may be open again.")),
		f.Radios(web.Field{Name: "payment", Label: web.T(r, "Payment"), Options: options, Required: true}), web.Submit(heading, back))))
}
