package wallet

import (
	"cmp"
	"context"
	"slices"
	"time"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/office/payments/gateways"
	"meridian/central/office/payments/vouchers"
	"meridian/central/office/selfcare/portal"
	"meridian/internal/pure/money"
	"meridian/internal/web"
)

// WaysToPay says which card payments an account can make.
type WaysToPay struct {
	Card       bool     `json:"card"`
	MayAutopay bool     `doc:"A card payment can set up automatic payment." json:"may_autopay"`
	Postpaid   bool     `doc:"Automatic payment pays only invoices, and takes no top_up_below." json:"postpaid"`
	Autopay    *Autopay `doc:"Absent while it is off." json:"autopay,omitempty"`
}

// Autopay is a saved card, which pays invoices when they are due.
type Autopay struct {
	Since      time.Time `json:"since"`
	TopUp      string    `doc:"Also charged, at most once a day, when the balance is less than top_up_below." json:"top_up,omitempty"`
	TopUpBelow string    `json:"top_up_below,omitempty"`
	Declined   bool      `doc:"The bank declined the last automatic payment." json:"declined,omitempty"`
}

func (s *service) waysToPay(ctx context.Context, tx store.Tx, c *portal.Call, in byAccount) (out WaysToPay, _ error) {
	cards, err := s.cards.Overview(ctx, tx, in.Account)
	if err != nil {
		return out, err
	}
	out.Card = len(cards.Gateways) > 0 && c.On(portal.CardPayments) && s.PortalURL(payPath) != ""
	out.MayAutopay = out.Card && c.On(portal.AutoPay) && slices.ContainsFunc(cards.Gateways, func(g gateways.CardChoice) bool { return g.SavesCards })
	if saved := cards.SavedCard; saved != nil {
		last := slices.IndexFunc(cards.Links, func(l gateways.PaymentLink) bool { return l.Automatic && l.CreatedAt.After(saved.SavedAt) })
		out.Autopay = &Autopay{
			Since: saved.SavedAt, TopUp: saved.TopUp, TopUpBelow: saved.TopUpBelow, Declined: last >= 0 &&
				cards.Links[last].State == "declined",
		}
	}
	b, err := s.Core.Payments.BalanceTx(ctx, tx, in.Account)
	out.Postpaid = b.Postpaid
	return out, err
}

type cardPaymentRequest struct {
	Account    string `json:"-" own:"account" path:"account"`
	Amount     string `example:"5.00" json:"amount" maxLength:"30"`
	Invoice    string `doc:"The id of the open item to settle first." json:"invoice,omitempty" own:"invoice,optional"`
	Autopay    bool   `doc:"Save the card, and pay invoices with it when they are due." json:"autopay,omitempty"`
	TopUpBelow string `doc:"With autopay: pay the amount again whenever a prepaid balance is less than this." json:"top_up_below,omitempty" maxLength:"30"`
}

// CardPayment is a payment at a card gateway. Only the gateway's confirmation makes it paid.
type CardPayment struct {
	ID       string         `json:"id"`
	Amount   string         `json:"amount"`
	Currency money.Currency `json:"currency"`
	State    string         `enum:"waiting,paid,declined,closed" json:"state"`
}

func cardPaymentOf(l gateways.PaymentLink) CardPayment {
	state := cmp.Or(map[string]string{"open": "waiting", "paid": "paid"}[l.State], "closed")
	if state == "waiting" && l.Reason != "" {
		state = "declined"
	}
	return CardPayment{ID: l.ID, Amount: l.Amount, Currency: l.Currency, State: state}
}

