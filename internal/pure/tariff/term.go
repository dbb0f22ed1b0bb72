package tariff

import (
	"cmp"

	"meridian/internal/pure/money"
)

// MaxTermMonths bounds a minimum term.
const MaxTermMonths = 120

// Term is the minimum term that comes with the sale of an offering or of a promotion. Only the centre applies it, so it
// is stored beside the version like Translations.
type Term struct {
	Months    int          `json:"months"`
	ExitFee   money.Amount `json:"exit_fee,omitempty"`  // with tax
	Declining bool         `json:"declining,omitempty"` // the fee falls with each completed month
}

// TermWith returns the term of a sale with a promotion, which may be empty. A promotion's term replaces the offering's.
func (o *Offering) TermWith(promotion string) Term {
	if p := o.Promotion(promotion); p != nil {
		return cmp.Or(p.Term, o.Term)
	}
	return o.Term
}

func (o *Offering) validateTerms(c check) {
	o.Term.validate(c, o.Currency)
	for i := range o.Promotions {
		if p := &o.Promotions[i]; p.Term != (Term{}) {
			at := c.in("promotions[%d]", i)
			at.need(p.Offer != nil, "term.months", p.Term.Months,
				"only a promotion with an offer has a term: add offer, or remove term")
			p.Term.validate(at, o.Currency)
		}
	}
}

func (t Term) validate(c check, currency money.Currency) {
	if t == (Term{}) {
		return
	}
	c.need(t.Months >= 1 && t.Months <= MaxTermMonths, "term.months", t.Months, "give 1 to 120 months")
	c.need(amount(t.ExitFee) && t.ExitFee%currency.MinorUnit() == 0, "term.exit_fee", t.ExitFee,
		"give an amount of zero or more, with the currency's decimals")
}
