package runs

import (
	"context"
	"slices"

	"meridian/central/base/fault"
	"meridian/central/base/observe"
	"meridian/central/base/store"
	"meridian/central/core/payments"
	"meridian/central/database/db"
)

// checkCreditChanges refuses changes to an account that could not be invoiced afterwards.
func (s *Service) checkCreditChanges(ctx context.Context, tx store.Tx, changes []observe.Change) (err error) {
	for i := range changes {
		switch c, kind := &changes[i], payments.AdjustmentKind(changes[i].Action); {
		case c.Kind == observe.CreditLimitChanged && c.Action == "prepaid":
			err = checkNoNetPrices(ctx, tx, c.Account)
		case c.Kind == observe.AdjustmentPosted &&
			(kind == payments.ManualCharge || kind == payments.ExitFee || kind == payments.ManualCredit):
			err = s.checkTaxCode(ctx, tx, c)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func checkNoNetPrices(ctx context.Context, tx store.Tx, account string) error {
	rules, err := loadTaxRules(ctx, tx)
	if err != nil || len(rules.Net) == 0 {
		return err
	}
	net, err := db.Values[string](ctx, tx, "find services with net prices", `
		SELECT offering FROM published.subscriptions WHERE account = $1 AND NOT terminated AND offering = ANY($2::TEXT[]) LIMIT 1`, account, rules.Net)
	if len(net) > 0 {
		return fault.New(fault.Conflict, "", net[0],
			"the account has an offering with net prices, which is for postpaid accounts only",
			"change or terminate that service first")
	}
	return err
}

// checkTaxCode refuses an adjustment whose tax code has no rate today at the legal entity that will invoice it, since
// that would stop the account's invoices.
func (s *Service) checkTaxCode(ctx context.Context, tx store.Tx, c *observe.Change) error {
	type row struct{ ID, TaxCode string }
	rows, err := db.Rows[row](ctx, tx, "read the tax codes of adjustments", `
		SELECT id, tax_code FROM adjustments WHERE account = $1 AND invoice = '' AND tax_code <> ''`, c.Account)
	i := slices.IndexFunc(rows, func(r row) bool { return payments.AdjustmentID("adjustment/"+r.ID) == c.Movement })
	if i < 0 {
		return err
	}
	t, err := s.loadTax(ctx, tx)
	if err != nil {
		return err
	}
	payer, err := loadPayer(ctx, tx, c.Account)
	if err != nil {
		return err
	}
	v, err := s.blank(ctx, tx, payer)
	if err != nil {
		return err
	}
	zone, err := s.zone(payer.Zone)
	if err != nil {
		return err
	}
	if _, err := t.rate(v.Entity, rows[i].TaxCode, s.now().In(zone)); err != nil {
		return fault.Bad("tax_code", rows[i].TaxCode, "this tax code has no rate today for legal entity "+v.Entity,
			"use a code from the list of tax rates, or set a rate first")
	}
	return nil
}
