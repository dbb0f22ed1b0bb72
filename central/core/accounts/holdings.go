package accounts

import (
	"context"
	"fmt"
)

// Holdings are the offerings of an account's subscriptions that are not terminated.
type Holdings struct {
	offerings []string          // each once, in the order of the subscriptions
	count     map[string]int    // by offering
	of        map[string]string // the offering, by subscription
}

// HoldingsKeeper is a Store whose transaction keeps Holdings, so that many sales to one account read it once.
type HoldingsKeeper interface {
	Holdings(ctx context.Context, account string) (*Holdings, error)
}

// HoldingsOf sums up the subscriptions of one account.
func HoldingsOf(subs []Subscription) *Holdings {
	h := &Holdings{count: map[string]int{}, of: make(map[string]string, len(subs))}
	for i := range subs {
		sub := &subs[i]
		if sub.Terminated {
			continue
		}
		if h.count[sub.Offering] == 0 {
			h.offerings = append(h.offerings, sub.Offering)
		}
		h.count[sub.Offering]++
		h.of[sub.ID] = sub.Offering
	}
	return h
}

func readHoldings(ctx context.Context, st Store, account string) (h *Holdings, err error) {
	if keeper, ok := st.(HoldingsKeeper); ok {
		h, err = keeper.Holdings(ctx, account)
	} else {
		var subs []Subscription
		subs, err = st.SubscriptionsOf(ctx, account)
		h = HoldingsOf(subs)
	}
	if err != nil {
		return nil, fmt.Errorf("read the subscriptions of account %s: %w", account, err)
	}
	return h, nil
}
