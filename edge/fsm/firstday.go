package fsm

import (
	"encoding/json"

	"meridian/edge/command"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
)

// A service that is entered late has its first day on its row. Its contract begins on that day, once the account can
// pay the fees since then. The money often arrives after the row, so a record keeps the day until then. A plan
// change, a pause or a termination does not wait for the money.

// firstDayRecord, followed by a subscription, is the key of an earlierStart.
const firstDayRecord = "first-day/"

// earlierStart is the time in which a service ran before its region knew it, in Unix seconds.
type earlierStart struct {
	First   int64 `json:"f"`
	Arrived int64 `json:"a"`           // 0 if the region had no time yet
	Carried bool  `json:"c,omitempty"` // see noteCarried
}

// noteFirstDay keeps the first day of a subscription that has not begun.
func (s *State) noteFirstDay(row *feed.Subscription) {
	if s.Level < command.LevelFirstDay || row.FirstDay == 0 {
		return
	}
	start := earlierStart{First: row.FirstDay, Arrived: s.seconds()}
	if row.Entered >= row.FirstDay { // the row also arrives after a move, and in a new epoch
		start.Arrived = min(start.Arrived, row.Entered)
	}
	s.keepFirstDay(row.ID, start)
}

func (s *State) keepFirstDay(subscription string, start earlierStart) {
	value, _ := json.Marshal(start) // integers always encode
	s.putRecord(firstDayRecord+subscription, string(value))
}

// continuedBy returns the contract with which a subscription began after a correction, or nil.
func (s *State) continuedBy(subscription string) *contract.Continued {
	value, ok := s.Setting(contract.ContinuedSetting, subscription)
	if !ok || s.Level < command.LevelContinued {
		return nil
	}
	var continued contract.Continued
	if json.Unmarshal([]byte(value), &continued) != nil {
		return nil
	}
	return &continued
}

// noteCarried says once in the ledger what a continued contract brings along of earlier days' value.
func (s *State) noteCarried(sub *Subscription) {
	start, _ := s.firstDayOf(sub)
	had := s.continuedBy(sub.ID).State()
	if had == nil || had.Carry == 0 || len(had.Parts) == 0 || start.Carried {
		return
	}
	s.emit(journal.Entry{Kind: journal.KindBegun, Account: sub.Account, Subscription: sub.ID,
		Ref: feeRef(sub.ID, had.Parts[0].Component, start.First), Detail: journal.CarriedDetail(had.Carry)})
	start.Carried = true
	s.keepFirstDay(sub.ID, start)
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

// earlierOf returns the uncharged time before a subscription's row arrived, with its versions, or nil.
func (s *State) earlierOf(sub *Subscription) *contract.EarlierStart {
	start, ok := s.firstDayOf(sub)
	if !ok {
		return nil
	}
	sold := s.onSaleFrom(sub.Offering, start.First)
	first, had := s.offeringAt(sub.Offering, sold), s.continuedBy(sub.ID).State()
	if had != nil {
		first = s.offeringVersion(sub.Offering, had.Version)
	}
	if first == nil {
		return nil
	}
	plan := s.announce(s.fees(first), first.Version, sold)
	return &contract.EarlierStart{Plan: plan, First: start.First, Until: start.Arrived, Continues: had}
}

// startEarlier begins a contract on its first day, and charges all that fell due until the row arrived. If the account
// cannot pay that, it charges nothing and reports false.
func (s *State) startEarlier(sub *Subscription, o *version) bool {
	x, bill, err := s.position(sub, o).CaughtUp()
	if err != nil {
		s.Anomalies++ // prices are bounded where they enter
		return false
	}
	s.noteCarried(sub)
	if !s.payBill(sub, x.Plan, bill) {
		sub.Lapsed = true
		return false
	}
	sub.Version++
	s.keepStarted(sub, x)
	return true
}

// oweEarlier begins a contract that still waits for its money, so that an order finds it as after a timely start. The
// account owes what it cannot pay.
func (s *State) oweEarlier(sub *Subscription) {
	if _, waits := s.firstDayOf(sub); !waits || s.Gathering { // the epoch before may have charged it
		return
	}
	s.bought(sub, s.seconds())
	o := s.inForce(sub, s.seconds())
	if o == nil {
		return
	}
	x, bill, err := s.position(sub, o).CaughtUp()
	if err != nil {
		s.Anomalies++
		return
	}
	s.noteCarried(sub)
	s.conclude(sub, x.Plan, bill)
	s.keepStarted(sub, x)
}

// keepStarted takes over the contract of an earlier start that has been charged.
func (s *State) keepStarted(sub *Subscription, x contract.Position) {
	sub.Contract, sub.Lapsed = *x.State, x.Unpaid || sub.overLimit()
	s.giveFirstAllowances(sub)
	s.dropFirstDay(sub)
}
