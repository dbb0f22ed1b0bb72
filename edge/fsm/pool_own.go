package fsm

import (
	"encoding/json"
	"net/netip"
	"slices"

	"meridian/edge/command"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/region/pool"
)

// kindSubscription is the setting with a subscription's extra reply attributes. Package reply defines it.
const kindSubscription feed.SettingKind = "reply-subscription"

// mostDoubtful bounds the addresses of one kind that a subscription may tie up by logins whose end is not known.
const mostDoubtful = 16

// deviceAt names what can have only one address at a time: a MAC address, or else a port. It is "" if a place has
// neither, as with VPN clients that may share a public address.
func (s *State) deviceAt(p place) string {
	if s.Level < command.LevelAddresses {
		return ""
	}
	if mac, ok := bareMAC(p.station); ok {
		return mac
	}
	if !realPort(p.port) {
		return ""
	}
	if p.device == nil {
		return p.nas + "/" + p.port
	}
	return p.nas + "/" + p.device.Source + "/" + p.device.NASIP + "/" + p.device.NASIdentifier + "/" + p.port
}

// doubtful reports whether another device of the subscriber may still use an address: no NAS has said that it ended.
func (s *State) doubtful(h *holder, c *command.Reserve) bool {
	return s.Level >= command.LevelAddresses && h.until > s.seconds()+addressEnded &&
		(h.key != c.Key || c.SessionID == "") && (h.device == "" || h.device != s.deviceAt(loginPlace(c)))
}

// hasOther reports whether a session has reported another address than the holder's. Logins that nothing tells apart
// have one key.
func (s *State) hasOther(sess *Session, h *holder) (other bool) {
	if s.Level < command.LevelAddresses || reports(sess, h.prefix) {
		return false
	}
	eachReported(sess, func(p netip.Prefix) { other = other || p.Bits() == h.prefix.Bits() })
	return other
}

// tiesUpTooMany reports whether a subscription must wait for its doubtful addresses before it gets a further one.
func (s *State) tiesUpTooMany(sub *Subscription, o *version, space pool.Space, c *command.Reserve) bool {
	n := 0
	for _, h := range s.pools.held[sub.ID] {
		if space.Has(h.prefix) && s.doubtful(h, c) {
			n++
		}
	}
	return n >= o.own.SessionLimit+mostDoubtful
}

// fixedPrefixes indexes the IPv6 prefixes in the subscriptions' extra attributes. It is not part of the dump.
type fixedPrefixes struct {
	of      map[string][]pool.Fixed // by subscription
	exact   map[netip.Prefix]int
	around  map[netip.Prefix]int // the prefixes of a pool's size that have a fixed one in them
	lengths []int                // that fixed prefixes have, or have had
}

// indexPrefixes follows the extra attributes of a subscription.
func (s *State) indexPrefixes(subscription string) {
	if len(s.pools.list) == 0 {
		return
	}
	x := &s.pools.prefixes
	if x.of == nil {
		x.of, x.exact, x.around = map[string][]pool.Fixed{}, map[netip.Prefix]int{}, map[netip.Prefix]int{}
	}
	var extra struct {
		Attributes []string `json:"attributes"`
	}
	if value, ok := s.Setting(kindSubscription, subscription); ok {
		_ = json.Unmarshal([]byte(value), &extra) // the centre has validated it
	}
	s.countPrefixes(x.of[subscription], -1)
	if x.of[subscription] = pool.FixedIn(extra.Attributes); x.of[subscription] == nil {
		delete(x.of, subscription)
	}
	s.countPrefixes(x.of[subscription], 1)
}

func (s *State) countPrefixes(list []pool.Fixed, n int) {
	x := &s.pools.prefixes
	for _, f := range list {
		if x.exact[f.Prefix] += n; !slices.Contains(x.lengths, f.Prefix.Bits()) {
			x.lengths = append(x.lengths, f.Prefix.Bits())
		}
		for _, p := range s.pools.list {
			for _, space := range p.spaces[pool.IPv6:] {
				if len(space) > 0 && space.At(0).Bits() < f.Prefix.Bits() {
					x.around[netip.PrefixFrom(f.Prefix.Addr(), space.At(0).Bits()).Masked()] += n
				}
			}
		}
	}
}

// isFixedPrefix reports whether an IPv6 prefix overlaps any subscription's fixed one.
func (s *State) isFixedPrefix(p netip.Prefix) bool {
	x := &s.pools.prefixes
	if len(x.of) == 0 || s.Level < command.LevelAddresses {
		return false
	}
	return x.around[p] > 0 || slices.ContainsFunc(x.lengths, func(bits int) bool {
		return bits <= p.Bits() && x.exact[netip.PrefixFrom(p.Addr(), bits).Masked()] > 0
	})
}

// hasFixed reports whether a subscription has an address of a family, so that it needs none from a pool.
func (s *State) hasFixed(sub *Subscription, o *version, f pool.Family) bool {
	if f == pool.IPv4 {
		return sub.fixed(o) != ""
	}
	return s.Level >= command.LevelAddresses && slices.ContainsFunc(s.pools.prefixes.of[sub.ID], func(x pool.Fixed) bool { return x.Family == f && x.Always })
}

// ownsFixed reports whether a fixed address or prefix is that of a session's subscription.
func (s *State) ownsFixed(sess *Session, p netip.Prefix) bool {
	if p.Addr().Is4() {
		return sess.FramedIP == s.fixedAddressOf(sess)
	}
	return slices.ContainsFunc(s.pools.prefixes.of[sess.Subscription], func(x pool.Fixed) bool { return x.Prefix.Overlaps(p) })
}
