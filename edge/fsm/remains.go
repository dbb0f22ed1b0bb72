package fsm

import (
	"encoding/json"
	"slices"

	"meridian/edge/balance"
	"meridian/edge/command"
	"meridian/internal/pure/charging"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/tariff"
)

// A correction replaces a subscription with another, which goes on with its packs, included volume and counts. A
// terminated subscription is soon forgotten, so a record keeps those for as long as it can be corrected.

// remainsRecord, followed by a terminated subscription, is the key of its remains.
const remainsRecord = "remains/"

// droppedRecord, followed by a subscription, is the key of the volume that its last plan change did not continue.
const droppedRecord = "dropped/"

// poolsRecord, followed by an account, is the key of what its pools had when its last subscription was closed. Each is
// listed by the pool's name.
const poolsRecord = "shared/"

const secondsPerDay = 24 * 60 * 60

type remains struct {
	Ended    int64          `json:"ended"`
	Offering string         `json:"offering"`
	Volume   []heldVolume   `json:"volume,omitempty"`
	Counted  []feed.Counted `json:"counted,omitempty"`
	Paused   int64          `json:"paused,omitempty"` // days on which no minimum was due
	Had      []string       `json:"had,omitempty"`    // allowances that are given once
}

// heldVolume is a running allowance, with the version that has its terms.
type heldVolume struct {
	Offering  string `json:"offering"`
	Version   uint32 `json:"version"`
	Allowance string `json:"allowance"`
	Used      int64  `json:"used,omitempty"`
	Left      int64  `json:"left,omitempty"` // negative if more was used than a plan change has left
	Until     int64  `json:"until,omitempty"`
}

func volumeIn(b *balance.Bucket, v *version, a *tariff.Allowance) heldVolume {
	left := b.Available() + b.H
	return heldVolume{Offering: v.ID, Version: v.Version, Allowance: a.Name,
		Used: max(b.Made.Given-left, 0), Left: left - b.Made.Overdrawn - b.Debt(), Until: b.Expires}
}

// remainsOf describes what a running subscription has of its present periods.
func (s *State) remainsOf(sub *Subscription) remains {
	now := s.seconds()
	r := remains{Ended: now, Offering: sub.Offering, Had: slices.Clone(sub.seldom().had)}
	o := s.inForce(sub, now)
	if o == nil {
		return r
	}
	for _, b := range s.own[sub.ID] {
		v, a := o, o.Allowance(b.Made.Allowance)
		if a == nil {
			v, a = s.sellerOf(sub, b)
		}
		if a == nil {
			continue
		}
		if givenOnce(a) && a.SoldBy == "" {
			r.Had = append(r.Had, a.Name)
		}
		if !b.Over(now) {
			r.Volume = append(r.Volume, volumeIn(b, v, a))
		}
	}
	for _, c := range sub.seldom().counted {
		if c.until > now {
			r.Paused = max(r.Paused, c.paused)
			r.Counted = append(r.Counted, feed.Counted{Offering: c.offering, Version: c.version,
				Component: c.component, From: c.from, Tally: c.tally, Draws: drawsOf(c.draws)})
		}
	}
	return r
}

// keepRemains is called just before a subscription is terminated.
func (s *State) keepRemains(sub *Subscription) {
	if s.Level >= command.LevelContinued {
		s.keepForCorrection(remainsRecord+sub.ID, s.remainsOf(sub))
	}
}

func (s *State) keepForCorrection(key string, r remains) {
	if len(r.Volume)+len(r.Counted)+len(r.Had) == 0 {
		return
	}
	value, _ := json.Marshal(r) // strings and integers always encode
	s.putRecord(key, string(value))
	s.wakeRecord(key, r.Ended+(contract.CorrectableDays+1)*secondsPerDay)
}

func (s *State) keptForCorrection(key string) (r remains) {
	if value, ok := s.records[key]; ok {
		_ = json.Unmarshal([]byte(value), &r) // keepForCorrection wrote it
	}
	return r
}

// inheritance returns what a subscription has left to the one that replaces it. That is nothing after a new epoch.
// What a wrong plan change has dropped comes first.
func (s *State) inheritance(c *contract.Continued) remains {
	r := s.keptForCorrection(remainsRecord + c.Replaces)
	if old := s.subscriptions.get(c.Replaces); old != nil && !old.Terminated {
		r = s.remainsOf(old)
	}
	dropped := s.keptForCorrection(droppedRecord + c.Replaces)
	if c.Changed == 0 || dropped.Ended < c.Changed-contract.EndMargin {
		return r
	}
	for _, x := range slices.Backward(dropped.Volume) {
		same := func(y heldVolume) bool { return y.Offering == x.Offering && y.Allowance == x.Allowance }
		if !slices.ContainsFunc(r.Volume, same) { // a paid period that runs on still has it
			r.Volume = slices.Insert(r.Volume, 0, x)
		}
	}
	return r
}

