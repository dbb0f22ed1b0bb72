package payments

import (
	"context"
	"fmt"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/buckets"
	"meridian/internal/pure/money"
)

// Taken asks to take a payment back, or a part of it, because the bank or card
// company did. Amount 0 means all that was not taken back before.
type Taken struct {
	Payment string
	Amount  money.Amount
	Reason  string
}

const maxReason = 500

// Chargeback is ChargebackTx in a transaction of its own.
func (s *Service) Chargeback(ctx context.Context, in Taken) (buckets.Claim, error) {
	return store.Run(ctx, s.Runner, "payments.chargeback", func(ctx context.Context, tx store.Tx) (buckets.Claim, error) {
		return s.ChargebackTx(ctx, tx, in)
	})
}

// ChargebackTx books a payment that was taken back. The subscriber owes it at once;
// what is unleased pays it now, and for the rest, which regions hold and may have
// spent, the claim waits for what they return and for new credit. The home takes the
// same part of what promotions gave for the payment back. It returns the claim as it
// stands.
func (s *Service) ChargebackTx(ctx context.Context, tx store.Tx, in Taken) (buckets.Claim, error) {
	var c fault.Collector
	c.Need(in.Payment != "", "payment", "", "the payment is missing", "give the id of the payment that was reversed")
	c.Need(in.Amount >= 0, "amount", in.Amount.String(), "the amount is negative", "give the reversed amount, or omit it to reverse the whole payment")
	c.Need(in.Reason != "" && len(in.Reason) <= maxReason, "reason", in.Reason, "a chargeback needs a reason", fmt.Sprintf("say who reversed the payment and why, in 1 to %d bytes", maxReason))
	if err := c.Err(); err != nil {
		return buckets.Claim{}, err
	}
	p, err := s.Stores(tx).Get(ctx, in.Payment)
	if err != nil {
		return buckets.Claim{}, fmt.Errorf("read payment %s: %w", in.Payment, err)
	}
	if len(p) == 0 {
		return buckets.Claim{}, fault.Missing("payment", in.Payment, "the payment", "check the payment id")
	}
	if p[0].sent() {
		return buckets.Claim{}, fault.New(fault.Conflict, "payment", in.Payment, "account "+p[0].Reference+" sent this money as a transfer, so it cannot be charged back", "order a transfer in the opposite direction")
	}
	if p[0].IsOpeningBalance() {
		return buckets.Claim{}, fault.New(fault.Conflict, "payment", in.Payment, "this is an imported opening balance, not a payment", "correct it with a debit order")
	}
	states, err := s.Buckets(tx).Load(ctx, []string{p[0].Bucket})
	if err != nil || len(states) != 1 {
		return buckets.Claim{}, fmt.Errorf("read bucket %s: %d found: %w", p[0].Bucket, len(states), err)
	}
	before, err := s.Buckets(tx).ClaimedOf(ctx, in.Payment)
	if err != nil {
		return buckets.Claim{}, fmt.Errorf("read what was taken back of payment %s: %w", in.Payment, err)
	}
	left := p[0].Amount - money.Amount(before)
	if in.Amount == 0 {
		in.Amount = left
	}
	if in.Amount > left || left <= 0 {
		return buckets.Claim{}, fault.New(fault.Conflict, "amount", in.Amount.String(), "only "+left.String()+" of this payment can still be charged back", "give at most that amount, or check the payment id")
	}
	claim, err := s.claim(ctx, tx, &states[0], buckets.Claim{
		ID: s.NewID(), Bucket: p[0].Bucket, Account: p[0].Account, Unit: states[0].Unit, Kind: buckets.Chargeback,
		Payment: p[0].ID, Amount: int64(in.Amount), At: s.Now().UnixMicro(), Reason: in.Reason,
	})
	if err != nil {
		return claim, err
	}
	if err := s.notifyReversed(ctx, tx, &p[0], &claim); err != nil {
		return claim, err
	}
	if err := s.WithdrawCashbackTx(ctx, tx, p[0].ID, money.Amount(before), money.Amount(before)+in.Amount); err != nil {
		return claim, err
	}
	return claim, s.bonusBack(ctx, tx, &p[0], money.Amount(before)+in.Amount)
}

// claim stores a claim, books what is owed, and serves it as far as it goes.
func (s *Service) claim(ctx context.Context, tx store.Tx, state *buckets.State, c buckets.Claim) (buckets.Claim, error) {
	epochs := make(map[string]uint64)
	if err := s.epoch(ctx, tx, state, epochs); err != nil {
		return c, err
	}
	states := []buckets.State{*state}
	journals, err := s.reconcile(ctx, tx, states, c.At)
	if err != nil {
		return c, err
	}
	if err := s.Buckets(tx).InsertClaim(ctx, c); err != nil {
		return c, fmt.Errorf("store claim %s: %w", c.ID, err)
	}
	states[0].Claims = append(states[0].Claims, c)
	rows, err := s.save(ctx, tx, "claim/"+c.ID, states, epochs, append(journals, c.Owed()), c.At)
	if err != nil {
		return c, err
	}
	if err := s.Feed.Append(ctx, tx, rows...); err != nil {
		return c, err
	}
	for _, served := range states[0].Claims {
		if served.ID == c.ID {
			c = served
		}
	}
	return c, nil
}
