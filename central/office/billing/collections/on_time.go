package collections

import (
	"context"
	"time"

	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/billing/entities"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/billing/invoices/valuedate"
	"meridian/central/office/kit/feature"
	"meridian/central/office/kit/jobs"
	"meridian/internal/pure/money"
	"meridian/internal/web"
	"meridian/internal/web/lang"
)

// reviewJob credits the late fees of one account that a payment's value date or a backdated end has proved wrong.
const reviewJob = valuedate.ReviewJob

// reviewRetry is how long the review waits for the series of credit notes to be confirmed.
const reviewRetry = 10 * time.Minute

// ReviewLateFees has the late fees checked that were charged after these payments had reached the bank or agent.
func ReviewLateFees(ctx context.Context, tx store.Tx, env *feature.Env, paid []string) error {
	if len(paid) == 0 {
		return nil
	}
	payers, err := invoices.PayersOf(ctx, tx, paid)
	if err != nil {
		return err
	}
	charged, err := db.Values[string](ctx, tx, "find recent late fees", `SELECT DISTINCT account FROM collection_steps
		WHERE account = ANY($1::TEXT[]) AND action = 'late_fee' AND detail <> ''
			AND at::DATE >= (SELECT min(received) - 1 FROM `+valuedate.Rows+` AS vd WHERE payment = ANY($2::TEXT[]))
		ORDER BY account`, payers, paid)
	if err != nil || len(charged) == 0 {
		return err
	}
	requests := db.Column(charged, func(account string) jobs.Request { return jobs.Request{Kind: reviewJob, Args: account} })
	_, err = env.Jobs.Enqueue(ctx, tx, requests...)
	return err
}

// reviewFees takes the oldest fee first, because its credit note frees money for the next invoice.
func (s *Service) reviewFees(ctx context.Context, tx store.Tx, job *jobs.Job, p *jobs.Progress) error {
	var account string
	if err := job.Decode(&account); err != nil {
		return err
	}
	p.Finished = true
	ctx = access.WithAuthors(ctx, access.Authors{Author: job.CreatedBy}) // who entered the earlier date
	confirmed, err := entities.Confirmed(ctx, tx, entities.CreditNote)
	if err != nil {
		return err
	}
	if !confirmed {
		again := jobs.Request{Kind: reviewJob, Args: account, RunAt: s.env.Now().Add(reviewRetry)}
		_, err := s.env.Jobs.Enqueue(ctx, tx, again)
		return err
	}
	return s.eachWrongFee(ctx, tx, account, time.Time{}, nil, func(note *invoices.Invoice) error {
		return s.invoices.Issue(ctx, tx, []*invoices.Invoice{note})
	})
}

// LateFeesEffect returns the late fees that will be taken back when an end as of an earlier instant credits some
// amounts, which are given by invoice.
func (s *Service) LateFeesEffect(
	ctx context.Context, tx store.Tx, account string, asOf time.Time, credits map[string]money.Amount,
) (sum money.Amount, _ error) {
	err := s.eachWrongFee(ctx, tx, account, asOf, credits, func(note *invoices.Invoice) error {
		sum -= note.Total
		return nil
	})
	return sum, err
}

// eachWrongFee calls do with the credit note for each of an account's late fees after an instant that is too high.
func (s *Service) eachWrongFee(
	ctx context.Context, tx store.Tx, account string, after time.Time, expected map[string]money.Amount,
	do func(note *invoices.Invoice) error,
) error {
	fees, err := db.Rows[takenStep](ctx, tx, "read late fees", `SELECT invoice, step, at, amount, detail FROM collection_steps
		WHERE account = $1 AND action = 'late_fee' AND detail <> '' AND at > $2 ORDER BY at, detail`, account, after)
	if len(fees) == 0 {
		return err
	}
	r, err := s.rules(ctx, tx)
	if err != nil {
		return err
	}
	found, err := s.load(ctx, tx, r, []string{account})
	if len(found) == 0 {
		return err
	}
	undone := map[string]money.Amount{}
	for _, fee := range fees {
		note, err := s.reviewFee(ctx, tx, found[0].policy, fee, expected, undone)
		if err != nil {
			return err
		}
		if note == nil {
			continue
		}
		if err := do(note); err != nil {
			return err
		}
	}
	return nil
}

// reviewFee prices a fee as if payments and terminations had been entered on time. It returns the credit note for the
// difference, or nil. It adds the fee's wrong part to undone, for the review of later fees.
func (s *Service) reviewFee(
	ctx context.Context, tx store.Tx, policy *CollectionPolicy, fee takenStep, expected, undone map[string]money.Amount,
) (note *invoices.Invoice, _ error) {
	v, err := s.invoices.Load(ctx, tx, fee.Invoice)
	if err != nil {
		return nil, err
	}
	lastDay := later(v.Due, invoices.Day(fee.At.In(s.zone)).AddDate(0, 0, -1))
	late, err := invoices.LatenessAt(ctx, tx, v, fee.At, lastDay, fee.Detail)
	if err != nil {
		return nil, err
	}
	ended, err := invoices.EndedBefore(ctx, tx, v, fee.At, lastDay, expected, undone)
	if err != nil {
		return nil, err
	}
	if late.Paid <= 0 && ended <= 0 {
		return note, nil
	}
	charged, err := s.invoices.Load(ctx, tx, fee.Detail)
	if err != nil {
		return nil, err
	}
	right := policy.feeAgain(fee, late.Open-max(late.Paid, 0)-ended, v.Currency)
	undone[charged.ID] = max(charged.Total-right, 0)
	excess := min(charged.Total-charged.Credited-right, charged.Creditable())
	if excess <= 0 {
		return note, nil
	}
	why := web.Mark("The payment arrived in time:")
	if ended > 0 {
		why = web.Mark("The service had already ended:")
	}
	reason := lang.Of(v.Language).Text("", why) + " " + v.Number
	return invoices.CreditNote(ctx, tx, charged, invoices.Credit{Reason: reason, Amount: excess})
}

// feeAgain prices a step that was taken for another overdue amount. p is nil without an active policy.
func (p *CollectionPolicy) feeAgain(taken takenStep, overdue money.Amount, currency money.Currency) money.Amount {
	if overdue < currency.MinorUnit() || p != nil && overdue < p.fixed(p.Minimum, currency) {
		return 0
	}
	for i := 0; p != nil && i < len(p.Steps); i++ {
		if p.key(i) == taken.Step {
			return p.fee(p.Steps[i], overdue, currency)
		}
	}
	return taken.Amount
}
