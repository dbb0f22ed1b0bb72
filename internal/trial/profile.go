package trial

import (
	"cmp"
	"fmt"
	"slices"

	"meridian/internal/pure/tariff"
)

// inForce is the profile that the switches, or else a threshold that was crossed, put in
// force for a service at a time (Unix seconds), or nil.
func (p *person) inForce(service string, at int64) *tariff.NamedProfile {
	for i := range p.v.Switches {
		x := &p.v.Switches[i]
		n := p.named(x.Profile, service)
		if n != nil && !slices.ContainsFunc(x.When, func(c tariff.Condition) bool { return !p.holds(&c, at) }) {
			return n
		}
	}
	for i := len(p.watches) - 1; i >= 0; i-- {
		w := p.watches[i]
		for k := len(w.Actions) - 1; k >= 0; k-- {
			if a := &w.Actions[k]; w.Fired && a.Do == tariff.UseProfile {
				if n := p.named(a.Profile, service); n != nil {
					return n
				}
			}
		}
	}
	return nil
}

// named is the profile of a name, if it is of a service.
func (p *person) named(name, service string) *tariff.NamedProfile {
	n := &p.v.Profiles[slices.IndexFunc(p.v.Profiles, func(n tariff.NamedProfile) bool { return n.Name == name })]
	if cmp.Or(n.Service, p.v.Service) != service {
		return nil
	}
	return n
}

func (p *person) holds(c *tariff.Condition, at int64) bool {
	switch c.Kind {
	case tariff.AllowanceUsed:
		b := p.wallet.Bucket(c.Allowance)
		return b != nil && p.v.Left(p.v.Allowance(c.Allowance), b.Value) == 0 && !p.keepsVolume(b.Unit, at)
	case tariff.BalanceZero:
		return p.limited && p.money.Value == 0
	case tariff.BalanceNegative:
		return p.limited && int64(p.owed) > p.money.Value && p.v.Overrun == tariff.Owed
	case tariff.Overdue:
		return p.overdue != 0 && at >= p.overdue+int64(c.Days)*86400
	case tariff.Turbo:
		return p.turbo > at
	case tariff.InWindow:
		in, _ := p.v.plan.InWindow(p.v.plan.Window(c.Window), at)
		return in
	}
	return false
}

// boost puts turbo on for the time that was bought, from now or from the end of what was
// bought before.
func (p *person) boost(component int, at, seconds int64) {
	if p.v.Usage[component].Boosts() {
		p.turbo = max(p.turbo, at) + seconds
	}
}

// profiled is the service whose profile matters to a component: turbo is a matter of the
// main one.
func (v *version) profiled(component int) string {
	if v.Usage[component].Boosts() {
		return v.Service
	}
	return v.plan.Service(component)
}

// profile is the name of the profile in force, "" for the offering's own.
func (p *person) profile(service string, at int64) string {
	if n := p.inForce(service, at); n != nil {
		return n.Name
	}
	return ""
}

// barred says why a service cannot be used, or "".
func (p *person) barred(service, zone string, at int64) string {
	own, name := p.v.ProfileOf(service), "the offering's own profile"
	if n := p.inForce(service, at); n != nil {
		own, name = n.Profile, "profile "+n.Name
	}
	switch {
	case own.BarService:
		return fmt.Sprintf("%s bars new sessions", name)
	case zone != "" && slices.Contains(own.BarZones, zone):
		return fmt.Sprintf("%s bars zone %s", name, zone)
	}
	return ""
}
