package changes

import (
	"cmp"
	"context"
	"slices"
	"time"

	"meridian/central/base/store"
	"meridian/central/office/customers/care"
	"meridian/central/office/customers/offerings/naming"
	"meridian/central/office/customers/timeline"
	"meridian/central/office/kit/change"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/money"
	"meridian/internal/pure/zones"
)

// Card prices a plan, and adds it up with the rest of its account.
func (f *Flows) Card(ctx context.Context, tx store.Tx, plan *change.Plan) (*change.CostCard, error) {
	return f.s.card(ctx, tx, plan, nil)
}

// card is Card. adjust may correct the priced lines, and may be nil.
func (s *service) card(
	ctx context.Context, tx store.Tx, plan *change.Plan, adjust func(*pricing),
) (*change.CostCard, error) {
	ctx, p := s.newPricing(ctx, new(*plan))
	card := &change.CostCard{}
	if p.Subscription != "" && p.Correction == nil {
		if err := s.price(ctx, tx, p); err != nil {
			return nil, err
		}
		if err := s.useQuote(ctx, p, card); err != nil {
			return nil, err
		}
		if err := s.addChargedAgain(ctx, tx, p); err != nil {
			return nil, err
		}
	}
	if err := p.addExitFeeOfSale(); err != nil {
		return nil, err
	}
	if adjust != nil {
		adjust(p)
	}
	total, err := s.addOwnLines(ctx, tx, p, card)
	if err != nil {
		return nil, err
	}
	for _, x := range p.Ends {
		if x.Name == contract.DiscountName {
			x.Name = naming.Part(ctx, nil, x.Name)
		}
		card.Ends = append(card.Ends, change.CostLoss{Kind: x.Kind, Name: x.Name, Worth: unlessZero(x.Value)})
	}
	return card, s.addAccount(ctx, tx, p, card, total)
}

// useQuote replaces the service's own lines of an order at once by its region's quote, which knows the newest usage.
// Unlike the timeline, a quote also says what an unpaid service or an early renewal needs.
func (s *service) useQuote(ctx context.Context, p *pricing, card *change.CostCard) error {
	if !slices.Contains([]feed.Action{feed.ActionChange, feed.ActionTerminate, feed.ActionUnbar, feed.ActionRenew}, p.Action) {
		return nil
	}
	order := timeline.Order{Action: p.Action, Offering: p.Offering, Promotion: p.Sold}
	if !p.At.IsZero() {
		order.At = p.At.Unix()
	}
	e, err := p.line.Estimate(order, 0)
	if err != nil || !p.At.IsZero() {
		card.Carried = unlessZero(e.Carried)
		return err
	}
	asked := feed.QuoteRequest{Subscription: p.Subscription, Action: p.Action, Offering: p.Offering, Promotion: p.Sold}
	if exact, ok := care.AskQuote(ctx, s.Env, p.line.Home, asked); ok {
		e.Quote, card.Exact = exact, true
	}
	card.Carried = unlessZero(e.Carried)
	plans := p.line.Catalog
	own := append(plans.Quoted(p.Subscription, e.From, e.Closing, p.at), plans.Quoted(p.Subscription, e.To, e.Opening, p.at)...)
	for i := range own { // a refund has the tax of its charge
		same := func(l change.Line) bool {
			return l.Subscription == p.Subscription && l.Kind == own[i].Kind && l.Component == own[i].Component
		}
		if k := slices.IndexFunc(p.Lines, same); k >= 0 && own[i].Kind == change.Refund {
			own[i].Supplied = p.Lines[k].Supplied
		}
	}
	renews := p.Action == feed.ActionRenew
	p.Lines = slices.DeleteFunc(p.Lines, func(l change.Line) bool {
		return l.Subscription == p.Subscription && l.AtPlanPrices() && (renews || !l.Due.After(p.at))
	})
	if renews && len(e.Next) > 0 {
		own = append(own, plans.Quoted(p.Subscription, e.To, e.Next, time.Unix(e.Next[0].Due, 0).UTC())...)
	}
	p.Lines = append(own, p.Lines...)
	return nil
}

