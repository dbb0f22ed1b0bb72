package analytics

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/kit/jobs"
	"meridian/central/office/kit/settings"
	"meridian/central/office/platform/projection"
)

const (
	// renewEvery is how often an export renews its job's lease, which one query may outlast.
	renewEvery = 5 * time.Second
	// daysAtOnce limits what one statement sorts, and what a failed export has to repeat.
	daysAtOnce = 31
)

// exporter is one run of an export.
type exporter struct {
	service
	day    string // of its snapshots
	forced period // is written even if it has not changed
	rows   atomic.Int64
}

// export makes the files equal to the views.
func (s service) export(ctx context.Context, r *jobs.Run, forced period) error {
	e := &exporter{service: s, day: s.today().Format(time.DateOnly), forced: forced}
	return e.asJob(ctx, r, func(ctx context.Context) error {
		if err := s.rollUp(ctx); err != nil {
			return err
		}
		tables, err := e.exportViews(ctx, views())
		if err != nil {
			return err
		}
		return e.writeDuckDBViews(ctx, tables)
	})
}

// exportErasable is export for the few files that an erasure changes.
func (s service) exportErasable(ctx context.Context, r *jobs.Run) error {
	e := &exporter{service: s}
	return e.asJob(ctx, r, func(ctx context.Context) error {
		_, err := e.exportViews(ctx, slices.DeleteFunc(views(), func(v view) bool { return !v.erasable }))
		return err
	})
}

// asJob keeps the job's lease during the work. The job's progress counts rows.
func (e *exporter) asJob(ctx context.Context, r *jobs.Run, work func(context.Context) error) error {
	progress := func(_ context.Context, _ store.Tx, _ *jobs.Job, p *jobs.Progress) error {
		p.Done = e.rows.Load()
		return nil
	}
	var running sync.WaitGroup
	defer running.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	done := make(chan error, 1)
	running.Go(func() { done <- work(ctx) })
	for {
		select {
		case err := <-done:
			if err != nil {
				return fmt.Errorf("export to analytics.export_dir: %w", err)
			}
			return r.Commit(ctx, progress)
		case <-time.After(renewEvery):
			if err := r.Commit(ctx, progress); err != nil {
				return err
			}
		}
	}
}

// exportViews writes each view from one snapshot. It takes the snapshot under the view's lock, so that older rows never
// replace newer ones.
func (e *exporter) exportViews(ctx context.Context, list []view) ([]table, error) {
	tables := make([]table, len(list))
	for i, v := range list {
		source := e.Replica
		if v.erasable {
			source = e.Reports // a replica may not have the erasure yet
		}
		err := withStaging(ctx, e.Analytics.ExportDir, v.name, func(staging string) error {
			return source.View(ctx, "analytics.export", func(ctx context.Context, tx store.Tx) (err error) {
				if tables[i], err = readTable(ctx, tx, v); err != nil {
					return err
				}
				return e.exportTable(ctx, tx, tables[i], staging)
			})
		})
		if err != nil {
			return nil, err
		}
	}
	return tables, nil
}

func (e *exporter) exportTable(ctx context.Context, tx store.Tx, t table, staging string) error {
	for _, timeout := range []string{"statement_timeout", "idle_in_transaction_session_timeout"} {
		if _, err := db.Exec(ctx, tx, "lengthen a timeout", `SET LOCAL `+timeout+` = '2h'`); err != nil {
			return err
		}
	}
	if err := os.RemoveAll(staging); err != nil { // what a killed or repeated attempt has left
		return err
	}
	out := &partitions{table: t, staging: staging, target: filepath.Join(e.Analytics.ExportDir, t.name)}
	if t.layout == single {
		if err := out.open(staging); err != nil { // a view without rows has a file too
			return err
		}
		if err := e.copyRows(ctx, tx, out, `'', ''`, `analytics.`+t.name); err != nil {
			return err
		}
		return out.replaceFile()
	}
	rebuilding, err := projection.Rebuilding(ctx, tx)
	if err != nil {
		return err
	}
	if rebuilding {
		return errors.New("the views are incomplete while the usage data is rebuilt: retry the job after the rebuild")
	}
	if t.layout != snapshot {
		return e.exportChanged(ctx, tx, out)
	}
	if err := e.copyRows(ctx, tx, out, `$1::TEXT, region`, `analytics.`+t.name+` ORDER BY region`, e.day); err != nil {
		return err
	}
	return out.replaceDay(e.day, "")
}

// exportChanged writes the days or months whose rows differ from their files.
func (e *exporter) exportChanged(ctx context.Context, tx store.Tx, out *partitions) error {
	stale, err := e.staleDays(ctx, tx, out)
	if err != nil {
		return err
	}
	key, atOnce := out.layout.key(), daysAtOnce
	if out.layout == byMonth {
		atOnce = 1
	}
	rows := out.ofDays() + ` ORDER BY ` + key + `, coalesce(region, '')`
	for days := range slices.Chunk(slices.Sorted(maps.Keys(stale)), atOnce) {
		if err := e.copyRows(ctx, tx, out, key+`::TEXT, coalesce(region, '')`, rows, days); err != nil {
			return err
		}
		for _, day := range days {
			if err := out.replaceDay(day, stale[day]); err != nil {
				return err
			}
		}
	}
	return nil
}

// staleDays returns the days to write, with their checksums. A day that has lost all its rows has an empty one.
func (e *exporter) staleDays(ctx context.Context, tx store.Tx, out *partitions) (map[string]string, error) {
	written, err := out.written()
	if err != nil {
		return nil, err
	}
	var keptSince time.Time
	if out.expires {
		if keptSince, err = projection.SessionsKeptSince(ctx, tx); err != nil {
			return nil, err
		}
	}
	differing := func(sums map[string]string) map[string]string {
		stale := maps.Clone(sums)
		for day, checksum := range written {
			present, hasRows := stale[day]
			switch {
			case day <= keptSince.Format(time.DateOnly): // the files may be the only copy
				delete(stale, day)
			case !hasRows:
				stale[day] = ""
			case present == checksum && !e.forced.has(day):
				delete(stale, day)
			}
		}
		return stale
	}
	sums, err := e.readChecksums(ctx, tx, out.table, func(known map[string]string) []string {
		return slices.AppendSeq(out.layout.folders(e.forced.days()), maps.Keys(differing(known)))
	})
	if err != nil {
		return nil, err
	}
	if out.changes != nil {
		err = e.DB.Do(ctx, "analytics.checksums", func(ctx context.Context, tx store.Tx) error {
			return settings.Save(ctx, tx, out.checksumsRow(), sums)
		})
	}
	return differing(sums.Sums), err
}

// copyRows stages some rows, in order. folder is the SQL of their day and region.
func (e *exporter) copyRows(ctx context.Context, tx store.Tx, out *partitions, folder, rows string, args ...any) error {
	err := db.Each(ctx, tx, "export "+out.name, func(row []*string) error {
		e.rows.Add(1)
		return out.write(*row[0], *row[1], row[2:])
	}, `SELECT ARRAY[`+folder+`, `+out.cells()+`] FROM `+rows, args...)
	return errors.Join(err, out.close())
}
