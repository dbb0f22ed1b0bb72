package fsm

import (
	"cmp"
	"slices"

	"meridian/internal/pure/journal"
)

// EffectKind is what the leader sends to a NAS.
type EffectKind uint8

// Effects.
const (
	EffectDisconnect EffectKind = iota + 1
	EffectLimit                 // CoA with a new limit
	EffectProfile               // CoA with the speeds and the garden of another profile
)

// Effect is queued by the command that caused it and taken off by a later one.
type Effect struct {
	ID       uint64
	Kind     EffectKind
	Session  journal.SessionKey
	Login    string
	FramedIP string
	Limit    int64
	Seconds  bool // Limit counts seconds, not octets
	Profile  string
	UpBps    int64 // or NoLimit
	DownBps  int64
	Garden   string

	OldUpBps, OldDownBps int64 // that the NAS applies, if it needs them; only State.Effects sets them

	Sent           Sent   // how the NAS named the session
	CallingStation string // "" unless Sent.Known
}

// MaxEffects bounds the queue of effects; at the bound no new one is queued, and
// the next report of the session tries again.
const MaxEffects = 100_000

// queue adds an effect and tells whether there was room.
func (s *State) queue(e *Effect) bool {
	if len(s.effects) >= MaxEffects {
		return false
	}
	s.nextEffect++
	e.ID = s.nextEffect
	s.beforeEffect(e.ID)
	s.lineUp(e)
	return true
}

// lineUp puts an effect, the newest of all, behind those of its NAS.
func (s *State) lineUp(e *Effect) {
	s.effects[e.ID] = e
	s.effectsOf[e.line()] = append(s.effectsOf[e.line()], e)
}

// takeOff removes an effect, mostly one of the oldest: those before it move up.
func (s *State) takeOff(e *Effect) {
	s.beforeEffect(e.ID)
	delete(s.effects, e.ID)
	line := s.effectsOf[e.line()]
	if len(line) == 1 {
		delete(s.effectsOf, e.line())
		return
	}
	i, _ := slices.BinarySearchFunc(line, e.ID, func(e *Effect, id uint64) int { return cmp.Compare(e.ID, id) })
	copy(line[1:i+1], line[:i])
	line[0] = nil
	s.effectsOf[e.line()] = line[1:]
}

// Effects returns up to limit queued effects: the oldest of each NAS, then the second of
// each, and so on. However many wait for a NAS that does not answer, they hold up no other
// one's.
func (s *State) Effects(limit int) []Effect {
	lines := make([][]*Effect, 0, len(s.effectsOf))
	for nas, line := range s.effectsOf {
		if nas != creditLine {
			lines = append(lines, line)
		}
	}
	slices.SortFunc(lines, func(a, b []*Effect) int { return cmp.Compare(a[0].ID, b[0].ID) })
	out := make([]Effect, 0, min(limit, len(s.effects)))
	for i := 0; len(lines) > 0; i++ {
		lines = slices.DeleteFunc(lines, func(line []*Effect) bool { return len(line) <= i })
		for _, line := range lines {
			if len(out) == limit {
				return out
			}
			out = append(out, s.withOldSpeeds(*line[i]))
		}
	}
	return out
}

// EffectsQueued is how many effects wait, at most MaxEffects.
func (s *State) EffectsQueued() int { return len(s.effects) }
