package tariff

import "math"

// Bounds of the numbers that a sheet may write, so that no sum or product of them
// leaves 64 bits.
const (
	MaxQuantity = 1 << 53            // of what is free, left, or used up to somewhere
	MaxSpeed    = 10_000_000_000_000 // bits per second: what two such carry in 36 days fits 64 bits
	MaxSessions = 1_000_000          // beside each other
	maxInstant  = 253_402_300_799    // the end of 9999, Unix seconds
	quotaWhy    = "a larger quota could overflow a session's 64-bit totals"
)

// bounds refuses numbers that other rules leave open and that could overflow where the
// offering is executed.
func (o *Offering) bounds(c check) {
	c.need(o.ValidFrom >= -maxInstant && o.ValidFrom <= maxInstant, "valid_from", o.ValidFrom, "use a time up to the year 9999")
	c.need(o.ValidUntil >= 0 && o.ValidUntil <= maxInstant, "valid_until", o.ValidUntil, "use a time up to the year 9999")
	e := &o.Eligibility
	c.need(min(e.From, e.Until) >= 0 && max(e.From, e.Until) <= maxInstant, "eligibility.until", max(e.From, e.Until), "use times up to the year 9999")
	most := int64(1 << 50)
	if m := o.Metering(); m != nil && m.Unit.Scale() > 0 {
		most = m.Unit.Most()
	}
	c.need(o.Reservation.Quota >= 0 && o.Reservation.Quota <= most, "reservation.quota", o.Reservation.Quota, "use at most %d: %s", most, quotaWhy)
	c.need(o.Reservation.TTLSeconds >= 0 && o.Reservation.TTLSeconds <= maxTTLSeconds, "reservation.ttl", o.Reservation.TTLSeconds, "use at most 30 days")
	for i := range o.Usage {
		o.Usage[i].bounds(c.in("usage[%d]", i))
	}
	for i := range o.Allowances {
		if s := o.Allowances[i].Shared; s != nil {
			c.in("allowances[%d]", i).quantity("shared.per_child", s.PerChild)
		}
	}
	for i := range o.Thresholds {
		c.in("thresholds[%d]", i).quantity("value", o.Thresholds[i].Value)
	}
	for i := range o.Promotions {
		p, at := &o.Promotions[i], c.in("promotions[%d]", i)
		at.need(min(p.From, p.Until) >= 0 && max(p.From, p.Until) <= maxInstant, "until", max(p.From, p.Until), "use times up to the year 9999")
		at.quantity("count", p.Count)
		at.quantity("per_person", p.PerPerson)
		at.need(p.Order >= math.MinInt32 && p.Order <= math.MaxInt32, "order", p.Order, "use a number that fits 32 bits")
	}
	o.Profile.bounds(c.in("profile"))
	for i := range o.Profiles {
		o.Profiles[i].bounds(c.in("profiles[%d]", i))
	}
}

// quantity bounds a quantity that is added to others.
func (c check) quantity(field string, n int64) {
	c.need(n <= MaxQuantity, field, n, "use at most %d, so that its sums fit 64 bits", int64(MaxQuantity))
}

func (u *Usage) bounds(c check) {
	c.quantity("free.units", u.Free.Units)
	c.quantity("free.events", u.Free.Events)
	for i := range u.Rates {
		for j := range u.Rates[i].Tiers {
			c.in("rates[%d].tiers[%d]", i, j).quantity("up_to", u.Rates[i].Tiers[j].UpTo)
		}
	}
}

func (p *Profile) bounds(c check) {
	c.need(p.UpBps <= MaxSpeed, "up", p.UpBps, "use at most %d bits per second, so that the volume fits 64 bits", int64(MaxSpeed))
	c.need(p.DownBps <= MaxSpeed, "down", p.DownBps, "use at most %d bits per second, so that the volume fits 64 bits", int64(MaxSpeed))
	c.need(p.SessionLimit <= MaxSessions, "session_limit", p.SessionLimit, "use at most %d", MaxSessions)
}
