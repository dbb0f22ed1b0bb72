package fsm

import (
	"container/heap"
	"strconv"
	"strings"
)

// dueRecord begins the key of a record that holds when another record is due, in Unix seconds.
const dueRecord = "due/"

// wakeRecord has a tick call the rule of a record at a time, in place of any earlier request. The record need not exist.
func (s *State) wakeRecord(key string, at int64) {
	s.putRecord(dueRecord+key, strconv.FormatInt(at, 10))
	heap.Push(&s.timers, timer{due: at, kind: timerRecord, id: key})
}

// indexDueRecords makes the timers of a loaded state or a new epoch.
func (s *State) indexDueRecords() {
	for key, value := range s.records {
		if id, ok := strings.CutPrefix(key, dueRecord); ok {
			at, _ := strconv.ParseInt(value, 10, 64) // wakeRecord wrote it
			heap.Push(&s.timers, timer{due: at, kind: timerRecord, id: id})
		}
	}
}

// recordDue runs a timerRecord, and reports whether it was still valid.
func (s *State) recordDue(t *timer) bool {
	if s.records[dueRecord+t.id] != strconv.FormatInt(t.due, 10) {
		return false
	}
	s.dropRecord(dueRecord + t.id)
	switch rule, _, _ := strings.Cut(t.id, "/"); rule {
	case "hotspot":
		s.hotspotDue(t.id)
	case "flows":
		s.flowsDue(t.id)
	case "repair":
		s.repairDue(t.id)
	case "carried":
		s.baselineDue(t.id)
	case "moving", "tenure", "remains", "dropped", "shared", "recorded", "late":
		s.dropRecord(t.id)
	default:
		s.moneyDue(t.id)
	}
	return true
}
