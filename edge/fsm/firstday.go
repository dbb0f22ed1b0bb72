package fsm

import (
	"encoding/json"

	"meridian/edge/command"
	"meridian/internal/contract"
	"meridian/internal/feed"
)

// A service that is entered late has its first day on its row. Its contract begins on that day, once the account can
// pay the fees since then. The money often arrives after the row, so a record keeps the day until then.

// firstDayRecord, followed by a subscription, is the key of an earlierStart.
const firstDayRecord = "first-day/"

// earlierStart is the time in which a service ran before its region knew it, in Unix seconds.
type earlierStart struct {
	First   int64 `json:"f"`
	Arrived int64 `json:"a"` // 0 if the region had no time yet
}

// noteFirstDay keeps the first day of a subscription that has not begun.
func (s *State) noteFirstDay(row *feed.Subscription) {
	if s.Level < command.LevelFirstDay || row.FirstDay == 0 {
		return
	}
	value, _ := json.Marshal(earlierStart{First: row.FirstDay, Arrived: s.seconds()}) // integers always encode
	s.putRecord(firstDayRecord+row.ID, string(value))
}

// firstDayOf reports false unless a subscription waits to begin on an earlier day.
func (s *State) firstDayOf(sub *Subscription) (earlierStart, bool) {
	value, ok := s.records[firstDayRecord+sub.ID]
	if !ok {
		return earlierStart{}, false
	}
	var start earlierStart
	if err := json.Unmarshal([]byte(value), &start); err != nil {
		return earlierStart{}, false
	}
	if start.Arrived < start.First { // the region's time was behind
		start.Arrived = s.seconds()
		start.First = min(start.First, start.Arrived)
	}
	return start, true
}

func (s *State) dropFirstDay(sub *Subscription) {
	if _, ok := s.records[firstDayRecord+sub.ID]; ok {
		s.dropRecord(firstDayRecord + sub.ID)
	}
}

// startEarlier begins a contract on its first day, and charges all that fell due until the row arrived. If the account
// cannot pay that, it charges nothing and reports false.
func (s *State) startEarlier(sub *Subscription, p *contract.Plan, start earlierStart) bool {
	next := sub.Contract.Clone()
	bill, err := p.Backdate(next, s.facts(sub, p), start.First, start.Arrived)
	if err != nil {
		s.Anomalies++ // prices are bounded where they enter
		return false
	}
	if !s.payBill(sub, p, bill) {
		sub.Lapsed = true
		return false
	}
	sub.Contract, sub.Lapsed = *next, sub.overLimit()
	sub.Version++
	if due, ok := p.Due(next); ok && due < s.seconds() { // it was not served while it waited for the money
		sub.Lapsed = true
		sub.Contract.Pause(due)
	}
	s.giveAllowances(sub)
	s.dropFirstDay(sub)
	return true
}

// quoteStart quotes what a subscription must pay to be served.
func (s *State) quoteStart(sub *Subscription, o *version) (contract.Quote, error) {
	if start, ok := s.firstDayOf(sub); ok {
		return s.position(sub, o).Backdated(start.First)
	}
	return s.position(sub, o).Resume()
}
