package changes

import (
	"context"

	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/db"
)

// ordersOf reads a customer's orders, without passwords.
func (s *service) ordersOf(ctx context.Context, tx store.Tx, customer string) ([]*record, error) {
	ids, err := db.Values[string](ctx, tx, "list a customer's orders", `SELECT id FROM sales_orders WHERE customer = $1 ORDER BY number`, customer)
	out := make([]*record, len(ids))
	for i, id := range ids {
		if out[i], err = s.load(ctx, tx, access.Principal{}, id); err != nil {
			return nil, err
		}
		out[i].Password = ""
	}
	return out, err
}

func (s *service) export(ctx context.Context, tx store.Tx, customer string) (any, error) {
	return s.ordersOf(ctx, tx, customer)
}

// exportOwn leaves out what is internal: staff, their notes, and the steps.
func (s *service) exportOwn(ctx context.Context, tx store.Tx, customer string) (any, error) {
	list, err := s.ordersOf(ctx, tx, customer)
	return db.Column(list, func(o *record) map[string]any {
		return map[string]any{
			"number": o.Number, "process": o.Process, "state": o.State, "created_at": o.CreatedAt,
			"offering": o.Offering, "address": o.Address, "login": o.Login,
		}
	}), err
}

// erase closes the customer's running orders, and deletes the data of all.
func (s *service) erase(ctx context.Context, tx store.Tx, customer string) error {
	list, err := s.ordersOf(ctx, tx, customer)
	if err != nil {
		return err
	}
	for _, o := range list {
		switch {
		case o.Reversible():
			err = s.undo(ctx, tx, o)
		case o.ClosedAt == nil:
			err = s.close(ctx, tx, o, Done)
		}
		if err != nil {
			return err
		}
		if err := write(ctx, tx, o, nil); err != nil {
			return err
		}
	}
	return nil
}
