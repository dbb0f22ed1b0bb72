package services

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/core/orders"
	"meridian/central/database/db"
	"meridian/central/office/billing/runs"
	"meridian/central/office/customers/care"
	"meridian/central/office/customers/care/status"
	"meridian/central/office/customers/offerings/minterm"
	"meridian/central/office/customers/timeline"
	"meridian/central/office/kit/change"
	"meridian/central/office/sales/advisor"
	"meridian/central/office/selfcare/portal"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/tariff"
	"meridian/internal/web"
)

// maxOffers bounds the offerings that are considered for the list.
const maxOffers = 500

// ServicePlan is an offering as a customer sees it.
type ServicePlan struct {
	ID       string     `json:"id"`
	Name     string     `json:"name"`
	Currency string     `json:"currency"`
	Fees     []PlanFee  `doc:"List prices, summed by period." json:"fees,omitempty"`
	OwnFees  []PlanFee  `doc:"The same after the service's personal discount, if it has one." json:"own_fees,omitempty"`
	Includes []Included `json:"includes,omitempty"`
	DownBps  int64      `json:"down_bps,omitempty"`
	Metered  bool       `doc:"Usage costs money too." json:"metered"`
	Usage    UsagePrice `doc:"If all usage beyond the allowances has one price." json:"usage,omitzero"`
	PlusTax  bool       `doc:"The invoice adds tax to its prices." json:"plus_tax"`
	Monthly  string     `doc:"The average month of a year with the service's recent usage, including tax." json:"monthly,omitempty"`
	Slowed   bool       `doc:"That usage would be slowed down." json:"slowed,omitempty"`

	Parts []status.BundlePart `doc:"Of a bundle. To end a part, change to the plan in its field without." json:"parts,omitempty"`

	Promotions []status.Promotion `doc:"In a list of offers: what the customer would get without a code." json:"promotions,omitempty"`

	Term minterm.MinimumTerm `doc:"That a sale begins." json:"term,omitzero"`
}

// termText words the minimum term that a change to the plan would begin.
func (p *ServicePlan) termText(ctx context.Context) string {
	return status.TermOf(p.Term, p.Promotions).Text(ctx, p.Currency)
}

// PlanPeriod is a length of time, such as 30 days.
type PlanPeriod struct {
	Unit  string `json:"unit"`
	Count int    `json:"count"`
}

// PlanFee is a recurring price.
type PlanFee struct {
	Amount string     `json:"amount"`
	Every  PlanPeriod `json:"every"`
	Daily  bool       `doc:"The amount is taken in daily shares." json:"daily,omitempty"`
}

// UsagePrice is the price of a quantity.
type UsagePrice struct {
	Amount   string `json:"amount"`
	Unit     string `json:"unit"`
	Quantity int64  `json:"quantity"`
}

// Included is an allowance of a plan or a pack.
type Included struct {
	Name     string     `json:"name"`
	Unit     string     `doc:"Such as bytes, seconds or events." json:"unit"`
	Quantity int64      `json:"quantity"`
	Every    PlanPeriod `json:"every,omitzero"`
	ValidFor PlanPeriod `json:"valid_for,omitzero"`

	Names tariff.Translations `doc:"The name in each language." json:"names,omitzero"`
}

func periodOf(p *tariff.Period) PlanPeriod {
	if p == nil {
		return PlanPeriod{}
	}
	return PlanPeriod{string(p.Unit), p.Count}
}

// included lists the allowances that a component sells, or with "" those of the plan itself.
func included(o *tariff.Offering, soldBy string) (out []Included) {
	for i := range o.Allowances {
		if a := &o.Allowances[i]; a.SoldBy == soldBy {
			out = append(out, Included{a.Name, string(a.Unit), a.Amount, periodOf(a.Every), periodOf(a.ValidFor), a.Names})
		}
	}
	return out
}

