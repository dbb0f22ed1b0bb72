package fsm

import (
	"testing"

	"meridian/edge/command"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
)

func TestACashbackNeedsNoPromotion(t *testing.T) {
	for name, c := range map[string]struct {
		level  uint64
		result string
		given  money.Amount
	}{
		"at its level":    {command.LevelCashback, "executed", 10 * eur},
		"below its level": {command.LevelCashback - 1, "refused: action cashback is not known here", 0},
	} {
		t.Run(name, func(t *testing.T) {
			r := newRegion(t, 100*eur, perMinute())
			r.s.Level = c.level
			id := feed.Cashback("p")
			order := &feed.Order{
				ID: id, Subscription: "sub", Action: feed.ActionCashback, Payment: id, Amount: 10 * eur, NotBefore: r.now,
				Epoch: r.s.Epoch,
			}
			r.want("the result", r.ordered(order), c.result)
			r.want("given", r.sum(journal.KindBonus), c.given)
		})
	}
}
