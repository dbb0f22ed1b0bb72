package invoices

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"slices"
	"time"

	"meridian/central/base/fault"
	"meridian/central/base/observe"
	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/billing/entities"
	"meridian/central/office/customers/timeline"
	"meridian/central/office/kit/jobs"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/money"
	"meridian/internal/web"
	"meridian/internal/web/lang"
)

// A change of plan can carry a fee's unused days over to the new plan. This file keeps a credit note from giving the
// same days back too, whichever comes first.

// reusedJob debits what one change of plan has carried over of fees that were already credited.
const reusedJob = "invoices.reused-credits"

// reusedRetry is how long that job waits for the series of debit notes to be confirmed.
const reusedRetry = 10 * time.Minute

// CheckCarried refuses a credit note for money that has yet to pay for a running service's new plan.
func (s *Service) CheckCarried(ctx context.Context, tx store.Tx, note *Invoice) error {
	past, err := s.runningPast(ctx, tx, db.Column(note.Lines, func(l Line) string { return l.Subscription }))
	if err != nil {
		return err
	}
	for i := range note.Lines {
		l := &note.Lines[i]
		most, limited := timeline.CreditLimit(past[l.Subscription], note.Corrects, l.Corrects, s.env.Now())
		if limited && -l.Net-l.Tax > most {
			return fault.New(fault.Conflict, "amount", "", web.Mark("the unused days of this fee already count towards another plan"),
				fmt.Sprintf("credit at most %s of line %d, and give any more as goodwill", AmountText(most, note.Currency), l.Corrects))
		}
	}
	return nil
}

// uncarried is LineLeft without the money that CheckCarried protects.
func (s *Service) uncarried(ctx context.Context, tx store.Tx, v *Invoice, line int) (money.Amount, error) {
	left, err := LineLeft(ctx, tx, v, line)
	if err != nil {
		return 0, err
	}
	service := v.Lines[line-1].Subscription
	past, err := s.runningPast(ctx, tx, []string{service})
	if most, limited := timeline.CreditLimit(past[service], v.ID, line, s.env.Now()); limited {
		left = min(left, v.Currency.Round(most))
	}
	return left, err
}

// runningPast returns the periods of those services that have not ended.
func (s *Service) runningPast(ctx context.Context, tx store.Tx, services []string) (map[string][]*timeline.Period, error) {
	running, err := db.Values[string](ctx, tx, "find the running services of a note",
		`SELECT id FROM published.subscriptions WHERE id = ANY($1::TEXT[]) AND NOT terminated`, services)
	if err != nil {
		return nil, err
	}
	return timeline.Past(ctx, tx, s.env, running)
}

// watchChanges enqueues reusedJob for the plan changes of accounts that have had a credit note.
func (s *Service) watchChanges(ctx context.Context, tx store.Tx, changes []observe.Change) error {
	var orders []string
	for i := range changes {
		if c := &changes[i]; c.Kind == observe.OrderExecuted && c.Action == string(feed.ActionChange) {
			orders = append(orders, c.Order)
		}
	}
	if len(orders) == 0 {
		return nil
	}
	credited, err := db.Rows[planChange](ctx, tx, "find changes of credited services", `SELECT o.subscription, o.placed_at
		FROM published.orders AS o WHERE o.id = ANY($1::TEXT[]) AND EXISTS (SELECT 1 FROM published.fee_lines AS l
			WHERE l.account = o.account AND l.subscription = o.subscription AND l.corrects_line > 0)`, orders)
	if err != nil {
		return err
	}
	requests := db.Column(credited, func(c planChange) jobs.Request { return jobs.Request{Kind: reusedJob, Args: c} })
	_, err = s.env.Jobs.Enqueue(ctx, tx, requests...)
	return err
}

type planChange struct {
	Subscription string `json:"subscription"`
	PlacedAt     int64  `json:"placed_at"` // Unix microseconds
}

func (s *Service) debitReused(ctx context.Context, tx store.Tx, job *jobs.Job, progress *jobs.Progress) error {
	var change planChange
	if err := job.Decode(&change); err != nil {
		return err
	}
	progress.Finished = true
	notes, err := s.reusedNotes(ctx, tx, change)
	if err != nil {
		return err
	}
	if len(notes) == 0 {
		return nil
	}
	confirmed, err := entities.Confirmed(ctx, tx, entities.DebitNote)
	if err != nil {
		return err
	}
	if !confirmed {
		_, err := s.env.Jobs.Enqueue(ctx, tx, jobs.Request{Kind: reusedJob, Args: change, RunAt: s.env.Now().Add(reusedRetry)})
		return err
	}
	return s.Issue(ctx, tx, notes)
}

// reusedNotes returns the debit notes that are due since a change. Their ids follow from their lines, so the job of a
// second change does not repeat them.
func (s *Service) reusedNotes(ctx context.Context, tx store.Tx, change planChange) (notes []*Invoice, _ error) {
	past, err := timeline.Past(ctx, tx, s.env, []string{change.Subscription})
	if err != nil {
		return nil, err
	}
	since := time.UnixMicro(change.PlacedAt).Add(-time.Minute) // the region's clock may lag
	for _, p := range past[change.Subscription] {
		for i := range p.Lines {
			l := &p.Lines[i]
			if p.Reused(l) == 0 || p.CutAt().Before(since) {
				continue
			}
			v, err := s.Load(ctx, tx, l.Invoice)
			if err != nil {
				return nil, err
			}
			reason := lang.Of(v.Language).Text("", web.Mark("Credited days that count towards the new plan"))
			note, err := DebitNote(v, Debit{Reason: reason, Amount: p.Reused(l), TaxLike: l.N})
			if err != nil {
				return nil, err
			}
			note.ID, note.From, note.To = reusedNoteID(p, l), p.Date(p.Stop), l.Last
			debit := &note.Lines[0]
			debit.Subscription, debit.From, debit.To = change.Subscription, note.From, note.To
			notes = append(notes, note)
		}
	}
	issued, err := db.Values[string](ctx, tx, "find issued notes", `SELECT id FROM invoices WHERE id = ANY($1::TEXT[])`,
		db.Column(notes, func(v *Invoice) string { return v.ID }))
	return slices.DeleteFunc(notes, func(v *Invoice) bool { return slices.Contains(issued, v.ID) }), err
}

func reusedNoteID(p *timeline.Period, l *timeline.PeriodLine) string {
	id := sha256.Sum256(fmt.Appendf(nil, "%s/%d/%d", l.Invoice, l.N, p.From.Unix()))
	return hex.EncodeToString(id[:16])
}
