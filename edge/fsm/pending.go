package fsm

import (
	"cmp"
	"slices"

	"meridian/edge/command"
	"meridian/edge/session"
)

// pending finds the reservations that no session has adopted by what accounting may know of their logins. It is
// not part of the dump. The order within a list differs between replicas and must decide nothing.
type pending map[hint][]*Reservation

type hint struct {
	kind       hintKind
	nas, value string
}

type hintKind uint8

const (
	bySubscription hintKind = iota
	bySessionID
	byStation
	byName
	byPort
	byOuter
)

func hintsOf(nas, id, name string, l line) [4]hint {
	if !realPort(l.port) {
		l.port = ""
	}
	return [...]hint{{bySessionID, nas, id}, {byStation, nas, stationKey(l.station)}, {byName, nas, bareName(name)}, {byPort, nas, l.port}}
}

func (r *Reservation) hints() [6]hint {
	h := hintsOf(r.NAS, r.SessionID, r.login(), line{r.CallingStation, r.NASPort})
	return [...]hint{{kind: bySubscription, value: r.Subscription}, h[0], h[1], h[2], h[3], {byOuter, r.NAS, bareName(r.outer())}}
}

func (p pending) add(r *Reservation) {
	for _, h := range r.hints() {
		if h.value != "" {
			p[h] = append(p[h], r)
		}
	}
}

func (p pending) remove(r *Reservation) {
	for _, h := range r.hints() {
		if list := slices.DeleteFunc(p[h], func(x *Reservation) bool { return x == r }); len(list) > 0 {
			p[h] = list
		} else {
			delete(p, h)
		}
	}
}

// of returns a copy of a subscription's reservations, the oldest first.
func (p pending) of(sub *Subscription) []*Reservation {
	if sub.reserved == 0 {
		return nil
	}
	list := slices.Clone(p[hint{kind: bySubscription, value: sub.ID}])
	slices.SortFunc(list, func(a, b *Reservation) int { return cmp.Or(cmp.Compare(a.Until, b.Until), cmp.Compare(a.Key, b.Key)) })
	return list
}

// madeAt is the region time of a reservation's login.
func (s *State) madeAt(r *Reservation) int64 {
	if r.details != nil {
		return r.details.made
	}
	return r.Until - s.Policy.ReservationTTL
}

// follows reports whether the session of an accounting request can have begun after a login. The NAS's clock
// plays no part in it.
func (s *State) follows(c *command.Accounting, r *Reservation) bool {
	began := s.arrived(c)
	if c.Status != command.Start {
		began -= max(c.Seconds, 0)
	}
	return began >= s.madeAt(r)-session.StartTolerance
}

// arrived is the region time at which the NAS first tried to send a request.
func (s *State) arrived(c *command.Accounting) int64 { return s.seconds() - int64(c.Details.Delay) }

// reservationFor finds the login of a subscription that a new session most likely follows, or nil. Attributes
// only rank the logins, because a NAS may send other values in accounting.
func (s *State) reservationFor(sub *Subscription, c *command.Accounting) (best *Reservation) {
	if sub == nil {
		return nil
	}
	here, most := placeOf(c), -1
	o := s.inForce(sub, s.seconds()).of(s.nas[c.NAS].gives(c.Called))
	for _, r := range s.pending.of(sub) {
		p := r.place()
		switch {
		case o == nil || o.aside() != r.Service, !s.follows(c, r), contradicts(c, r.Key):
			continue
		case o.zoned && differ(r.Called, s.number(o, c.Called)):
			continue
		case r.NAS != c.NAS && otherStation(p.station, here.station):
			continue
		}
		rank := rankOf(r.NAS == c.NAS, r.SessionID == c.SessionID, !differ(r.SessionID, c.SessionID), sameStation(p.station, here.station),
			p.beside(here), p.port == here.port)
		if rank > most {
			best, most = r, rank
		}
	}
	return best
}

// rankOf turns criteria, the most important first, into a number that is greater the better they are met.
func rankOf(criteria ...bool) (rank int) {
	for _, met := range criteria {
		if rank <<= 1; met {
			rank++
		}
	}
	return rank
}

// expects reports whether a reservation is of the very login that an accounting request follows.
func expects(r *Reservation, c *command.Accounting) bool {
	return r != nil && !differ(r.SessionID, c.SessionID) && !otherStation(r.CallingStation, c.CallingStation)
}

// ownerOf finds the subscription that a new session is charged to, or nil. User-Name decides, unless it is an
// outer EAP identity or nobody's login, or that subscriber has not just logged in and the request points to one who has.
func (s *State) ownerOf(c *command.Accounting) *Subscription {
	if sub := s.authenticated(c); sub != nil {
		return sub
	}
	if sub := s.resolvedOwner(c); sub != nil {
		return sub
	}
	named := s.logins.get(c.Login)
	if named != nil && (c.Details.Subscription == named.ID || s.reservationFor(named, c) != nil) {
		return named
	}
	if class := s.subscriptions.get(c.Details.Subscription); class != nil {
		if named == nil || s.reservationFor(class, c) != nil {
			return class
		}
		return named
	}
	hints := hintsOf(c.NAS, c.SessionID, c.Login, line{c.CallingStation, c.NASPort})
	for _, h := range hints {
		if h.kind == byPort && c.Login != "" {
			continue // too weak to overrule a name
		}
		if sub := s.onlyLogin(h, c, hints[2], named != nil); sub != nil {
			return sub
		}
	}
	return named
}

// onlyLogin returns the subscription of the logins that a hint finds and the request does not contradict, or nil if
// they are of several. If the request names another subscriber, the login must be a form of that name and have the
// request's session id or station.
func (s *State) onlyLogin(h hint, c *command.Accounting, name hint, taken bool) *Subscription {
	if taken && h.kind == byName {
		return nil
	}
	found := ""
	for _, r := range s.pending[h] {
		if !expects(r, c) || !r.place().beside(placeOf(c)) || !s.follows(c, r) || taken && r.hints()[3] != name {
			continue
		}
		if differ(found, r.Subscription) {
			return nil
		}
		found = r.Subscription
	}
	return s.subscriptions.get(found)
}
