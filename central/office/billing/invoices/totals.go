package invoices

import (
	"cmp"
	"fmt"
	"math/big"
	"slices"

	"meridian/central/base/fault"
	"meridian/internal/format/taxdoc"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// MaxAmount bounds the sum of a document's lines, taken without their signs. With 100 % tax it still fits 63 bits.
const MaxAmount money.Amount = 2_000_000_000_000 * money.Micro

// MinorUnit is the smallest amount that can be paid in a currency.
func MinorUnit(c money.Currency) money.Amount { return c.MinorUnit() }

func abs(a money.Amount) money.Amount { return max(a, -a) }

// floor rounds towards minus infinity.
func floor(a, unit money.Amount) money.Amount { return a - (a%unit+unit)%unit }

// scale returns a × n ÷ d, for 0 ≤ n ≤ d, rounded to unit with halves away from zero.
func scale(a money.Amount, n, d int64, unit money.Amount) money.Amount {
	q, _ := money.MulDiv(int64(abs(a)), n, d*int64(unit), money.HalfUp) // cannot overflow: it is at most a
	if a < 0 {
		q = -q
	}
	return money.Amount(q) * unit
}

// checkSize refuses amounts whose sums could overflow.
func (v *Invoice) checkSize(amount func(*Line) money.Amount) error {
	var sum money.Amount
	for i := range v.Lines {
		a := amount(&v.Lines[i])
		if sum += abs(a); a < -MaxAmount || a > MaxAmount || sum > MaxAmount {
			return fault.Bad(fmt.Sprintf("lines[%d].amount", i), a.String(), "the document's amounts are too large", "keep their sum below "+MaxAmount.String())
		}
	}
	return nil
}

// Round makes the printed amounts from the lines' Exact ones, and calls Compute.
//
// Each line is rounded once. Where an account's lines then differ from its charges plus its carry, rounded down, a
// rounding line follows them, taxed like the largest of them. carries comes from Carries, and may be nil.
func (v *Invoice) Round(carries map[string]money.Amount) error {
	v.Lines = slices.DeleteFunc(v.Lines, func(l Line) bool { return l.Kind == LineRounding })
	if err := v.checkSize(func(l *Line) money.Amount { return l.Exact }); err != nil {
		return err
	}
	type sum struct {
		exact, printed money.Amount
		largest, last  int
	}
	unit, sums := v.Currency.MinorUnit(), map[string]sum{}
	for i := range v.Lines {
		l := &v.Lines[i]
		l.Account = cmp.Or(l.Account, v.Account)
		l.Amount, l.Discount = scale(l.Exact, 1, 1, unit), scale(l.Discount, 1, 1, unit)
		s, seen := sums[l.Account]
		if !seen || abs(l.Amount) > abs(v.Lines[s.largest].Amount) {
			s.largest = i
		}
		sums[l.Account] = sum{s.exact + l.Exact, s.printed + l.Amount, s.largest, i}
	}
	lines := make([]Line, 0, len(v.Lines)+len(sums))
	for i := range v.Lines {
		lines = append(lines, v.Lines[i])
		account := v.Lines[i].Account
		s := sums[account]
		if rest := floor(s.exact+carries[account], unit) - s.printed; i == s.last && rest != 0 {
			like := &v.Lines[s.largest]
			lines = append(lines, Line{Account: account, Kind: LineRounding, Amount: rest, NetPrice: like.NetPrice,
				TaxCode: like.TaxCode, TaxCategory: like.TaxCategory, TaxRate: like.TaxRate, Exemption: like.Exemption})
		}
	}
	v.Lines = lines
	return v.Compute()
}

// Compute sets the taxes, shares and totals from the lines' printed amounts.
//
// Tax is computed once for each rate, with halves rounded away from zero, so a full credit note mirrors its invoice.
// A line's tax is the step that it adds to its rate's running tax. The lines therefore add up to the totals.
func (v *Invoice) Compute() error {
	if err := v.checkLines(); err != nil {
		return err
	}
	type base struct{ gross, net money.Amount }
	var bases []base
	unit, shareOf := v.Currency.MinorUnit(), map[string]int{}
	v.Taxes, v.Shares, v.Net, v.Tax = nil, nil, 0, 0
	for i := range v.Lines {
		l := &v.Lines[i]
		k := slices.IndexFunc(v.Taxes, func(t Tax) bool {
			return t.Category == l.TaxCategory && t.Rate == l.TaxRate && t.Exemption == l.Exemption
		})
		if k < 0 {
			k, bases = len(v.Taxes), append(bases, base{})
			v.Taxes = append(v.Taxes, Tax{Code: l.TaxCode, Category: l.TaxCategory, Rate: l.TaxRate, Exemption: l.Exemption})
		}
		t, b := &v.Taxes[k], &bases[k]
		if l.NetPrice {
			b.net += l.Amount
		} else {
			b.gross += l.Amount
		}
		var added money.Amount
		if l.NetPrice {
			added = taxOf(0, b.net, t.Rate, unit) - t.Added
		}
		l.Tax = taxOf(b.gross, b.net, t.Rate, unit) - t.Tax
		added += l.boundTax()
		l.Net = l.Amount + added - l.Tax
		t.Net, t.Tax, t.Added = t.Net+l.Net, t.Tax+l.Tax, t.Added+added
		v.Net, v.Tax = v.Net+l.Net, v.Tax+l.Tax

		n, ok := shareOf[l.Account]
		if !ok {
			n, shareOf[l.Account] = len(v.Shares), len(v.Shares)
			v.Shares = append(v.Shares, Share{Account: l.Account})
		}
		s := &v.Shares[n]
		s.Total, s.AddedTax = s.Total+l.Amount+added, s.AddedTax+added
		if v.fromLedger() {
			s.Carry += l.Exact - l.Amount
		}
	}
	if _, ok := shareOf[v.Account]; !ok {
		v.Shares = append(v.Shares, Share{Account: v.Account})
	}
	v.Total = v.Net + v.Tax
	return nil
}

// boundTax keeps the roundings of several credit notes from giving back more tax, or more without tax, than a line had.
// It returns the change of the tax that comes on top of a net price.
func (l *Line) boundTax() money.Amount {
	if l.most == nil {
		return 0
	}
	if l.Amount >= 0 { // it cancels a negative line, such as a rounding
		if !l.NetPrice && l.Amount == -l.most.gross() {
			l.Tax = -l.most.tax
		}
		return 0
	}
	was := l.Tax
	if l.NetPrice && l.Amount == -l.most.net { // the last refund of a line returns the rest of its tax
		l.Tax = -l.most.tax
	}
	if l.Tax = max(l.Tax, -l.most.tax); l.NetPrice {
		return l.Tax - was
	}
	l.Tax = min(l.Tax, l.Amount+l.most.net)
	return 0
}

// fromLedger reports whether the lines are charges that the core has booked.
func (v *Invoice) fromLedger() bool { return v.Kind == KindInvoice || v.Booked }

// checkLines fills in the lines' defaults and validates them.
func (v *Invoice) checkLines() error {
	unit := v.Currency.MinorUnit()
	for i := range v.Lines {
		l := &v.Lines[i]
		l.Account, l.TaxCategory = cmp.Or(l.Account, v.Account), cmp.Or(l.TaxCategory, l.category())
		bad := func(field, value, message, remedy string) error {
			return fault.Bad(fmt.Sprintf("lines[%d].%s", i, field), value, message, remedy)
		}
		switch {
		case l.Amount%unit != 0:
			return bad("amount", l.Amount.String(), "the amount has too many decimals", fmt.Sprintf("use at most %d for %s", v.Currency.Places(), v.Currency))
		case l.TaxRate < 0 || l.TaxRate > tariff.Hundred:
			return bad("tax_rate", RateText(l.TaxRate), "not a valid tax rate", "use a rate from 0 to 100")
		case (l.TaxCategory == TaxStandard) != (l.TaxRate > 0):
			return bad("tax_rate", RateText(l.TaxRate), "the rate does not fit tax category "+l.TaxCategory,
				"use a rate above 0 for category S, and 0 for any other")
		case (l.TaxCategory == TaxExempt || l.TaxCategory == TaxReverseCharge) && l.Exemption == "":
			return bad("exemption", "", "an exemption from tax needs a reason", "name the rule that exempts it")
		}
	}
	return v.checkSize(func(l *Line) money.Amount { return l.Amount })
}

func (l *Line) category() string {
	switch {
	case taxdoc.IsReverseCharge(l.Exemption):
		return TaxReverseCharge
	case l.Exemption != "":
		return TaxExempt
	case l.TaxRate > 0:
		return TaxStandard
	case l.TaxCode != "":
		return TaxZero
	}
	return TaxOutside
}

// taxOf returns the tax that gross includes plus the tax on net, rounded once.
func taxOf(gross, net money.Amount, rate tariff.Percent, unit money.Amount) money.Amount {
	r, whole := int64(rate), int64(tariff.Hundred)
	switch {
	case net == 0:
		return scale(gross, r, whole+r, unit)
	case gross == 0:
		return scale(net, r, whole, unit)
	}
	sum := new(big.Rat).Add(big.NewRat(int64(gross/unit), whole+r), big.NewRat(int64(net/unit), whole))
	sum.Mul(sum, big.NewRat(r, 1))
	sum.Add(sum, big.NewRat(int64(sum.Sign()), 2))
	return money.Amount(new(big.Int).Quo(sum.Num(), sum.Denom()).Int64()) * unit
}
