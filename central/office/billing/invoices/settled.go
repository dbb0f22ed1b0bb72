package invoices

import (
	"context"
	"slices"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/kit/events"
	"meridian/central/office/platform/projection"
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

// OnOpen sets the one observer of the accounts that are left with an open item. Call it while the features register.
func (s *Service) OnOpen(o SettlementObserver) { s.open = &o }

func (s *Service) notifyOpen(ctx context.Context, tx store.Tx, p *plan) error {
	var accounts []string
	for _, v := range p.docs {
		for i := range v.Shares {
			if v.Open > 0 && (v.Shares[i].Open > 0 || v.Shares[i].Account == v.Account) {
				accounts = append(accounts, v.Shares[i].Account)
			}
		}
	}
	if s.open == nil || len(accounts) == 0 {
		return nil
	}
	slices.Sort(accounts)
	return (*s.open)(ctx, tx, slices.Compact(accounts))
}

// OnCorrected sets the one observer of the accounts that get a credit note for something that they did not owe. Call it
// while the features register.
func (s *Service) OnCorrected(o SettlementObserver) { s.corrected = o }

func (s *Service) notifyCorrected(ctx context.Context, tx store.Tx, docs []*Invoice) error {
	var accounts []string
	for _, v := range docs {
		if v.isCorrection() {
			accounts = append(accounts, v.Account)
		}
	}
	if s.corrected == nil || len(accounts) == 0 {
		return nil
	}
	return s.corrected(ctx, tx, accounts)
}

// isCorrection reports whether a document credits an invoice for another reason than a region's refund of unused days.
func (v *Invoice) isCorrection() bool {
	rerated := func(l Line) bool { return l.Kind == string(projection.Correction) }
	return v.Kind == KindCreditNote && v.Corrects != "" && (!v.Booked || slices.ContainsFunc(v.Lines, rerated))
}

// refunding marks the context of the credit notes for refunds.
type refunding struct{}

// writingOff marks the context of a write-off.
type writingOff struct{}

func byRefund(ctx context.Context) bool { return ctx.Value(refunding{}) != nil }

// WithoutPayment reports to a SettlementObserver whether a refund or a write-off made the settlement.
func WithoutPayment(ctx context.Context) bool { return byRefund(ctx) || ctx.Value(writingOff{}) != nil }
