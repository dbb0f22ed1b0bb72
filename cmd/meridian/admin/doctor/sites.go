package doctor

import (
	"fmt"
	"strings"

	"meridian/internal/setting/fleet"
)

// judgeSites says whether a region survives the loss of a site.
func judgeSites(region string, s fleet.Survival) Finding {
	list := func(names []string) string { return strings.Join(names, ", ") }
	found := "it survives the loss of any one of " + list(s.Sites)
	change := "Spread its nodes over three sites: two of its own, and one node beside the centre (meridian join --site)."
	switch s.Survives {
	case fleet.SurvivesNo:
		found = "it does not survive the loss of " + strings.Join(s.Fatal, " or ")
	case fleet.SurvivesUnknown:
		found = "it may not survive the loss of a site, because these nodes have none: " + list(s.Unplaced)
		change = "Restart each of them with meridian up --site NAME, or set the key site."
	}
	if len(s.Down) > 0 {
		change = fmt.Sprintf("Start or replace the nodes that are down: %s.", list(s.Down))
	}
	return check("sites of "+region, s.Survives == fleet.SurvivesYes, Advice, found+", as last reported", change)
}
