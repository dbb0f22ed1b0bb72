// Package addon decides which of an account's services end or stop with another one.
//
// An add-on is a service whose offering has requirements. Its plans are the account's other services that satisfy one
// of those requirements, and may be add-ons themselves. The regions act on these rules, and the centre previews them.
package addon

import (
	"slices"

	"meridian/internal/pure/tariff"
)

// Service is a subscription that is not terminated.
type Service struct {
	ID       string
	Offering *tariff.Offering
	Stopped  bool // for a cause of its own
	Unpaid   bool // that cause is only a fee that was not paid
}

// providers lists services by the names that they provide.
type providers map[string][]string

func providersOf(services []Service, include func(*Service) bool) providers {
	out := providers{}
	for i := range services {
		if s := &services[i]; include(s) {
			for _, name := range s.Offering.Satisfies() {
				out[name] = append(out[name], s.ID)
			}
		}
	}
	return out
}

// other returns the first provider of a requirement that is not the service itself, or "".
func (p providers) other(requirement tariff.Requirement, self string) string {
	for _, name := range requirement {
		for _, id := range p[name] {
			if id != self {
				return id
			}
		}
	}
	return ""
}

// Dependent is an add-on that has lost a requirement.
type Dependent struct {
	ID   string
	Plan string // a service that had satisfied the requirement
}

// cascade lists the services that lose a requirement which all had satisfied. A service provides nothing once it is
// listed, or if it is out. An add-on comes after the listed services that it depends on. An add-on that is always
// charged into debt does not lose a plan that is only unpaid.
func cascade(all providers, services []Service, out func(*Service) bool) (list []Dependent) {
	listed := map[string]bool{}
	for n := -1; n < len(list); {
		n = len(list)
		served := providersOf(services, func(s *Service) bool { return !listed[s.ID] && !out(s) })
		var owing providers
		for i := range services {
			s, left := &services[i], served
			if s.Offering.IntoDebt == tariff.DebtAlways {
				if owing == nil {
					owing = providersOf(services, func(s *Service) bool { return !listed[s.ID] && (s.Unpaid || !out(s)) })
				}
				left = owing
			}
			for _, requirement := range s.Offering.Requirements() {
				if plan := all.other(requirement, s.ID); plan != "" && !listed[s.ID] && left.other(requirement, s.ID) == "" {
					list, listed[s.ID] = append(list, Dependent{s.ID, plan}), true
				}
			}
		}
	}
	return list
}

func every(*Service) bool { return true }

// Ending lists the add-ons that end when an account's services change from before to after. An add-on that had no
// plan before is not among them.
func Ending(before, after []Service) []Dependent {
	return cascade(providersOf(before, every), after, func(*Service) bool { return false })
}

// Suspended lists the add-ons that have a requirement whose plans are all stopped or suspended.
func Suspended(services []Service) []Dependent {
	return cascade(providersOf(services, every), services, func(s *Service) bool { return s.Stopped })
}

// Replace returns the services after one of them has changed to another offering, or has ended if that is nil.
func Replace(services []Service, id string, to *tariff.Offering) []Service {
	out := slices.Clone(services)
	switch i := slices.IndexFunc(out, func(s Service) bool { return s.ID == id }); {
	case i < 0:
	case to == nil:
		out = slices.Delete(out, i, i+1)
	default:
		out[i].Offering = to
	}
	return out
}

// Tiers groups the services so that each add-on is in a later group than its plans. Services that require each
// other are in the last group.
func Tiers(services []Service) (tiers [][]Service) {
	for len(services) > 0 {
		var tier, later []Service
		left := providersOf(services, every)
		for _, s := range services {
			provided := func(r tariff.Requirement) bool { return left.other(r, s.ID) != "" }
			if slices.ContainsFunc(s.Offering.Requirements(), provided) {
				later = append(later, s)
			} else {
				tier = append(tier, s)
			}
		}
		if len(tier) == 0 {
			return append(tiers, later)
		}
		tiers, services = append(tiers, tier), later
	}
	return tiers
}
