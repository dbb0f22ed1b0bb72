package entities

import (
	"context"
	"errors"
	"time"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/database/db"
)

// ErrClosed is wrapped by the error for a date in a closed period.
var ErrClosed = errors.New("period closed")

// OpenDate returns date if its month is open, and otherwise the start of the first open month, in date's location.
// Package books closes the months.
func OpenDate(ctx context.Context, tx store.Tx, date time.Time) (time.Time, error) {
	closed, err := db.Values[string](ctx, tx, "read the last closed month", `SELECT month FROM published.accounting_periods
		WHERE month >= $1 ORDER BY month DESC LIMIT 1`, date.Format("2006-01"))
	if err != nil || len(closed) == 0 {
		return date, err
	}
	month, err := time.Parse("2006-01", closed[0])
	return time.Date(month.Year(), month.Month()+1, 1, 0, 0, 0, 0, date.Location()), err
}

// CheckDate refuses a document's date that lies in a closed period, with a fault.Conflict that wraps ErrClosed.
func CheckDate(ctx context.Context, tx store.Tx, date time.Time) error {
	open, err := OpenDate(ctx, tx, date)
	if err != nil || open.Equal(date) {
		return err
	}
	return errors.Join(ErrClosed, fault.New(fault.Conflict, "date", date.Format(time.DateOnly),
		"the books are closed for this date", "use "+open.Format(time.DateOnly)+" or a later date, or have the period reopened"))
}

// closeMargin is longer than any transaction that issues documents.
const closeMargin = time.Hour

// GuardDate orders a transaction that issues an entity's documents before or after a close of their month. One of the
// two then starts again. A month that is still running cannot be closed, so its documents never hinder a close.
// now must be in the installation's time zone.
func GuardDate(ctx context.Context, tx store.Tx, entity string, date, now time.Time) error {
	if date.Format("2006-01") >= now.Add(closeMargin).Format("2006-01") {
		return nil
	}
	_, err := db.Exec(ctx, tx, "lock an entity's past months", `UPDATE legal_entities SET details = details WHERE id = $1`, entity)
	return err
}

// LockPastMonths is the close's side of GuardDate.
func LockPastMonths(ctx context.Context, tx store.Tx) error {
	_, err := db.Exec(ctx, tx, "lock the past months", `UPDATE legal_entities SET details = details WHERE id > ''`)
	return err
}
