package bank

import (
	"cmp"
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/customers/records/payref"
	"meridian/central/office/kit/console"
	"meridian/central/office/kit/jobs"
	"meridian/internal/format/bankfile"
	"meridian/internal/format/charset"
	"meridian/internal/pure/money"
)

// States of an import.
const (
	Draft   = "draft"
	Running = "running"
	Done    = "done"
)

const (
	importJob     = "bank.import"
	stepLines     = 100  // in one transaction
	partLines     = 250  // in one row of a draft
	previewLines  = 5000 // that a preview decides
	draftLifetime = 7 * 24 * time.Hour
)

// Import is an uploaded file.
type Import struct {
	ID        string    `json:"id"`
	Name      string    `json:"name"`
	State     string    `enum:"draft,running,done" json:"state"`
	CreatedAt time.Time `json:"created_at"`
	CreatedBy string    `json:"created_by"`
	File      File      `json:"file"`
	Totals    []Total   `doc:"What the import did with the transactions so far." json:"totals" nullable:"false"`
	Waiting   int       `doc:"Its transactions that are unidentified now." json:"waiting"`
	Job       *jobs.Job `db:"-" doc:"While it runs." json:"job,omitempty"`
}

// File describes the content of an import.
type File struct {
	Format       string             `json:"format"`
	Encoding     string             `doc:"If the upload or its mapping named one." json:"encoding,omitempty"`
	Transactions int                `doc:"Each part of a batch counts." json:"transactions"`
	Statements   []bankfile.Summary `json:"statements"`
	Warnings     []string           `json:"warnings,omitempty"`
}

// Total counts the transactions with one outcome.
type Total struct {
	State    State  `json:"state"`
	Currency string `json:"currency"`
	Count    int    `json:"count"`
	Credits  string `json:"credits"`
	Debits   string `json:"debits"`
}

func tally(totals []Total, lines []*line) []Total {
	for _, l := range lines {
		at := slices.IndexFunc(totals, func(t Total) bool { return t.State == l.State && t.Currency == string(l.Currency) })
		if at < 0 {
			at, totals = len(totals), append(totals, Total{State: l.State, Currency: string(l.Currency), Credits: "0.00", Debits: "0.00"})
		}
		side := &totals[at].Credits
		if totals[at].Count++; l.Amount < 0 {
			side = &totals[at].Debits
		}
		sum, _ := money.Parse(*side)
		*side = (sum + max(l.Amount, -l.Amount)).String()
	}
	return totals
}

// Upload is the request of POST /v1/bank/imports.
type Upload struct {
	Name     string            `doc:"The file's name." json:"name" maxLength:"200"`
	Content  string            `doc:"The file in base64." json:"content"`
	Mapping  string            `doc:"The name of a saved column mapping." json:"mapping,omitempty"`
	Table    *bankfile.Mapping `doc:"A column mapping for this file only." json:"table,omitempty"`
	Encoding string            `doc:"Of the file. The default is the mapping's, else what the file declares, else UTF-8." json:"encoding,omitempty" maxLength:"40"`
	Branch   string            `doc:"The acquired branch into whose bank account it was paid, if the file does not name that account." json:"branch,omitempty" maxLength:"20"`
	Start    bool              `doc:"Import at once, without a preview." json:"start,omitempty"`
}

// parse reads an upload, and splits it into lines. An upload without an encoding gets that of its mapping.
func (s *service) parse(ctx context.Context, tx store.Tx, in *Upload) (*bankfile.File, []*line, error) {
	o := bankfile.Options{Currency: s.Installation.Currency}
	switch {
	case in.Mapping != "" && in.Table != nil:
		return nil, nil, fault.Bad("mapping", in.Mapping, "a saved mapping and columns are both given", "give one of them")
	case in.Table != nil:
		o.Mapping = *in.Table
	case in.Mapping != "":
		saved, err := readMapping(ctx, tx, "mapping", in.Mapping)
		if err != nil {
			return nil, nil, err
		}
		o.Mapping = saved.Table
	}
	if _, err := charset.Named(in.Encoding); err != nil {
		return nil, nil, fault.Bad("encoding", in.Encoding, "this is not an encoding", err.Error())
	}
	in.Encoding = cmp.Or(in.Encoding, o.Encoding)
	o.Encoding = in.Encoding
	data, err := base64.StdEncoding.DecodeString(in.Content)
	if err != nil {
		return nil, nil, fault.Bad("content", "", "the content is not base64", "encode the file's bytes in standard base64")
	}
	f, err := bankfile.Read(ctx, data, o)
	if err != nil {
		return nil, nil, cmp.Or(console.EncodingFault(err), fileFault(err))
	}
	if err := fillCurrency(ctx, tx, f); err != nil {
		return nil, nil, err
	}
	if err := payref.CheckBranch(ctx, tx, in.Branch); err != nil {
		return nil, nil, err
	}
	lines := linesOf(f)
	for _, l := range lines {
		l.Details.Branch = in.Branch
	}
	if err := s.refuseFuture(lines); err != nil {
		return nil, nil, err
	}
	if err := recogniseMisread(ctx, tx, lines, f.Misreadings(ctx, data, o)); err != nil {
		return nil, nil, err
	}
	return f, lines, ctx.Err()
}

