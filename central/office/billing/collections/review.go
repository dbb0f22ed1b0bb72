package collections

import (
	"context"
	"maps"
	"slices"
	"time"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/billing/entities"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/billing/invoices/valuedate"
	"meridian/central/office/billing/postpaid"
	"meridian/central/office/kit/feature"
	"meridian/central/office/kit/jobs"
	"meridian/internal/pure/money"
	"meridian/internal/web"
	"meridian/internal/web/lang"
)

// A late fee and a termination for debt name their invoice in collection_steps. This file is the one place that prices
// the late fee and the exit fee again when a payment or a credit note shows that less was overdue.

// reviewJob credits the late fees of one account that have proved too high.
const reviewJob = "collections.late-fees"

// reviewing marks the context of that job's own credit notes, which need no further review.
type reviewing struct{}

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
		WHERE account = ANY($1::TEXT[]) AND (action = 'late_fee' AND detail <> '' OR action = 'terminate')
			AND at::DATE >= (SELECT min(received) - 1 FROM `+valuedate.Rows+` AS vd WHERE payment = ANY($2::TEXT[]))
		ORDER BY account`, payers, paid)
	if err != nil {
		return err
	}
	return enqueueReviews(ctx, tx, env, charged)
}

// reviewCorrected has the late fees of accounts checked that have got a credit note.
func (s *Service) reviewCorrected(ctx context.Context, tx store.Tx, accounts []string) error {
	if ctx.Value(reviewing{}) != nil {
		return nil
	}
	charged, err := db.Values[string](ctx, tx, "find accounts with late fees", `SELECT DISTINCT account FROM collection_steps
		WHERE account = ANY($1::TEXT[]) AND (action = 'late_fee' AND detail <> '' OR action = 'terminate') ORDER BY account`, accounts)
	if err != nil {
		return err
	}
	return enqueueReviews(ctx, tx, s.env, charged)
}

func enqueueReviews(ctx context.Context, tx store.Tx, env *feature.Env, accounts []string) error {
	if len(accounts) == 0 {
		return nil
	}
	requests := db.Column(accounts, func(id string) jobs.Request { return jobs.Request{Kind: reviewJob, Args: id} })
	_, err := env.Jobs.Enqueue(ctx, tx, requests...)
	return err
}

// reviewFees takes the oldest fee first, because its credit note frees money for the next invoice.
func (s *Service) reviewFees(ctx context.Context, tx store.Tx, job *jobs.Job, p *jobs.Progress) error {
	var account string
	if err := job.Decode(&account); err != nil {
		return err
	}
	p.Finished = true
	ctx = access.WithAuthors(ctx, access.Authors{}) // it is nobody's give-away
	confirmed, err := entities.Confirmed(ctx, tx, entities.CreditNote)
	if err != nil {
		return err
	}
	if !confirmed {
		return s.reviewLater(ctx, tx, account)
	}
	issue := func(note *invoices.Invoice) error {
		return s.invoices.Issue(context.WithValue(ctx, reviewing{}, true), tx, []*invoices.Invoice{note})
	}
	if err := s.eachWrongFee(ctx, tx, account, time.Time{}, nil, issue); err != nil {
		return err
	}
	return s.reviewExitFees(ctx, tx, account, issue)
}

func (s *Service) reviewLater(ctx context.Context, tx store.Tx, account string) error {
	_, err := s.env.Jobs.Enqueue(ctx, tx, jobs.Request{Kind: reviewJob, Args: account, RunAt: s.env.Now().Add(reviewRetry)})
	return err
}

// reviewExitFees credits the exit fees of terminations for a debt of which nothing was owed.
func (s *Service) reviewExitFees(ctx context.Context, tx store.Tx, account string, issue func(*invoices.Invoice) error) error {
	fees, err := postpaid.ChargesFor(ctx, tx, account, postpaid.EndedForDebt)
	if err != nil {
		return err
	}
	for _, fee := range fees {
		debt, err := s.wronglyEndedFor(ctx, tx, account, fee.CreatedAt)
		switch {
		case err != nil:
			return err
		case debt == nil:
			continue
		case fee.Invoice == "":
			return s.reviewLater(ctx, tx, account)
		}
		reason := lang.Of(debt.Language).Text("", web.Mark("Less was overdue on this invoice:")) + " " + debt.Number
		if err := s.creditCharge(ctx, tx, fee, reason, issue); err != nil {
			return err
		}
	}
	return nil
}

// wronglyEndedFor returns an invoice of an account's last termination for debt up to an instant, or nil if any of that
// debt was owed.
func (s *Service) wronglyEndedFor(ctx context.Context, tx store.Tx, account string, until time.Time) (v *invoices.Invoice, _ error) {
	steps, err := db.Rows[takenStep](ctx, tx, "read a termination for debt", `SELECT invoice, at FROM collection_steps
		WHERE account = $1 AND action = 'terminate' AND at = (SELECT max(at) FROM collection_steps
			WHERE account = $1 AND action = 'terminate' AND at <= $2)`, account, until)
	if err != nil {
		return nil, err
	}
	for _, step := range steps {
		if v, err = s.invoices.Load(ctx, tx, step.Invoice); err != nil {
			return nil, err
		}
		late, err := s.invoices.Lateness(ctx, tx, invoices.Hindsight{Invoice: v, At: step.At})
		if err != nil || late.Owed > 0 || late.Open == 0 {
			return nil, err
		}
	}
	return v, nil
}

// creditCharge credits what is left of a charge's invoice line.
func (s *Service) creditCharge(
	ctx context.Context, tx store.Tx, fee postpaid.BookedCharge, reason string, issue func(*invoices.Invoice) error,
) error {
	v, err := s.invoices.Load(ctx, tx, fee.Invoice)
	if err != nil {
		return err
	}
	line := 1 + slices.IndexFunc(v.Lines, func(l invoices.Line) bool { return l.Ref == fee.ID })
	note, err := invoices.CreditNote(ctx, tx, v, invoices.Credit{Reason: reason, Lines: []invoices.LineCredit{{Line: line}}})
	if nothingLeft := len(fault.List(err)) > 0; nothingLeft {
		return nil
	}
	if err != nil {
		return err
	}
	return issue(note)
}

// LateFeesEffect returns the late fees that will be taken back when an end as of an earlier instant credits some
// amounts, which are given by invoice.
func (s *Service) LateFeesEffect(
	ctx context.Context, tx store.Tx, account string, asOf time.Time, credits map[string]money.Amount,
) (sum money.Amount, _ error) {
	expected := maps.Clone(credits)
	err := s.eachWrongFee(ctx, tx, account, asOf, expected, func(note *invoices.Invoice) error {
		sum -= note.Total
		expected[note.Corrects] -= note.Total
		return nil
	})
	return sum, err
}

// eachWrongFee calls do with the credit note for each of an account's late fees after an instant that is too high.
func (s *Service) eachWrongFee(
	ctx context.Context, tx store.Tx, account string, after time.Time, expected map[string]money.Amount,
	do func(note *invoices.Invoice) error,
) error {
	fees, err := db.Rows[takenStep](ctx, tx, "read late fees", `SELECT s.invoice, s.step, s.at, s.amount, s.detail
		FROM collection_steps AS s JOIN published.invoices AS n ON n.id = s.detail
		WHERE s.account = $1 AND s.action = 'late_fee' AND s.at > $2 ORDER BY s.at, n.number`, account, after)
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
	for _, fee := range fees {
		note, err := s.reviewFee(ctx, tx, found[0].policy, fee, expected)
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

// reviewFee prices a fee on what was really overdue. It returns the credit note for the difference, or nil.
func (s *Service) reviewFee(
	ctx context.Context, tx store.Tx, policy *CollectionPolicy, fee takenStep, expected map[string]money.Amount,
) (note *invoices.Invoice, _ error) {
	v, err := s.invoices.Load(ctx, tx, fee.Invoice)
	if err != nil {
		return nil, err
	}
	late, err := s.invoices.Lateness(ctx, tx, invoices.Hindsight{Invoice: v, Fee: fee.Detail, At: fee.At, Expected: expected})
	if err != nil || late.Owed == late.Open {
		return note, err
	}
	charged, err := s.invoices.Load(ctx, tx, fee.Detail)
	if err != nil {
		return nil, err
	}
	right := policy.feeAgain(fee, late.Owed, v.Currency)
	excess := min(charged.Total-charged.Credited-right, charged.Creditable())
	if excess <= 0 {
		return note, nil
	}
	why := web.Mark("The payment arrived in time:")
	if late.Credited {
		why = web.Mark("Less was overdue on this invoice:")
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
