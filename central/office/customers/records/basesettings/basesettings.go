// Package basesettings stores the settings of the customer base: when an unpaid service has left, and which labels of
// customers analysts see. Package leaving has their routes. See docs/analysis/churn.md.
package basesettings

import (
	"context"

	"meridian/central/base/store"
	"meridian/central/office/kit/settings"
)

const (
	// Route reads and changes the settings.
	Route = "/v1/customer-base/settings"
	// LabelsJob makes all customers' labels follow the settings. Package customers runs it.
	LabelsJob = "labels.backfill"
)

// BaseSettings are the settings of the customer base.
type BaseSettings struct {
	UnpaidDays int64 `doc:"A prepaid service counts as left after so many unpaid days." json:"unpaid_days"`
	Terminate  bool  `doc:"Such services are terminated, daily at noon." json:"terminate"`
	Town       bool  `doc:"Reports, SQL views and exports have each customer's town." json:"town"`
	Tags       bool  `doc:"SQL views and exports have each customer's tags." json:"tags"`
}

// BasePreview is the effect of terminating unpaid services.
type BasePreview struct {
	Services int64 `doc:"The most services that would be terminated now. Their add-ons come on top." json:"services"`
}

func row() settings.Row {
	return settings.Row{Table: "base_settings", Column: "body", Key: settings.Key{"id": "all"}}
}

// Load reads the settings.
func Load(ctx context.Context, tx store.Tx) (BaseSettings, error) {
	return settings.Load(ctx, tx, row(), BaseSettings{UnpaidDays: 60})
}

// Save replaces the settings.
func Save(ctx context.Context, tx store.Tx, s BaseSettings) error {
	return settings.Save(ctx, tx, row(), s)
}
