package tariff

import "slices"

// BurstService is the service whose units are Mbit/s of a line's 95th percentile. The free units of its component are
// the committed rate. Regions only measure it; the centre charges it for each calendar month.
const BurstService = "burst"

// Bursts reports whether the component prices the 95th percentile.
func (u *Usage) Bursts() bool { return u.Service == BurstService && u.Unit == Units }

// Burst returns the component that prices the 95th percentile, or nil.
func (o *Offering) Burst() *Usage {
	for i := range o.Usage {
		if o.Usage[i].Bursts() {
			return &o.Usage[i]
		}
	}
	return nil
}

// checkBurst reports what the centre would ignore when it prices the percentile.
func (o *Offering) checkBurst(c check) {
	for i := range o.Usage {
		u, at := &o.Usage[i], c.in("usage[%d]", i)
		if !u.Bursts() {
			continue
		}
		timed := slices.ContainsFunc(u.Rates, func(r Rate) bool { return r.Zone != "" || r.Window != "" })
		at.need(u == o.Burst(), "service", u.Service, "a line has one percentile: keep one burst component, and use tiers")
		at.need(u.Counted != ByPeriod, "counted", u.Counted, "burst is charged once for each calendar month: remove counted, every and the period's limits")
		at.need(!timed && u.Table == "" && len(u.Destinations) == 0, "rates", u.Name, "burst has no zones or windows: keep one rate")
		at.need(len(u.Shares) == 0, "shares", u.Name, "partners get no share of burst: remove shares")
		at.need(u.Free.Events == 0, "free.events", u.Free.Events, "burst has no events: write the committed rate in Mbit/s as free.units")
	}
}
