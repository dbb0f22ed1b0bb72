package fsm

import (
	"slices"

	"meridian/edge/command"
	"meridian/internal/pure/feed"
)

// A pause that begins at an instant comes before that instant's renewal and plan change, and before the end of another
// pause. Otherwise the service would run, and be charged, for no time at all.

type pauseStart struct {
	subscription string
	at           int64
}

// indexPauseStart notes whether an order waits, if it begins a pause.
func (s *State) indexPauseStart(o *order, waits bool) {
	if o.Action != feed.ActionPause {
		return
	}
	key := pauseStart{o.Subscription, o.wake}
	ids := slices.DeleteFunc(slices.Clone(s.pauseStarts[key]), func(id string) bool { return id == o.ID })
	if waits {
		ids = append(ids, o.ID)
		slices.Sort(ids)
	}
	if len(ids) == 0 {
		delete(s.pauseStarts, key)
		return
	}
	if s.pauseStarts == nil {
		s.pauseStarts = map[pauseStart][]string{}
	}
	s.pauseStarts[key] = ids
}

// pausesAt reports whether an order waits to pause a subscription at an instant.
func (s *State) pausesAt(sub *Subscription, at int64) bool {
	return s.Level >= command.LevelPaidPause && len(s.pauseStarts[pauseStart{sub.ID, at}]) > 0
}

// beginDuePauses carries out the waiting orders that pause a subscription at an instant.
func (s *State) beginDuePauses(sub *Subscription, at int64) {
	if s.Level < command.LevelPaidPause || at == 0 {
		return
	}
	for _, id := range s.pauseStarts[pauseStart{sub.ID, at}] {
		if o, waits := s.waiting[id]; waits {
			s.unawait(id)
			s.executeOrder(o.Order)
		}
	}
}
