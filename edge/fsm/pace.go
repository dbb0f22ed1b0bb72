package fsm

import (
	"cmp"
	"encoding/json"
	"fmt"

	"meridian/edge/command"
	"meridian/edge/session"
	"meridian/internal/pure/feed"
)

// Some NAS report less often than an offering asks. Every rule that depends on the interim interval takes it from
// State.interim, which knows the vendor profile of the NAS.

// The settings that choose and describe a NAS's profile. Package reply defines them.
const (
	kindProfile feed.SettingKind = "radius-profile"
	kindNAS     feed.SettingKind = "reply-nas"
)

// slowestRecord holds the greatest minimum and step that any NAS has had. Overrun of the past stays within its bound.
const slowestRecord = "pace/slowest"

// pace is the intervals, in seconds, at which a NAS can report. The zero value allows any.
type pace struct {
	Min  int64 `json:"min_interim"`
	Step int64 `json:"interim_step"`
}

// builtinPace repeats the values of the built-in profiles. They decide charges, so a change needs a feature level.
func builtinPace(profile string) pace {
	switch profile {
	case "juniper":
		return pace{Min: 600, Step: 600}
	case "nokia":
		return pace{Min: 300, Step: 60}
	}
	return pace{}
}

// of returns the interval at which the NAS reports when it is asked for one.
func (p pace) of(asked int64) int64 {
	if asked == 0 {
		return 0
	}
	step := max(p.Step, 1)
	return (max(asked, p.Min) + step - 1) / step * step
}

// findPace reads the profile that is chosen for a NAS. One that gives no pace has that of the NAS's vendor.
func (s *State) findPace(n *NAS) pace {
	var chosen struct {
		Profile string `json:"profile"`
	}
	if value, ok := s.Setting(kindNAS, n.ID); ok {
		_ = json.Unmarshal([]byte(value), &chosen) // the centre has validated it
	}
	name := cmp.Or(chosen.Profile, n.Vendor)
	var edited pace
	if value, ok := s.Setting(kindProfile, name); ok {
		_ = json.Unmarshal([]byte(value), &edited) // the same
	}
	return cmp.Or(edited, builtinPace(name), builtinPace(n.Vendor))
}

func (s *State) indexPace(n *NAS) {
	n.pace = s.findPace(n)
	s.paced = s.paced || n.pace != pace{}
}

// setPace follows a change of a NAS or of its profile.
func (s *State) setPace(n *NAS) {
	if n == nil {
		return
	}
	s.indexPace(n)
	old := s.slowest()
	if p := (pace{max(old.Min, n.pace.Min), max(old.Step, n.pace.Step)}); p != old && s.Level >= command.LevelPace {
		s.putRecord(slowestRecord, fmt.Sprint(p.Min, p.Step))
	}
}

func (s *State) setPaces() {
	for _, n := range s.nas { // only maxima are kept, so the order decides nothing
		s.setPace(n)
	}
}

func (s *State) slowest() (p pace) {
	if value, ok := s.records[slowestRecord]; ok {
		_, _ = fmt.Sscan(value, &p.Min, &p.Step) // setPace wrote it
	}
	return p
}

func (s *State) paceAt(nas string) pace {
	if !s.paced || s.Level < command.LevelPace || s.nas[nas] == nil {
		return pace{}
	}
	return s.nas[nas].pace
}

// interim is the seconds between the reports of a session at a NAS, 0 if none are asked for.
func (s *State) interim(o *version, nas string) int64 {
	return s.paceAt(nas).of(int64(o.own.InterimSeconds))
}

// longestGap is the most seconds from one report to the next. Meridian or the NAS spreads intervals by up to a fifth.
func longestGap(interim int64) int64 { return interim + interim/5 }

// silence is the seconds after which a session has missed two reports.
func silence(interim int64) int64 { return 2*longestGap(interim) + session.StartTolerance }

// slowSilence is silence for a session at a NAS that has a pace, and 0 at any other. Timeouts are at least that long.
func (s *State) slowSilence(sess *Session) int64 {
	if !s.paced || s.paceAt(sess.nas()) == (pace{}) {
		return 0
	}
	return silence(s.interimOf(sess))
}

// interimOf is interim for a session, 0 if it has no offering.
func (s *State) interimOf(sess *Session) int64 {
	if sub := s.subscriptionOf(sess); sub != nil {
		if o := s.inForce(sub, s.seconds()).of(sess.Service); o != nil {
			return s.interim(o, sess.nas())
		}
	}
	return 0
}

// staleAt is when an open session is closed if it does not report.
func (s *State) staleAt(sess *Session) int64 {
	return sess.Seen + max(s.Policy.StaleAfter, s.slowSilence(sess))
}

// holdEnd is until when a hold that is made now lasts without a report.
func (s *State) holdEnd(sess *Session, o *version) int64 {
	return s.seconds() + max(o.Reservation.TTLSeconds, s.Policy.ReservationTTL, s.slowSilence(sess))
}

// LeastSilence is the seconds for which a NAS with open sessions may send nothing because of its vendor's minimum
// interval, 0 if it has none.
func (s *State) LeastSilence(nas string) int64 {
	if least := s.paceAt(nas).of(1); least > 1 {
		return silence(least)
	}
	return 0
}
