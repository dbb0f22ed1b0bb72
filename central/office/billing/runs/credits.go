package runs

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/office/billing/entities"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/billing/postpaid"
	"meridian/central/office/kit/jobs"
	"meridian/central/office/platform/projection"
	"meridian/internal/pure/money"
)

// creditsJob issues the credit notes for refunds.
const creditsJob = "billing.credits"

// ObserveRefunds enqueues the credit notes for refunds that have arrived. It is a projection.MovementObserver.
func (s *Service) ObserveRefunds(ctx context.Context, tx store.Tx, accounts []string) error {
	if rebuilding, err := projection.Rebuilding(ctx, tx); err != nil || rebuilding {
		return err
	}
	// An account that has had no document and no write-off has nothing to correct.
	accounts, err := invoices.Correctable(ctx, tx, accounts)
	if err != nil {
		return err
	}
	var requests []jobs.Request
	for batch := range slices.Chunk(accounts, batchSize) {
		requests = append(requests, jobs.Request{Kind: creditsJob, Args: batch})
	}
	_, err = s.env.Jobs.Enqueue(ctx, tx, requests...)
	return err
}

// creditsRetry is how long credit notes wait for a number series to be confirmed, before the next attempt.
const creditsRetry = 10 * time.Minute

// issueCredits leaves the refunds to the accounts' next invoices while the projections are rebuilt.
func (s *Service) issueCredits(ctx context.Context, job *jobs.Run) error {
	var accounts []string
	if err := job.Decode(&accounts); err != nil {
		return err
	}
	err := s.commit(ctx, job, func(ctx context.Context, tx store.Tx, _ *jobs.Job, progress *jobs.Progress) error {
		progress.Finished = true
		if _, err := s.refund(ctx, tx, accounts); err != nil {
			return err
		}
		return s.invoices.AllocateRefunded(ctx, tx, accounts)
	})
	if errors.Is(err, entities.ErrUnconfirmed) {
		return job.Commit(ctx, func(ctx context.Context, tx store.Tx, _ *jobs.Job, progress *jobs.Progress) error {
			progress.Finished = true
			again := jobs.Request{Kind: creditsJob, Args: accounts, RunAt: s.env.Now().Add(creditsRetry)}
			_, err := s.env.Jobs.Enqueue(ctx, tx, again)
			return err
		})
	}
	if errors.Is(err, errRebuilding) {
		return nil
	}
	return err
}

// refund issues the credit notes for the accounts' refunds of invoiced charges.
func (s *Service) refund(ctx context.Context, tx store.Tx, accounts []string) ([]*invoices.Invoice, error) {
	if err := checkProjections(ctx, tx); err != nil {
		return nil, err
	}
	var unread error
	notes, err := s.invoices.IssueRefunds(ctx, tx, accounts, func(language string, r *invoices.Refund, l *invoices.Line) {
		found, err := s.loadOfferings(ctx, tx, []string{r.Offering})
		unread = cmp.Or(unread, err)
		l.Description = describe(s.inLanguage(ctx, language), lineKey{kind: r.Kind, component: r.Component}, found[r.Offering])
		if r.Kind == projection.FeeRefund {
			l.From, l.To = refundedDays(r, found[r.Offering], l.To)
		}
	})
	return notes, cmp.Or(unread, err)
}

// refundedDays returns the first and the last day of the refund of a fee that ends on a day. o may be nil.
func refundedDays(r *invoices.Refund, o *offering, last time.Time) (from, to time.Time) {
	if o == nil || !invoices.Day(r.Since.In(o.zone)).Before(r.Day) {
		return firstRefundedDay(r, last), last
	}
	from = earlier(invoices.Day(r.Since.In(o.zone)), last) // a pause began then
	if r.OfPause() {
		last = earlier(last, invoices.Day(r.Resumed.In(o.zone)).AddDate(0, 0, -1))
	}
	return from, later(from, last)
}

// firstRefundedDay finds where the refund of a fee that ends on a day begins. The ledger has only its amount, which shows
// whether the day that had begun is refunded, as on a plan change, or not, as on a termination.
func firstRefundedDay(r *invoices.Refund, last time.Time) time.Time {
	if -r.Amount >= r.Most {
		return r.OfDay
	}
	const day = 24 * time.Hour
	refunded, err := money.MulDiv(int64(last.Sub(r.OfDay)/day)+1, int64(-r.Amount), int64(r.Most), money.HalfUp)
	if err == nil && refunded == int64(last.Sub(r.Day)/day) {
		return earlier(r.Day.Add(day), last)
	}
	return earlier(r.Day, last)
}

