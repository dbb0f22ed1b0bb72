package offerings

import (
	"cmp"
	"context"
	"regexp"
	"slices"
	"strings"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/office/kit/tz"
	"meridian/deploy/catalog"
)

var (
	exampleZone     = regexp.MustCompile(`(?m)^zone: .*\n`)
	exampleCurrency = regexp.MustCompile(`(?m)^currency: .*\n`)
	exampleSale     = regexp.MustCompile(`(?m)^eligibility: \{regions: .*\n`) // regions of another installation
	exampleTax      = regexp.MustCompile(`, tax: \w+`)
)

// example returns a shipped example as a draft in the installation's currency and zone, and with its default tax.
func (s *service) example(ctx context.Context, tx store.Tx, name string) (Content, error) {
	all := catalog.Examples()
	i := slices.IndexFunc(all, func(e catalog.Example) bool { return e.Name == name })
	if i < 0 {
		return Content{}, fault.Missing("example", name, "the example", "list them with meridian catalog example")
	}
	zone := tz.Of(s.env.Installation).String()
	own := "zone: " + zone + "\n"
	file, _, _ := strings.Cut(all[i].InCurrency(cmp.Or(string(s.env.Installation.Currency), "EUR")), "\n---\n") // a draft holds one offering
	file = exampleTax.ReplaceAllString(exampleZone.ReplaceAllString(file, ""), "")
	file = exampleSale.ReplaceAllString(file, "")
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