// refuseFuture allows for a bank whose day is ahead of the installation's.
func (s *service) refuseFuture(lines []*line) error {
	const earliestZone = 14 * time.Hour
	today := s.Now().UTC().Add(earliestZone).Format(time.DateOnly)
	for _, l := range lines {
		if l.Day > today {
			return fault.Bad("content", "", "the transaction of "+l.Amount.String()+" is dated "+l.Day+", which is in the future",
				"check the order of day and month, or download the statement again without planned transfers")
		}
	}
	return nil
}

func fileFault(err error) error {
	e, ok := errors.AsType[*bankfile.Error](err)
	if !ok {
		return fault.Bad("table", "", err.Error(), "correct the mapping")
	}
	remedy := e.Remedy
	e.Remedy = ""
	if e.Line > 0 {
		return fault.Bad("content", "", "line "+strings.TrimPrefix(e.Error(), ":"), remedy)
	}
	return fault.Bad("content", "", e.Error(), remedy)
}

// fillCurrency serves a file that names no currency on a centre that has no default one.
func fillCurrency(ctx context.Context, tx store.Tx, f *bankfile.File) error {
	if !slices.ContainsFunc(f.Statements, func(s bankfile.Statement) bool { return s.Currency == "" }) {
		return nil
	}
	used, err := db.Values[money.Currency](ctx, tx, "list the accounts' currencies", `SELECT DISTINCT currency FROM published.accounts LIMIT 2`)
	if err != nil {
		return err
	}
	if len(used) != 1 {
		return fault.Bad("content", "", "the file names no currency", "add a currency column, or set default_currency in the centre's configuration")
	}
	for _, list := range [][]bankfile.Statement{f.Statements, f.Former} {
		for i := range list {
			s := &list[i]
			s.Currency = cmp.Or(s.Currency, used[0])
			for j := range s.Entries {
				s.Entries[j].Currency = cmp.Or(s.Entries[j].Currency, used[0])
			}
		}
	}
	return nil
}

func (s *service) upload(ctx context.Context, tx store.Tx, c *api.Call, in Upload) (Import, error) {
	if err := s.DataKey.Err(); err != nil {
		return Import{}, err
	}
	f, lines, err := s.parse(ctx, tx, &in)
	if err != nil {
		return Import{}, err
	}
	id := s.NewID()
	file := File{Format: f.Format, Encoding: in.Encoding, Transactions: len(lines), Warnings: f.Warnings}
	for i := range f.Statements {
		file.Statements = append(file.Statements, f.Statements[i].Summary())
	}
	if err := discardMisreadDrafts(ctx, tx, file); err != nil {
		return Import{}, err
	}
	summary, err := json.Marshal(file)
	if err != nil {
		return Import{}, err
	}
	_, err = db.Exec(ctx, tx, "store a bank import", `INSERT INTO bank_imports (id, name, state, summary, tally, created_at, created_by)
		VALUES ($1, $2, $3, $4, '[]', $5, $6)`, id, in.Name, Draft, string(summary), s.Now(), c.User.Login)
	for n := 0; n*partLines < len(lines) && err == nil; n++ {
		var sealed []byte
		if sealed, err = s.seal("bank import", id+"/"+strconv.Itoa(n), lines[n*partLines:min((n+1)*partLines, len(lines))]); err == nil {
			_, err = db.Exec(ctx, tx, "store a bank import's lines", `INSERT INTO bank_import_parts (import_id, n, sealed) VALUES ($1, $2, $3)`, id, n, sealed)
		}
	}
	if err != nil {
		return Import{}, err
	}
	if c.Object = "bank-import/" + id; in.Start {
		return s.start(ctx, tx, c, byID{id})
	}
	return s.readImport(ctx, tx, id)
}

func (s *service) start(ctx context.Context, tx store.Tx, c *api.Call, in byID) (Import, error) {
	c.Object = "bank-import/" + in.ID
	n, err := db.Exec(ctx, tx, "start a bank import", `UPDATE bank_imports SET state = $2 WHERE id = $1 AND state = $3`, in.ID, Running, Draft)
	if err == nil && n > 0 {
		_, err = s.Jobs.Enqueue(ctx, tx, jobs.Request{Kind: importJob, ID: importJob + "@" + in.ID, Args: in.ID})
	}
	if err != nil {
		return Import{}, err
	}
	return s.readImport(ctx, tx, in.ID)
}

