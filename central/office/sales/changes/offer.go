package changes

import (
	"cmp"
	"context"
	"fmt"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/core/accounts"
	"meridian/central/database/db"
	"meridian/central/office/billing/postpaid"
	"meridian/central/office/customers/care"
	"meridian/internal/pure/money"
)

// OfferRequest is the choice of a plan.
type OfferRequest struct {
	Ref
	Offering string `json:"offering" minLength:"1"`
	Account  string `doc:"Of a new connection: the account that pays. Leave it out for an account of its own." json:"account,omitempty"`

	PromoCode string `doc:"Without one, the order gets the best promotion that needs no code." json:"promo_code,omitempty" maxLength:"100"`
	Promotion string `doc:"The promotion that a preview showed. The request is refused if the order would not get it." json:"promotion,omitempty" maxLength:"200"`
}

func (s *service) offer(ctx context.Context, tx store.Tx, _ *api.Call, o *record, in OfferRequest) error {
	c := o.candidate(undated)
	c.Offering, c.PromoCode, c.guided = in.Offering, in.PromoCode, true
	if o.Process == NewConnection {
		c.account = in.Account
	} else if in.Account != "" && in.Account != o.Account {
		return fault.Bad("account", in.Account, "a plan change keeps the account", "omit the field")
	}
	if err := s.check(ctx, tx, c); err != nil {
		return err
	}
	if err := s.sell(ctx, tx, o, in); err != nil {
		return err
	}
	return s.pass(ctx, tx, o, "")
}

// channel is where the order was taken.
func (o *record) channel() string { return cmp.Or(o.Channel, care.Channel) }

// sell gives an order that has passed the rules its plan and account. It reserves the promotion, so the
// customer gets it however long the order takes.
func (s *service) sell(ctx context.Context, tx store.Tx, o *record, in OfferRequest) error {
	offering, err := s.Core.Catalog.Latest(ctx, tx, "offering", in.Offering)
	if err != nil {
		return err
	}
	if o.Process == NewConnection {
		if o.Account, err = s.accountFor(ctx, tx, o, in.Account, offering.Currency); err != nil {
			return err
		}
	}
	o.Offering, o.PromoCode = in.Offering, in.PromoCode
	if o.trial || o.move != nil && !offering.HasOffers() {
		return nil
	}
	if o.Version > 0 || o.Promotion != "" { // a new order has reserved nothing
		if err := s.Core.Accounts.ReleasePromotionTx(ctx, tx, o.ID); err != nil {
			return err
		}
	}
	sold, err := s.Core.Accounts.SellPromotionTx(ctx, tx, accounts.Sale{
		ID: o.ID, Offering: &offering, Code: in.PromoCode, Customer: o.Customer, Account: o.Account, Subscription: o.Subscription, Home: o.Region,
	}, o.Subscription, "")
	if err == nil && in.Promotion != "" && sold != in.Promotion {
		return fault.New(fault.Conflict, "promotion", in.Promotion, "the promotion is no longer on offer", "check the new cost, and confirm again")
	}
	if err != nil {
		return err
	}
	return s.offerTerm(ctx, tx, o, sold)
}

// accountFor returns the account of a new connection. It exists before activation, so that the customer can pay in
// advance. An order that was sent back keeps its unused account.
func (s *service) accountFor(ctx context.Context, tx store.Tx, o *record, chosen string, currency money.Currency) (string, error) {
	if chosen != "" {
		return chosen, nil
	}
	unused, err := db.Value[bool](ctx, tx, "check that an account is unused", `SELECT EXISTS (SELECT 1 FROM published.accounts WHERE id = $1 AND currency = $2)
		AND NOT EXISTS (SELECT 1 FROM published.subscriptions WHERE account = $1)`, o.Account, currency)
	if err != nil || unused {
		return o.Account, err
	}
	opened, err := s.Core.Accounts.OpenAccountsTx(ctx, tx, []accounts.NewAccount{{Customer: o.Customer, Currency: currency}})
	if err != nil {
		return "", err
	}
	return opened[0].ID, nil
}

// ContractRequest prepares the contract, or passes the step.
type ContractRequest struct {
	Ref
	Language   string `doc:"The default is the customer's." enum:"@languages" json:"language,omitempty"`
	TermMonths int    `doc:"The term that the contract states; 0 for none." json:"term_months,omitempty" maximum:"120" minimum:"0"`
	ExitFee    string `doc:"The fee for leaving within the term, with tax. It counts against the limit for payments." json:"exit_fee,omitempty" maxLength:"40"`
	Signed     bool   `doc:"The customer has signed the contract that an earlier request prepared." json:"signed,omitempty"`
}

func (s *service) contract(ctx context.Context, tx store.Tx, _ *api.Call, o *record, in ContractRequest) error {
	fee, currency, err := s.exitFee(ctx, tx, o, in.ExitFee)
	if err != nil {
		return err
	}
	if in.Signed {
		if o.Contract == "" || in.Language != "" && in.Language != o.Language ||
			in.TermMonths != 0 && in.TermMonths != o.TermMonths || fee != 0 && fee.String() != o.ExitFee {
			return fault.Bad("signed", "true", "this contract is not prepared yet", "prepare it, and have the customer sign it")
		}
		return s.pass(ctx, tx, o, "")
	}
	if o.Offered {
		if in.TermMonths != 0 && in.TermMonths != o.TermMonths || fee != 0 && fee.String() != o.ExitFee {
			return fault.Bad("term_months", "", "the offer sets the term and its fee", "leave both empty")
		}
		return s.issueContract(ctx, tx, o, in.Language)
	}
	before, _ := money.Parse(o.ExitFee) // empty without a fee
	if o.ExitFee = ""; fee != 0 {
		if in.TermMonths == 0 {
			return fault.Bad("exit_fee", in.ExitFee, "a fee for leaving early needs a term", "give the term, or leave the fee empty")
		}
		o.ExitFee = fee.String()
		api.Concerns(ctx, "customers/"+o.Customer)
		api.Count(ctx, api.Value{Limit: access.PaymentsTake, Object: fmt.Sprint("order ", o.Number), Currency: currency, Amount: max(fee-before, 0)})
	}
	o.TermMonths = in.TermMonths
	return s.issueContract(ctx, tx, o, in.Language)
}

// exitFee reads a fee in the currency of the order's account.
func (s *service) exitFee(ctx context.Context, tx store.Tx, o *record, text string) (money.Amount, money.Currency, error) {
	account, err := s.Core.Accounts.Account(ctx, tx, "account", o.Account)
	if err != nil {
		return 0, "", err
	}
	fee, err := postpaid.ParseSum("exit_fee", cmp.Or(text, "0"), account.Currency)
	return fee, account.Currency, err
}
