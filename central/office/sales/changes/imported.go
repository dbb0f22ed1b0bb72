package changes

import (
	"context"
	"time"

	"meridian/central/base/store"
	"meridian/central/core/orders"
	"meridian/central/office/customers/offerings/minterm"
	"meridian/central/office/customers/records"
	"meridian/central/office/kit/feature"
)

// ImportTerm binds a service as its old billing system did. It stores a finished order without a contract document.
func ImportTerm(
	ctx context.Context, tx store.Tx, env *feature.Env, people *records.Service, subscription, note string, t minterm.Imported,
) error {
	s := &service{Env: env, Deps: Deps{Customers: people}}
	o, err := s.importedOrder(ctx, tx, NewConnection, subscription, note)
	if err != nil {
		return err
	}
	o.TermMonths, o.TermFrom, o.TermUntil = t.Months, t.From.UTC(), t.Until.UTC()
	o.ExitFee, o.Declining, o.Language = t.ExitFee, t.Declining, "en"
	o.ActivatedAt = &o.CreatedAt
	if err := s.pass(ctx, tx, o, ""); err != nil {
		return err
	}
	if err := s.save(ctx, tx, o); err != nil {
		return err
	}
	return s.startTerm(ctx, tx, o)
}

// ImportNotice schedules a termination that the old billing system has accepted. end is the first instant without service.
func ImportNotice(
	ctx context.Context, tx store.Tx, env *feature.Env, people *records.Service, subscription, note string, end time.Time,
) error {
	s := &service{Env: env, Deps: Deps{Customers: people}}
	o, err := s.importedOrder(ctx, tx, Termination, subscription, note)
	if err != nil {
		return err
	}
	zone, err := s.zoneOf(ctx, tx, o.Offering)
	if err != nil {
		return err
	}
	at := justBefore(end).UTC()
	o.Reason, o.Date, o.Owner = "other", at.In(zone).Format(time.DateOnly), o.rule().Owner
	s.schedule(ctx, o, at)
	return s.save(ctx, tx, o)
}

// BeforeRenewal returns when to carry out a plan change that is to take the place of a renewal.
func BeforeRenewal(renewal time.Time) time.Time { return justBefore(renewal) }

// importedOrder opens an order whose only step is its activation.
func (s *service) importedOrder(ctx context.Context, tx store.Tx, process Process, subscription, note string) (*record, error) {
	o, err := s.newOrder(ctx, tx, process, "", subscription)
	if err != nil {
		return nil, err
	}
	sub, err := s.forService(ctx, tx, o)
	if err != nil {
		return nil, err
	}
	o.Steps, o.Step, o.DueAt = []Step{Activation}, Activation, o.CreatedAt
	o.Region, o.Offering = sub.Home, sub.Offering
	o.Cause, o.Note = orders.ByTakeover, note
	return o, s.open(ctx, tx, o)
}
