package impact

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"maps"
	"slices"
	"sync"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/corerows"
	"meridian/central/database/db"
	"meridian/central/office/kit/jobs"
	"meridian/internal/pure/region/uptime"
)

const (
	pageSize  = 2000   // services that one step of a survey reads
	rangeSize = 20_000 // services among which it looks for those at the outage's place
)

// line is a service that a survey looks at.
type line struct {
	ID, Account, Customer, Home, Offering, Address string
	Barred, Terminated                             bool
	CreatedAt, ClosedAt                            int64 // Unix microseconds

	place    uptime.Place
	live     uptime.Line
	state    string
	lost     uptime.Spans
	declared uptime.Spans // the outage's time in which it had a right to service
}

func idsOf(lines []*line) []string { return db.Column(lines, func(l *line) string { return l.ID }) }

func customersOf(lines []*line) []string {
	return db.Column(lines, func(l *line) string { return l.Customer })
}

// survey is one attempt of the job.
type survey struct {
	*Surveyor
	outage
	job      *jobs.Run
	progress jobs.Progress
	complete map[string]bool // whether the centre has all accounting, by region
	access   map[string]bool // whether a plan is a line and not an add-on, by id
}

func (s *Surveyor) run(ctx context.Context, job *jobs.Run) error {
	v := &survey{Surveyor: s, job: job, complete: map[string]bool{}, access: map[string]bool{}}
	if err := job.Decode(&v.ID); err != nil {
		return err
	}
	err := v.commit(ctx, v.checkArchive)
	for err == nil && !v.progress.Finished {
		err = v.next(ctx)
	}
	return err
}

// commit takes a step, unless a newer survey has begun.
func (v *survey) commit(ctx context.Context, step func(context.Context, store.Tx, *jobs.Progress) error) error {
	return v.job.Commit(ctx, func(ctx context.Context, tx store.Tx, job *jobs.Job, p *jobs.Progress) error {
		defer func() { v.progress = *p }()
		o, err := load(ctx, tx, v.ID)
		if err != nil {
			return err
		}
		if p.Finished = o.Survey != job.ID; p.Finished {
			return nil
		}
		v.outage = o
		return step(ctx, tx, p)
	})
}

func (v *survey) read(ctx context.Context, step func(context.Context, store.Tx) error) error {
	_, err := store.Read(ctx, v.env.DB, surveyJob, func(ctx context.Context, tx store.Tx) (struct{}, error) {
		return struct{}{}, step(ctx, tx)
	})
	return err
}

func (v *survey) checkArchive(ctx context.Context, tx store.Tx, p *jobs.Progress) error {
	gone, err := corerows.ArchivedSince(ctx, tx, v.Regions, v.StartedAt)
	if err != nil || !gone || v.ResolvedAt == nil {
		return err
	}
	p.Finished = true
	return v.saveState(ctx, tx, Archived)
}

func (v *survey) saveState(ctx context.Context, tx store.Tx, state string) error {
	_, err := db.Exec(ctx, tx, "store a survey's state",
		`UPDATE outages SET survey_state = $2, waits_for = $3::TEXT[], measured_at = $4 WHERE id = $1`,
		v.ID, state, v.WaitsFor, v.MeasuredAt)
	if err != nil {
		return err
	}
	return corerows.NoteDays(ctx, tx, []time.Time{v.StartedAt.AddDate(0, 0, -1)}, corerows.MonthsStale)
}

// nextLines returns the affected lines among the next page of services. last is empty after the last page.
func (v *survey) nextLines(ctx context.Context) (lines []*line, last string, err error) {
	through := ""
	if v.narrows() {
		if through, err = v.nextRange(ctx); err != nil {
			return nil, "", err
		}
	}
	err = v.read(ctx, func(ctx context.Context, tx store.Tx) (err error) {
		lines, last, err = v.candidates(ctx, tx, through)
		return err
	})
	if err == nil {
		lines, err = v.locate(ctx, lines)
	}
	return lines, last, err
}

// next surveys one page of services.
func (v *survey) next(ctx context.Context) error {
	lines, last, err := v.nextLines(ctx)
	if err != nil {
		return err
	}
	if err := v.measure(ctx, lines); err != nil {
		return err
	}
	return v.commit(ctx, func(ctx context.Context, tx store.Tx, p *jobs.Progress) error {
		if err := v.replaceLines(ctx, tx, lines, p.Checkpoint, last); err != nil {
			return err
		}
		if err := v.tellLines(ctx, tx, lines); err != nil {
			return err
		}
		p.Checkpoint, p.Done, p.Finished = last, p.Done+int64(len(lines)), last == ""
		return v.saveProgress(ctx, tx, p.Finished)
	})
}

