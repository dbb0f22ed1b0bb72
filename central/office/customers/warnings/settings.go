package warnings

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/readahead"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/kit/jobs"
	"meridian/central/office/kit/readtx"
	"meridian/internal/pure/money"
)

const (
	settingsRoute = "/v1/warnings/settings"
	maxDaysAhead  = 28
)

// WarningSettings say which warnings are given. In the zero value only a rise in price is announced.
type WarningSettings struct {
	LowBalance      []LowBalance `doc:"Warn when a charge leaves a prepaid balance below the amount of its currency." json:"low_balance,omitempty" maxItems:"50"`
	DaysAhead       int          `doc:"Warn this many days before a fee that the balance will not cover. 0 is off." json:"days_ahead,omitempty" maximum:"28" minimum:"0"`
	UsageThresholds bool         `doc:"Warn when a threshold of the subscriber's plan is crossed." json:"usage_thresholds,omitempty"`
	PriceChanges    bool         `doc:"Also tell subscribers when a version lowers their prices. A rise is always announced." json:"price_changes,omitempty"`

	// ExitDays is 30 until it is set, and a request without it leaves it as it is.
	ExitDays *int `doc:"Days without an exit fee after a price rise. Default: 30." json:"exit_days,omitempty" maximum:"365" minimum:"0"`
}

// LowBalance is the threshold of one currency.
type LowBalance struct {
	Currency string `json:"currency"`
	Below    string `doc:"A decimal such as 5.00." json:"below"`
}

func (w *WarningSettings) followsLedger() bool { return w.UsageThresholds || len(w.LowBalance) > 0 }

// threshold returns the low balance of a currency, or 0 if it has none.
func (w *WarningSettings) threshold(currency money.Currency) money.Amount {
	for _, l := range w.LowBalance {
		if amount, err := money.Parse(l.Below); err == nil && l.Currency == string(currency) {
			return amount
		}
	}
	return 0
}

func (w *WarningSettings) check() error {
	var faults fault.Collector
	faults.Need(w.DaysAhead >= 0 && w.DaysAhead <= maxDaysAhead, "days_ahead", fmt.Sprint(w.DaysAhead),
		"the number of days is out of range", "give 1 to 28, or 0 for no warning")
	for i, l := range w.LowBalance {
		field := fmt.Sprintf("low_balance[%d].", i)
		amount, err := money.Parse(l.Below)
		faults.Need(err == nil && amount > 0, field+"below", l.Below, "this is not an amount above zero", "write a decimal such as 5.00")
		faults.Need(money.Currency(l.Currency).Validate() == nil, field+"currency", l.Currency, "this is not a currency", "write a code such as EUR")
		faults.Need(!slices.ContainsFunc(w.LowBalance[:i], func(x LowBalance) bool { return x.Currency == l.Currency }),
			field+"currency", l.Currency, "the currency has two thresholds", "remove one")
	}
	return faults.Err()
}

type storedSettings struct {
	WarningSettings
	publishedAfter int64
}

func loadSettings(ctx context.Context, tx store.Tx) (storedSettings, error) {
	return readahead.Once(ctx, tx, "settings of warnings", func() (storedSettings, error) { return readSettings(ctx, tx) })
}

func readSettings(ctx context.Context, tx store.Tx) (out storedSettings, err error) {
	rows, err := db.Rows[struct {
		Mark int64
		Body string
	}](ctx, tx, "read the warnings' settings", `SELECT mark, body FROM warning_marks WHERE kind = $1 AND object = ''`, markSettings)
	if err != nil || len(rows) == 0 {
		return out, err
	}
	out.publishedAfter = rows[0].Mark
	if err := json.Unmarshal([]byte(rows[0].Body), &out.WarningSettings); err != nil {
		return out, fmt.Errorf("decode the warnings' settings: %w", err)
	}
	return out, nil
}

func (s *service) routes() {
	op := func(id, summary, description string) api.Op {
		return api.Op{
			Path: settingsRoute, ID: id, Summary: summary, Description: description, Tag: "Notifications",
			Permission: access.ChannelsManage, Scope: api.National,
		}
	}
	readtx.Get(s.Env, op("get-warning-settings", "Get which warnings customers are given", ""), readtx.Plain(getSettings))
	api.Post(s.API, op("set-warning-settings", "Set which warnings customers are given",
		"It replaces all settings. What happened while a warning was off is not reported."), s.setSettings)
}

func getSettings(ctx context.Context, tx store.Tx) (WarningSettings, error) {
	set, err := loadSettings(ctx, tx)
	return set.WarningSettings, err
}

func (s *service) setSettings(ctx context.Context, tx store.Tx, c *api.Call, in WarningSettings) (WarningSettings, error) {
	if err := in.check(); err != nil {
		return in, err
	}
	before, err := loadSettings(ctx, tx)
	if err != nil {
		return in, err
	}
	c.Before = before.WarningSettings
	in.ExitDays = cmp.Or(in.ExitDays, before.ExitDays)
	if in.followsLedger() && !before.followsLedger() {
		if err := skipLedgers(ctx, tx); err != nil {
			return in, err
		}
	}
	published := before.publishedAfter
	if !before.PriceChanges {
		if published, err = db.Value[int64](ctx, tx, "find the last publication",
			`SELECT coalesce(max(published_at), 0) FROM published.offerings`); err != nil {
			return in, err
		}
	}
	if in.DaysAhead > 0 {
		if _, err := s.Jobs.Enqueue(ctx, tx, jobs.Request{Kind: shortJob}); err != nil {
			return in, err
		}
	}
	body, err := json.Marshal(in)
	if err != nil {
		return in, fmt.Errorf("encode the warnings' settings: %w", err)
	}
	tx.AfterCommit(s.wake.Poke)
	_, err = db.Exec(ctx, tx, "store the warnings' settings", `INSERT INTO warning_marks (kind, object, mark, body) VALUES ($1, '', $2, $3)
		ON CONFLICT (kind, object) DO UPDATE SET mark = excluded.mark, body = excluded.body`, markSettings, published, string(body))
	return in, err
}
