package runs

import (
	"context"
	"slices"
	"time"

	"meridian/central/base/store"
	"meridian/central/office/billing/invoices"
	"meridian/internal/pure/tariff"
)

// AddedTax is the tax that one buyer's invoices add to net prices.
type AddedTax struct {
	table *taxTable
	payer *account
}

// AddedTax reads the rules for an account or, if that is empty, for a new account in a region.
func (s *Service) AddedTax(ctx context.Context, tx store.Tx, id, region string) (t AddedTax, err error) {
	if t.payer = new(account); id != "" {
		if t.payer, err = loadPayer(ctx, tx, id); err != nil {
			return t, err
		}
	}
	if t.payer.Home == "" && len(t.payer.branches) == 0 {
		t.payer.Home = region
	}
	if _, err := s.blank(ctx, tx, t.payer); err != nil { // it finds the seller
		return t, err
	}
	t.table, err = s.loadTax(ctx, tx)
	return t, err
}

// Net reports whether an offering's prices exclude tax.
func (t AddedTax) Net(offering string) bool { return slices.Contains(t.table.Net, offering) }

// Rate returns the rate that is added to a charge. It is zero if the price includes tax or the buyer is exempt.
func (t AddedTax) Rate(offering, code string, day time.Time) (tariff.Percent, error) {
	if !t.Net(offering) {
		return 0, nil
	}
	line := invoices.Line{Offering: offering, TaxCode: code}
	err := t.table.apply(&line, t.payer, day)
	return line.TaxRate, err
}