func (l *line) describe(o *tariff.Offering) ServicePlan {
	out := ServicePlan{
		ID: o.ID, Name: o.Name, Currency: string(o.Currency), Includes: included(o, ""), DownBps: o.Profile.DownBps,
		PlusTax: slices.Contains(l.net, o.ID),
	}
	out.Metered = o.Burst() != nil
	if u := o.Metering(); u != nil {
		out.Metered = out.Metered || slices.ContainsFunc(u.Rates, func(r tariff.Rate) bool { return r.Price.Amount > 0 || r.Fee > 0 || len(r.Tiers) > 0 })
		if len(u.Rates) == 1 && u.Rates[0].Fee == 0 && u.Rates[0].Price.Amount > 0 {
			out.Usage = UsagePrice{u.Rates[0].Price.Amount.String(), string(u.Unit), u.Rates[0].Price.Per}
		}
	}
	out.Fees = feesOf(o)
	return out
}

func feesOf(o *tariff.Offering) (fees []PlanFee) {
	periods, sums := timeline.ListPrices(o)
	for _, every := range periods {
		fees = append(fees, PlanFee{Every: periodOf(&every), Amount: sums[every].String(), Daily: timeline.TakenDaily(o, every)})
	}
	return fees
}

// offers returns those of the offerings that the customer may change a service to, by name. The list, the preview
// and the order all go through it.
func (s *service) offers(ctx context.Context, tx store.Tx, l *line, ids ...string) (out []ServicePlan, err error) {
	owner, err := db.Row[struct {
		Kind, Segment string
		Postpaid      bool
		Holds         []string
	}](ctx, tx, "read the buyer", `SELECT c.kind, c.segment, k.postpaid,
			ARRAY(SELECT DISTINCT offering FROM published.subscriptions WHERE account = $1 AND id <> $2 AND NOT terminated) AS holds
		FROM published.accounts AS a JOIN published.customers AS c ON c.id = a.customer
		JOIN buckets AS k ON k.id = a.id || '/cash' WHERE a.id = $1`, l.Account, l.ID)
	if err != nil {
		return nil, err
	}
	latest, err := s.latest(ctx, tx, slices.Concat(ids, owner.Holds))
	if err != nil {
		return nil, err
	}
	now := s.Now()
	buyer := accounts.Buyer{Account: l.Account, Home: l.Home, Kind: accounts.CustomerKind(owner.Kind),
		Segment: owner.Segment, Replaces: l.plan,
		Holds: db.Column(owner.Holds, func(id string) tariff.Offering { return latest[id] })}
	if err := buyer.SetChannel(ctx, tx, s.Core.Catalog, Channel); err != nil {
		return nil, err
	}
	fits := func(o *tariff.Offering) bool {
		var faults fault.Collector
		accounts.Eligible(&faults, "offering", o, &buyer, now.Unix())
		net := slices.Contains(l.net, o.ID)
		return faults.Err() == nil && replaces(o, l.plan, buyer.Holds) && runs.MayBuy(net, owner.Postpaid)
	}
	shelf := care.ShelfFor(s.Env, &l.Subscription)
	inForce := func(o *tariff.Offering) bool { return o.ValidFrom <= now.Unix() && !o.Ended(now.Unix()) }
	for _, id := range slices.Sorted(maps.Keys(latest)) {
		o := new(latest[id])
		if !slices.Contains(ids, id) || !fits(o) {
			continue
		}
		if !inForce(o) {
			if o, err = timeline.OnSale(ctx, tx, id, now); err != nil {
				return nil, err
			}
		}
		if inForce(o) && fits(o) {
			plan, err := s.describe(ctx, tx, l, o)
			if err != nil {
				return nil, err
			}
			plan.Term = minterm.Of(o.Term)
			if plan.Promotions, err = shelf.Promotions(ctx, tx, o); err != nil {
				return nil, err
			}
			out = append(out, plan)
		}
	}
	slices.SortStableFunc(out, func(a, b ServicePlan) int { return cmp.Compare(a.Name, b.Name) })
	return out, nil
}

// replaces reports whether a plan can take the place of another: it is of the same kind, and the account's other
// services keep what they require.
func replaces(to, from *tariff.Offering, others []tariff.Offering) bool {
	for i := range others {
		for _, r := range others[i].Requirements() {
			if from.Meets(r) && !to.Meets(r) && !r.MetBy(others) {
				return false
			}
		}
	}
	return to.ID != from.ID && (to.Service == from.Service || from.GoesOnAs(to.ID)) && to.Currency == from.Currency
}

