package branches

import (
	"cmp"
	"crypto/rand"
	"slices"
	"strings"

	"meridian/central/core/accounts/imports"
	"meridian/internal/pure/tariff"
	"meridian/internal/takeover/pack"
)

// serviceOf returns a plan's kind of service as the catalog names it, or "" for internet.
func serviceOf(p *pack.Plan) string {
	switch name := p.Service; name {
	case "iptv", "television":
		return tariff.TVService
	case "", "internet":
		if p.AddOn && p.DownKbps == 0 { // such as a rented router, which must not open the network
			return tariff.PartnerService
		}
		return ""
	default:
		return name
	}
}

// holdings are the plans of each old account.
type holdings map[string][]*Plan

// noteAddOns tells each add-on the plans that it is held with.
func (h holdings) noteAddOns() {
	for _, plans := range h {
		for _, addOn := range plans {
			if !addOn.terms.AddOn {
				continue
			}
			keys := strings.Fields(addOn.AddOnOf)
			for _, p := range plans {
				if !p.terms.AddOn {
					keys = append(keys, p.Key)
				}
			}
			slices.Sort(keys)
			addOn.AddOnOf = strings.Join(slices.Compact(keys), " ")
		}
	}
}

// takeSample picks the services that stand for all of an account's in the rules of add-ons: two of those with the same
// plan, pause and end, because a service is never its own plan. A large account has few such kinds.
func (u *unit) takeSample() {
	type kind struct {
		plan              string
		pause, suspend    bool
		pauseUntil, endAt int64
	}
	seen := map[kind]int{}
	u.sample = nil
	for i := range u.subscriptions {
		sub := &u.subscriptions[i]
		k := kind{sub.Key, sub.Steps.Pause, sub.Steps.Suspend, sub.Steps.PauseUntil, sub.Steps.EndAt}
		if seen[k]++; seen[k] <= 2 {
			u.sample = append(u.sample, i)
		}
	}
}

// sampleWith returns the position of a service, and then those of the others in the sample.
func (u *unit) sampleWith(i int) []int {
	return append([]int{i}, slices.DeleteFunc(slices.Clone(u.sample), func(k int) bool { return k == i })...)
}

// keepKind checks that a service stays of its kind. One that needs no login gets its id as one, with a random password.
func (l *loader) keepKind(u *unit, sub *oldSubscription, out *imports.MigratedSubscription, o *tariff.Offering) {
	old := tariff.Offering{Service: cmp.Or(sub.Terms.Service, "internet")}
	if o.Access() && !old.Access() {
		u.note(Error, sub.Origin, "the old plan is not network access, but its offering is",
			"map the plan to an offering of the same kind, or grandfather it")
	}
	if sub.Login == "" && !sub.Terms.NeedsLogin() {
		out.Login, out.Password, out.PasswordType = out.ID, rand.Text(), ""
	}
	if !sub.Terms.AddOn && !o.IsAddOn() {
		return
	}
	held := slices.DeleteFunc(o.Requirements(), func(r tariff.Requirement) bool {
		return !slices.ContainsFunc(u.sample, func(k int) bool {
			other := l.offeringOf[u.subscriptions[k].Key]
			return other != nil && other.Meets(r)
		})
	})
	switch {
	case len(held) == 0:
		u.note(Warning, sub.Origin, "the add-on requires none of the account's plans, so it does not pause or end with them", "")
	case len(held) > 1 && sub.Terms.AddOn && o.Grandfathered: // 0.5.0 has published it
		u.note(Error, sub.Origin, "the add-on is held with several plans, and would pause or end with any one of them",
			"map it to an offering with requires_one_of or requires_service")
	case len(held) > 1:
		u.note(Warning, sub.Origin, "the add-on requires several of the account's plans, and pauses or ends with any of them", "")
	}
}
