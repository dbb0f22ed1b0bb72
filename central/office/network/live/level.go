package live

import (
	"context"
	"fmt"
	"strconv"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/office/platform/regionsettings"
	"meridian/internal/setting/fleet"
)

// regionLevel is a feature level that a region may rise to.
type regionLevel struct {
	Region string `json:"region" minLength:"1"`
	Level  uint64 `doc:"Every node of the region must support it." json:"level" minimum:"1"`
}

// raiseLevel asks the region first. A level that was allowed in advance would end the hold with the last node's upgrade.
func (s service) raiseLevel(ctx context.Context, tx store.Tx, c *api.Call, in regionLevel) (regionLevel, error) {
	if _, err := s.Core.Registry.GetTx(ctx, tx, "region", in.Region); err != nil {
		return in, err
	}
	states, err := s.statesIn(ctx, tx, c.User, in.Region)
	if err != nil {
		return in, err
	}
	report, responded := s.askRegion(ctx, states[0])
	if !responded {
		return in, fault.New(fault.Conflict, "region", in.Region, "the region does not respond",
			"try again when it is online, or remove hold_level from its nodes and restart them one at a time")
	}
	if err := mayRise(report, in.Level); err != nil {
		return in, err
	}
	c.Object, c.Before, c.After = "region/"+in.Region, regionLevel{in.Region, report.Level}, in
	ref := regionsettings.Ref{Kind: fleet.LevelKind, Region: in.Region, Key: fleet.LevelKey}
	return in, regionsettings.Put(ctx, s.Env, tx, ref, in.Level)
}

func mayRise(region fleet.Region, level uint64) error {
	refuse := func(message, remedy string) error {
		return fault.New(fault.Conflict, "level", strconv.FormatUint(level, 10), message, remedy)
	}
	if region.Level < fleet.MinLevel { // the raise would wait in the feed
		return refuse(fmt.Sprintf("the region is at level %d, so its feed is held and cannot carry the raise", region.Level),
			"upgrade every node, and remove a voter that is gone")
	}
	if level < region.Level {
		return refuse(fmt.Sprintf("the region is already at level %d, and a level never falls", region.Level),
			"name a higher level")
	}
	for _, n := range region.Nodes {
		switch {
		case !n.Responds:
			return refuse("node "+n.Name+" does not respond", "start it, or remove it from the region")
		case n.MaxLevel < level:
			return refuse("node "+n.Name+" has not reported that it supports this level",
				"upgrade every node first: meridian ctl region versions shows them")
		}
	}
	return nil
}
