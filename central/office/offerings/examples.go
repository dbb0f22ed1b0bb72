package offerings

import (
	"cmp"
	"context"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/a-h/templ"

	"meridian/central/fault"
	"meridian/central/office/internal/tz"
	"meridian/central/store"
	"meridian/deploy/catalog"
	"meridian/internal/web"
)

var (
	exampleZone     = regexp.MustCompile(`(?m)^zone: .*\n`)
	exampleCurrency = regexp.MustCompile(`(?m)^currency: .*\n`)
	exampleTax      = regexp.MustCompile(`, tax: \w+`)
)

// example returns a shipped example as a draft in the installation's currency and zone, and with its default tax.
func (s *service) example(ctx context.Context, tx store.Tx, name string, earliest time.Time) (Content, error) {
	all := catalog.Examples()
	i := slices.IndexFunc(all, func(e catalog.Example) bool { return e.Name == name })
	if i < 0 {
		return Content{}, fault.Missing("example", name, "the example", "list them with meridian catalog example")
	}
	zone := tz.Of(s.env.Installation).String()
	own := "zone: " + zone + "\n"
	if start := startAfter(earliest, zone); start != 0 {
		own += "valid_from: " + dateText(start, zone) + "\n"
	}
	file, _, _ := strings.Cut(all[i].InCurrency(cmp.Or(string(s.env.Installation.Currency), "EUR")), "\n---\n") // a draft holds one offering
	file = exampleTax.ReplaceAllString(exampleZone.ReplaceAllString(file, ""), "")
	file = exampleCurrency.ReplaceAllStringFunc(file, func(line string) string { return line + own })
	o, problems := parse(file)
	if len(problems) > 0 {
		return Content{YAML: file}, nil // the editor shows them
	}
	form := FormOf(&o)
	if form == nil {
		return Content{YAML: file}, nil
	}
	var err error
	form.Tax, err = s.taxCode(ctx, tx)
	return Content{Form: form}, err
}

// exampleTabs offers the examples for internet access. current is the one that is shown, or "".
func exampleTabs(ctx context.Context, current string) templ.Component {
	var tabs []web.NavLink
	for _, e := range []web.Option{
		{Label: web.T(ctx, "Empty form")},
		{Value: "unlimited", Label: web.T(ctx, "Monthly fee")},
		{Value: "starter", Label: web.T(ctx, "Pay by volume")},
		{Value: "prepaid-hour", Label: web.T(ctx, "Pay by the hour")},
		{Value: "night-free", Label: web.T(ctx, "Free at night")},
		{Value: "home-fair-use", Label: web.T(ctx, "Fair use")},
	} {
		tabs = append(tabs, web.NavLink{Label: e.Label, Href: web.URL(newPage, "example", e.Value), Current: e.Value == current})
	}
	return web.Tabs(web.T(ctx, "Examples"), tabs...)
}
