package pages

import (
	"cmp"
	"slices"
	"strings"

	"github.com/a-h/templ"

	"meridian/central/base/fault"
	"meridian/central/core/access"
	"meridian/central/office/customers/care/frame"
	"meridian/central/office/customers/care/status"
	"meridian/central/office/kit/console"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/money"
	"meridian/internal/web"
)

func payPage(r *console.Request) error {
	f, title := r.Form, web.T(r, "Take payment")
	if r.Submitted() && !f.WentBack() && f.Require(r, "account", "amount", "method") {
		if done, err := confirmPayment(r); done {
			return err
		}
	}
	o, err := frame.Load(r)
	if err != nil {
		return err
	}
	if len(o.Accounts) == 0 {
		return r.Render(title, subHeader(r, o, title), panel(web.Empty(web.T(r, "This customer has no account yet. Adding a service opens one."))))
	}
	if !r.Submitted() {
		account := o.Account(cmp.Or(r.Query("account"), o.Accounts[0].ID))
		f.Set("account", account.ID)
		f.Set("amount", cmp.Or(r.Query("amount"), account.ToRestore, account.ToPay))
		f.Set("method", "cash")
		f.Set("reference", r.Query("reference"))
	}
	first := o.Accounts[0]
	accountField, unit := f.Select(web.Field{Name: "account", Label: web.T(r, "Account"), Options: accountOptions(r, o), Required: true}), ""
	if !slices.ContainsFunc(o.Accounts, func(a status.Account) bool { return a.Currency != first.Currency }) {
		unit = first.Currency
	}
	if len(o.Accounts) == 1 {
		accountField = web.Group(f.Hidden("account"), web.Facts(accountFacts(r, first)...))
	}
	methods := web.Options("cash", "card", "bank")
	for i := range methods {
		methods[i].Label = methodName(r, methods[i].Value)
	}
	return r.Render(title, subHeader(r, o, title), panel(inside(f.Post(""), accountField,
		f.Input(web.Field{Name: "amount", Label: web.T(r, "Amount"), Type: "decimal", Unit: unit, Required: true, Autofocus: true}),
		f.Radios(web.Field{Name: "method", Label: web.T(r, "Method"), Options: methods, Required: true}),
		f.Input(web.Field{Name: "reference", Label: web.T(r, "Reference"), Hint: web.T(r, "The number of the receipt or bank transaction, if there is one.")}),
		f.Input(web.Field{Name: "received_on", Label: web.T(r, "Received on"), Type: "date",
			Hint: web.T(r, "Only for a transfer or card payment that reached you before today.")}),
		web.Submit(web.T(r, "Continue"), frame.Link(o.ID, "")))))
}

func accountFacts(r *console.Request, a status.Account) []web.Fact {
	return []web.Fact{
		{Label: web.T(r, "Account"), Value: web.ID(a.Label())},
		{Label: web.T(r, "Balance"), Value: web.Text(web.Money(r, a.Balance, a.Currency)), Hide: a.Balance == ""},
		{Label: web.T(r, "To pay now"), Value: web.Text(web.Money(r, a.ToPay, a.Currency)), Hide: a.ToPay == ""},
		{Label: web.T(r, "To restore service"), Value: web.MoneyCell(r, a.ToRestore, a.Currency), Hide: a.ToRestore == ""},
	}
}

// typedAmount reads the form's field amount. If it is not an amount that can be paid, the form gets an error.
func typedAmount(r *console.Request, currency string) money.Amount {
	text := r.Form.Decimal("amount")
	sum, err := money.Parse(text)
	switch {
	case strings.Contains(text, ","):
		r.Form.Fail("amount", web.T(r, "It is not clear what the comma means. Write an amount such as 1250 or 1.25."))
	case err != nil || sum <= 0:
		r.Form.Fail("amount", web.T(r, "Enter an amount above zero, such as 25.00."))
	case sum%money.Currency(currency).MinorUnit() != 0:
		r.Form.Fail("amount", web.T(r, "This amount has too many decimals for {currency}.", currency))
	}
	return sum
}

