package fsm

import (
	"cmp"
	"encoding/json"
	"net/netip"
	"slices"
	"strconv"
	"strings"

	"meridian/edge/command"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/region/local"
	"meridian/internal/pure/region/pool"
	"meridian/internal/pure/region/routermove"
)

// Seconds for which an address is kept from other subscribers.
const (
	addressInUse = 3600 // after a login, a report, or the loss of a session
	addressEnded = 60   // after the NAS has ended the session
)

// poolSearch bounds the addresses that one login looks at. The next login goes on from there.
const poolSearch = 1 << 16

// Keys of the records.
const (
	holderRecord = "pool/holder/" // and a prefix: until and device, subscription and login key
	cursorRecord = "pool/cursor/" // and a pool and family: where the search goes on, and when it last failed
)

// pools index the settings and records of the address pools. They are not part of the dump.
type pools struct {
	list     []*addressPool // by name
	holders  map[netip.Prefix]*holder
	held     map[string][]*holder // by subscription, in the order of the prefixes
	fixed    map[string][]string  // subscriptions that have, or have had, a fixed address
	prefixes fixedPrefixes
}

type addressPool struct {
	pool.Pool
	name    string
	spaces  [pool.Families]pool.Space
	cursors [pool.Families]string // keys of records
}

// holder is who was last given a prefix, or seen using it.
type holder struct {
	prefix       netip.Prefix
	subscription string // empty for an unknown login
	key          string // of the login's reservation
	until        int64
	device       string // that was given it: see deviceAt
}

// indexPools rebuilds the index.
func (s *State) indexPools() {
	s.pools = pools{}
	s.EachSetting(pool.Kind, func(name, value string) {
		p := &addressPool{name: name}
		err := json.Unmarshal([]byte(value), &p.Pool)
		if err == nil {
			p.spaces, err = p.Spaces()
		}
		if err != nil { // the centre has validated it
			return
		}
		for f := range p.cursors {
			p.cursors[f] = cursorRecord + name + "/" + pool.Family(f).String()
		}
		s.pools.list = append(s.pools.list, p)
	})
	if len(s.pools.list) == 0 {
		return
	}
	slices.SortFunc(s.pools.list, func(a, b *addressPool) int { return strings.Compare(a.name, b.name) })
	s.pools.holders, s.pools.held, s.pools.fixed = map[netip.Prefix]*holder{}, map[string][]*holder{}, map[string][]string{}
	for key, value := range s.records {
		text, ok := strings.CutPrefix(key, holderRecord)
		if !ok {
			continue
		}
		h := &holder{}
		until, rest, _ := strings.Cut(value, "\x00")
		until, h.device, _ = strings.Cut(until, " ")
		h.prefix, _ = netip.ParsePrefix(text) // saveHolder wrote both
		h.until, _ = strconv.ParseInt(until, 10, 64)
		h.subscription, h.key, _ = strings.Cut(rest, "\x00")
		s.pools.add(h)
	}
	for at := uint64(0); at < done; {
		at = s.subscriptions.some(at, s.pools.addFixed)
	}
	s.EachSetting(kindSubscription, func(id, _ string) { s.indexPrefixes(id) })
}

func (x *pools) add(h *holder) {
	x.holders[h.prefix] = h
	if h.subscription != "" {
		list := x.held[h.subscription]
		i, _ := slices.BinarySearchFunc(list, h, func(a, b *holder) int { return a.prefix.Compare(b.prefix) })
		x.held[h.subscription] = slices.Insert(list, i, h)
	}
}

func (x *pools) remove(h *holder) {
	delete(x.holders, h.prefix)
	if list := slices.DeleteFunc(x.held[h.subscription], func(o *holder) bool { return o == h }); len(list) > 0 {
		x.held[h.subscription] = list
	} else {
		delete(x.held, h.subscription)
	}
}

