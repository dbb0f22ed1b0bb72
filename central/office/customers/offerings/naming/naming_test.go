//meridian:norace

package naming

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"unicode"

	"meridian/internal/format/sheet"
	"meridian/internal/pure/tariff"
	"meridian/internal/web"
)

func TestTitle(t *testing.T) {
	for _, c := range []struct {
		language, label, name string
		names                 tariff.Translations
		want                  string
	}{
		{"en", "Subscription fee", "subscription fee", tariff.Translations{}, "Subscription fee"},
		{"en", "Subscription fee", "recurring", tariff.Translations{}, "Subscription fee"},
		{"en", "Subscription fee", "monthly fee", tariff.Translations{RU: "плата"}, "Monthly fee"},
		{"en", "One-time charge", "eSIM card", tariff.Translations{}, "eSIM card"},
		{"en", "Usage", "звонки", tariff.Translations{}, "Usage: звонки"},
		{"en", "Usage", "звонки", tariff.Translations{EN: "calls"}, "Calls"},
		{"ru", "Абонентская плата", "Абонентская Плата", tariff.Translations{}, "Абонентская плата"},
		{"ru", "Абонентская плата", "Monthly fee", tariff.Translations{}, "Ежемесячная плата"},
		{"ru", "Абонентская плата", "tv", tariff.Translations{RU: "IPTV"}, "IPTV"},
		{"ar", "الاستهلاك", "", tariff.Translations{}, "الاستهلاك"},
	} {
		if got := Title(web.WithLocale(t.Context(), web.Locale{Language: c.language}), c.label, c.name, c.names); got != c.want {
			t.Errorf("%+v gives %q", c, got)
		}
	}
}

func TestShippedOfferingsAreTranslated(t *testing.T) {
	files, err := filepath.Glob("../../../../../deploy/catalog/*/*.yaml")
	if err != nil || len(files) == 0 {
		t.Fatal("there are no examples: ", err)
	}
	for _, file := range append(files, "../../../../../cmd/meridian/demo/showcase/plans.yaml") {
		data, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		list, err := sheet.Read(file, data, os.DirFS(filepath.Dir(file)))
		if err != nil {
			t.Fatal(err)
		}
		for _, o := range list {
			for language, script := range map[string]*unicode.RangeTable{"ru": unicode.Cyrillic, "ar": unicode.Arabic} {
				ctx := web.WithLocale(t.Context(), web.Locale{Language: language})
				shown := []string{Of(ctx, o.Name, o.Names)}
				for _, part := range parts(&o) {
					shown = append(shown, Part(ctx, &o, part))
				}
				for _, name := range shown {
					if !strings.ContainsFunc(name, func(r rune) bool { return unicode.Is(script, r) }) {
						t.Errorf("%s: %q has no name in %s", o.ID, name, language)
					}
				}
			}
		}
	}
}

func parts(o *tariff.Offering) (names []string) {
	for _, x := range o.Recurring {
		names = append(names, x.Name)
	}
	for _, x := range o.OneTime {
		names = append(names, x.Name)
	}
	for _, x := range o.Usage {
		names = append(names, x.Name)
	}
	for _, x := range o.Allowances {
		names = append(names, x.Name)
	}
	for _, x := range o.Promotions {
		names = append(names, x.Name)
	}
	return names
}