// offer checks a plan change. A plan that is not for this customer looks like one that does not exist.
func (s *service) offer(ctx context.Context, tx store.Tx, l *line, id string) (ServicePlan, error) {
	if err := l.mayOrder(); err != nil {
		return ServicePlan{}, err
	}
	if l.inTerm {
		return ServicePlan{}, fault.New(fault.Conflict, "", "", web.Mark("the minimum term of your contract has not ended"), web.Mark("contact support"))
	}
	if !l.nextChange.IsZero() {
		return ServicePlan{}, fault.New(fault.Conflict, "", "", web.Mark("you have changed the plan in the last 31 days"), web.Mark("contact support"))
	}
	found, err := s.offers(ctx, tx, l, id)
	if err != nil {
		return ServicePlan{}, err
	}
	if len(found) == 0 {
		return ServicePlan{}, fault.Bad("offering", "", web.Mark("this plan is not on offer for your service"),
			web.Mark("choose from the list"))
	}
	return found[0], nil
}

// PlanChoices is what a service can change to.
type PlanChoices struct {
	Current   ServicePlan   `json:"current"`
	Items     []ServicePlan `doc:"The cheapest for the service's usage first." json:"items" nullable:"false"`
	UsageDays int           `doc:"The days of usage behind the monthly costs. Without any, there are no costs." json:"usage_days"`
}

func (s *service) listPlans(ctx context.Context, c *portal.Call, in serviceRef) (PlanChoices, error) {
	out, err := readLine(ctx, s, in.Subscription, func(ctx context.Context, tx store.Tx, l *line) (PlanChoices, error) {
		ids, err := db.Values[string](ctx, tx, "list offerings", `SELECT DISTINCT id FROM published.offerings ORDER BY id LIMIT $1`, maxOffers)
		if err != nil {
			return PlanChoices{}, err
		}
		current, err := s.describe(ctx, tx, l, l.plan)
		if err != nil {
			return PlanChoices{}, err
		}
		plans, err := s.offers(ctx, tx, l, ids...)
		return PlanChoices{Current: current, Items: append([]ServicePlan{}, plans...)}, err
	})
	if err != nil || len(out.Items) == 0 {
		return out, err
	}
	var advice advisor.Advice
	if err := c.Post(ctx, "/v1/plan-advice", advisor.Needs{Subscription: in.Subscription, Channel: Channel}, &advice); err != nil {
		s.Log.WarnContext(ctx, "self-care lists plans without their cost by usage", "subscription", in.Subscription, "error", err)
	} else if advice.UsageDays > 0 {
		out.addCosts(&advice)
	}
	return out, nil
}

func (p *PlanChoices) addCosts(advice *advisor.Advice) {
	if p.UsageDays = advice.UsageDays; advice.Current != nil {
		p.Current.Monthly, p.Current.Slowed = advice.Current.Monthly, advice.Current.Slowed
	}
	rank := map[string]int{} // below zero, so that plans without a cost come last
	for n, o := range advice.Options {
		if i := slices.IndexFunc(p.Items, func(x ServicePlan) bool { return x.ID == o.Offering }); i >= 0 {
			p.Items[i].Monthly, p.Items[i].Slowed, rank[o.Offering] = o.Monthly, o.Slowed, n-len(advice.Options)
		}
	}
	slices.SortStableFunc(p.Items, func(a, b ServicePlan) int { return cmp.Compare(rank[a.ID], rank[b.ID]) })
}

