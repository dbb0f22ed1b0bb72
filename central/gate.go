package central

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"meridian/internal/pure/feed"
	"meridian/internal/setting/fleet"
	"meridian/replication/link"
)

// heldGrace is how long a feed may wait without an alarm. A region rises a few seconds after its last node's upgrade.
const heldGrace = 5 * time.Second

// levelGate keeps every change from a region that would apply it by the rules of a release before the previous one.
func levelGate() link.Gate {
	return link.Gate{Level: fleet.MinLevel, Query: feed.QueryStatus, Read: fleet.LevelOf}
}

// heldFeeds is the problem of the alarm feed_held.
func heldFeeds(sessions []link.SessionInfo, now time.Time) error {
	var regions []string
	for _, s := range sessions {
		if s.FeedHeld && now.Sub(s.Since) > heldGrace {
			regions = append(regions, s.Region)
		}
	}
	if len(regions) == 0 {
		return nil
	}
	slices.Sort(regions)
	return fmt.Errorf("below feature level %d: %s; upgrade every node, or remove a voter that is gone",
		fleet.MinLevel, strings.Join(regions, ", "))
}
