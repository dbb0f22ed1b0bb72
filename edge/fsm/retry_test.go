package fsm

import (
	"testing"

	"meridian/edge/command"
	"meridian/internal/pure/feed"
)

func TestAnUnpaidServiceRestartsWhenItsMoneyIsEnough(t *testing.T) {
	for _, c := range []struct {
		name             string
		left, day, price int64
	}{
		{"25 of February's 28 days", 28 * eur, dayOf2027(2, 4), 27_680_000},
		{"a day of March is cheaper than one of February", eur, dayOf2027(3, 31), eur},
	} {
		t.Run(c.name, func(t *testing.T) {
			r := regionAt(t, dayOf2027(1, 31), feed.Lease{Granted: eur + c.left}, monthlyPlan("home", 31*eur))
			r.passTo(dayOf2027(2, 1))
			r.want("the timer", r.s.NextRenewal(), c.day)
			sub := r.s.subscriptions.get("sub")
			x := r.s.position(sub, r.s.inForce(sub, r.now))
			x.Retry = x.Money
			_, steps, err := x.Walk(c.day)
			if err != nil || len(steps) != 1 || steps[0].At != c.day || int64(steps[0].Amount) != c.price {
				t.Errorf("the walk has %+v, %v", steps, err)
			}
			r.reloaded()
			r.passTo(c.day - 1)
			r.want("service before", r.blocked(), feed.BlockedUnpaid)
			r.passTo(c.day)
			r.want("service on that day", r.blocked(), "")
			r.want("charged", int64(r.net()), eur+c.price)
		})
	}
}

func TestAnUnpaidServiceRestartsWhenTheLevelRises(t *testing.T) {
	r, _ := migratedRegion(t, command.LevelRetry-1, monthlyPlan("home", 112*eur), "2027-02-01T00:00:00Z", false)
	r.passTo(dayOf2027(2, 10))
	r.want("service below the level", r.blocked(), feed.BlockedUnpaid)
	r.ok(&command.SetLevel{Level: command.LevelRetry})
	r.tick(1)
	r.want("charged for 19 days", r.net(), 76*eur)
}

func TestAPlanChangeDoesNotStartABarredService(t *testing.T) {
	for _, level := range []uint64{command.LevelStopped - 1, command.LevelStopped} {
		r, _ := migratedRegion(t, level, monthlyPlan("home", 20*eur), "2020-01-01T00:00:00Z", true)
		r.feed(feed.KindOffering, "other@1", monthlyPlan("other", 31*eur))
		r.order("change", feed.Order{Action: feed.ActionChange, Offering: "other"})
		r.passTo(dayOf2027(3, 22))
		r.apply(&command.SetLevel{Level: command.LevelStopped})
		r.order("unbar", feed.Order{Action: feed.ActionUnbar})
		r.want("charged for the ten days after the bar", r.net(), 10*eur)
	}
}
