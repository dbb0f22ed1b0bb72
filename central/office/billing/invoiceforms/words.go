package invoiceforms

import (
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"

	"golang.org/x/text/language"
	"golang.org/x/text/language/display"

	"meridian/central/office/billing/invoices"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
	"meridian/internal/web"
)

const noBreak = "\u00a0"

func (w wording) amount(a money.Amount) string {
	return web.Decimal(w, w.v.Currency.Show(a))
}

func (w wording) money(a money.Amount) string {
	return web.LTR(w, web.Plain(w.amount(a))+noBreak+string(w.v.Currency))
}

func (w wording) rate(category string, rate tariff.Percent) string {
	switch category {
	case invoices.TaxExempt:
		return web.T(w, "Exempt")
	case invoices.TaxReverseCharge: // the notice explains it
		return web.LTR(w, "0% (AE)")
	case invoices.TaxOutside:
		return web.T(w, "No tax")
	}
	return web.LTR(w, web.Decimal(w, invoices.RateText(rate))+"%")
}

func (w wording) quantity(l *invoices.Line) string {
	switch n := l.Quantity; {
	case n == 0:
		return ""
	case l.Unit == invoices.UnitBytes:
		return web.Bytes(w, n)
	case l.Unit == invoices.UnitDays:
		return web.N(w, n, "{n} day", "{n} days")
	case l.Unit == invoices.UnitSeconds && n > -60 && n < 60:
		return web.Number(w, n) + " " + web.T(w, "s")
	case l.Unit == invoices.UnitSeconds && n%60 == 0:
		return web.Number(w, n/60) + " " + web.T(w, "min")
	case l.Unit == invoices.UnitSeconds:
		return web.Number(w, n/60) + " " + web.T(w, "min") + " " + web.Number(w, max(n, -n)%60) + " " + web.T(w, "s")
	}
	return web.Number(w, l.Quantity)
}

func (w wording) day(t time.Time) string {
	switch {
	case t.IsZero():
		return ""
	case web.LocaleOf(w).Language == "ru":
		return t.Format("02.01.2006")
	}
	return strings.ReplaceAll(web.Date(w, t), " ", noBreak)
}

// period leaves out of the first day what it shares with the last: "1–31 Dec 2026".
func (w wording) period(from, to time.Time) string {
	switch {
	case from.IsZero() || to.IsZero():
		return w.day(from) + w.day(to)
	case !from.Before(to):
		return w.day(from)
	case from.Year() != to.Year():
		return w.day(from) + " – " + w.day(to)
	case web.LocaleOf(w).Language == "ru":
		return from.Format("02.01") + " – " + w.day(to)
	case from.Month() == to.Month():
		return strconv.Itoa(from.Day()) + "–" + w.day(to)
	}
	return strings.TrimSuffix(w.day(from), noBreak+strconv.Itoa(from.Year())) + " – " + w.day(to)
}

// country writes a country's code as its name. Other text stays.
func (w wording) country(text string) string {
	region, err := language.ParseRegion(text)
	if err != nil || !region.IsCountry() {
		return oneLine(text)
	}
	if names := display.Regions(language.Make(web.LocaleOf(w).Language)); names != nil && names.Name(region) != "" {
		return names.Name(region)
	}
	return display.English.Regions().Name(region)
}

// oneLine replaces line breaks and control characters by spaces, and drops direction overrides, which could
// reverse the figures beside a user's text.
func oneLine(text string) string {
	return strings.Join(strings.FieldsFunc(text, func(r rune) bool {
		return r == ' ' || unicode.IsControl(r) || r >= '\u2028' && r <= '\u202e'
	}), " ")
}

func nonEmpty(texts ...string) []string {
	for i := range texts {
		texts[i] = oneLine(texts[i])
	}
	return slices.DeleteFunc(texts, func(s string) bool { return s == "" })
}

func joined(separator string, texts ...string) string {
	return strings.Join(nonEmpty(texts...), separator)
}
