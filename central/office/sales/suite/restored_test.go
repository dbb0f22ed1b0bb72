package suite_test

import (
	"testing"
	"time"
)

func TestAHeldTerminationWaitsAndKeepsItsDate(t *testing.T) {
	t.Parallel()
	s := openShop(t)
	sub := s.centre.Subscriber("Hanna", "hanna", "north", "")
	ending := s.change(body{"process": "termination", "subscription": sub.Subscription, "reason": "moving", "date": s.day(3)})
	s.admin().Restored()
	due := time.Now().Add(-time.Hour).Truncate(time.Second)
	s.Exec(`UPDATE sales_orders SET scheduled_at = $2 WHERE id = $1`, ending.Order, due)
	time.Sleep(3 * time.Second) // the loop's next tick
	s.Want("0 true", s.commands(sub), s.admin().Waiting("background") > 0)

	s.admin().Release("background", false)
	s.Await("the termination starts", func() bool { return s.commands(sub) == 1 })
	s.Want("1", s.Number(`SELECT count(*) FROM terminations WHERE as_of = $1`, due))
}
