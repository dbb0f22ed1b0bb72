package runs

import (
	"context"
	"encoding/json"
	"errors"
	"strings"
	"time"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/billing/entities"
	"meridian/central/office/kit/jobs"
	"meridian/internal/pure/money"
)

// Kinds of jobs.
const (
	prepareJob = "billing.run"
	partJob    = "billing.part"
	finalJob   = "billing.final"
	missedJob  = "billing.missed"
)

const (
	// batchSize is how many accounts one transaction bills. Each has about 30 rows of charges.
	batchSize = 200
	// maxParts is how many jobs share a run.
	maxParts = 8
	// batchesPerJob is how long a job keeps its worker. The part then goes to the back of the queue, so
	// that other jobs and other servers get their turn.
	batchesPerJob = 20
	maxProblem    = 500 // bytes of an account's error that are kept
)

// runRow is a row of billing_runs.
type runRow struct {
	ID                         string
	Until                      time.Time
	Cycles, Preview, Scheduled bool
	Stopped                    string
}

func readRunRow(ctx context.Context, tx store.Tx, id string) (runRow, error) {
	return db.Row[runRow](ctx, tx, "read a billing run", `SELECT id, until, cycles, preview, scheduled, stopped FROM billing_runs WHERE id = $1`, id)
}

// tally counts what became of the accounts of a part.
type tally struct {
	Done     int64                           `json:"done"`
	Invoices int64                           `json:"invoices"`
	Held     int64                           `json:"held"`
	Failed   int64                           `json:"failed"`
	Totals   map[money.Currency]money.Amount `json:"totals"`
}

func (t *tally) addTotal(currency money.Currency, amount money.Amount) {
	if t.Totals == nil {
		t.Totals = map[money.Currency]money.Amount{}
	}
	t.Totals[currency] += amount
}

// part is a row of billing_run_parts.
type part struct {
	Run                       string
	Part                      int64
	AfterAccount, LastAccount string
	Job                       string
	Tally                     tally
	FinishedAt                *time.Time
}

type partRef struct {
	Run  string `json:"run"`
	Part int64  `json:"part"`
}

// start stores a run and enqueues its first job, which has the run's id.
func (s *Service) start(ctx context.Context, tx store.Tx, r runRow) (id string, err error) {
	if err := checkProjections(ctx, tx); err != nil {
		return "", err
	}
	id = s.env.NewID()
	user, _ := access.PrincipalFrom(ctx)
	if _, err := db.Exec(ctx, tx, "store a billing run", `INSERT INTO billing_runs (id, until, cycles, preview, scheduled, created_at, created_by)
		VALUES ($1, $2, $3, $4, $5, $6, $7)`, id, r.Until, r.Cycles, r.Preview, r.Scheduled, s.now(), user.Login); err != nil {
		return "", err
	}
	_, err = s.env.Jobs.Enqueue(ctx, tx, jobs.Request{Kind: prepareJob, ID: id})
	return id, err
}

// prepareRun collects the regions' usage, and divides the accounts among jobs.
func (s *Service) prepareRun(ctx context.Context, job *jobs.Run) error {
	run, err := store.Read(ctx, s.env.DB, "billing.run", func(ctx context.Context, tx store.Tx) (runRow, error) { return readRunRow(ctx, tx, job.ID) })
	if err != nil {
		return err
	}
	if run.Preview {
		if err := forgetPreviews(ctx, job); err != nil {
			return err
		}
	}
	incomplete, err := s.collect(ctx, run.Until, runWait, nil)
	if err != nil {
		return err
	}
	if err := job.Commit(ctx, func(ctx context.Context, tx store.Tx, _ *jobs.Job, _ *jobs.Progress) error {
		text, _ := json.Marshal(incomplete) // strings always encode
		_, err := db.Exec(ctx, tx, "note incomplete regions", `UPDATE billing_runs SET incomplete = $2 WHERE id = $1`, run.ID, string(text))
		return err
	}); err != nil {
		return err
	}
	var count int64
	bounds, err := store.Read(ctx, s.env.DB, "billing.divide", func(ctx context.Context, tx store.Tx) (bounds []string, err error) {
		if count, err = db.Value[int64](ctx, tx, "count accounts", `SELECT count(*) FROM published.accounts WHERE id > ''`); err != nil {
			return nil, err
		}
		return divide(ctx, tx, count)
	})
	if err != nil {
		return err
	}
	return job.Commit(ctx, func(ctx context.Context, tx store.Tx, _ *jobs.Job, progress *jobs.Progress) error {
		for i, last := range bounds[1:] {
			p := part{Run: run.ID, Part: int64(i), AfterAccount: bounds[i], LastAccount: last}
			if err := s.enqueuePart(ctx, tx, &p); err != nil {
				return err
			}
			if err := savePart(ctx, tx, &p); err != nil {
				return err
			}
		}
		progress.Finished = true
		_, err := db.Exec(ctx, tx, "note a run's size", `UPDATE billing_runs SET accounts = $2 WHERE id = $1`, run.ID, count)
		return err
	})
}

