package runs

import (
	"context"
	"maps"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/platform/projection"
	"meridian/internal/pure/money"
)

// UnbilledTax is the tax that an account's next invoice adds to net prices, with some charges that are still to come.
func (s *Service) UnbilledTax(ctx context.Context, tx store.Tx, id string, coming ...projection.Unbilled) (money.Amount, error) {
	rules, err := loadTaxRules(ctx, tx)
	if err != nil || len(rules.Net) == 0 {
		return 0, err
	}
	a, err := loadAccount(ctx, tx, id)
	if err != nil {
		return 0, err
	}
	payer, err := loadPayer(ctx, tx, id)
	if err != nil {
		return 0, err
	}
	var b batch
	if err := s.load(ctx, tx, &b, []projection.CutOff{{Account: id, Until: s.now().AddDate(1, 0, 0)}}); err != nil {
		return 0, err
	}
	b.charges = map[string][]projection.Unbilled{id: append(b.charges[id], coming...)}
	if len(coming) > 0 { // their days are those of their plans' zones
		offerings := db.Column(b.charges[id], func(c projection.Unbilled) string { return c.Offering })
		more, err := s.loadOfferings(ctx, tx, offerings)
		if err != nil {
			return 0, err
		}
		maps.Copy(more, b.offerings)
		b.offerings = more
	}
	v := s.document(payer, b.settings, b.sellers)
	maker := lineMaker{batch: &b, payer: payer, zone: time.UTC}
	if v.Lines, err = maker.lines(s.inLanguage(ctx, v.Language), a); err == nil {
		err = v.Round(b.carries)
	}
	var added money.Amount
	for i := range v.Shares {
		added += v.Shares[i].AddedTax
	}
	return max(added, 0), err
}