// PlanPreview is what a plan change would charge.
type PlanPreview struct {
	Plan         ServicePlan       `json:"plan"`
	Exact        bool              `doc:"The region computed it. Otherwise it is an estimate." json:"exact"`
	At           time.Time         `doc:"When it would be carried out. Absent for at once." json:"at,omitzero"`
	Lines        []PlanPreviewLine `json:"lines,omitempty"`
	Total        string            `doc:"Charges less refunds." json:"total"`
	Carried      string            `doc:"The value of unused days that counts towards the new plan's fees." json:"carried,omitempty"`
	Left         string            `doc:"The money available afterwards, if it is enough." json:"left,omitempty"`
	ToPay        string            `doc:"The payment without which the service stops." json:"to_pay,omitempty"`
	Owed         string            `doc:"Fees for past service that become a debt." json:"owed,omitempty"`
	NoUsageMoney bool              `doc:"The plan charges for usage, and no money is left for it." json:"no_usage_money"`
	NoWayBack    bool              `doc:"The present plan is not on sale to this customer at its present terms." json:"no_way_back"`
	NextFee      string            `json:"next_fee,omitempty"`
	NextFeeAt    time.Time         `json:"next_fee_at,omitzero"`

	Waits bool `doc:"No date was given, and the change waits for the end of a paid period." json:"waits_for_period_end,omitempty"`

	ToStartNow string `doc:"Set if it waits because the balance does not cover it: the payment that would start it now." json:"to_start_now,omitempty"`

	Card *change.CostCard `doc:"The whole result for the account." json:"card,omitempty"`

	Promotions []status.Promotion `doc:"The promotions that reduce the first or the next fee." json:"promotions,omitempty"`
	Promotion  string             `doc:"The id of the promotion that comes with the change." json:"promotion,omitempty"`

	Tax  string                  `doc:"What the invoice adds to net prices. It is not in the total." json:"tax,omitempty"`
	Ends []status.EndingDiscount `doc:"The discounts that end with the change." json:"ends,omitempty"`

	ChargedAgain string `doc:"Debited beside the total, for unused days that were already credited." json:"charged_again,omitempty"`
}

// PlanPreviewLine is a charge or a refund.
type PlanPreviewLine struct {
	Kind   string    `enum:"fee,one_time,refund" json:"kind"`
	Plan   string    `json:"plan"`
	Until  time.Time `json:"until,omitzero"`
	Amount string    `doc:"Negative for a refund." json:"amount"`
}

type previewRequest struct {
	Subscription string `json:"-" own:"subscription" path:"subscription"`
	Offering     string `example:"metered" json:"-" maxLength:"200" query:"offering" required:"true"`
	Date         string `doc:"As in the plan change." json:"-" maxLength:"20" query:"date"`
	PromoCode    string `json:"-" maxLength:"100" query:"promo_code"`
}

func (s *service) previewPlan(ctx context.Context, c *portal.Call, in previewRequest) (PlanPreview, error) {
	out, err := readLine(ctx, s, in.Subscription, func(ctx context.Context, tx store.Tx, l *line) (out PlanPreview, err error) {
		if out.Plan, err = s.offer(ctx, tx, l, in.Offering); err != nil {
			return out, err
		}
		plans, err := s.Door.Preview(ctx, tx, []change.Request{planChange(l.ID, in.Offering, in.Date)})
		if err != nil {
			return out, err
		}
		if plans[0].Refusal != nil {
			return out, forCustomer(plans[0].Refusal)
		}
		out.At, out.ToStartNow = plans[0].At, only(plans[0].Shortfall > 0, plans[0].Shortfall.String())
		out.Waits = in.Date == "" && !out.At.IsZero()
		out.NoWayBack, err = s.noWayBack(ctx, tx, *l, in.Offering)
		return out, err
	})
	if err != nil {
		return out, err
	}
	var p care.OrderPreview
	at := only(!out.At.IsZero(), out.At.Format(time.RFC3339))
	err = c.Get(ctx, web.URL(web.Path("/v1/subscriptions", in.Subscription, "order-preview"), "offering", in.Offering, "channel", Channel, "at", at,
		"promo_code", in.PromoCode, "card", "true"), &p)
	out.Card = p.Card
	out.Plan.Promotions, out.Promotion, out.Carried = p.Promotions, p.Promotion, p.Carried
	out.Plan.Term, out.ChargedAgain, out.Tax, out.Ends = p.Plan.Term, p.ChargedAgain, p.Tax, p.Ends
	out.Exact, out.Total, out.Left, out.ToPay, out.Owed = p.Exact, p.Total, p.Left, p.ToPay, p.Owed
	out.NoUsageMoney, out.NextFee, out.NextFeeAt, out.Promotions = p.NoUsageMoney && out.Plan.Metered, p.NextFee, p.NextFeeAt, p.Promotions
	out.Lines = db.Column(p.Lines, func(l care.PreviewLine) PlanPreviewLine { return PlanPreviewLine{l.Kind, l.Plan, l.To, l.Amount} })
	return out, err
}

