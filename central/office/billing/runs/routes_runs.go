package runs

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/kit/jobs"
	"meridian/central/office/kit/readtx"
	"meridian/internal/pure/money"
)

// States of a run.
const (
	Preparing = "preparing" // it collects the regions' usage
	Running   = "running"
	Done      = "done"
	Stopped   = "stopped" // it ended early; a new run bills the rest
)

// States of an account that a run lists.
const (
	Held      = "held"
	Released  = "released"
	Discarded = "discarded"
	Failed    = "failed"
)

// clockSkew is how far ahead of the centre a caller's idea of now may be.
const clockSkew = time.Minute

// Run is a billing run and its progress.
type Run struct {
	ID         string     `json:"id"`
	State      string     `enum:"preparing,running,done,stopped" json:"state"`
	Until      time.Time  `json:"until"`
	Cycles     bool       `doc:"Each account is billed only up to the end of its last cycle before until." json:"cycles"`
	Preview    bool       `doc:"Nothing is issued. The figures say what a real run would do." json:"preview"`
	Scheduled  bool       `json:"scheduled"`
	Accounts   int64      `doc:"How many accounts there are." json:"accounts"`
	Done       int64      `doc:"How many accounts the run has looked at." json:"done"`
	Invoices   int64      `doc:"Invoices and credit notes that were issued." json:"invoices"`
	Held       int64      `doc:"Accounts whose invoice is held as a draft." json:"held"`
	Failed     int64      `doc:"Accounts that could not be billed." json:"failed"`
	Totals     []RunTotal `db:"-" doc:"The sum of the issued documents." json:"totals" nullable:"false"`
	Incomplete []string   `doc:"Regions that may have more usage before until. It goes on the next invoice." json:"incomplete_regions,omitempty"`
	Problem    string     `doc:"Why the run has stopped, or why its last attempt failed." json:"problem,omitempty"`
	CreatedAt  time.Time  `json:"created_at"`
	CreatedBy  string     `json:"created_by,omitempty"`
	FinishedAt *time.Time `json:"finished_at,omitempty"`
}

// RunTotal is what a run has invoiced in one currency.
type RunTotal struct {
	Currency string `json:"currency"`
	Amount   string `json:"amount" needs:"money:read"`
}

// Finished reports whether the run has ended.
func (r *Run) Finished() bool { return r.State == Done || r.State == Stopped }

// RunException is an account that a run left to a person.
type RunException struct {
	Account       string `json:"account"`
	AccountNumber string `json:"account_number,omitempty"`
	Customer      string `json:"customer"`
	CustomerName  string `json:"customer_name" needs:"personal:read"`
	State         string `enum:"held,released,discarded,failed" json:"state"`
	Invoice       string `doc:"The id of the draft, which a released invoice keeps. Absent in a preview." json:"invoice,omitempty"`
	Currency      string `json:"currency"`
	Total         string `json:"total,omitempty" needs:"money:read"`
	Previous      string `doc:"The total of the previous cycle." json:"previous,omitempty" needs:"money:read"`
	Problem       string `json:"problem,omitempty"`
}

// BillingRunRequest is the request to start a billing run.
type BillingRunRequest struct {
	Until   string `doc:"An instant in RFC 3339, or now, which is the default." json:"until,omitempty" maxLength:"50"`
	Cycles  *bool  `doc:"Bill only cycles that have ended, as a scheduled run does. The default is true unless until is given." help:"bill each account only up to the end of its last cycle (default: on, unless --until is given)" json:"cycles,omitempty"`
	Preview bool   `doc:"Issue nothing, and list what would be issued." help:"issue nothing; meridian ctl billing accounts then lists the amounts" json:"preview,omitempty"`
}

type idRef struct {
	ID string `json:"-" path:"id"`
}

type runPage struct {
	api.Page
	ID string `json:"-" path:"id"`
}

