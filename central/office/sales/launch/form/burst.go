package form

import (
	"meridian/internal/pure/tariff"
	"meridian/internal/web"
)

// bursts reports whether a usage component prices a line's 95th percentile.
func bursts(u *node) bool {
	return u.text("service") == tariff.BurstService && u.text("unit") == string(tariff.Units)
}

// burst adds the inputs of burstable billing to the usage prices, or the button that adds it.
func (f *Form) burst(s *Section) {
	ctx := f.ctx
	for _, u := range f.top().each("usage") {
		if !bursts(u.node) {
			continue
		}
		g := f.rates(s, u, web.T(ctx, "Monthly price of each Mbit/s above it"))
		g.line(u, "free.units", web.T(ctx, "Committed rate"), decimal(web.T(ctx, "Mbit/s"))).
			hint(web.T(ctx, "The month's 95th percentile is free up to this rate. It is measured from flows."))
		last := len(g.Inputs) - 1
		g.Inputs = append([]*Input{g.Inputs[last]}, g.Inputs[:last]...)
		g.button("remove "+u.path, web.T(ctx, "Remove"), func() {
			if f.remove(u.node, charge) {
				f.exclude(tariff.BurstService)
			}
		})
		return
	}
	if f.root.text("service") != "internet" {
		return
	}
	s.button("add burst", web.T(ctx, "Add burstable billing"), func() {
		u := f.root.add("usage", "name", f.fresh("burst"), "service", f.include(tariff.BurstService), "unit", string(tariff.Units), "tax", f.taxCode())
		translate(u, "превышение полосы", "تجاوز السرعة المضمونة")
		u.add("rates")
	})
}