func (x *pools) addFixed(sub *Subscription) {
	if a := sub.seldom().address; a != "" && !slices.Contains(x.fixed[a], sub.ID) {
		x.fixed[a] = append(x.fixed[a], sub.ID)
	}
}

func (s *State) hasPools() bool { return len(s.pools.list) > 0 && s.Level >= command.LevelPools }

func (s *State) settingChanged(row *feed.Operator) {
	switch ref, value, _ := feed.ReadSetting(row); ref.Kind {
	case local.DecidedSetting:
		s.repairsDecided(value)
	case feed.StandbySetting:
		s.standbyChanged(ref.Key, value)
	case pool.Kind:
		s.indexPools()
		s.noteAllAddresses()
	case routermove.Kind:
		s.routerMoveChanged(ref.Key)
	case kindSubscription:
		s.indexPrefixes(ref.Key)
	case kindNAS:
		s.setPace(s.nas[ref.Key])
	case KindFlows:
		s.setSource(ref.Key)
	case kindFiles:
		s.setFiles(ref.Key, true)
	case kindProfile:
		s.setPaces()
	}
}

// noteAllAddresses keeps a new pool from giving out the addresses of running sessions.
func (s *State) noteAllAddresses() {
	if !s.hasPools() {
		return
	}
	for _, key := range s.sessionKeys() {
		s.noteAddresses(s.sessions[key])
	}
}

// poolFor returns the pool of a login, or nil. One that names the NAS wins over one for every NAS.
func (s *State) poolFor(sub *Subscription, o *version, nas string) (found *addressPool) {
	if !s.hasPools() || o.zoned {
		return nil
	}
	_, profile := s.profile(sub, o)
	for _, p := range s.pools.list {
		switch {
		case p.Serves != profile.Pool:
		case slices.Contains(p.NAS, nas):
			return p
		case len(p.NAS) == 0 && found == nil:
			found = p
		}
	}
	return found
}

// withAddresses adds pool addresses to the result of a login that was granted, or refuses it after all.
func (s *State) withAddresses(c *command.Reserve, res command.Result) command.Result {
	if res.Code != command.OK || !s.hasPools() {
		return res
	}
	sub, o, _ := s.admitKey(c) // as applyReserve has just done
	p := s.poolFor(sub, o, c.NAS)
	if p == nil {
		return res
	}
	var given pool.Addresses
	running := s.reauthenticated(sub, o, c)
	for f, space := range p.spaces {
		if len(space) == 0 || s.hasFixed(sub, o, pool.Family(f)) || s.withholds(c, pool.Family(f)) {
			continue
		}
		if given[f] = s.ownAddress(sub, space, c, c.Key, running, running != nil); given[f].IsValid() {
			continue
		}
		reason := command.ReasonSessionLimit
		if !s.tiesUpTooMany(sub, o, space, c) {
			given[f], reason = s.freeAddress(p, pool.Family(f), p.cursors[f], s.forLogins(p)), command.ReasonPoolFull
		}
		if !given[f].IsValid() {
			if r := s.reservations[c.Key]; r != nil {
				s.dropReservation(r)
			}
			return command.Result{Code: command.Refused, Reason: reason}
		}
	}
	for _, prefix := range given {
		if !prefix.IsValid() {
			continue
		}
		key := strings.Clone(c.Key)
		if running != nil {
			key = running.ReserveKey
		}
		s.saveHolder(&holder{prefix, sub.ID, key, s.seconds() + addressInUse, strings.Clone(s.deviceAt(loginPlace(c)))})
	}
	res.Addresses = given.String()
	return res
}

// ownAddress returns the address that this login or its running session has already, or else one that the subscription
// had before and does not use now. again says that the login is one of the running session.
func (s *State) ownAddress(sub *Subscription, space pool.Space, c *command.Reserve, key string, running *Session, again bool) (idle netip.Prefix) {
	for _, h := range s.pools.held[sub.ID] {
		switch {
		case !space.Has(h.prefix), s.isFixed(h.prefix):
		case s.doubtful(h, c) && (!again || h.key != running.ReserveKey && !reports(running, h.prefix)):
		case running != nil && reports(running, h.prefix):
			return h.prefix
		case s.usedBy(sub, h, key, running):
		case h.key == key, running != nil && h.key == running.ReserveKey, !idle.IsValid():
			idle = h.prefix
		}
	}
	return idle
}

