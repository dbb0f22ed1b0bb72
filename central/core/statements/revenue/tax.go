package revenue

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/ledger"
	"meridian/internal/format/sheet"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// TaxRate is what a tax code comes to from a day on. It never changes; of several from one
// day the one that was set last holds.
type TaxRate struct {
	Code     string
	From     int32 // day of the offering's zone, from 1970-01-01
	Percent  tariff.Percent
	SetAt    int64 // Unix microseconds
	Operator string
}

// Day writes when the rate begins; "" is from the beginning.
func (r *TaxRate) Day() string {
	if r.From <= AllTime+1 {
		return ""
	}
	return dayText(r.From)
}

func dayText(day int32) string { return time.Unix(int64(day)*86400, 0).UTC().Format(time.DateOnly) }

// maxTaxRates bounds the table, history included.
const maxTaxRates = 5000

// taxes are rates by code, in the order of their days.
type taxes map[string][]TaxRate

// on is a code's rate on a day; false when it has none yet.
func (t taxes) on(code string, day int32) (percent tariff.Percent, ok bool) {
	for _, r := range t[code] {
		if r.From <= day {
			percent, ok = r.Percent, true
		}
	}
	return percent, ok
}

func (s *Service) taxes(ctx context.Context, tx store.Tx) (taxes, error) {
	list, err := s.stores(tx).TaxRates(ctx)
	if err != nil {
		return nil, fmt.Errorf("read tax rates: %w", err)
	}
	out := taxes{}
	for _, r := range list {
		out[r.Code] = append(out[r.Code], r)
	}
	return out, nil
}

// TaxRates lists the table with its history, by code, day and time of setting.
func (s *Service) TaxRates(ctx context.Context) ([]TaxRate, error) {
	return store.Read(ctx, s.runner, "revenue.tax_rates", func(ctx context.Context, tx store.Tx) ([]TaxRate, error) {
		return s.stores(tx).TaxRates(ctx)
	})
}

// SetTaxTx sets a code's rate from a day on, "" for a code's first: from the beginning. A
// rate that is in force stays what it was: tax has been told by it.
func (s *Service) SetTaxTx(ctx context.Context, tx store.Tx, code, percent, from, operator string) (TaxRate, error) {
	known, err := s.taxes(ctx, tx)
	if err != nil {
		return TaxRate{}, err
	}
	now := s.now().UTC()
	r := TaxRate{Code: code, From: AllTime + 1, SetAt: now.UnixMicro(), Operator: operator}
	var c fault.Collector
	c.Need(tariff.TaxCode(code), "code", code, "not a valid tax code",
		"use 1 to 32 ASCII characters other than space and %, such as STD")
	c.Need(code != NoTax, "code", code, "this word asks for no tax", "choose another code, such as ZERO")
	ppm, err := sheet.ParsePercent(percent)
	c.Need(err == nil && tariff.Percent(ppm) <= tariff.Hundred, "percent", percent, "not a valid tax rate", "write a percentage from 0% to 100%, such as 20%")
	r.Percent = tariff.Percent(ppm)
	if from != "" {
		if r.From, _, err = days(from, ""); err != nil {
			c.Add(err)
		}
	}
	// The day has begun somewhere up to 14 hours before it does in UTC.
	soonest := int32(now.Add(14*time.Hour).Unix()/86400) + 1
	c.Need(len(known[code]) == 0 || r.From >= soonest, "from", from, "this tax code already has a rate, and past tax cannot be changed", "start the new rate on "+dayText(soonest)+" or later")
	total := 0
	for _, list := range known {
		total += len(list)
	}
	c.Need(total < maxTaxRates, "code", code, "the tax table is full", fmt.Sprintf("it holds at most %d rates", maxTaxRates))
	if err := c.Err(); err != nil {
		return TaxRate{}, err
	}
	if err := s.stores(tx).InsertTaxRate(ctx, r); err != nil {
		return TaxRate{}, fmt.Errorf("set tax %s: %w", code, err)
	}
	return r, nil
}

