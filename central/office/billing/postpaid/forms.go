package postpaid

import (
	"cmp"
	"strconv"

	"github.com/a-h/templ"

	"meridian/central/api"
	"meridian/central/core/access"
	"meridian/central/core/payments"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/customers/care/frame"
	"meridian/central/office/kit/console"
	"meridian/internal/pure/money"
	"meridian/internal/web"
)

// amountOf reads an amount that the API has sent. An absent one is zero.
func amountOf(text string) money.Amount {
	amount, _ := money.Parse(text)
	return amount
}

// wholeNumber reads an optional field. If it holds no number, the form gets an error.
func wholeNumber(r *console.Request, field string) int64 {
	n, err := strconv.ParseInt(cmp.Or(r.Form.Decimal(field), "0"), 10, 64)
	if err != nil || n < 0 {
		r.Form.Fail(field, web.T(r, "Enter a whole number of days."))
	}
	return n
}

// typedAmount reads the field amount with a parser of the routes, so that a mistake shows before the confirmation.
func (v view) typedAmount(parse func(string, money.Currency) (money.Amount, error)) money.Amount {
	amount, err := parse(v.Form.Decimal("amount"), money.Currency(v.credit.Currency))
	v.Check(err)
	return amount
}

// show renders a form of the account, below its balance.
func (v view) show(title string, form templ.Component, fields ...templ.Component) error {
	head := web.Header(web.Head{Title: title, Back: web.Action{Label: frame.Title(v, v.customer), Href: v.link("credit")}})
	return v.Render(title, head, formPanel(form, append([]templ.Component{web.Facts(v.balanceFacts()...)}, fields...)...))
}

func (v view) confirm(title, label string, effects ...templ.Component) error {
	if v.account.Region != "" && !v.account.Live {
		effects = append(effects,
			web.Notice(web.Warn, "",
				web.T(v, "Region {region} does not respond. The change is booked now, and reaches the service when the region is back.", v.account.Region)))
	}
	return v.show(title, v.Form.Confirm(web.Confirmation{Label: label, Back: true, Cancel: v.link("credit")}), effects...)
}

func limitPage(v view) error {
	var classes api.List[CreditClass]
	if err := v.Get("/v1/credit-classes", &classes); err != nil {
		return err
	}
	f, c, title := v.Form, v.credit, web.T(v, "Account type and credit limit")
	if !v.Submitted() {
		f.Set("mode", "postpaid")
		f.Set("kind", c.defaultKind())
		if f.Set("class", c.Class.ID); c.Postpaid {
			f.Set("amount", c.CreditLimit)
		}
	}
	var options []web.Option
	chosen := c.Class
	for _, k := range classes.Items {
		if k.Currency == c.Currency || k.ID == c.Class.ID {
			options = append(options, web.Option{Value: k.ID, Label: web.Join(v, className(v, k), web.Money(v, k.Limit, k.Currency))})
		}
		if k.ID == f.Get("class") {
			chosen = k
		}
	}
	if v.Submitted() && !f.WentBack() && f.Require(v, "mode") {
		if done, err := submitLimit(v, title, chosen); done {
			return err
		}
	}
	return v.show(title, f.Post(""),
		f.Radios(web.Field{Name: "mode", Label: web.T(v, "Account type"), Required: true, Options: []web.Option{
			{Value: "postpaid", Label: modeName(v, true), Hint: web.T(v, "Service works on credit, and is paid by invoice.")},
			{Value: "prepaid", Label: modeName(v, false), Hint: web.T(v, "Service works while the account has money.")}}}),
		f.Select(web.Field{Name: "class", Label: web.T(v, "Credit class"), Options: options, Required: true}),
		v.limitKindField(),
		f.Input(web.Field{
			Name: "amount", Label: web.T(v, "Credit limit"), Type: "decimal", Unit: c.Currency,
			Hint: web.T(v, "For postpaid only. Leave it empty for the limit of the class."),
		}),
		web.Submit(web.T(v, "Continue"), v.link("credit")))
}

