package counter

import (
	"cmp"

	"meridian/edge/session"
)

// Ordinary reports whether a session that remembers nothing of its counters can take a report as it is, and will still
// remember nothing. That holds for nearly all reports, and is much cheaper to find out than Guard.Read.
func Ordinary(m *session.Meter, r *session.Report, speed session.Speed) bool {
	elapsed := r.Seconds - m.Seconds
	rises := func(total, sent, speed uint64) bool {
		return total|sent == 0 || sent > total && sent-total <= ByPlan(cmp.Or(speed, leastPort), elapsed)
	}
	return r.Seconds > 0 && elapsed > 0 && (r.Giga || m.In|m.Out < wrap) &&
		rises(m.In, r.In, speed.In) && rises(m.Out, r.Out, speed.Out)
}
