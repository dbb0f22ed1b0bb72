package fsm

import (
	"slices"
	"strconv"
	"strings"

	"meridian/edge/command"
	"meridian/internal/pure/charging"
	"meridian/internal/pure/region/pool"
	"meridian/internal/pure/tariff"
	"meridian/internal/pure/verify"
)

// PreviewReserve returns the result that a new login's Reserve would have now. It changes nothing, so a read lock is
// enough. It makes the checks of applyReserve and withAddresses, in their order.
func (s *State) PreviewReserve(c *command.Reserve) command.Result {
	if !s.Configured || !s.serving() {
		return command.Result{Code: command.NotConfigured}
	}
	res := s.previewing().previewReserve(c)
	if res.Reason != command.ReasonNone {
		return command.Result{Code: command.Refused, Reason: res.Reason}
	}
	return res
}

// previewing returns the state with scratch memory of its own, to which trial debits write.
func (s *State) previewing() *State {
	view := *s
	view.till = till{preview: true}
	return &view
}

func (s *State) previewReserve(c *command.Reserve) (res command.Result) {
	sub, o, reason := s.admitKey(c)
	if reason != command.ReasonNone {
		return command.Result{Reason: reason}
	}
	called := s.number(o, c.Called)
	var replaced []leftover
	if s.Level >= command.LevelRedial {
		replaced = s.roomFor(sub, o, loginPlace(c))
	}
	repeated := s.reservations[c.Key]
	switch {
	case !o.reaches(called):
		res.Reason = command.ReasonDestination
	case s.bars(sub, o, called):
		res.Reason = command.ReasonBarredZone
	case repeated != nil && repeated.Subscription == sub.ID && repeated.Called == called && repeated.Service == o.aside():
		res.LimitUnits, replaced = repeated.told(), nil
	case s.taken(sub, o)-len(replaced) >= o.own.SessionLimit:
		res.Reason = command.ReasonSessionLimit
	case o.Metered() && !isGardenKey(c.Key):
		res.LimitUnits, res.Reason = s.previewLimit(sub, o, c, called, replaced)
	}
	if res.Reason == command.ReasonNone {
		res.Seconds = o.metersIn(tariff.Seconds)
		res.Addresses, res.Reason = s.previewAddresses(sub, o, c, replaced)
	}
	return res
}

// previewLimit returns the limit that the NAS would be told. The money that the login would release counts as free.
func (s *State) previewLimit(sub *Subscription, o *version, c *command.Reserve, called string, replaced []leftover) (int64, command.Reason) {
	at := charging.Session{Context: o.context(called, s.seconds())}
	s.foresee(&at, sub, o, nil, false)
	if c.Details.Present && !o.zoned && s.affordable(sub, o, &at, holdsOf(replaced), o.quota) < o.quota { // as freeMoney does
		replaced = s.leftovers(sub, o, loginPlace(c))
		for _, sess := range sub.open() {
			if s.forgotten(sess) {
				replaced = append(replaced, leftover{sess: sess})
			}
		}
	}
	limit := s.previewHold(sub, o, &at, holdsOf(replaced))
	switch {
	case limit == 0 && s.till.result.Ended:
		return 0, command.ReasonMaximum
	case limit == 0, len(replaced) == 0 && !s.affordsOthers(sub, o, called):
		return 0, command.ReasonNoBalance
	}
	if size, _ := o.grantSize(s.interim(o, c.NAS), c.Details.RaisesVolume, c.Details.RaisesTime); size > 0 && c.Details.Present {
		limit = max(limit, s.affordable(sub, o, &at, holdsOf(replaced), size))
	}
	return limit, command.ReasonNone
}

// previewHold returns the units that hold would grant. A few units whose price rounds to nothing are not granted.
func (s *State) previewHold(sub *Subscription, o *version, at *charging.Session, freed []verify.Part) int64 {
	quantity, owes, r := o.quota, s.owes(sub, o, nil), &s.till.result
	if owes {
		quantity += at.State.Ahead()
	}
	if s.affordable(sub, o, at, freed, quantity) == 0 {
		return 0
	}
	return heldUnits(at, r, owes, slices.ContainsFunc(r.Payments, func(p charging.Payment) bool { return p.Peak > 0 }))
}

func holdsOf(list []leftover) (hold []verify.Part) {
	for _, x := range list {
		if x.reserved != nil {
			hold = append(hold, x.reserved.Hold...)
		} else {
			hold = append(hold, x.sess.Hold...)
		}
	}
	return hold
}

// previewAddresses returns the addresses that the login would get from its pool.
func (s *State) previewAddresses(sub *Subscription, o *version, c *command.Reserve, replaced []leftover) (string, command.Reason) {
	p := s.poolFor(sub, o, c.NAS)
	if p == nil {
		return "", command.ReasonNone
	}
	key, running := c.Key, (*Session)(nil) // the addresses of what it replaces are the login's own
	if i := slices.IndexFunc(replaced, func(x leftover) bool { return x.reserved != nil }); i >= 0 {
		key = replaced[i].reserved.Key
	} else if len(replaced) > 0 {
		running = replaced[0].sess
	} else if unused := s.gardenLogins(sub); len(unused) > 0 && !isGardenKey(key) {
		key = unused[0].Key
	}
	var given pool.Addresses
	for f, space := range p.spaces {
		if len(space) == 0 || s.hasFixed(sub, o, pool.Family(f)) || s.withholds(c, pool.Family(f)) {
			continue
		}
		if given[f] = s.ownAddress(sub, space, c, key, running, false); given[f].IsValid() {
			continue
		}
		if s.tiesUpTooMany(sub, o, space, c) {
			return "", command.ReasonSessionLimit
		}
		position, _, _ := strings.Cut(s.records[p.cursors[f]], " ")
		at, _ := strconv.Atoi(position) // 0 at first
		if given[f], _ = s.searchPool(p, pool.Family(f), at, s.forLogins(p)); !given[f].IsValid() {
			return "", command.ReasonPoolFull
		}
	}
	return given.String(), command.ReasonNone
}
