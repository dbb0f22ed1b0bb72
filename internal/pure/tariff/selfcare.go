package tariff

import "slices"

// Sales channels that Meridian itself has.
const (
	OfficeChannel   = "office" // staff, by any route
	SelfCareChannel = "self-care"
)

// SelfCare has the facts beside an offering that decide whether customers may choose it themselves.
type SelfCare struct {
	Staff   []string // offerings that let their subscribers sign in to a NAS itself
	Earlier []string // offerings that are on offer without naming the channel, as they were up to release 0.5.0
}

// Forbids returns why no customer may choose an offering, whatever channels it names, or "".
func (s *SelfCare) Forbids(o *Offering) string {
	switch {
	case slices.ContainsFunc(s.Staff, o.Is):
		return "the offering lets its subscribers sign in to routers as staff"
	case o.Free():
		return "the offering costs nothing"
	}
	return ""
}

// Lists reports whether an offering's channels put it on offer in self-care.
func (s *SelfCare) Lists(o *Offering) bool {
	if channels := o.Eligibility.Channels; len(channels) > 0 {
		return slices.Contains(channels, SelfCareChannel)
	}
	return slices.Contains(s.Earlier, o.ID)
}

// Free reports whether the main service costs nothing. Extras that a subscriber need not buy do not count.
func (o *Offering) Free() bool {
	metering := o.Metering()
	extrasOptional := o.Service == "internet" && (metering == nil || !o.Stops(metering))
	charges := func(u Usage) bool {
		return u.Priced() && u.Of(o) == o.Service && (u.Bursts() || !u.Sold() || !extrasOptional)
	}
	return !slices.ContainsFunc(o.Usage, charges) &&
		!slices.ContainsFunc(o.Recurring, func(r Recurring) bool { return r.Price > 0 }) &&
		!slices.ContainsFunc(o.OneTime, func(x OneTime) bool { return x.Price > 0 })
}
