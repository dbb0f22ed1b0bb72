package fsm

import (
	"encoding/json"
	"slices"

	"meridian/edge/command"
	"meridian/internal/pure/feed"
)

// A region that is offline when a scheduled termination or plan change is due carries out its copy: see feed.Standby.
// The copy waits on its subscription's renewal timer, so it comes before the fees of the same instant.

// standbyWindow is for how many seconds after a copy's time an outage can begin and still count. A centre that was
// connected for longer has decided not to send the order.
const standbyWindow = 3600

// changeWait is for how many seconds at most the end of a pause waits for a plan change.
const changeWait = 120

// standbyOf returns a subscription's copy, or nil.
func (s *State) standbyOf(sub *Subscription) *feed.Standby {
	value, ok := s.Setting(feed.StandbySetting, sub.ID)
	if !ok || s.Level < command.LevelStandby || sub.Terminated {
		return nil
	}
	var c feed.Standby
	if json.Unmarshal([]byte(value), &c) != nil || s.answered[c.ID] || s.answered[spent(&c)] {
		return nil
	}
	return &c
}

// spent is remembered like an answered order when a copy is left to the centre. The order itself can still come.
func spent(c *feed.Standby) string { return c.ID + "/standby" }

// awaitStandby sets a subscription's timer for a copy whose time is ahead.
func (s *State) awaitStandby(sub *Subscription) {
	if c := s.standbyOf(sub); c != nil && c.At > s.seconds() {
		s.wakeRenewal(sub, c.At)
	}
}

// standbyChanged takes a new copy. One that arrives after its time is spent, because its withdrawal may be next in the feed.
func (s *State) standbyChanged(subscription, value string) {
	var c feed.Standby
	if s.Level < command.LevelStandby || json.Unmarshal([]byte(value), &c) != nil {
		return
	}
	if c.At <= s.seconds() && !s.answered[spent(&c)] {
		s.remember(spent(&c))
	}
	if sub := s.subscriptions.get(subscription); sub != nil {
		s.awaitStandby(sub)
	}
}

// wakeStandbys sets the timers of all copies, when the level has risen or the link is lost.
func (s *State) wakeStandbys() {
	var ids []string
	s.EachSetting(feed.StandbySetting, func(key, _ string) { ids = append(ids, key) })
	slices.Sort(ids)
	for _, id := range ids {
		sub := s.subscriptions.get(id)
		if sub == nil {
			continue
		}
		if c := s.standbyOf(sub); c != nil {
			s.wakeRenewal(sub, max(c.At, s.seconds()))
		}
	}
}

// runStandby carries out a copy that is due while the region is offline. It reports no refusal: the centre's own order
// gets that.
func (s *State) runStandby(sub *Subscription) {
	if s.Mode == command.Connected {
		return
	}
	c := s.standbyOf(sub)
	if c == nil || c.At > s.seconds() || c.Offering == sub.Offering {
		return
	}
	if lost := s.ModeSince / 1_000_000; lost < c.At-feed.StandbyTrust || lost > c.At+standbyWindow {
		return
	}
	if plan := s.inForce(sub, s.seconds()); c.Offering != "" && plan != nil {
		x := s.position(sub, plan)
		if at := x.ChangeTime(c.At); at > s.seconds() {
			s.wakeRenewal(sub, at)
			return
		}
	}
	if c.Offering != "" {
		s.beginDuePauses(sub, c.At)
	}
	o := c.Order(sub.ID)
	refused, rest := s.tryOrder(&o)
	if refused != "" {
		s.remember(spent(c))
		return
	}
	s.answer(&o, c.Result(executed(rest)))
	s.updateAddOns(sub)
}

// awaitsChange reports whether a pause's planned end waits for the plan change of the same instant, which the centre
// is sending. Otherwise the old plan would be charged once more.
func (s *State) awaitsChange(sub *Subscription, end int64) bool {
	c := s.standbyOf(sub)
	return c != nil && c.Offering != "" && c.Offering != sub.Offering && c.At == end && s.seconds() < end+changeWait
}
