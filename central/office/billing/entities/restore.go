package entities

import (
	"context"
	"fmt"
	"strings"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/database/corerows"
	"meridian/central/database/db"
	"meridian/central/office/kit/hold"
)

// history identifies this copy of the database. It changes when the database is loaded from a dump, because the
// table and the server then have other ids, and when a region reports that the database has lost history.
func history(ctx context.Context, tx store.Tx) (string, error) {
	c, err := corerows.Identify(ctx, tx)
	return strings.TrimSpace(fmt.Sprintf("%s %d %s", c.Table, c.Reported, c.Server)), err
}

// completeMarks adds the server to the marks that the release c652989c stored without one on CockroachDB, so that an
// upgrade is not taken for a restore.
func completeMarks(ctx context.Context, tx store.Tx) error {
	current, err := history(ctx, tx)
	if err != nil {
		return err
	}
	_, err = db.Exec(ctx, tx, "complete the marks of the number series", `UPDATE number_series SET history = $1 WHERE history = $2`,
		current, strings.Join(strings.Fields(current)[:2], " "))
	return err
}

// HoldSeries stops the issue of documents until a person confirms each active series. It is called when a restore is recorded.
func HoldSeries(ctx context.Context, tx store.Tx) error {
	if err := ensureDefault(ctx, tx, ""); err != nil {
		return err
	}
	_, err := db.Exec(ctx, tx, "hold the number series", `UPDATE number_series SET history = '' WHERE active`)
	return err
}

// Unconfirmed returns the active series that wait for confirmation after a restore.
func Unconfirmed(ctx context.Context, tx store.Tx) ([]NumberSeries, error) {
	current, err := history(ctx, tx)
	if err != nil {
		return nil, err
	}
	return db.Rows[NumberSeries](ctx, tx, "list unconfirmed series", `SELECT `+seriesColumns+` FROM number_series
		WHERE active AND history <> $1 ORDER BY entity, id`, current)
}

// ResumeSeries confirms every active series at its last number. It is for a sandbox, whose documents are samples.
func ResumeSeries(ctx context.Context, tx store.Tx) error {
	current, err := history(ctx, tx)
	if err != nil {
		return err
	}
	_, err = db.Exec(ctx, tx, "resume the number series", `UPDATE number_series SET history = $1 WHERE active`, current)
	return err
}

// confirmAll implements hold.Holds.ConfirmSeries.
func (s service) confirmAll(ctx context.Context, tx store.Tx, by string, last []hold.LastNumber, noOther bool) (int, error) {
	call := &api.Call{}
	call.User.Login = by
	for _, n := range last {
		if _, err := s.confirm(ctx, tx, call, ConfirmRequest(n)); err != nil {
			return 0, err
		}
	}
	rest, err := Unconfirmed(ctx, tx)
	if err != nil {
		return 0, err
	}
	if len(rest) > 0 && !noOther {
		return 0, fault.Bad("no_other_documents", "", "some number series still wait for confirmation",
			"give the last number of each, or confirm that they have lost no document")
	}
	for i := range rest {
		n := &rest[i]
		unchanged := ConfirmRequest{Entity: n.Entity, Kind: n.Kind, Last: n.Last, Year: n.Year}
		if _, err := s.confirm(ctx, tx, call, unchanged); err != nil {
			return 0, err
		}
	}
	return len(last) + len(rest), nil
}
