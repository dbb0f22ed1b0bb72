// Package naming says what a reader calls an offering, or one of its fees, allowances and promotions.
//
// The language is that of the context's web.Locale. A page's calls of the API keep its context, so routes answer pages
// in the reader's language, and other clients in English.
package naming

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"meridian/internal/pure/contract"
	"meridian/internal/pure/tariff"
	"meridian/internal/web"
	"meridian/internal/web/lang"
)

// usualNames is the context of the names that the catalog's form, the examples and migrations give.
const usualNames = "plan: name"

// scripts has the letters of the scripts other than Latin, by their ISO 15924 code.
var scripts = map[string]*unicode.RangeTable{
	"Cyrl": unicode.Cyrillic, "Arab": unicode.Arabic, "Grek": unicode.Greek, "Hebr": unicode.Hebrew,
	"Armn": unicode.Armenian, "Geor": unicode.Georgian,
}

// Of returns a name in the reader's language: its own translation, or else that of a usual name, or else the name.
func Of(ctx context.Context, name string, names tariff.Translations) string {
	language := web.LocaleOf(ctx).Language
	if terms, ok := strings.CutPrefix(name, contract.DiscountName); ok && names.In(language) == "" {
		return lang.Of(language).Text(usualNames, contract.DiscountName) + terms
	}
	return cmp.Or(names.In(language), lang.Of(language).Find(usualNames, strings.ToLower(name), 0), name)
}

// Part is Of for a charge, allowance or promotion of an offering, which may be nil.
func Part(ctx context.Context, o *tariff.Offering, name string) string {
	return Of(ctx, name, o.NamesOf(name))
}

// Show translates the names of an offering and of its promotions in place, and returns it. The offering is then only
// for showing: its hash has changed. Other parts keep their names, because rules and balances refer to them.
func Show(ctx context.Context, o *tariff.Offering) *tariff.Offering {
	o.Name, o.Promotions = Of(ctx, o.Name, o.Names), slices.Clone(o.Promotions)
	for i := range o.Promotions {
		p := &o.Promotions[i]
		p.Name = Of(ctx, p.Name, p.Names)
	}
	return o
}

// Beside returns the result of Of to show beside a label such as "Plan fee", or "" if it would say nothing more.
func Beside(label, name string) string {
	lower := strings.ToLower(name)
	if lower == strings.ToLower(web.Plain(label)) {
		return ""
	}
	for _, generic := range []string{"subscription fee", "recurring", "fee", "usage"} {
		same := func(l lang.Language) bool { return strings.EqualFold(l.Text(usualNames, generic), name) }
		if slices.ContainsFunc(lang.All(), same) {
			return ""
		}
	}
	return name
}

// Title returns the heading of a charge whose kind has a label. That is the charge's name, as "Television". The label
// replaces a name that says nothing more, and precedes one that is in another script and has no translation.
func Title(ctx context.Context, label, name string, names tariff.Translations) string {
	language, text := web.LocaleOf(ctx).Language, Beside(label, Of(ctx, name, names))
	script := cmp.Or(scripts[lang.Of(language).Script], unicode.Latin)
	switch {
	case text == "":
		return label
	case names.In(language) == "" && !strings.ContainsFunc(text, func(r rune) bool { return unicode.Is(script, r) }):
		return label + ": " + text
	}
	if word, _, _ := strings.Cut(text, " "); word != strings.ToLower(word) { // such as eSIM
		return text
	}
	first, size := utf8.DecodeRuneInString(text)
	return string(unicode.ToUpper(first)) + text[size:]
}