// submitLimit shows what a change will do, or makes it. It reports false if the form must be corrected.
func submitLimit(v view, title string, class CreditClass) (bool, error) {
	f, postpaid := v.Form, v.Form.Get("mode") == "postpaid"
	route, in, limit := "prepaid", map[string]string{"class": f.Get("class")}, money.Amount(0)
	if postpaid {
		in["kind"] = cmp.Or(f.Get("kind"), v.credit.defaultKind())
		if route, limit = "credit-limit", amountOf(class.Limit); f.Get("amount") != "" {
			limit = v.typedAmount(func(text string, c money.Currency) (money.Amount, error) { return parseAmount("amount", text, c) })
			in["amount"] = limit.String()
		}
	}
	switch {
	case f.Failed():
		return false, nil
	case f.Confirmed():
		if !v.Submit(v.route(route), in, nil) {
			return false, nil
		}
		return true, v.Redirect(v.link("credit"), web.T(v, "The account's credit was changed."))
	}
	left := amountOf(v.credit.Balance) + limit + amountOf(v.credit.Promised)
	if in["kind"] == usageLimit {
		left += amountOf(v.credit.UncountedFees)
	}
	newLimit := web.Text(v.money(limit.String())).WithNote(limitKindName(v, in["kind"]))
	effects := []templ.Component{web.Facts(
		web.Fact{Label: web.T(v, "New terms"), Value: web.Text(web.Join(v, modeName(v, postpaid), className(v, class)))},
		web.Fact{Label: web.T(v, "New limit"), Value: newLimit, Hide: !postpaid},
		web.Fact{Label: web.T(v, "Available afterwards"), Value: web.Text(v.money(max(left, 0).String()))})}
	if left < 0 {
		effects = append(effects,
			web.Notice(web.Warn, "",
				web.T(v, "The debt is {amount} above the new limit. Nothing more can be spent until that is paid.",
					v.money((-left).String()))))
	}
	effects = append(effects, v.smallLimitNotice(in["kind"], limit))
	return true, v.confirm(title, web.T(v, "Apply"), effects...)
}

func promisePage(v view) error {
	f, k, title := v.Form, v.credit.Class, web.T(v, "Grant promised payment")
	if !v.Submitted() {
		f.Set("amount", min(amountOf(cmp.Or(v.account.ToPay, k.PromiseAmount)), amountOf(k.PromiseAmount)).String())
		f.Set("days", strconv.FormatInt(k.PromiseDays, 10))
	} else if f.Require(v, "amount", "days") {
		in := PromiseRequest{Amount: f.Decimal("amount"), Days: wholeNumber(v.Request, "days")}
		if v.Submit(v.route("promised-payment"), in, nil) {
			return v.Redirect(v.link("credit"), web.T(v, "The promised payment was granted."))
		}
	}
	return v.show(title, f.Post(""),
		web.Notice(web.Info, "",
			web.T(v, "The account can spend this amount on credit at once. "+
				"The credit ends after the days that you choose, and what was spent remains a debt.")),
		f.Input(web.Field{
			Name: "amount", Label: web.T(v, "Amount"), Type: "decimal", Unit: v.credit.Currency, Required: true,
			Autofocus: true, Hint: promiseRule(v, k),
		}),
		f.Input(web.Field{Name: "days", Label: web.T(v, "Days"), Type: "numeric", Required: true}),
		web.Submit(title, v.link("credit")))
}

func endPromisePage(v view) error {
	if v.Submitted() && v.Submit(v.route("promised-payment", "cancel"), struct{}{}, nil) {
		return v.Redirect(v.link("credit"), web.T(v, "The promised payment was ended."))
	}
	title := web.T(v, "End promised payment")
	return v.show(title, v.Form.Post(""),
		web.Notice(web.Warn, "", web.T(v, "The credit is withdrawn, and what was spent remains a debt.")),
		web.Submit(title, v.link("credit")))
}

