package branches

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/office/billing/entities"
	"meridian/central/office/billing/runs"
	"meridian/internal/format/sheet"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// taxes are the rules by which the legal entity of a branch's region invoices today.
type taxes struct {
	*runs.TaxSchedule
	rates map[string]tariff.Percent // by code
}

func (s *service) readTaxes(ctx context.Context, tx store.Tx, region string) (*taxes, error) {
	schedule, err := runs.LoadTaxSchedule(ctx, tx, s.Env)
	if err != nil {
		return nil, err
	}
	t := &taxes{schedule, map[string]tariff.Percent{}}
	seller, today := cmp.Or(schedule.Sellers[region], entities.DefaultID), s.Now().Truncate(24*time.Hour)
	for _, span := range schedule.Spans {
		if span.Entity == seller && !span.From.After(today) && span.Until.After(today) {
			t.rates[span.Code] = span.Percent
		}
	}
	return t, nil
}

func (t *taxes) net(o *tariff.Offering) bool { return slices.Contains(t.Net, o.ID) }

// rateOf returns the tax rate of an offering's first fee.
func (t *taxes) rateOf(o *tariff.Offering) tariff.Percent {
	var code string
	if len(o.Recurring) > 0 {
		code = o.Recurring[0].Tax
	}
	return t.rateFor(o, code)
}

// rateFor returns the rate of one of an offering's tax codes, which may be empty.
func (t *taxes) rateFor(o *tariff.Offering, code string) tariff.Percent {
	if code == "" && !slices.Contains(t.Except, o.ID) {
		code = t.DefaultCode
	}
	return t.rates[code]
}

// taxCode returns a code with a rate: the default one, another that exists, or else a new one such as VAT8.
func (s *service) taxCode(ctx context.Context, c *call, t *taxes, rate tariff.Percent) (string, error) {
	shared, err := s.DB.Revenue(c.tx).TaxRates(ctx)
	if err != nil {
		return "", err
	}
	codes := []string{t.DefaultCode}
	for i := range shared {
		codes = append(codes, shared[i].Code)
	}
	for _, code := range codes {
		if has, known := t.rates[code]; known && has == rate && code != "" {
			return code, nil
		}
	}
	code := "VAT" + strings.TrimSuffix(rate.Text(), "%")
	if _, taken := t.rates[code]; taken || !c.User.Can(access.TaxesWrite) {
		return "", fault.New(fault.Conflict, "tax_rate", rate.Text(), "no tax code has the rate of an old plan",
			"set that rate for a new tax code first")
	}
	t.rates[code] = rate
	_, err = s.Core.Revenue.SetTaxTx(ctx, c.tx, code, rate.Text(), "", c.User.ID)
	return code, err
}

// gross adds the tax to one of an offering's prices, unless they include it.
func (t *taxes) gross(o *tariff.Offering, price money.Amount) money.Amount {
	if !t.net(o) {
		return price
	}
	return o.Currency.Round(scaled(price, tariff.Hundred+t.rateOf(o), tariff.Hundred))
}

// grossUsage returns an offering's usage prices with tax.
func (t *taxes) grossUsage(o *tariff.Offering) []tariff.Usage {
	if !t.net(o) {
		return o.Usage
	}
	all := slices.Clone(o.Usage)
	for i := range all {
		u := &all[i]
		addTax := func(prices ...*money.Amount) {
			for _, price := range prices {
				*price = scaled(*price, tariff.Hundred+t.rateFor(o, u.Tax), tariff.Hundred)
			}
		}
		addTax(&u.MinEvent, &u.MaxEvent, &u.MinPeriod, &u.MaxPeriod)
		u.Rates = slices.Clone(u.Rates)
		for k := range u.Rates {
			r := &u.Rates[k]
			addTax(&r.Fee, &r.Price.Amount)
			r.Tiers = slices.Clone(r.Tiers)
			for n := range r.Tiers {
				addTax(&r.Tiers[n].Flat, &r.Tiers[n].Price.Amount)
			}
		}
	}
	return all
}

// taxRate converts a rate that the package's reader has checked.
func taxRate(percent string) tariff.Percent {
	ppm, _ := sheet.ParsePercent(percent + "%")
	return tariff.Percent(ppm)
}

// scaled returns price × by / of.
func scaled(price money.Amount, by, of tariff.Percent) money.Amount {
	product, _ := money.MulDiv(int64(min(price, tariff.MaxPrice)), int64(by), int64(of), money.HalfUp) // it is bounded
	return money.Amount(product)
}
