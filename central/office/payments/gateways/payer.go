package gateways

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/customers/records"
	"meridian/central/office/payments/gateways/provider"
	"meridian/internal/pure/money"
)

// Why a payment cannot start although the gateway works.
var (
	errNoPhone  = errors.New("the card gateway needs the customer's phone number")
	errNoEmail  = errors.New("the receipt needs the customer's e-mail address")
	errTooSmall = errors.New("the amount is below the minimum of a card payment")
)

func lacksContact(err error) bool { return errors.Is(err, errNoPhone) || errors.Is(err, errNoEmail) }

func missingContact(err error) error {
	return fault.New(fault.Conflict, "", "", err.Error(), "add it to the contact details")
}

// payerOf returns the contacts of the customer who pays an account, but only to a gateway that needs them.
func (s *service) payerOf(ctx context.Context, tx store.Tx, g gateway, account string) (p provider.Payer, _ error) {
	needsPhone := kindOf(g.Kind).NeedsPhone
	if !needsPhone && g.ReceiptVAT == "" {
		return p, nil
	}
	a, err := records.AccountByID(ctx, tx, account)
	if err != nil {
		return p, err
	}
	ids := []string{cmp.Or(a.Payer, a.Customer), a.Customer}
	records, err := s.people.Unmasked(ctx, tx, ids)
	if err != nil {
		return p, err
	}
	for _, id := range ids {
		if r := records[id]; r != nil {
			p = provider.Payer{Name: cmp.Or(p.Name, r.Name), Phone: cmp.Or(p.Phone, cmp.Or(r.Phones...)), Email: cmp.Or(p.Email, cmp.Or(r.Emails...))}
		}
	}
	if !needsPhone {
		p.Phone = receiptPhone(p.Phone)
	}
	switch {
	case p.Phone == "" && needsPhone:
		return p, errNoPhone
	case p.Phone == "" && p.Email == "":
		return p, errNoEmail
	}
	return p, nil
}

// checkoutOrder is order with the payer and the receipt.
func (s *service) checkoutOrder(ctx context.Context, g gateway, l link, id string) (provider.Order, error) {
	return store.Read(ctx, s.DB, "cards.order", func(ctx context.Context, tx store.Tx) (o provider.Order, err error) {
		o = s.order(l, id)
		if o.Payer, err = s.payerOf(ctx, tx, g, l.Account); err == nil && g.ReceiptVAT != "" {
			o.Receipt, err = s.receipt(ctx, tx, l, s.provider(g).Step(l.Currency))
		}
		return o, err
	})
}

// receipt divides what a link pays of its invoice among the invoice's rates. The rest is an advance.
func (s *service) receipt(ctx context.Context, tx store.Tx, l link, step money.Amount) (*provider.Receipt, error) {
	open, err := openOf(ctx, tx, l)
	if err != nil {
		return nil, err
	}
	var items []provider.Item
	paid := min(l.Amount, roundUp(open, step))
	if paid > 0 {
		found, err := invoices.NewReader(s.DataKey).LoadMany(ctx, tx, []string{l.Invoice})
		if err != nil {
			return nil, err
		}
		items = []provider.Item{{Amount: paid}} // an open item without lines
		if len(found) == 1 && found[0].Total > 0 && len(found[0].Taxes) > 0 {
			items = byRate(found[0].Taxes, paid, step)
		}
	}
	items = append(items, provider.Item{Amount: l.Amount - paid, Advance: true})
	return &provider.Receipt{Items: slices.DeleteFunc(items, func(i provider.Item) bool { return i.Amount == 0 })}, nil
}

func byRate(taxes []invoices.Tax, paid, step money.Amount) (items []provider.Item) {
	weights := db.Column(taxes, func(t invoices.Tax) money.Amount { return t.Net + t.Tax })
	for i, amount := range invoices.Spread(paid, weights, step) {
		rate := provider.NoVAT
		if taxes[i].Rate > 0 || taxes[i].Category == invoices.TaxZero {
			rate = invoices.RateText(taxes[i].Rate)
		}
		items = append(items, provider.Item{Amount: amount, VAT: rate})
	}
	return items
}

// receiptPhone returns a stored number in E.164 for a Russian receipt, or "" if its country is not clear.
func receiptPhone(phone string) string {
	const national = 10 // digits
	switch {
	case strings.HasPrefix(phone, "+"):
		return phone
	case len(phone) == national+1 && (phone[0] == '7' || phone[0] == '8'), len(phone) == national && phone[0] == '9':
		return "+7" + phone[len(phone)-national:]
	}
	return ""
}
