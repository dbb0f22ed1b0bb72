package tariff

import (
	"slices"
	"strings"

	"meridian/internal/pure/money"
)

// Audience is the customers to whom a promotion is offered.
type Audience string

// Audiences.
const (
	Anyone       Audience = "anyone"
	NewCustomers Audience = "new-customers"
)

const maxCode = 40

// Offer makes a promotion part of a sale. The centre decides who gets it, and tells the region the promotion's id
// with the subscription or the plan change. The promotion then applies to that subscription only, also after Until.
// Offers with one promotion id in several offerings are one promotion, and share the budget.
type Offer struct {
	To       Audience `json:"to"`
	Segments []string `json:"segments,omitempty"`
	Regions  []string `json:"regions,omitempty"`
	Code     string   `json:"code,omitempty"`  // that the customer must give, in any letter case
	From     int64    `json:"from,omitempty"`  // Unix seconds, 0 = at once
	Until    int64    `json:"until,omitempty"` // exclusive, 0 = until it is ended
	// Budget bounds the discounts that are promised to all customers together; 0 = no limit.
	Budget money.Amount `json:"budget,omitempty"`
}

// Over reports whether the last day of the offer has passed.
func (x *Offer) Over(at int64) bool { return x.Until != 0 && at >= x.Until }

// HasOffers reports whether a sale of the offering can bring a promotion.
func (o *Offering) HasOffers() bool {
	return slices.ContainsFunc(o.Promotions, func(p Promotion) bool { return p.Offer != nil })
}

func (p *Promotion) validateOffer(c check, k known) {
	x := p.Offer
	if x == nil {
		return
	}
	c.need(oneOf(p.Kind, Discount, Trial), "kind", p.Kind, "an offer is a discount or a trial: use one of them, or remove offer")
	c.need(len(p.Applies) > 0 && !slices.ContainsFunc(p.Applies, func(name string) bool { return k.usage[name] }), "applies", strings.Join(p.Applies, ", "),
		"an offer reduces fees and one-time charges only: name at least one, and no usage")
	c.need(p.Budget == 0, "budget", p.Budget, "an offer has its own budget: write offer.budget")
	c.need(p.Count == 0, "count", p.Count, "an offer is limited by its budget: write offer.budget")
	c.need(oneOf(x.To, Anyone, NewCustomers), "offer.to", x.To, "use anyone or new-customers")
	c.need(len(x.Code) <= maxCode && !strings.ContainsAny(x.Code, " \t\r\n"), "offer.code", x.Code, "use one word of at most %d bytes", maxCode)
	c.need(min(x.From, x.Until) >= 0 && max(x.From, x.Until) <= maxInstant, "offer.until", max(x.From, x.Until), "use times up to the year 9999")
	c.need(x.Until == 0 || x.Until > x.From, "offer.until", x.Until, "end after from, or leave it out")
	c.need(amount(x.Budget), "offer.budget", x.Budget, amountRemedy)
	c.need(x.Budget == 0 || p.Periods > 0 || p.Most > 0, "offer.budget", x.Budget,
		"a discount without an end cannot keep to a budget: set periods or budget_per_person")
}
