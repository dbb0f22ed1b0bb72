package wallet

import (
	"cmp"
	"context"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/a-h/templ"

	"meridian/central/database/db"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/selfcare/portal"
	"meridian/internal/pure/money"
	"meridian/internal/web"
)

// cardForm is a form whose response is a redirect to the gateway. Browsers apply form-action to that redirect too.
func (v visit) cardForm(fields ...templ.Component) templ.Component {
	const name, own = "Content-Security-Policy", "form-action 'self'"
	v.W.Header().Set(name, strings.Replace(v.W.Header().Get(name), own, own+" https:", 1))
	return inside(v.Form.Post(""), append(fields, web.Submit(web.T(v, "Pay by card"), ""),
		smallPrint(web.T(v, "You enter your card on the payment provider's page, and then come back here.")))...)
}

// sendToGateway starts a card payment, and reports whether it has redirected the browser.
func (v visit) sendToGateway(in cardPaymentRequest) bool {
	var payment CardPayment
	var checkout Checkout
	// After the browser's Back button the form has its old key. Other amounts are then another payment, not a repeat.
	defer func(key string) { v.Form.Key = key }(v.Form.Key)
	v.Form.Key += "/" + in.Amount + "/" + in.TopUpBelow
	if !v.Submit(v.route("card-payments"), in, &payment) ||
		!v.Submit(v.route("card-payments", payment.ID, "checkout"), checkoutRequest{Consent: in.Autopay}, &checkout) {
		return false
	}
	http.Redirect(v.W, v.HTTP, checkout.URL, http.StatusSeeOther)
	return true
}

// nextFees is rounded up, so that it can be paid.
func (a *Standing) nextFees() string {
	var fees money.Amount
	for i := range a.Services {
		fees += amountOf(a.Services[i].NextFee)
	}
	step := a.Currency.MinorUnit()
	return unlessZero((fees + step - 1) / step * step)
}

func payPage(v visit) error {
	if v.Submitted() && v.sendToGateway(cardPaymentRequest{Amount: v.Form.Decimal("amount"), Invoice: v.Query("invoice")}) {
		return nil
	}
	var a Standing
	var ways WaysToPay
	if err := v.Get(v.route(), &a); err != nil {
		return err
	}
	if err := v.Get(v.route("ways-to-pay"), &ways); err != nil {
		return err
	}
	item := invoices.OpenItem{Kind: invoices.KindInvoice}
	if i := slices.IndexFunc(a.OpenItems, func(x invoices.OpenItem) bool { return x.ID == v.Query("invoice") }); i >= 0 {
		item = a.OpenItems[i]
	}
	if !v.Submitted() {
		v.Form.Set("amount", cmp.Or(item.Open, v.Query("amount"), a.ToPay, a.nextFees()))
	}
	var others []portal.Item
	offer := func(on bool, path, title, note string) {
		if on {
			others = append(others, portal.Item{Title: title, Note: note, Href: a.link(path)})
		}
	}
	offer(v.On(portal.Vouchers), voucherPath, web.T(v, "Voucher"), web.T(v, "Enter the code from a prepaid card."))
	offer(ways.Autopay == nil && ways.MayAutopay, autopayPath, web.T(v, "Automatic payment"), web.T(v, "Save a card, and let it pay for you."))
	offer(ways.Autopay != nil, autopayPath, web.T(v, "Automatic payment"), web.T(v, "Automatic payment is on."))
	offer(a.MayPromise != "", promisePath, web.T(v, "Promised payment"), web.T(v, "Use the service now, and pay in a few days."))
	due := cmp.Or(item.Open, a.ToPay)
	return v.show(ways.declined(v),
		card("", web.Facts(fact(web.T(v, "Balance"), v.sum(a.Balance)), fact(item.Kind.Name(v), item.Number),
			web.Fact{Label: web.T(v, "To pay"), Value: web.Text(v.sum(due)), Hide: due == ""}),
			when(ways.Card || v.Form.Failed(), v.cardForm(v.amountField("amount", web.T(v, "Amount"), "")))),
		list("", "", others),
		when(a.Number != "", card(web.T(v, "At a bank, terminal or office"), figure(web.T(v, "Give this account number"), a.Number))))
}

func (w *WaysToPay) declined(ctx context.Context) templ.Component {
	return when(w.Autopay != nil && w.Autopay.Declined,
		web.Notice(web.Warn, "", web.T(ctx, "Your bank declined the last automatic payment. Check your card, or set up another.")))
}

