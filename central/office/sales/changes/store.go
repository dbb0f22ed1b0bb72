package changes

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/sales/changes/moves"
)

const columns = `id, number, version, process, steps, state, step, owner, assignee, customer, account, subscription, region, lead, offering,
	created_at, due_at, activated_at, closed_at, scheduled_at, ticket, cause, problem`

func sealLabel(id string) string { return "sales order " + id }

// load reads an order of the user's regions. The order of an erased customer has no Data.
func (s *service) load(ctx context.Context, tx store.Tx, user access.Principal, id string) (*record, error) {
	row, err := db.Row[struct {
		Order
		Sealed []byte
		Move   *moves.Move
	}](ctx, tx, "read an order", `SELECT `+columns+`, sealed, move::JSONB AS move FROM sales_orders WHERE id = $1`, id)
	switch {
	case errors.Is(err, store.ErrNotFound):
		return nil, fault.Missing("id", id, "the order", "find it in the list of orders")
	case err != nil:
		return nil, err
	case !user.InRegion(row.Region):
		return nil, fault.New(fault.Forbidden, "id", id, "the order is outside your regions", "ask a colleague of that region")
	}
	o := &record{Order: row.Order, move: row.Move}
	o.standby = o.standbyID()
	if o.settings, err = readSettings(ctx, tx, o.Process); err != nil || row.Sealed == nil {
		return o, err
	}
	if err := s.DataKey.Err(); err != nil {
		return nil, err
	}
	texts, err := s.Customers.OpenTexts(ctx, tx, o.Customer, map[string][]byte{sealLabel(id): row.Sealed})
	if err != nil || len(texts) == 0 {
		return o, err
	}
	if err := json.Unmarshal([]byte(texts[sealLabel(id)]), &o.Data); err != nil {
		return nil, fmt.Errorf("read the data of order %s: %w", id, err)
	}
	return o, nil
}

func (s *service) save(ctx context.Context, tx store.Tx, o *record) error {
	text, err := json.Marshal(o.Data) //nolint:gosec // the password is sealed below
	if err != nil {
		return fmt.Errorf("encode order %s: %w", o.ID, err)
	}
	sealed, err := s.Customers.SealText(ctx, tx, o.Customer, sealLabel(o.ID), string(text))
	if err != nil {
		return err
	}
	if err := s.tellRegion(ctx, tx, o); err != nil {
		return err
	}
	return write(ctx, tx, o, sealed)
}

func write(ctx context.Context, tx store.Tx, o *record, sealed []byte) error {
	var move *string
	if o.move != nil {
		text, err := json.Marshal(o.move)
		if err != nil {
			return fmt.Errorf("encode the move of order %s: %w", o.ID, err)
		}
		move = new(string(text))
	}
	o.Version++
	return db.Insert(ctx, tx, "save an order", `INSERT INTO sales_orders (`+columns+`, sealed, move)
		VALUES ($1, $2, $3, $4, $5::TEXT[], $6, $7, $8, $9, $10, $11, $12, $13, $14, $15, $16, $17, $18, $19, $20, $21, $22,
			$23, $24, $25)
		ON CONFLICT (id) DO UPDATE SET version = excluded.version, state = excluded.state, step = excluded.step, owner = excluded.owner,
			assignee = excluded.assignee, account = excluded.account, subscription = excluded.subscription, region = excluded.region,
			offering = excluded.offering, due_at = excluded.due_at, activated_at = excluded.activated_at, closed_at = excluded.closed_at,
			scheduled_at = excluded.scheduled_at, sealed = excluded.sealed, problem = excluded.problem, move = excluded.move,
			cause = excluded.cause`,
		o.ID, o.Number, o.Version, o.Process, o.Steps, o.State, o.Step, o.Owner, o.Assignee, o.Customer, o.Account, o.Subscription, o.Region,
		o.Lead, o.Offering, o.CreatedAt, o.DueAt, o.ActivatedAt, o.ClosedAt, o.ScheduledAt, o.Ticket, o.Cause, o.Problem, sealed, move)
}
