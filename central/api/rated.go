package api

import (
	"cmp"
	"fmt"
	"slices"

	"meridian/central/core/accounts"
	"meridian/internal/pure/tariff"
)

// ratedBody tells where the use of a service is rated: at the edges of the regions whose NAS
// report its sessions, or, of events, at the edge of each subscription's home.
type ratedBody struct {
	Service string   `json:"service"`
	Of      string   `json:"of"` // sessions or events
	Regions []string `json:"regions,omitempty"`
}

// ratedBy goes through the services of an offering. The warnings name those of which calls or
// volume have a price and no NAS reports any.
func ratedBy(o *tariff.Offering, given []accounts.Given) (out []ratedBody, warnings []string) {
	for _, service := range append([]string{o.Service}, o.Services...) {
		priced, sold, metered, bytes := false, false, false, false
		for i := range o.Usage {
			if u := &o.Usage[i]; u.Of(o) == service && !o.Aside(u.Name) {
				sold, metered = sold || !u.Sessions(), metered || u.Sessions()
				priced, bytes = priced || u.Sessions() && u.Priced(), bytes || u.Unit == tariff.Bytes
			}
		}
		if sold {
			out = append(out, ratedBody{Service: service, Of: "events"})
		}
		if sold && !metered {
			continue
		}
		x := ratedBody{Service: service, Of: "sessions"}
		for _, g := range given {
			if cmp.Or(g.Service, o.Service) == service && !slices.Contains(x.Regions, g.Region) {
				x.Regions = append(x.Regions, g.Region)
			}
		}
		out = append(out, x)
		if priced && len(x.Regions) == 0 && service != o.Service {
			warning := fmt.Sprintf("service %s: no NAS provides it, so none of its usage is rated: assign it to a NAS with meridian ctl nas", service)
			if bytes {
				warning += ", unless it is a traffic class or a rating group"
			}
			warnings = append(warnings, warning)
		}
	}
	return out, warnings
}
