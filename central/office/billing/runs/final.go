package runs

import (
	"context"
	"errors"
	"slices"

	"meridian/central/base/readahead"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/billing/entities"
)

// Standing says whether an account can have a final invoice.
type Standing struct {
	Ended        bool // no service is left on it, nor on the branches that it pays for
	Consolidated bool // it is on its company's invoice
	Held         bool // a draft waits for a person
}

// Final reports whether the account is due an invoice of its own that ends its billing.
func (s Standing) Final() bool { return s.Ended && !s.Consolidated }

// StandingWithout returns an account's standing once the given subscriptions have ended too.
func StandingWithout(ctx context.Context, tx store.Tx, id string, subscriptions []string) (Standing, error) {
	a, err := loadAccount(ctx, tx, id)
	if err != nil {
		return Standing{}, err
	}
	const what = "look for other services"
	type service struct{ ID, Account string }
	read := func(ids []string) ([]service, error) {
		return db.Rows[service](ctx, tx, what, `SELECT id, account FROM published.subscriptions
			WHERE account = ANY($1::TEXT[]) AND NOT terminated`, ids)
	}
	members := db.Column(a.members(), func(a *account) string { return a.ID })
	live, err := readahead.Rows(ctx, tx, what, readahead.Account, members, read, func(s *service) string { return s.Account })
	served := slices.ContainsFunc(live, func(s service) bool { return !slices.Contains(subscriptions, s.ID) })
	return Standing{Ended: !served, Consolidated: a.billedBy != "", Held: a.Held != ""}, err
}

// CollectUsage fetches an account's open usage from its regions, and reports whether all of it has arrived.
// It waits for a few seconds, so call it outside a transaction.
func (s *Service) CollectUsage(ctx context.Context, id string) (complete bool, err error) {
	incomplete, err := s.collectFor(ctx, id, s.now())
	return err == nil && len(incomplete) == 0, err
}

// InvoiceNow invoices an account's unbilled charges, if it has any.
func (s *Service) InvoiceNow(ctx context.Context, tx store.Tx, id string) error {
	b, err := s.planOffCycle(ctx, tx, access.Principal{}, id, s.now())
	if err != nil {
		return err
	}
	return s.apply(ctx, tx, b)
}

// HasNetPrices reports whether invoices add tax to an offering's prices.
func HasNetPrices(ctx context.Context, tx store.Tx, offering string) (bool, error) {
	rules, err := loadTaxRules(ctx, tx)
	return slices.Contains(rules.Net, offering), err
}

// IssueRefundNotes issues an account's credit notes for refunds ahead of their job. It leaves them to the job while the
// projections are rebuilt, or a number series is unconfirmed.
func (s *Service) IssueRefundNotes(ctx context.Context, tx store.Tx, account string) error {
	confirmed, err := entities.Confirmed(ctx, tx, entities.CreditNote)
	if err != nil {
		return err
	}
	if !confirmed {
		return nil
	}
	_, err = s.refund(ctx, tx, []string{account})
	if errors.Is(err, errRebuilding) {
		return nil
	}
	return err
}
