package trial

import (
	"cmp"
	"slices"
	"time"

	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// Term is a span of time over which offerings are compared.
type Term struct {
	From, Until time.Time
	// Leaves says that the subscription ends with the term. A fee for more than a month then counts in full, unless
	// the offering refunds its unused part.
	Leaves bool
}

// TermCost is what one result takes from the subscriber's own money for a Term.
type TermCost struct {
	OneTime, Recurring, Usage money.Amount // before the discount; at most one is set
	Discount                  money.Amount
	TaxCode                   string
	At                        time.Time
}

// CostIn returns the part of a result that belongs to a term. A fee whose period reaches beyond the term counts by its
// days inside, so that fees for a month and for 30 days compare.
func (t *Trial) CostIn(term Term, r *Rated) (c TermCost) {
	v := t.offerings[r.Offering][r.Version-1]
	at, _ := instant(r.Start) // the trial wrote it
	c.At = time.Unix(at, 0).In(v.zone)
	c.TaxCode, _ = v.Earning(r.Usage)
	inside, whole := term.part(v, r, at)
	share := func(a money.Amount) money.Amount {
		n, _ := money.MulDiv(int64(max(a, -a)), inside, whole, money.HalfEven) // at most a
		return money.Amount(n * int64(cmp.Compare(a, 0)))
	}
	for _, off := range r.Promotions {
		if amount, err := money.Parse(off.Amount); err == nil && r.Event != ratedCredit {
			c.Discount += share(amount)
		}
	}
	switch r.Event {
	case ratedOneTime:
		c.OneTime = share(r.Cost) + c.Discount
	case ratedFee, ratedCredit:
		c.Recurring = share(r.Cost) + c.Discount
	default: // an allowance of money may have paid a part
		c.Usage = c.Discount
		for _, p := range r.Payments {
			if p.Balance == tariff.MoneyBalance {
				c.Usage += share(money.Amount(p.Counts))
			}
		}
	}
	return c
}

// part returns the fraction of a result that counts.
func (term Term) part(v *version, r *Rated, at int64) (inside, whole int64) {
	const longestMonth = 31
	start, end := term.From.Unix(), term.Until.Unix()
	if r.From != "" {
		from, _ := instant(r.From)
		until, _ := instant(r.Until)
		at = from
		inside, whole = term.Days(from, until)
		refunded := slices.ContainsFunc(v.Recurring, func(f tariff.Recurring) bool {
			return f.Name == r.Usage && (f.Cancel == tariff.PartCredit || f.Cancel == tariff.FullCredit)
		})
		if whole > 0 && (whole <= longestMonth || refunded || !term.Leaves) {
			return inside, whole
		}
	}
	if at < start || at >= end {
		return 0, 1
	}
	return 1, 1
}

// Stopped reports whether the service did not deliver all of an event.
func (r *Rated) Stopped() bool {
	return r.Barred != "" || r.Overrun != "" || r.Paid != "" && r.Paid != r.Quantity
}

// Days counts the days of a period that lie in the term, and all its days. Both ends go to the term's nearest
// midnight, so that the parts of a period add up.
func (term Term) Days(from, until int64) (inside, whole int64) {
	const day = 86400
	start, end := term.From.Unix(), term.Until.Unix()
	days := func(from, until int64) int64 {
		offset := day/2 - start%day
		return max((until+offset)/day-(from+offset)/day, 0)
	}
	return days(max(from, start), min(until, end)), days(from, until)
}