func (s *service) startCardPayment(ctx context.Context, tx store.Tx, c *portal.Call, in cardPaymentRequest) (out CardPayment, _ error) {
	a, err := readAccount(ctx, tx, c, in.Account)
	if err != nil {
		return out, err
	}
	ways, err := s.waysToPay(ctx, tx, c, byAccount{a.ID})
	if err != nil {
		return out, err
	}
	if !ways.Card || in.Autopay && !ways.MayAutopay {
		return out, fault.New(fault.Conflict, "", "", "this kind of card payment is not available", "choose another way to pay")
	}
	amount, err := parseAmount("amount", in.Amount, a.Currency)
	if err != nil {
		return out, err
	}
	payment := gateways.OwnPayment{Account: a.ID, Invoice: in.Invoice, Amount: amount.String(), SaveCard: in.Autopay}
	if in.TopUpBelow != "" {
		switch payment.TopUpBelow, err = parseAmount("top_up_below", in.TopUpBelow, a.Currency); {
		case err != nil:
			return out, err
		case !in.Autopay || ways.Postpaid:
			return out, fault.Bad("top_up_below", in.TopUpBelow, "top-ups need automatic payment and a prepaid account", "leave it out")
		case payment.TopUpBelow > amount:
			return out, fault.Bad("top_up_below", in.TopUpBelow, "one top-up would not reach this balance", "lower it, or raise the amount")
		}
	}
	l, err := s.cards.Start(ctx, tx, payment)
	c.Object, c.After = "account/"+a.ID, in
	return cardPaymentOf(l), err
}

type byCardPayment struct {
	Account     string `json:"-" own:"account" path:"account"`
	CardPayment string `json:"-" own:"card_payment" path:"card_payment"`
}

func (s *service) cardPayment(ctx context.Context, _ *portal.Call, in byCardPayment) (CardPayment, error) {
	l, err := s.cards.Payment(ctx, in.Account, in.CardPayment)
	return cardPaymentOf(l), err
}

type checkoutRequest struct {
	Account     string `json:"-" own:"account" path:"account"`
	CardPayment string `json:"-" own:"card_payment" path:"card_payment"`
	Consent     bool   `doc:"The card holder agrees to automatic payments. Without it no card is saved." json:"consent,omitempty"`
}

// Checkout is where the customer enters their card.
type Checkout struct {
	URL string `doc:"The gateway's page, or the payment's own once it is finished." json:"url"`
}

func (s *service) checkout(ctx context.Context, c *portal.Call, in checkoutRequest) (Checkout, error) {
	back := s.PortalURL(web.Path(payPath, in.Account, in.CardPayment))
	target, err := s.cards.Checkout(ctx, in.Account, in.CardPayment, back, in.Consent && c.On(portal.AutoPay))
	return Checkout{cmp.Or(target, back)}, err
}

func (s *service) stopAutopay(ctx context.Context, tx store.Tx, c *portal.Call, in byAccount) (WaysToPay, error) {
	c.Object = "account/" + in.Account
	if err := s.cards.RemoveCard(ctx, tx, in.Account); err != nil {
		return WaysToPay{}, err
	}
	return s.waysToPay(ctx, tx, c, in)
}

type voucherRequest struct {
	Account string `json:"-" own:"account" path:"account"`
	Code    string `doc:"16 or 20 digits. Spaces and hyphens are ignored." example:"1234-5678-9012-3456" json:"code" maxLength:"60"`
}

// RedeemedVoucher is the payment that a voucher made.
type RedeemedVoucher struct {
	Payment  string         `json:"payment"`
	Amount   string         `json:"amount"`
	Currency money.Currency `json:"currency"`
}

// redeem relies on the staff's route to count wrong codes by account and by user, which here is the customer.
func redeem(ctx context.Context, c *portal.Call, in voucherRequest) (out RedeemedVoucher, _ error) {
	err := c.Post(ctx, "/v1/vouchers/redeem", vouchers.Redemption{Account: in.Account, Code: in.Code}, &out)
	for _, f := range fault.List(err) {
		if f.Code == fault.Conflict && f.Field == "code" {
			f.Remedy = "use another voucher"
		}
	}
	return out, err
}
