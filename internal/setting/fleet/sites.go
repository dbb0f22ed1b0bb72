package fleet

import (
	"cmp"
	"net/netip"
	"slices"
)

// CentreSite is the site of a node that stands beside the centre. Such a node votes, and leaves leadership to the
// region's own sites.
const CentreSite = "centre"

// CentreLast orders a region's own sites before that of the centre.
func CentreLast(a, b string) int {
	rank := map[string]int{CentreSite: 1}
	return cmp.Compare(rank[a], rank[b])
}

// RADIUS is where a node takes requests.
type RADIUS struct {
	Auth netip.AddrPort `json:"auth"`
	Acct netip.AddrPort `json:"acct"`
	// Interfaces are the machine's own addresses, if the node listens on all of them.
	Interfaces []string `json:"interfaces,omitempty"`
	// SiteAddress is the address that the nodes of its site share.
	SiteAddress netip.Addr `json:"site_address,omitzero"`
}

// Whether a region survives the loss of any one site.
const (
	SurvivesYes     = "yes"
	SurvivesNo      = "no"
	SurvivesUnknown = "unknown" // it depends on where the nodes without a site are
)

// Survival says what the loss of one site would do to a region.
type Survival struct {
	Survives string
	Sites    []string // all that have a voter
	Fatal    []string // the sites whose loss leaves no majority; a node without a site is listed by its own name
	Unplaced []string // the voters that have no site
	Down     []string // the voters that cannot vote now
}

// Survival judges the region as it is now, so a voter that is down counts as lost already.
func (r Region) Survival() Survival {
	var s Survival
	voters, working := 0, map[string]int{}
	for _, n := range r.Nodes {
		if n.Joining {
			continue
		}
		voters++
		if n.Site != "" {
			s.Sites = append(s.Sites, n.Site)
		}
		if !n.Responds || n.Failed {
			s.Down = append(s.Down, n.Name)
			continue
		}
		if n.Site == "" {
			s.Unplaced = append(s.Unplaced, n.Name)
		}
		working[cmp.Or(n.Site, n.Name)]++
	}
	for site, lost := range working {
		if left := voters - len(s.Down) - lost; left <= voters/2 {
			s.Fatal = append(s.Fatal, site)
		}
	}
	slices.Sort(s.Fatal)
	slices.Sort(s.Sites)
	s.Sites = slices.Compact(s.Sites)
	switch {
	case len(s.Fatal) > 0:
		s.Survives = SurvivesNo
	case len(s.Unplaced) > 0 || len(working) == 0:
		s.Survives = SurvivesUnknown
	default:
		s.Survives = SurvivesYes
	}
	return s
}

// Remember keeps the site and addresses of an earlier report for each node that could not state them now.
func (r Region) Remember(earlier Region) {
	for i := range r.Nodes {
		n := &r.Nodes[i]
		at := slices.IndexFunc(earlier.Nodes, func(p Process) bool { return p.Name == n.Name })
		if at >= 0 && n.RADIUS == nil {
			n.Site, n.RADIUS = cmp.Or(n.Site, earlier.Nodes[at].Site), earlier.Nodes[at].RADIUS
		}
	}
}
