package branches

import (
	"cmp"
	"context"
	"math"
	"time"

	"meridian/central/api"
	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/billing/collections"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/kit/events"
	"meridian/central/office/kit/jobs"
	"meridian/central/office/platform/projection"
	"meridian/internal/pure/money"
)

const outcomeBatch = 200

// UnpaidFee is the cause of a cut-off that is no step of collections.
const UnpaidFee = "unpaid_fee"

// RehearsedAccount is what a rehearsal has done to an account.
type RehearsedAccount struct {
	Account   string         `json:"account"`
	Source    string         `doc:"The old account id." json:"source"`
	Number    string         `doc:"The old contract number." json:"number,omitempty"`
	Customer  string         `json:"customer"`
	Name      string         `json:"name" needs:"personal:read"`
	Currency  money.Currency `json:"currency"`
	Opening   string         `db:"-" doc:"The balance that the account moved with." json:"opening"`
	Charged   string         `db:"-" doc:"Fees, usage and late fees, less refunds." json:"charged"`
	ChargedOn string         `doc:"The day of the first charge." format:"date" json:"charged_on,omitempty"`
	Balance   string         `db:"-" doc:"At the end of the rehearsal." json:"balance"`
	DunnedAt  *time.Time     `doc:"The first step of collections." json:"dunned_at,omitempty"`
	Step      string         `doc:"The action of the latest step." json:"step,omitempty"`
	CutOffAt  *time.Time     `doc:"When a service first stopped." json:"cut_off_at,omitempty"`
	Cause     string         `doc:"A fee could not be paid, or collections took this step." enum:"unpaid_fee,suspend,terminate" json:"cause,omitempty"`
}

// outcome is a row of branch_outcomes in the making.
type outcome struct {
	Account, Customer string
	Wave              int64

	charged                       money.Amount
	chargedOn, dunnedAt, cutOffAt time.Time
	step, cause                   string
}

func (o *outcome) charge(day time.Time, amount money.Amount) {
	if o.charged += amount; amount > 0 && (o.chargedOn.IsZero() || day.Before(o.chargedOn)) {
		o.chargedOn = day
	}
}

// follow takes the account's events in the order of their time.
func (o *outcome) follow(e *events.Event, cutOver time.Time, zone *time.Location) {
	cause, at := UnpaidFee, e.At
	if since, err := time.Parse(time.RFC3339, e.Data["since"]); err == nil { // the centre learns of an unpaid fee later
		at = later(cutOver, since)
	}
	if e.Kind == collections.EventStep {
		o.dunnedAt, o.step, cause = cmp.Or(o.dunnedAt, e.At), e.Data["action"], e.Data["action"]
		if fee, err := money.Parse(e.Data["fee"]); err == nil {
			o.charge(invoices.Day(e.At.In(zone)), fee)
		}
	}
	if o.cause == "" && (cause == UnpaidFee || cause == string(collections.Suspend) || cause == string(collections.Terminate)) {
		o.cutOffAt, o.cause = at, cause
	}
}

// noteOutcomes is a step of the job at the end of a rehearsal.
func (s *rehearser) noteOutcomes(ctx context.Context, tx store.Tx, job *jobs.Job, p *jobs.Progress) error {
	var r rehearsalRecord
	if err := job.Decode(&r); err != nil {
		return err
	}
	if p.Checkpoint == "" {
		if _, err := db.Exec(ctx, tx, "forget the last rehearsal", `DELETE FROM branch_outcomes WHERE branch = $1`, r.Branch); err != nil {
			return err
		}
	}
	batch, err := db.Rows[outcome](ctx, tx, "read a branch's accounts",
		`SELECT b.account, b.wave, (SELECT customer FROM published.accounts WHERE id = b.account) AS customer
		FROM branch_accounts AS b WHERE b.branch = $1 AND b.account > $2 AND NOT b.rolled_back
		ORDER BY b.account LIMIT $3`, r.Branch, p.Checkpoint, outcomeBatch)
	if err != nil {
		return err
	}
	if len(batch) > 0 {
		p.Checkpoint, p.Done = batch[len(batch)-1].Account, p.Done+int64(len(batch))
		return s.storeOutcomes(ctx, tx, &r, batch)
	}
	n, err := db.Row[Rehearsal](ctx, tx, "count outcomes", `SELECT count(*) AS accounts, count(charged_on) AS charged, count(dunned_at) AS dunned,
		count(cut_off_at) AS cut_off FROM branch_outcomes WHERE branch = $1`, r.Branch)
	if err != nil {
		return err
	}
	p.Finished, r.State, r.Accounts, r.Charged, r.Dunned, r.CutOff = true, Done, n.Accounts, n.Charged, n.Dunned, n.CutOff
	return r.save(ctx, tx)
}

