package why

import (
	"math/big"
	"strings"

	"meridian/internal/pure/tariff"
)

// priced writes a quantity that stands beside a price. A volume keeps its own unit if that is of the price's kind,
// decimal or binary, and the number is short. Otherwise it is written in a unit of the price's kind: 3.079215104 GB,
// not 3007046 KiB.
func (w *words) priced(l Language, n int64, f *Facts) string {
	const mostDigits, places = 4, 12
	text, noun := largest(n, f.Unit)
	_, per := largest(f.Price.Per, f.Unit)
	binary := strings.Contains(per, "i")
	if f.Unit != tariff.Bytes || len(text) <= mostDigits && (f.Price.Per == 0 || noun == "B" || strings.Contains(noun, "i") == binary) {
		return w.quantity(l, n, f.Unit)
	}
	base, nouns := int64(1000), []string{"kB", "MB", "GB", "TB"}
	if binary {
		base, nouns = 1024, []string{"KiB", "MiB", "GiB", "TiB"}
	}
	factor := base
	for len(nouns) > 1 && n/factor >= base {
		factor, nouns = factor*base, nouns[1:]
	}
	value := big.NewRat(n, factor)
	if digits, _ := value.FloatPrec(); digits <= places {
		text = value.FloatString(digits)
	} else {
		text = "≈" + value.FloatString(places/2)
	}
	return strings.ReplaceAll(w.nouns[nouns[0]].decimal(), "#", text)
}