// usedBy reports whether a login or session of the holder, other than the given ones, may have the address.
func (s *State) usedBy(sub *Subscription, h *holder, key string, running *Session) bool {
	if r := s.reservations[h.key]; r != nil && h.key != key && r.Subscription == sub.ID {
		return true
	}
	return slices.ContainsFunc(sub.open(), func(sess *Session) bool { return sess != running && !s.forgotten(sess) && mayUse(sess, h) })
}

// mayUse reports whether a session of the holder may have the address. Not every NAS reports addresses.
func mayUse(sess *Session, h *holder) bool {
	return sess.ReserveKey == h.key || reports(sess, h.prefix) || sess.ReserveKey == "" && (sess.FramedIP == "" || h.prefix.Addr().Is6())
}

func reports(sess *Session, p netip.Prefix) (found bool) {
	eachReported(sess, func(q netip.Prefix) { found = found || p == q })
	return found
}

func eachReported(sess *Session, fn func(netip.Prefix)) {
	if sess.FramedIP != "" {
		if a, err := netip.ParseAddr(sess.FramedIP); err == nil && a.Is4() {
			fn(netip.PrefixFrom(a, a.BitLen()))
		}
	}
	if sess.details == nil {
		return
	}
	for _, list := range [...]string{sess.details.FramedPrefix, sess.details.DelegatedPrefix} {
		for list != "" {
			var text string
			text, list, _ = strings.Cut(list, ",")
			if p, err := netip.ParsePrefix(text); err == nil {
				fn(p)
			}
		}
	}
}

// addressTaken reports whether nobody but its holder may be given an address.
func (s *State) addressTaken(p *addressPool, h *holder) bool {
	return h.until > s.seconds() || s.holderNeeds(p, h)
}

// holderNeeds reports whether the holder uses an address now, or keeps it for good.
func (s *State) holderNeeds(p *addressPool, h *holder) bool {
	sub := s.subscriptions.get(h.subscription)
	if sub == nil && h.key == movedKey {
		return s.poolLeavesFor(p) != ""
	}
	return sub != nil && (p.Static && !sub.Terminated || s.usedBy(sub, h, "", nil))
}

func (s *State) isFixed(p netip.Prefix) bool {
	if !p.Addr().Is4() {
		return s.isFixedPrefix(p)
	}
	if len(s.pools.fixed) == 0 {
		return false
	}
	text := p.Addr().String()
	return slices.ContainsFunc(s.pools.fixed[text], func(id string) bool {
		sub := s.subscriptions.get(id)
		return sub != nil && sub.seldom().address == text
	})
}

// addressTest says which free addresses a search may return.
type addressTest func(netip.Prefix) bool

// freeAddress goes round the pool, so an address is given to somebody else as late as possible. After a search in vain
// there is none for the rest of the second, or a full pool would keep the region searching.
func (s *State) freeAddress(p *addressPool, f pool.Family, cursor string, suits addressTest) (found netip.Prefix) {
	position, failed, _ := strings.Cut(s.records[cursor], " ")
	now := strconv.FormatInt(s.seconds(), 10)
	if failed == now {
		return found
	}
	at, _ := strconv.Atoi(position) // 0 at first
	found, at = s.searchPool(p, f, at, suits)
	if position = strconv.Itoa(at); !found.IsValid() {
		position += " " + now
	}
	s.putRecord(cursor, position)
	return found
}

