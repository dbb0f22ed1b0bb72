package gateways

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"regexp"
	"slices"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/payments/gateways/provider"
	"meridian/central/office/payments/intake"
	"meridian/internal/pure/money"
)

const (
	linkLife    = 30 * 24 * time.Hour
	maxLink     = 100_000_000 * money.Micro
	linksListed = 50
)

// States of a link. Expired and unknown are never stored: they are open ones that have grown old.
const (
	stateOpen      = "open"
	statePaid      = "paid"
	stateDeclined  = "declined"
	stateCancelled = "cancelled"
	stateExpired   = "expired"
	stateUnknown   = "unknown"
)

// reasonProcessing marks an automatic payment that the gateway has and has not finished. Its outcome is not unknown.
const reasonProcessing = "processing"

// link is a request for a card payment: a payment link, or an automatic charge.
type link struct {
	ID, Gateway, Account   string
	Invoice, InvoiceNumber string
	Amount                 money.Amount
	Currency               money.Currency
	SaveCard, Automatic    bool
	State, Reason          string
	CreatedAt, OpenedAt    time.Time
	TopUpBelow             money.Amount // the saved card pays Amount again when the balance is less than this
	CheckoutURL            string
}

const selectLinks = `SELECT id, gateway, account, invoice, invoice_number, amount, currency, save_card, automatic, state, reason, created_at,
	opened_at, checkout_url, top_up_below FROM card_links `

func (l link) stateAt(now time.Time) string {
	switch age := now.Sub(l.CreatedAt); {
	case l.State != stateOpen, l.Automatic && l.Reason == reasonProcessing:
	case l.Automatic && age > provider.ChargeWindow:
		return stateUnknown
	case age > linkLife:
		return stateExpired
	}
	return l.State
}

// order names the invoice, and never the customer.
func (s *service) order(l link, id string) provider.Order {
	return provider.Order{ID: id, Amount: l.Amount, Currency: l.Currency, Description: cmp.Or(l.InvoiceNumber, "Top-up"), SaveCard: l.SaveCard,
		ReturnURL: s.PublicURL(payPath + l.ID + "/return"), CancelURL: s.PublicURL(payPath + l.ID), WebhookURL: s.PublicURL(webhookPath + l.Gateway)}
}

var linkID = regexp.MustCompile(`^[A-Z2-7]{26,64}$`)

func readLink(ctx context.Context, tx store.Tx, id string) (l link, err error) {
	err = store.ErrNotFound
	if linkID.MatchString(id) {
		l, err = db.Row[link](ctx, tx, "read a payment link", selectLinks+`WHERE id = $1`, id)
	}
	if errors.Is(err, store.ErrNotFound) {
		err = missingLink(id)
	}
	return l, err
}

func missingLink(id string) error {
	return fault.Missing("link", id, "the payment link", "choose one from the account's card payments")
}

// addLink gives the link an id that cannot be guessed.
func (s *service) addLink(ctx context.Context, tx store.Tx, l *link) error {
	l.ID, l.State, l.CreatedAt = rand.Text(), stateOpen, s.Now()
	_, err := db.Exec(ctx, tx, "store a payment link", `INSERT INTO card_links (id, gateway, account, invoice, invoice_number, amount, currency, save_card,
		automatic, state, created_at, opened_at) VALUES ($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11, $11)`,
		l.ID, l.Gateway, l.Account, l.Invoice, l.InvoiceNumber, int64(l.Amount), string(l.Currency), l.SaveCard, l.Automatic, l.State, l.CreatedAt)
	return err
}

func setState(ctx context.Context, tx store.Tx, id, state, reason string) error {
	_, err := db.Exec(ctx, tx, "change a payment link", `UPDATE card_links SET state = $2, reason = $3 WHERE id = $1`, id, state, reason)
	return err
}

func addCheckout(ctx context.Context, tx store.Tx, l link, ref string) error {
	_, err := db.Exec(ctx, tx, "store a checkout", `INSERT INTO card_checkouts (ref, gateway, link) VALUES ($1, $2, $3)
		ON CONFLICT (ref, gateway) DO NOTHING`, ref, l.Gateway, l.ID)
	return err
}

// openInvoices lists the open items that an account pays, the oldest first.
func openInvoices(ctx context.Context, tx store.Tx, account string) ([]invoices.Invoice, error) {
	debts, err := invoices.Debts(ctx, tx, []string{account})
	if err != nil || len(debts) == 0 {
		return nil, err
	}
	list, err := invoices.ByNumbers(ctx, tx, slices.Compact(db.Column(debts, func(d invoices.Debt) string { return d.Number })))
	slices.SortFunc(list, func(a, b invoices.Invoice) int { return cmp.Or(a.Due.Compare(b.Due), cmp.Compare(a.Number, b.Number)) })
	return slices.DeleteFunc(list, func(v invoices.Invoice) bool { return v.Account != account || v.Open <= 0 }), err
}

