package fsm

import (
	"fmt"
	"strings"
	"testing"

	"meridian/edge/command"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/tariff"
)

// sentSpeeds settles the queued effects with an outcome, and lists their speeds as up/down.
func (r *region) sentSpeeds(outcome command.EffectOutcome) string {
	var out []string
	for _, e := range r.s.Effects(10) {
		out = append(out, fmt.Sprint(e.UpBps, "/", e.DownBps))
		r.ok(&command.EffectsDone{Done: []command.EffectResult{{ID: e.ID, Outcome: outcome}}})
	}
	return strings.Join(out, " ")
}

func TestASpeedCapSlowsAnOfferingWithoutSwitches(t *testing.T) {
	o := perGigabyte()
	o.Usage[0].Rates[0].Price = tariff.Price{Amount: 0, Per: 1}
	o.Profile.UpBps, o.Profile.DownBps = 500_000, 0
	r := newRegion(t, 0, o)
	r.acct(command.Start, "s", t0, 0, 0)
	row := &feed.Subscription{ID: "sub", Account: "a", Login: "u", Offering: o.ID, Birthday: "12-31", SpeedCap: 1_000_000}
	r.feed(feed.KindSubscription, "sub", row)
	r.reloaded()
	r.want("at once, and never faster than the plan", r.sentSpeeds(command.EffectDone), "500000/1000000")
	r.want("at login", r.s.FindLogin("u", "nas", "").Profile.DownBps, 1_000_000)
	r.want("the birthday", r.s.subscriptions.get("sub").birthday, 1231)
	r.want("for staff", r.s.standingView(r.s.subscriptions.get("sub")).Restricted, feed.BlockedOverdue)
	r.tick(60)
	r.acct(command.Interim, "s", t0, 60, 100)
	r.want("only once", r.sentSpeeds(command.EffectDone), "")

	row.SpeedCap = 0
	r.feed(feed.KindSubscription, "sub", row)
	lifted := fmt.Sprint("500000/", int64(NoLimit))
	r.want("lifted", r.sentSpeeds(command.EffectFailed), lifted)
	r.reloaded()
	r.tick(60)
	r.acct(command.Interim, "s", t0, 120, 200)
	r.want("again after the NAS failed", r.sentSpeeds(command.EffectDone), lifted)
	r.want("at the next login", r.s.FindLogin("u", "nas", "").Profile.DownBps, 0)
}

func TestASpeedCapIsIgnoredBelowItsLevel(t *testing.T) {
	o := flat()
	r := newRegion(t, 0, o)
	r.s.Level = command.LevelSpeedCap - 1
	r.feed(feed.KindSubscription, "sub", &feed.Subscription{ID: "sub", Account: "a", Login: "u", Offering: o.ID, SpeedCap: 1000})
	r.want("the cap", r.s.subscriptions.get("sub").seldom().speedCap, 0)
}
