package fsm

import (
	"encoding/json"
	"slices"
	"strconv"

	"meridian/edge/command"
	"meridian/internal/pure/journal"
)

// Two exporters that report one fixed address either see the same packets or share its load. The flows cannot show
// which, so the smaller amount is charged and the rest is counted, unless both exporters are set to share the load.

// overlapRecord, followed by a NAS, has the bytes that were not charged for that reason.
const overlapRecord = "flows/overlap/"

// hasDiameter reports whether a Diameter session charges the fixed address of some flows.
func (s *State) hasDiameter(sub *Subscription, u *command.FlowUsage) bool {
	return s.Level >= command.LevelRouters && slices.ContainsFunc(sub.open(), func(sess *Session) bool {
		return sess.credit != nil && sess.FramedIP == addressOf(u)
	})
}

// overlaps reports whether another exporter may have charged the same packets of a fixed address.
func (s *State) overlaps(sub *Subscription, nas string, u *command.FlowUsage) bool {
	if s.Level < command.LevelRouters {
		return false
	}
	address := addressOf(u)
	return slices.ContainsFunc(s.meters.of[sub.ID], func(m *Session) bool {
		sameWay := m.Meter.In > 0 && u.Up > 0 || m.Meter.Out > 0 && u.Down > 0
		sameTime := min(u.From, u.To) <= m.Meter.Event+flowsAdjoin
		if m.Key.NAS == nas || m.FramedIP != address || !sameWay || !sameTime {
			return false
		}
		return !s.sharesLoad(nas) || !s.sharesLoad(m.Key.NAS)
	})
}

func (s *State) sharesLoad(nas string) bool {
	var chosen struct {
		SharesLoad bool `json:"shares_load"`
	}
	if value, ok := s.Setting(KindFlows, nas); ok {
		_ = json.Unmarshal([]byte(value), &chosen) // the centre has validated it
	}
	return chosen.SharesLoad
}

func (s *State) countOverlap(nas string, bytes uint64) {
	sum := s.OverlappingBytes(nas)
	journal.AddCount(&sum, bytes)
	s.putRecord(overlapRecord+nas, strconv.FormatUint(sum, 10))
}

// resetOverlap starts the count again, because the exporter's setting has changed.
func (s *State) resetOverlap(nas string) {
	if s.OverlappingBytes(nas) > 0 {
		s.dropRecord(overlapRecord + nas)
	}
}

// OverlappingBytes returns the bytes of an exporter that were not charged because another one charged their address.
func (s *State) OverlappingBytes(nas string) uint64 {
	sum, _ := strconv.ParseUint(s.records[overlapRecord+nas], 10, 64) // 0 without a record
	return sum
}
