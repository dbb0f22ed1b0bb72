package runs

import (
	"context"
	"slices"
	"time"

	"meridian/central/base/store"
	"meridian/central/office/billing/entities"
	"meridian/central/office/kit/feature"
	"meridian/internal/pure/tariff"
)

// AccountTaxes is a subquery for reports: the accounts that have a billing profile, each with its legal entity, or "",
// and whether it is exempt.
const AccountTaxes = `(SELECT account, entity, exemption <> '' AS exempt FROM billing_profiles)`

// TaxSchedule is the tax rules in a form that a report can join to charges.
type TaxSchedule struct {
	Spans       []TaxSpan
	Sellers     map[string]string // the legal entity of each region that the default one does not serve
	Net         []string          // offerings whose prices exclude tax
	DefaultCode string            // of prices that name no code
	Except      []string          // offerings to which DefaultCode does not apply

	table *taxTable
}

// TaxSpan is the rate of a legal entity and a code from one day until before another.
type TaxSpan struct {
	Entity, Code string
	From, Until  time.Time
	Percent      tariff.Percent
}

// LoadTaxSchedule reads the rules by which invoices are taxed.
func LoadTaxSchedule(ctx context.Context, tx store.Tx, env *feature.Env) (*TaxSchedule, error) {
	t, err := loadTaxTable(ctx, tx, env)
	if err != nil {
		return nil, err
	}
	sellers, err := entities.All(ctx, tx)
	out := &TaxSchedule{Sellers: map[string]string{}, Net: t.Net, table: t}
	out.DefaultCode, out.Except = t.fallback.Code, t.fallback.Except
	for _, e := range sellers {
		for _, region := range e.Regions {
			out.Sellers[region] = e.ID
		}
		for key := range t.byCode {
			if key[0] == e.ID || key[0] == "" && t.byCode[[2]string{e.ID, key[1]}] == nil {
				out.Spans = append(out.Spans, t.spans(e.ID, key[1])...)
			}
		}
	}
	return out, err
}

// spans cuts time at each day on which the entity's or the shared rate of a code changes.
func (t *taxTable) spans(entity, code string) (out []TaxSpan) {
	days := []time.Time{time.Date(9999, time.December, 31, 0, 0, 0, 0, time.UTC)}
	for _, r := range slices.Concat(t.byCode[[2]string{entity, code}], t.byCode[[2]string{"", code}]) {
		day, _ := time.Parse(time.DateOnly, r.From) // always is the zero time
		days = append(days, day)
	}
	slices.SortFunc(days, time.Time.Compare)
	for i, day := range days[:len(days)-1] {
		if percent, err := t.rate(entity, code, day); err == nil {
			out = append(out, TaxSpan{Entity: entity, Code: code, From: day, Until: days[i+1], Percent: percent})
		}
	}
	return out
}

// Included returns the rate that an offering's list price includes on a day, as the default legal entity sells it.
func (t *TaxSchedule) Included(offering, code string, day time.Time) tariff.Percent {
	percent, err := t.table.rate(entities.DefaultID, t.table.fallback.OfPrice(offering, code), day)
	if err != nil || slices.Contains(t.Net, offering) {
		return 0
	}
	return percent
}
