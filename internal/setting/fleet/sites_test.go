package fleet

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

// regionAt has a node for each word: its site or "-", and then ":down", ":failed" or ":joining".
func regionAt(sites string) (r Region) {
	for i, word := range strings.Fields(sites) {
		site, state, _ := strings.Cut(word, ":")
		r.Nodes = append(r.Nodes, Process{
			Name: fmt.Sprint("n", i+1), Site: strings.Trim(site, "-"),
			Responds: state != "down", Failed: state == "failed", Joining: state == "joining",
		})
	}
	return r
}

func TestSurvival(t *testing.T) {
	for _, c := range []struct{ sites, survives, fatal string }{
		{"east west centre", SurvivesYes, ""},
		{"east east west west centre", SurvivesYes, ""},
		{"east east west centre", SurvivesNo, "east"},
		{"east east west", SurvivesNo, "east"},
		{"east east east west centre", SurvivesNo, "east"},
		{"east west", SurvivesNo, "east west"},
		{"east", SurvivesNo, "east"},
		{"-", SurvivesNo, "n1"},
		{"- - -", SurvivesUnknown, ""},
		{"east west -", SurvivesUnknown, ""},
		{"east east -", SurvivesNo, "east"},
		{"east west:down centre", SurvivesNo, "centre east"},
		{"east west:failed centre", SurvivesNo, "centre east"},
		{"east east:down west west centre", SurvivesNo, "west"},
		{"east west centre:joining", SurvivesNo, "east west"},
		{"east west centre east:joining", SurvivesYes, ""},
		{"", SurvivesUnknown, ""},
	} {
		got := regionAt(c.sites).Survival()
		if got.Survives != c.survives || !slices.Equal(got.Fatal, strings.Fields(c.fatal)) {
			t.Errorf("%q: got %+v, want %s and the fatal sites %q", c.sites, got, c.survives, c.fatal)
		}
	}
}

func TestANodeThatIsDownKeepsItsSite(t *testing.T) {
	earlier, now := regionAt("east west"), regionAt("- -:down")
	earlier.Nodes[1].RADIUS, now.Nodes[0].RADIUS = &RADIUS{}, &RADIUS{}
	now.Remember(earlier)
	if up, down := now.Nodes[0], now.Nodes[1]; up.Site != "" || down.Site != "west" || down.RADIUS == nil {
		t.Errorf("got %+v", now.Nodes)
	}
}