func (v *survey) saveProgress(ctx context.Context, tx store.Tx, finished bool) error {
	known := len(v.WaitsFor)
	for _, region := range slices.Sorted(maps.Keys(v.complete)) {
		if !v.complete[region] && !slices.Contains(v.WaitsFor, region) {
			v.WaitsFor = append(v.WaitsFor, region)
		}
	}
	switch {
	case !finished && len(v.WaitsFor) == known:
		return nil
	case !finished:
		return v.saveState(ctx, tx, Running)
	case len(v.WaitsFor) > 0:
		return v.saveState(ctx, tx, Waiting)
	case v.ResolvedAt != nil:
		v.MeasuredAt = new(v.env.Now())
	}
	return v.saveState(ctx, tx, Done)
}

// askRegions asks the lines' regions, side by side, about those lines that are wanted. It asks each region at least once
// in a survey, and not again after a failure.
func (v *survey) askRegions(ctx context.Context, lines []*line, wanted func(*line) bool) error {
	byRegion := map[string][]*line{}
	for _, l := range lines {
		complete, asked := v.complete[l.Home]
		if wanted(l) && (complete || !asked) {
			byRegion[l.Home] = append(byRegion[l.Home], l)
		} else if !asked && byRegion[l.Home] == nil {
			byRegion[l.Home] = []*line{}
		}
	}
	var wg sync.WaitGroup
	var mu sync.Mutex
	var failures []error
	for region, own := range byRegion {
		wg.Go(func() {
			complete, err := v.ask(ctx, &v.outage, region, own)
			mu.Lock()
			defer mu.Unlock()
			v.complete[region], failures = complete, append(failures, err)
		})
	}
	wg.Wait()
	return errors.Join(failures...)
}

// replaceLines stores the lines whose ids follow one id, up to another or to the end. A measurement stays until there is
// a new one, and a credited line keeps the time for which it was credited.
func (v *survey) replaceLines(ctx context.Context, tx store.Tx, lines []*line, after, last string) error {
	where := db.Where{}
	where.And(`outage = ? AND subscription > ? AND subscription <> ALL(?::TEXT[]) AND NOT credited`, v.ID, after,
		idsOf(lines))
	where.Filter(`subscription <= ?`, last)
	if _, err := db.Exec(ctx, tx, "drop unaffected lines", `DELETE FROM outage_lines WHERE `+where.SQL(),
		where.Args...); err != nil {
		return err
	}
	text := func(get func(*line) string) []string { return db.Column(lines, get) }
	_, err := db.Exec(ctx, tx, "store affected lines", `
		INSERT INTO outage_lines AS l (outage, subscription, account, region, nas, state, lost, lost_seconds, declared)
		SELECT $1::TEXT, id, account, region, nas, state, lost::JSONB, seconds, declared::JSONB
		FROM unnest($2::TEXT[], $3::TEXT[], $4::TEXT[], $5::TEXT[], $6::TEXT[], $7::TEXT[], $8::INT8[], $9::TEXT[])
			AS t (id, account, region, nas, state, lost, seconds, declared)
		ON CONFLICT (outage, subscription) DO UPDATE SET nas = excluded.nas, state = excluded.state,
			declared = excluded.declared,
			lost = CASE WHEN l.credited THEN l.lost ELSE excluded.lost END,
			lost_seconds = CASE WHEN l.credited THEN l.lost_seconds ELSE excluded.lost_seconds END
		WHERE excluded.state <> 'affected'
			AND (l.state <> excluded.state OR l.lost <> excluded.lost OR l.declared <> excluded.declared)`,
		v.ID, idsOf(lines), text(func(l *line) string { return l.Account }), text(func(l *line) string { return l.Home }),
		text(func(l *line) string { return l.place.NAS }), text(func(l *line) string { return cmp.Or(l.state, Affected) }),
		text(func(l *line) string { return asJSON(l.lost) }), db.Column(lines, func(l *line) int64 { return l.lost.Seconds() }),
		text(func(l *line) string { return asJSON(l.declared) }))
	return err
}

func asJSON(spans uptime.Spans) string {
	text, _ := json.Marshal(uptime.Union(spans...)) // numbers always encode
	return string(text)
}

// tellLines sends the current message to those who lack it. The last one goes only to those notified before.
func (v *survey) tellLines(ctx context.Context, tx store.Tx, lines []*line) error {
	if v.Message == 0 || len(lines) == 0 {
		return nil
	}
	ids, err := db.Values[string](ctx, tx, "mark lines as told", `UPDATE outage_lines SET told = $3
		WHERE outage = $1 AND subscription = ANY($2::TEXT[]) AND told < $3 AND (told > 0 OR $4::BOOL)
		RETURNING subscription`, v.ID, idsOf(lines), v.Message, v.ResolvedAt == nil)
	if err != nil || len(ids) == 0 {
		return err
	}
	told := setOf(ids)
	lines = slices.DeleteFunc(slices.Clone(lines), func(l *line) bool { return !told[l.ID] || l.Terminated })
	return v.tell(ctx, tx, v.ID, customersOf(lines))
}

func setOf(ids []string) map[string]bool {
	set := make(map[string]bool, len(ids))
	for _, id := range ids {
		set[id] = true
	}
	return set
}