// confirmPayment shows what a payment will do, or takes it. It reports false if the form must be corrected.
func confirmPayment(r *console.Request) (bool, error) {
	f := r.Form
	o, err := frame.Load(r, "account", f.Get("account"))
	if err != nil {
		return true, err
	}
	account := o.Account(f.Get("account"))
	if account.ID == "" {
		f.Fail("account", web.T(r, "This customer has no such account."))
		return false, nil
	}
	sum := typedAmount(r, account.Currency)
	if isCash(f) && f.Get("received_on") != "" {
		f.Fail("received_on", web.T(r, "Cash counts from today. Leave this empty."))
	}
	if f.Failed() {
		return false, nil
	}
	paid := web.Money(r, sum.String(), account.Currency)
	ask := func(question ...templ.Component) error {
		title := web.T(r, "Take payment")
		confirm := web.Confirmation{Label: web.T(r, "Take {amount}", paid), Back: true, Cancel: frame.Link(o.ID, "")}
		if !r.Within(access.PaymentsTake, account.ID, sum) {
			confirm.Label = web.T(r, "Send {amount} for approval", paid)
		}
		content := web.Group(paymentEffect(r, o, account, sum), web.Group(question...))
		return r.Render(title, subHeader(r, o, title), panel(inside(f.Confirm(confirm), content)))
	}
	if !f.Confirmed() {
		return true, ask()
	}
	route, in := "/v1/cash/receipts", map[string]any{"account": account.ID, "amount": sum.String(), "reference": f.Get("reference")}
	in["not_duplicate"] = f.Checked("not_duplicate")
	if isCash(f) {
		in["open_shift"] = true
	} else {
		route, in["currency"], in["method"] = "/v1/deposits", account.Currency, f.Get("method")
		in["received_on"] = f.Get("received_on")
	}
	var taken struct {
		DuplicateOf string `json:"probable_duplicate_of"`
	}
	if err := r.Post(route, in, &taken); !r.Check(err) {
		if !slices.ContainsFunc(fault.List(err), func(e *fault.Error) bool { return e.Field == "not_duplicate" }) {
			return false, nil
		}
		box := web.Field{Name: "not_duplicate", Label: web.T(r, "I have checked that this is a second payment")}
		return true, ask(f.Checkbox(box))
	}
	if taken.DuplicateOf != "" {
		return true, r.RedirectWith(frame.Link(o.ID, ""), web.Warn,
			web.T(r, "The payment of {amount} was taken. It looks like a repeat of an earlier one: check the statement.", paid))
	}
	if account.Live && !r.Proposed {
		await(r, func() bool {
			now, err := frame.Load(r, "account", account.ID)
			return err != nil || !slices.ContainsFunc(now.Services, func(s status.Service) bool { return s.Cause == status.PaymentInTransit })
		})
	}
	return true, r.Redirect(frame.Link(o.ID, ""), web.T(r, "The payment of {amount} was taken.", paid))
}

func isCash(f *web.Form) bool { return strings.EqualFold(f.Get("method"), "cash") }

func paymentEffect(r *console.Request, o *status.Overview, account status.Account, sum money.Amount) templ.Component {
	facts := append(accountFacts(r, account),
		web.Fact{
			Label: web.T(r, "Payment"), Value: web.Text(web.Money(r, sum.String(), account.Currency)).
				WithNote(web.Join(r, methodName(r, r.Form.Get("method")), r.Form.Get("reference"))),
		})
	if day := r.Form.Get("received_on"); day != "" {
		facts = append(facts, web.Fact{Label: web.T(r, "Received on"), Value: web.Text(web.Day(r, day))})
	}
	var effect templ.Component
	needed, err := money.Parse(cmp.Or(account.ToRestore, account.ToPay))
	balance, balanceErr := money.Parse(account.Balance)
	switch unpaid := err == nil; {
	case !r.Within(access.PaymentsTake, account.ID, sum):
		limit := web.Money(r, r.User.Limits[access.PaymentsTake].String(), account.Currency)
		effect = web.Notice(web.Warn, "", web.T(r, "This is above your limit of {amount}. It is credited only when a second person approves it.", limit))
	case unpaid && sum < needed:
		effect = web.Notice(web.Warn, "",
			web.T(r, "This does not pay all that is due: {amount} more is needed to restore service.",
				web.Money(r, (needed-sum).String(), account.Currency)))
	case unpaid:
		effect = web.Notice(web.OK, "", web.T(r, "The unpaid fee is charged from this payment, and service is restored."))
	case balanceErr == nil:
		facts = append(facts, web.Fact{Label: web.T(r, "Balance afterwards"), Value: web.Text(web.Money(r, (balance + sum).String(), account.Currency))})
	}
	barred := slices.ContainsFunc(o.Services, func(s status.Service) bool { return s.Cause == feed.BlockedBarred })
	return web.Group(web.Facts(facts...), effect,
		when(isCash(r.Form) && !frame.HasOpenShift(r),
			web.Notice(web.Info, "", web.T(r, "You have no open shift. This payment opens one with an empty drawer."),
				web.Action{Label: web.T(r, "Open a shift with a float"), Href: "/console/cash"})),
		when(barred, web.Notice(web.Warn, "", web.T(r, "A payment does not lift a bar."))),
		when(account.Region != "" && !account.Live && len(o.Active()) > 0,
			web.Notice(web.Warn, "",
				web.T(r, "Region {region} does not respond. The payment is booked now, and reaches the service when the region is back.", account.Region))))
}
