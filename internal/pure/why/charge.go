package why

import (
	"fmt"
	"strings"

	"meridian/internal/pure/money"
	"meridian/internal/pure/rating"
)

// ChargeKind is what a charge apart from usage is for.
type ChargeKind uint8

// Kinds of charges.
const (
	OneTime ChargeKind = iota
	Fee
	Credit  // given back
	Bonus   // given by a promotion
	Minimum // the difference to what a period costs at least
	chargeKinds
)

// Charge is what a sentence tells of a charge that is not of usage.
type Charge struct {
	Kind      ChargeKind
	Component string // what the bill calls it; of a bonus the promotion
	Currency  money.Currency
	From, To  string       // dates; "" = none
	Days, Of  int64        // the part of a period; equal = the whole
	Whole     money.Amount // of a whole period
	Price     money.Amount // before promotions; of a credit, what had been paid
	Amount    money.Amount
	Off       []rating.Reduction
	UsedUp    []string     // promotions of which nothing was left
	Resumed   bool         // the days had been refunded by a pause
	Waived    bool         // the days are the free rest of a whole period
	Share     bool         // Price is a day's share of Whole, which is for a month
	Counted   money.Amount // of a fee, what the unused days of an earlier plan paid
	Withheld  money.Amount // of a credit, what is not refunded because such days had paid it
}

// ChargeSentence writes a charge in a language; an unknown one is English.
func ChargeSentence(l Language, c *Charge) string {
	w := wordsOf(l)
	sum := func(a money.Amount) string { return c.Currency.Exact(a) + " " + string(c.Currency) }
	part, off := "", ""
	if c.Days != c.Of && c.Kind == Fee {
		part = fmt.Sprintf(w.part, w.days(l, c.Days), c.Of, sum(c.Whole))
	}
	if c.Days != c.Of && c.Kind == Credit {
		part = fmt.Sprintf(w.unused, w.days(l, c.Days), c.Of)
	}
	for _, r := range c.Off {
		off += fmt.Sprintf(w.off, r.Name, sum(r.Amount))
	}
	if c.Counted > 0 {
		off += fmt.Sprintf(w.counted, sum(c.Counted))
	}
	period := ""
	if c.From != "" {
		period = fmt.Sprintf(w.period, c.From, c.To)
	}
	total := sum(c.Amount)
	if len(c.Off) > 0 || c.Price != c.Amount { // else the price is the amount
		total = fmt.Sprintf(w.sum, sum(c.Price), off, total)
	}
	said := strings.NewReplacer("{what}", c.Component, "{period}", period, "{part}", part, "{price}", sum(c.Price), "{sum}", total, "{amount}", sum(c.Amount)).
		Replace(w.charges[c.Kind])
	if c.Resumed {
		said += w.resumed
	}
	if c.Waived {
		said += w.waived
	}
	if c.Share {
		said += fmt.Sprintf(w.dayShare, sum(c.Whole))
	}
	if c.Withheld > 0 {
		said += fmt.Sprintf(w.withheld, sum(c.Withheld))
	}
	for _, name := range c.UsedUp {
		said += fmt.Sprintf(w.usedUp, name)
	}
	return said
}

// OffSentence says what a promotion took off usage of a component, or gives back of it where
// earlier usage has become cheaper.
func OffSentence(l Language, component string, currency money.Currency, r *rating.Reduction) string {
	said := wordsOf(l).taken
	if r.Amount < 0 {
		said = wordsOf(l).retaken
	}
	return strings.NewReplacer("{what}", component, "{by}", r.Name, "{amount}", fmt.Sprintf("%s %s", size(r.Amount), currency)).Replace(said)
}

func (w *words) days(l Language, n int64) string {
	return strings.ReplaceAll(w.nouns["day"].forms[Plural(l, n)], "#", fmt.Sprint(n))
}
