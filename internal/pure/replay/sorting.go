package replay

import (
	"fmt"
	"slices"

	"meridian/internal/pure/charging"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/tariff"
)

// NewVersionBy compiles a published version with the shared tables of destinations
// that it names, by tariff.Usage.TableKey. Where one is not given, the version prices
// records by the zones that stand in them and finds none itself.
func NewVersionBy(o *tariff.Offering, tables map[string]*rating.Prefixes) (*Version, error) {
	plan, err := rating.Compile(o, rating.Env{Tables: tables, NoTables: true})
	if err != nil {
		return nil, fmt.Errorf("offering %s version %d: %w", o.ID, o.Version, err)
	}
	v := &Version{Offering: o, Plan: plan, hash: o.Hash()}
	for i := range o.Allowances {
		v.terms = append(v.terms, charging.NewTerms(o, plan, &o.Allowances[i]))
	}
	for i := range o.Usage {
		if u := &o.Usage[i]; u.Table != "" && tables[u.TableKey()] == nil {
			v.blind = append(v.blind, u.Name)
		}
	}
	return v, nil
}

// sorts compares how the two versions find the zones of a component. Where they differ
// a record's zone is found anew, from the number that it names.
func (c *Change) sorts(old, new int) error {
	u := &c.new.Usage[new]
	switch {
	case sameZones(&c.old.Usage[old], u):
		return nil
	case slices.Contains(c.new.blind, u.Name) || slices.Contains(c.old.blind, u.Name):
		return fmt.Errorf("its component %s sorts destinations by a table that is not at hand", u.Name)
	case !c.old.Plan.Zoned(old):
		return fmt.Errorf("its component %s is priced by destination, and the records name no zone", u.Name)
	}
	c.resorted = append(c.resorted, u.Name)
	return nil
}

// zone is that of the k-th component of the new version for a part of a record of the
// old one: the zone of the part's name or, where the versions sort destinations
// otherwise, the one of the number that was called. It is none when the record does
// not stand by its own version's sorting, when the new one has no rate for the number,
// or when an allowance pays for the new zone that did not for the old one.
func (c *Change) zone(k int, p *journal.UsagePart, called string) (int, error) {
	if !slices.Contains(c.resorted, p.Component) {
		return c.new.named(k, p.Zone)
	}
	before := c.old.Plan.Component(p.Component)
	if was, ok := c.old.Plan.Zone(before, called); !ok || c.old.Plan.ZoneName(before, was) != destination(p.Zone) {
		return 0, fmt.Errorf("%w: by its own version the number is in another zone than it says", ErrRecord)
	}
	zone, ok := c.new.Plan.Zone(k, called)
	if !ok {
		return 0, fmt.Errorf("%w: version %d has no rate for calls to the number", ErrRecord, c.new.Version)
	}
	name := c.new.Plan.ZoneName(k, zone)
	for i := range c.new.Allowances {
		a := &c.new.Allowances[i]
		if mayPay(a, p.Component, name) && !mayPay(c.old.Allowance(a.Name), p.Component, destination(p.Zone)) {
			return 0, fmt.Errorf("%w: allowance %s pays for its new zone and did not for the old one", ErrRecord, a.Name)
		}
	}
	return c.new.named(k, tariff.ZoneLike(name, p.Zone))
}

// named is the version's zone of a name: of the destination and the promotion that priced a
// record.
func (v *Version) named(k int, name string) (int, error) {
	zone := v.Plan.ZoneNamed(k, name)
	if v.Plan.ZoneName(k, zone) == name {
		return zone, nil
	}
	if _, promotion := tariff.BaseZone(name); promotion != "" {
		return 0, fmt.Errorf("%w: version %d has no promotion %s on %s", ErrRecord, v.Version, promotion, v.Plan.Name(k))
	}
	return 0, fmt.Errorf("%w: version %d has no zone %s", ErrRecord, v.Version, name)
}

// zoneOf is the zone of what a record has of a component, by a version: where it sorts
// destinations as the record's own does that of the same name, else that of the number.
func (v *Version) zoneOf(k int, p *journal.UsagePart, own *Version, called string) (int, error) {
	sorted := false // the record would name a number, had there been one
	if p != nil {
		i := own.Plan.Component(p.Component)
		if own == v || i >= 0 && sameZones(&own.Usage[i], &v.Usage[k]) {
			return v.named(k, p.Zone)
		}
		sorted = i >= 0 && (own.Plan.Zoned(i) || !own.Usage[i].Sessions())
	}
	if !v.Plan.Zoned(k) {
		return 0, nil
	}
	if slices.Contains(v.blind, v.Usage[k].Name) {
		return 0, fmt.Errorf("%w: component %s of version %d sorts destinations by a table that is not at hand", ErrRecord, v.Usage[k].Name, v.Version)
	}
	zone, ok := v.Plan.Zone(k, called)
	switch {
	case called == "" && !sorted:
		return 0, fmt.Errorf("%w: component %s of version %d is priced by destination, and the records name no number", ErrRecord, v.Usage[k].Name, v.Version)
	case !ok:
		return 0, fmt.Errorf("%w: version %d has no rate for calls to the number", ErrRecord, v.Version)
	case p == nil:
		return zone, nil
	}
	return v.named(k, tariff.ZoneLike(v.Plan.ZoneName(k, zone), p.Zone))
}

// destination is the destination's zone of one that may be of a promotion's prices.
func destination(zone string) string {
	base, _ := tariff.BaseZone(zone)
	return base
}

// mayPay tells whether an allowance's filter lets it pay for a component in a zone.
func mayPay(a *tariff.Allowance, component, zone string) bool {
	return (len(a.Filter.Usage) == 0 || slices.Contains(a.Filter.Usage, component)) && (len(a.Filter.Zones) == 0 || slices.Contains(a.Filter.Zones, zone))
}

// Resorts tells whether a component of both versions finds another zone for some number.
func Resorts(old, new *tariff.Offering) bool {
	for i := range new.Usage {
		for k := range old.Usage {
			if old.Usage[k].Name == new.Usage[i].Name && !sameZones(&old.Usage[k], &new.Usage[i]) {
				return true
			}
		}
	}
	return false
}

// sameZones tells whether two components find the same zone for every number.
func sameZones(a, b *tariff.Usage) bool {
	return (a.Table == "") == (b.Table == "") && a.TableHash == b.TableHash && slices.EqualFunc(a.Destinations, b.Destinations, func(x, y tariff.Destination) bool {
		return x.Zone == y.Zone && slices.Equal(x.Prefixes, y.Prefixes)
	})
}
