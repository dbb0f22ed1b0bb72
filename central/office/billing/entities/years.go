package entities

// A series that restarts each year is one NumberSeries for each year. Those of the last, this and the next year are
// active. The last year's numbers late documents. The next year's exists early so that every recent backup has it, and
// it is confirmed after a restore like any other.

import (
	"context"
	"fmt"
	"strings"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/kit/jobs"
)

// serves reports whether the series numbers the documents of a year.
func (s NumberSeries) serves(year int) bool {
	return s.Active && (s.Year == 0 || s.FromYear <= year && year <= s.Year)
}

// baseID is the id that all years of a series share.
func baseID(s NumberSeries) string {
	id, _, _ := strings.Cut(s.ID, "/")
	return id
}

// restartYearly ends a series with a year, or with that of its latest document, and adds the following one.
func restartYearly(ctx context.Context, tx store.Tx, s *NumberSeries, year int) error {
	if !strings.Contains(s.Prefix, yearMark) {
		return fault.Bad("prefix", s.Prefix, "the numbers would repeat each year", "put {year} into the prefix")
	}
	latest, err := db.Value[int](ctx, tx, "find a series' latest year", `SELECT
		coalesce(extract(year FROM max(issue_date)), 0)::INT8 FROM published.invoices
		WHERE entity = $1 AND series = $2 AND seq <> 0`, s.Entity, s.ID)
	if err != nil {
		return err
	}
	s.Year = max(year, latest)
	if err := saveSeries(ctx, tx, *s); err != nil {
		return err
	}
	return addYears(ctx, tx, s.Year+1)
}

// addYears continues each yearly series up to a year. A new one waits for confirmation if the one before it does.
func addYears(ctx context.Context, tx store.Tx, until int) error {
	newest, err := db.Rows[NumberSeries](ctx, tx, "list the newest yearly series", `SELECT DISTINCT ON (entity, kind) `+
		seriesColumns+` FROM number_series WHERE active AND year > 0 ORDER BY entity, kind, year DESC`)
	for _, s := range newest {
		for s.Year < until && err == nil {
			s.Year++
			s.ID, s.FromYear, s.First, s.Last, s.Gaps = fmt.Sprintf("%s/%d", baseID(s), s.Year), s.Year, 1, 0, nil
			err = saveSeries(ctx, tx, s)
		}
	}
	return err
}

// turnYears is the daily job that keeps three years active.
func (s service) turnYears(ctx context.Context, tx store.Tx, _ *jobs.Job, p *jobs.Progress) error {
	p.Finished = true
	if err := addYears(ctx, tx, s.year()+1); err != nil {
		return err
	}
	_, err := db.Exec(ctx, tx, "end old series", `UPDATE number_series SET active = false
		WHERE active AND year > 0 AND year < $1`, s.year()-1)
	return err
}

func (s service) year() int { return s.Now().In(s.zone).Year() }