func (s *service) discard(ctx context.Context, tx store.Tx, c *api.Call, in byID) (Import, error) {
	found, err := s.readImport(ctx, tx, in.ID)
	if err != nil {
		return found, err
	}
	if found.State != Draft {
		return found, errStarted(in.ID)
	}
	c.Object = "bank-import/" + in.ID
	return found, deleteDraft(ctx, tx, in.ID)
}

func errStarted(id string) error {
	return fault.New(fault.Conflict, "id", id, "the import has started", "look at its transactions, and undo those that are wrong")
}

func deleteDraft(ctx context.Context, tx store.Tx, id string) error {
	if _, err := db.Exec(ctx, tx, "delete a bank import", `DELETE FROM bank_imports WHERE id = $1`, id); err != nil {
		return err
	}
	return deleteParts(ctx, tx, id)
}

func deleteParts(ctx context.Context, tx store.Tx, id string) error {
	_, err := db.Exec(ctx, tx, "delete a bank import's lines", `DELETE FROM bank_import_parts WHERE import_id = $1`, id)
	return err
}

const selectImports = `SELECT id, name, state, summary::JSONB AS file, tally::JSONB AS totals, created_at, created_by,
	(SELECT count(*) FROM bank_lines AS l WHERE l.import_id = i.id AND l.state = 'unidentified') AS waiting FROM bank_imports AS i`

func (s *service) readImport(ctx context.Context, tx store.Tx, id string) (Import, error) {
	found, err := db.Row[Import](ctx, tx, "read a bank import", selectImports+` WHERE id = $1`, id)
	if errors.Is(err, store.ErrNotFound) {
		return found, fault.Missing("id", id, "the bank import", "take the id from the list of imports")
	}
	if err == nil && found.State == Running {
		var job jobs.Job
		job, err = s.Jobs.Get(ctx, tx, importJob+"@"+id)
		found.Job = &job
	}
	return found, err
}

func (s *service) getImport(ctx context.Context, tx store.Tx, _ *api.Call, in byID) (Import, error) {
	return s.readImport(ctx, tx, in.ID)
}

func (s *service) listImports(ctx context.Context, tx store.Tx, _ *api.Call, in api.Page) (api.List[Import], error) {
	before, id := time.Date(9999, time.January, 1, 0, 0, 0, 0, time.UTC), ""
	if err := db.ParseCursor(in.After, &before, &id); err != nil {
		return api.List[Import]{}, err
	}
	rows, err := db.Rows[Import](ctx, tx, "list bank imports", selectImports+` WHERE (created_at, id) < ($1, $2)
		ORDER BY created_at DESC, id DESC LIMIT $3`, before, id, in.Limit+1)
	return api.ListOf(rows, in.Limit, func(i Import) string { return db.Cursor(i.CreatedAt, i.ID) }), err
}

// draftLines opens the lines of an import that is not done, and lists them by their sources.
func (s *service) draftLines(ctx context.Context, tx store.Tx, id string) (all []line, ids listing, _ error) {
	parts, err := db.Values[[]byte](ctx, tx, "read a bank import's lines", `SELECT sealed FROM bank_import_parts WHERE import_id = $1 ORDER BY n`, id)
	if err != nil {
		return nil, nil, err
	}
	for n, sealed := range parts {
		var part []line
		if err := s.open("bank import", id+"/"+strconv.Itoa(n), sealed, &part); err != nil {
			return nil, nil, err
		}
		all = append(all, part...)
	}
	ids = make(listing, len(all))
	for i := range all {
		all[i].ImportID, all[i].Position = id, i
		ids.add(&all[i])
	}
	return all, ids, nil
}

// copies lets a transaction that runs again start from undecided lines.
func copies(lines []line) []*line { return db.Column(lines, func(l line) *line { return &l }) }

// Preview is what an import would do now.
type Preview struct {
	Examined int     `doc:"The totals cover this many transactions: the first 5000 of a larger file." json:"examined"`
	Totals   []Total `json:"totals" nullable:"false"`
	Items    []Line  `json:"items" nullable:"false"`
	Next     string  `json:"next"`
}

type previewRequest struct {
	ID string `path:"id"`
	api.Page
}

