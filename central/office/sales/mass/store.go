package mass

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/kit/jobs"
	"meridian/internal/pure/money"
)

// change is a mass change as it is stored.
type change struct {
	MassChange
	List, Filter string
	Actor        string // the id of the user in whose name the job acts

	Author, Approver string // the logins under which its give-aways are recorded
	NeedsApproval    string // the rule of give-aways that a row has met in the preview
}

const selectChanges = `SELECT id, number, terms::JSONB AS terms, list, filter, regions, actor, job, problem, customers,
	created_by, created_at, from_file::JSONB AS from_file, author, approver, needs_approval, `

// shownState finds the state of a change that has no row left to wait for, even if it was put on hold: Done, or Cancelled
// if all its rows were withdrawn meanwhile. Jobs read the stored state, so that they do not conflict over each other's rows.
const shownState = `CASE WHEN state NOT IN ('running', 'paused') OR EXISTS (SELECT 1 FROM mass_rows AS r
		WHERE r.mass_change = c.id AND r.state IN ('ready', 'held', 'sent', 'scheduled')) THEN state
	WHEN state = 'paused' AND NOT EXISTS (SELECT 1 FROM mass_rows AS r
		WHERE r.mass_change = c.id AND r.state IN ('done', 'failed')) THEN 'cancelled'
	ELSE 'done' END AS state`

// lockChange reads a change, and keeps others from working on it until the transaction ends.
func lockChange(ctx context.Context, tx store.Tx, id string) (change, error) {
	return db.Row[change](ctx, tx, "lock a mass change", selectChanges+`state FROM mass_changes WHERE id = $1 FOR UPDATE`, id)
}

// visible is the condition that a user with the regions $1, or without a limit, may see a change.
const visible = `(coalesce(cardinality($1::TEXT[]), 0) = 0 OR cardinality(regions) > 0 AND regions <@ $1::TEXT[])`

func readChange(ctx context.Context, tx store.Tx, user access.Principal, id string) (change, error) {
	c, err := db.Row[change](ctx, tx, "read a mass change",
		selectChanges+shownState+` FROM mass_changes AS c WHERE `+visible+` AND id = $2`, user.Regions, id)
	if errors.Is(err, store.ErrNotFound) {
		return c, fault.Missing("id", id, "the mass change", "find it in the list of mass changes")
	}
	return c, err
}

func saveChange(ctx context.Context, tx store.Tx, c *change) error {
	terms, err := json.Marshal(struct {
		MassTerms
		OwnBills bool `json:"own_bills"` // release 0.4.0 compared list prices instead
	}{c.Terms, true})
	if err != nil {
		return fmt.Errorf("encode mass change %s: %w", c.ID, err)
	}
	file, err := json.Marshal(c.FromFile)
	if err != nil {
		return fmt.Errorf("encode the file of mass change %s: %w", c.ID, err)
	}
	_, err = db.Exec(ctx, tx, "save a mass change", `INSERT INTO mass_changes
		(id, state, list, filter, actor, job, problem, customers, number, terms, regions, created_by, created_at, from_file,
			author, approver, needs_approval)
		VALUES ($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11::TEXT[], $12, $13, $14, $15, $16, $17) ON CONFLICT (id)
		DO UPDATE SET state = $2, list = $3, filter = $4, actor = $5, job = $6, problem = $7, customers = $8,
			author = $15, approver = $16, needs_approval = $17`,
		c.ID, c.State, c.List, c.Filter, c.Actor, c.Job, c.Problem, c.Customers,
		c.Number, string(terms), append([]string{}, c.Regions...), c.CreatedBy, c.CreatedAt, string(file),
		c.Author, c.Approver, c.NeedsApproval)
	return err
}

// handOver saves a change with a new job. Any earlier job of the change stops at its next step.
func (s *service) handOver(ctx context.Context, tx store.Tx, c *change, kind string, at time.Time) error {
	c.Job = s.NewID()
	if _, err := s.Jobs.Enqueue(ctx, tx, jobs.Request{ID: c.Job, Kind: kind, Args: c.ID, RunAt: at}); err != nil {
		return err
	}
	return saveChange(ctx, tx, c)
}

// row is one customer, account or service of a change.
type row struct {
	MassChange, Unit                string
	Line                            int64 // of a file
	Customer, Account, Subscription string
	Region, Currency                string
	Offering, Target                string // the plan at the preview, and the new one
	State, Note                     string
	Amount, Monthly                 money.Amount // see MassTotal
	Command, SalesOrder             string       // what the single action has placed
	EffectiveAt                     time.Time    // zero while it is to take effect at once
	DueAt                           time.Time    // when the row next needs work
}

