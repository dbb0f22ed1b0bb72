package tariff

import "slices"

// Sessions tells whether the component meters sessions, be they of the main service or
// of another of the package. Events and turbo are sold instead.
func (u *Usage) Sessions() bool { return (u.Unit == Bytes || u.Unit == Seconds) && !u.Boosts() }

// Of is the service whose use the component prices.
func (u *Usage) Of(o *Offering) string {
	if u.Service == "" {
		return o.Service
	}
	return u.Service
}

// QuotaOf is how many units of a component a session holds ahead: the reservation's
// quota, which counts what meters the main service. Of time, where that is another unit, it
// is as long as the reservation lives without a report. 0: nothing says how much.
func (o *Offering) QuotaOf(u *Usage) int64 {
	if m := o.Metering(); m != nil && m.Unit == u.Unit && o.Reservation.Quota > 0 {
		return o.Reservation.Quota
	}
	if u.Unit == Seconds {
		return o.Reservation.TTLSeconds
	}
	return 0
}

// ProfileOf is the profile of a service while no switch puts another in force. That of the
// main service is the offering's own. Of another service it is the profile of it that nothing
// leads to, where there is one; session limit, interim interval and barred zones, left out,
// are the offering's, and speeds have no limit.
func (o *Offering) ProfileOf(service string) Profile {
	if service == "" || service == o.Service {
		return o.Profile
	}
	var p Profile
	if i := o.unled(service, 0); i >= 0 {
		p = o.Profiles[i].Profile
	}
	if p.SessionLimit == 0 {
		p.SessionLimit = o.Profile.SessionLimit
	}
	if p.InterimSeconds == 0 {
		p.InterimSeconds = o.Profile.InterimSeconds
	}
	if len(p.BarZones) == 0 {
		p.BarZones = o.Profile.BarZones
	}
	return p
}

// unled finds the first profile of a service, from the i-th on, that no switch and no action
// leads to; −1 when there is none.
func (o *Offering) unled(service string, i int) int {
	for ; i < len(o.Profiles); i++ {
		if p := &o.Profiles[i]; p.Service == service && !o.leads(p.Name) {
			return i
		}
	}
	return -1
}

// leads tells whether a switch or an action puts a profile in force.
func (o *Offering) leads(profile string) bool {
	return slices.ContainsFunc(o.Switches, func(s Switch) bool { return s.Profile == profile }) ||
		slices.ContainsFunc(o.Thresholds, func(t Threshold) bool {
			return slices.ContainsFunc(t.Actions, func(a Action) bool { return a.Do == UseProfile && a.Profile == profile })
		})
}

// liveServices reports what the edges cannot do for the sessions of each service of the
// package.
func (o *Offering) liveServices(c check) {
	o.liveGardens(c, o.Service)
	for i, service := range o.Services {
		o.liveGardens(c, service)
		if k := o.unled(service, 0); k >= 0 {
			k = o.unled(service, k+1)
			c.in("services[%d]", i).need(k < 0, "", service, "the service has two profiles that no switch selects: add a switch for one, or remove it")
		}
	}
	for i := range o.Usage {
		if u := &o.Usage[i]; u.Sessions() && u.Priced() && u.Of(o) != o.Service && !o.Aside(u.Name) {
			o.liveHold(c, c.in("usage[%d]", i), u)
		}
	}
}

// liveHold reports a component of another service of which nobody says how much a session
// holds ahead.
func (o *Offering) liveHold(c, at check, u *Usage) {
	at.need(o.QuotaOf(u) > 0 || u.Unit == Seconds, "unit", u.Unit, "reservation.quota is in the main service's unit: make this the main service, or give the main service a component in %s", u.Unit)
	ttl, interim := o.Reservation.TTLSeconds, o.ProfileOf(u.Service).InterimSeconds
	c.need(ttl >= 60 && ttl*5 > int64(interim)*12, "reservation.ttl", ttl, "%s has a price, so it needs a reservation: use at least 60 seconds, and more than 2.4 interim intervals", u.Name)
}

// unheld reports a price of sessions that nothing would end when money does.
func (o *Offering) unheld(c check) {
	for i := range o.Usage {
		u := &o.Usage[i]
		if !u.Priced() || !o.MetersFor(u, u.Of(o)) {
			continue
		}
		first := &o.Usage[slices.IndexFunc(o.Usage, func(x Usage) bool { return o.MetersFor(&x, u.Of(o)) })]
		c.in("usage[%d]", i).need(first.Priced() || o.Stops(first), "name", u.Name, "sessions would continue without money, because the first component of %s sizes the reservation and %s is free: list this component first", u.Of(o), first.Name)
	}
}

// liveGardens reports a garden that a switch leads to and none leads out of.
func (o *Offering) liveGardens(c check, service string) {
	if o.calls(service) || o.ProfileOf(service).Garden != "" {
		return
	}
	gardens := slices.ContainsFunc(o.Profiles, func(p NamedProfile) bool {
		return (p.Service == service || p.Service == "" && service == o.Service) && o.leads(p.Name) && !p.BarService && p.Garden != ""
	})
	c.need(!gardens, "profile.garden", "absent", "a NAS can only replace a walled garden, not remove it: name one here that allows all traffic, e.g. open")
}

// priced tells whether anything costs money that the allowance may pay for.
func (a *Allowance) priced(o *Offering) bool {
	return slices.ContainsFunc(o.Usage, func(u Usage) bool { return u.Priced() && o.Covers(a, &u) })
}

// Stops tells whether the use of a component that costs nothing ends when an allowance that
// blocks is used up.
func (o *Offering) Stops(u *Usage) bool {
	return !u.Priced() && o.QuotaOf(u) > 0 && slices.ContainsFunc(o.Allowances, func(a Allowance) bool { return a.Blocking && o.Covers(&a, u) })
}

// liveBlocking reports an allowance that blocks and could not end the use of what costs
// nothing: where it is not there, or nothing is held of it, that goes on.
func (a *Allowance) liveBlocking(c check, o *Offering) {
	if !a.Blocking || a.priced(o) {
		return
	}
	c.need(a.SoldBy == "" && a.ValidFor == nil, "blocking", a.Blocking, "the usage is free and would continue while the allowance is absent: remove sold_by and valid_for, or give the usage a price")
	c.need(slices.ContainsFunc(o.Usage, func(u Usage) bool { return o.Covers(a, &u) }), "blocking", a.Blocking, "the allowance covers no usage that it could block: correct its filter, or remove blocking")
	for i := range o.Usage {
		u := &o.Usage[i]
		if !u.Sessions() || !o.Covers(a, u) {
			continue
		}
		first := slices.IndexFunc(o.Usage, func(x Usage) bool { return x.Sessions() && x.Of(o) == u.Of(o) })
		c.need(first == i, "blocking", a.Blocking, "%s would not be blocked, because the first component of %s sizes the reservation: list it first, or give it a price", u.Name, u.Of(o))
		ttl, interim := o.Reservation.TTLSeconds, o.ProfileOf(u.Service).InterimSeconds
		c.need(o.QuotaOf(u) > 0 && ttl >= 60 && ttl*5 > int64(interim)*12, "blocking", a.Blocking, "%s needs a reservation: write reservation: {quota: …, ttl: 180s}, with a ttl of more than 2.4 interim intervals", u.Name)
	}
}