// searchPool returns the first free address that suits from a position on, and the position after it.
func (s *State) searchPool(p *addressPool, f pool.Family, at int, suits addressTest) (found netip.Prefix, next int) {
	size := p.spaces[f].Size()
	for n := min(size, poolSearch); n > 0 && !found.IsValid(); n-- {
		prefix := p.spaces[f].At(at % size)
		at = (at + 1) % size
		if h := s.pools.holders[prefix]; (h == nil || !s.addressTaken(p, h)) && !s.isFixed(prefix) && suits(prefix) {
			found = prefix
		}
	}
	return found, at
}

func (s *State) saveHolder(h *holder) {
	if old := s.pools.holders[h.prefix]; old != nil && old.subscription == h.subscription {
		*old = *h
	} else {
		if old != nil {
			s.pools.remove(old)
		}
		s.pools.add(h)
	}
	until := strconv.FormatInt(h.until, 10)
	if h.device != "" {
		until += " " + h.device
	}
	s.putRecord(holderRecord+h.prefix.String(), until+"\x00"+h.subscription+"\x00"+h.key)
}

// poolOf returns the pool that has a prefix, or nil.
func (s *State) poolOf(prefix netip.Prefix) (*addressPool, pool.Family) {
	for _, p := range s.pools.list {
		for f, space := range p.spaces {
			if space.Has(prefix) {
				return p, pool.Family(f)
			}
		}
	}
	return nil, 0
}

// noteAddresses keeps the addresses that a session reports from others, whoever gave them out.
func (s *State) noteAddresses(sess *Session) {
	if !s.hasPools() || !sess.Open && (sess.Final || s.forgotten(sess) || s.Level < command.LevelAddresses) {
		return
	}
	eachReported(sess, func(prefix netip.Prefix) {
		h, key, device := s.pools.holders[prefix], sess.ReserveKey, ""
		own := h != nil && h.subscription == sess.Subscription
		if own && s.isFixed(prefix) && !s.ownsFixed(sess, prefix) { // it became another's after the login
			s.disconnect(sess)
		}
		if own && h.until > s.seconds()+addressInUse/2 {
			return
		}
		p, _ := s.poolOf(prefix)
		if p == nil || !own && h != nil && s.holderNeeds(p, h) {
			return
		}
		if own {
			key, device = h.key, h.device
		}
		s.saveHolder(&holder{prefix, sess.Subscription, key, s.seconds() + addressInUse, cmp.Or(device, s.deviceAt(sess.loginPlace()))})
	})
}

func (s *State) fixedAddressOf(sess *Session) string {
	if sub := s.subscriptionOf(sess); sub != nil {
		return sub.seldom().address
	}
	return ""
}

// releaseAddresses starts the wait after which others may get the addresses of a session that was closed.
func (s *State) releaseAddresses(sess *Session) {
	if !s.hasPools() {
		return
	}
	wait := int64(addressInUse)
	if sess.Final || sess.Cause == causeNASReboot {
		wait = addressEnded
	}
	for _, h := range s.pools.held[sess.Subscription] {
		unknown := sess.ReserveKey == gardenMark && s.Level >= command.LevelAddresses // which login it follows
		if (mayUse(sess, h) || unknown) && s.reservations[h.key] == nil && !s.hasOther(sess, h) {
			s.saveHolder(&holder{h.prefix, h.subscription, h.key, s.seconds() + wait, h.device})
		}
	}
}

// fixedAddressSet takes a subscription's fixed address out of the pools, and from whoever has it now.
func (s *State) fixedAddressSet(sub *Subscription) {
	if len(s.pools.list) == 0 || sub.seldom().address == "" {
		return
	}
	if s.pools.addFixed(sub); !s.hasPools() {
		return
	}
	a, err := netip.ParseAddr(sub.seldom().address)
	h := s.pools.holders[netip.PrefixFrom(a, a.BitLen())]
	if err != nil || h == nil || h.subscription == sub.ID {
		return
	}
	if other := s.subscriptions.get(h.subscription); other != nil {
		for _, sess := range other.open() {
			if mayUse(sess, h) {
				s.disconnect(sess)
			}
		}
	}
}
