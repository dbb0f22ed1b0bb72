package runs

import (
	"context"
	"math"
	"slices"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/kit/jobs"
	"meridian/internal/pure/money"
)

// Ready is the state of an account in a preview whose invoice a run would issue.
const Ready = "ready"

const (
	// keptPreviews is how many previews keep their list of accounts. Older ones keep their totals.
	keptPreviews = 10
	forgetBatch  = 4000
)

// PreviewAccount is what a run would do with an account.
type PreviewAccount struct {
	Account       string `json:"account"`
	AccountNumber string `json:"account_number,omitempty"`
	Customer      string `json:"customer"`
	CustomerName  string `json:"customer_name" needs:"personal:read"`
	State         string `doc:"The totals of the ready accounts add up to the run's." enum:"ready,held,failed" json:"state"`
	PeriodFrom    string `format:"date" json:"period_from,omitempty"`
	PeriodTo      string `doc:"The last day of the period." format:"date" json:"period_to,omitempty"`
	Currency      string `json:"currency"`
	Net           string `json:"net,omitempty" needs:"money:read"`
	Tax           string `json:"tax,omitempty" needs:"money:read"`
	Total         string `doc:"Negative for a credit note. Absent if the account fails, or an earlier draft holds it." json:"total,omitempty" needs:"money:read"`
	Previous      string `doc:"The total of the previous cycle." json:"previous,omitempty" needs:"money:read"`
	Problem       string `json:"problem,omitempty"`
}

// previewRow is a row of billing_preview_accounts. Without an invoice, its period is empty.
type previewRow struct {
	Account, State, PeriodFrom, PeriodTo string
	Tax, Total, Previous                 money.Amount
}

// savePreview stores the invoices that a batch has planned, and the exceptions that have none.
func savePreview(ctx context.Context, tx store.Tx, run string, b *batch, exceptions []item) error {
	var rows []previewRow
	for _, x := range b.bills {
		if state := map[outcome]string{issued: Ready, held: Held}[x.outcome]; state != "" {
			v := x.invoice
			rows = append(rows, previewRow{x.ID, state, v.From.Format(time.DateOnly), v.To.Format(time.DateOnly), v.Tax, v.Total, x.Baseline})
		}
	}
	for _, x := range exceptions {
		if x.Problem != "" {
			rows = append(rows, previewRow{Account: x.Account, State: Failed})
		} else if x.Invoice != "" {
			rows = append(rows, previewRow{Account: x.Account, State: Held, Previous: x.Previous})
		}
	}
	if len(rows) == 0 {
		return nil
	}
	const columns = `account, state, period_from, period_to, tax, total, previous`
	_, err := db.Exec(ctx, tx, "list a preview's accounts", `INSERT INTO billing_preview_accounts (run, `+columns+`) SELECT $1::TEXT, `+columns+`
		FROM unnest($2::TEXT[], $3::TEXT[], $4::TEXT[], $5::TEXT[], $6::INT8[], $7::INT8[], $8::INT8[]) AS t (`+columns+`)`, run,
		db.Column(rows, func(r previewRow) string { return r.Account }), db.Column(rows, func(r previewRow) string { return r.State }),
		db.Column(rows, func(r previewRow) string { return r.PeriodFrom }), db.Column(rows, func(r previewRow) string { return r.PeriodTo }),
		db.Column(rows, func(r previewRow) int64 { return int64(r.Tax) }), db.Column(rows, func(r previewRow) int64 { return int64(r.Total) }),
		db.Column(rows, func(r previewRow) int64 { return int64(r.Previous) }))
	return err
}

// oldPreview returns a preview that still has its list and is not among the latest, or "".
func oldPreview(ctx context.Context, tx store.Tx, current string) (string, error) {
	kept, err := db.Values[string](ctx, tx, "find the latest previews", `SELECT id FROM billing_runs
		WHERE id > '' AND id <> $1 AND preview ORDER BY created_at DESC, id DESC LIMIT $2`, current, keptPreviews-1)
	if err != nil {
		return "", err
	}
	for after := ""; ; {
		next, err := db.Values[string](ctx, tx, "find old previews", `SELECT run FROM billing_preview_accounts WHERE run > $1 ORDER BY run LIMIT 1`, after)
		if err != nil || len(next) == 0 {
			return "", err
		}
		if after = next[0]; after != current && !slices.Contains(kept, after) {
			return after, nil
		}
	}
}

