package retire

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strconv"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/sales/mass"
	"meridian/internal/pure/money"
)

const selectForecasts = `SELECT id, number, kind, terms::JSONB AS terms, currency, run, ready, job, waves, created_by,
	forecast_at FROM plan_forecasts `

// Whether readForecast keeps others from changing the forecast and its rows.
const unlocked, locked = "", " FOR UPDATE"

// readForecast finds a forecast by its id, or by its number.
func readForecast(ctx context.Context, tx store.Tx, id, lock string) (PlanForecast, error) {
	where, key := `WHERE id = $1`, any(id)
	if number, err := strconv.ParseInt(id, 10, 64); err == nil {
		where, key = `WHERE number = $1`, number
	}
	f, err := db.Row[PlanForecast](ctx, tx, "read a forecast", selectForecasts+where+lock, key)
	if errors.Is(err, store.ErrNotFound) {
		err = fault.Missing("id", id, "the forecast", "find it in the list of forecasts")
	}
	return f, err
}

func saveForecast(ctx context.Context, tx store.Tx, f *PlanForecast) error {
	terms, err := json.Marshal(f.Terms)
	if err != nil {
		return fmt.Errorf("encode forecast %s: %w", f.ID, err)
	}
	_, err = db.Exec(ctx, tx, "save a forecast", `INSERT INTO plan_forecasts
		(id, terms, run, ready, job, waves, forecast_at, number, kind, currency, created_by)
		VALUES ($1, $2, $3, $4, $5, $6::TEXT[], $7, $8, $9, $10, $11) ON CONFLICT (id)
		DO UPDATE SET terms = $2, run = $3, ready = $4, job = $5, waves = $6::TEXT[], forecast_at = $7`, f.ID, string(terms),
		f.Run, f.Ready, f.Job, append([]string{}, f.Waves...), f.ForecastAt, f.Number, f.Kind, f.Currency, f.CreatedBy)
	return err
}

// stay is the choice of staff that a service keeps its plan. No offering's id has a colon.
const stay = ":stay"

// row is one service of a forecast.
type row struct {
	Subscription, Customer, Account, Region  string
	Offering, Target, Reason                 string
	Chosen                                   string // by staff, in place of the rule: a plan, or stay
	OldBill, NewBill, OldRevenue, NewRevenue money.Amount
	Discount                                 money.Amount
	Band                                     int
	Risky                                    bool
	Move                                     storedMove
	InvoiceFrom, InvoiceTo                   string // the first and last day of the first whole billing cycle
	Expected                                 money.Amount

	// These are only read.
	Invoiced                *money.Amount
	MassChange, State, Note string
}

// storedMove is the column move. A wave reads only its own part.
type storedMove struct {
	mass.Move
	Slower       bool `json:"slower,omitempty"`
	DiscountEnds bool `json:"discount_ends,omitempty"`

	// Of a service that stays.
	Refusal string   `json:"refusal,omitempty"`
	Options []option `json:"options,omitempty"`
}

const rowColumns = `subscription, customer, account, region, offering, target, reason, chosen, old_bill, new_bill,
	old_revenue, new_revenue, discount, band, risky, invoice_from, invoice_to, expected`

// rowsWithState is the rows of the forecast $1, with what their waves have made of them.
const rowsWithState = `(SELECT ` + rowColumns + `, run, move, invoiced, f.mass_change,
	coalesce(CASE WHEN f.reason = 'refused' THEN f.move::JSONB ->> 'refusal' ELSE m.note END, '') AS note,
	coalesce(m.sales_order, '') <> '' AS told, CASE
		WHEN f.target = '' THEN 'stays'
		WHEN f.outcome <> '' THEN f.outcome
		WHEN m.state IS NULL OR m.state = 'cancelled' AND m.sales_order = '' THEN 'planned'
		WHEN m.state IN ('previewing', 'ready', 'held') THEN 'in_wave'
		WHEN m.state IN ('scheduled', 'sent') THEN 'told'
		WHEN m.state = 'done' THEN 'moved' ELSE 'not_moved' END AS state
	FROM plan_forecast_rows AS f LEFT JOIN (SELECT mass_change, unit, state, note, sales_order FROM mass_rows) AS m
		ON m.mass_change = f.mass_change AND m.unit = f.subscription
	WHERE f.forecast = $1) AS r`

