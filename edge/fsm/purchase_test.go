package fsm

import (
	"testing"

	"meridian/edge/command"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
)

func TestAnOrderBuysTurbo(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*region, *feed.Order)
		result string
	}{
		"as agreed":       {func(*region, *feed.Order) {}, "executed"},
		"cheaper":         {func(_ *region, o *feed.Order) { o.Amount++ }, "executed"},
		"more expensive":  {func(_ *region, o *feed.Order) { o.Amount-- }, "refused: " + feed.PriceHigher},
		"another plan":    {func(_ *region, o *feed.Order) { o.Offering = "flat" }, "refused: " + feed.PlanChanged},
		"no money":        {func(_ *region, o *feed.Order) { o.To, o.Amount = feed.Purchase("turbo time", 7200), 2*eur }, "refused: balance used up"},
		"a negative time": {func(_ *region, o *feed.Order) { o.To = feed.Purchase("turbo time", -60) }, "refused: no valid offering"},
		"barred":          {func(r *region, _ *feed.Order) { r.order("bar", feed.Order{Action: feed.ActionBar}) }, "refused: barred"},
		"too late":        {func(r *region, _ *feed.Order) { r.tick(900) }, "refused: expired"},
		"an old level":    {func(r *region, _ *feed.Order) { r.s.Level = command.LevelPurchases - 1 }, "refused: action buy is not known here"},
		"a new epoch":     {func(r *region, _ *feed.Order) { r.s.Since = r.now; r.tick(600) }, "refused: " + command.ReasonEventTime.String()},
	} {
		t.Run(name, func(t *testing.T) {
			r := newRegion(t, 1_500_000, boosted())
			r.s.Level = command.LevelPurchases
			o := feed.Order{
				Action: feed.ActionBuy, Offering: "turbo", To: feed.Purchase("turbo time", 1800), Amount: 500_000,
				PlacedAt: r.now * 1_000_000, Expires: r.now + 900,
			}
			c.change(r, &o)
			r.order("o", o)
			r.order("o", o)
			results, charged := "", money.Amount(0)
			for _, e := range r.entries {
				if e.Kind == journal.KindOrder && e.Ref == "o" {
					results += e.Detail
				}
			}
			if c.result == "executed" {
				charged = 500_000
			}
			r.want("result", results, c.result)
			r.want("charged", r.sold(), charged)
			r.want("turbo", r.s.turbo(r.s.subscriptions.get("sub")), charged > 0)
			r.reloaded()
		})
	}
}
