package wallet

import (
	"cmp"
	"context"
	"io"
	"net/http"
	"slices"

	"github.com/a-h/templ"

	"meridian/central/database/db"
	"meridian/central/office/selfcare/portal"
	"meridian/internal/pure/money"
	"meridian/internal/web"
)

const (
	homePath     = portal.HomePath
	accountsPath = "/my/accounts"
	expensesPath = "/my/expenses"
	whyPath      = "/my/expenses/why"
	sessionsPath = "/my/sessions"
	invoicesPath = "/my/invoices"
	paymentsPath = "/my/payments"
	payPath      = "/my/pay"
	autopayPath  = "/my/autopay"
	voucherPath  = "/my/voucher"
	promisePath  = "/my/promise"
	transferPath = "/my/transfer"

	// Pages of other packages.
	servicesPath = "/my/services"
	supportPath  = "/my/help/new"
	signInPath   = portal.SignInPath

	pageSize = "30"
)

func registerPages(p *portal.Portal) {
	pages := p.Pages(textContext)
	pages.Home(10, portal.Always, home)
	pages.Get(accountsPath, portal.Always, accountsPage)
	pages.Get(accountsPath+"/{account}", portal.Always, standingPage)
	pages.Get(expensesPath, portal.Expenses, onAccount(web.Mark("Expenses"), expensesPage))
	pages.Get(whyPath, portal.Expenses, whyPage)
	pages.Get(sessionsPath, portal.Sessions, onAccount(web.Mark("Sessions"), sessionsPage))
	pages.Get(invoicesPath, portal.Invoices, billsPage)
	pages.Get(invoicesPath+"/{invoice}", portal.Invoices, billPage)
	pages.Get(invoicesPath+"/{invoice}/pdf", portal.Invoices, func(r *portal.Request) error {
		return r.Relay(web.URL(web.Path(invoicesRoute, r.Param("invoice"), "pdf"), "form", r.Query("form")))
	})
	pages.Get(paymentsPath, portal.Invoices, onAccount(web.Mark("Payments and receipts"), paymentsPage))
	pages.Get(paymentsPath+"/{payment}", portal.Invoices, receiptPage)
	pages.Get(paymentsPath+"/{payment}/pdf", portal.Invoices, func(r *portal.Request) error {
		return r.Relay(web.URL(web.Path(paymentsRoute, r.Param("payment"), "pdf"), "lang", web.LocaleOf(r).Language))
	})
	pages.Form(payPath, portal.Always, onAccount(web.Mark("Pay"), payPage))
	pages.Get(payPath+"/{account}/{card_payment}", portal.CardPayments, cardPaymentPage)
	pages.Form(autopayPath, portal.Always, onAccount(web.Mark("Automatic payment"), autopayPage))
	pages.Form(voucherPath, portal.Vouchers, onAccount(web.Mark("Voucher"), voucherPage))
	pages.Form(promisePath, portal.PromisedPayments, onAccount(web.Mark("Promised payment"), promisePage))
	pages.Form(transferPath, portal.Transfers, onAccount(web.Mark("Transfer money"), transferPage))
	pages.Public(http.MethodGet, "/my/blocked", blockedPage)

	pages.Nav(portal.Entry{Label: web.Mark("Pay"), Path: payPath, Capability: portal.Always, Order: 20, Icon: portal.IconPay})
	pages.Nav(portal.Entry{Label: web.Mark("Expenses"), Path: expensesPath, Capability: portal.Expenses, Order: 100})
	pages.Nav(portal.Entry{Label: web.Mark("Invoices"), Path: invoicesPath, Capability: portal.Invoices, Order: 110})
	pages.Nav(portal.Entry{Label: web.Mark("Payments and receipts"), Path: paymentsPath, Capability: portal.Invoices, Order: 120})
	pages.Nav(portal.Entry{Label: web.Mark("Sessions"), Path: sessionsPath, Capability: portal.Sessions, Order: 130})
	pages.Nav(portal.Entry{Label: web.Mark("Transfer money"), Path: transferPath, Capability: portal.Transfers, Order: 140})
}

