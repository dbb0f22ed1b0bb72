package fsm

import (
	"meridian/edge/command"
	"meridian/internal/pure/charging"
	"meridian/internal/pure/money"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/tariff"
)

// unpaid is what of a report nothing could pay. A hold is made by the prices of its moment and for the
// first component that meters the session, so money may end long before the quota does: the bound of
// overrun rests on such a report being acted on at once.
type unpaid struct {
	first bool // usage by the component that is held for
	other bool // by another one
}

// affordsOthers tells whether a session that begins now can pay something of each component for which
// nothing is held. The centre is asked for more while some is left.
func (s *State) affordsOthers(sub *Subscription, o *version, called string) bool {
	if s.Level < command.LevelUnpaid {
		return true
	}
	now, r := s.seconds(), &s.till.result
	for i := 1; i < len(o.meters); i++ {
		v := *o // as if it were the first
		if v.meters, v.quota = o.meters[i:], o.Reservation.TTLSeconds; v.metersIn(tariff.Bytes) {
			v.quota = 1 << 30 // enough to have a price
		}
		c := charging.Session{Context: v.context(called, now)}
		s.foresee(&c, sub, &v, nil, false)
		c = c.Clone()
		paid := !s.owes(sub, &v, nil) && c.State.Prepaid()
		w := s.fill(sub, &v, nil, nil)
		s.paying(w, sub, &v, &c, now, nil)
		err := charging.Debit(v.plan, &c, w, rating.Use{Quantity: v.quota, From: now, To: now}, charging.Part, r)
		if err != nil || r.Ended || r.Unpaid == 0 {
			continue
		}
		s.want(sub, called, &v, &c)
		if !paid && len(r.Payments) == 0 && unpriced(r.Slices) == 0 && r.Gave() <= money.Amount(len(r.Off)) {
			return false
		}
	}
	return true
}