// CheckTaxesTx tells which components of offerings name a tax code that has no rate when
// the offering's validity begins.
func (s *Service) CheckTaxesTx(ctx context.Context, tx store.Tx, offerings []tariff.Offering) error {
	var known taxes
	var c fault.Collector
	for i := range offerings {
		o := &offerings[i]
		v, err := newVersion(o)
		if err != nil {
			continue // the offering's own fault, which others tell
		}
		for k := range v.components {
			x := &v.components[k]
			if x.tax == "" {
				continue
			}
			if known == nil {
				if known, err = s.taxes(ctx, tx); err != nil {
					return err
				}
			}
			_, ok := known.on(x.tax, v.day(o.ValidFrom*1_000_000))
			c.Need(ok, o.ID+"."+x.name+".tax", x.tax, "the tax code has no rate on the offering's first day",
				"set a rate with meridian ctl tax set --code "+x.tax+" --percent 20%, or use a code from meridian ctl tax list")
		}
	}
	return c.Err()
}

// Tax is what is in prices of one code at one rate. Prices include tax; it is computed once,
// of all that was charged, so that small charges lose nothing.
type Tax struct {
	Code    string
	Percent tariff.Percent
	Known   bool // the code had a rate
	Unit    journal.Unit
	Charged money.Amount
	Tax     money.Amount
}

// told adds up what was charged by code, rate and currency.
type told map[Tax]money.Amount

func (t told) add(rates taxes, code string, day int32, unit journal.Unit, amount int64) error {
	if code == "" {
		return nil
	}
	k := Tax{Code: code, Unit: unit}
	k.Percent, k.Known = rates.on(code, day)
	sum, err := money.Add(t[k], money.Amount(amount))
	t[k] = sum
	return err
}

func (t told) list() []Tax {
	out := make([]Tax, 0, len(t))
	for k, sum := range t {
		k.Charged, k.Tax = sum, money.Amount(k.Percent.Included(int64(sum)))
		out = append(out, k)
	}
	slices.SortFunc(out, func(a, b Tax) int {
		return cmp.Or(cmp.Compare(a.Code, b.Code), cmp.Compare(a.Unit, b.Unit), cmp.Compare(a.Percent, b.Percent))
	})
	return out
}

// TaxesOfTx tells the tax in what entries and corrections have charged.
func (s *Service) TaxesOfTx(ctx context.Context, tx store.Tx, records []ledger.Record, corrected []Charged) ([]Tax, error) {
	all := sums{}
	if err := s.gather(ctx, tx, records, all); err != nil {
		return nil, err
	}
	if err := s.gatherCorrections(ctx, tx, corrected, all); err != nil {
		return nil, err
	}
	if len(all) == 0 {
		return nil, nil
	}
	usual, err := s.DefaultTaxTx(ctx, tx)
	if err != nil {
		return nil, err
	}
	codeOf := func(p place) string { return usual.OfPrice(p.version.id, p.version.components[p.component].tax) }
	taxed := false
	for p := range all {
		taxed = taxed || codeOf(p) != ""
	}
	if !taxed {
		return nil, nil
	}
	rates, err := s.taxes(ctx, tx)
	if err != nil {
		return nil, err
	}
	out := told{}
	for p, amount := range all {
		if err := out.add(rates, codeOf(p), p.day, p.version.currency, amount); err != nil {
			return nil, tooMuch(err)
		}
	}
	return out.list(), nil
}

// RatesTx returns the rates of a version's tax codes at an instant in Unix microseconds, and the code of its prices
// that name none.
func (s *Service) RatesTx(
	ctx context.Context, tx store.Tx, o *tariff.Offering, at int64,
) (percents map[string]tariff.Percent, defaultCode string, _ error) {
	v, err := newVersion(o)
	if err != nil {
		return nil, "", err
	}
	usual, err := s.DefaultTaxTx(ctx, tx)
	if err != nil {
		return nil, "", err
	}
	var rates taxes
	percents = map[string]tariff.Percent{}
	for i := range v.components {
		code := usual.OfPrice(o.ID, v.components[i].tax)
		if code == "" {
			continue
		}
		if rates == nil {
			if rates, err = s.taxes(ctx, tx); err != nil {
				return nil, "", err
			}
		}
		if percent, ok := rates.on(code, v.day(at)); ok {
			percents[code] = percent
		}
	}
	return percents, usual.OfPrice(o.ID, ""), nil
}
