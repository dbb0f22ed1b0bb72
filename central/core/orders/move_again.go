package orders

import (
	"context"
	"fmt"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/internal/pure/region/routermove"
)

// MoveAgain repeats a move that an ended epoch had accepted but not finished. The next epoch knows nothing of it, so it
// gets a new order. If the move is no longer possible, that order is stored as refused.
func (s *Service) MoveAgain(ctx context.Context, tx store.Tx, account string) error {
	first, err := s.Stores(tx).LastMove(ctx, account)
	if err != nil {
		return fmt.Errorf("read the move of account %s: %w", account, err)
	}
	again := first.Order
	again.ID, again.NotBefore, again.Expires = s.NewID(), 0, 0
	if routermove.IsOrder(first.ID) {
		again.ID = routermove.OrderID(again.ID)
	}
	again.Reason = "repeated: region " + first.Region + " began a new epoch before the account had left"
	terms := Terms{Cause: first.Cause}
	_, err = s.CheckTx(ctx, tx, again, terms)
	if err == nil {
		_, err = s.place(ctx, tx, again, terms)
		return err
	}
	refusals := fault.List(err)
	if len(refusals) == 0 {
		return err
	}
	again.PlacedAt = s.instant()
	refused := Order{
		Order: again, Account: account, Region: first.Region, Cause: first.Cause,
		Status: Refused, Detail: "refused: " + refusals[0].Message, DoneAt: again.PlacedAt,
	}
	if err := s.Stores(tx).Insert(ctx, refused); err != nil {
		return fmt.Errorf("store the refused move of account %s: %w", account, err)
	}
	result := Answer{Order: again.ID, Status: Refused, Detail: refused.Detail, At: refused.DoneAt}
	return s.notifyResolved(ctx, tx, []Order{refused}, []Answer{result})
}
