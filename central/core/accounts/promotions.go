package accounts

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/money"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/tariff"
)

// PromoCodeField is the field of a request that holds a promotion's code.
const PromoCodeField = "promo_code"

// newFor is how long a customer stays new while their only service has not been charged a fee.
const newFor = 30 * 24 * time.Hour

// Sale is a new subscription or a plan change, as promotions see it. See tariff.Offer.
type Sale struct {
	// ID names the sale in the records. A sale that was reserved under this id keeps its promotion.
	ID       string
	Offering *tariff.Offering // the newest version
	Code     string

	Customer     string // may be empty if there is an account
	Account      string // empty in a preview for a new account
	Subscription string // whose plan changes; empty for a new subscription
	Home         string

	Resold bool // the sale of Subscription is corrected, so its fees do not count
}

// PromotionSale records that a promotion was promised. It is void while its Command stands refused.
type PromotionSale struct {
	ID, Promotion, Offering string
	Account, Subscription   string
	Command                 string // the order of a plan change
	Currency                money.Currency
	Worth                   money.Amount // the discounts that are expected
	At                      int64        // Unix microseconds
}

// PromotionUse is how far a promotion has come, in one currency.
type PromotionUse struct {
	Sales    int64
	Promised money.Amount
	EndedAt  int64 // Unix microseconds; 0 = it was not ended early
}

// PromotionStore is a Store that records the sales of promotions. Its lists and sums leave void sales out.
type PromotionStore interface {
	// PromotionSale returns the sale with an id, if there is one, void or not.
	PromotionSale(ctx context.Context, id string) ([]PromotionSale, error)
	PromotionSalesOf(ctx context.Context, accounts []string) ([]PromotionSale, error)
	SavePromotionSale(ctx context.Context, x PromotionSale) error
	DeletePromotionSale(ctx context.Context, id string) error
	// PromotionUse counts the sales only if it is given a currency.
	PromotionUse(ctx context.Context, promotion string, currency money.Currency) (PromotionUse, error)
	// EndPromotion keeps the first end.
	EndPromotion(ctx context.Context, promotion string, at int64) error
	// HasPaidFees reports whether a subscription was ever charged a fee.
	HasPaidFees(ctx context.Context, subscription string) (bool, error)
}

// versioned is a Catalog that knows the version on sale.
type versioned interface {
	SoldAtTx(ctx context.Context, tx store.Tx, id string, at int64) (*tariff.Offering, error)
}

// Promotions returns the records of promotions.
func (s *Service) Promotions(tx store.Tx) (PromotionStore, error) {
	st, ok := s.Stores(tx).(PromotionStore)
	if !ok {
		return nil, errors.New("this store cannot record promotions")
	}
	return st, nil
}

// PromotionTx returns the promotion that a sale gets, and writes nothing. Its Promotion is empty if there is none.
// With a code it is the promotion that has the code, or a fault. Otherwise it is the one that saves the customer most.
func (s *Service) PromotionTx(ctx context.Context, tx store.Tx, in Sale) (PromotionSale, error) {
	in.Code = strings.TrimSpace(in.Code)
	if !in.Offering.HasOffers() {
		return PromotionSale{}, unknownCode(in.Code)
	}
	st, err := s.Promotions(tx)
	if err != nil {
		return PromotionSale{}, err
	}
	if in.ID != "" {
		reserved, err := st.PromotionSale(ctx, in.ID)
		if err != nil || len(reserved) == 1 && reserved[0].Offering == in.Offering.ID {
			return cmp.Or(reserved...), err
		}
	}
	c, err := s.chooser(ctx, tx, st, in)
	if err != nil {
		return PromotionSale{}, err
	}
	best, refusal := PromotionSale{}, unknownCode(in.Code)
	for i := range in.Offering.Promotions {
		p := &in.Offering.Promotions[i]
		if p.Offer == nil || !strings.EqualFold(p.Offer.Code, in.Code) {
			continue
		}
		switch x, why, err := c.consider(ctx, p); {
		case err != nil:
			return PromotionSale{}, err
		case why != "":
			refusal = fault.Bad(PromoCodeField, in.Code, why, "order without the code")
		case best.Promotion == "" || x.Worth > best.Worth:
			best = x
		}
	}
	if best.Promotion == "" && in.Code != "" {
		return best, refusal
	}
	return best, nil
}

func unknownCode(code string) error {
	if code == "" {
		return nil
	}
	return fault.Bad(PromoCodeField, code, "this plan has no such promo code", "check the code, or order without it")
}

// ReleasePromotionTx returns what a sale has reserved to the budget.
func (s *Service) ReleasePromotionTx(ctx context.Context, tx store.Tx, sale string) error {
	st, err := s.Promotions(tx)
	if err != nil {
		return err
	}
	return st.DeletePromotionSale(ctx, sale)
}

// SellPromotionTx records and returns the promotion of a sale, which a subscription gets at once or by a command.
func (s *Service) SellPromotionTx(ctx context.Context, tx store.Tx, in Sale, subscription, command string) (promotion string, _ error) {
	x, err := s.PromotionTx(ctx, tx, in)
	if err != nil || x.Promotion == "" {
		return "", err
	}
	st, err := s.Promotions(tx)
	if err != nil {
		return "", err
	}
	x.Subscription, x.Command = subscription, command
	return x.Promotion, st.SavePromotionSale(ctx, x)
}

// chooser holds offers against one sale.
type chooser struct {
	Sale
	store   PromotionStore
	now     time.Time
	plan    *contract.Plan // the version on sale
	segment string
	had     []PromotionSale // by the customer
	isNew   bool
}

