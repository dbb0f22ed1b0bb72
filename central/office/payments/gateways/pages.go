package gateways

import (
	"cmp"
	"context"
	"slices"

	"github.com/a-h/templ"

	"meridian/central/api"
	"meridian/central/core/access"
	"meridian/central/office/customers/care/frame"
	"meridian/central/office/customers/care/status"
	"meridian/central/office/kit/console"
	"meridian/central/office/payments/gateways/provider"
	"meridian/internal/pure/money"
	"meridian/internal/web"
)

const textContext = web.Context("gateways")

const (
	gatewaysPath = "/console/card-gateways"
	gatewayPath  = "/console/card-gateway"
	noticesPath  = "/console/card-notices"
	customerPage = "card-payments"
)

func registerPages(c *console.Console) {
	p := c.Pages(textContext)
	p.Get(gatewaysPath, access.ChannelsManage, gatewaysPage)
	p.Form(gatewayPath, access.ChannelsManage, gatewayPage)
	p.Post(gatewaysPath+"/run", access.ChannelsManage, func(r *console.Request) error {
		return act(r, "/v1/card-payment-runs", struct{}{}, gatewaysPath, web.T(r, "Saved cards are being charged for due invoices."))
	})
	p.Post(gatewaysPath+"/{id}/test", access.ChannelsManage, testPressed)
	p.Get(noticesPath, access.PaymentsReverse, noticesPage)
	p.Post(noticesPath+"/dismiss", access.PaymentsReverse, func(r *console.Request) error {
		key := CardNoticeKey{Gateway: r.Query("gateway"), Payment: r.Query("payment"), Kind: r.Query("kind"), ID: r.Query("id")}
		return act(r, noticesRoute+"/dismiss", key, noticesPath, web.T(r, "The notice is marked as dealt with."))
	})
	base := "/console/customers/{id}/" + customerPage
	back := func(r *console.Request) string {
		return frame.Link(r.Param("id"), customerPage, "account", r.Param("account"))
	}
	p.Form(base, access.PaymentsTake, accountPage)
	p.Post(base+"/{account}/cancel/{link}", access.PaymentsTake, func(r *console.Request) error {
		return act(r, web.Path("/v1/accounts", r.Param("account"), "payment-links", r.Param("link"), "cancel"),
			struct{}{}, back(r), web.T(r, "The payment request is cancelled."))
	})
	p.Post(base+"/{account}/remove-card", access.PaymentsTake, func(r *console.Request) error {
		return act(r, web.Path("/v1/accounts", r.Param("account"), "saved-card", "remove"), struct{}{}, back(r),
			web.T(r, "The card is removed. Automatic payments have stopped."))
	})
}

func act(r *console.Request, route string, in any, back, done string) error {
	if err := r.Post(route, in, nil); err != nil {
		return err
	}
	return r.Redirect(back, done)
}

func testPressed(r *console.Request) error {
	var result CardGatewayTest
	if err := r.Post(web.Path(gatewaysRoute, r.Param("id"), "test"), nil, &result); err != nil {
		return err
	}
	if !result.OK {
		return r.RedirectWith(gatewaysPath, web.Bad, web.T(r, "The test failed: {error}", result.Error))
	}
	return r.Redirect(gatewaysPath, web.T(r, "The gateway accepts the settings. No money was moved. Only a payment can test the webhook."))
}

func healthCell(ctx context.Context, g CardGateway) web.Cell {
	cell := map[string]web.Cell{healthWorking: web.Tag(web.OK, web.T(ctx, "Working")), healthFailing: web.Tag(web.Bad, web.T(ctx, "Failing")),
		healthUnused: web.Tag(web.Neutral, web.T(ctx, "Not used yet"))}[g.Health]
	if g.Disabled {
		return cell.WithNote(web.T(ctx, "Disabled"))
	}
	return cell
}

func top(r *console.Request) templ.Component {
	manage := r.Can(access.ChannelsManage)
	head := web.Header(web.Head{Title: web.T(r, "Card gateways"), Actions: []web.Action{
		{Label: web.T(r, "Charge saved cards now"), Href: gatewaysPath + "/run", Post: true, Hide: !manage},
		{Label: web.T(r, "Add gateway"), Href: gatewayPath, Primary: true, Hide: !manage},
	}})
	if !manage || !r.Can(access.PaymentsReverse) {
		return head
	}
	return web.Group(head, web.Tabs(web.T(r, "Card gateways"),
		web.NavLink{Label: web.T(r, "Card gateways"), Href: gatewaysPath}, web.NavLink{Label: web.T(r, "Not booked"), Href: noticesPath}))
}

