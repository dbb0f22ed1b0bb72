package tariff

import (
	"slices"
	"strings"
)

// servicePrefix tells a kind of service from an offering's id.
const servicePrefix = "\x00"

// Requirement is what an add-on needs of its account. A service meets it if it provides any of these names.
type Requirement []string

// Requirements lists what an account must hold beside the offering.
func (o *Offering) Requirements() (all []Requirement) {
	for _, id := range o.Requires {
		all = append(all, Requirement{id})
	}
	if len(o.RequiresOneOf) > 0 {
		all = append(all, o.RequiresOneOf)
	}
	if o.RequiresService != "" {
		all = append(all, Requirement{servicePrefix + o.RequiresService})
	}
	return all
}

// IsAddOn reports whether the offering needs another service.
func (o *Offering) IsAddOn() bool {
	return len(o.Requires) > 0 || len(o.RequiresOneOf) > 0 || o.RequiresService != ""
}

// DropRequirements makes the offering a service of its own.
func (o *Offering) DropRequirements() { o.Requires, o.RequiresOneOf, o.RequiresService = nil, nil, "" }

// Satisfies lists the names by which the offering meets requirements. An add-on does not stand for its kind, or two
// add-ons could keep each other running.
func (o *Offering) Satisfies() []string {
	names := []string{o.ID}
	if o.PriceOf != "" {
		names = append(names, o.PriceOf)
	}
	if o.IsAddOn() {
		return names
	}
	names = append(names, servicePrefix+o.Service)
	for _, service := range o.Services {
		names = append(names, servicePrefix+service)
	}
	return names
}

// Meets reports whether a service on the offering satisfies a requirement.
func (o *Offering) Meets(r Requirement) bool {
	return slices.ContainsFunc(o.Satisfies(), func(name string) bool { return slices.Contains(r, name) })
}

// Needs reports whether a plan satisfies one of the offering's requirements.
func (o *Offering) Needs(plan *Offering) bool {
	return slices.ContainsFunc(o.Requirements(), plan.Meets)
}

// MetBy reports whether one of some offerings satisfies the requirement.
func (r Requirement) MetBy(held []Offering) bool {
	for i := range held {
		if held[i].Meets(r) {
			return true
		}
	}
	return false
}

// Only returns the id of the one offering that the requirement names, or "" if it allows others.
func (r Requirement) Only() string {
	if len(r) > 1 || strings.HasPrefix(r[0], servicePrefix) {
		return ""
	}
	return r[0]
}

// String names what satisfies the requirement.
func (r Requirement) String() string {
	if kind, ok := strings.CutPrefix(r[0], servicePrefix); ok {
		return "a plan with the service " + kind
	}
	return "offering " + strings.Join(r, " or ")
}
