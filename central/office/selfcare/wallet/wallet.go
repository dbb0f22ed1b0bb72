// Package wallet is the money side of self-care: balance and service state, expenses, sessions, invoices, receipts, the
// ways to pay, transfers, and the page for the walled garden. See docs/office/self-care-money.md.
//
// It stores nothing. Its responses are its own types, filled field by field, so that what staff have written never
// reaches a customer by accident.
package wallet

import (
	"context"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/billing/invoiceforms"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/customers/records"
	"meridian/central/office/kit/feature"
	"meridian/central/office/kit/readtx"
	"meridian/central/office/kit/tz"
	"meridian/central/office/payments/gateways"
	"meridian/central/office/selfcare/portal"
	"meridian/internal/pure/money"
	"meridian/internal/web"
)

const textContext = web.Context("selfcare/wallet")

const (
	accountsRoute = "/my/api/accounts"
	balancesRoute = "/my/api/balances"
	whyRoute      = "/my/api/why"
	invoicesRoute = "/my/api/invoices"
	paymentsRoute = "/my/api/payments"

	day = 24 * time.Hour
)

type service struct {
	*feature.Env
	invoices *invoices.Service
	forms    *invoiceforms.Service
	cards    gateways.SelfCare
	zone     *time.Location
}

// Register adds the routes and pages.
func Register(env *feature.Env, p *portal.Portal, people *records.Service, documents *invoices.Service, forms *invoiceforms.Service) {
	s := &service{Env: env, invoices: documents, forms: forms, cards: gateways.NewSelfCare(env, people),
		zone: tz.Of(env.Installation)}
	p.KindSQL("card_payment", `SELECT a.customer FROM card_links AS l JOIN published.accounts AS a ON a.id = l.account WHERE l.id = $1`)
	s.routes(p)
	registerPages(p)
}

func (s *service) routes(p *portal.Portal) {
	const account = accountsRoute + "/{account}"
	op := func(path, id, summary string, need portal.Capability) portal.Op {
		return portal.Op{Path: path, ID: id, Summary: summary, Tag: "Money", Capability: need}
	}
	portal.Read(p, op(accountsRoute, "list-accounts", "List your accounts and those of your branches", portal.Always), listAccounts)
	portal.Read(p, op(balancesRoute, "list-balances", "List the accounts with their recorded balances", portal.Always), s.listBalances)
	portal.Get(p, op(account, "get-account", "Get an account's balance, and whether its services work", portal.Always), s.standing)
	portal.Get(p, op(account+"/expenses", "get-expenses", "Get the charges and payments of a period", portal.Expenses), s.expenses)
	portal.Get(p, op(whyRoute, "explain-charge", "Explain a charge", portal.Expenses), s.explain)
	portal.Get(p, op(account+"/sessions", "list-connections", "List an account's network sessions, newest first",
		portal.Sessions),
		s.listConnections)

	portal.Read(p, op(invoicesRoute, "list-invoices", "List invoices and notes, newest first", portal.Invoices), s.listBills)
	portal.Read(p, op(invoicesRoute+"/{invoice}", "get-invoice", "Get an invoice with its lines", portal.Invoices), s.getBill)
	portal.GetFile(p, op(invoicesRoute+"/{invoice}/pdf", "get-invoice-pdf", "Get an invoice as PDF", portal.Invoices),
		"application/pdf", readtx.Wrap(s.DB, "wallet.read", s.billPDF))
	portal.Read(p, op(account+"/payments", "list-payments", "List an account's payments, newest first", portal.Invoices), listPayments)
	portal.Read(p, op(paymentsRoute+"/{payment}", "get-receipt", "Get a payment's receipt", portal.Invoices), getReceipt)
	portal.GetFile(p, op(paymentsRoute+"/{payment}/pdf", "get-receipt-pdf", "Get a receipt as PDF", portal.Invoices),
		"application/pdf", readtx.Wrap(s.DB, "wallet.read", s.receiptPDF))

	const cardPayment = account + "/card-payments/{card_payment}"
	portal.Read(p, op(account+"/ways-to-pay", "get-ways-to-pay", "Get the ways to pay, and the state of automatic payment", portal.Always), s.waysToPay)
	portal.Write(p, op(account+"/card-payments", "start-card-payment",
		"Start a card payment, which may set up automatic payment", portal.CardPayments), s.startCardPayment)
	portal.Post(p, op(cardPayment+"/checkout", "open-checkout", "Get the gateway's page for a card payment", portal.CardPayments), s.checkout)
	portal.Get(p, op(cardPayment, "get-card-payment", "Get the outcome of a card payment", portal.CardPayments), s.cardPayment)
	// A saved card is charged whatever the switches say, so the customer can always remove it.
	portal.Write(p, op(account+"/autopay/stop", "stop-autopay", "Stop automatic payment and forget the card", portal.Always), s.stopAutopay)
	portal.Post(p, op(account+"/vouchers", "redeem-voucher", "Pay with a voucher", portal.Vouchers), redeem)
	portal.Read(p, op(account+"/promised-payment", "get-promised-payment", "Get the terms of a promised payment", portal.PromisedPayments), s.promiseTerms)
	portal.Write(p, op(account+"/promised-payment", "take-promised-payment", "Take a promised payment", portal.PromisedPayments), s.promise)

	portal.Read(p, op(account+"/transfers", "get-transfers", "Get what can be transferred, and recent transfers", portal.Transfers), s.transfers)
	portal.Query(p, op(account+"/transfers/preview", "preview-transfer", "Check a transfer without sending it", portal.Transfers),
		readtx.Wrap(s.DB, "wallet.read", s.previewTransfer))
	send := op(account+"/transfers", "send-transfer", "Transfer money to another account", portal.Transfers)
	send.Code = portal.ForTransfer
	portal.Write(p, send, s.sendTransfer)
}

