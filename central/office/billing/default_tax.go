package billing

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"slices"
	"strings"

	"meridian/central/api"
	"meridian/central/fault"
	"meridian/central/office/db"
	"meridian/central/office/entities"
	"meridian/central/office/internal/platform/settings"
	"meridian/central/office/invoices"
	"meridian/central/store"
	"meridian/internal/sheet"
	"meridian/internal/tariff"
)

// usualTaxCode is the code of the default rate, unless the request names another.
const usualTaxCode = "VAT"

// defaultTax is the installation's answer to the question which tax it charges.
type defaultTax struct {
	Code   string   `json:"code"`   // empty if it charges none
	Except []string `json:"except"` // offerings that are older than the answer, and keep their results
}

// codeOf returns the tax code of an offering's price: the one that it names, or else the default one.
func (d *defaultTax) codeOf(offering, named string) string {
	if d == nil || named != "" || offering == "" || slices.Contains(d.Except, offering) {
		return named
	}
	return d.Code
}

// DefaultTaxCode returns the tax code of new offerings, or "" if there is none.
func DefaultTaxCode(ctx context.Context, tx store.Tx) (string, error) {
	d, err := loadDefaultTax(ctx, tx)
	if d == nil {
		return "", err
	}
	return d.Code, err
}

// loadDefaultTax returns nil until the question is answered.
func loadDefaultTax(ctx context.Context, tx store.Tx) (*defaultTax, error) {
	return settings.Load[*defaultTax](ctx, tx, settingRow(defaultTaxSetting), nil)
}

// DefaultTax is the tax of offerings that name no tax code.
type DefaultTax struct {
	Set      bool   `doc:"The country and the rate have been given." json:"set"`
	Country  string `doc:"Of the default legal entity." json:"country,omitempty"`
	Code     string `doc:"Absent if no tax is charged by default." json:"code,omitempty"`
	Percent  string `doc:"The code's shared rate today." json:"percent,omitempty"`
	Invoiced bool   `doc:"The installation has issued a document." json:"invoiced"`
	Missing  bool   `doc:"Nothing is set, and the installation's first invoice could have no tax." json:"missing"`
}

func (s *Service) defaultTax(ctx context.Context, tx store.Tx) (out DefaultTax, _ error) {
	t, err := s.loadTax(ctx, tx)
	if err != nil {
		return out, err
	}
	seller, err := entities.Default(ctx, tx)
	if err != nil {
		return out, err
	}
	if out.Set, out.Country = t.fallback != nil, seller.Address.Country; out.Set && t.fallback.Code != "" {
		percent, err := t.rate("", t.fallback.Code, s.invoices.Today())
		if err != nil {
			return out, err
		}
		out.Code, out.Percent = t.fallback.Code, invoices.RateText(percent)
	}
	out.Invoiced, err = db.Value[bool](ctx, tx, "find an issued document",
		`SELECT EXISTS (SELECT 1 FROM published.invoices WHERE number <> '' AND kind <> 'pro_forma')`)
	if err != nil || out.Set || out.Invoiced || slices.ContainsFunc(t.Rates, func(r rate) bool { return r.Code == "" }) {
		return out, err
	}
	uncoded, err := s.uncodedOfferings(ctx, tx)
	out.Missing = len(t.byCode) == 0 || len(uncoded) > 0
	return out, err
}

// uncodedOfferings lists the offerings that have, in any version, a price without a tax code.
func (s *Service) uncodedOfferings(ctx context.Context, tx store.Tx) (ids []string, _ error) {
	versions, err := s.env.DB.Catalog(tx).Versions(ctx, "", 0, math.MaxInt32)
	if err != nil {
		return nil, fmt.Errorf("read the catalog: %w", err)
	}
	for i := range versions {
		o := &versions[i].Offering
		if slices.ContainsFunc(o.BookedFees(), func(x tariff.Recurring) bool { return x.Tax == "" }) ||
			slices.ContainsFunc(o.OneTime, func(x tariff.OneTime) bool { return x.Tax == "" }) ||
			slices.ContainsFunc(o.Usage, func(x tariff.Usage) bool { return x.Tax == "" }) {
			ids = append(ids, o.ID)
		}
	}
	slices.Sort(ids)
	return slices.Compact(ids), nil
}

type defaultTaxRequest struct {
	Country  string `doc:"ISO 3166-1 alpha-2, such as DE. It becomes the default legal entity's." json:"country" maxLength:"20"`
	Percent  string `doc:"Such as 20 or 9.975. With 0, no tax is charged by default." form:"decimal" json:"percent" maxLength:"30"`
	Code     string `doc:"The default is VAT." json:"code,omitempty" maxLength:"100"`
	Existing bool   `doc:"Also tax the published offerings that name no tax code. Issued invoices never change." json:"existing,omitempty"`
}

func (s *Service) setDefaultTax(ctx context.Context, tx store.Tx, c *api.Call, in defaultTaxRequest) (out DefaultTax, err error) {
	t, err := s.loadTax(ctx, tx)
	if err != nil {
		return out, err
	}
	text := strings.TrimSuffix(in.Percent, "%") + "%"
	ppm, err := sheet.ParsePercent(text)
	if err != nil || tariff.Percent(ppm) > tariff.Hundred {
		return out, fault.Bad("percent", in.Percent, "not a valid tax rate", "write a percentage from 0 to 100, such as 20 or 9.975")
	}
	if t.fallback != nil && t.fallback.Code != "" {
		return out, fault.New(fault.Conflict, "percent", in.Percent, "the default tax is already set", "set a new rate for the tax code "+t.fallback.Code)
	}
	if err := entities.SetCountry(ctx, tx, in.Country); err != nil {
		return out, err
	}
	var d defaultTax
	if ppm > 0 {
		d.Code = cmp.Or(in.Code, usualTaxCode)
		switch known, missing := t.rate("", d.Code, s.invoices.Today()); {
		case missing != nil:
			_, err = s.env.Core.Revenue.SetTaxTx(ctx, tx, d.Code, text, "", c.User.ID)
		case known != tariff.Percent(ppm):
			err = fault.New(fault.Conflict, "code", d.Code, "this tax code has the rate "+known.Text(), "give that rate, or another code")
		}
		if err == nil && !in.Existing {
			d.Except, err = s.uncodedOfferings(ctx, tx)
		}
		if err != nil {
			return out, err
		}
	}
	c.Object, c.After = "billing/default-tax", in
	if err := settings.Save(ctx, tx, settingRow(defaultTaxSetting), d); err != nil {
		return out, err
	}
	return s.defaultTax(ctx, tx)
}