// addChargedAgain adds the debit for unused days that a change or an end would return a second time.
func (s *service) addChargedAgain(ctx context.Context, tx store.Tx, p *pricing) error {
	if p.Action != feed.ActionChange && p.Action != feed.ActionTerminate {
		return s.addScheduledDebit(ctx, tx, p, p.line)
	}
	var sum money.Amount
	for _, id := range p.Services {
		target := ""
		if id == p.Subscription {
			target = p.Offering
		}
		reuse, err := timeline.ReusedByOrder(ctx, tx, s.Env, id, target, p.At)
		if err != nil {
			return err
		}
		sum += reuse.Amount
	}
	if sum > 0 {
		again := change.Line{Subscription: p.Subscription, Kind: change.ChargedAgain, Plan: p.line.Held(), Due: p.at, Amount: sum}
		p.Lines = append(p.Lines, again)
	}
	return nil
}

// owns reports whether a line is one that the change itself brings.
func (p *pricing) owns(l *change.Line) bool {
	early := !p.At.IsZero() && l.Due.Before(p.at)
	return !early && !l.Due.After(cmp.Or(p.Until, p.at))
}

const oneDay = 24 * time.Hour

// ends reports whether the change ends a service.
func (p *pricing) ends(subscription string) bool {
	return slices.ContainsFunc(p.Lines, func(l change.Line) bool {
		return l.Kind == change.End && l.Subscription == subscription && l.Due.Equal(p.at)
	})
}

// addOwnLines gives a card the change's lines, and returns their total.
func (s *service) addOwnLines(
	ctx context.Context, tx store.Tx, p *pricing, card *change.CostCard,
) (total money.Amount, _ error) {
	tax, err := s.Billing.TaxOf(ctx, tx, p.Account)
	if err != nil {
		return 0, err
	}
	var added, before money.Amount
	card.At = p.At
	for _, l := range p.Lines {
		if l.Kind == change.End || l.Due.After(cmp.Or(p.Until, p.at)) {
			continue
		}
		var on money.Amount
		if tax != nil {
			if on, err = tax(l); err != nil {
				return 0, err
			}
		}
		if !p.owns(&l) {
			before += l.Amount + on
			continue
		}
		if l.Due.After(p.at) && l.Due.After(card.At) {
			card.At = l.Due
		}
		total, added, card.Currency = total+l.Amount+on, added+on, string(l.Plan.Currency)
		if l.Kind == change.Refund && p.ends(l.Subscription) && l.To.Sub(l.From) > oneDay && l.To.After(l.Due) {
			l.From = l.From.Add(oneDay) // the last day has begun, so it is used
		}
		card.Lines = append(card.Lines, costLine(ctx, &l))
	}
	if added != 0 {
		card.Lines = append(card.Lines, change.CostLine{Kind: change.AddedTax, Amount: added.String()})
	}
	card.Total, card.FeesUntil = total.String(), unlessZero(before)
	return total, nil
}

func costLine(ctx context.Context, l *change.Line) change.CostLine {
	out := change.CostLine{
		Kind: l.Kind, Plan: naming.Of(ctx, l.Plan.Name, l.Plan.Names), Amount: l.Amount.String(),
		Discount: unlessZero(l.Discount), Counted: unlessZero(l.Counted),
	}
	if l.Kind == change.OneTime || l.Component != "" && len(l.Plan.Recurring) > 1 {
		out.Text = naming.Part(ctx, l.Plan, l.Component)
	}
	if l.To.After(l.From) {
		out.First, out.Last = dayOfLine(l, l.From), dayOfLine(l, l.To.Add(-time.Second))
	}
	return out
}

// dayOfLine returns the date of an instant in the zone of a line's plan.
func dayOfLine(l *change.Line, at time.Time) string {
	zone, _ := zones.Load(l.Plan.TZData, l.Plan.Zone) // the catalog has checked it
	return at.In(zone).Format(time.DateOnly)
}

func unlessZero(a money.Amount) string {
	if a == 0 {
		return ""
	}
	return a.String()
}
