package mass

import (
	"cmp"
	"context"

	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/kit/tz"
	"meridian/central/office/sales/changes/moves"
	"meridian/central/office/sales/mass/placed"
	"meridian/central/office/sales/termination"
)

// undoneBy returns the move that a row reverses, with its order or command. It returns nil if there is none, or if the
// service has another plan than that move gave it. It also returns nil for a fall whose end is a real rise: the customer
// has signed a term since, or only the list price is known to have fallen.
func undoneBy(ctx context.Context, tx store.Tx, terms *MassTerms, r *row) (_ *moves.Undone, order string, _ error) {
	if terms.Undoes == "" {
		return nil, "", nil
	}
	found, err := db.Rows[struct {
		moves.Undone
		SalesOrder, Command string
	}](ctx, tx, "read the move to undo", `SELECT r.monthly AS rise, c.created_at AS judged_at, r.sales_order, r.command
		FROM mass_rows AS r JOIN mass_changes AS c ON c.id = r.mass_change
		WHERE r.mass_change = $1 AND r.unit = $2 AND r.target = $3
			AND (r.monthly > 0 OR (c.terms::JSONB ->> 'own_bills') IS NOT NULL)`, terms.Undoes, r.Unit, r.Offering)
	if len(found) == 0 {
		return nil, "", err
	}
	if found[0].Rise <= 0 {
		signed, err := termination.SignedSince(ctx, tx, r.Account, found[0].JudgedAt)
		if err != nil {
			return nil, "", err
		}
		if signed {
			return nil, "", nil
		}
	}
	return &found[0].Undone, cmp.Or(found[0].SalesOrder, found[0].Command), err
}

// followUndoing makes the exit fees apply again for those of some rows that have just got their earlier bill back.
func (s *service) followUndoing(ctx context.Context, tx store.Tx, rows []row) error {
	terms := map[string]*MassTerms{}
	for i := range rows {
		r := &rows[i]
		if r.State != Done || r.Target == "" {
			continue
		}
		if terms[r.MassChange] == nil {
			c, err := readChange(ctx, tx, access.Principal{}, r.MassChange)
			if err != nil {
				return err
			}
			terms[r.MassChange] = &c.Terms
		}
		if err := s.withdrawRise(ctx, tx, terms[r.MassChange], r); err != nil {
			return err
		}
	}
	return nil
}

func (s *service) withdrawRise(ctx context.Context, tx store.Tx, terms *MassTerms, r *row) error {
	undone, order, err := undoneBy(ctx, tx, terms, r)
	if err != nil {
		return err
	}
	if !undone.RestoredBy(r.Monthly) {
		return nil
	}
	earlier, err := placed.OtherRise(ctx, tx, r.Customer, r.Subscription, order)
	if err != nil {
		return err
	}
	if err := termination.AdoptWaivers(ctx, tx, order, r.Subscription, earlier.In(tz.Of(s.Installation))); err != nil {
		return err
	}
	return termination.WithdrawWaivers(ctx, tx, order, "")
}