// cardPaymentPage is where the gateway sends the customer back. It only reads: the browser's return proves nothing.
func cardPaymentPage(r *portal.Request) error {
	var p CardPayment
	account := r.Param("account")
	if err := r.Get(web.Path(accountsRoute, account, "card-payments", r.Param("card_payment")), &p); err != nil {
		return err
	}
	container, outcome := web.Stack(), web.Notice(web.Neutral, "", web.T(r, "This payment was not completed."))
	switch p.State {
	case "paid":
		outcome = web.Notice(web.OK, web.T(r, "Payment received."), web.T(r, "Thank you. The money is on your account."))
	case "declined":
		outcome = web.Notice(web.Bad, web.T(r, "The card was declined."), web.T(r, "If you have paid since, wait here. Otherwise try another card."))
	case "waiting":
		outcome = web.Notice(web.Info, web.T(r, "Waiting for confirmation."), web.T(r, "If you have paid, do not pay again. This page updates by itself."))
	}
	title, paid := web.T(r, "Card payment"), p.State == "paid"
	if !paid || web.Background(r.HTTP) {
		container = web.Live("outcome", 3*time.Second)
	}
	return r.Render(title, web.Header(web.Head{Title: title}),
		inside(container, outcome, card("", figure(web.T(r, "Amount"), sum(r, p.Amount, p.Currency))), buttons(
			web.Action{Label: web.T(r, "See my balance"), Href: homePath, Primary: paid},
			web.Action{Label: web.T(r, "Receipt"), Href: web.URL(paymentsPath, "account", account), Hide: !paid || !r.On(portal.Invoices)},
			web.Action{Label: web.T(r, "Start again"), Href: web.URL(payPath, "account", account, "amount", p.Amount), Hide: paid})))
}

func autopayPage(v visit) error {
	var ways WaysToPay
	if err := v.Get(v.route("ways-to-pay"), &ways); err != nil {
		return err
	}
	switch f := v.Form; {
	case f.Checked("stop"):
		if v.Submit(v.route("autopay", "stop"), struct{}{}, nil) {
			return v.Redirect(v.account.link(payPath), web.T(v, "Automatic payment is off, and we no longer keep your card."))
		}
	case v.Submitted():
		if !f.Checked("consent") {
			f.Fail("consent", web.T(v, "Tick this box to continue."))
		}
		if !ways.Postpaid {
			f.Require(v, "top_up_below")
		}
		if v.sendToGateway(cardPaymentRequest{Amount: f.Decimal("amount"), Autopay: true, TopUpBelow: f.Decimal("top_up_below")}) {
			return nil
		}
	}
	invoicesRule := web.T(v, "The card pays each unpaid invoice on its due date.")
	if on := ways.Autopay; on != nil {
		return v.show(ways.declined(v), card(web.T(v, "Automatic payment is on."),
			when(on.TopUp != "",
				paragraphs(web.T(v, "We charge {amount} when your balance is below {threshold}, at most once a day.",
					v.sum(on.TopUp), v.sum(on.TopUpBelow)))),
			paragraphs(invoicesRule), smallPrint(web.T(v, "To change the card or the amounts, stop it and set it up again.")),
			inside(v.Form.Post(""), web.SubmitAs(web.T(v, "Stop automatic payment"), "stop", "true"))))
	}
	if !ways.MayAutopay {
		return v.show(card("", web.Empty(web.T(v, "This is not available for your account now."), v.otherWays())))
	}
	if !v.Submitted() {
		var a Standing
		if err := v.Get(v.route(), &a); err != nil {
			return err
		}
		v.Form.Set("amount", a.nextFees())
		v.Form.Set("top_up_below", a.nextFees())
	}
	return v.show(card("", paragraphs(web.T(v, "Make one payment now, and we save the card."), invoicesRule), v.cardForm(
		v.amountField("amount", web.T(v, "Amount"), ""),
		when(!ways.Postpaid, v.amountField("top_up_below", web.T(v, "Pay it again when my balance is below"),
			web.T(v, "We check once a day. Enter at least your plan's fee."))),
		v.Form.Checkbox(web.Field{Name: "consent", Label: web.T(v, "Charge my card in this way until I stop it"), Required: true}))))
}

func (v visit) otherWays() web.Action {
	return web.Action{Label: web.T(v, "Other ways to pay"), Href: v.account.link(payPath)}
}

