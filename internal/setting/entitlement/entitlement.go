// Package entitlement decides what a subscription may use on a partner's platform, such as a TV service. The centre
// and the nodes both decide by Viewers, each from its own knowledge of the subscriptions.
package entitlement

import (
	"cmp"
	"slices"
	"strings"

	"meridian/internal/pure/feed"
)

// Reasons why a viewer is not active.
const (
	Terminated = "terminated"
	Barred     = "barred"
	Paused     = "paused"
	Unpaid     = "unpaid"
	Starting   = "starting"
	NotInPlan  = "not_in_plan"
)

// Grant is what an offering gives on one platform.
type Grant struct {
	Packages []string `json:"packages"`
	Devices  int      `json:"devices,omitempty"` // at once; 0 is no limit, or for an add-on no more
	AddOn    bool     `json:"add_on,omitempty"`  // it adds to another subscription of the account
}

// Service is what is known of a subscription.
type Service struct {
	ID, Offering string

	Terminated, Barred, Paused, Unpaid bool
	Starting                           bool // its region has not reported on its first fee
}

// stopped says why the subscription has no service. It is empty if it has.
func (s *Service) stopped() string {
	switch {
	case s.Terminated:
		return Terminated
	case s.Barred:
		return Barred
	case s.Paused:
		return Paused
	case s.Unpaid:
		return Unpaid
	case s.Starting:
		return Starting
	}
	return ""
}

// Viewer is a subscription on a platform.
type Viewer struct {
	Stopped  string   // why it is not active; empty if it is
	Packages []string // sorted
	Devices  int      // 0 is no limit
}

// Viewers returns the viewers among one account's subscriptions, by id. grants are a platform's, by offering.
//
// An add-on that has service adds its packages and devices to one viewer. Several add-ons of one offering go to the
// viewers in turn, in the order of their ids. On an account without another viewer, an add-on is a viewer itself.
func Viewers(grants map[string]Grant, account []Service) map[string]Viewer {
	var hosts, addOns []Service
	for _, s := range account {
		switch g, ok := grants[s.Offering]; {
		case !ok || s.Terminated:
		case g.AddOn:
			addOns = append(addOns, s)
		default:
			hosts = append(hosts, s)
		}
	}
	if len(hosts) == 0 {
		hosts, addOns = addOns, nil
	}
	byID := func(a, b Service) int { return cmp.Compare(a.ID, b.ID) }
	slices.SortFunc(hosts, byID)
	slices.SortFunc(addOns, byID)
	out := make(map[string]Viewer, len(hosts))
	for _, s := range hosts {
		g := grants[s.Offering]
		out[s.ID] = Viewer{Stopped: s.stopped(), Packages: union(g.Packages, nil), Devices: g.Devices}
	}
	turns := map[string]int{}
	for _, s := range addOns {
		g, host := grants[s.Offering], hosts[turns[s.Offering]%len(hosts)].ID
		if turns[s.Offering]++; s.stopped() != "" {
			continue
		}
		v := out[host]
		if v.Packages = union(v.Packages, g.Packages); v.Devices > 0 {
			v.Devices += g.Devices
		}
		out[host] = v
	}
	return out
}

func union(a, b []string) []string {
	all := append(append([]string{}, a...), b...)
	slices.Sort(all)
	return slices.Compact(all)
}

// Kinds of the settings by which nodes answer a media server.
const (
	// KindServer has a MediaServer for each platform's id.
	KindServer feed.SettingKind = "media-server"
	// KindToken has a text for each TokenKey whose token was replaced. The token's signature covers it.
	KindToken feed.SettingKind = "viewer-token"
)

// MediaServer is a platform that asks the nodes. It holds no secret.
type MediaServer struct {
	KeyHash   []byte              `json:"key_hash"`   // SHA-256 of the key in the address that it calls
	PublicKey []byte              `json:"public_key"` // verifies viewers' tokens
	Grants    map[string]Grant    `json:"grants"`     // by offering
	Streams   map[string][]string `json:"streams"`    // by package; a final * stands for any text
}

// HasAddOns reports whether a viewer can depend on other subscriptions.
func (m *MediaServer) HasAddOns() bool {
	found := false
	for _, g := range m.Grants {
		found = found || g.AddOn
	}
	return found
}

// Includes reports whether one of the packages has a stream. A package that lists no streams has the stream of its own
// name, and those whose names start with its name and a slash.
func (m *MediaServer) Includes(packages []string, stream string) bool {
	if slices.Contains(strings.Split(stream, "/"), "..") {
		return false
	}
	for _, code := range packages {
		patterns := m.Streams[code]
		if len(patterns) == 0 {
			patterns = []string{code, code + "/*"}
		}
		for _, p := range patterns {
			if prefix, open := strings.CutSuffix(p, "*"); stream == p || open && strings.HasPrefix(stream, prefix) {
				return true
			}
		}
	}
	return false
}
