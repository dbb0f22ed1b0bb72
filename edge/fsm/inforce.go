package fsm

import (
	"meridian/edge/command"
	"meridian/internal/pure/canon"
)

// inForce is the version by which a subscription is served and charged at t (Unix
// seconds): the newest valid one, unless the version that it holds, or one that came
// to it since, is grandfathered: those who have that keep it. A newer one is had by
// an order that changes the offering, be it to the same.
func (s *State) inForce(sub *Subscription, t int64) *version {
	return s.heldAt(sub.Offering, sub.Held, t)
}

func (s *State) heldAt(offering string, held uint32, t int64) *version {
	versions := s.versionsOf(offering)
	var have *version
	for _, v := range versions {
		switch {
		case v.Version == held && v.ValidFrom <= t:
			have = v
		case have == nil || v.ValidFrom > t:
		case have.Grandfathered:
			return have
		case !v.Ended(t):
			have = v
		}
	}
	if have == nil || have.Ended(t) {
		return s.offeringAt(offering, t)
	}
	return have
}

// former is an offering that a subscription had before.
type former struct {
	offering string
	held     uint32 // as Subscription.Held
	until    int64  // when another took its place, Unix seconds
}

// mostFormer bounds how often the offering is changed while reports of before may come.
const mostFormer = 100

// inForceThen is the version that was in force at t: a change of the offering never reaches
// back before it was executed.
func (s *State) inForceThen(sub *Subscription, t int64) *version {
	if sub.rare != nil {
		for _, x := range sub.rare.former {
			if t < x.until {
				return s.heldAt(x.offering, x.held, t)
			}
		}
	}
	return s.inForce(sub, t)
}

// forgetFormer forgets offerings of before that no session which is remembered can report of
// any more, and has itself called again for the others.
func (s *State) forgetFormer(sub *Subscription) {
	if sub.rare == nil || len(sub.rare.former) == 0 {
		return
	}
	// A report may be TombstoneLife old, and forgetAt keeps its session for as long, and a day.
	late := max(2*s.Policy.TombstoneLife+86400, s.minimumSpan(sub))
	s.beforeSubscription(sub)
	x := sub.rare
	for len(x.former) > 0 && x.former[0].until+late <= s.seconds() {
		x.former = x.former[1:]
	}
	if len(x.former) > 0 {
		s.wakeRenewal(sub, x.former[0].until+late)
	} else if x.former = nil; x.none() && x.sold == "" && len(x.open)+len(x.aside) == 0 {
		sub.rare = nil
	}
}

func appendFormer(w *canon.Writer, list []former) {
	w.Uvarint(uint64(len(list)))
	for _, x := range list {
		w.String(x.offering)
		w.Uvarint(uint64(x.held))
		w.Varint(x.until)
	}
}

func readFormer(r *canon.Reader, t *texts) (list []former) {
	for n := r.Count(3); n > 0; n-- {
		list = append(list, former{t.one(r.String()), r.Uint32(), r.Varint()})
	}
	return list
}

// formerOnly is what formats of before tell: the last offering, and until when it was in force.
func formerOnly(offering string, until int64) []former {
	if offering == "" {
		return nil
	}
	return []former{{offering: offering, until: until}}
}

// bought notes which version a subscription has bought, once its region knows one.
func (s *State) bought(sub *Subscription, now int64) {
	if sub.Held != 0 {
		return
	}
	if start, waits := s.firstDayOf(sub); waits {
		if had := s.continuedBy(sub.ID).State(); had != nil {
			sub.Held = had.Version
			return
		}
		now = s.onSaleFrom(sub.Offering, start.First)
	} else if sub.Contract.Bought != 0 {
		now = s.onSaleFrom(sub.Offering, sub.Contract.Bought)
	}
	if o := s.offeringAt(sub.Offering, now); o != nil {
		sub.Held = o.Version
	}
}

// onSaleFrom moves a first day that lies before an offering's first version to the start of that version.
func (s *State) onSaleFrom(offering string, first int64) int64 {
	if versions := s.versionsOf(offering); len(versions) > 0 && s.Level >= command.LevelFirstDay {
		return max(first, versions[0].ValidFrom)
	}
	return first
}
