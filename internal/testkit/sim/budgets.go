package sim

import (
	"context"
	"fmt"
	"strings"

	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
	"meridian/internal/pure/verify"
)

// What a promotion takes off a day of the flat rate, and what all regions together may
// give by it.
const (
	dayOff    = money.Micro / 4
	dayBudget = 4*money.Micro + 100_000 // sixteen days, and a part of one
	dayCount  = 25
)

// Budgets is Default with two regions that share a promotion's budget for days, cut off
// from the centre for some of them.
func Budgets(seed uint64) Config {
	cfg := Default(seed)
	cfg.Regions, cfg.Nodes, cfg.Days, cfg.Budget = 2, 3, 4+int(seed%5), true
	cfg.Subscribers = 8
	return cfg
}

// promoted is the flat rate with the promotion.
func promoted(o tariff.Offering) tariff.Offering {
	o.Promotions = []tariff.Promotion{{ID: "spring", Name: "Spring", Kind: tariff.Discount, Amount: dayOff, Applies: []string{o.Recurring[0].Name}, Budget: dayBudget, Count: dayCount}}
	return o
}

// off is what a fee's entry says that the promotion took.
func off(e *journal.Entry) (money.Amount, error) {
	_, said, ok := strings.Cut(e.Detail, "Spring (spring) -")
	if !ok {
		return 0, nil
	}
	return money.Parse(said)
}

// give follows what the promotion gave, and what its limits lost by it.
func (b *books) give(e *journal.Entry) error {
	n, err := off(e)
	switch {
	case err != nil:
		return fmt.Errorf("fee %s: %w", e.Ref, err)
	case e.Cut != 0: // of usage: verify has it
	case e.Kind == journal.KindPromoted && e.Unit == journal.Unit(tariff.Events):
		b.times += e.Amount
	case e.Kind == journal.KindPromoted:
		b.drawn[e.Ref] += e.Amount
	case n > 0 && (b.lastFee == nil || !continuesFee(b.lastFee, e)):
		b.off[e.Ref] += int64(n)
		b.lastFee = e
	}
	return nil
}

// budget holds what all regions gave against the promotion's limits, and against what each
// says that its slices lost.
func (a *auditor) budget(b *books) error {
	sum := int64(0)
	for ref, n := range b.off {
		if sum += n; b.drawn[ref] != n {
			return fmt.Errorf("fee %s is %d less by the promotion, whose budget lost %d", ref, n, b.drawn[ref])
		}
	}
	if len(b.drawn) != len(b.off) || sum > dayBudget || b.times != int64(len(b.off)) || b.times > dayCount {
		return fmt.Errorf("the promotion gave %d by %d fees: %d times and %d draws are in the ledgers; it may give %d, %d times", sum, len(b.off), b.times, len(b.drawn), dayBudget, dayCount)
	}
	b.promoted = sum
	if !a.w.cfg.Budget {
		return nil
	}
	return a.w.office.store.Reader().Buckets(context.Background(), func(c verify.CentreBucket) error {
		if c.ID == feed.BudgetBucket("flat", "spring") && c.Credited != dayBudget {
			return fmt.Errorf("%d are set aside for the promotion, %d were published", c.Credited, dayBudget)
		}
		return nil
	})
}
