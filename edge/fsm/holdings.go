package fsm

import (
	"encoding/json"
	"fmt"
	"math"
	"net/netip"
	"slices"
	"strings"

	"meridian/edge/command"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/region/pool"
)

// KindFlows is the setting, by the id of a NAS, that makes it an exporter of flows. The state machine reads one field of
// it: "charge" is true if flows, and not RADIUS, are the source of the NAS's charged bytes.
const KindFlows feed.SettingKind = "nas-flows"

// FlowHistory is the seconds for which the addresses of a closed session are known.
const FlowHistory = 3600

// Holding says that a subscription has, or had, an address or prefix.
type Holding struct {
	NAS          string // "" = a fixed address, which is the holder's at every NAS
	Prefix       netip.Prefix
	Subscription string // "" = a session in the walled garden, whose flows nobody pays
	Burstable    bool
	From, Until  int64 // Unix seconds, both included; Until is math.MaxInt64 while it lasts
	Heard        int64 // time of the session's last report with the address

	// The session got or lost the address between two reports. From or Until is the earliest or latest that it can have.
	moved, left bool
}

// Holdings appends the holdings of about a thousand subscriptions to list. Begin with cursor 0, and call it again with
// the cursor that it returns until that is 0. Commands may be applied in between. The order is arbitrary.
func (s *State) Holdings(list []Holding, cursor uint64) ([]Holding, uint64) {
	if cursor == 0 {
		list = append(list, s.vacated()...)
	}
	next := s.subscriptions.some(cursor, func(sub *Subscription) {
		first := len(list)
		for _, sessions := range [...][]*Session{sub.open(), s.closed[sub.ID]} {
			for _, sess := range sessions {
				list = s.appendHoldings(list, sess)
			}
		}
		for _, p := range s.fixedOf(sub) {
			list = append(list, Holding{Prefix: p, Subscription: sub.ID, Until: math.MaxInt64})
		}
		if len(list) > first && s.bursts(sub) {
			for i := first; i < len(list); i++ {
				list[i].Burstable = true
			}
		}
	})
	return list, next % done
}

func (s *State) bursts(sub *Subscription) bool {
	o := s.inForce(sub, s.seconds())
	return o != nil && o.Burst() != nil
}

func (s *State) exports(nas string) bool {
	_, ok := s.Setting(KindFlows, nas)
	return ok
}

func (s *State) appendHoldings(list []Holding, sess *Session) []Holding {
	if !s.isLine(sess) || !s.exports(sess.nas()) {
		return list
	}
	h := Holding{NAS: sess.nas(), Subscription: sess.Subscription, From: sess.Key.Start, Until: sess.Meter.Event, Heard: sess.Meter.Event}
	if sess.Open && !s.forgotten(sess) {
		h.Until = math.MaxInt64
	}
	if sess.walled() {
		h.Subscription = ""
	}
	return s.appendStretches(list, sess, h)
}

// fixedOf lists a subscription's fixed address, and the prefixes and routes among its own reply attributes.
func (s *State) fixedOf(sub *Subscription) (list []netip.Prefix) {
	if sub == nil || sub.Terminated {
		return nil
	}
	if sub.rare != nil && sub.rare.address != "" {
		if a, err := netip.ParseAddr(sub.rare.address); err == nil {
			list = append(list, netip.PrefixFrom(a, a.BitLen()))
		}
	}
	value, ok := s.Setting(kindSubscription, sub.ID)
	if !ok {
		return list
	}
	var extra struct {
		Attributes []string `json:"attributes"`
	}
	_ = json.Unmarshal([]byte(value), &extra) // the centre has validated it
	return append(list, pool.PrefixesIn(extra.Attributes)...)
}

// vacatedRecord lists the fixed prefixes that subscriptions have lately given up, one a line, the oldest first.
const vacatedRecord = "flows/vacated"

// mostVacated bounds that list; the oldest is forgotten first.
const mostVacated = 1000

func (s *State) vacated() (list []Holding) {
	known := int64(FlowHistory)
	if s.Level >= command.LevelHolders {
		known = s.Policy.TombstoneLife // older flows are not charged
	}
	for line := range strings.Lines(s.records[vacatedRecord]) {
		var h Holding
		f := strings.SplitN(strings.TrimSuffix(line, "\n"), " ", 3) // vacate wrote it
		if _, err := fmt.Sscan(f[0], &h.Until); err == nil && h.Until+known > s.seconds() {
			h.Prefix, _ = netip.ParsePrefix(f[1])
			h.Subscription = f[2]
			list = append(list, h)
		}
	}
	return list
}

// watchedFixed is fixedOf in a region that has had an exporter, and nil in any other. Pass it to vacate after a change.
func (s *State) watchedFixed(sub *Subscription) []netip.Prefix {
	if !s.hasFlows() || s.Gathering {
		return nil
	}
	return s.fixedOf(sub)
}

// vacate remembers which of its fixed prefixes a subscription has lost, so that its late flows are not the next holder's.
func (s *State) vacate(sub *Subscription, had []netip.Prefix) {
	if len(had) == 0 {
		return
	}
	has := s.fixedOf(sub)
	if had = slices.DeleteFunc(had, func(p netip.Prefix) bool { return slices.Contains(has, p) }); len(had) == 0 {
		return
	}
	list := s.vacated()
	for _, p := range had {
		list = append(list, Holding{Prefix: p, Subscription: sub.ID, Until: s.seconds()})
	}
	var record []byte
	for _, h := range list[max(len(list)-mostVacated, 0):] {
		record = fmt.Appendln(record, h.Until, h.Prefix, h.Subscription)
	}
	s.putRecord(vacatedRecord, string(record))
}

// ownerOfAttributes returns the subscription whose reply attributes a row sets, or nil.
func (s *State) ownerOfAttributes(row *feed.Operator) *Subscription {
	if ref, _, _ := feed.ReadSetting(row); ref.Kind == kindSubscription {
		return s.subscriptions.get(ref.Key)
	}
	return nil
}