func voucherPage(v visit) error {
	var got RedeemedVoucher
	if v.Submitted() && v.Submit(v.route("vouchers"), voucherRequest{Code: v.Form.Get("code")}, &got) {
		return v.Redirect(v.home(), web.T(v, "{amount} was added to your balance.", v.sum(got.Amount)))
	}
	return v.show(card("", inside(v.Form.Post(""),
		v.Form.Input(web.Field{Name: "code", Label: web.T(v, "Voucher code"), Hint: web.T(v, "The digits on the card."), Type: "numeric", Required: true}),
		web.Submit(web.T(v, "Add to my balance"), v.account.link(payPath)))))
}

func promisePage(v visit) error {
	route := v.route("promised-payment")
	if v.Submitted() && v.Submit(route, promiseRequest{Amount: v.Form.Decimal("amount")}, nil) {
		return v.Redirect(v.home(), web.T(v, "Your promised payment has started."))
	}
	var terms PromiseTerms
	switch err := v.Get(route, &terms); {
	case err != nil:
		return err
	case terms.Running != "":
		return v.show(promiseNotice(v, v.sum(terms.Running), terms.RunningUntil), buttons(v.otherWays()))
	case !terms.NextAt.IsZero():
		return v.show(card("", web.Empty(web.T(v, "You can take the next one from {time}.", web.DateTime(v, terms.NextAt)), v.otherWays())))
	case !terms.Possible:
		return v.show(card("", web.Empty(web.T(v, "This is not available for your account now."), v.otherWays())))
	case !v.Submitted():
		v.Form.Set("amount", terms.Most)
	}
	until := web.LocaleOf(v).Now.Add(time.Duration(terms.Days) * day)
	return v.show(card("", paragraphs(web.T(v, "Use the service now, and pay in a few days."),
		web.T(v, "It costs nothing extra. Pay back what you have used by {date}, or your service may stop.", web.Date(v, until))),
		inside(v.Form.Post(""), v.amountField("amount", web.T(v, "Amount"), web.T(v, "Up to {amount}.", v.sum(terms.Most))),
			web.Submit(web.T(v, "Take promised payment"), v.account.link(payPath)))))
}

func transferPage(v visit) error {
	f := v.Form
	if v.Submitted() && !f.WentBack() {
		in := web.Bind(v, f, TransferRequest{})
		if f.Confirmed() && v.Submit(v.route("transfers"), confirmedTransfer{in, v.Fresh()}, nil) {
			return v.Redirect(v.account.link(transferPath), web.T(v, "Your transfer is on its way."))
		}
		var t Transfer
		err := v.Post(v.route("transfers", "preview"), in, &t)
		if f.Confirmed() && err == nil || !f.Confirmed() && v.Check(err) && v.SendCode(portal.ForTransfer) {
			return v.show(card("", inside(f.Confirm(web.Confirmation{Label: web.T(v, "Send {amount}", v.sum(t.Amount)), Back: true}),
				web.Facts(fact(web.T(v, "Amount"), v.sum(t.Amount)), fact(web.T(v, "To account"), t.To), fact(web.T(v, "Balance after"), v.sum(t.Left))),
				web.Notice(web.Warn, "", web.T(v, "Check the account number. A transfer cannot be undone.")), v.CodeField())))
		}
	}
	var all Transfers
	if err := v.Get(v.route("transfers"), &all); err != nil {
		return err
	}
	tags := map[string]web.Cell{
		"pending": web.Tag(web.Info, web.T(v, "On its way")), "done": web.Tag(web.OK, web.T(v, "Sent")),
		"failed": web.Tag(web.Bad, web.T(v, "Not sent")),
	}
	form := inside(f.Post(""),
		f.Input(web.Field{
			Name: "to", Label: web.T(v, "To account"),
			Hint: web.T(v, "The recipient finds the number beside their balance."), Type: "numeric", Required: true,
		}),
		v.amountField("amount", web.T(v, "Amount"), web.T(v, "Up to {amount}.", v.sum(all.Most))+" "+web.T(v, "Credit and bonuses cannot be sent.")),
		web.Submit(web.T(v, "Continue"), ""))
	if all.NoService {
		form = web.Empty(web.T(v, "This account has no active service, so it cannot send money."), support(v.Request))
	} else if !all.From.IsZero() {
		form = web.Empty(web.T(v, "Your contacts or access have changed. For your safety, transfers wait until {time}.",
			web.DateTime(v, all.From)), support(v.Request))
	}
	return v.show(card("", form),
		list(web.T(v, "Recent transfers"), "", db.Column(all.Recent, func(t Transfer) portal.Item {
			return portal.Item{Title: web.T(v, "Account {number}", t.To), Note: web.DateTime(v, t.At), Value: v.sum(t.Amount), Tag: tags[t.State]}
		})))
}
