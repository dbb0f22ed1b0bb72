// Package fleet holds what servers and nodes report about themselves: versions, feature levels, certificates, and how
// long a region could last offline. It also has the setting by which the centre raises a level that is held.
package fleet

import (
	"time"

	"meridian/internal/pure/feed"
)

// Query asks a region's leader for a Region.
const Query = "fleet"

// The region setting whose value is the highest feature level that the centre allows, as a number.
const (
	LevelKind feed.SettingKind = "feature-level"
	LevelKey  string           = "allowed"
)

// Process is a server of the centre or a node. What it has not reported is zero.
type Process struct {
	Name            string    `json:"name"`
	Responds        bool      `json:"responds"`
	Version         string    `json:"version,omitempty"`
	CertificateEnds time.Time `json:"certificate_ends,omitzero"`

	MaxLevel uint64     `json:"max_level,omitempty"` // of its version
	HeldAt   uint64     `json:"held_at,omitempty"`   // the level that it offers, if that is below MaxLevel
	Offline  *Endurance `json:"offline,omitempty"`

	Site    string  `json:"site,omitempty"`
	Joining bool    `json:"joining,omitempty"` // it has no vote yet
	Failed  bool    `json:"failed,omitempty"`  // it responds, but takes no part in Raft
	RADIUS  *RADIUS `json:"radius,omitempty"`
}

// Region is a region as its leader sees it.
type Region struct {
	Level uint64    `json:"level"`
	Nodes []Process `json:"nodes"`
}

// Offline returns the shortest endurance that a node reports, or nil.
func (r Region) Offline() (least *Endurance) {
	for _, n := range r.Nodes {
		if n.Offline != nil && (least == nil || n.Offline.Seconds < least.Seconds) {
			least = n.Offline
		}
	}
	return least
}