// giveFirstAllowances gives a subscription that has just begun on an earlier day its allowances, and lets it go on with
// those and the counts of a subscription that it replaces.
func (s *State) giveFirstAllowances(sub *Subscription) {
	now, continued := s.seconds(), s.continuedBy(sub.ID)
	o := s.inForce(sub, now)
	if continued == nil || o == nil {
		s.giveAllowances(sub, true)
		return
	}
	r := s.inheritance(continued)
	s.beforeSubscription(sub)
	if len(r.Had) > 0 {
		sub.keeps().had = r.Had
	}
	var running []contract.Remainder
	var used []int64
	for _, x := range r.Volume {
		v := s.offeringVersion(x.Offering, x.Version)
		if v == nil || x.Until != 0 && x.Until <= now {
			continue
		}
		if a := v.Allowance(x.Allowance); a.Every == nil {
			s.inheritPack(sub, o, v, a, x)
		} else {
			running = append(running, contract.Remainder{Allowance: a, Left: x.Left, Until: x.Until})
			used = append(used, x.Used)
		}
	}
	s.giveAllowances(sub, true)
	p := s.fees(o)
	for i, k := range p.Predecessors(running) {
		a := &o.Allowances[i]
		if b := s.allowanceBucket(sub, a); k >= 0 && b != nil && !b.Over(now) {
			left := p.LeftAfterCorrection(continued, a, &running[k], used[k], b.Made.From, b.Expires)
			s.inheritPeriod(sub, b, min(left, charging.MaxValue), used[k])
		}
	}
	s.inheritPools(sub, o)
	s.inheritCounts(sub, o, &r, continued)
}

// keepPools is called just before an account's pools end with its last subscription.
func (s *State) keepPools(account string) {
	r := remains{Ended: s.seconds()}
	for _, b := range s.bucketsOf(account) {
		if b.Made != nil && b.Made.Pool != "" && !b.Over(r.Ended) && b.Available() > 0 {
			used := max(b.Made.Given-b.Available(), 0)
			r.Volume = append(r.Volume, heldVolume{Allowance: b.Made.Pool, Used: used, Left: b.Available(), Until: b.Expires})
		}
	}
	if s.Level >= command.LevelContinued {
		s.keepForCorrection(poolsRecord+account, r)
	}
}

// inheritPools gives back what keepPools has kept of a subscription's pools, once.
func (s *State) inheritPools(sub *Subscription, o *version) {
	r := s.keptForCorrection(poolsRecord + sub.Account)
	kept := len(r.Volume)
	for i := range o.Allowances {
		a := &o.Allowances[i]
		k := slices.IndexFunc(r.Volume, func(x heldVolume) bool {
			return a.Shared != nil && x.Allowance == a.Shared.Pool && (x.Until == 0 || x.Until > s.seconds())
		})
		if k < 0 {
			continue
		}
		switch x, b := r.Volume[k], s.allowanceBucket(sub, a); {
		case b == nil && a.Every == nil:
			s.inheritPack(sub, o, o, a, x)
		case b != nil && b.Expires == x.Until:
			s.inheritPeriod(sub, b, x.Left, x.Used)
		}
		r.Volume = slices.Delete(r.Volume, k, k+1)
	}
	if len(r.Volume) < kept {
		s.dropRecord(poolsRecord + sub.Account)
		s.keepForCorrection(poolsRecord+sub.Account, r)
	}
}

// inheritPack gives what was left of an allowance that no period renews, until its old end.
func (s *State) inheritPack(sub *Subscription, o, seller *version, a *tariff.Allowance, x heldVolume) {
	held := o.Allowance(a.Name)
	if x.Left <= 0 || a.SoldBy == "" && (held == nil || held.Every != nil) {
		return
	}
	b := s.makeBucket(sub.Account, unitOf(seller, a), a.Priority, madeFor(sub, a, s.seconds()))
	s.beforeBucket(b)
	b.Expires, b.Made.From, b.Made.Given = x.Until, s.seconds(), x.Used+x.Left
	if held == nil {
		b.Made.Offering, b.Made.Version = seller.ID, seller.Version
	}
	b.Take(x.Left)
	s.emit(journal.Entry{
		Kind: journal.KindGiven, Account: b.Account, Subscription: sub.ID, Bucket: b.ID, Unit: b.Unit, Amount: x.Left,
		Detail: a.Name, Ref: s.grantOf(seller, a, b).Ref(sub.ID),
	})
	s.sortBuckets(b)
}

// inheritPeriod makes an allowance that has just been given hold what the earlier subscription has left of it.
func (s *State) inheritPeriod(sub *Subscription, b *balance.Bucket, left, used int64) {
	s.beforeBucket(b)
	switch have := b.Available() + b.H; {
	case left > have:
		grant := journal.Grant{From: b.Made.From, Until: b.Expires, Share: true, Left: left}
		s.refill(sub, b, left-have, left, grant)
	case left < have:
		s.lapse(b, sub.ID, min(have-left, b.Available()))
	}
	b.Made.Given = min(used+left, charging.MaxValue)
}

// inheritCounts lets caps, tiers and minimums go on. No minimum is due for the days before the service had its plan, for
// those without service, nor for those whose usage a wrong plan did not count.
func (s *State) inheritCounts(sub *Subscription, o *version, r *remains, continued *contract.Continued) {
	now := s.seconds()
	s.countOn(sub, r.Counted, now)
	s.continueCounts(sub, o)
	inherited := len(sub.seldom().counted)
	s.minimums(sub, o, now)
	for k := range sub.seldom().counted {
		c := &sub.rare.counted[k]
		if o.Minimum(c.component, 1, 1) == 0 {
			continue
		}
		from := max(c.from, sub.Contract.Activated)
		joined := max(from, continued.Joined+contract.EndMargin)
		countedLast := slices.ContainsFunc(r.Counted, func(x feed.Counted) bool {
			return x.Offering == r.Offering && x.Component == c.component
		})
		var uncounted int64 // from when
		switch {
		case k < inherited && countedLast:
			uncounted = r.Ended + secondsPerDay
		case k < inherited:
			uncounted = continued.Changed
		}
		c.paused = o.plan.DaysOff(from, joined, from, c.until) + o.plan.DaysOff(uncounted, now, joined, c.until)
		if k < inherited {
			c.paused += r.Paused
		}
	}
}
