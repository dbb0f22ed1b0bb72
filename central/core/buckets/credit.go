package buckets

import (
	"context"
	"fmt"

	"meridian/internal/pure/journal"
)

// Credit is the credit terms of an account's cash bucket. The limit and the promised payment are credited to the
// bucket like money, so a region enforces them while it is offline.
type Credit struct {
	Postpaid bool
	Limit    int64
	Promised int64 // a promised payment: a limit that the office withdraws when it expires

	UsageOnly bool // fees do not count against the limit: see Fees
}

// Total is how far the account's balance may go below zero.
func (c Credit) Total() int64 { return c.Limit + c.Promised }

// LimitLowered is the claim for the part of a credit limit that was withdrawn.
const LimitLowered ClaimKind = journal.LimitChanged

// SetCredit changes the bucket's terms, and returns the journals to post. A lower total also returns a claim to store,
// which is among s.Claims already. id must be unique. The caller runs Rebalance next.
func (s *State) SetCredit(to Credit, id string, at int64, reason string) ([]journal.Journal, []Claim, error) {
	change := to.Total() - s.Terms.Total()
	if err := s.Credit(max(change, 0)); err != nil {
		return nil, nil, err
	}
	s.Terms, s.termsChanged = to, true
	switch {
	case change > 0:
		return []journal.Journal{journal.Transfer("credit-limit/"+id, at, journal.LimitChanged,
			journal.CreditLine+s.Account, journal.CustomerPrepaid+s.Account, s.Unit, change)}, nil, nil
	case change < 0:
		c := Claim{ID: id, Bucket: s.ID, Account: s.Account, Unit: s.Unit, Kind: LimitLowered, Amount: -change, At: at, Reason: reason}
		s.Claims = append(s.Claims, c)
		return []journal.Journal{c.Owed()}, []Claim{c}, nil
	}
	return nil, nil, nil
}

// BatchStore is what a Store may offer for work on many accounts at once.
type BatchStore interface {
	// Buckets returns the buckets that exist, without their leases and claims, and locks nothing.
	Buckets(ctx context.Context, ids []string) ([]Bucket, error)
	// InsertClaims adds claims; store.ErrExists when an id is taken.
	InsertClaims(ctx context.Context, claims []Claim) error
}

// Read returns the buckets that exist, without their leases and claims.
func Read(ctx context.Context, st Store, ids []string) ([]Bucket, error) {
	if batch, ok := st.(BatchStore); ok {
		return batch.Buckets(ctx, ids)
	}
	states, err := st.Load(ctx, ids)
	out := make([]Bucket, len(states))
	for i := range states {
		out[i] = states[i].Bucket
	}
	return out, err
}

// InsertClaims adds claims, in one statement if the store can.
func InsertClaims(ctx context.Context, st Store, claims []Claim) error {
	if batch, ok := st.(BatchStore); ok && len(claims) > 0 {
		return batch.InsertClaims(ctx, claims)
	}
	for _, c := range claims {
		if err := st.InsertClaim(ctx, c); err != nil {
			return fmt.Errorf("store claim %s: %w", c.ID, err)
		}
	}
	return nil
}