func (s *Service) runRoutes() {
	const runs, drafts = "/v1/billing/runs", "/v1/billing/drafts/{id}"
	a := s.env.API
	api.Post(a, nationalOp(runs, "start-billing-run", "Start a billing run, or a preview of one", access.InvoicesIssue), s.startRun)
	readtx.Get(s.env, nationalOp(runs, "list-billing-runs", "List billing runs, newest first", access.InvoicesRead), s.listRuns)
	readtx.Get(s.env, nationalOp(runs+"/{id}", "get-billing-run", "Get a billing run and its progress", access.InvoicesRead), s.getRun)
	readtx.Get(s.env, nationalOp(runs+"/{id}/exceptions", "list-billing-exceptions",
		"List the accounts that a run has held or could not bill", access.InvoicesRead), s.listExceptions)
	readtx.Get(s.env, nationalOp(runs+"/{id}/accounts", "list-billing-preview",
		"List the accounts of a preview, with their amounts", access.InvoicesRead), s.listPreview)
	api.Post(a, nationalOp(runs+"/{id}/stop", "stop-billing-run", "Stop a billing run; its issued invoices stay", access.InvoicesIssue), s.stopRun)
	api.Post(a, nationalOp(drafts+"/release", "release-held-invoice", "Issue a held invoice", access.InvoicesIssue), s.release)
	api.Post(a, nationalOp(drafts+"/discard", "discard-held-invoice", "Delete a held invoice; its charges go on the next one", access.InvoicesIssue), s.discard)
}

// parseUntil reads the instant up to which to bill.
func (s *Service) parseUntil(text string) (time.Time, error) {
	now := s.now()
	if text == "" || text == "now" {
		return now, nil
	}
	until, err := time.Parse(time.RFC3339, text)
	switch {
	case err != nil || until.Unix() <= 0:
		return now, fault.Bad("until", text, "not a valid instant", "write now, or an instant such as 2027-02-01T00:00:00+03:00")
	case until.After(now.Add(clockSkew)):
		return now, fault.Bad("until", text, "this instant is in the future", "use now, or an earlier instant")
	}
	return earlier(until.UTC().Truncate(time.Microsecond), now), nil
}

func (s *Service) startRun(ctx context.Context, tx store.Tx, c *api.Call, in BillingRunRequest) (Run, error) {
	until, err := s.parseUntil(in.Until)
	if err != nil {
		return Run{}, err
	}
	cycles := *cmp.Or(in.Cycles, new(in.Until == ""))
	id, err := s.start(ctx, tx, runRow{Until: until, Cycles: cycles, Preview: in.Preview})
	if err != nil {
		return Run{}, err
	}
	c.Object = "billing-run/" + id
	return readRun(ctx, tx, id)
}

func (s *Service) stopRun(ctx context.Context, tx store.Tx, c *api.Call, in idRef) (Run, error) {
	run, err := readRun(ctx, tx, in.ID)
	if c.Object = "billing-run/" + in.ID; err != nil || run.Finished() {
		return run, err
	}
	return run, stop(ctx, tx, in.ID, "stopped by "+c.User.Login)
}

func (s *Service) getRun(ctx context.Context, tx store.Tx, _ *api.Call, in idRef) (Run, error) {
	return readRun(ctx, tx, in.ID)
}

func (s *Service) listRuns(ctx context.Context, tx store.Tx, _ *api.Call, in struct{ api.Page }) (api.List[Run], error) {
	before, id := time.Date(9999, time.January, 1, 0, 0, 0, 0, time.UTC), ""
	if err := db.ParseCursor(in.After, &before, &id); err != nil {
		return api.List[Run]{}, err
	}
	list, err := readRuns(ctx, tx, `id > '' AND (created_at, id) < ($1, $2) ORDER BY created_at DESC, id DESC LIMIT $3`, before, id, in.Limit+1)
	return api.ListOf(list, in.Limit, func(r Run) string { return db.Cursor(r.CreatedAt, r.ID) }), err
}

func readRun(ctx context.Context, tx store.Tx, id string) (Run, error) {
	list, err := readRuns(ctx, tx, `id = $1`, id)
	if err != nil {
		return Run{}, err
	}
	if len(list) == 0 {
		return Run{}, fault.Missing("id", id, "the billing run", "find it in the list of billing runs")
	}
	return list[0], nil
}

// work is a part of a run with its job. A run without parts yet has one for its first job.
type work struct {
	part
	Started  bool
	JobState jobs.State // empty once the job is purged
	JobError string
}