// visit is a request for a page about one account.
type visit struct {
	*portal.Request
	account OwnAccount
	several bool // the customer has other accounts too
	title   string
}

// onAccount serves a page about the account in the address. A customer with several accounts chooses one first.
func onAccount(title string, page func(v visit) error) func(*portal.Request) error {
	return func(r *portal.Request) error {
		var all OwnAccounts
		if err := r.Get(accountsRoute, &all); err != nil {
			return err
		}
		v, id := visit{Request: r, several: len(all.Items) > 1, title: web.T(r, title)}, r.Query("account")
		switch at := slices.IndexFunc(all.Items, func(a OwnAccount) bool { return a.ID == id || id == "" && !v.several }); {
		case at >= 0:
			v.account = all.Items[at]
			return page(v)
		case id != "":
			return errNoAccount()
		}
		return r.Render(v.title, web.Header(web.Head{Title: v.title}), list(web.T(r, "Choose an account"), web.T(r, "You have no account yet."),
			db.Column(all.Items, func(a OwnAccount) portal.Item {
				return portal.Item{Title: a.label(r), Href: web.Here(r, "account", a.ID)}
			})))
	}
}

func (a *OwnAccount) label(ctx context.Context) string {
	return web.Join(ctx, a.Branch, web.T(ctx, "Account {number}", cmp.Or(a.Number, web.None)))
}

// link is the address of a page about the account.
func (a *OwnAccount) link(path string, query ...string) string {
	return web.URL(path, append(query, "account", a.ID)...)
}

func (v visit) route(segments ...string) string {
	return web.Path(web.Path(accountsRoute, v.account.ID), segments...)
}

func (v visit) sum(amount string) string { return sum(v, amount, v.account.Currency) }

// home is the page with the account's balance.
func (v visit) home() string {
	if v.several {
		return web.Path(accountsPath, v.account.ID)
	}
	return homePath
}

func (v visit) show(content ...templ.Component) error {
	head := web.Head{Title: v.title}
	if v.several {
		head.Details, head.Back = []string{v.account.label(v)}, web.Action{Label: web.T(v, "Choose an account"), Href: v.HTTP.URL.Path}
	}
	return v.Render(v.title, web.Header(head), web.Group(content...))
}

func (v visit) amountField(name, label, hint string) templ.Component {
	return v.Form.Input(web.Field{Name: name, Label: label, Hint: hint, Type: "decimal", Unit: string(v.account.Currency), Required: true})
}

// paged is the address of the page of a list that the reader asks for.
func paged(r *portal.Request, route string, query ...string) string {
	return web.URL(route, append(query, "limit", pageSize, "after", r.Query("after"))...)
}

// sum shows an amount in the currency's minor units.
func sum(ctx context.Context, amount string, currency money.Currency) string {
	return web.Money(ctx, amount, string(currency))
}

// fact is left out if it has no text.
func fact(label, text string) web.Fact {
	return web.Fact{Label: label, Value: web.Text(text), Hide: web.Plain(text) == ""}
}

func inside(container templ.Component, children ...templ.Component) templ.Component {
	return templ.ComponentFunc(func(ctx context.Context, w io.Writer) error {
		return container.Render(templ.WithChildren(ctx, web.Group(children...)), w)
	})
}

func card(title string, children ...templ.Component) templ.Component {
	return inside(web.Card(title), children...)
}

// list is a card of rows. Without rows it shows the text empty, or nothing.
func list(title, empty string, items []portal.Item) templ.Component {
	if len(items) == 0 {
		return when(empty != "", card("", web.Empty(empty)))
	}
	return card(title, portal.List(items...))
}

func when(condition bool, c templ.Component) templ.Component {
	if !condition {
		return templ.NopComponent
	}
	return c
}

func support(r *portal.Request) web.Action {
	return web.Action{Label: web.T(r, "Ask support"), Href: supportPath, Hide: !r.On(portal.Tickets)}
}
