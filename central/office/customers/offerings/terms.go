package offerings

import (
	"context"

	"meridian/internal/pure/tariff"
	"meridian/internal/web"
)

// PriceLines words an offering's fees, speed, allowances and usage prices for a document, with the promotion that the
// customer was sold, if any. It leaves out the shares of a bundle's parts.
func PriceLines(ctx context.Context, o *tariff.Offering, promotion string) (lines []string) {
	sold := *o
	sold.Promotions, sold.Term = nil, tariff.Term{}
	if p := o.Promotion(promotion); p != nil {
		sold.Promotions = []tariff.Promotion{*p}
		sold.Promotions[0].Offer, sold.Promotions[0].Term = nil, tariff.Term{} // it holds although its offer may be over
	}
	locale := web.LocaleOf(ctx)
	locale.Context = textContext
	s := summarize(ctx, &sold, locale.Now)
	s.Parts = nil
	all := s.Facts(web.WithLocale(ctx, locale))
	for _, f := range all[:len(all)-1] { // the last is the version's start
		line := f.Label + ": " + f.Value.Text
		if f.Value.Note != "" {
			line += " (" + web.Isolate(ctx, f.Value.Note) + ")"
		}
		lines = append(lines, line)
	}
	return lines
}