func adjustPage(v view) error {
	f, title := v.Form, web.T(v, "Add adjustment")
	taxes, err := invoices.LoadTaxCodes(v.Request)
	if err != nil {
		return err
	}
	if !v.Submitted() {
		f.Set("tax_code", taxes.Default)
	}
	if v.Submitted() && !f.WentBack() && f.Require(v, "kind", "amount", "reason") {
		if done, err := submitAdjustment(v, title, taxes); done {
			return err
		}
	}
	option := func(kind payments.AdjustmentKind, hint string) web.Option {
		return web.Option{Value: string(kind), Label: kindName(v, string(kind)), Hint: hint}
	}
	return v.show(title, f.Post(""),
		f.Radios(web.Field{Name: "kind", Label: web.T(v, "Kind"), Required: true, Options: []web.Option{
			option(payments.ManualCharge, web.T(v, "Such as a technician's visit. It goes on the next invoice.")),
			option(payments.ManualCredit,
				web.T(v, "Goodwill. It settles open items at once, and is never paid out. To give back a charge, issue a credit note on its invoice.")),
			option(payments.WriteOff, web.T(v, "A debt that will not be collected."))}}),
		f.Input(web.Field{Name: "amount", Label: web.T(v, "Amount with tax"), Type: "decimal", Unit: v.credit.Currency, Required: true}),
		f.Input(web.Field{Name: "reason", Label: web.T(v, "Reason"), Required: true, Hint: web.T(v, "Leave personal data out.")}),
		f.Input(web.Field{
			Name: "description", Label: web.T(v, "Text for the customer"),
			Hint: web.T(v, "If it is empty, the statement and the invoice show the reason."),
		}),
		taxes.Field(f, web.Field{Name: "tax_code", Label: web.T(v, "Tax code"), Hint: web.T(v, "For a charge or a credit.")}),
		web.Submit(web.T(v, "Continue"), v.link("credit")))
}

// submitAdjustment shows what an adjustment will do, or books it. It reports false if the form must be corrected.
func submitAdjustment(v view, title string, taxes invoices.TaxCodes) (bool, error) {
	f := v.Form
	amount := v.typedAmount(parsePositive)
	in := AdjustmentRequest{
		Kind: f.Get("kind"), Amount: amount.String(), Reason: f.Get("reason"), Description: f.Get("description"),
		TaxCode: f.Get("tax_code"),
	}
	writeOff := in.Kind == string(payments.WriteOff)
	suspended, next := web.Group(), ""
	if writeOff {
		in.TaxCode = "" // it has no tax, whatever the list shows
		suspended, next = invoices.AfterWriteOff(v.Request, v.Param("id"), v.credit.Account)
	}
	switch {
	case f.Failed():
		return false, nil
	case f.Confirmed():
		if !v.Submit(v.route("adjustments"), in, nil) {
			return false, nil
		}
		return true, v.Redirect(cmp.Or(next, v.link("credit")), web.T(v, "The adjustment was booked."))
	}
	after, sum := amountOf(cmp.Or(v.account.Balance, v.credit.Balance))+amount, v.money(in.Amount)
	if payments.AdjustmentKind(in.Kind).IsDebit() {
		after -= 2 * amount
	}
	label, effects := web.T(v, "Book {amount}", sum), []templ.Component{web.Facts(
		web.Fact{Label: kindName(v, in.Kind), Value: web.Text(sum).WithNote(cmp.Or(in.Description, in.Reason))},
		web.Fact{Label: web.T(v, "Tax code"), Value: web.Text(taxes.Label(in.TaxCode)), Hide: writeOff},
		web.Fact{Label: web.T(v, "New balance"), Value: web.Text(v.money(after.String()))}), suspended}
	if !v.Within(access.BalancesAdjust, v.credit.Account, amount) {
		label = web.T(v, "Send {amount} for approval", sum)
		effects = append(effects, web.Notice(web.Warn, "", web.T(v, "This is above your limit of {amount}. It is booked only when a second person approves it.",
			v.money(v.User.Limits[access.BalancesAdjust].String()))))
	}
	return true, v.confirm(title, label, effects...)
}
