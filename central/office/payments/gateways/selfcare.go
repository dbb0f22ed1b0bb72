package gateways

import (
	"context"
	"errors"
	"slices"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/customers/records"
	"meridian/central/office/kit/feature"
	"meridian/central/office/platform/outbox"
	"meridian/internal/pure/money"
)

// maxUnpaidPerDay bounds the payments that a customer starts and leaves unpaid, as someone does who tests stolen cards.
const maxUnpaidPerDay = 20

// SelfCare is the card payments of a signed-in customer. The caller checks that the account is theirs.
type SelfCare struct{ s *service }

// NewSelfCare registers nothing: the routes of Register book the payments.
func NewSelfCare(env *feature.Env, people *records.Service) SelfCare {
	guard := outbox.Guard(env)
	return SelfCare{&service{Env: env, people: people, guard: guard, client: guard.Client(callTimeout)}}
}

// Overview returns an account's gateways, unpaid invoices, saved card and recent payments.
func (c SelfCare) Overview(ctx context.Context, tx store.Tx, account string) (CardPayments, error) {
	out, err := c.s.overview(ctx, tx, nil, byAccount{account})
	if c.s.PublicURL(payPath) == "" {
		out.Gateways = nil
	}
	return out, err
}

// OwnPayment is a payment that a customer starts.
type OwnPayment struct {
	Account, Invoice, Amount string
	SaveCard                 bool
	TopUpBelow               money.Amount // with SaveCard: pay Amount again whenever the balance is less than this
}

// Start stores a payment at the first gateway that can take it.
func (c SelfCare) Start(ctx context.Context, tx store.Tx, in OwnPayment) (PaymentLink, error) {
	o, err := c.Overview(ctx, tx, in.Account)
	if err != nil {
		return PaymentLink{}, err
	}
	at := slices.IndexFunc(o.Gateways, func(g CardChoice) bool { return g.SavesCards || !in.SaveCard })
	if at < 0 {
		return PaymentLink{}, fault.New(fault.Conflict, "", "", "this kind of card payment is not available", "choose another way to pay")
	}
	unpaid, err := db.Value[int](ctx, tx, "count unpaid card payments", `SELECT count(*) FROM card_links
		WHERE account = $1 AND created_at > $2 AND state = 'open' AND NOT automatic`, in.Account, c.s.Now().Add(-day))
	if err != nil {
		return PaymentLink{}, err
	}
	if unpaid >= maxUnpaidPerDay {
		return PaymentLink{}, fault.New(fault.Conflict, "", "", "too many card payments were left unfinished today", "choose another way to pay")
	}
	l, err := c.s.createLink(ctx, tx, &api.Call{}, PaymentLinkRequest{
		Account: in.Account, Gateway: o.Gateways[at].ID, Invoice: in.Invoice, Amount: in.Amount, SaveCard: in.SaveCard,
	})
	if err == nil && in.TopUpBelow > 0 {
		_, err = db.Exec(ctx, tx, "ask for top-ups", `UPDATE card_links SET top_up_below = $2 WHERE id = $1`, l.ID, int64(in.TopUpBelow))
	}
	return l, err
}

func (c SelfCare) visit(ctx context.Context, account, id string) (visit, error) {
	v, err := store.Read(ctx, c.s.DB, "cards.link", func(ctx context.Context, tx store.Tx) (visit, error) { return c.s.readVisit(ctx, tx, id) })
	if err == nil && v.link.Account != account {
		return visit{}, missingLink(id)
	}
	return v, err
}

// Payment returns one of an account's payments in the state that the payer sees.
func (c SelfCare) Payment(ctx context.Context, account, id string) (PaymentLink, error) {
	v, err := c.visit(ctx, account, id)
	out := c.s.view(v.link)
	out.State = v.state
	return out, err
}

// Checkout returns the gateway's page for a payment, or "" if the payment is no longer open. The gateway sends the
// payer back to the absolute address back, which must end in the payment's id. The card is saved only with saveCard,
// and only if the payment offers it.
func (c SelfCare) Checkout(ctx context.Context, account, id, back string, saveCard bool) (string, error) {
	v, err := c.visit(ctx, account, id)
	if err != nil || v.state != stateOpen {
		return "", err
	}
	target, err := c.s.checkout(ctx, v, saveCard, back)
	switch {
	case errors.Is(err, errTooSmall):
		return "", fault.Bad("amount", v.link.Amount.String(), err.Error(), "enter a larger amount")
	case lacksContact(err):
		return "", missingContact(err)
	case err != nil:
		c.s.Log.WarnContext(ctx, "a card payment could not start", "gateway", v.gateway.ID, "error", err)
		return "", fault.New(fault.Unavailable, "", "", "card payment is not available now", "try again later")
	}
	return target, nil
}

// RemoveCard forgets an account's saved card, if it has one. Payments that are still open no longer save theirs.
func (c SelfCare) RemoveCard(ctx context.Context, tx store.Tx, account string) error {
	return c.s.removeCard(ctx, tx, account)
}
