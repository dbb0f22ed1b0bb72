package care

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/core/regions"
	"meridian/central/office/customers/addons/bundles"
	"meridian/central/office/customers/timeline"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// sale is a new service that has passed the rules of sale.
type sale struct {
	offering *tariff.Offering
	preview  Preview
}

// opening is how a service starts.
type opening struct {
	deposit   money.Amount // for equipment; it is taken before the first charges
	at        int64        // a later start in Unix seconds, or 0
	since     time.Time    // a start before today
	continues bool         // it continues another customer's service, which has paid until paidUntil
	paidUntil time.Time
	barred    bool // that service is, so this one begins barred
	card      bool // the preview is to have one
}

// sale checks a new service and estimates its first charges. with has the promo code, or the id of a reservation.
func (s *service) sale(
	ctx context.Context, tx store.Tx, in offersRequest, offering string, with accounts.Sale, how opening,
) (out sale, err error) {
	buyer, currency, err := s.buyer(ctx, tx, in)
	if err != nil {
		return out, err
	}
	catalog := &timeline.Catalog{}
	if out.offering, err = s.offeringFor(ctx, tx, catalog, offering, currency); err != nil {
		return out, err
	}
	buyer.TakenOver = how.continues
	if err := s.eligible(out.offering, buyer); err != nil {
		return out, err
	}
	with.Customer, with.Account, with.Home = in.Customer, in.Account, in.Region
	sold, err := s.promotionFor(ctx, tx, with, offering)
	if err != nil {
		return out, err
	}
	f, err := s.funds(ctx, tx, in.Account, out.offering.Currency)
	if err != nil {
		return out, err
	}
	others, err := s.otherFees(ctx, tx, f, in.Account, "")
	if err != nil {
		return out, err
	}
	past, err := s.earlierDays(ctx, tx, out.offering, &backdated{offering, sold, buyer, f, how.since})
	if err != nil {
		return out, err
	}
	unpaid, err := timeline.DueBeforeAddOn(ctx, tx, s.Env, in.Account, out.offering)
	if err != nil {
		return out, err
	}
	before, first := f.available, how.deposit+past.apart+unpaid
	f.available, f.debts = max(before-first, 0), f.debts+max(first-before, 0)
	now := max(s.Now().Unix(), out.offering.ValidFrom, how.at)
	plan, err := catalog.Sold(offering, now)
	if err != nil {
		return out, err
	}
	out.offering = plan.Offering
	facts := factsOfSale(&buyer, offering)
	if facts.Others, err = timeline.UsedByAccount(ctx, tx, s.Env, in.Account, plan.Offering); err != nil {
		return out, err
	}
	x := timeline.Sale{Plan: plan, At: now, Promotion: sold, Facts: facts, Money: f.available}.Position()
	if how.continues {
		sold, x = "", timeline.Sale{Plan: plan, At: now, Facts: facts, Money: f.available}.TakenOver(how.paidUntil.Unix())
	}
	q, pastTotal, err := past.quote(x)
	if err != nil {
		return out, err
	}
	if how.continues && how.barred { // no fee falls due until the bar is lifted
		q = contract.Quote{Money: q.Money, Left: q.Money}
	}
	q = f.underLimit(q)
	out.preview = previewOf(q, out.offering, out.offering, f, sold)
	out.preview.Available, out.preview.Deposit = before.String(), unlessZero(how.deposit)
	out.preview.Lines, out.preview.PastDays = append(past.lines, out.preview.Lines...), unlessZero(pastTotal)
	out.preview.Total = (contract.Total(q.Opening) + past.apart).String()
	out.preview.warnOfUsage(q, out.offering)
	if how.at != 0 {
		out.preview = out.preview.on(how.at, 0)
	}
	out.preview.warnOfLimit(q, out.offering, f, others, now)
	if out.preview.Tax, err = s.taxOfSale(ctx, tx, in, out.offering, &q); err != nil {
		return out, err
	}
	if out.preview.Plan.Parts, err = bundles.Parts(ctx, tx, s.Env, out.offering); err != nil || !how.card {
		return out, err
	}
	card, err := s.cardOfSale(ctx, tx, in.Account, catalog, x, sold, &q, past, how)
	if err == nil {
		out.preview.setCard(card)
	}
	return out, err
}

// taxOfSale adds the tax on net prices to a quote, and returns the part of it that an invoice will charge.
func (s *service) taxOfSale(
	ctx context.Context, tx store.Tx, in offersRequest, plan *tariff.Offering, q *contract.Quote,
) (string, error) {
	if in.Account == "" {
		return "", nil
	}
	tax, err := s.netTaxOf(ctx, tx, in.Account, in.Region, plan, plan)
	if err := cmp.Or(err, tax.addTo(q)); err != nil {
		return "", err
	}
	return unlessZero(tax.apart()), nil
}

