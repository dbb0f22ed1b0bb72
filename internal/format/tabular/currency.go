package tabular

import (
	"fmt"
	"slices"
	"strings"

	"golang.org/x/text/currency"

	"meridian/internal/pure/money"
)

// cutCurrency splits a header such as "Balance, EUR" or "Баланс (руб.)". Any other unit, such as cents, stays in name.
func cutCurrency(header string) (name, unit string) {
	text := strings.TrimRight(Clean(header), ")] ")
	i := strings.LastIndexAny(text, ",([ _\n")
	unit = text[i+1:]
	_, err := currency.ParseISO(unit)
	hasSign := func(code string) bool { return IsCurrency(unit, code) }
	if i > 0 && (err == nil || slices.ContainsFunc(strings.Fields("EUR USD GBP RUB UAH KZT INR TRY SAR AED EGP"), hasSign)) {
		return text[:i], unit
	}
	return header, ""
}

// withCurrency returns the positions of the headers that name a column and then a currency.
func withCurrency(headers []string, c *Column) (at []int) {
	for i, header := range headers {
		name, unit := cutCurrency(header)
		same := func(s string) bool { return headerKey(s) == headerKey(name) }
		if unit != "" && (same(c.Name) || slices.ContainsFunc(c.Aliases, same)) {
			at = append(at, i)
		}
	}
	return at
}

// checkMoney applies to a Column.Money. It refuses an amount whose header names another currency. It also refuses
// 1,250 as 1.25 in a currency with fewer decimals, whatever the rest of the column shows: the author may have meant 1250.
func (r *Row) checkMoney(column, code, value string) error {
	unit, isMoney := r.reader.currencies[column]
	if !isMoney {
		return nil
	}
	if unit != "" && !IsCurrency(unit, code) {
		return r.Problem(column, fmt.Sprintf("is in %s according to the header, but the currency is %q", unit, code), "correct the header or the currency")
	}
	_, fraction, _ := strings.Cut(value, ".")
	if len(fraction) != 3 || money.Currency(code).Places() >= 3 || r.reader.settings.decimal != 0 || r.reader.book.numeric(r.Raw(column)) {
		return nil
	}
	n, _ := splitNumber(r.Text(column))
	withPoint, point := n.value('.')
	withComma, comma := n.value(',')
	if point && comma && withPoint != withComma {
		return r.Problem(column, "can be read in two ways",
			fmt.Sprintf("correct the cell, or pass --decimal point for %s or --decimal comma for %s", withPoint, withComma))
	}
	return nil
}

// localSign returns a currency's sign by CLDR, such as zł, in lower case.
func localSign(code string) string {
	unit, err := currency.ParseISO(code)
	if err != nil {
		return ""
	}
	return strings.ToLower(fmt.Sprint(currency.NarrowSymbol(unit)))
}