// forgetPreviews deletes the lists of the previews before the latest ones, a batch in each step of a job. The job's
// own run stays in any case, because a sandbox gives many runs the same time.
func forgetPreviews(ctx context.Context, job *jobs.Run) error {
	for more := true; more; {
		err := job.Commit(ctx, func(ctx context.Context, tx store.Tx, _ *jobs.Job, _ *jobs.Progress) error {
			old, err := oldPreview(ctx, tx, job.ID)
			if more = old != ""; err != nil || !more {
				return err
			}
			_, err = db.Exec(ctx, tx, "forget an old preview", `DELETE FROM billing_preview_accounts WHERE run = $1 AND account <= (
				SELECT max(p.account) FROM (SELECT account FROM billing_preview_accounts WHERE run = $1 ORDER BY account LIMIT $2) AS p)`, old, forgetBatch)
			return err
		})
		if err != nil {
			return err
		}
	}
	return nil
}

type previewRequest struct {
	api.Page
	ID    string `json:"-" path:"id"`
	State string `enum:"ready,held,failed" json:"-" query:"state"`
	Sort  string `doc:"The default is the account's id. Sorting by total needs money:read." enum:"total,-total" json:"-" query:"sort"`
}

func (s *Service) listPreview(ctx context.Context, tx store.Tx, c *api.Call, in previewRequest) (out api.List[PreviewAccount], err error) {
	if in.Sort != "" && !c.User.Can(access.MoneyRead) {
		return out, fault.New(fault.Forbidden, "sort", in.Sort, "your role does not allow this", "ask an admin for a role with the permission money:read")
	}
	key, after := int64(math.MinInt64), ""
	if err := db.ParseCursor(in.After, &key, &after); err != nil {
		return out, err
	}
	if run, err := readRun(ctx, tx, in.ID); err != nil {
		return out, err
	} else if !run.Preview {
		return out, fault.New(fault.Conflict, "id", in.ID, "this run is no preview", "list its invoices, with the run's id as the filter run")
	}
	position, beyond, order := `0::INT8`, `$2::INT8 <= 0 AND account > $3`, `account`
	if in.Sort != "" {
		position = map[string]string{"total": `total`, "-total": `0 - total`}[in.Sort]
		beyond, order = `(`+position+`, account) > ($2::INT8, $3)`, `sort_key, account`
	}
	type row struct {
		previewRow
		SortKey                         int64
		Number, Customer, Name, Problem string
		Currency                        money.Currency
	}
	rows, err := db.Rows[row](ctx, tx, "list a preview's accounts",
		`SELECT p.account, p.state, p.period_from, p.period_to, p.tax, p.total, p.previous, p.sort_key,
			coalesce(a.number::TEXT, '') AS number, a.customer, a.currency, c.name,
			coalesce((SELECT x.problem FROM billing_run_items AS x WHERE x.run = $1 AND x.account = p.account), '') AS problem
		FROM (SELECT account, state, period_from, period_to, tax, total, previous, `+position+` AS sort_key FROM billing_preview_accounts
			WHERE run = $1 AND `+beyond+` AND ($4::TEXT = '' OR state = $4::TEXT) ORDER BY `+order+` LIMIT $5) AS p
		JOIN published.accounts AS a ON a.id = p.account JOIN published.customers AS c ON c.id = a.customer
		ORDER BY p.sort_key, p.account`, in.ID, key, after, in.State, in.Limit+1)
	page := api.ListOf(rows, in.Limit, func(r row) string { return db.Cursor(r.SortKey, r.Account) })
	return api.List[PreviewAccount]{Next: page.Next, Items: db.Column(page.Items, func(r row) PreviewAccount {
		text := func(a money.Amount) string { return invoices.AmountText(a, r.Currency) }
		a := PreviewAccount{Account: r.Account, AccountNumber: r.Number, Customer: r.Customer, CustomerName: r.Name, State: r.State,
			PeriodFrom: r.PeriodFrom, PeriodTo: r.PeriodTo, Currency: string(r.Currency), Problem: r.Problem}
		if r.PeriodFrom != "" {
			a.Net, a.Tax, a.Total = text(r.Total-r.Tax), text(r.Tax), text(r.Total)
		}
		if r.Previous != 0 {
			a.Previous = text(r.Previous)
		}
		return a
	})}, err
}
