package runs

import (
	"context"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/kit/readtx"
	"meridian/central/office/kit/settings"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/money"
)

const tag = "Billing"

// Names in billing_settings.
const (
	runSettings       = "runs"
	taxSettings       = "tax"
	defaultTaxSetting = "default_tax"
	scheduledUntil    = "scheduled_until"
)

// Settings govern all billing runs.
type Settings struct {
	Scheduled      bool   `doc:"Bill each account when its cycle ends, and when its last service is terminated." json:"scheduled"`
	WaitDays       int    `doc:"How long a scheduled run waits for a region that has not sent all its usage." json:"wait_days"`
	TermDays       int    `doc:"The payment term of accounts that have none of their own." json:"term_days"`
	OutlierFactor  int    `doc:"An invoice is held if it is this many times more or less than the previous cycle's. 0 holds none." json:"outlier_factor"`
	OutlierMinimum string `doc:"An invoice is not held if it differs by less than this amount." json:"outlier_minimum"`
	IsolationDays  int    `doc:"For how long an offline region leaves all fees out of usage limits." json:"isolation_days"`
}

// BillingSettingsChange is the request to change the settings of billing runs.
type BillingSettingsChange struct {
	Scheduled      *bool   `help:"bill each account when its cycle ends; --scheduled=false turns that off" json:"scheduled,omitempty"`
	WaitDays       *int    `help:"{days} that a scheduled run waits for an offline region" json:"wait_days,omitempty" maximum:"28" minimum:"0"`
	TermDays       *int    `help:"the default payment term in {days}" json:"term_days,omitempty" maximum:"365" minimum:"0"`
	OutlierFactor  *int    `help:"hold an invoice that is this many {times} more or less than the previous cycle's; 0 holds none" json:"outlier_factor,omitempty" maximum:"1000" minimum:"0"`
	OutlierMinimum *string `help:"hold no invoice that differs by less than this {amount}" json:"outlier_minimum,omitempty" maxLength:"30"`
	IsolationDays  *int    `help:"{days} for which an offline region leaves all fees out of usage limits" json:"isolation_days,omitempty" maximum:"730" minimum:"1"`
}

func settingRow(name string) settings.Row {
	return settings.Row{Table: "billing_settings", Column: "value", Key: settings.Key{"name": name}}
}

func loadSettings(ctx context.Context, tx store.Tx) (Settings, error) {
	defaults := Settings{WaitDays: 3, TermDays: invoices.DefaultTermDays, OutlierFactor: 3, OutlierMinimum: "50.00"}
	defaults.IsolationDays = feed.DefaultIsolationDays
	return settings.Load(ctx, tx, settingRow(runSettings), defaults)
}

func loadTaxRules(ctx context.Context, tx store.Tx) (taxRules, error) {
	return settings.Load(ctx, tx, settingRow(taxSettings), taxRules{})
}

func (s *Service) settingsRoutes() {
	read := func(path, id, summary string) api.Op {
		return api.Op{
			Path: path, ID: id, Summary: summary, Tag: tag, Permission: access.InvoicesRead,
			Or: []access.Permission{access.BillingConfigure}, Scope: api.Shared,
		}
	}
	write := func(path, id, summary string) api.Op { return nationalOp(path, id, summary, access.BillingConfigure) }
	readtx.Get(s.env, read("/v1/billing/settings", "get-billing-settings", "Get the settings of billing runs"), readtx.Plain(loadSettings))
	api.Post(s.env.API, write("/v1/billing/settings", "set-billing-settings", "Change settings of billing runs"), s.setSettings)
	readtx.Get(s.env, read("/v1/billing/tax", "get-billing-tax", "List the tax rates of invoices, and the offerings with net prices"), readtx.Plain(s.taxes))
	readtx.Get(s.env, read(defaultTaxRoute, "get-default-tax", "Get the tax of offerings that name no tax code"), readtx.Plain(s.defaultTax))
	setUp := write(defaultTaxRoute, "set-default-tax", "Set the country and the tax rate of new offerings")
	setUp.And = []access.Permission{access.TaxesWrite}
	api.Post(s.env.API, setUp, s.setDefaultTax)
	api.Post(s.env.API, write("/v1/billing/tax/rates", "set-entity-tax-rate", "Set or remove a legal entity's own tax rate"), s.setEntityRate)
	net := write("/v1/billing/tax/net-prices", "set-net-prices", "Say whether an offering's prices exclude tax")
	net.MayWait = true
	api.Post(s.env.API, net, s.setNetPrices)
}

func nationalOp(path, id, summary string, need access.Permission) api.Op {
	return api.Op{Path: path, ID: id, Summary: summary, Tag: tag, Permission: need, Scope: api.National}
}

func (s *Service) setSettings(ctx context.Context, tx store.Tx, c *api.Call, in BillingSettingsChange) (Settings, error) {
	before, err := loadSettings(ctx, tx)
	if err != nil {
		return before, err
	}
	c.Object, c.Before = "billing/settings", before
	return s.changeSettings(ctx, tx, in)
}

func (s *Service) changeSettings(ctx context.Context, tx store.Tx, in BillingSettingsChange) (Settings, error) {
	out, err := loadSettings(ctx, tx)
	if err != nil {
		return out, err
	}
	settings.Change(&out.Scheduled, in.Scheduled)
	settings.Change(&out.WaitDays, in.WaitDays)
	settings.Change(&out.TermDays, in.TermDays)
	settings.Change(&out.OutlierFactor, in.OutlierFactor)
	settings.Change(&out.OutlierMinimum, in.OutlierMinimum)
	settings.Change(&out.IsolationDays, in.IsolationDays)
	var faults fault.Collector
	minimum, err := money.Parse(out.OutlierMinimum)
	faults.Need(err == nil && minimum >= 0, "outlier_minimum", out.OutlierMinimum, "not a valid amount", "write an amount such as 50.00")
	faults.Need(out.OutlierFactor != 1, "outlier_factor", "1", "this would hold every invoice that differs", "use 2 or more, or 0 to hold none")
	if err := faults.Err(); err != nil {
		return out, err
	}
	if err := s.sendDueDates(ctx, tx, out); err != nil {
		return out, err
	}
	tx.AfterCommit(func() { s.settingsChanged.Store(true) })
	return out, settings.Save(ctx, tx, settingRow(runSettings), out)
}
