package dealers

import (
	"context"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/kit/hold"
	"meridian/central/office/kit/jobs"
	"meridian/internal/pure/money"
)

// States of a statement.
const (
	stateDue     = "due"
	statePaid    = "paid"
	stateCarried = "carried"
)

const (
	monthLayout = "2006-01"
	closeBatch  = 2000 // lines in one transaction
)

// Statement is a dealer's commission for a month that is over. Only the record of its payment is added later.
type Statement struct {
	Dealer     string     `json:"dealer"`
	DealerName string     `json:"dealer_name"`
	Month      string     `json:"month"`
	Total      string     `json:"total"`
	Currency   string     `json:"currency"`
	State      string     `doc:"A total that is not positive is carried to the next statement." enum:"due,paid,carried" json:"state"`
	ClosedAt   time.Time  `json:"closed_at"`
	PaidAt     *time.Time `json:"paid_at,omitempty"`
	PaidBy     string     `json:"paid_by,omitempty"`
	Reference  string     `doc:"Of the payment to the dealer." json:"reference,omitempty"`
}

func (s *Service) monthOf(now time.Time) (start, end time.Time) {
	year, month, _ := now.In(s.zone).Date()
	start = time.Date(year, month, 1, 0, 0, 0, 0, s.zone)
	return start, start.AddDate(0, 1, 0)
}

// closeStep closes the month before the job's period, one dealer at a time. The statement is written after its last
// line has been assigned. A line that commits later waits for the next statement.
func (s *Service) closeStep(ctx context.Context, tx store.Tx, job *jobs.Job, p *jobs.Progress) error {
	var end time.Time
	if err := job.Decode(&end); err != nil {
		return err
	}
	month := end.In(s.zone).AddDate(0, 0, -1).Format(monthLayout)
	next, err := db.Rows[Dealer](ctx, tx, "find a dealer to close", `SELECT code, name, currency FROM dealers AS d
		WHERE code > $1 AND NOT EXISTS (SELECT 1 FROM dealer_statements WHERE dealer = d.code AND month = $2) ORDER BY code LIMIT 1`, p.Checkpoint, month)
	if p.Finished = len(next) == 0; p.Finished {
		return err
	}
	d := &next[0]
	moved, err := db.Exec(ctx, tx, "put commission on a statement", `UPDATE dealer_commissions SET month = $2 WHERE dealer = $1 AND month = '' AND (at, id) IN (
		SELECT at, id FROM dealer_commissions WHERE dealer = $1 AND month = '' AND at < $3 ORDER BY at, id LIMIT $4)`, d.Code, month, end, closeBatch)
	if err != nil || moved == closeBatch {
		return err
	}
	p.Checkpoint, p.Done = d.Code, p.Done+1
	total, err := db.Value[*int64](ctx, tx, "sum a statement", `SELECT sum(amount)::INT8 FROM dealer_commissions
		WHERE dealer = $1 AND month = $2`, d.Code, month)
	if err != nil || total == nil { // a month without lines has no statement
		return err
	}
	state := stateDue
	if *total <= 0 {
		state = stateCarried
	}
	if _, err := db.Exec(ctx, tx, "close a statement", `INSERT INTO dealer_statements (dealer, month, dealer_name, currency, total, state, closed_at)
		VALUES ($1, $2, $3, $4, $5, $6, $7)`, d.Code, month, d.Name, string(d.Currency), *total, state, s.env.Now()); err != nil || *total >= 0 {
		return err
	}
	return s.addLine(ctx, tx, line{Dealer: d.Code, At: end, Kind: kindCarried, Note: month, Amount: money.Amount(*total)})
}

func readStatements(ctx context.Context, tx store.Tx, where string, args ...any) ([]Statement, error) {
	type row struct {
		Statement
		Amount money.Amount
	}
	rows, err := db.Rows[row](ctx, tx, "read dealers' statements",
		`SELECT dealer, dealer_name, month, total AS amount, currency, state, closed_at, paid_at, paid_by, reference
		FROM dealer_statements WHERE `+where, args...)
	return db.Column(rows, func(r row) Statement {
		r.Total = invoices.AmountText(r.Amount, money.Currency(r.Currency))
		return r.Statement
	}), err
}

type statementFilter struct {
	api.Page
	Dealer string `doc:"A dealer's code." query:"dealer"`
	State  string `enum:"due,paid,carried" query:"state"`
}

func listStatements(ctx context.Context, tx store.Tx, _ *api.Call, in statementFilter) (api.List[Statement], error) {
	month, dealer := "9999", ""
	if err := db.ParseCursor(in.After, &month, &dealer); err != nil {
		return api.List[Statement]{}, err
	}
	where := db.Where{Args: []any{in.Limit + 1}}
	where.And(`month < ? OR month = ? AND dealer > ?`, month, month, dealer)
	where.Filter(`dealer = ?`, Normalize(in.Dealer))
	where.Filter(`state = ?`, in.State)
	found, err := readStatements(ctx, tx, where.SQL()+` ORDER BY month DESC, dealer LIMIT $1`, where.Args...)
	return api.ListOf(found, in.Limit, func(x Statement) string { return db.Cursor(x.Month, x.Dealer) }), err
}

type byMonth struct {
	Code  string `path:"code"`
	Month string `path:"month"`
}

func getStatement(ctx context.Context, tx store.Tx, _ *api.Call, in byMonth) (Statement, error) {
	found, err := readStatements(ctx, tx, `dealer = $1 AND month = $2`, in.Code, in.Month)
	if err != nil {
		return Statement{}, err
	}
	if len(found) == 0 {
		return Statement{}, fault.Missing("month", in.Month, "the statement", "choose one from the list of statements")
	}
	return found[0], nil
}

type statementPayment struct {
	Code      string `json:"-" path:"code"`
	Month     string `json:"-" path:"month"`
	Reference string `doc:"Such as the number of the bank transfer." json:"reference" maxLength:"200" minLength:"1"`
}

func (s *Service) markPaid(ctx context.Context, tx store.Tx, c *api.Call, in statementPayment) (Statement, error) {
	if err := s.env.Holds.Refuse(ctx, tx, hold.Payouts); err != nil {
		return Statement{}, err
	}
	n, err := db.Exec(ctx, tx, "mark a statement paid", `UPDATE dealer_statements SET state = 'paid', paid_at = $3, paid_by = $4, reference = $5
		WHERE dealer = $1 AND month = $2 AND state = 'due'`, in.Code, in.Month, s.env.Now(), c.User.Login, in.Reference)
	if err != nil {
		return Statement{}, err
	}
	out, err := getStatement(ctx, tx, c, byMonth{in.Code, in.Month})
	if c.Object = "dealer/" + in.Code; err == nil && n == 0 {
		err = fault.New(fault.Conflict, "month", in.Month, "the statement is paid already, or has nothing to pay", "choose a statement that waits for payment")
	}
	if err != nil {
		return out, err
	}
	total, err := money.Parse(out.Total)
	api.Count(ctx, api.Value{Limit: access.BooksClose, Object: "dealer " + in.Code, Amount: total, Currency: money.Currency(out.Currency)})
	return out, err
}