func gatewaysPage(r *console.Request) error {
	return console.List[CardGateway]{
		Title: web.T(r, "Card gateways"), Path: gatewaysRoute, Header: top(r), NoExport: true, Empty: web.T(r, "Add a gateway to take card payments."),
		Columns: []web.Column[CardGateway]{
			{Title: web.T(r, "Name"), Cell: func(g CardGateway) web.Cell {
				return web.Link(g.Name, web.URL(gatewayPath, "edit", g.ID)).WithNote(web.Join(r, g.Kind, string(g.Currency)))
			}},
			{Title: web.T(r, "Webhook address"), Cell: func(g CardGateway) web.Cell { return web.ID(g.WebhookURL) }},
			{Title: web.T(r, "Health"), Cell: func(g CardGateway) web.Cell { return healthCell(r, g) }},
			{Title: web.T(r, "Last error"), Cell: func(g CardGateway) web.Cell {
				if g.LastError == "" {
					return web.Cell{}
				}
				return web.Text(g.LastError).WithNote(web.DateTime(r, g.LastErrorAt))
			}},
			{Cell: func(g CardGateway) web.Cell {
				return web.Custom(web.TextButton(web.Action{Label: web.T(r, "Test"), Post: true, Href: web.Path(gatewaysPath, g.ID, "test")}))
			}},
		},
	}.Serve(r)
}

func gatewayPage(r *console.Request) error {
	f, editing := r.Form, r.Query("edit") != ""
	if r.Submitted() {
		in := web.Bind(r, f, saveGatewayRequest{})
		in.WebhookURL = "" // the centre sets it
		if f.Require(r, "id", "kind") && r.Submit(gatewaysRoute, in, nil) {
			return r.Redirect(gatewaysPath, web.T(r, "The gateway is saved. Enter its webhook address in the gateway's dashboard."))
		}
		f.Set("secret_key")
		f.Set("webhook_secret")
		f.Set("api_key")
	} else {
		var list api.List[CardGateway]
		if err := r.Get(gatewaysRoute+"?limit=1000", &list); err != nil {
			return err
		}
		if at := slices.IndexFunc(list.Items, func(g CardGateway) bool { return g.ID == r.Query("edit") }); at >= 0 {
			f.Fill(list.Items[at])
		}
	}
	title := web.T(r, "Card gateway")
	return r.Render(title, web.Header(web.Head{Title: title, Back: web.Action{Label: web.T(r, "Card gateways"), Href: gatewaysPath}}), gatewayForm(f, editing))
}

func vatOptions(ctx context.Context) []web.Option {
	options := []web.Option{{Label: web.T(ctx, "Send no receipts")}, {Value: provider.NoVAT, Label: web.T(ctx, "Without VAT")}}
	for _, rate := range []string{"0", "5", "7", "10", "20", "22"} {
		options = append(options, web.Option{Value: rate, Label: rate + "%"})
	}
	return options
}

func noticesPage(r *console.Request) error {
	kinds := map[string]string{"paid": web.T(r, "Payment"), "refund": web.T(r, "Refund"), "refund_total": web.T(r, "Refund"),
		"chargeback": web.T(r, "Chargeback"), "reinstated": web.T(r, "Money came back")}
	problems := map[string]string{
		problemNoCheckout: web.T(r, "It belongs to no payment link."), problemMismatch: web.T(r, "It differs from what was asked for or paid."),
		problemNoPayment: web.T(r, "It waits for its payment."), problemRefused: web.T(r, "The account cannot take it, or the payment is already reversed."),
		problemReinstated: web.T(r, "If the payment was reversed, enter this money as a new payment."),
		problemExcess:     web.T(r, "The payer got this much more back than they paid. Contest the dispute, or charge the account."),
	}
	return console.List[CardNotice]{
		Title: web.T(r, "Not booked"), Path: noticesRoute, Header: top(r), NoExport: true, Empty: web.T(r, "Everything that the gateways reported is booked."),
		Columns: []web.Column[CardNotice]{
			{Title: web.T(r, "Time"), Cell: func(n CardNotice) web.Cell { return web.TimeCell(r, n.ReceivedAt) }},
			{Title: web.T(r, "Payment"), Cell: func(n CardNotice) web.Cell { return web.ID(n.Payment).WithNote(n.Gateway) }},
			{Title: web.T(r, "Notice"), Cell: func(n CardNotice) web.Cell { return web.Text(kinds[n.Kind]).WithNote(problems[n.Problem]) }},
			{Title: web.T(r, "Amount"), Numeric: true, Cell: func(n CardNotice) web.Cell { return web.MoneyCell(r, n.Amount, string(n.Currency)) }},
			{Cell: func(n CardNotice) web.Cell {
				return web.Custom(web.TextButton(web.Action{Label: web.T(r, "Customer"), Href: frame.Link(n.Customer, ""), Hide: n.Customer == ""}))
			}},
			{Cell: func(n CardNotice) web.Cell {
				return web.Custom(web.TextButton(web.Action{Label: web.T(r, "Dealt with"), Post: true,
					Href: web.URL(noticesPath+"/dismiss", "gateway", n.Gateway, "payment", n.Payment, "kind", n.Kind, "id", n.ID)}))
			}},
		},
	}.Serve(r)
}

type accountView struct {
	CardPayments
	customer *status.Overview
	account  status.Account
}

