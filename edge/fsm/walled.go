package fsm

import (
	"encoding/json"
	"slices"
	"strings"

	"meridian/edge/command"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/region/pool"
)

// A blocked subscriber may be accepted into the walled garden. Such a session takes a slot and an address like any
// other, but it holds no money, is not charged, and gets no CoA. It is disconnected once a normal login would succeed.
// The mark is a prefix of the reservation's key, which the session inherits.

const gardenMark = "\x00garden\x00"

// gardenCheck is how often the region checks whether a session may leave the garden, in seconds. A payment or an order
// brings the check forward.
const gardenCheck = 60

// The setting of the region's garden: see package reply.
const (
	kindGarden    feed.SettingKind = "walled-garden"
	gardenSetting string           = "region"
)

// withholds reports whether a login gets no address of a family, because the garden's filter would not cover it.
func (s *State) withholds(c *command.Reserve, f pool.Family) bool {
	if f == pool.IPv4 || !isGardenKey(c.Key) || s.Level < command.LevelClosed {
		return false
	}
	var garden struct {
		IPv6 bool `json:"ipv6"`
	}
	value, _ := s.Setting(kindGarden, gardenSetting)
	return json.Unmarshal([]byte(value), &garden) != nil || !garden.IPv6
}

// GardenKey turns a ReserveKey into that of a login to the walled garden. It needs command.LevelGarden.
func GardenKey(key string) string { return gardenMark + key }

func isGardenKey(key string) bool { return strings.HasPrefix(key, gardenMark) }

func (sess *Session) walled() bool { return isGardenKey(sess.ReserveKey) }

// admitKey is admit for a Reserve. A login to the garden overlooks what a payment or an order can end.
func (s *State) admitKey(c *command.Reserve) (*Subscription, *version, command.Reason) {
	service := s.nas[c.NAS].gives(c.Called)
	sub, o, reason := s.admitAt(c.Login, service, c.NAS, c.Called)
	if !isGardenKey(c.Key) {
		return sub, o, reason
	}
	switch reason {
	case command.ReasonNone, command.ReasonUnpaid, command.ReasonNoBalance, command.ReasonOverLimit,
		command.ReasonSuspended, command.ReasonPaused, command.ReasonBarred:
	default:
		return sub, o, reason
	}
	switch o = s.inForce(sub, s.seconds()).of(service); {
	case s.Level < command.LevelGarden || o == nil || s.noAccess(o, service) || o.zoned || c.Called != "" && s.nas[c.NAS] != nil && s.nas[c.NAS].Calls != "":
		return sub, nil, command.ReasonService // no filter confines a call
	case s.BacklogUse() >= backlogFull:
		return sub, nil, command.ReasonBacklog
	}
	return sub, o, command.ReasonNone
}

// FindGardenLogin is FindLogin for a Reserve with a GardenKey. It changes nothing.
func (s *State) FindGardenLogin(c *command.Reserve) (Login, bool) {
	sub, o, reason := s.admitKey(c)
	if reason != command.ReasonNone {
		return Login{}, false
	}
	_, p := s.profile(sub, o)
	return Login{
		Subscription: sub.ID, Offering: o.Offering, Interim: int(s.interim(o, c.NAS)),
		InterimExact: s.paceAt(c.NAS).Step > 0, Profile: p, Address: sub.fixed(o),
	}, true
}

// gardenLogins lists a subscription's logins to the garden that no session has adopted.
func (s *State) gardenLogins(sub *Subscription) (list []*Reservation) {
	for _, r := range s.pending.of(sub) {
		if isGardenKey(r.Key) {
			list = append(list, r)
		}
	}
	return list
}

// inService reports whether a subscription has a session or a login outside the garden.
func (s *State) inService(sub *Subscription) bool {
	return int(sub.reserved) > len(s.gardenLogins(sub)) || slices.ContainsFunc(sub.open(), func(sess *Session) bool { return !sess.walled() })
}

// contradicts reports whether the Class of an accounting request rules out a reservation key.
func contradicts(c *command.Accounting, key string) bool {
	return c.Details.InGarden && !isGardenKey(key) || c.Details.NotInGarden && isGardenKey(key)
}

// followClass moves a session into or out of the garden if its Class says so, as after a re-authentication or when its
// reservation has expired.
func (s *State) followClass(sess *Session, c *command.Accounting) {
	if !contradicts(c, sess.ReserveKey) {
		return
	}
	s.cut(sess)
	if sess.walled() {
		sess.ReserveKey, sess.HoldUntil = strings.TrimPrefix(sess.ReserveKey, gardenMark), 0
		return
	}
	sess.ReserveKey = GardenKey(sess.ReserveKey)
	s.releaseHold(&sess.Hold, sess.Account)
}

// wakeGarden has the next tick check a subscription's sessions in the garden, and its groups that were short of money.
func (s *State) wakeGarden(sub *Subscription) {
	for _, sess := range sub.open() {
		if sess.walled() || sess.credit != nil && sess.credit.short {
			s.wakeSession(sess, s.seconds()+1)
		}
	}
}

// checkGarden disconnects a session in the garden whose subscriber would now get normal service. No vendor has a CoA
// that removes a filter. At a NAS without CoA the Session-Timeout does this.
func (s *State) checkGarden(sess *Session) {
	if !sess.Open || !sess.walled() || sess.Disconnect || !s.takesCoA(sess.nas()) {
		return
	}
	sub, o, reason := s.admitAt(sess.Login, sess.Service, sess.nas(), "")
	if reason != command.ReasonNone {
		return
	}
	if o.Metered() {
		_, reason = s.previewing().previewLimit(sub, o, &command.Reserve{}, "", nil)
	}
	if reason == command.ReasonNone {
		s.disconnect(sess)
	}
}