func readRuns(ctx context.Context, tx store.Tx, condition string, args ...any) ([]Run, error) {
	runs, err := db.Rows[Run](ctx, tx, "read billing runs", `SELECT id, until, cycles, preview, scheduled, accounts, incomplete::JSONB AS incomplete,
		stopped AS problem, created_at, created_by FROM billing_runs WHERE `+condition, args...)
	if err != nil {
		return nil, err
	}
	rows, err := db.Rows[work](ctx, tx, "read the progress of runs",
		`SELECT r.run, p.run IS NOT NULL AS started, coalesce(p.tally, '{}')::JSONB AS tally, p.finished_at,
			coalesce(j.state, '') AS job_state, coalesce(j.error, '') AS job_error
		FROM unnest($1::TEXT[]) AS r (run) LEFT JOIN billing_run_parts AS p ON p.run = r.run LEFT JOIN jobs AS j ON j.id = coalesce(p.job, r.run)`,
		db.Column(runs, func(r Run) string { return r.ID }))
	if err != nil {
		return nil, err
	}
	parts := map[string][]work{}
	for _, w := range rows {
		parts[w.Run] = append(parts[w.Run], w)
	}
	err = addDecidedDrafts(ctx, tx, parts)
	for i := range runs {
		runs[i].sum(parts[runs[i].ID])
	}
	return runs, err
}

// addDecidedDrafts counts the held drafts that staff have released or discarded since, in each run's first part.
func addDecidedDrafts(ctx context.Context, tx store.Tx, parts map[string][]work) error {
	rows, err := db.Rows[struct {
		Run      string
		Currency money.Currency // empty for those that were discarded
		Drafts   int64
		Total    money.Amount
	}](ctx, tx, "count decided drafts", `SELECT x.run, coalesce(i.currency, '') AS currency, count(*) AS drafts,
			coalesce(sum(i.total), 0)::INT8 AS total
		FROM billing_run_items AS x LEFT JOIN published.invoices AS i ON i.id = x.invoice
		WHERE x.run = ANY($1::TEXT[]) AND x.invoice <> '' AND x.problem = '' AND coalesce(i.state, '') <> 'draft'
		GROUP BY x.run, i.currency`, slices.Collect(maps.Keys(parts)))
	for _, r := range rows {
		t := &parts[r.Run][0].Tally
		t.Held -= r.Drafts
		if r.Currency != "" {
			t.Invoices += r.Drafts
			t.addTotal(r.Currency, r.Total)
		}
	}
	return err
}

// sum sets a run's figures and state from its parts.
func (r *Run) sum(parts []work) {
	var all tally
	var end time.Time
	active := ""
	for i := range parts {
		w := &parts[i]
		r.Done, r.Invoices, r.Held, r.Failed = r.Done+w.Tally.Done, r.Invoices+w.Tally.Invoices, r.Held+w.Tally.Held, r.Failed+w.Tally.Failed
		for currency, amount := range w.Tally.Totals {
			all.addTotal(currency, amount)
		}
		switch alive := w.JobState == jobs.Queued || w.JobState == jobs.Running; {
		case w.FinishedAt != nil:
			end = later(end, *w.FinishedAt)
		case !alive:
			r.Problem = cmp.Or(r.Problem, w.JobError, "a job of the run was cancelled")
		case w.Started:
			active, r.Problem = Running, cmp.Or(r.Problem, w.JobError)
		default:
			active, r.Problem = Preparing, cmp.Or(r.Problem, w.JobError)
		}
	}
	r.Until, r.CreatedAt, r.Accounts = r.Until.UTC(), r.CreatedAt.UTC(), max(r.Accounts, r.Done)
	r.Totals = db.Column(slices.Sorted(maps.Keys(all.Totals)), func(c money.Currency) RunTotal {
		return RunTotal{Currency: string(c), Amount: invoices.AmountText(all.Totals[c], c)}
	})
	switch {
	case active != "":
		r.State = active
	case r.Problem != "":
		r.State = Stopped
	default:
		r.State, r.FinishedAt = Done, new(end.UTC())
	}
}