// divide returns the account ids between parts of equal size. The first and the last are empty.
func divide(ctx context.Context, tx store.Tx, count int64) ([]string, error) {
	parts, bounds := min(count/batchSize+1, maxParts), []string{""}
	for range parts - 1 {
		id, err := db.Value[string](ctx, tx, "divide accounts", `SELECT id FROM published.accounts WHERE id > $1
			ORDER BY id LIMIT 1 OFFSET $2`, bounds[len(bounds)-1], count/parts-1)
		if err != nil {
			return nil, err
		}
		bounds = append(bounds, id)
	}
	return append(bounds, ""), nil
}

func (s *Service) enqueuePart(ctx context.Context, tx store.Tx, p *part) error {
	p.Job = s.env.NewID()
	_, err := s.env.Jobs.Enqueue(ctx, tx, jobs.Request{Kind: partJob, ID: p.Job, Args: partRef{p.Run, p.Part}})
	return err
}

func savePart(ctx context.Context, tx store.Tx, p *part) error {
	text, err := json.Marshal(p.Tally)
	if err != nil {
		return err
	}
	_, err = db.Exec(ctx, tx, "store a run's progress", `INSERT INTO billing_run_parts (run, part, after_account, last_account, job, tally, finished_at)
		VALUES ($1, $2, $3, $4, $5, $6, $7) ON CONFLICT (run, part) DO UPDATE SET after_account = excluded.after_account, job = excluded.job,
			tally = excluded.tally, finished_at = excluded.finished_at`, p.Run, p.Part, p.AfterAccount, p.LastAccount, p.Job, string(text), p.FinishedAt)
	return err
}

// worker bills one part, a batch in each transaction.
type worker struct {
	*Service
	partRef
	size    int
	broken  map[string]error // accounts that made a transaction fail
	batches int
	ahead   *planned // nil once an attempt has used it

	// The last attempt sets these.
	tried    []string
	finished bool
}

// billPart is the job of a part. When a batch fails it tries smaller ones, until it has found the account.
func (s *Service) billPart(ctx context.Context, job *jobs.Run) error {
	w := worker{Service: s, size: batchSize, broken: map[string]error{}}
	if err := job.Decode(&w.partRef); err != nil {
		return err
	}
	for {
		w.planAhead(ctx)
		err := w.commit(ctx, job, w.step)
		switch {
		case err == nil && w.finished:
			return nil
		case err == nil:
			w.size, w.batches = min(2*w.size, batchSize), w.batches+1
		case errors.Is(err, errRebuilding) || errors.Is(err, entities.ErrUnconfirmed):
			problem := problemOf(err)
			if err := job.Commit(ctx, func(ctx context.Context, tx store.Tx, _ *jobs.Job, _ *jobs.Progress) error {
				return stop(ctx, tx, w.Run, problem)
			}); err != nil {
				return err
			}
		case store.CauseOf(err) == store.Contended: // another server is issuing; renew the lease and try again
			if err := job.Commit(ctx, func(context.Context, store.Tx, *jobs.Job, *jobs.Progress) error { return nil }); err != nil {
				return err
			}
		case ctx.Err() != nil || len(w.tried) == 0 || notOfAccount(err):
			return err
		case len(w.tried) > 1:
			w.size = max(len(w.tried)/4, 1)
		case w.broken[w.tried[0]] == nil:
			w.broken[w.tried[0]] = err
		default:
			return err
		}
	}
}

// notOfAccount reports whether an error would have met any account.
func notOfAccount(err error) bool {
	var unknown *store.UnknownOutcomeError
	return errors.Is(err, jobs.ErrLost) || errors.Is(err, store.ErrUnavailable) || errors.As(err, &unknown)
}

// commit runs a job's step when no other batch of this server is running.
func (s *Service) commit(ctx context.Context, job *jobs.Run, step jobs.Step) error {
	select {
	case s.issuing <- struct{}{}:
		defer func() { <-s.issuing }()
		return job.Commit(ctx, step)
	case <-ctx.Done():
		return ctx.Err()
	}
}

