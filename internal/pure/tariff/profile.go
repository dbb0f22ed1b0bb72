package tariff

import (
	"cmp"
	"fmt"
	"slices"
)

// Profile is the service that a NAS or switch is told to give. Speeds are bits
// per second, 0 for no limit.
type Profile struct {
	UpBps          int64    `json:"up,omitempty"`
	DownBps        int64    `json:"down,omitempty"`
	Pool           string   `json:"pool,omitempty"`
	SessionLimit   int      `json:"session_limit"`
	InterimSeconds int      `json:"interim"`
	Garden         string   `json:"garden,omitempty"`      // walled garden: the only place that can be reached
	BarZones       []string `json:"bar_zones,omitempty"`   // destinations that cannot be called
	BarService     bool     `json:"bar_service,omitempty"` // no new sessions
}

// SpeedsOver returns the speeds of a named profile that replaces the usual one of its service. A direction that it
// leaves out keeps the usual speed. Only a profile without any speed or restriction lifts the limits.
func (p *Profile) SpeedsOver(usual *Profile) (up, down int64) {
	restricts := p.Garden != "" && p.Garden != usual.Garden || p.BarService ||
		slices.ContainsFunc(p.BarZones, func(zone string) bool { return !slices.Contains(usual.BarZones, zone) })
	if p.UpBps == 0 && p.DownBps == 0 && !restricts {
		return 0, 0
	}
	return cmp.Or(p.UpBps, usual.UpBps), cmp.Or(p.DownBps, usual.DownBps)
}

// Stale is what a node that hears no leader, or is behind, does with new sessions of an
// offering, which it may know to be out of date: who was barred elsewhere it does not hear of.
// What must be exact (a hold, a last session slot, the zone of a call) it never accepts.
type Stale string

// Policies; left out is StaleAccept.
const (
	StaleAccept Stale = "accept"
	StaleRefuse Stale = "refuse"
)

// Switched tells whether another profile than the offering's own may be in force.
func (o *Offering) Switched() bool {
	for i := range o.Thresholds {
		for _, a := range o.Thresholds[i].Actions {
			if a.Do == UseProfile {
				return true
			}
		}
	}
	return len(o.Switches) > 0
}

// NamedProfile is a profile that a switch or action can name.
type NamedProfile struct {
	Name    string `json:"name"`
	Service string `json:"service,omitempty"` // "" = the main service
	Profile
}

// Reservation sizes what is held ahead for a metered session: Quota units of the
// usage component, kept for TTLSeconds after the last report.
type Reservation struct {
	Quota      int64 `json:"quota,omitempty"`
	TTLSeconds int64 `json:"ttl,omitempty"`
}

// ConditionKind is what may switch the profile.
type ConditionKind string

// Conditions.
const (
	AllowanceUsed   ConditionKind = "allowance-used"   // nothing is left of the allowance named
	BalanceZero     ConditionKind = "balance-zero"     // no money is left
	BalanceNegative ConditionKind = "balance-negative" // the region has lent more than there is
	Overdue         ConditionKind = "overdue"          // an invoice is unpaid for Days days
	InWindow        ConditionKind = "window"           // the window named is in force
	Turbo           ConditionKind = "turbo"            // the subscriber has switched it on
)

// Condition switches a profile.
type Condition struct {
	Kind      ConditionKind `json:"kind"`
	Allowance string        `json:"allowance,omitempty"`
	Window    string        `json:"window,omitempty"`
	Days      int           `json:"days,omitempty"`
}

// Switch puts a profile in force while its conditions hold, all of them. Of
// several the first in the list wins for each service; without any the offering's
// own profile holds. (At zero balance long-distance calls stop, at a negative
// balance the internet slows: two switches, of two services.)
type Switch struct {
	When    []Condition `json:"when"`
	Profile string      `json:"profile"`
}

// NamedZones are the zones of destinations that allowances are for and profiles bar.
func (o *Offering) NamedZones() (out []Reference) {
	add := func(zones []string, at string) {
		for i, z := range zones {
			out = append(out, Reference{fmt.Sprintf("%s[%d]", at, i), z})
		}
	}
	add(o.Profile.BarZones, "profile.bar_zones")
	for i := range o.Profiles {
		add(o.Profiles[i].BarZones, fmt.Sprintf("profiles[%d].bar_zones", i))
	}
	for i := range o.Allowances {
		add(o.Allowances[i].Filter.Zones, fmt.Sprintf("allowances[%d].filter.zones", i))
	}
	return out
}
