package fsm

import (
	"strings"
	"testing"

	"meridian/edge/command"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// The service has paid 17.00 for 17 days of January, on a plan that refunds nothing.
func TestAPlanChangeStopsNoPaidDay(t *testing.T) {
	const february = 1801436400 // 1 February 2027, 00:00 in Berlin
	plan := func(id string, price, setUp money.Amount) *tariff.Offering {
		o := threeFees(id, price)
		o.Recurring, o.Promotions, o.OneTime[0].Price = o.Recurring[:1], nil, setUp
		o.Recurring[0].Cancel = tariff.NoCredit
		if setUp == 0 {
			o.OneTime = nil
		}
		return o
	}
	sales := func(offering string) feed.Order { return feed.Order{ID: "order", Offering: offering, Bucket: "a/cash"} }
	single := func(offering string) feed.Order { return feed.Order{ID: "order", Offering: offering} }
	scheduled := sales("dear")
	scheduled.ID = feed.StandbyID("order", february)
	for name, c := range map[string]struct {
		order           feed.Order
		money           money.Amount
		at              string
		level           uint64
		refused, served bool
	}{
		"a dearer plan":                  {order: sales("dear"), money: 17 * eur, refused: true, served: true},
		"the same with enough money":     {order: sales("dear"), money: 48 * eur, served: true},
		"the same by a single command":   {order: single("dear"), money: 17 * eur},
		"a set-up charge":                {order: single("wired"), money: 25 * eur, refused: true, served: true},
		"a set-up charge that is paid":   {order: single("wired"), money: 26 * eur, served: true},
		"at the period's end":            {order: sales("dear"), money: 17 * eur, at: "2027-01-31T22:45:00Z", served: true},
		"just after the renewal":         {order: sales("dear"), money: 48 * eur, at: "2027-01-31T23:01:00Z", refused: true, served: true},
		"scheduled for that renewal":     {order: scheduled, money: 48 * eur, at: "2027-01-31T23:01:00Z"},
		"a region at level 9 carries on": {order: single("wired"), money: 25 * eur, level: command.LevelRetry},
	} {
		t.Run(name, func(t *testing.T) {
			r := newRegion(t, c.money, plan("home", 31*eur, 0), plan("dear", 62*eur, 0), plan("wired", 20*eur, 9*eur))
			if c.level != 0 {
				r.s.Level = c.level
			}
			if c.at == "" {
				c.at = "2027-01-20T09:00:00Z"
			}
			r.until(c.at)
			c.order.Subscription, c.order.Action = "sub", feed.ActionChange
			r.want("refused", strings.Contains(r.ordered(&c.order), uncovered), c.refused)
			r.want("served", !r.s.subscriptions.get("sub").Lapsed, c.served)
		})
	}
}
