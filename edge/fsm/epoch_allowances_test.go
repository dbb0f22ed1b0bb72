package fsm

import (
	"testing"

	"meridian/edge/command"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/tariff"
)

// An allowance of 1000 bytes was given at t0. The region is rebuilt on day 10.
func TestANewEpochKeepsWhatIsLeftOfAnAllowance(t *testing.T) {
	const day = 86400
	days := func(n int) *tariff.Period { return &tariff.Period{Unit: tariff.Day, Count: n} }
	for _, c := range []struct {
		name            string
		level           uint64
		every, validFor *tariff.Period
		left            int64
		kept, onDay35   int64
	}{
		{"given once", command.LevelOneTime, nil, nil, 400, 400, 400},
		{"given once, below the level", command.LevelOneTime - 1, nil, nil, 400, 0, 0},
		{"used up", command.LevelOneTime, nil, nil, 0, 0, 0},
		{"still valid", command.LevelOneTime, nil, days(20), 400, 400, 0},
		{"no longer valid", command.LevelOneTime, nil, days(5), 400, 0, 0},
		{"periodic", command.LevelOneTime, days(30), nil, 400, 1000, 1000},
		{"periodic for a time", command.LevelOneTime, days(30), days(90), 400, 400, 1000},
		{"periodic for a time, and used up", command.LevelOneTime, days(30), days(90), 0, 0, 1000},
	} {
		t.Run(c.name, func(t *testing.T) {
			o := perGigabyte()
			o.Allowances = []tariff.Allowance{{Name: "gift", Unit: tariff.Bytes, Amount: 1000, Every: c.every, ValidFor: c.validFor}}
			r := newRegion(t, 0, o)
			r.s.Level = c.level
			r.tick(10 * day)
			r.reopen()
			r.feed(feed.KindOffering, feed.OfferingKey(o.ID, 1), o)
			r.feed(feed.KindService, "sub", &feed.Service{
				Subscription: feed.Subscription{ID: "sub", Account: "a", Login: "u", Offering: o.ID},
				Offering:     o.ID, Version: 1, Epoch: 2, At: r.now, Given: []string{"gift"},
				Left: []feed.Left{{Allowance: "gift", Amount: c.left, First: t0, Since: t0, At: t0}},
			})
			r.reload()
			r.feed(feed.KindEpoch, "north", &feed.Epoch{Region: "north", Epoch: 2, Services: 1, At: r.now})
			has := func() int64 { return int64(r.sum(journal.KindGiven) - r.sum(journal.KindExpired)) }
			r.tick(60)
			r.want("kept", has(), c.kept)
			r.reload()
			r.tick(25 * day)
			r.tick(day)
			r.want("on day 35", has(), c.onDay35)
			r.want("waiting", r.s.allowancesLeft("a"), []leftAllowance{})
		})
	}
}
