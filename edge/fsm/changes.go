package fsm

import "meridian/internal/pure/canon"

// A version of an offering that comes into force, or ends, changes what its subscribers
// owe and are given, also of those whom nothing else has looked at. They are woken in a
// walk over all subscriptions, some with each tick; what changes meanwhile waits for the
// next walk.

// changes is how far subscriptions were woken for versions that changed. Times are Unix
// seconds of region time.
type changes struct {
	changed  int64  // everybody was woken for what changed until then; 0 = before the first tick
	changing int64  // the present walk is for what changed since, until then; 0 = there is none
	walked   uint64 // hashes of ids that it has passed
}

func (c *changes) append(w *canon.Writer) {
	w.Varint(c.changed)
	w.Varint(c.changing)
	w.Uvarint(c.walked)
}

func (c *changes) read(r *canon.Reader) {
	c.changed, c.changing, c.walked = r.Varint(), r.Varint(), r.Uvarint()
}

const (
	walkSlice = 512 // subscriptions, about, of which a walk sees all or none in a tick
	walkLooks = 10  // at most so many times Policy.DuePerTick are looked at, if few are to be woken
)

// wakeChanged goes on with the walk, or begins one when a version has changed. At most
// about Policy.DuePerTick subscriptions are woken.
func (s *State) wakeChanged() {
	now := s.seconds()
	if s.changed == 0 { // who came before has not been looked at yet
		s.changed = now
		return
	}
	if s.changing == 0 {
		if len(s.changedOfferings(now)) == 0 {
			s.changed = now
			return
		}
		s.changing, s.walked = now, 0
	}
	offerings := s.changedOfferings(s.changing)
	width := done / uint64(1+s.subscriptions.len()/walkSlice) // the same on every replica, as shards are not
	for woken, looked := int64(0), int64(0); s.walked < done && woken < s.Policy.DuePerTick && looked < walkLooks*s.Policy.DuePerTick; {
		end := min(s.walked+width, done)
		for at := s.walked; at < end; {
			at = s.subscriptions.some(at, func(sub *Subscription) {
				if uint64(mix(spread(sub.ID))) >= end {
					return
				}
				looked++
				if offerings[sub.Offering] && !sub.Terminated {
					woken++
					s.wakeRenewal(sub, now)
				}
			})
		}
		s.walked = end
	}
	if s.walked == done {
		s.changed, s.changing, s.walked = s.changing, 0, 0
	}
}

// changedOfferings are those of which a version has come into force or ended since the last
// walk, by an instant.
func (s *State) changedOfferings(by int64) map[string]bool {
	var list map[string]bool
	for id, versions := range s.offerings {
		for _, v := range versions {
			if v.came > s.changed && v.came <= by || v.ValidUntil > s.changed && v.ValidUntil <= by {
				if list == nil {
					list = map[string]bool{}
				}
				list[id] = true
			}
		}
	}
	return list
}

// began is since when a version has been in force for a subscription, however late that is
// looked at: since it came, another one ended, another home gave the subscription up, or the
// epoch serves.
func (s *State) began(sub *Subscription, offering string, version uint32, now int64) int64 {
	at := max(sub.seldom().arrived, s.Since)
	for _, v := range s.offerings[offering] {
		if v.Version == version {
			at = max(at, v.came)
		} else if v.ValidUntil <= now {
			at = max(at, v.ValidUntil)
		}
	}
	return min(at, now)
}