// readRows takes a condition whose first argument is the forecast.
func readRows(ctx context.Context, tx store.Tx, condition string, args ...any) ([]row, error) {
	return db.Rows[row](ctx, tx, "read the rows of a forecast", `SELECT `+rowColumns+`, move::JSONB AS move, invoiced,
		mass_change, state, note FROM `+rowsWithState+` WHERE `+condition, args...)
}

// saveRows replaces the rows of services, and so takes them out of their waves.
func saveRows(ctx context.Context, tx store.Tx, f *PlanForecast, rows []row) error {
	if len(rows) == 0 {
		return nil
	}
	moves := make([]string, len(rows))
	for i := range rows {
		move, err := json.Marshal(rows[i].Move)
		if err != nil {
			return fmt.Errorf("encode the move of %s: %w", rows[i].Subscription, err)
		}
		moves[i] = string(move)
	}
	text := func(get func(row) string) []string { return db.Column(rows, get) }
	amount := func(get func(row) money.Amount) []int64 {
		return db.Column(rows, func(r row) int64 { return int64(get(r)) })
	}
	_, err := db.Exec(ctx, tx, "save rows of a forecast", `INSERT INTO plan_forecast_rows (forecast, run, move, `+rowColumns+`)
		SELECT $1::TEXT, $2::INT8, move, `+rowColumns+` FROM unnest($3::TEXT[], $4::TEXT[], $5::TEXT[], $6::TEXT[],
			$7::TEXT[], $8::TEXT[], $9::TEXT[], $10::TEXT[], $11::TEXT[], $12::INT8[], $13::INT8[], $14::INT8[], $15::INT8[],
			$16::INT8[], $17::INT8[], $18::BOOL[], $19::TEXT[], $20::TEXT[], $21::INT8[]) AS t (move, `+rowColumns+`)
		ON CONFLICT (forecast, subscription) DO UPDATE SET run = excluded.run, move = excluded.move,
			customer = excluded.customer, account = excluded.account, region = excluded.region, offering = excluded.offering,
			target = excluded.target, reason = excluded.reason, chosen = excluded.chosen, old_bill = excluded.old_bill,
			new_bill = excluded.new_bill, old_revenue = excluded.old_revenue, new_revenue = excluded.new_revenue,
			discount = excluded.discount, band = excluded.band, risky = excluded.risky, invoice_from = excluded.invoice_from,
			invoice_to = excluded.invoice_to, expected = excluded.expected, invoiced = NULL, mass_change = '', outcome = ''`,
		f.ID, f.Run, moves, text(func(r row) string { return r.Subscription }),
		text(func(r row) string { return r.Customer }), text(func(r row) string { return r.Account }),
		text(func(r row) string { return r.Region }), text(func(r row) string { return r.Offering }),
		text(func(r row) string { return r.Target }), text(func(r row) string { return r.Reason }),
		text(func(r row) string { return r.Chosen }), amount(func(r row) money.Amount { return r.OldBill }),
		amount(func(r row) money.Amount { return r.NewBill }), amount(func(r row) money.Amount { return r.OldRevenue }),
		amount(func(r row) money.Amount { return r.NewRevenue }), amount(func(r row) money.Amount { return r.Discount }),
		db.Column(rows, func(r row) int64 { return int64(r.Band) }), db.Column(rows, func(r row) bool { return r.Risky }),
		text(func(r row) string { return r.InvoiceFrom }), text(func(r row) string { return r.InvoiceTo }),
		amount(func(r row) money.Amount { return r.Expected }))
	return err
}

// deleteRows deletes some of the rows that meet a condition, as in readRows. It reports whether none was left.
func deleteRows(ctx context.Context, tx store.Tx, condition string, args ...any) (bool, error) {
	n, err := db.Exec(ctx, tx, "delete rows of a forecast", `DELETE FROM plan_forecast_rows WHERE forecast = $1
		AND subscription IN (SELECT subscription FROM `+rowsWithState+` WHERE `+condition+`
			LIMIT `+strconv.Itoa(mass.WriteBatch)+`)`, args...)
	return n == 0, err
}
