package feed

import (
	"testing"

	"meridian/internal/pure/feed"
	"meridian/internal/pure/region/local"
	"meridian/internal/pure/region/loginrule"
)

func TestTheDecisionOnRepairsFollowsWhatWasAdopted(t *testing.T) {
	decided := Change{Region: "north", Kind: feed.KindOperator, ID: feed.SettingRef{Kind: local.DecidedSetting, Region: "north", Key: local.DecidedKey}.ID()}
	for _, adopted := range []Change{
		{Kind: feed.KindNAS, ID: "bng"},
		{Kind: feed.KindSubscription, ID: "ann"},
		{Kind: feed.KindOperator, ID: feed.SettingRef{Kind: loginrule.KindBinding, Key: "ann"}.ID()},
	} {
		if adopted.Region = "north"; Rank(&adopted) >= Rank(&decided) {
			t.Errorf("%s %s can reach the region after the decision", adopted.Kind, adopted.ID)
		}
	}
}
