package mass

import (
	"context"
	"time"

	"meridian/central/api"
	"meridian/central/base/store"
	"meridian/central/database/corerows"
	"meridian/central/database/db"
	"meridian/central/office/kit/jobs"
)

// The request for a wave only stores its services as a selection. The preview's job turns them into rows.

// AfterAddOns is true of a forecast's row that must be placed after those of its add-ons. A mass change goes by due_at.
const AfterAddOns = `((move::JSONB ->> 'add_ons') IS NOT NULL)`

// Wave is some services of a forecast, with its name and its first day.
type Wave struct {
	Forecast, Name, Day string
	Services            []string
}

// Add begins the preview of a wave.
func (x Waves) Add(ctx context.Context, tx store.Tx, call *api.Call, in Wave) (MassChange, error) {
	c := x.s.newChange(call.User, MassTerms{Action: RetirePlan, When: in.Day, Reason: in.Name, Forecast: in.Forecast})
	if err := insertIDs(ctx, tx, c.ID, corerows.BySubscription, in.Services); err != nil {
		return MassChange{}, err
	}
	return x.s.begin(ctx, tx, call, &c)
}

// ofPreviews selects as k the stored keys of those of the changes $1 that are being previewed.
const ofPreviews = ` FROM mass_keys AS k JOIN mass_changes AS c ON c.id = k.mass_change
	WHERE c.id = ANY($1::TEXT[]) AND c.state = 'previewing'`

// Chosen returns the services that some waves have chosen, and that are not their rows yet.
func (Waves) Chosen(ctx context.Context, tx store.Tx, waves []string) (map[string]bool, error) {
	stored, err := db.Rows[key](ctx, tx, "read the selections of waves", `SELECT k.line, k.kind, k.value`+ofPreviews, waves)
	if err != nil {
		return nil, err
	}
	keys, err := unpack(stored)
	chosen := make(map[string]bool, len(keys))
	for _, k := range keys {
		chosen[k.Value] = true
	}
	return chosen, err
}

// Fill turns one batch of the Chosen services into rows, and reports whether there was one.
func (Waves) Fill(ctx context.Context, tx store.Tx, waves []string) (more bool, _ error) {
	ids, err := db.Values[string](ctx, tx, "find a wave to fill", `SELECT c.id`+ofPreviews+` LIMIT 1`, waves)
	if len(ids) == 0 {
		return false, err
	}
	c, err := lockChange(ctx, tx, ids[0])
	if err != nil {
		return false, err
	}
	_, err = fillWave(ctx, tx, &c)
	return true, err
}

func (w *worker) fillNext(ctx context.Context, tx store.Tx, p *jobs.Progress) error {
	more, err := fillWave(ctx, tx, &w.change)
	if err != nil {
		return err
	}
	if more {
		return nil
	}
	p.Checkpoint = selected
	p.Total, err = db.Value[int64](ctx, tx, "count the rows of a wave",
		`SELECT count(*) FROM mass_rows WHERE mass_change = $1`, w.ID)
	return err
}

// fillWave turns the next keys of a locked wave into rows. It leaves out a service that staff have told to stay since.
func fillWave(ctx context.Context, tx store.Tx, c *change) (more bool, _ error) {
	keys, err := firstKeys(ctx, tx, c.ID)
	if len(keys) == 0 {
		return false, err
	}
	services := db.Column(keys, func(k key) string { return k.Value })
	_, err = db.Exec(ctx, tx, "fill a wave", `WITH chosen AS (UPDATE plan_forecast_rows SET mass_change = $2::TEXT
			WHERE forecast = $1 AND subscription = ANY($3::TEXT[]) AND target <> ''
			RETURNING subscription, customer, account, region, offering, target, move)
		INSERT INTO mass_rows (mass_change, unit, line, customer, account, subscription, region, currency, offering,
			target, state, note, due_at)
		SELECT $2::TEXT, subscription, 0, customer, account, subscription, region, f.currency, offering, target,
			'previewing', '', CASE WHEN `+AfterAddOns+` THEN f.forecast_at ELSE $4::TIMESTAMPTZ END
		FROM chosen JOIN plan_forecasts AS f ON f.id = $1`, c.Terms.Forecast, c.ID, services, time.Time{})
	if err != nil {
		return false, err
	}
	return true, dropKeys(ctx, tx, c.ID, keys[len(keys)-1].Line)
}