type servicePreviewRequest struct {
	Customer string    `json:"-" path:"id"`
	Offering string    `json:"-" query:"offering" required:"true"`
	Region   string    `json:"-" query:"region"`
	Account  string    `doc:"Leave it out for a new account." json:"-" query:"account"`
	Deposit  string    `default:"0" doc:"A deposit for equipment that is taken from the balance first." json:"-" query:"deposit"`
	At       time.Time `doc:"When the service will start. The default is now." json:"-" query:"at"`

	PromoCode  string `json:"-" maxLength:"100" query:"promo_code"`
	SalesOrder string `doc:"The order that was promised a promotion." json:"-" maxLength:"200" query:"sales_order"`

	Since     time.Time `doc:"A start before today." json:"-" query:"since"`
	Continues bool      `doc:"It is handed over by another customer, so it has no setup fee or promotion." json:"-" query:"continues"`
	PaidUntil time.Time `doc:"With continues: the end of what that customer has paid." json:"-" query:"paid_until"`
	Barred    bool      `doc:"With continues: the service is barred, and stays so." json:"-" query:"barred"`

	Card bool `doc:"Add the card, with the account's next bill." json:"-" query:"card"`
}

func (s *service) previewService(
	ctx context.Context, tx store.Tx, _ *api.Call, in servicePreviewRequest,
) (Preview, error) {
	deposit, err := money.Parse(in.Deposit)
	if err != nil || deposit < 0 || deposit > tariff.MaxPrice {
		return Preview{}, fault.Bad("deposit", in.Deposit, "not a valid deposit", "write an amount such as 50.00")
	}
	if err := s.checkAhead(in.At); err != nil {
		return Preview{}, err
	}
	sale, err := s.sale(ctx, tx, offersRequest{Customer: in.Customer, Region: in.Region, Account: in.Account}, in.Offering,
		accounts.Sale{ID: in.SalesOrder, Code: in.PromoCode},
		opening{deposit, s.later(in.At), in.Since, in.Continues, in.PaidUntil, in.Barred, in.Card})
	return sale.preview, err
}

type subscriptionRequest struct {
	Subscription string `json:"-" path:"id"`
}

// Disconnection is the response of POST /v1/subscriptions/{id}/disconnect.
type Disconnection struct {
	Subscription string   `json:"subscription"`
	Queued       int      `doc:"Sessions whose NAS is being sent a Disconnect-Request." json:"queued"`
	Failed       int      `doc:"Sessions for which none could be sent." json:"failed"`
	NoCoA        []string `doc:"The NAS that have no CoA address." json:"no_coa,omitempty"`
}

// disconnect reaches outside its transaction, which is safe because a repeated request changes nothing more.
func (s *service) disconnect(ctx context.Context, tx store.Tx, c *api.Call, in subscriptionRequest) (Disconnection, error) {
	sub, err := s.Core.Accounts.Subscription(ctx, tx, "id", in.Subscription)
	if err != nil {
		return Disconnection{}, err
	}
	const remedy = "use the console of one of the region's nodes, or meridian ctl edge disconnect"
	limited, cancel := context.WithTimeout(ctx, regions.AskTimeout) // also bounds the wait for a second connection
	defer cancel()
	body, err := s.Core.Regions.Ask(limited, sub.Home, feed.QueryDisconnect, sub.ID)
	switch {
	case errors.Is(err, regions.ErrNoAnswer), err != nil && limited.Err() != nil, err == nil && len(body) == 0:
		return Disconnection{}, fault.New(fault.Unavailable, "region", sub.Home, "the region did not respond", remedy)
	case err != nil:
		return Disconnection{}, err
	}
	var done feed.Disconnected
	if err := json.Unmarshal(body, &done); err != nil {
		return Disconnection{}, fmt.Errorf("read the response of region %s: %w", sub.Home, err)
	}
	c.Object = "subscription/" + sub.ID
	return Disconnection{Subscription: sub.ID, Queued: done.Queued, Failed: done.Failed, NoCoA: done.NoCoA}, nil
}

func (s *service) customer(ctx context.Context, tx store.Tx, id string) (accounts.Customer, error) {
	found, err := s.DB.Accounts(tx).Customers(ctx, []string{id})
	if err != nil {
		return accounts.Customer{}, err
	}
	if len(found) == 0 {
		return accounts.Customer{}, fault.Missing("id", id, "the customer", "search for the customer")
	}
	return found[0], nil
}

// accountOf reads an account, which must be the customer's.
func (s *service) accountOf(ctx context.Context, tx store.Tx, customer, id string) (accounts.Account, error) {
	account, err := s.Core.Accounts.Account(ctx, tx, "account", id)
	if err == nil && account.Customer != customer {
		err = fault.Bad("account", id, "the account belongs to another customer", "choose one of this customer's accounts")
	}
	return account, err
}