// next reads the run, the part and the accounts of its next batch.
func (w *worker) next(ctx context.Context, tx store.Tx) (run runRow, p part, ids []string, err error) {
	if run, err = readRunRow(ctx, tx, w.Run); err != nil {
		return run, p, nil, err
	}
	p, err = db.Row[part](ctx, tx, "read a run's progress",
		`SELECT run, part, after_account, last_account, job, tally::JSONB AS tally
		FROM billing_run_parts WHERE run = $1 AND part = $2`, w.Run, w.Part)
	if err != nil || run.Stopped != "" {
		return run, p, nil, err
	}
	ids, err = db.Values[string](ctx, tx, "list accounts to bill",
		`SELECT id FROM (SELECT id FROM published.accounts WHERE id > $1 ORDER BY id LIMIT $2) AS a
		WHERE $3::TEXT = '' OR id <= $3::TEXT ORDER BY id`, p.AfterAccount, w.size, p.LastAccount)
	return run, p, ids, err
}

func (w *worker) step(ctx context.Context, tx store.Tx, _ *jobs.Job, progress *jobs.Progress) error {
	run, p, ids, err := w.next(ctx, tx)
	if w.tried = ids; err != nil {
		return err
	}
	if len(w.tried) > 0 {
		if err := w.billNext(ctx, tx, &run, &p.Tally); err != nil {
			return err
		}
		p.AfterAccount, progress.Done = w.tried[len(w.tried)-1], progress.Done+int64(len(w.tried))
	}
	if len(w.tried) < w.size {
		p.FinishedAt, progress.Finished = new(w.now()), true
	} else if w.batches+1 >= batchesPerJob {
		if err := w.enqueuePart(ctx, tx, &p); err != nil {
			return err
		}
		progress.Finished = true
	}
	w.finished = progress.Finished
	return savePart(ctx, tx, &p)
}

// billNext bills the accounts in w.tried, and records the outcomes.
func (w *worker) billNext(ctx context.Context, tx store.Tx, run *runRow, t *tally) error {
	var ids []string
	var items []item
	for _, id := range w.tried {
		if err := w.broken[id]; err != nil {
			items, t.Failed = append(items, item{Account: id, Problem: problemOf(err)}), t.Failed+1
		} else {
			ids = append(ids, id)
		}
	}
	b, err := w.currentPlan(ctx, tx, run, ids)
	if err != nil {
		return err
	}
	if !run.Preview {
		if err := w.apply(ctx, tx, b); err != nil {
			return err
		}
	}
	t.Done += int64(len(w.tried))
	for _, x := range b.bills {
		switch x.outcome {
		case issued:
			t.Invoices++
			t.addTotal(x.Currency, x.invoice.Total)
		case held: // in a preview, Held stays empty
			items, t.Held = append(items, item{Account: x.ID, Invoice: x.Held, Total: x.invoice.Total, Previous: x.Baseline}), t.Held+1
		case waiting:
			items, t.Held = append(items, item{Account: x.ID, Invoice: x.Held, Previous: x.Baseline}), t.Held+1
		case failed:
			items, t.Failed = append(items, item{Account: x.ID, Problem: problemOf(x.err)}), t.Failed+1
		default:
		}
	}
	if run.Preview {
		if err := savePreview(ctx, tx, run.ID, b, items); err != nil {
			return err
		}
	}
	return saveItems(ctx, tx, run.ID, items)
}

// item is a row of billing_run_items.
type item struct {
	Account, Invoice string
	Total, Previous  money.Amount
	Problem          string
}

func saveItems(ctx context.Context, tx store.Tx, run string, items []item) error {
	if len(items) == 0 {
		return nil
	}
	const columns = `account, invoice, total, previous, problem`
	_, err := db.Exec(ctx, tx, "list a run's exceptions", `INSERT INTO billing_run_items (run, `+columns+`) SELECT $1::TEXT, `+columns+`
		FROM unnest($2::TEXT[], $3::TEXT[], $4::INT8[], $5::INT8[], $6::TEXT[]) AS t (`+columns+`)`, run,
		db.Column(items, func(i item) string { return i.Account }), db.Column(items, func(i item) string { return i.Invoice }),
		db.Column(items, func(i item) int64 { return int64(i.Total) }), db.Column(items, func(i item) int64 { return int64(i.Previous) }),
		db.Column(items, func(i item) string { return i.Problem }))
	return err
}

// problemOf says what went wrong and, if it is known, what to do.
func problemOf(err error) string {
	text := err.Error()
	if f, ok := errors.AsType[*fault.Error](err); ok {
		text = strings.TrimSuffix(f.Message+": "+f.Remedy, ": ")
	}
	return strings.ToValidUTF8(strings.ReplaceAll(text[:min(len(text), maxProblem)], "\x00", ""), "")
}

// stop makes a run's parts end at their next batch.
func stop(ctx context.Context, tx store.Tx, run, why string) error {
	_, err := db.Exec(ctx, tx, "stop a billing run", `UPDATE billing_runs SET stopped = $2 WHERE id = $1 AND stopped = ''`, run, why)
	return err
}
