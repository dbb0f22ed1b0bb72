package gateways

import (
	"cmp"
	"context"
	"slices"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/payments/gateways/provider"
	"meridian/central/office/payments/intake"
	"meridian/central/office/platform/outbox"
)

// Outcomes of a payment at the test gateway.
const (
	approve = "approve"
	decline = "decline"
	dispute = "dispute" // approve, then charge back
)

// testToken begins the token of a test card, and the outcome of its charges follows. Any other token is approved.
const testToken = "test:"

// simulated says whether the test gateway serves g.
func (s *service) simulated(g gateway) bool { return s.Sandbox != nil || g.Kind == kindTest }

// bookTest books the test gateway's response, and its chargeback if the payment is disputed.
func (s *service) bookTest(ctx context.Context, l link, n provider.Notice, disputed bool) error {
	notices := []provider.Notice{n}
	if disputed && n.Kind == provider.Paid {
		n.Kind, n.Token = provider.Chargeback, ""
		notices = append(notices, n)
	}
	return s.DB.Do(ctx, "cards.test_notice", func(ctx context.Context, tx store.Tx) error {
		for _, n := range notices {
			if err := s.applyTest(ctx, tx, l, n); err != nil {
				return err
			}
		}
		return nil
	})
}

func (s *service) applyTest(ctx context.Context, tx store.Tx, l link, n provider.Notice) error {
	if err := s.apply(ctx, tx, l.Gateway, n); err != nil || s.Sandbox == nil {
		return err
	}
	account, err := s.Core.Accounts.Account(ctx, tx, "account", l.Account)
	if err != nil {
		return err
	}
	return outbox.Put(ctx, tx, s.Env, outbox.Item{
		Key: n.Ref + "-" + string(n.Kind), Kind: outbox.Card, Customer: account.Customer, Topic: "card." + string(n.Kind),
		Content: outbox.Content{To: l.Gateway,
			Text: s.order(l, n.Ref).Description + ": " + n.Amount.String() + " " + string(n.Currency)},
	})
}

func (s *service) needSandbox() error {
	if s.Sandbox != nil {
		return nil
	}
	return fault.New(fault.Conflict, "", "", "this is a production installation, where only a gateway decides a payment",
		"make a sandbox with meridian up --sandbox")
}

type testCardRequest struct {
	Account    string `json:"-" path:"id"`
	Outcome    string `doc:"Of each automatic charge. dispute approves it, then charges it back." enum:"approve,decline,dispute" json:"outcome"`
	TopUp      string `doc:"For a prepaid account: charged when the balance is less than top_up_below." json:"top_up,omitempty"`
	TopUpBelow string `json:"top_up_below,omitempty"`
}

// saveTestCard keeps the gateway and the top-ups of the card that it replaces.
func (s *service) saveTestCard(
	ctx context.Context, tx store.Tx, c *api.Call, in testCardRequest,
) (out CardPayments, _ error) {
	if err := s.needSandbox(); err != nil {
		return out, err
	}
	old, err := readCard(ctx, tx, in.Account)
	if err != nil {
		return out, err
	}
	l := link{Account: in.Account, Amount: old.Refill, TopUpBelow: old.Threshold}
	if in.TopUp != "" || in.TopUpBelow != "" {
		if l.Amount, err = intake.ParseAmount("top_up", in.TopUp); err != nil {
			return out, err
		}
		if l.TopUpBelow, err = intake.ParseAmount("top_up_below", in.TopUpBelow); err != nil {
			return out, err
		}
	}
	if l.Gateway, err = s.gatewayForTestCard(ctx, tx, in.Account, old.Gateway); err != nil {
		return out, err
	}
	c.Object = "account/" + in.Account
	if err := s.saveCard(ctx, tx, l, testToken+in.Outcome); err != nil {
		return out, err
	}
	return s.overview(ctx, tx, nil, byAccount{in.Account})
}

// gatewayForTestCard returns the preferred gateway or the first that takes the account's currency, or else adds one.
func (s *service) gatewayForTestCard(ctx context.Context, tx store.Tx, id, preferred string) (string, error) {
	account, err := s.Core.Accounts.Account(ctx, tx, "id", id)
	if err != nil {
		return "", err
	}
	offered, err := s.gatewaysFor(ctx, tx, account.Currency)
	if err != nil {
		return "", err
	}
	if len(offered) > 0 {
		return offered[max(0, slices.IndexFunc(offered, func(g gateway) bool { return g.ID == preferred }))].ID, nil
	}
	g, err := s.saveGateway(ctx, tx, &api.Call{}, saveGatewayRequest{CardGateway: CardGateway{ID: "sandbox", Kind: kindTest}})
	return g.ID, err
}

type testReversalRequest struct {
	Account string `json:"-" path:"id"`
	Link    string `json:"-" path:"link"`
	Kind    string `doc:"The default is chargeback." enum:"chargeback,refund" json:"kind,omitempty"`
}

// reverseTest books the notice that a gateway sends when a payment is disputed or refunded.
func (s *service) reverseTest(
	ctx context.Context, tx store.Tx, c *api.Call, in testReversalRequest,
) (out CardPayments, _ error) {
	if err := s.needSandbox(); err != nil {
		return out, err
	}
	l, err := readLink(ctx, tx, in.Link)
	if err != nil {
		return out, err
	} else if l.Account != in.Account {
		return out, missingLink(in.Link)
	}
	all, err := db.Rows[notice](ctx, tx, "read a link's notices", selectNotices+`WHERE gateway = $1 AND problem = ''
		AND payment IN (SELECT payment FROM card_notices WHERE ref IN (SELECT ref FROM card_checkouts WHERE link = $2))`,
		l.Gateway, l.ID)
	if err != nil {
		return out, err
	}
	if len(all) != 1 || all[0].Kind != provider.Paid {
		return out, fault.New(fault.Conflict, "link", in.Link, "the payment was not made, or has been reversed already",
			"choose a paid one from the account's card payments")
	}
	paid := all[0]
	c.Object = "account/" + l.Account
	if err := s.applyTest(ctx, tx, l, provider.Notice{Kind: cmp.Or(provider.Kind(in.Kind), provider.Chargeback),
		Ref: paid.Ref, Payment: paid.Payment, ID: paid.ID, Amount: paid.Amount, Currency: paid.Currency}); err != nil {
		return out, err
	}
	return s.overview(ctx, tx, nil, byAccount{in.Account})
}
