package care

import (
	"context"
	"fmt"
	"slices"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/database/db"
	"meridian/central/office/customers/addons/bundles"
	"meridian/central/office/customers/care/status"
	"meridian/central/office/customers/offerings/minterm"
	"meridian/central/office/customers/offerings/naming"
	"meridian/central/office/customers/timeline"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// maxOffers bounds the offerings that are considered for a sale.
const maxOffers = 500

// offeringAt returns the version of an offering that is sold now, or else its first version. Its name is in the reader's
// language.
func (s *service) offeringAt(ctx context.Context, tx store.Tx, id string) (*tariff.Offering, error) {
	return timeline.OnSale(ctx, tx, id, s.Now())
}

func planOf(o *tariff.Offering) status.Plan {
	out := status.Plan{
		ID: o.ID, Name: o.Name, Currency: string(o.Currency), Metered: o.Metering() != nil, DownBps: o.Profile.DownBps,
		NeedsUsageMoney: needsUsageMoney(o),
	}
	out.Fees, out.Burstable = status.FeesOf(o), o.Burst() != nil
	out.Term, out.RenewsEarly = minterm.Of(o.Term), contract.RenewsEarly(o)
	out.Metered = out.Metered || out.Burstable
	return out
}

// needsUsageMoney reports whether a login on the offering is refused with an empty balance.
func needsUsageMoney(o *tariff.Offering) bool {
	return o.Metered() && !slices.ContainsFunc(o.Allowances, func(a tariff.Allowance) bool { return a.SoldBy == "" })
}

type offersRequest struct {
	Customer     string `json:"-" path:"id"`
	Region       string `doc:"Where the service will be. The default is the account's region." json:"-" query:"region"`
	Account      string `doc:"The account that will pay. Leave it out for a new account." json:"-" query:"account"`
	Subscription string `doc:"For a plan change: the subscription whose plan is replaced." json:"-" query:"subscription"`
}

// offers lists the plans that the customer may buy now.
func (s *service) offers(
	ctx context.Context, tx store.Tx, _ *api.Call, in offersRequest,
) (api.List[status.Plan], error) {
	out := api.List[status.Plan]{Items: []status.Plan{}}
	buyer, currency, err := s.buyer(ctx, tx, in)
	if err != nil {
		return out, err
	}
	ids, err := db.Values[string](ctx, tx, "list the offerings on sale", `
			SELECT DISTINCT id FROM published.offerings WHERE valid_from <= $1 ORDER BY id LIMIT $2`, s.Now().Unix(), maxOffers)
	if err != nil {
		return out, err
	}
	latest, err := s.DB.Catalog(tx).Latest(ctx, ids)
	if err != nil {
		return out, fmt.Errorf("read offerings: %w", err)
	}
	shelf := Shelf{service: s, sale: accounts.Sale{Customer: in.Customer, Account: buyer.Account, Subscription: in.Subscription, Home: buyer.Home}}
	for i := range latest {
		o := naming.Show(ctx, &latest[i].Offering)
		if s.eligible(o, buyer) != nil || currency != "" && o.Currency != currency {
			continue
		}
		if now := s.Now().Unix(); o.ValidFrom > now || o.Ended(now) {
			if o, err = s.offeringAt(ctx, tx, o.ID); err != nil {
				return out, err
			}
		}
		plan := planOf(o)
		if plan.Parts, err = bundles.Parts(ctx, tx, s.Env, o); err != nil {
			return out, err
		}
		if plan.Promotions, err = shelf.Promotions(ctx, tx, o); err != nil {
			return out, err
		}
		out.Items = append(out.Items, plan)
	}
	return out, nil
}

// eligible applies the core's rules of sale. An empty region or channel accepts an offering for any.
func (s *service) eligible(o *tariff.Offering, buyer accounts.Buyer) error {
	if buyer.Home == "" && len(o.Eligibility.Regions) > 0 {
		buyer.Home = o.Eligibility.Regions[0]
	}
	var faults fault.Collector
	accounts.Eligible(&faults, "offering", o, &buyer, s.Now().Unix())
	return faults.Err()
}

// buyer describes who buys, and returns the account's currency if there is an account.
func (s *service) buyer(ctx context.Context, tx store.Tx, in offersRequest) (accounts.Buyer, money.Currency, error) {
	customer, err := s.customer(ctx, tx, in.Customer)
	if err != nil {
		return accounts.Buyer{}, "", err
	}
	if in.Subscription != "" {
		sub, err := s.Core.Accounts.Subscription(ctx, tx, "subscription", in.Subscription)
		if err != nil {
			return accounts.Buyer{}, "", err
		}
		in.Account, in.Region = sub.Account, sub.Home
	}
	if in.Account == "" {
		return accounts.Buyer{Kind: customer.Kind, Segment: customer.Segment, Home: in.Region, Channel: Channel}, "", nil
	}
	account, err := s.accountOf(ctx, tx, customer.ID, in.Account)
	if err != nil {
		return accounts.Buyer{}, "", err
	}
	buyer, err := accounts.BuyerTx(ctx, tx, s.DB.Accounts(tx), &offeringCache{Catalog: s.Core.Catalog}, account.ID, in.Region, Channel, in.Subscription)
	if err != nil {
		return accounts.Buyer{}, "", err
	}
	return *buyer, account.Currency, nil
}

// offeringCache reads each offering once, however many of a company's subscriptions have it.
type offeringCache struct {
	accounts.Catalog
	seen map[string]tariff.Offering
}

func (c *offeringCache) Latest(ctx context.Context, tx store.Tx, field, id string) (tariff.Offering, error) {
	if o, ok := c.seen[id]; ok {
		return o, nil
	}
	o, err := c.Catalog.Latest(ctx, tx, field, id)
	if err != nil {
		return o, err
	}
	if c.seen == nil {
		c.seen = map[string]tariff.Offering{}
	}
	c.seen[id] = o
	return o, nil
}
