package branches

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/payments"
	"meridian/central/core/statements/statement"
	"meridian/central/database/db"
	"meridian/central/office/sales/equipment"
	"meridian/central/office/takeover/branches/internal/changes"
	"meridian/internal/takeover/pack"
)

// itemProblem is about an item that cannot be carried over. A deposit is the customer's money, so it blocks the account.
func itemProblem(row *pack.Equipment, message, remedy string) Problem {
	if row.Deposit != 0 {
		message = "the rented item has a deposit, and cannot move: " + message
		return problem(Error, row.Origin, message, remedy).worth(row.Deposit)
	}
	return problem(Warning, row.Origin, "the rented item is left out: "+message, remedy)
}

func (s *source) readEquipment(ctx context.Context) error {
	seen := map[string]bool{}
	return each(ctx, s.pack, func(row pack.Equipment, bad *pack.RowError) error {
		i, known := s.positions[row.Account]
		item, err := equipment.CheckImport(row.Serial, row.Model, row.Deposit, s.run.Result.Currency)
		switch refused := fault.List(err); {
		case bad != nil && bad.Column == "deposit":
			return s.report(ctx, row.Account, badRow(Error, row.Origin, bad))
		case bad != nil:
			return s.report(ctx, row.Account, itemProblem(&row, bad.Column+" "+bad.What, bad.Remedy))
		case !known:
			return s.report(ctx, row.Account, problem(Warning, row.Origin,
				"the row's account is not in the package, so it is left out", "find out whose it is").worth(row.Deposit))
		case len(refused) > 0:
			return s.report(ctx, row.Account, itemProblem(&row, refused[0].Message, refused[0].Remedy))
		case seen[item.Serial]:
			return s.report(ctx, row.Account, itemProblem(&row, "an earlier row has the same serial number", "keep one row"))
		}
		seen[strings.Clone(item.Serial)] = true
		if !s.chosen[i] && !s.moved[i] {
			return nil
		}
		row.Serial, row.Model = item.Serial, item.Model
		return s.rentedItems.add(s.file, i, row)
	})
}

func (u *unit) serials() []string {
	return db.Column(u.items, func(row pack.Equipment) string { return row.Serial })
}

// checkEquipment leaves out the items that Meridian has with another customer, or as damaged, lost or retired.
func checkEquipment(ctx context.Context, tx store.Tx, units []unit) error {
	serials := slices.Concat(db.Column(units, func(u unit) []string { return u.serials() })...)
	taken, err := equipment.Unavailable(ctx, tx, serials)
	if err != nil {
		return err
	}
	for i := range units {
		u := &units[i]
		u.available = nil
		for _, row := range u.items {
			if slices.Contains(taken, row.Serial) {
				u.problems = append(u.problems, itemProblem(&row, "Meridian has its serial number, and not in stock",
					"correct the serial number, or put the item in stock"))
			} else {
				u.available = append(u.available, row)
			}
		}
	}
	return nil
}

// writeEquipment starts the rentals of accounts that have just been stored.
func (l *loader) writeEquipment(ctx context.Context, tx store.Tx, units []unit) error {
	var rentals []equipment.Imported
	for i := range units {
		u := &units[i]
		for _, row := range u.available {
			rentals = append(rentals, equipment.Imported{
				Serial: row.Serial, Model: row.Model, Deposit: row.Deposit, Since: cmp.Or(row.Since, l.Now()),
				Customer: u.target.Customer.ID, Account: u.target.ID, Subscription: u.serviceFor(&row),
			})
		}
	}
	return equipment.Import(ctx, tx, l.Env, l.branch.Region, l.run.Result.Currency, asBefore(l.branch.ID), rentals)
}

// serviceFor returns the service that an item names, or else the account's first. It is empty if there is none.
func (u *unit) serviceFor(row *pack.Equipment) string {
	if len(u.subscriptions) == 0 {
		return ""
	}
	named := slices.IndexFunc(u.subscriptions, func(s oldSubscription) bool { return s.ID == row.Subscription })
	return u.target.Subscriptions[max(named, 0)].ID
}

// movesOldDeposit reports whether a line is a wave's or a roll-back's booking of a deposit that the old system has.
func movesOldDeposit(l *statement.Line) bool {
	kind := payments.AdjustmentKind(l.Kind)
	return (kind == payments.DepositHeld || kind == payments.DepositReleased) && strings.Contains(l.Text, changes.WaveReason)
}
