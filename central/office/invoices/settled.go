package invoices

import (
	"context"

	"meridian/central/office/db"
	"meridian/central/office/events"
	"meridian/central/store"
)

// EventOverdue is written by package collections, once for each invoice under a policy. Its data also has due, and
// its amount is what is open.
const EventOverdue events.Kind = "invoice.overdue"

// SettlementObserver takes the paying accounts of documents whose open amounts have changed, in that transaction.
type SettlementObserver func(ctx context.Context, tx store.Tx, accounts []string) error

// OnSettled sets the one observer of settlements. Call it while the features register.
func (s *Service) OnSettled(o SettlementObserver) { s.settled = &o }

func (s *Service) notifySettled(ctx context.Context, tx store.Tx, docs []*Invoice) error {
	if s.settled == nil || len(docs) == 0 {
		return nil
	}
	return (*s.settled)(ctx, tx, db.Column(docs, func(v *Invoice) string { return v.Account }))
}
