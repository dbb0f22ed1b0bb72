package branches

import (
	"context"
	"slices"

	"meridian/central/base/store"
	"meridian/central/office/sales/equipment"
)

// This file joins what a wave brings beside services and balances: next plans, cashbacks, tickets and equipment.

// writeSideRecords follows write. It adds what it has to leave out to the units' problems.
func (l *loader) writeSideRecords(ctx context.Context, tx store.Tx, units []unit) error {
	for i := range units {
		if u := &units[i]; !u.blocked() {
			if err := l.placeNextPlans(ctx, tx, u); err != nil {
				return err
			}
			if err := l.writeTickets(ctx, tx, u); err != nil {
				return err
			}
		}
	}
	good := slices.DeleteFunc(slices.Clone(units), func(u unit) bool { return u.blocked() })
	if err := l.writeCashbacks(ctx, tx, good); err != nil {
		return err
	}
	return l.writeEquipment(ctx, tx, good)
}

// withdrawSideRecords undoes writeSideRecords for a roll-back. A next plan is cancelled with its service.
func (w *worker) withdrawSideRecords(ctx context.Context, tx store.Tx, accounts []string) error {
	if err := w.Core.Payments.EndCashbacksTx(ctx, tx, accounts); err != nil {
		return err
	}
	if err := w.tickets.HandBack(ctx, tx, accounts); err != nil {
		return err
	}
	return equipment.HandBack(ctx, tx, w.Env, asBefore(w.branch.ID), accounts)
}
