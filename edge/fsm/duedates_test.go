package fsm

import (
	"testing"

	"meridian/edge/command"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/tariff"
)

// withDueDates has a usage limit of 50.00 and a fee of 60.00 on the 5th of each month, and the setting of due dates.
func withDueDates(t *testing.T) *region {
	r := regionAt(t, dayOf2027(1, 5), usageLease(50*eur), sixtyEvery(tariff.Month, 1))
	r.setJSON(feed.SettingDueDates, feed.SettingDueDates, feed.DueDates{IsolationDays: 60})
	return r
}

func TestUsageLimitLeavesOutAllFeesUntilOverdue(t *testing.T) {
	r := withDueDates(t)
	r.passTo(dayOf2027(4, 5))
	r.want("left for usage with four unpaid fees", r.available(), 50*eur)
	lease := usageLease(50 * eur)
	lease.ChargesUncounted = 7 * eur
	r.lease(lease)
	r.want("the balance with the centre's charges", r.s.Account("a")[0].Net(), -247*eur)
	lease.Overdue = true
	r.lease(lease)
	r.reloaded()
	r.want("service until the next fee", r.blocked(), "")
	r.passTo(dayOf2027(5, 5))
	r.want("service after it", r.blocked(), feed.BlockedOverLimit)
	var capped int64
	for i := range r.entries {
		capped += journal.Capped(&r.entries[i])
	}
	r.want("noted as beyond the cap", capped, 60*eur)
	lease.Granted, lease.Overdue = 100*eur, false
	r.lease(lease)
	r.passTo(dayOf2027(6, 5))
	r.want("service after a payment and another fee", r.blocked(), "")
}

func TestUsageLimitIsCappedAfterLongIsolation(t *testing.T) {
	r := withDueDates(t)
	r.ok(&command.SetMode{Mode: command.Isolated})
	r.passTo(dayOf2027(3, 5))
	r.want("service after 59 days", r.blocked(), "")
	r.passTo(dayOf2027(4, 5))
	r.want("service after 90 days", r.blocked(), feed.BlockedOverLimit)
	lease := usageLease(50 * eur)
	lease.Overdue = true
	r.lease(lease)
	r.want("service after the flag has come", r.blocked(), feed.BlockedOverLimit)
}

func TestUsageLimitIgnoresDueDatesBelowItsLevel(t *testing.T) {
	r := withDueDates(t)
	r.s.Level = command.LevelDueDates - 1
	r.passTo(dayOf2027(3, 5))
	r.want("service", r.blocked(), feed.BlockedOverLimit)
}

func TestUsageLimitFollowsDueDatesWithoutASetting(t *testing.T) {
	for name, c := range map[string]struct {
		below   bool
		blocked string
	}{
		"at its level":    {},
		"below its level": {below: true, blocked: feed.BlockedOverLimit},
	} {
		t.Run(name, func(t *testing.T) {
			r := regionAt(t, dayOf2027(1, 5), usageLease(50*eur), sixtyEvery(tariff.Month, 1))
			if c.below {
				r.s.Level = command.LevelPunctual - 1
			}
			r.passTo(dayOf2027(3, 5))
			r.want("service after the third fee", r.blocked(), c.blocked)
		})
	}
}
