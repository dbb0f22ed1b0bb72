package fsm

import (
	"encoding/json"
	"fmt"
	"math"
	"slices"
	"strconv"

	"meridian/edge/command"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/region/local"
)

// A hotspot card is a login without a subscription. Its record, which the first login makes, has all that it has used.
// Each device is granted all that is left, so a card that several share is ended by a Disconnect.

const (
	hotspotRecord  = "hotspot/" // and the hash of a card's code
	hotspotInterim = 60         // seconds between the reports of a card's session
	hotspotTallies = 10         // how often the ledger learns how much of a card's volume is gone
)

// hotspotSlot is a session of a card or, without a start, a login that no session has followed yet.
type hotspotSlot struct {
	Session journal.SessionKey `json:"session"`
	Station string             `json:"station"`
	At      int64              `json:"at,omitempty"` // of the login
}

// sameDevice goes by the MAC address, or else by the session's id.
func (x hotspotSlot) sameDevice(y hotspotSlot) bool {
	if x.Station != "" && y.Station != "" {
		return sameStation(x.Station, y.Station)
	}
	anonymous := func(z hotspotSlot) bool { return z.Station == "" && z.Session.ID == "" }
	return x.Session.NAS == y.Session.NAS && (x.Session.ID == y.Session.ID || anonymous(x) && y.At == 0 && x.At != 0)
}

// hotspotCard is the record of a card.
type hotspotCard struct {
	local.HotspotReport
	Until int64         `json:"until"`           // as in the terms, which the centre may take away
	Slots []hotspotSlot `json:"slots,omitempty"` // oldest first

	key   string
	terms local.HotspotTerms
}

// hotspotOf reads a card's record, and adds what the centre knows. The record need not exist if card is given.
func (s *State) hotspotOf(key string, card local.HotspotCard) *hotspotCard {
	c := &hotspotCard{HotspotReport: local.HotspotReport{HotspotCard: card}, key: key}
	if value, ok := s.records[key]; ok {
		_ = json.Unmarshal([]byte(value), c) // saveHotspot wrote it
	}
	value, _ := s.Setting(local.HotspotTermsSetting, strconv.FormatInt(c.Batch, 10))
	if json.Unmarshal([]byte(value), &c.terms) != nil || c.terms.Issued != c.Issued {
		c.terms = local.HotspotTerms{}
	}
	var known local.HotspotKnown
	if value, ok := s.Setting(local.HotspotKnownSetting, c.KnownKey()); ok && json.Unmarshal([]byte(value), &known) == nil && known.Issued == c.Issued {
		c.HotspotUse = c.Merge(known.Cards[c.Position])
	}
	c.Slots = slices.DeleteFunc(c.Slots, func(x hotspotSlot) bool { return !s.hotspotHolds(x) })
	return c
}

func (s *State) saveHotspot(c *hotspotCard) {
	value, _ := json.Marshal(c) // strings and integers always encode
	s.putRecord(c.key, string(value))
}

// hotspotHolds reports whether a slot still counts against the device limit.
func (s *State) hotspotHolds(x hotspotSlot) bool {
	if x.At != 0 {
		return s.seconds() < x.At+unusedOther
	}
	sess := s.sessions[x.Session]
	return sess != nil && sess.Open && !s.forgotten(sess) && s.seconds()-sess.Seen <= silence(s.paceAt(sess.nas()).of(hotspotInterim))
}

// refusal says why a card gives nothing at an instant.
func (c *hotspotCard) refusal(now int64) local.Refusal {
	switch t := &c.terms; {
	case t.Devices == 0, c.Blocked, c.First == 0 && t.Blocked:
		return local.HotspotBlocked
	case c.First == 0 && now >= t.Until:
		return local.HotspotExpired
	case c.First != 0 && now >= t.Ends(c.First), t.Bytes > 0 && c.Bytes >= t.Bytes:
		return local.HotspotUsedUp
	}
	return ""
}

// otherDevices counts the devices of some slots, without that of own.
func otherDevices(slots []hotspotSlot, own hotspotSlot) (n int) {
	for i, x := range slots {
		if !x.sameDevice(own) && !slices.ContainsFunc(slots[:i], x.sameDevice) {
			n++
		}
	}
	return n
}

func (s *State) hotspotSlotOf(r *local.HotspotRequest) hotspotSlot {
	return hotspotSlot{journal.SessionKey{NAS: r.NAS, ID: r.Session}, r.Station, max(s.seconds(), 1)}
}

// grantHotspot decides a login. The limits of the result are what the card has left.
func (s *State) grantHotspot(c *hotspotCard, r *local.HotspotRequest) command.Result {
	now := s.seconds()
	if why := c.refusal(now); why != "" {
		return command.Refuse(why)
	}
	if otherDevices(c.Slots, s.hotspotSlotOf(r)) >= c.terms.Devices {
		return command.Refuse(local.HotspotDevices)
	}
	first := c.Merge(local.HotspotUse{First: now}).First
	return command.Result{LimitUnits: max(c.terms.Bytes-c.Bytes, 0), Timeout: min(c.terms.Ends(first)-now, math.MaxInt32)}
}

// HotspotPreview is what a login with a card would get.
type HotspotPreview struct {
	command.Result
	Terms   local.HotspotTerms
	Interim int64 // seconds
}

// PreviewHotspot answers a login with a card from the replica. It changes nothing.
func (s *State) PreviewHotspot(r *local.HotspotRequest) HotspotPreview {
	c := s.hotspotOf(hotspotRecord+r.Hash, r.HotspotCard)
	return HotspotPreview{s.grantHotspot(c, r), c.terms, s.paceAt(r.NAS).of(hotspotInterim)}
}

// actOnHotspot executes a login with a card. A repeated one takes the place of the first, as any of the same device does.
func (s *State) actOnHotspot(a *local.Action, _ *Subscription) (_ command.Result, known bool) {
	var r local.HotspotRequest
	if a.Kind != local.HotspotLogin || json.Unmarshal([]byte(a.Data), &r) != nil {
		return command.Result{}, false
	}
	c := s.hotspotOf(hotspotRecord+r.Hash, r.HotspotCard)
	res := s.grantHotspot(c, &r)
	if res.Code != command.OK {
		return res, true
	}
	if c.First == 0 {
		c.First = s.seconds()
		s.tellHotspot(c, local.HotspotStart, a.Node)
	}
	if _, seen := s.records[c.key]; !seen {
		c.Until = c.terms.Until
		s.wakeRecord(c.key, c.terms.Ends(c.First))
	}
	own := s.hotspotSlotOf(&r)
	c.Slots = append(slices.DeleteFunc(c.Slots, func(x hotspotSlot) bool { return x.At != 0 && x.sameDevice(own) }), own)
	s.saveHotspot(c)
	return res, true
}

// tellHotspot writes a card's use to the ledger.
func (s *State) tellHotspot(c *hotspotCard, kind local.Kind, node string) {
	data, _ := json.Marshal(c.HotspotReport) // integers always encode
	s.writeAction(&local.Action{ID: fmt.Sprintf("hotspot-%d-%d", s.Epoch, s.Seq+1), Kind: kind, By: local.Customer, Node: node,
		Target: c.Serial(), Until: c.terms.Ends(c.First), Data: string(data)})
}

// hotspotDue ends a card's sessions when its time is over. It forgets the card once that could not be started again.
func (s *State) hotspotDue(key string) {
	c := s.hotspotOf(key, local.HotspotCard{})
	s.endHotspot(c)
	if s.seconds() < c.Until {
		s.wakeRecord(key, c.Until)
	} else {
		s.dropRecord(key)
	}
}