func accountPage(r *console.Request) error {
	o, err := frame.Load(r, "account", r.Query("account"))
	if err != nil {
		return err
	}
	f, title, v := r.Form, web.T(r, "Card payments"), accountView{customer: o}
	head := web.Header(web.Head{Title: title, Back: web.Action{Label: frame.Title(r, o), Href: frame.Link(o.ID, "")}})
	if len(o.Accounts) > 0 {
		v.account = o.Account(cmp.Or(r.Query("account"), o.Accounts[0].ID))
	}
	if v.account.ID == "" {
		return r.Render(title, head, web.Empty(web.T(r, "This customer has no such account.")))
	}
	if r.Submitted() {
		in := web.Bind(r, f, PaymentLinkRequest{})
		if (in.Invoice != "" || f.Require(r, "amount")) && r.Submit(web.Path("/v1/accounts", v.account.ID, "payment-links"), in, nil) {
			return r.Redirect(frame.Link(o.ID, customerPage, "account", v.account.ID), web.T(r, "The link is ready. Copy it and send it to the customer."))
		}
	}
	if err := r.Get(web.Path("/v1/accounts", v.account.ID, "card-payments"), &v.CardPayments); err != nil {
		return err
	}
	if toPay, _ := money.Parse(v.account.ToPay); !r.Submitted() && len(v.Invoices) > 0 {
		f.Set("invoice", cmp.Or(r.Query("invoice"), v.Invoices[0].ID))
	} else if !r.Submitted() && toPay > 0 {
		f.Set("amount", v.account.ToPay)
	}
	return r.Render(title, head, accountCards(f, v))
}

func (v accountView) path(segments ...string) string {
	return web.Path("/console/customers", append([]string{v.customer.ID, customerPage, v.account.ID}, segments...)...)
}

func (v accountView) tabs() []web.NavLink {
	var tabs []web.NavLink
	for _, a := range v.customer.Accounts {
		tabs = append(tabs, web.NavLink{Label: a.Label(), Href: frame.Link(v.customer.ID, customerPage, "account", a.ID), Current: a.ID == v.account.ID})
	}
	return tabs
}

func (v accountView) gatewayOptions() (options []web.Option) {
	for _, g := range v.Gateways {
		options = append(options, web.Option{Value: g.ID, Label: g.Name})
	}
	return options
}

func (v accountView) savesCards() bool {
	return slices.ContainsFunc(v.Gateways, func(g CardChoice) bool { return g.SavesCards })
}

// minimum is that of the saved card's gateway, or empty.
func (v accountView) minimum() string {
	at := slices.IndexFunc(v.Gateways, func(g CardChoice) bool { return g.ID == v.SavedCard.Gateway })
	if at < 0 {
		return ""
	}
	return v.Gateways[at].Minimum
}

func (v accountView) invoiceOptions(ctx context.Context) []web.Option {
	options := []web.Option{{Label: web.T(ctx, "None: top up the account")}}
	for _, i := range v.Invoices {
		options = append(options, web.Option{Value: i.ID, Label: web.Join(ctx, i.ID, web.Money(ctx, i.Open, v.account.Currency))})
	}
	return options
}

func (v accountView) columns(ctx context.Context) []web.Column[PaymentLink] {
	states := map[string]web.Cell{
		stateOpen: web.Tag(web.Info, web.T(ctx, "Awaiting payment")), statePaid: web.Tag(web.OK, web.T(ctx, "Paid")),
		stateDeclined:  web.Tag(web.Bad, web.T(ctx, "Declined")),
		stateCancelled: web.Text(web.T(ctx, "Cancelled")), stateExpired: web.Text(web.T(ctx, "Expired")),
		stateUnknown: web.Tag(web.Warn, web.T(ctx, "Unknown: check at the gateway")),
	}
	reasons := map[string]string{reasonProcessing: web.T(ctx, "The gateway is still processing it."),
		provider.TooSmall: web.T(ctx, "Too small to charge. It is added to the next charge.")}
	return []web.Column[PaymentLink]{
		{Title: web.T(ctx, "Time"), Cell: func(l PaymentLink) web.Cell { return web.TimeCell(ctx, l.CreatedAt) }},
		{Title: web.T(ctx, "Amount"), Numeric: true, Cell: func(l PaymentLink) web.Cell {
			return web.MoneyCell(ctx, l.Amount, string(l.Currency)).WithNote(l.Invoice)
		}},
		{Title: web.T(ctx, "State"), Cell: func(l PaymentLink) web.Cell {
			return states[l.State].WithNote(cmp.Or(reasons[l.Reason], l.Reason))
		}},
		{Title: web.T(ctx, "Link"), Cell: func(l PaymentLink) web.Cell {
			if l.Automatic {
				return web.Text(web.T(ctx, "Automatic payment"))
			}
			return web.Link(l.URL, l.URL)
		}},
		{Cell: func(l PaymentLink) web.Cell {
			return web.Custom(web.TextButton(web.Action{
				Label: web.T(ctx, "Cancel"), Post: true, Href: v.path("cancel", l.ID), Hide: l.URL == "" &&
					l.State != stateUnknown,
			}))
		}},
	}
}

func direction(ctx context.Context) string {
	if web.LocaleOf(ctx).RTL() {
		return "rtl"
	}
	return "ltr"
}