func (s *rehearser) storeOutcomes(ctx context.Context, tx store.Tx, r *rehearsalRecord, batch []outcome) error {
	ids, of := db.Column(batch, func(o outcome) string { return o.Account }), map[string]*outcome{}
	for i := range batch {
		of[batch[i].Account] = &batch[i]
	}
	// A charge has the date of its offering's time zone, which may be a day away.
	first := invoices.Day(r.From.In(s.zone))
	charges, err := projection.Charges(ctx, tx, projection.ChargeFilter{
		Accounts: ids, First: first.AddDate(0, 0, -1), Last: r.To.AddDate(0, 0, 1), Limit: math.MaxInt32,
	})
	if err != nil {
		return err
	}
	for i := range charges {
		if c, o := &charges[i], of[charges[i].Account]; o.Wave >= r.FirstWave || !c.Day.Before(first) {
			o.charge(c.Day, c.Amount)
		}
	}
	happened, err := events.Since(ctx, tx, db.Column(batch, func(o outcome) string { return o.Customer }), r.From,
		events.ServiceSuspended, collections.EventStep)
	if err != nil {
		return err
	}
	for i := range happened {
		if o := of[happened[i].Account]; o != nil {
			o.follow(&happened[i], r.From, s.zone)
		}
	}
	balances, err := s.Core.Payments.BalancesTx(ctx, tx, ids)
	if err != nil {
		return err
	}
	const columns = `account, charged, balance, charged_on, dunned_at, step, cut_off_at, cause`
	_, err = db.Exec(ctx, tx, "store outcomes", `INSERT INTO branch_outcomes (branch, `+columns+`) SELECT $1::TEXT, `+columns+`
		FROM unnest($2::TEXT[], $3::INT8[], $4::INT8[], $5::DATE[], $6::TIMESTAMPTZ[], $7::TEXT[], $8::TIMESTAMPTZ[],
		$9::TEXT[]) AS t (`+columns+`)`, r.Branch, ids,
		db.Column(batch, func(o outcome) int64 { return int64(o.charged) }), db.Column(ids, func(id string) int64 { return int64(balances[id].Balance) }),
		db.Column(batch, func(o outcome) *time.Time { return optional(o.chargedOn) }),
		db.Column(batch, func(o outcome) *time.Time { return optional(o.dunnedAt) }),
		db.Column(batch, func(o outcome) string { return o.step }), db.Column(batch, func(o outcome) *time.Time { return optional(o.cutOffAt) }),
		db.Column(batch, func(o outcome) string { return o.cause }))
	return err
}

type outcomesRequest struct {
	Ref
	api.Page
	Outcome string `doc:"Only the accounts with this outcome. An account can have several." enum:"charged,dunned,cut_off,untouched" json:"-" query:"outcome"`
}

func (s *rehearser) listOutcomes(ctx context.Context, c *call, in outcomesRequest) (api.List[RehearsedAccount], error) {
	type row struct {
		RehearsedAccount
		Brought, Sum, Left money.Amount
	}
	condition := map[string]string{
		"": "true", "charged": "o.charged_on IS NOT NULL", "dunned": "o.dunned_at IS NOT NULL", "cut_off": "o.cut_off_at IS NOT NULL",
		"untouched": "o.charged_on IS NULL AND o.dunned_at IS NULL AND o.cut_off_at IS NULL",
	}[in.Outcome]
	rows, err := db.Rows[row](ctx, c.tx, "list outcomes",
		`SELECT o.account, b.source_id AS source, b.number, a.customer, c.name, a.currency, b.opening AS brought,
			o.charged AS sum, o.balance AS "left", coalesce(o.charged_on::TEXT, '') AS charged_on, o.dunned_at, o.step, o.cut_off_at, o.cause
		FROM branch_outcomes AS o JOIN branch_accounts AS b ON b.account = o.account
		JOIN published.accounts AS a ON a.id = o.account JOIN published.customers AS c ON c.id = a.customer
		WHERE o.branch = $1 AND o.account > $2 AND `+condition+` ORDER BY o.account LIMIT $3`, in.Branch, in.After, in.Limit+1)
	return api.ListOf(db.Column(rows, func(r row) RehearsedAccount {
		r.Opening, r.Charged, r.Balance = r.Brought.String(), r.Sum.String(), r.Left.String()
		return r.RehearsedAccount
	}), in.Limit, func(a RehearsedAccount) string { return a.Account }), err
}
