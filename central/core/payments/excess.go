package payments

import (
	"context"
	"fmt"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/buckets"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
)

// enteredAgain reports for each deposit whether the account's excess after a restore covers it. The region has then
// had its money and its bonus already.
func enteredAgain(deposits []Deposit, states []buckets.State, at map[string]int) []bool {
	out := make([]bool, len(deposits))
	used := map[int]int64{}
	for i, d := range deposits {
		n := at[buckets.CashID(d.Account)]
		if open := states[n].OpenExcess() - used[n]; open > 0 {
			out[i] = int64(d.Amount) <= open
			used[n] += int64(d.Amount)
		}
	}
	return out
}

// WriteOffExcessTx books an account's remaining excess after a restore as a loss. The subscriber keeps the money.
func (s *Service) WriteOffExcessTx(ctx context.Context, tx store.Tx, account, reason string) (Payment, error) {
	states, err := s.Buckets(tx).Load(ctx, []string{buckets.CashID(account)})
	if err != nil {
		return Payment{}, fmt.Errorf("read the money of account %s: %w", account, err)
	}
	if len(states) == 0 || states[0].OpenExcess() == 0 {
		return Payment{}, fault.New(fault.Conflict, "account", account, "the account has no excess", "see meridian ctl recovery list")
	}
	b := &states[0]
	made, err := s.DepositsTx(ctx, tx, []Deposit{{Key: "write-off/" + s.NewID(), Account: account, Amount: money.Amount(b.OpenExcess()),
		Currency: money.Currency(b.Unit), Method: "restore write-off", Reference: reason, Opening: true, from: journal.RestoreLoss}})
	if err != nil {
		return Payment{}, err
	}
	return made[0], nil
}
