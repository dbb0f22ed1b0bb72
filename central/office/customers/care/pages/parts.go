package pages

import (
	"context"
	"io"

	"github.com/a-h/templ"

	"meridian/central/office/customers/addons/bundles"
	"meridian/central/office/customers/care/frame"
	"meridian/central/office/customers/care/status"
	"meridian/internal/web"
)

// inside renders a container of the kit, such as a card or a form, around children.
func inside(container templ.Component, children ...templ.Component) templ.Component {
	return templ.ComponentFunc(func(ctx context.Context, w io.Writer) error {
		return container.Render(templ.WithChildren(ctx, web.Group(children...)), w)
	})
}

// when returns the component if the condition holds, and otherwise nil, which groups skip.
func when(condition bool, c templ.Component) templ.Component {
	if !condition {
		return nil
	}
	return c
}

// subHeader is the header of a page below the customer's, with a link back.
func subHeader(ctx context.Context, o *status.Overview, title string, details ...string) templ.Component {
	return web.Header(web.Head{Title: title, Details: details, Back: web.Action{Label: frame.Title(ctx, o), Href: frame.Link(o.ID, "")}})
}

// priceOf is a plan's list price, as "20.00 EUR a month + usage".
func priceOf(ctx context.Context, p status.Plan) (text string) {
	for _, fee := range p.Fees {
		if text != "" {
			text += " + "
		}
		text += feeText(ctx, fee, web.Money(ctx, fee.Amount, p.Currency))
	}
	switch {
	case p.Metered && text == "":
		return web.T(ctx, "By usage")
	case p.Metered:
		return web.T(ctx, "{fee} + usage", text)
	}
	return text
}

func feeText(ctx context.Context, fee status.Fee, price string) string {
	switch {
	case fee.Daily:
		return web.T(ctx, "{price} a month, taken daily", price)
	case fee.Unit == "month" && fee.Count == 1:
		return web.T(ctx, "{price} a month", price)
	case fee.Unit == "month" || fee.Unit == "year":
		if fee.Unit == "year" {
			fee.Count *= 12
		}
		return web.N(ctx, fee.Count, "{price} for {n} month", "{price} for {n} months", price)
	case fee.Unit == "day" || fee.Unit == "week":
		if fee.Unit == "week" {
			fee.Count *= 7
		}
		return web.N(ctx, fee.Count, "{price} for {n} day", "{price} for {n} days", price)
	}
	return web.T(ctx, "{price} twice a month", price)
}

// PlanOptions offers plans with their prices and speeds, except one.
func PlanOptions(ctx context.Context, plans []status.Plan, except string) (out []web.Option) {
	for _, p := range plans {
		speed := ""
		if p.DownBps > 0 {
			speed = web.Speed(ctx, p.DownBps)
		}
		if p.ID != except {
			hint := web.Join(ctx, priceOf(ctx, p), frame.Promotions(ctx, p.Promotions), speed, bundles.Text(ctx, p.Parts),
				status.TermOf(p.Term, p.Promotions).Text(ctx, p.Currency))
			out = append(out, web.Option{Value: p.ID, Label: p.Name, Hint: hint})
		}
	}
	return out
}

// AccountOptions offers a customer's accounts with their balances.
func AccountOptions(ctx context.Context, o *status.Overview) []web.Option {
	return accountOptions(ctx, o)
}

func accountOptions(ctx context.Context, o *status.Overview) (out []web.Option) {
	for _, a := range o.Accounts {
		money := a.Currency
		if a.Balance != "" {
			money = web.Money(ctx, a.Balance, a.Currency)
		}
		out = append(out, web.Option{Value: a.ID, Label: web.Join(ctx, a.Label(), a.Region, money)})
	}
	return out
}

// methodName names a way of paying. One that the console does not offer stays as it was recorded.
func methodName(ctx context.Context, method string) string {
	name := map[string]string{
		"cash": web.Mark("Cash"), "desk": web.Mark("Cash"), "card": web.Mark("Card"), "bank": web.Mark("Bank transfer"),
		"transfer": web.Mark("Transfer from another account"), "import": web.Mark("Balance brought forward"),
		"opening balance": web.Mark("Balance brought forward"), "loan": web.Mark("Offline credit"),
	}[method]
	if name == "" {
		return method
	}
	return web.T(ctx, name)
}
