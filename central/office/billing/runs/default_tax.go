package runs

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"slices"
	"strings"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/statements/revenue"
	"meridian/central/database/db"
	"meridian/central/office/billing/entities"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/kit/settings"
	"meridian/internal/format/sheet"
	"meridian/internal/pure/tariff"
)

// usualTaxCode is the code of the default rate, unless the request names another.
const usualTaxCode = "VAT"

// DefaultTaxCode returns the tax code of new offerings, or "" if there is none.
func DefaultTaxCode(ctx context.Context, tx store.Tx) (string, error) {
	d, err := loadDefaultTax(ctx, tx)
	return d.Code, err
}

func loadDefaultTax(ctx context.Context, tx store.Tx) (revenue.DefaultTax, error) {
	return settings.Load(ctx, tx, settingRow(defaultTaxSetting), revenue.DefaultTax{})
}

func isSaved(ctx context.Context, tx store.Tx, setting string) (bool, error) {
	text, err := settingRow(setting).Read(ctx, tx)
	return len(text) > 0, err
}

// startsSchedule reports whether scheduled billing is the default of a first setting of the tax. It is not once there
// is a subscription, whose older cycles it would bill at once, or after staff have saved the billing settings.
func startsSchedule(ctx context.Context, tx store.Tx) (bool, error) {
	saved, err := isSaved(ctx, tx, runSettings)
	if err != nil || saved {
		return false, err
	}
	return db.Value[bool](ctx, tx, "look for a subscription", `SELECT NOT EXISTS (SELECT 1 FROM published.subscriptions)`)
}

// DefaultTax is the tax of offerings and adjustments that name no tax code.
type DefaultTax struct {
	Set      bool   `doc:"The country and the rate have been given." json:"set"`
	Country  string `doc:"Of the default legal entity." json:"country,omitempty"`
	Code     string `doc:"Absent if no tax is charged by default." json:"code,omitempty"`
	Percent  string `doc:"The code's shared rate today." json:"percent,omitempty"`
	Invoiced bool   `doc:"The installation has issued a document." json:"invoiced"`
	Missing  bool   `doc:"Nothing is set, and the installation's first invoice could have no tax." json:"missing"`

	StartsSchedule bool `doc:"Setting the tax turns scheduled billing on, unless the request says otherwise." json:"starts_schedule,omitempty"`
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
	out.Country = seller.Address.Country
	if out.Set, err = isSaved(ctx, tx, defaultTaxSetting); err != nil {
		return out, err
	}
	if !out.Set {
		if out.StartsSchedule, err = startsSchedule(ctx, tx); err != nil {
			return out, err
		}
	}
	if t.fallback.Code != "" {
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
	Existing *bool  `doc:"Also tax the published offerings that name no tax code. The default is true until a document is issued." json:"existing,omitempty"`

	Scheduled *bool `doc:"Turn scheduled billing on or off. A new installation turns it on by default." json:"scheduled,omitempty"`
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
	if t.fallback.Code != "" {
		return out, fault.New(fault.Conflict, "percent", in.Percent, "the default tax is already set", "set a new rate for the tax code "+t.fallback.Code)
	}
	before, err := s.defaultTax(ctx, tx)
	if err != nil {
		return out, err
	}
	in.Existing = cmp.Or(in.Existing, new(!before.Invoiced))
	if in.Scheduled == nil && before.StartsSchedule {
		in.Scheduled = new(true)
	}
	if in.Scheduled != nil {
		if _, err := s.changeSettings(ctx, tx, BillingSettingsChange{Scheduled: in.Scheduled}); err != nil {
			return out, err
		}
	}
	if err := entities.SetCountry(ctx, tx, in.Country); err != nil {
		return out, err
	}
	var d revenue.DefaultTax
	if ppm > 0 {
		d.Code = cmp.Or(in.Code, usualTaxCode)
		switch known, missing := t.rate("", d.Code, s.invoices.Today()); {
		case missing != nil:
			_, err = s.env.Core.Revenue.SetTaxTx(ctx, tx, d.Code, text, "", c.User.ID)
		case known != tariff.Percent(ppm):
			err = fault.New(fault.Conflict, "code", d.Code, "this tax code has the rate "+known.Text(), "give that rate, or another code")
		}
		if err == nil && !*in.Existing {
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
