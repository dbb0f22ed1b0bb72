package uptime

import (
	"meridian/internal/pure/feed"
	"meridian/internal/pure/region/local"
)

// Kinds of a region's actions. Target is the outage's id, and Data is the Outage in JSON.
const (
	Declared local.Kind = "outage_declared"
	Ended    local.Kind = "outage_ended"
)

// Refusals of those actions.
const (
	TooMany    local.Refusal = "too_many_outages"
	NotOngoing local.Refusal = "outage_not_ongoing"
)

// KindOutage is the setting, by id, of an outage that lies in one region and is not resolved at the centre.
const KindOutage feed.SettingKind = "outage"

// Limits.
const (
	MaxDeclared = 200 // outages that a region keeps until the centre has them
	MaxPastDays = 30  // how long ago an outage may have begun when it is declared
)

// Outage is what a region knows of an outage. Times are Unix seconds.
type Outage struct {
	ID     string `json:"id"`
	Title  string `json:"title"`
	NAS    string `json:"nas,omitempty"`
	Prefix string `json:"prefix,omitempty"`
	From   int64  `json:"from"`
	Until  int64  `json:"until,omitempty"`
}
