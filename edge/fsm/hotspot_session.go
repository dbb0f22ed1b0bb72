package fsm

import (
	"slices"
	"strings"

	"meridian/edge/command"
	"meridian/edge/session"
	"meridian/internal/pure/region/local"
)

// A card's session is one without a subscription, so its usage records have no price. Its ReserveKey is hotspotMark,
// the card's serial number, a space and the key of the card's record.
const hotspotMark = "\x00hotspot\x00"

// hotspot returns the serial number and the record of a session's card.
func (sess *Session) hotspot() (serial, key string, ok bool) {
	rest, ok := strings.CutPrefix(sess.ReserveKey, hotspotMark)
	if !ok || sess.Subscription != "" {
		return "", "", false
	}
	return strings.Cut(rest, " ")
}

func (sess *Session) ofHotspot() bool {
	_, _, ok := sess.hotspot()
	return ok
}

// markHotspot gives a new session without a subscription to the card whose code is its login, if that has logged in.
func (s *State) markHotspot(sess *Session) {
	if s.Level < command.LevelActions || s.SettingsVersion(local.HotspotTermsSetting) == 0 {
		return
	}
	if key := hotspotRecord + local.HotspotHash(s.Region, sess.Login); s.records[key] != "" {
		sess.ReserveKey = hotspotMark + s.hotspotOf(key, local.HotspotCard{}).Serial() + " " + key
	}
}

// reportHotspot counts what a request has added to a card's session, and ends the sessions that the card cannot have.
func (s *State) reportHotspot(sess *Session, request *command.Accounting, d session.Delta) {
	_, key, ok := sess.hotspot()
	if !ok {
		return
	}
	running := sess.Open && request.Status != command.Stop && !s.forgotten(sess)
	goesOn := running || request.Status == command.Interim && d.Outcome == session.Counted && !sess.Final // even if it was closed here
	if s.records[key] == "" {                                                                             // the card has ended
		if goesOn {
			s.endHotspotSession(sess)
		}
		return
	}
	c := s.hotspotOf(key, local.HotspotCard{})
	before := c.tally()
	c.Bytes = int64(min(uint64(c.Bytes)+d.In+d.Out, session.MaxOctets))
	if c.tally() > before {
		s.tellHotspot(c, local.HotspotTally, request.Node)
	}
	if running {
		s.seatHotspot(c, sess, d)
	} else {
		c.Slots = slices.DeleteFunc(c.Slots, func(x hotspotSlot) bool { return x.Session == sess.Key })
	}
	if c.refusal(s.seconds()) != "" {
		if s.endHotspot(c); goesOn {
			s.endHotspotSession(sess)
		}
	}
	s.saveHotspot(c)
}

// tally is how many tenths of its volume a card has used.
func (c *hotspotCard) tally() int64 {
	if c.terms.Bytes == 0 {
		return 0
	}
	return min(c.Bytes, c.terms.Bytes) * hotspotTallies / c.terms.Bytes
}

// seatHotspot gives a running session its slot. A device has one session, its newest, so that a copied MAC address adds
// none. Of too many devices, those that came last are disconnected.
func (s *State) seatHotspot(c *hotspotCard, sess *Session, d session.Delta) {
	own := hotspotSlot{Session: sess.Key, Station: sess.CallingStation}
	at := slices.IndexFunc(c.Slots, func(x hotspotSlot) bool { return x.Session == sess.Key })
	if at < 0 {
		if at = slices.IndexFunc(c.Slots, func(x hotspotSlot) bool { return x.At != 0 && x.sameDevice(own) }); at >= 0 {
			c.Slots[at] = own
		} else {
			at, c.Slots = len(c.Slots), append(c.Slots, own)
		}
	}
	sessions := slices.DeleteFunc(slices.Clone(c.Slots[:at]), func(x hotspotSlot) bool { return x.At != 0 })
	surplus := otherDevices(sessions, own) >= c.terms.Devices
	for _, x := range c.Slots {
		if x.At != 0 || x.Session == sess.Key || !x.sameDevice(own) {
			continue
		}
		if other := s.sessions[x.Session]; other.Key.Start > sess.Key.Start {
			surplus = surplus || d.Outcome != session.Repeated && other.Key.ID != sess.Key.ID
		} else {
			s.replace(other, other.Key.ID != sess.Key.ID)
		}
	}
	if surplus {
		s.endHotspotSession(sess)
	}
}

// endHotspot disconnects a card's sessions.
func (s *State) endHotspot(c *hotspotCard) {
	for _, x := range c.Slots {
		if x.At == 0 {
			s.endHotspotSession(s.sessions[x.Session])
		}
	}
}

func (s *State) endHotspotSession(sess *Session) {
	if s.takesCoA(sess.nas()) {
		s.disconnect(sess)
	}
}
