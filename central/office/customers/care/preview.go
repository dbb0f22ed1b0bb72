package care

import (
	"context"
	"fmt"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/core/orders"
	"meridian/central/office/customers/addons/bundles"
	"meridian/central/office/customers/care/status"
	"meridian/central/office/customers/timeline"
	"meridian/central/office/kit/change"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// Preview is what an order or a new service will charge.
type Preview struct {
	Plan     status.Plan `doc:"The plan after the order." json:"plan"`
	Currency string      `json:"currency"`
	Exact    bool        `doc:"The region computed it from the balance of this moment. Otherwise it is the centre's estimate." json:"exact"`

	At        time.Time `doc:"Set for a later date. The preview then assumes that fees are paid on time, and says nothing of the balance." json:"at,omitzero"`
	FeesUntil string    `doc:"The fees that fall due before that date. They are not in the total." json:"fees_until,omitempty" needs:"money:read"`

	Lines     []PreviewLine `doc:"Charged or refunded at once." json:"lines,omitempty" needs:"money:read"`
	Total     string        `doc:"Charges less refunds. Between a net price and a price with tax, all amounts include tax." json:"total,omitempty" needs:"money:read"`
	Carried   string        `doc:"The value of unused days that counts towards the new plan's fees. It is never refunded." json:"carried,omitempty" needs:"money:read"`
	Deposit   string        `doc:"For equipment. It is taken beside the total." json:"deposit,omitempty" needs:"money:read"`
	Available string        `doc:"The money that can pay for it." json:"available,omitempty" needs:"money:read"`
	Left      string        `doc:"The money afterwards, if it is enough." json:"left,omitempty" needs:"money:read"`
	ToPay     string        `doc:"The payment without which the service stops or does not start." json:"to_pay,omitempty" needs:"money:read"`
	Owed      string        `doc:"Fees for past service that become a debt." json:"owed,omitempty" needs:"money:read"`
	NextFee   string        `json:"next_fee,omitempty" needs:"money:read"`
	NextFeeAt time.Time     `json:"next_fee_at,omitzero"`

	PastDays string `doc:"The part of the total that is for days before today." json:"past_days,omitempty" needs:"money:read"`

	Tax  string                  `doc:"What the invoice adds to net prices. It is not in the total." json:"tax,omitempty" needs:"money:read"`
	Ends []status.EndingDiscount `doc:"The discounts that end with a plan change." json:"ends,omitempty" needs:"money:read"`

	Promotions []status.Promotion `doc:"The promotions that reduce the first or the next fee." json:"promotions,omitempty"`
	Promotion  string             `doc:"The id of the promotion that comes with the sale." json:"promotion,omitempty"`

	Short        bool     `doc:"The balance does not cover the charges." json:"short"`
	IntoDebt     bool     `doc:"They are charged all the same." json:"into_debt,omitempty"`
	NoUsageMoney bool     `doc:"The plan charges for usage, and no money is left for it." json:"no_usage_money"`
	LimitNeeded  string   `doc:"Set if the account's fixed credit limit is too small: what the fees can reach." json:"limit_needed,omitempty" needs:"money:read"`
	Warnings     []string `doc:"The same in sentences." json:"warnings,omitempty" needs:"money:read"`

	Card *change.CostCard `doc:"The whole result for the account, if it was asked for." json:"card,omitempty" needs:"money:read"`
}

// PreviewLine is one charge or refund.
type PreviewLine struct {
	Kind      string    `enum:"fee,one_time,refund" json:"kind"`
	Plan      string    `doc:"The plan's name." json:"plan"`
	Component string    `json:"component"`
	From      time.Time `json:"from"`
	To        time.Time `json:"to"`
	Amount    string    `doc:"Negative for a refund." json:"amount"`
	Discount  string    `doc:"Already deducted from the amount." json:"discount,omitempty"`
	Counted   string    `doc:"Paid by unused days of an earlier plan, and already deducted from the amount." json:"counted,omitempty"`

	Names tariff.Translations `doc:"The component's name in each language." json:"names,omitzero"`
}

// previewOf words a quote. from is the plan before the order, and to the one after it, which is sold with
// a promotion unless sold is empty.
func previewOf(q contract.Quote, from, to *tariff.Offering, f funds, sold string) Preview {
	out := Preview{
		Plan: planOf(to), Currency: string(f.currency), Available: q.Money.String(), Short: q.Short > 0,
		Total: (contract.Total(q.Closing) + contract.Total(q.Opening)).String(), Promotions: withSold(to, &q, sold), Promotion: sold,
	}
	out.Carried = unlessZero(q.Carried)
	for _, l := range q.Closing {
		out.Lines = append(out.Lines, previewLine(l, from))
	}
	for _, l := range q.Opening {
		out.Lines = append(out.Lines, previewLine(l, to))
	}
	if len(q.Next) > 0 {
		out.NextFee, out.NextFeeAt = contract.Total(q.Next).String(), unix(q.Next[0].Due)
	}
	if q.Owed > 0 {
		out.Owed = q.Owed.String()
		out.Warnings = append(out.Warnings, fmt.Sprintf("the balance does not cover the fees for past service: %s %s becomes a debt", q.Owed, f.currency))
	}
	if !out.Short {
		out.Left = q.Left.String()
		return out
	}
	out.ToPay = f.on(to).toPay(q.Short).String()
	if out.IntoDebt = q.IntoDebt && contract.Total(q.Opening) > 0; out.IntoDebt {
		out.Warnings = append(out.Warnings, to.Name+" is charged all the same, and the account goes into debt")
	}
	out.Warnings = append(out.Warnings, fmt.Sprintf("the balance does not cover %s, which costs %s %s now: logins are refused until %s %s is paid",
		to.Name, contract.Total(q.Opening), f.currency, out.ToPay, f.currency))
	return out
}

// warnOfUsage adds the warning that a service would start with no money for its usage.
func (p *Preview) warnOfUsage(q contract.Quote, to *tariff.Offering) {
	if p.NoUsageMoney = needsUsageMoney(to) && (q.Short > 0 || q.Left == 0); p.NoUsageMoney {
		p.Warnings = append(p.Warnings, to.Name+" charges for usage, and no money is left for it: logins are refused until the balance is topped up")
	}
}

func previewLine(l contract.QuoteLine, o *tariff.Offering) PreviewLine {
	out := PreviewLine{
		Kind: "fee", Plan: o.Name, Component: l.Component, From: unix(l.From), To: unix(l.To),
		Amount: l.Amount.String(), Discount: unlessZero(l.Discount),
	}
	out.Names, out.Counted = o.NamesOf(l.Component), unlessZero(l.Counted)
	if l.Offering != "" && l.Offering != o.ID { // a period that runs on from an earlier plan
		out.Plan, out.Names = l.Offering, tariff.Translations{}
	}
	switch l.Kind {
	case contract.OneTime:
		out.Kind = "one_time"
	case contract.Credit:
		out.Kind, out.Amount = "refund", (-l.Amount).String()
	case contract.Fee:
	}
	return out
}

type orderPreviewRequest struct {
	Subscription string    `json:"-" path:"id"`
	Action       string    `default:"change_offering" enum:"change_offering,unbar,terminate,renew" json:"-" query:"action"`
	Offering     string    `doc:"The new plan of a change." json:"-" query:"offering"`
	Channel      string    `default:"office" doc:"The sales channel of a change." json:"-" query:"channel"`
	At           time.Time `doc:"When the order will be carried out. The default is now." json:"-" query:"at"`
	PromoCode    string    `json:"-" maxLength:"100" query:"promo_code"`
	SalesOrder   string    `doc:"The order that was promised a promotion." json:"-" maxLength:"200" query:"sales_order"`
	Card         bool      `doc:"Add the card, with the account's next bill." json:"-" query:"card"`
}

// request is the order of POST /v1/orders that is previewed. at is in Unix seconds.
func (in *orderPreviewRequest) request(at int64) change.Request {
	order := feed.Order{Subscription: in.Subscription, Action: feed.Action(in.Action), NotBefore: at}
	if order.Action != feed.ActionChange {
		return change.Request{Order: order, Cause: orders.Direct}
	}
	order.Offering = in.Offering
	return change.Request{Order: order, Cause: orders.Direct, Channel: in.Channel, Priced: true}
}

// orderFacts is what the centre knows about an order before it is placed.
type orderFacts struct {
	action   feed.Action
	sub      accounts.Subscription
	from, to *tariff.Offering    // the versions of the order's day
	parts    []status.BundlePart // of to
	funds    funds
	estimate contract.Quote
	sold     string // the promotion of a change
	paid     bool   // before the order, the service runs on paid days

	ends      []change.Loss
	tax       *netTax        // nil unless one of the plans has net prices
	following *timeline.Bill // see timeline.Estimate
	feesUntil money.Amount   // of an order for later
	otherFees money.Amount   // the part of a fixed limit that the account's other services need
	now, at   int64          // Unix seconds; at is 0 unless the order is for later
}

func (f *orderFacts) preview(q contract.Quote) Preview {
	q = f.funds.underLimit(q)
	out := previewOf(q, f.from, f.to, f.funds, f.sold)
	if out.Plan.Parts = f.parts; f.action != feed.ActionTerminate {
		out.warnOfUsage(q, f.to)
	}
	if f.following != nil {
		out.NextFee, out.NextFeeAt = feeOf(*f.following)
	}
	if f.at != 0 {
		out, q.Money = out.on(f.at, f.feesUntil), 0 // the balance of that day is unknown
	}
	if f.action == feed.ActionChange {
		out.warnOfLimit(q, f.to, f.funds, f.otherFees, max(f.now, f.at))
	}
	out.Tax = unlessZero(f.tax.apart())
	for _, x := range f.ends {
		if x.Kind == change.Discount {
			out.Ends = append(out.Ends, status.EndingDiscount{Name: x.Name, Amount: x.Value.String()})
			out.Warnings = append(out.Warnings,
				fmt.Sprintf("the discount %s ends: it is worth %s %s over the next year", x.Name, x.Value, out.Currency))
		}
	}
	return out
}

// previewOrder asks the region for a quote, and falls back on the centre's estimate.
func (s *service) previewOrder(ctx context.Context, _ *api.Call, in orderPreviewRequest) (Preview, error) {
	if err := s.checkAhead(in.At); err != nil {
		return Preview{}, err
	}
	req, at := feed.QuoteRequest{Subscription: in.Subscription, Action: feed.Action(in.Action), Offering: in.Offering}, s.later(in.At)
	var card *change.CostCard
	facts, err := store.Read(ctx, s.DB, "care.preview_order", func(ctx context.Context, tx store.Tx) (_ orderFacts, err error) {
		if req.Promotion, err = s.promotionOfChange(ctx, tx, &in); err != nil {
			return orderFacts{}, err
		}
		facts, err := s.orderFacts(ctx, tx, req, at)
		if err != nil {
			return facts, err
		}
		request := in.request(at)
		request.Sold = req.Promotion
		plans, err := s.Door.Preview(ctx, tx, []change.Request{request})
		if err != nil {
			return facts, err
		}
		facts.ends = plans[0].Ends
		if plans[0].Refusal != nil || !in.Card {
			return facts, plans[0].Refusal
		}
		card, err = s.Door.Card(ctx, tx, plans[0])
		return facts, err
	})
	if err != nil {
		return Preview{}, err
	}
	quote, exact := facts.estimate, false
	if at == 0 {
		var asked contract.Quote
		if asked, exact = s.asker.quote(ctx, facts.sub.Home, req); exact {
			err = facts.tax.addTo(&asked)
			quote = asked
		}
	}
	out := facts.preview(quote)
	out.Exact = exact
	out.setCard(card)
	return out, err
}

// setCard adds a card, which may be nil. A prepaid account that is short of money is not charged, so it has no new balance.
func (p *Preview) setCard(card *change.CostCard) {
	p.Card = card
	if card != nil && p.Short && (card.NextBill == nil || card.NextBill.Prepaid) {
		card.BalanceAfter = ""
	}
}

// promotionOfChange returns the promotion that a previewed order would bring.
func (s *service) promotionOfChange(ctx context.Context, tx store.Tx, in *orderPreviewRequest) (string, error) {
	if in.Action != string(feed.ActionChange) || in.Offering == "" {
		return "", nil
	}
	sub, err := s.Core.Accounts.Subscription(ctx, tx, "id", in.Subscription)
	if err != nil || sub.Offering == in.Offering {
		return "", err
	}
	sale := changeOf(&sub)
	sale.ID, sale.Code = in.SalesOrder, in.PromoCode
	return s.promotionFor(ctx, tx, sale, in.Offering)
}

// orderFacts estimates an order at a later instant in Unix seconds, or now if that is 0.
func (s *service) orderFacts(ctx context.Context, tx store.Tx, req feed.QuoteRequest, at int64) (f orderFacts, err error) {
	f.action, f.sold, f.now, f.at = req.Action, req.Promotion, s.Now().Unix(), at
	if f.sub, err = s.Core.Accounts.Subscription(ctx, tx, "id", req.Subscription); err != nil {
		return f, err
	}
	line, err := timeline.LoadOne(ctx, tx, s.Env, &f.sub)
	if err != nil {
		return f, err
	}
	line.Discounts = append(line.Discounts, s.assumed...)
	order, currency := timeline.Order{At: at, Action: req.Action}, line.Held().Currency
	if req.Action == feed.ActionChange {
		order.Offering, order.Promotion = req.Offering, req.Promotion
		if _, err = s.offeringFor(ctx, tx, line.Catalog, req.Offering, currency); err != nil {
			return f, err
		}
	}
	if f.funds, err = s.funds(ctx, tx, f.sub.Account, currency); err != nil {
		return f, err
	}
	if f.otherFees, err = s.otherFees(ctx, tx, f.funds, f.sub.Account, f.sub.ID); err != nil {
		return f, err
	}
	e, err := line.Estimate(order, f.funds.available)
	if err != nil {
		return f, err
	}
	f.estimate, f.from, f.to, f.feesUntil, f.following = e.Quote, e.From, e.To, e.FeesUntil, e.Following
	f.paid = e.InPaidDays
	if err := s.addTax(ctx, tx, &f, line.With(order)); err != nil {
		return f, err
	}
	f.parts, err = bundles.Parts(ctx, tx, s.Env, f.to)
	return f, err
}

// offeringFor reads the offering that is to be sold to an account in a currency, which may be empty.
func (s *service) offeringFor(
	ctx context.Context, tx store.Tx, into *timeline.Catalog, id string, currency money.Currency,
) (*tariff.Offering, error) {
	if id == "" {
		return nil, fault.Bad("offering", "", "the offering is missing", "choose a plan")
	}
	err := into.Read(ctx, tx, id)
	o := tariff.OnSale(into.Versions(id), s.Now().Unix())
	if err == nil && currency != "" && o.Currency != currency {
		err = fault.Bad("offering", id, fmt.Sprintf("the offering is priced in %s, but the account is in %s", o.Currency, currency),
			"choose an offering in the account's currency")
	}
	return o, err
}

// orderWarnings says whether an order that was just placed will stop the service. It runs in the order's
// transaction, so it uses the centre's estimate and does not wait for the region.
func (s *service) orderWarnings(ctx context.Context, tx store.Tx, o feed.Order) ([]string, error) {
	if o.Action != feed.ActionChange && o.Action != feed.ActionUnbar || o.NotBefore > s.Now().Unix() {
		return nil, nil
	}
	facts, err := s.orderFacts(ctx, tx, feed.QuoteRequest{Subscription: o.Subscription, Action: o.Action, Offering: o.Offering, Promotion: o.To}, 0)
	if len(fault.List(err)) > 0 {
		return nil, nil // the core has accepted the order, so one that cannot be estimated still stands
	}
	if err != nil {
		return nil, err
	}
	return facts.preview(facts.estimate).Warnings, nil
}

// unix converts Unix seconds; 0 becomes the zero time.
func unix(seconds int64) time.Time {
	if seconds == 0 {
		return time.Time{}
	}
	return time.Unix(seconds, 0).UTC()
}

// micros converts Unix microseconds; 0 becomes the zero time.
func micros(us int64) time.Time {
	if us == 0 {
		return time.Time{}
	}
	return time.UnixMicro(us).UTC()
}

func unlessZero(a money.Amount) string {
	if a == 0 {
		return ""
	}
	return a.String()
}
