package billing

import (
	"context"
	"encoding/json"
	"fmt"

	"meridian/central/access"
	"meridian/central/api"
	"meridian/central/fault"
	"meridian/central/office/db"
	"meridian/central/office/invoices"
	"meridian/central/store"
	"meridian/internal/money"
)

const tag = "Billing"

// Names in billing_settings.
const (
	runSettings    = "runs"
	taxSettings    = "tax"
	scheduledUntil = "scheduled_until"
)

// Settings govern all billing runs.
type Settings struct {
	Scheduled      bool   `doc:"Bill each account when its cycle ends, and when its last service is terminated." json:"scheduled"`
	WaitDays       int    `doc:"How long a scheduled run waits for a region that has not sent all its usage." json:"wait_days"`
	TermDays       int    `doc:"The payment term of accounts that have none of their own." json:"term_days"`
	OutlierFactor  int    `doc:"An invoice is held if it is this many times more or less than the previous cycle's. 0 holds none." json:"outlier_factor"`
	OutlierMinimum string `doc:"An invoice is not held if it differs by less than this amount." json:"outlier_minimum"`
}

type billingSettingsChange struct {
	Scheduled      *bool   `json:"scheduled,omitempty"`
	WaitDays       *int    `json:"wait_days,omitempty" maximum:"28" minimum:"0"`
	TermDays       *int    `json:"term_days,omitempty" maximum:"365" minimum:"0"`
	OutlierFactor  *int    `json:"outlier_factor,omitempty" maximum:"1000" minimum:"0"`
	OutlierMinimum *string `json:"outlier_minimum,omitempty" maxLength:"30"`
}

// loadSetting decodes a stored setting into v. Without one, v stays as it is.
func loadSetting(ctx context.Context, tx store.Tx, name string, v any) error {
	found, err := db.Values[string](ctx, tx, "read billing settings", `SELECT value FROM billing_settings WHERE name = $1`, name)
	if err != nil || len(found) == 0 {
		return err
	}
	if err := json.Unmarshal([]byte(found[0]), v); err != nil {
		return fmt.Errorf("read the billing setting %s: %w", name, err)
	}
	return nil
}

func saveSetting(ctx context.Context, tx store.Tx, name string, v any) error {
	text, err := json.Marshal(v)
	if err != nil {
		return err
	}
	_, err = db.Exec(ctx, tx, "store billing settings", `INSERT INTO billing_settings (name, value) VALUES ($1, $2)
		ON CONFLICT (name) DO UPDATE SET value = excluded.value`, name, string(text))
	return err
}

func loadSettings(ctx context.Context, tx store.Tx) (Settings, error) {
	out := Settings{WaitDays: 3, TermDays: invoices.DefaultTermDays, OutlierFactor: 3, OutlierMinimum: "50.00"}
	err := loadSetting(ctx, tx, runSettings, &out)
	return out, err
}

func (s *Service) settingsRoutes() {
	read := func(path, id, summary string) api.Op {
		return api.Op{Path: path, ID: id, Summary: summary, Tag: tag, Permission: access.InvoicesRead, Or: []access.Permission{access.BillingConfigure}, Scope: api.Shared}
	}
	write := func(path, id, summary string) api.Op { return nationalOp(path, id, summary, access.BillingConfigure) }
	api.Get(s.env.API, read("/v1/billing/settings", "get-billing-settings", "Get the settings of billing runs"), s.getSettings)
	api.Post(s.env.API, write("/v1/billing/settings", "set-billing-settings", "Change settings of billing runs"), s.setSettings)
	api.Get(s.env.API, read("/v1/billing/tax", "get-billing-tax", "List the tax rates of invoices, and the offerings with net prices"), s.getTax)
	api.Post(s.env.API, write("/v1/billing/tax/rates", "set-entity-tax-rate", "Set or remove a legal entity's own tax rate"), s.setEntityRate)
	api.Post(s.env.API, write("/v1/billing/tax/net-prices", "set-net-prices", "Say whether an offering's prices exclude tax"), s.setNetPrices)
}

func nationalOp(path, id, summary string, need access.Permission) api.Op {
	return api.Op{Path: path, ID: id, Summary: summary, Tag: tag, Permission: need, Scope: api.National}
}

func (s *Service) getSettings(ctx context.Context, _ *api.Call, _ struct{}) (Settings, error) {
	return store.Read(ctx, s.env.DB, "billing.settings", loadSettings)
}

// update sets a field if the request has it.
func update[T any](field, value *T) {
	if value != nil {
		*field = *value
	}
}

func (s *Service) setSettings(ctx context.Context, tx store.Tx, c *api.Call, in billingSettingsChange) (Settings, error) {
	out, err := loadSettings(ctx, tx)
	if err != nil {
		return out, err
	}
	c.Object, c.Before = "billing/settings", out
	update(&out.Scheduled, in.Scheduled)
	update(&out.WaitDays, in.WaitDays)
	update(&out.TermDays, in.TermDays)
	update(&out.OutlierFactor, in.OutlierFactor)
	update(&out.OutlierMinimum, in.OutlierMinimum)
	var faults fault.Collector
	minimum, err := money.Parse(out.OutlierMinimum)
	faults.Need(err == nil && minimum >= 0, "outlier_minimum", out.OutlierMinimum, "not a valid amount", "write an amount such as 50.00")
	faults.Need(out.OutlierFactor != 1, "outlier_factor", "1", "this would hold every invoice that differs", "use 2 or more, or 0 to hold none")
	if err := faults.Err(); err != nil {
		return out, err
	}
	tx.AfterCommit(func() {
		select {
		case s.settingsChanged <- struct{}{}:
		default:
		}
	})
	return out, saveSetting(ctx, tx, runSettings, out)
}
