package fleet

import "encoding/json"

// MinLevel is the feature level of the previous release. The centre holds the feed of a region below it, so no other
// code of the centre needs to know the older levels.
const MinLevel = 9

// LevelOf returns the feature level in a response to feed.QueryStatus, or 0 if it states none.
func LevelOf(status []byte) uint64 {
	var s struct {
		Level uint64 `json:"feature_level"`
	}
	if err := json.Unmarshal(status, &s); err != nil {
		return 0
	}
	return s.Level
}
