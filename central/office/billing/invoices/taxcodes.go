package invoices

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/a-h/templ"

	"meridian/central/core/access"
	"meridian/central/core/statements/revenue"
	"meridian/central/office/kit/console"
	"meridian/internal/web"
)

// This file owns the field of the console's forms in which staff choose a tax code.

const textContext = web.Context("taxcodes")

// TaxCodes is the tax codes that a form offers. It is empty for a user who may not read the tax rates.
type TaxCodes struct {
	// Default is the code with which a form opens. It is empty if the installation has no default tax.
	Default string
	options []web.Option
}

type rate struct{ Entity, Code, From, Percent string }

// LoadTaxCodes reads the tax codes that have a rate today.
func LoadTaxCodes(r *console.Request) (TaxCodes, error) {
	if !r.Can(access.InvoicesRead) && !r.Can(access.BillingConfigure) {
		return TaxCodes{}, nil
	}
	var taxes struct{ Rates []rate }
	if err := r.Get("/v1/billing/tax", &taxes); err != nil {
		return TaxCodes{}, err
	}
	var usual struct{ Code string }
	if err := r.Get("/v1/billing/tax/default", &usual); err != nil {
		return TaxCodes{}, err
	}
	locale := web.LocaleOf(r)
	locale.Context = textContext
	today := locale.Now.In(locale.Zone).Format(time.DateOnly)
	options := optionsOf(web.WithLocale(r, locale), taxes.Rates, today)
	if usual.Code != "" { // an empty code would be the default one
		options[len(options)-1].Value = revenue.NoTax
	} else { // a list opens with its first choice
		options = slices.Concat(options[len(options)-1:], options[:len(options)-1])
	}
	return TaxCodes{Default: usual.Code, options: options}, nil
}

// optionsOf lists the codes by name, and then the empty one. A code shows its rate if that is the same for every legal
// entity. The rates of one entity and code are in the order of their dates.
func optionsOf(ctx context.Context, rates []rate, today string) (options []web.Option) {
	percents := map[string]map[string]string{} // by code and entity
	for _, r := range rates {
		if r.From > today {
			continue
		}
		if percents[r.Code] == nil {
			percents[r.Code] = map[string]string{}
		}
		percents[r.Code][r.Entity] = r.Percent
	}
	none := web.Option{Label: web.T(ctx, "No tax")}
	for _, code := range slices.Sorted(maps.Keys(percents)) {
		if code == "" {
			none.Label = web.T(ctx, "Charges without a code")
			continue
		}
		label := code
		if distinct := slices.Compact(slices.Sorted(maps.Values(percents[code]))); len(distinct) == 1 {
			label = web.Join(ctx, code, web.LTR(ctx, web.Plain(web.Decimal(ctx, distinct[0]))+"%"))
		}
		options = append(options, web.Option{Value: code, Label: label})
	}
	return append(options, none)
}

// WithoutNone leaves out the choice of no tax if there is a default. It is for routes that take only codes with a rate.
func (l TaxCodes) WithoutNone() TaxCodes {
	l.options = slices.DeleteFunc(slices.Clone(l.options), func(o web.Option) bool { return o.Value == revenue.NoTax })
	return l
}

// Label returns the name of a code as the list shows it.
func (l TaxCodes) Label(code string) string {
	if i := l.index(code); i >= 0 {
		return l.options[i].Label
	}
	return code
}

func (l TaxCodes) index(code string) int {
	return slices.IndexFunc(l.options, func(o web.Option) bool { return o.Value == code })
}

// Field renders the list. The form's value stays a choice even if it has no rate today. A user who may not read the
// tax rates types the code.
func (l TaxCodes) Field(f *web.Form, field web.Field) templ.Component {
	if len(l.options) == 0 {
		field.Code = true
		return f.Input(field)
	}
	field.Options = l.options
	if code := f.Get(field.Name); code != "" && l.index(code) < 0 {
		field.Options = append(slices.Clone(l.options), web.Option{Value: code, Label: code})
	}
	return f.Select(field)
}