func (s *service) noWayBack(ctx context.Context, tx store.Tx, l line, to string) (bool, error) {
	onSale, err := timeline.OnSale(ctx, tx, l.Offering, s.Now())
	if err != nil || onSale.Version != l.plan.Version {
		return true, err
	}
	if l.plan, err = timeline.OnSale(ctx, tx, to, s.Now()); err != nil {
		return false, err
	}
	back, err := s.offers(ctx, tx, &l, l.Offering)
	return len(back) == 0, err
}

// PlanChange asks for another plan.
type PlanChange struct {
	Subscription string `json:"-" own:"subscription" path:"subscription"`
	Offering     string `example:"metered" json:"offering" maxLength:"200"`
	Date         string `doc:"The first day of the new plan, as 2027-07-01, period_end or now. The default is now, or for a plan that costs no more the end of a paid period that is not refunded. A later change is listed under /my/api/scheduled." json:"date,omitempty" maxLength:"20"`
	PromoCode    string `doc:"Without one, the change gets the best promotion that needs no code." json:"promo_code,omitempty" maxLength:"100"`
	Promotion    string `doc:"The promotion that the preview showed. The change is refused if it would not get it." json:"promotion,omitempty" maxLength:"200"`
}

func (s *service) changePlan(ctx context.Context, tx store.Tx, c *portal.Call, in PlanChange) (ServiceOrder, error) {
	l, err := s.line(ctx, tx, in.Subscription)
	if err != nil {
		return ServiceOrder{}, err
	}
	plan, err := s.offer(ctx, tx, l, in.Offering)
	if err != nil {
		return ServiceOrder{}, err
	}
	request := planChange(l.ID, plan.ID, in.Date)
	request.PromoCode, request.Sale.Promotion = in.PromoCode, in.Promotion
	made, err := s.Door.Submit(ctx, tx, request)
	if err != nil {
		return ServiceOrder{}, forCustomer(err)
	}
	c.Object = "subscription/" + l.ID
	if made.Command.ID == "" {
		return ServiceOrder{
			ID: made.SalesOrder, Subscription: l.ID, Kind: "plan", Name: plan.Name, State: Waiting, PlacedAt: s.Now().UTC(),
			StartsAt: made.ScheduledAt,
		}, nil
	}
	c.After = made.Command.Order
	return orderOf(&made.Command, plan.Name), nil
}

func planChange(subscription, offering, date string) change.Request {
	order := feed.Order{Subscription: subscription, Action: feed.ActionChange, Offering: offering, Reason: orderReason}
	return change.Request{Order: order, Cause: orders.ByCustomer, Channel: Channel, Sale: &change.Sale{Date: date}}
}

// forCustomer rewords the office's refusal. A customer does not learn of the blocklist.
func forCustomer(err error) error {
	faults := fault.List(err)
	switch {
	case len(faults) == 0 || faults[0].Code == fault.Unavailable || faults[0].Code == fault.Throttled:
		return err
	case faults[0].Field == accounts.PromoCodeField || faults[0].Field == "promotion":
		return err
	case faults[0].Message == change.Uncovered():
		return fault.New(fault.Conflict, "date", "", web.Mark("your balance does not cover this change"),
			web.Mark("top up first, or change at the end of the paid period"))
	case faults[0].Field == "date":
		return fault.Bad("date", faults[0].Value, web.Mark("the plan cannot change on this date"), web.Mark("choose a day within a year"))
	case faults[0].Field == "subscription":
		return fault.New(fault.Conflict, "", "", web.Mark("another change of this service is scheduled or under way"),
			web.Mark("cancel it first, or contact support"))
	}
	return fault.New(fault.Conflict, "", "", web.Mark("the plan cannot be changed here"), web.Mark("contact support"))
}