// linkRefunds leaves the refunds that get a credit note of their own out of a batch, and finds the charges of the others.
func (b *batch) linkRefunds(ctx context.Context, tx store.Tx) error {
	var accounts []string
	for account, list := range b.charges {
		if slices.ContainsFunc(list, func(c projection.Unbilled) bool { return c.Amount < 0 }) {
			accounts = append(accounts, account)
		}
	}
	if len(accounts) == 0 {
		return nil
	}
	refunds, err := invoices.Refunds(ctx, tx, accounts)
	b.refunds = map[projection.Charge]*invoices.Refund{}
	for i := range refunds {
		r := &refunds[i]
		if key := rowOf(r.Charge); !r.IsDue() && b.refunds[key] == nil {
			b.refunds[key] = r
		} else if r.IsDue() {
			b.noted = append(b.noted, r.Charge)
		}
	}
	return err
}

func rowOf(c projection.Charge) projection.Charge {
	c.Amount = 0
	return c
}

// goodwilling marks the context of the credit notes for manual credits.
type goodwilling struct{}

// issueGoodwill gives the manual credits of accounts with an open item a credit note, which settles the item. A credit
// that can have no note now waits for the next invoice.
func (s *Service) issueGoodwill(ctx context.Context, tx store.Tx, ids []string) error {
	if ctx.Value(goodwilling{}) != nil {
		return nil
	}
	credits, err := postpaid.UnbilledCredits(ctx, tx, ids)
	if err != nil || len(credits) == 0 {
		return err
	}
	if confirmed, err := entities.Confirmed(ctx, tx, entities.CreditNote); err != nil || !confirmed {
		return err
	}
	tax, err := s.loadTax(ctx, tx)
	if err != nil {
		return err
	}
	for _, c := range credits {
		note, err := s.goodwillNote(ctx, tx, tax, c)
		if err == nil && s.env.DataKey.Err() != nil { // the buyer may be unreadable, which fails before anything is written
			err = s.invoices.CheckParties(ctx, tx, note)
		}
		if fault.Is(err, fault.Conflict) {
			continue
		} else if err != nil {
			return err
		}
		if err := postpaid.CloseCredit(ctx, tx, c, note.ID); err != nil {
			return err
		}
		if err := s.invoices.Issue(context.WithValue(ctx, goodwilling{}, true), tx, []*invoices.Invoice{note}); err != nil {
			return err
		}
	}
	return nil
}

func (s *Service) goodwillNote(ctx context.Context, tx store.Tx, tax *taxTable, c postpaid.Unbilled) (*invoices.Invoice, error) {
	payer, err := loadPayer(ctx, tx, c.Account)
	if err != nil {
		return nil, err
	}
	v, err := s.blank(ctx, tx, payer)
	if err != nil {
		return nil, err
	}
	zone, err := s.zone(payer.Zone)
	if err != nil {
		return nil, err
	}
	l, err := tax.manualLine(c, payer, zone)
	if err != nil {
		return nil, err
	}
	v.ID, v.Kind, v.Booked, v.From, v.To, v.Lines = s.env.NewID(), invoices.KindCreditNote, true, l.From, l.To, []invoices.Line{l}
	return v, v.Round(nil)
}

// manualLine returns the line of a manual charge or credit.
func (t *taxTable) manualLine(j postpaid.Unbilled, payer *account, zone *time.Location) (invoices.Line, error) {
	day := invoices.Day(j.CreatedAt.In(zone))
	l := invoices.Line{
		Account: j.Account, Kind: invoices.LineManual, Ref: j.ID, Description: j.Description, From: day, To: day,
		Exact: j.Amount, TaxCode: j.TaxCode,
	}
	if j.LastDay != nil {
		l.Subscription, l.Offering, l.From, l.To = j.Subscription, j.Offering, *j.FirstDay, *j.LastDay
	}
	return l, t.apply(&l, payer, l.To)
}

// limitPayout keeps back the tax that the next invoice will add to net prices, and then applies the invoices' limits.
func (s *Service) limitPayout(ctx context.Context, tx store.Tx, id string, free money.Amount) (money.Amount, error) {
	tax, err := s.UnbilledTax(ctx, tx, id)
	if err != nil {
		return 0, err
	}
	return s.invoices.Payable(ctx, tx, id, free-tax)
}

// RefundEffect is invoices.Service.RefundEffect. It divides a bundle's fee among its parts.
func (s *Service) RefundEffect(
	ctx context.Context, tx store.Tx, sub *accounts.Subscription, component string, amount money.Amount, paused bool,
) (money.Amount, error) {
	plan, err := s.env.Core.Catalog.Latest(ctx, tx, "offering", sub.Offering)
	if err != nil {
		return 0, err
	}
	return s.invoices.RefundEffect(ctx, tx, sub.Account, sub.ID, plan.Split(component, 0, amount), paused)
}
