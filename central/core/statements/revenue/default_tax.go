package revenue

import (
	"cmp"
	"context"
	"slices"

	"meridian/central/base/store"
)

// NoTax is the tax code by which a request asks for no tax.
const NoTax = "none"

// DefaultTax is the installation's tax for whatever names no tax code. The zero value charges none.
type DefaultTax struct {
	Code   string   `json:"code"`   // empty if it charges none
	Except []string `json:"except"` // offerings that are older than the default, and keep their results
}

// OfPrice returns the tax code of an offering's price: the one that it names, or else the default one.
func (d DefaultTax) OfPrice(offering, named string) string {
	if named != "" || offering == "" || slices.Contains(d.Except, offering) {
		return named
	}
	return d.Code
}

// OfRequest returns the tax code to store for an amount that staff book. It is empty for no tax.
func (d DefaultTax) OfRequest(asked string) string {
	if asked == NoTax {
		return ""
	}
	return cmp.Or(asked, d.Code)
}

// DefaultTaxTx reads the default tax. A centre without an office has none.
func (s *Service) DefaultTaxTx(ctx context.Context, tx store.Tx) (DefaultTax, error) {
	if s.LoadDefaultTax == nil {
		return DefaultTax{}, nil
	}
	return s.LoadDefaultTax(ctx, tx)
}