func (s *Service) listExceptions(ctx context.Context, tx store.Tx, _ *api.Call, in runPage) (out api.List[RunException], err error) {
	type row struct {
		item
		Number, Customer, Name, InvoiceState string
		Currency                             money.Currency
	}
	var after string
	if err := db.ParseCursor(in.After, &after); err != nil {
		return out, err
	}
	if _, err := readRun(ctx, tx, in.ID); err != nil {
		return out, err
	}
	rows, err := db.Rows[row](ctx, tx, "list a run's exceptions", `SELECT x.account, x.invoice, coalesce(i.total, x.total) AS total, x.previous, x.problem,
			coalesce(a.number::TEXT, '') AS number, a.customer, a.currency, c.name, coalesce(i.state, '') AS invoice_state
		FROM billing_run_items AS x JOIN published.accounts AS a ON a.id = x.account
		JOIN published.customers AS c ON c.id = a.customer LEFT JOIN published.invoices AS i ON i.id = x.invoice
		WHERE x.run = $1 AND x.account > $2 ORDER BY x.account LIMIT $3`, in.ID, after, in.Limit+1)
	return api.ListOf(db.Column(rows, func(r row) RunException {
		e := RunException{Account: r.Account, AccountNumber: r.Number, Customer: r.Customer, CustomerName: r.Name, State: Released, Invoice: r.Invoice,
			Currency: string(r.Currency), Total: invoices.AmountText(r.Total, r.Currency),
			Previous: invoices.AmountText(r.Previous, r.Currency), Problem: r.Problem}
		switch {
		case r.Problem != "":
			e.State, e.Total, e.Previous = Failed, "", ""
		case r.Invoice == "" || r.InvoiceState == string(invoices.Draft):
			e.State = Held
		case r.InvoiceState == "":
			e.State, e.Invoice = Discarded, ""
		}
		return e
	}), in.Limit, func(e RunException) string { return db.Cursor(e.Account) }), err
}

// takeDraft deletes a held draft, and returns it with its account and the instant up to which it would bill.
func (s *Service) takeDraft(ctx context.Context, tx store.Tx, c *api.Call, id string) (draft *invoices.Invoice, a *account, until time.Time, err error) {
	c.Object = "invoice/" + id
	if draft, err = s.invoices.Load(ctx, tx, id); err != nil {
		return nil, nil, until, err
	}
	if a, err = loadAccount(ctx, tx, draft.Account); err != nil {
		return nil, nil, until, err
	}
	if a.Held != id {
		return nil, nil, until, fault.New(fault.Conflict, "id", id, "this invoice is not held", "correct an issued invoice with a credit note")
	}
	until, a.Held, a.HeldUntil = *a.HeldUntil, "", nil
	if err := saveProgress(ctx, tx, []*account{a}); err != nil {
		return nil, nil, until, err
	}
	return draft, a, until, s.invoices.DeleteDrafts(ctx, tx, []string{id})
}

// release bills the account again. If late charges have changed the total, the person has not seen
// this invoice, so it replaces the draft and stays held.
func (s *Service) release(ctx context.Context, tx store.Tx, c *api.Call, in idRef) (Billed, error) {
	draft, a, until, err := s.takeDraft(ctx, tx, c, in.ID)
	if err != nil {
		return Billed{}, err
	}
	b, err := s.plan(ctx, tx, order{until: until, run: draft.Run}, []*account{a})
	if err != nil {
		return Billed{}, err
	}
	x := b.bills[0]
	if x.err != nil {
		return Billed{}, x.err
	}
	if x.invoice != nil {
		if x.invoice.ID = draft.ID; x.invoice.Total != draft.Total {
			x.outcome = held
		}
	}
	err = s.apply(ctx, tx, b)
	return billedOf(a, x.invoice), err
}

// discard leaves the draft's charges unbilled, and counts its period as done.
func (s *Service) discard(ctx context.Context, tx store.Tx, c *api.Call, in idRef) (Billed, error) {
	_, a, until, err := s.takeDraft(ctx, tx, c, in.ID)
	if err != nil {
		return Billed{}, err
	}
	a.BilledUntil = later(a.BilledUntil, until)
	return billedOf(a, nil), saveProgress(ctx, tx, []*account{a})
}