const (
	fixedColumns = `mass_change, unit, line, customer, account, subscription, region, currency, offering, target`
	rowColumns   = fixedColumns + `, state, note, amount, monthly, command, sales_order, effective_at, due_at`
)

// nextRows reads a change's first rows in a state.
func nextRows(ctx context.Context, tx store.Tx, id, state string, limit int) ([]row, error) {
	return db.Rows[row](ctx, tx, "read the next rows of a mass change", `SELECT `+rowColumns+` FROM mass_rows
		WHERE mass_change = $1 AND state = $2 ORDER BY due_at, unit LIMIT $3`, id, state, limit)
}

// writeRows inserts rows, and returns how many it wrote. conflict says what happens to one that exists.
func writeRows(ctx context.Context, tx store.Tx, rows []row, conflict string) (int64, error) {
	if len(rows) == 0 {
		return 0, nil
	}
	text := func(get func(row) string) []string { return db.Column(rows, get) }
	return db.Exec(ctx, tx, "save the rows of a mass change", `INSERT INTO mass_rows (`+rowColumns+`)
		SELECT `+rowColumns+` FROM unnest($1::TEXT[], $2::TEXT[], $3::INT8[], $4::TEXT[], $5::TEXT[], $6::TEXT[],
			$7::TEXT[], $8::TEXT[], $9::TEXT[], $10::TEXT[], $11::TEXT[], $12::TEXT[], $13::INT8[], $14::INT8[],
			$15::TEXT[], $16::TEXT[], $17::TIMESTAMPTZ[], $18::TIMESTAMPTZ[]) AS t (`+rowColumns+`)
		ON CONFLICT (mass_change, unit) `+conflict,
		text(func(r row) string { return r.MassChange }), text(func(r row) string { return r.Unit }),
		db.Column(rows, func(r row) int64 { return r.Line }), text(func(r row) string { return r.Customer }),
		text(func(r row) string { return r.Account }), text(func(r row) string { return r.Subscription }),
		text(func(r row) string { return r.Region }), text(func(r row) string { return r.Currency }),
		text(func(r row) string { return r.Offering }), text(func(r row) string { return r.Target }),
		text(func(r row) string { return r.State }), text(func(r row) string { return r.Note }),
		db.Column(rows, func(r row) int64 { return int64(r.Amount) }),
		db.Column(rows, func(r row) int64 { return int64(r.Monthly) }),
		text(func(r row) string { return r.Command }), text(func(r row) string { return r.SalesOrder }),
		db.Column(rows, func(r row) time.Time { return r.EffectiveAt }),
		db.Column(rows, func(r row) time.Time { return r.DueAt }))
}

func saveRows(ctx context.Context, tx store.Tx, rows []row) error {
	_, err := writeRows(ctx, tx, rows, `DO UPDATE SET state = excluded.state, note = excluded.note,
		amount = excluded.amount, monthly = excluded.monthly, command = excluded.command,
		sales_order = excluded.sales_order, effective_at = excluded.effective_at, due_at = excluded.due_at`)
	return err
}

// purge deletes changes after two years, and those that nobody started after 30 days.
func (s *service) purge(ctx context.Context, tx store.Tx, _ *jobs.Job, p *jobs.Progress) error {
	old, err := db.Values[string](ctx, tx, "find an old mass change", `SELECT id FROM mass_changes WHERE number > 0
		AND (created_at < $1 OR created_at < $2 AND state IN ('previewing', 'ready', 'failed')) ORDER BY number LIMIT 1`,
		s.Now().AddDate(-2, 0, 0), s.Now().AddDate(0, 0, -30))
	if p.Finished = len(old) == 0; p.Finished {
		return err
	}
	n, err := db.Exec(ctx, tx, "delete old rows", `DELETE FROM mass_rows WHERE mass_change = $1
		AND unit IN (SELECT unit FROM mass_rows WHERE mass_change = $1 LIMIT $2)`, old[0], WriteBatch)
	if p.Done += n; err != nil || n > 0 {
		return err
	}
	if err := dropKeys(ctx, tx, old[0], allLines); err != nil {
		return err
	}
	_, err = db.Exec(ctx, tx, "delete an old mass change", `DELETE FROM mass_changes WHERE id = $1`, old[0])
	return err
}