func (s *Service) chooser(ctx context.Context, tx store.Tx, st PromotionStore, in Sale) (*chooser, error) {
	c, sold := &chooser{Sale: in, store: st, now: s.Now()}, in.Offering
	var err error
	if catalog, ok := s.Catalog.(versioned); ok && (sold.ValidFrom > c.now.Unix() || sold.Ended(c.now.Unix())) {
		if sold, err = catalog.SoldAtTx(ctx, tx, sold.ID, c.now.Unix()); err != nil {
			return nil, err
		}
	}
	prices, err := rating.Compile(sold, rating.Env{NoTables: true})
	if err != nil {
		return nil, fmt.Errorf("compile offering %s: %w", sold.ID, err)
	}
	if c.plan = (&contract.Plan{Offering: sold, Rating: prices}); c.Customer == "" {
		account, err := s.Account(ctx, tx, "account", in.Account)
		if err != nil {
			return nil, err
		}
		c.Customer = account.Customer
	}
	return c, c.readCustomer(ctx, s.Stores(tx))
}

func (c *chooser) readCustomer(ctx context.Context, st Store) error {
	people, err := st.Customers(ctx, []string{c.Customer})
	if err != nil {
		return fmt.Errorf("read customer %s: %w", c.Customer, err)
	}
	c.segment = cmp.Or(people...).Segment
	all, err := st.AccountsOf(ctx, []string{c.Customer})
	if err != nil {
		return fmt.Errorf("read the accounts of customer %s: %w", c.Customer, err)
	}
	ids := make([]string, len(all))
	for i := range all {
		ids[i] = all[i].ID
	}
	if c.had, err = c.store.PromotionSalesOf(ctx, ids); err != nil {
		return err
	}
	if !slices.ContainsFunc(c.Offering.Promotions, func(p tariff.Promotion) bool { return p.Offer != nil && p.Offer.To == tariff.NewCustomers }) {
		return nil
	}
	subs, err := st.SubscriptionsOfAll(ctx, ids)
	if err != nil {
		return fmt.Errorf("read the subscriptions of customer %s: %w", c.Customer, err)
	}
	if c.isNew = isNewCustomer(subs, c.Subscription, c.now); !c.isNew || len(subs) == 0 || c.Resold {
		return nil
	}
	paid, err := c.store.HasPaidFees(ctx, c.Subscription)
	c.isNew = !paid
	return err
}

// isNewCustomer is the rule for offers and for referrals: the sale is of the customer's first service. had lists all
// their subscriptions, ended ones too. A change of that service's plan within newFor is part of the same sale, if the
// caller finds that no fee was charged.
func isNewCustomer(had []Subscription, changing string, now time.Time) bool {
	if len(had) != 1 {
		return len(had) == 0
	}
	first := &had[0]
	recent := now.Sub(time.UnixMicro(first.CreatedAt)) < newFor &&
		(first.Since == 0 || now.Sub(time.Unix(first.Since, 0)) < newFor)
	return first.ID == changing && first.CutOver == 0 && recent
}

// consider returns the sale of a promotion, or else why the customer cannot have it.
func (c *chooser) consider(ctx context.Context, p *tariff.Promotion) (x PromotionSale, why string, _ error) {
	const notYours, over = "this promo code is not valid for this customer", "this promo code has expired"
	offer, at := p.Offer, max(c.now.Unix(), c.plan.ValidFrom)
	among := func(list []string, value string) bool { return len(list) == 0 || slices.Contains(list, value) }
	used := func(h PromotionSale) bool {
		return h.Promotion == p.ID && (offer.To == tariff.NewCustomers || c.Subscription != "" && h.Subscription == c.Subscription)
	}
	terms := c.plan.Promotion(p.ID)
	switch {
	case terms == nil || !terms.SameDiscount(p) || at < offer.From:
		return x, "this promo code is not valid yet", nil
	case offer.Over(at) || terms.Until != 0 && at >= terms.Until:
		return x, over, nil
	case slices.ContainsFunc(c.had, used):
		return x, "this promo code was already used", nil
	case offer.To == tariff.NewCustomers && !c.isNew:
		return x, "this promo code is for new customers only", nil
	case !among(offer.Segments, c.segment) || !among(offer.Regions, c.Home):
		return x, notYours, nil
	}
	var counted money.Currency
	if offer.Budget > 0 { // sales without a budget do not contend for the sum
		counted = c.plan.Currency
	}
	use, err := c.store.PromotionUse(ctx, p.ID, counted)
	if err != nil || use.EndedAt != 0 {
		return x, over, err
	}
	x = PromotionSale{ID: c.ID, Promotion: p.ID, Offering: c.plan.ID, Account: c.Account, Currency: c.plan.Currency, At: c.now.UnixMicro()}
	if x.Worth, err = c.plan.Worth(terms, at); offer.Budget > 0 && use.Promised+x.Worth > offer.Budget {
		why = "this promotion is sold out"
	}
	return x, why, err
}

// promote returns the promotion of a new subscription. A contract that was taken over has none.
func (s *Service) promote(ctx context.Context, tx store.Tx, k *references, n NewSubscription) (string, error) {
	if _, known := k.accounts[n.Account]; !known || n.Continues {
		return "", nil
	}
	o := k.offerings[n.Offering]
	sale := Sale{ID: cmp.Or(n.Sale, "subscription/"+n.ID), Offering: &o, Code: n.PromoCode, Account: n.Account, Home: n.Home}
	return s.SellPromotionTx(ctx, tx, sale, n.ID, "")
}
