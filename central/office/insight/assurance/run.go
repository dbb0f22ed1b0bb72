package assurance

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"log/slog"
	"slices"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/kit/jobs"
	"meridian/central/office/kit/jobs/long"
	"meridian/central/office/platform/projection"
	"meridian/internal/pure/money"
	"meridian/internal/web"
)

const (
	runJob = "assurance.run"
	// maxFindings is the most that one rule stores in a run. The largest are kept, and the rule shows a problem.
	maxFindings = 10_000
	// fixedFor is longer than any rule looks back for events. What is still found then was not fixed.
	fixedFor = 35 * day
)

// finding is one result of a rule. Its subject, currency and Key tell it from the rule's others.
type finding struct {
	CaseEvidence
	Key      string
	Amount   money.Amount
	Currency money.Currency
}

func (f finding) key() string { return f.Subject + "\n" + string(f.Currency) + "\n" + f.Key }

// scan is one run of the rules.
type scan struct {
	*service
	now   time.Time
	plans []*plan

	progress progress
	scope    *scope // nil for everything

	versions versions
	excesses []invoices.Excess // nil until a rule has read them
	fees     []finding         // likewise; an undercharge is negative
}

func (s *scan) ago(d time.Duration) time.Time { return s.now.Add(-d) }

// query runs one statement on the pool for reports.
func query[T any](ctx context.Context, s *scan, sql string, args ...any) ([]T, error) {
	return store.Read(ctx, s.Reports, "assurance.scan", func(ctx context.Context, tx store.Tx) ([]T, error) {
		return db.Rows[T](ctx, tx, "apply an assurance rule", sql, args...)
	})
}

// run commits each rule by itself, so a restart continues with the next one.
func (s *service) run(ctx context.Context, r *jobs.Run) error {
	sc, all := &scan{service: s, now: s.Now().UTC(), versions: versions{}}, rules()
	if err := sc.readPlans(ctx); err != nil {
		return err
	}
	if err := long.Do(ctx, r, sc.readScope); err != nil {
		return err
	}
	fromStart := r.Done == 0 // otherwise some rules have not seen what has changed since the first attempt
	for i := r.Done; i < int64(len(all)); i++ {
		var found []finding
		var problem string
		if err := long.Do(ctx, r, func(ctx context.Context) (err error) {
			found, problem, err = sc.apply(ctx, &all[i])
			return errors.Join(err, ctx.Err())
		}); err != nil {
			return err
		}
		if err := r.Commit(ctx, func(ctx context.Context, tx store.Tx, _ *jobs.Job, p *jobs.Progress) error {
			p.Done, p.Total = i+1, int64(len(all))
			err := sc.record(ctx, tx, all[i].name, found, problem)
			if err == nil && fromStart && p.Done == p.Total {
				err = sc.saveProgress(ctx, tx)
			}
			return err
		}); err != nil {
			return err
		}
	}
	return nil
}

// apply runs one rule. Its failure is a problem to show, and does not stop the others.
func (s *scan) apply(ctx context.Context, r *rule) (found []finding, problem string, _ error) {
	if off, err := query[struct{ Rule string }](ctx, s, `SELECT rule FROM assurance_rules WHERE rule = $1 AND disabled`, r.name); err != nil || len(off) > 0 {
		return nil, web.Mark("Turned off"), err
	}
	if rebuilding, err := store.Read(ctx, s.DB, "assurance.ready", projection.Rebuilding); err != nil || rebuilding {
		return nil, web.Mark("Not checked: usage data was being rebuilt"), err
	}
	found, err := r.find(s, ctx)
	if err != nil {
		s.Log.Error("an assurance rule failed", slog.String("rule", r.name), slog.Any("error", err))
		return nil, web.Mark("The check failed: see the centre's log"), nil
	}
	if len(found) > maxFindings {
		// Every finding of these rules must be listed in the end.
		if slices.Contains([]string{misdirectedTransfer, doubledTransfer, beyondSpeed,
			overchargedFees, underchargedFees, imposedTerm, wrongEntity, falseWrap}, r.name) {
			if found, err = s.withoutCases(ctx, r.name, found); err != nil {
				return nil, "", err
			}
		}
		slices.SortFunc(found, func(a, b finding) int {
			return cmp.Or(cmp.Compare(max(b.Amount, -b.Amount), max(a.Amount, -a.Amount)), cmp.Compare(a.Subject, b.Subject))
		})
		return found[:min(len(found), maxFindings)], web.Mark("Too many findings: only the largest became cases"), nil
	}
	return found, "", nil
}

// record turns a rule's findings into cases. An open case keeps the evidence of its largest amount, because evidence
// ages out of a rule's period while the loss remains.
func (s *scan) record(ctx context.Context, tx store.Tx, rule string, found []finding, problem string) error {
	owner, err := db.Value[string](ctx, tx, "note a rule's run", `INSERT INTO assurance_rules (rule, checked_at, problem) VALUES ($1, $2, $3)
		ON CONFLICT (rule) DO UPDATE SET checked_at = excluded.checked_at, problem = excluded.problem RETURNING owner`, rule, s.now, problem)
	if err != nil {
		return err
	}
	if problem == "" {
		if _, err := db.Exec(ctx, tx, "release the keys of closed cases", `UPDATE assurance_cases SET key = id
			WHERE rule = $1 AND key <> id AND (outcome <> '' AND NOT found OR outcome = 'fixed' AND closed_at < $2)`, rule, s.ago(fixedFor)); err != nil {
			return err
		}
		if _, err := db.Exec(ctx, tx, "clear cases", `UPDATE assurance_cases SET found = false WHERE rule = $1 AND found`, rule); err != nil {
			return err
		}
	}
	evidence := make([]string, len(found))
	for i := range found {
		text, err := json.Marshal(found[i].CaseEvidence)
		if err != nil {
			return err
		}
		evidence[i] = string(text)
	}
	const grown = `c.outcome = '' AND abs(excluded.amount) >= abs(c.amount)`
	_, err = db.Exec(ctx, tx, "store cases", `INSERT INTO assurance_cases AS c (rule, owner, opened_at, id, key, evidence, amount, currency)
		SELECT DISTINCT ON (key) $1::TEXT, $2::TEXT, $3::TIMESTAMPTZ, id, key, evidence::JSONB, amount, currency
		FROM unnest($4::TEXT[], $5::TEXT[], $6::TEXT[], $7::INT8[], $8::TEXT[]) AS t (id, key, evidence, amount, currency)
		ON CONFLICT (rule, key) DO UPDATE SET found = true, amount = CASE WHEN `+grown+` THEN excluded.amount ELSE c.amount END,
			evidence = CASE WHEN `+grown+` THEN excluded.evidence ELSE c.evidence END`,
		rule, owner, s.now, db.Column(found, func(finding) string { return s.NewID() }), db.Column(found, finding.key), evidence,
		db.Column(found, func(f finding) int64 { return int64(f.Amount) }), db.Column(found, func(f finding) string { return string(f.Currency) }))
	return err
}