// openOf returns what is unpaid of a link's invoice.
func openOf(ctx context.Context, tx store.Tx, l link) (money.Amount, error) {
	list, err := openInvoices(ctx, tx, l.Account)
	if at := slices.IndexFunc(list, func(v invoices.Invoice) bool { return v.ID == l.Invoice }); at >= 0 {
		return list[at].Open, err
	}
	return 0, err
}

func roundUp(sum, step money.Amount) money.Amount { return (sum + step - 1) / step * step }

// PaymentLink is a payment link or an automatic payment.
type PaymentLink struct {
	ID        string         `json:"id"`
	URL       string         `doc:"For the payer, while the link is open." json:"url,omitempty"`
	Gateway   string         `json:"gateway"`
	Invoice   string         `doc:"The invoice's number." json:"invoice,omitempty"`
	Amount    string         `json:"amount" needs:"money:read"`
	Currency  money.Currency `json:"currency"`
	Automatic bool           `json:"automatic,omitempty"`
	State     string         `enum:"open,paid,declined,cancelled,expired,unknown" json:"state"`
	Reason    string         `doc:"The gateway's code for the last decline, or processing while it has not finished an automatic payment." json:"reason,omitempty"`
	CreatedAt time.Time      `json:"created_at"`
}

func (s *service) view(l link) PaymentLink {
	v := PaymentLink{ID: l.ID, Gateway: l.Gateway, Invoice: l.InvoiceNumber, Amount: l.Amount.String(), Currency: l.Currency, Automatic: l.Automatic,
		State: l.stateAt(s.Now()), Reason: l.Reason, CreatedAt: l.CreatedAt}
	if v.State == stateOpen && !l.Automatic {
		v.URL = s.PublicURL(payPath + l.ID)
	}
	return v
}

// PaymentLinkRequest is the request for a payment link.
type PaymentLinkRequest struct {
	Account  string `json:"-" path:"id"`
	Gateway  string `doc:"Default: the first that takes the account's currency." help:"the gateway's {id}; default: the first that takes the account's currency" json:"gateway,omitempty"`
	Invoice  string `doc:"The number or id of an unpaid invoice." help:"the {number} of an unpaid invoice" json:"invoice,omitempty"`
	Amount   string `doc:"Default: what is unpaid of the invoice." form:"decimal" help:"the {amount}; default: what is unpaid of the invoice" json:"amount,omitempty"`
	SaveCard bool   `doc:"Offer the payer to save the card for automatic payments." help:"offer the payer to save the card for automatic payments" json:"save_card,omitempty"`
}

// gatewaysFor lists the gateways at which a payment in a currency may start.
func (s *service) gatewaysFor(ctx context.Context, tx store.Tx, currency money.Currency) ([]gateway, error) {
	list, err := s.allGateways(ctx, tx)
	return slices.DeleteFunc(list, func(g gateway) bool { return !s.usable(g) || cmp.Or(g.Currency, currency) != currency }), err
}

func (s *service) createLink(ctx context.Context, tx store.Tx, c *api.Call, in PaymentLinkRequest) (out PaymentLink, _ error) {
	account, err := s.Core.Accounts.Account(ctx, tx, "id", in.Account)
	if err != nil {
		return out, err
	}
	offered, err := s.gatewaysFor(ctx, tx, account.Currency)
	if err != nil {
		return out, err
	}
	at := slices.IndexFunc(offered, func(g gateway) bool { return cmp.Or(in.Gateway, g.ID) == g.ID })
	switch {
	case at < 0:
		return out, fault.Bad("gateway", in.Gateway, "no such gateway takes the account's currency", "add or enable a card gateway, or choose another")
	case s.PublicURL(payPath) == "":
		return out, fault.New(fault.Conflict, "", "", "the centre has no public address", "enter the public address under Settings (public_url)")
	case in.SaveCard && !s.savesCards(offered[at]):
		return out, fault.Bad("save_card", "", "this gateway cannot save cards",
			"choose another gateway, or do not offer to save the card")
	}
	l, step := link{Gateway: offered[at].ID, Account: account.ID, Currency: account.Currency, SaveCard: in.SaveCard},
		s.provider(offered[at]).Step(account.Currency)
	if in.Invoice != "" {
		open, err := openInvoices(ctx, tx, account.ID)
		if err != nil {
			return out, err
		}
		i := slices.IndexFunc(open, func(v invoices.Invoice) bool { return v.Number == in.Invoice || v.ID == in.Invoice })
		if i < 0 {
			return out, fault.Bad("invoice", in.Invoice, "the account has no such unpaid invoice", "check the number, or give only an amount")
		}
		l.Invoice, l.InvoiceNumber, l.Amount = open[i].ID, open[i].Number, roundUp(open[i].Open, step)
	}
	if in.Amount != "" || in.Invoice == "" {
		if l.Amount, err = intake.ParseAmount("amount", in.Amount); err != nil {
			return out, err
		}
	}
	if l.Amount%step != 0 || l.Amount > maxLink {
		return out, fault.Bad("amount", in.Amount, "the gateway cannot charge this amount",
			"give a multiple of "+step.String()+", up to "+money.Amount(maxLink).String())
	}
	if least := minimum(offered[at], l.Currency); l.Amount < least {
		return out, fault.Bad("amount", l.Amount.String(), errTooSmall.Error(), "give at least "+l.Currency.Show(least)+" "+string(l.Currency))
	}
	if _, err := s.payerOf(ctx, tx, offered[at], account.ID); lacksContact(err) {
		return out, missingContact(err)
	} else if err != nil {
		return out, err
	}
	c.Object = "account/" + account.ID
	err = s.addLink(ctx, tx, &l)
	return s.view(l), err
}

