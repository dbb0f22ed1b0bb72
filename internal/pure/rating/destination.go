package rating

import (
	"slices"

	"meridian/internal/pure/tariff"
)

func (c *component) zoneIndex(name string) int {
	if i := slices.Index(c.names, name); i >= 0 {
		return i
	}
	c.names, c.zones = append(c.names, name), append(c.zones, zoneRates{})
	return len(c.names) - 1
}

// nameZones lists the zones of destinations, and each again for every promotion's prices.
func (c *component) nameZones(o *tariff.Offering, u *tariff.Usage) {
	c.zoneIndex("")
	for i := range u.Rates {
		c.zoneIndex(u.Rates[i].Zone)
	}
	if len(u.Destinations) > 0 || u.Table != "" {
		for _, z := range o.NamedZones() {
			c.zoneIndex(z.ID)
		}
	}
	c.called = len(c.names)
	for _, p := range o.Promotes(u) {
		c.promoted = true
		for _, name := range c.names[:c.called] {
			c.zoneIndex(p.Zone(name))
		}
	}
}

func (c *component) destinations(u *tariff.Usage, at string, env Env) error {
	resolve := func(p *Prefixes) []int {
		list := make([]int, len(p.Zones))
		for i, name := range p.Zones {
			list[i] = max(slices.Index(c.names, name), 0)
		}
		return list
	}
	var lines []PrefixZone
	for _, d := range u.Destinations {
		for _, prefix := range d.Prefixes {
			lines = append(lines, PrefixZone{prefix, d.Zone})
		}
	}
	var err error
	if len(lines) > 0 {
		if c.inline, err = NewPrefixes(lines); err != nil {
			return &tariff.Fault{Path: at + ".destinations", Value: err.Error(), Remedy: "correct the prefix"}
		}
		c.own = resolve(c.inline)
	}
	if u.Table != "" {
		c.shared = env.Tables[u.TableKey()]
		switch {
		case c.shared == nil && env.NoTables:
			c.shared = &Prefixes{}
		case c.shared == nil:
			return &tariff.Fault{Path: at + ".table", Value: u.Table, Remedy: "name a table of destinations that the catalog has"}
		}
		c.theirs = resolve(c.shared)
	}
	return nil
}

// ZoneName is the name of a component's zone, "" for every other destination.
func (p *Plan) ZoneName(component, zone int) string { return p.components[component].names[zone] }

// Zoned tells whether a component's price depends on the destination.
func (p *Plan) Zoned(component int) bool {
	c := &p.components[component]
	return c.called > 1 || c.inline != nil || c.shared != nil
}

// Called is the zone of the destination, where a zone may be of a promotion's prices.
func (p *Plan) Called(component, zone int) string {
	base, _ := tariff.BaseZone(p.components[component].names[zone])
	return base
}

// Promoted finds the zone in which promotions' prices hold for the destination of a
// zone; with none that of the component's own.
func (p *Plan) Promoted(component, zone int, by tariff.Promoted) int {
	name := p.Called(component, zone)
	if len(by) > 0 {
		if i := slices.Index(p.components[component].names, by.Zone(name)); i >= 0 {
			return i
		}
	}
	return p.ZoneNamed(component, name)
}

// Zone finds the zone of a destination by its longest prefix, in the component's
// own table or the shared one; the own wins when both are as long. 0 is every
// destination without a zone; ok is false when such cannot be used.
func (p *Plan) Zone(component int, destination string) (zone int, ok bool) {
	c := &p.components[component]
	zone, _ = c.longest(destination)
	z := &c.zones[zone]
	return zone, z.always != nil || len(z.windowed) > 0
}
