package api

import (
	"cmp"
	"context"
	"maps"
	"math"

	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/internal/pure/money"
)

// givenFactor times a limit is the most that a user gives away in a day over all accounts.
const givenFactor = 10

// DayTotals stores the sums that users have booked today without approval. Write transactions are serializable, so
// simultaneous requests cannot both use the same part of a limit.
type DayTotals interface {
	// Today returns a user's sums by key. It leaves out keys without a sum.
	Today(ctx context.Context, tx store.Tx, user string, keys []string) (map[string]money.Amount, error)
	// Add adds to a user's sums.
	Add(ctx context.Context, tx store.Tx, user string, sums map[string]money.Amount) error
}

// Allowance holds values against a user's limits for the day, within one transaction. The pipeline uses one for every
// write. A job that books in a user's name needs its own.
type Allowance struct {
	totals      DayTotals // nil: each Allowance starts with sums of zero
	user        access.Principal
	used, added map[string]money.Amount
}

// Excess is the first value that a limit did not allow.
type Excess struct {
	Value
	Most        money.Amount // that the day allows
	Used        money.Amount // of Most, before
	AllAccounts bool         // Most is the total over all accounts
}

// AllowanceOf returns a user's allowance.
func (a *API) AllowanceOf(user access.Principal) *Allowance {
	return &Allowance{totals: a.DayTotals, user: user, used: map[string]money.Amount{}, added: map[string]money.Amount{}}
}

// daySum is one sum that a value adds to.
type daySum struct {
	key         string
	most        money.Amount
	allAccounts bool
}

func (w *Allowance) sumsOf(v Value) []daySum {
	limit, limited := w.user.Limits[v.Limit]
	if !limited {
		return nil
	}
	sums := []daySum{{key: string(v.Limit) + " " + cmp.Or(v.Object, "account "+v.Account), most: limit}}
	if v.Given {
		sums = append(sums, daySum{string(v.Limit), min(limit, math.MaxInt64/givenFactor) * givenFactor, true})
	}
	return sums
}

// Load reads the day's sums for values in one statement. It only saves Take the reads.
func (w *Allowance) Load(ctx context.Context, tx store.Tx, values []Value) error {
	var keys []string
	for _, v := range values {
		for _, s := range w.sumsOf(v) {
			if _, loaded := w.used[s.key]; !loaded {
				keys, w.used[s.key] = append(keys, s.key), 0
			}
		}
	}
	if len(keys) == 0 || w.totals == nil {
		return nil
	}
	found, err := w.totals.Today(ctx, tx, w.user.ID, keys)
	maps.Copy(w.used, found)
	return err
}

// Take counts all values, or none if one exceeds a limit. It writes nothing.
func (w *Allowance) Take(ctx context.Context, tx store.Tx, values []Value) (over Excess, within bool, _ error) {
	if err := w.Load(ctx, tx, values); err != nil {
		return over, false, err
	}
	taken := map[string]money.Amount{}
	for _, v := range values {
		amount := max(v.Amount, -v.Amount)
		for _, s := range w.sumsOf(v) {
			if amount > s.most-w.used[s.key]-taken[s.key] {
				return Excess{Value: v, Most: s.most, Used: w.used[s.key], AllAccounts: s.allAccounts}, false, nil
			}
			taken[s.key] += amount
		}
	}
	for key, amount := range taken {
		w.used[key] += amount
		w.added[key] += amount
	}
	return over, true, nil
}

// Save stores what was taken. Call it once.
func (w *Allowance) Save(ctx context.Context, tx store.Tx) error {
	if len(w.added) == 0 || w.totals == nil {
		return nil
	}
	return w.totals.Add(ctx, tx, w.user.ID, w.added)
}

// Left returns how much more of such a value the user may book today. A user without the limit gets the largest amount.
func (w *Allowance) Left(ctx context.Context, tx store.Tx, v Value) (money.Amount, error) {
	left, err := money.Amount(math.MaxInt64), w.Load(ctx, tx, []Value{v})
	for _, s := range w.sumsOf(v) {
		left = min(left, max(s.most-w.used[s.key], 0))
	}
	return left, err
}

// sumUnder adds up the values that one limit bounds. The sum saturates.
func sumUnder(limit access.Permission, values []Value) (sum money.Amount) {
	for _, v := range values {
		if v.Limit == limit {
			sum += min(max(v.Amount, -v.Amount), math.MaxInt64-sum)
		}
	}
	return sum
}
