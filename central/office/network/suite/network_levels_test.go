package suite_test

import (
	"fmt"
	"testing"

	"meridian/central/office/testkit"
)

func TestWhatARegionCannotExecuteStaysOutOfItsFeed(t *testing.T) {
	c := testkit.Start(t)
	anna := c.Subscriber("Anna", "anna", "north", "100")
	report := func(region string, level int) {
		c.Exec(`DELETE FROM fleet_reports WHERE name = $1`, region)
		c.Exec(`INSERT INTO fleet_reports (name, kind, at, report) VALUES ($1, 'region', now(), $2::JSONB)`,
			region, fmt.Sprintf(`{"level":%d}`, level))
	}
	const plan = `{id: intro, name: Intro, currency: EUR, service: internet, profile: {session_limit: 1, interim: 60s},
recurring: [{name: fee, price: 20, every: month, anchor: calendar, proration: actual-days}],
promotions: [{id: half, name: Half, kind: discount, percent: 50%, periods: 3, part_period: extra}]}`
	move := testkit.Body{"subscription": anna.Subscription, "action": "move", "to": "south"}

	report("north", 8)
	report("south", 6)
	refusal := c.Refused(409, "POST", "/v1/offerings", plan)
	c.Contains(fmt.Sprint(refusal), "needs feature level 7, and region south has level 6")

	report("south", 7)
	c.Post("/v1/offerings", plan, nil)
	refusal = c.Refused(409, "POST", "/v1/orders", move)
	c.Contains(fmt.Sprint(refusal), "need feature level 8, and this region has level 7")

	report("south", 8)
	c.Post("/v1/orders", move, nil)
}
