package activity

import (
	"time"

	"meridian/internal/setting/flowrule"
)

// Series is the response of GET /v1/traffic: the requests of a region's nodes over time.
type Series struct {
	StepSeconds int64     `json:"step_seconds"`
	Until       time.Time `json:"until"`  // the last point is counted up to this time
	Points      []Point   `json:"points"` // oldest first
	Total       Counts    `json:"total"`
	// MissingNodes are members whose requests are not included: they are down, unreachable or of an older version.
	MissingNodes []string `json:"missing_nodes,omitempty"`
}

// Point is the requests of one interval.
type Point struct {
	At time.Time `json:"at"` // the start of the interval
	Counts
}

// NASList is the response of GET /v1/nas.
type NASList struct {
	NAS          []NAS    `json:"nas"` // by id
	MissingNodes []string `json:"missing_nodes,omitempty"`
}

// NAS is a registered NAS and its traffic.
type NAS struct {
	ID       string `json:"id"`
	Address  string `json:"address"`
	Vendor   string `json:"vendor"`
	CoA      string `json:"coa,omitempty"`
	Sessions int    `json:"sessions"`          // open
	Problem  string `json:"problem,omitempty"` // why it cannot be served as registered

	DoubtfulCounters uint64 `json:"doubtful_counters,omitempty"` // reports whose byte counters went down or were missing

	NASCounts
}

// NASCounts are the packets of one NAS. Each node counts from its own start.
type NASCounts struct {
	LastHeard  time.Time `json:"last_heard,omitzero"` // its last valid request
	Logins     uint64    `json:"logins"`
	Accounting uint64    `json:"accounting"`
	Rejected   uint64    `json:"rejected"`
	Dropped    uint64    `json:"dropped"`

	Flows *flowrule.ExporterState `json:"flows,omitempty"` // if it is an exporter

	ListFetched time.Time `json:"list_fetched,omitzero"` // when it last got or confirmed its address list
}

// Add adds what another node has counted.
func (c *NASCounts) Add(other NASCounts) {
	if other.LastHeard.After(c.LastHeard) {
		c.LastHeard = other.LastHeard
	}
	if other.ListFetched.After(c.ListFetched) {
		c.ListFetched = other.ListFetched
	}
	c.Logins += other.Logins
	c.Accounting += other.Accounting
	c.Rejected += other.Rejected
	c.Dropped += other.Dropped
	if other.Flows != nil {
		sum := *other.Flows
		if c.Flows != nil {
			sum.Add(c.Flows)
		}
		c.Flows = &sum
	}
}
