package assurance

import (
	"context"

	"meridian/internal/pure/journal"
	"meridian/internal/pure/tariff"
)

// Below feature level 10, a region charged whatever a byte counter said.

const (
	beyondSpeed = "beyond-speed"

	leastBeyond    = 4_000_000_000  // bytes of one request up to which it is not listed
	unlimitedBps   = 10_000_000_000 // stands for a plan without a speed
	clockTolerance = 30             // seconds
	mostBytes      = 1 << 61
)

// beyondSpeeds finds the sessions that were charged for more bytes than their line can carry.
func (s *scan) beyondSpeeds(ctx context.Context) ([]finding, error) {
	const suspect = `n.bytes_in + n.bytes_out > $2::INT8 AND ` + chargedDay + `
		AND c.amount > 0 AND 2 * c.quantity > $2::INT8 OFFSET 0)`
	return s.overchargedSessions(ctx, suspect, leastBeyond, func(e *journal.Entry) int64 {
		o := s.versions.numbered(e.Usage.Offering, e.Usage.OfferingVersion)
		return bytesBeyond(e.Usage, lineSpeed(o, e.Usage.Service)) - falselyWrapped(e)
	})
}

// lineSpeed is the bytes a second of a service's fastest profiles, in both directions together. o may be nil.
func lineSpeed(o *tariff.Offering, service string) int64 {
	var up, down int64
	if o != nil {
		own := o.ProfileOf(service)
		up, down = own.UpBps, own.DownBps
		for i := range o.Profiles {
			up, down = faster(up, o.Profiles[i].UpBps), faster(down, o.Profiles[i].DownBps)
		}
	}
	return (limited(up) + limited(down)) / 8
}

// faster keeps a speed of 0, which is no limit.
func faster(own, other int64) int64 {
	if own == 0 {
		return 0
	}
	return max(own, other)
}

func limited(bps int64) int64 {
	if bps == 0 {
		return unlimitedBps
	}
	return bps
}

// bytesBeyond sums what a record's requests have beyond a speed, if they have more than twice of it.
func bytesBeyond(u *journal.UsageRecord, speed int64) (bytes int64) {
	var seconds int64 // since the counters last rose
	for r := range u.Reports() {
		if seconds += max(r.To-r.From, r.Seconds); r.Octets == 0 {
			continue
		}
		added := int64(min(r.Octets, mostBytes))
		if added > leastBeyond && added/(seconds+clockTolerance) > 2*speed {
			bytes = min(bytes+added-speed*seconds, mostBytes)
		}
		seconds = 0
	}
	return bytes
}