func (s *service) preview(ctx context.Context, tx store.Tx, c *api.Call, in previewRequest) (out Preview, _ error) {
	var from int
	found, err := s.readImport(ctx, tx, in.ID)
	if err := errors.Join(err, db.ParseCursor(in.After, &from)); err != nil {
		return out, err
	}
	if found.State != Draft {
		return out, errStarted(in.ID)
	}
	all, ids, err := s.draftLines(ctx, tx, in.ID)
	if err != nil {
		return out, err
	}
	p, err := s.newPlanner(ctx, tx, c.User, ids)
	if err != nil {
		return out, err
	}
	lines := copies(all[:min(len(all), previewLines)])
	for step := range slices.Chunk(lines, stepLines) {
		if _, err := p.plan(ctx, step); err != nil {
			return out, err
		}
	}
	out.Examined, out.Totals = len(lines), tally([]Total{}, lines)
	for _, l := range p.returned {
		l.State = Returned
	}
	from = min(max(from, 0), len(lines))
	to := min(from+in.Limit, len(lines))
	if to < len(lines) {
		out.Next = db.Cursor(to)
	}
	out.Items, err = views(ctx, tx, lines[from:to])
	return out, err
}

func (s *service) jobs() {
	s.Jobs.Register(jobs.Kind{Name: importJob, Run: s.runImport, Irrevocable: true})
	s.Jobs.ScheduleChore(jobs.Kind{Name: "bank.purge", Run: jobs.Steps(s.purgeDrafts)}, jobs.Every(24*time.Hour))
}

func (s *service) purgeDrafts(ctx context.Context, tx store.Tx, _ *jobs.Job, p *jobs.Progress) error {
	old, err := db.Values[string](ctx, tx, "find an old bank import", `SELECT id FROM bank_imports
		WHERE state = $1 AND created_at < $2 LIMIT 1`, Draft, s.Now().Add(-draftLifetime))
	if p.Finished = len(old) == 0; err != nil || p.Finished {
		return err
	}
	return deleteDraft(ctx, tx, old[0])
}

// runImport stores each step's lines, payments and position in one transaction.
func (s *service) runImport(ctx context.Context, r *jobs.Run) error {
	var id string
	if err := r.Decode(&id); err != nil {
		return err
	}
	var all []line
	var ids listing
	err := s.DB.View(ctx, "bank.load", func(ctx context.Context, tx store.Tx) (err error) {
		all, ids, err = s.draftLines(ctx, tx, id)
		return err
	})
	if err != nil {
		return err
	}
	return jobs.Steps(func(ctx context.Context, tx store.Tx, job *jobs.Job, p *jobs.Progress) error {
		to := min(int(p.Done)+stepLines, len(all))
		lines := copies(all[min(int(p.Done), to):to])
		p.Done, p.Total, p.Finished = int64(to), int64(len(all)), to == len(all)
		if err := s.importLines(ctx, tx, job.CreatedBy, lines, ids); err != nil {
			return fmt.Errorf("import the transactions up to %d: %w", to, err)
		}
		return recordStep(ctx, tx, id, lines, p.Finished)
	})(ctx, r)
}

// importLines books lines within the limits of the user with this login.
func (s *service) importLines(ctx context.Context, tx store.Tx, login string, lines []*line, inFile listing) error {
	user, err := s.Core.Access.PrincipalByLoginTx(ctx, tx, login)
	if err != nil {
		return fmt.Errorf("read the limits of %s: %w", login, err)
	}
	p, err := s.newPlanner(ctx, tx, user, inFile)
	if err != nil {
		return err
	}
	fresh, err := p.plan(ctx, lines)
	if err != nil {
		return err
	}
	if err := s.book(ctx, tx, fresh); err != nil {
		return err
	}
	if err := p.allowance.Save(ctx, tx); err != nil {
		return err
	}
	if err := s.insertLines(ctx, tx, fresh); err != nil {
		return err
	}
	for _, l := range p.changed {
		if err := s.updateLine(ctx, tx, l); err != nil {
			return err
		}
	}
	if err := s.rememberPayers(ctx, tx, fresh); err != nil {
		return err
	}
	return markReturned(ctx, tx, slices.Collect(maps.Keys(p.returned)))
}

func recordStep(ctx context.Context, tx store.Tx, id string, lines []*line, last bool) error {
	totals, err := db.Value[[]Total](ctx, tx, "read a bank import's totals", `SELECT tally::JSONB FROM bank_imports WHERE id = $1`, id)
	if err != nil {
		return err
	}
	text, err := json.Marshal(tally(totals, lines))
	if err != nil {
		return err
	}
	state := Running
	if last {
		if state, err = Done, deleteParts(ctx, tx, id); err != nil {
			return err
		}
	}
	_, err = db.Exec(ctx, tx, "store a bank import's totals", `UPDATE bank_imports SET tally = $2, state = $3 WHERE id = $1`, id, string(text), state)
	return err
}
