package fsm

import (
	"encoding/json"
	"net/netip"
	"slices"

	"meridian/edge/command"
)

// changedRecord and a subscription are the key of the address changes of its sessions at exporters, the oldest first.
const changedRecord = "flows/changed/"

// mostAddressChanges bounds that list. Nobody pays for flows from before it.
const mostAddressChanges = 32

// addressChange says that a session's addresses changed between two of its reports.
type addressChange struct {
	Session string         `json:"session"`
	Heard   int64          `json:"heard"` // the last report with the former addresses, Unix seconds
	At      int64          `json:"at"`    // the first with the new ones
	Former  []netip.Prefix `json:"former"`
}

func (s *State) addressChanges(subscription string) (list []addressChange) {
	if value, ok := s.records[changedRecord+subscription]; ok {
		_ = json.Unmarshal([]byte(value), &list) // noteAddressChange wrote it
	}
	return list
}

// noteAddressChange remembers the addresses of a session that a report of some time is about to change.
func (s *State) noteAddressChange(sess *Session, at int64) {
	if s.Level < command.LevelHolders || sess.Subscription == "" || !s.isLine(sess) || !s.exports(sess.nas()) {
		return
	}
	list := append(s.addressChanges(sess.Subscription), addressChange{
		Session: sess.Key.String(), Heard: sess.Meter.Event, At: max(at, sess.Meter.Event), Former: prefixesOf(sess),
	})
	if len(list) > mostAddressChanges {
		list = list[1:]
		list[0].Former = nil
	}
	value, _ := json.Marshal(list) // all of it always encodes
	s.putRecord(changedRecord+sess.Subscription, string(value))
	s.wakeRecord(changedRecord+sess.Subscription, s.seconds()+s.Policy.TombstoneLife)
}

// prefixesOf lists the addresses and prefixes that a session has.
func prefixesOf(sess *Session) (list []netip.Prefix) {
	eachReported(sess, func(p netip.Prefix) { list = append(list, p.Masked()) })
	if sess.details != nil && sess.details.FramedIPv6 != "" {
		if a, err := netip.ParseAddr(sess.details.FramedIPv6); err == nil {
			list = append(list, netip.PrefixFrom(a, a.BitLen()))
		}
	}
	return list
}

// appendStretches appends a holding for each time in which a session has had an address. whole has the session's times.
func (s *State) appendStretches(list []Holding, sess *Session, whole Holding) []Holding {
	changes := slices.DeleteFunc(s.addressChanges(sess.Subscription), func(c addressChange) bool {
		return c.Session != sess.Key.String()
	})
	changes = append(changes, addressChange{Former: prefixesOf(sess)})
	for i, c := range changes {
		for _, p := range c.Former {
			h := whole
			h.Prefix = p
			if i+1 < len(changes) {
				if slices.Contains(changes[i+1].Former, p) {
					continue
				}
				h.Until, h.Heard, h.left = c.At, c.Heard, true
			}
			first := i
			for first > 0 && slices.Contains(changes[first-1].Former, p) {
				first--
			}
			if first > 0 {
				h.From, h.moved = changes[first-1].Heard, true
			}
			list = append(list, h)
		}
	}
	return list
}