type byAccount struct {
	Account string `json:"-" own:"account" path:"account"`
}

type accountPage struct {
	api.Page
	Account string `json:"-" own:"account" path:"account"`
}

// agentNeeds keeps from a viewing agent what the console would not show them.
func agentNeeds(c *portal.Call, need access.Permission) error {
	if c.Viewing && !c.User.Can(need) {
		return fault.New(fault.Forbidden, "", "", "your role may not see this", "")
	}
	return nil
}

// inLanguage is for texts in responses and files. Their dates always have the year.
func (s *service) inLanguage(ctx context.Context, language string) context.Context {
	return web.WithLocale(ctx, web.Locale{Language: language, Zone: s.zone, Now: time.Unix(0, 0), Context: textContext})
}

// parseAmount reads an amount that a customer has typed.
func parseAmount(field, text string, currency money.Currency) (money.Amount, error) {
	sum, err := money.Parse(text)
	switch {
	case err != nil || sum <= 0:
		return 0, fault.Bad(field, text, "this is not an amount", "enter a number above zero, such as 25")
	case sum%currency.MinorUnit() != 0:
		return 0, fault.Bad(field, text, "the amount has too many decimals", "round it")
	}
	return sum, nil
}

// amountOf reads an amount of another response. An absent one is zero.
func amountOf(text string) money.Amount {
	sum, _ := money.Parse(text)
	return sum
}

func unlessZero(a money.Amount) string {
	if a == 0 {
		return ""
	}
	return a.String()
}

// pageOf pages through items that are all at hand.
func pageOf[T any](items []T, page api.Page) (out api.List[T], _ error) {
	var offset uint32
	if err := db.ParseCursor(page.After, &offset); err != nil {
		return out, err
	}
	from := min(int(offset), len(items))
	to := min(from+page.Limit, len(items))
	if out.Items = append([]T{}, items[from:to]...); to < len(items) {
		out.Next = db.Cursor(to)
	}
	return out, nil
}