type cancelLinkRequest struct {
	Account string `json:"-" path:"id"`
	Link    string `json:"-" path:"link"`
}

func (s *service) cancelLink(ctx context.Context, tx store.Tx, c *api.Call, in cancelLinkRequest) (PaymentLink, error) {
	l, err := readLink(ctx, tx, in.Link)
	switch {
	case err != nil:
		return PaymentLink{}, err
	case l.Account != in.Account:
		return PaymentLink{}, missingLink(in.Link)
	case l.State != stateOpen || l.Automatic && l.stateAt(s.Now()) != stateUnknown:
		return PaymentLink{}, fault.New(fault.Conflict, "link", in.Link, "the payment is finished or under way", "to return money, refund it at the gateway")
	}
	g, err := s.gateway(ctx, tx, l.Gateway)
	if err != nil {
		return PaymentLink{}, err
	}
	if _, asked := s.provider(g).(provider.Finder); asked && l.Automatic && s.usable(g) {
		return PaymentLink{}, fault.New(fault.Conflict, "link", in.Link, "the gateway has not said yet whether the card was charged",
			"wait for its answer; if it can no longer be asked, disable it first")
	}
	c.Object, l.State = "account/"+l.Account, stateCancelled
	if err := setState(ctx, tx, l.ID, l.State, l.Reason); err != nil {
		return PaymentLink{}, err
	}
	return s.view(l), s.closeSessions(ctx, tx, l)
}

// CardChoice is a gateway or an invoice for which a link can be made.
type CardChoice struct {
	ID         string `doc:"A gateway's id, or an invoice's number." json:"id"`
	Name       string `json:"name,omitempty"`
	SavesCards bool   `json:"saves_cards,omitempty"`
	Open       string `json:"open,omitempty" needs:"money:read"`
	Minimum    string `doc:"The least amount that a gateway takes, if that is known." json:"minimum,omitempty"`
}

// CardPayments is what an account has to do with cards.
type CardPayments struct {
	SavedCard *SavedCard    `json:"saved_card,omitempty"`
	EndedCard *SavedCard    `doc:"A token that is kept unused, in case a termination is undone." json:"ended_card,omitempty"`
	Links     []PaymentLink `doc:"The newest 50." json:"links,omitempty"`
	Gateways  []CardChoice  `json:"gateways,omitempty"`
	Invoices  []CardChoice  `json:"invoices,omitempty"`
}

func (s *service) overview(ctx context.Context, tx store.Tx, _ *api.Call, in byAccount) (out CardPayments, _ error) {
	account, err := s.Core.Accounts.Account(ctx, tx, "id", in.Account)
	if err != nil {
		return out, err
	}
	offered, err := s.gatewaysFor(ctx, tx, account.Currency)
	if err != nil {
		return out, err
	}
	open, err := openInvoices(ctx, tx, account.ID)
	if err != nil {
		return out, err
	}
	links, err := db.Rows[link](ctx, tx, "list payment links", selectLinks+`WHERE account = $1
		ORDER BY created_at DESC, id DESC LIMIT $2`, account.ID, linksListed)
	if err != nil {
		return out, err
	}
	out.Links = db.Column(links, s.view)
	out.Gateways = db.Column(offered, func(g gateway) CardChoice {
		choice := CardChoice{ID: g.ID, Name: g.Name, SavesCards: s.savesCards(g)}
		if least := minimum(g, account.Currency); least > 0 {
			choice.Minimum = least.String()
		}
		return choice
	})
	out.Invoices = db.Column(open, func(v invoices.Invoice) CardChoice { return CardChoice{ID: v.Number, Open: v.Open.String()} })
	ended, err := endedCards(ctx, tx, `account = $1`, account.ID)
	if err != nil {
		return out, err
	}
	if len(ended) > 0 {
		out.EndedCard = &ended[0]
	}
	saved, err := readCard(ctx, tx, account.ID)
	if saved.Gateway != "" {
		out.SavedCard = new(saved.public())
	}
	return out, err
}
