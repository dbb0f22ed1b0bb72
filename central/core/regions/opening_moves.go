package regions

import (
	"context"
	"fmt"
	"slices"

	"meridian/central/base/store"
	"meridian/central/core/accounts"
)

// interruptMoves ends the moves that an ended epoch will never finish, and returns their accounts. It updates subs,
// and also the accounts' subscriptions on later pages, so that each move is found once.
func (s *Service) interruptMoves(ctx context.Context, tx store.Tx, subs []accounts.Subscription) ([]string, error) {
	var interrupted []string
	for i := range subs {
		if subs[i].MovingTo == "" {
			continue
		}
		account := subs[i].Account
		moving, err := accounts.Served(ctx, s.Accounts(tx), account)
		if err != nil {
			return nil, err
		}
		moving = slices.DeleteFunc(moving, func(x accounts.Subscription) bool { return x.MovingTo == "" })
		for k := range moving {
			moving[k].MovingTo = ""
			moving[k].Version++
			if at := slices.IndexFunc(subs, func(x accounts.Subscription) bool { return x.ID == moving[k].ID }); at >= 0 {
				subs[at] = moving[k]
			}
		}
		if err := s.Accounts(tx).SaveState(ctx, moving); err != nil {
			return nil, fmt.Errorf("interrupt the move of account %s: %w", account, err)
		}
		if len(moving) > 0 {
			interrupted = append(interrupted, account)
		}
	}
	return interrupted, nil
}
