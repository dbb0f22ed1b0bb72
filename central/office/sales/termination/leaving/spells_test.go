//meridian:norace

package leaving

import (
	"fmt"
	"strings"
	"testing"

	"meridian/internal/pure/tariff"
)

// days makes spans of pairs of days. A last single day begins one without an end.
func days(bounds ...int64) (out []span) {
	for i, d := range bounds {
		if i%2 == 0 {
			out = append(out, span{d * day, forever})
		} else {
			out[i/2].till = d * day
		}
	}
	return out
}

// Each case has a prepaid plan since day 100 and its add-on. A spell is written as began, ended and left.
func TestSpells(t *testing.T) {
	for _, c := range []struct {
		name        string
		set         func(plan, tv *line)
		plan, addOn string // "same" repeats the plan's
	}{
		{"pays late", func(p, _ *line) { p.lapses = days(130, 189) }, "130 189 0", "same"},
		{"returns", func(p, _ *line) { p.lapses = days(130, 200, 230) }, "130 200 190, 230 0 290", "same"},
		{"never paid", func(p, _ *line) { p.lapses = days(100) }, "100 0 160", "same"},
		{"is offline", func(p, tv *line) { p.lapses, p.known, tv.known = days(130), 189*day, 189*day }, "130 0 0", "same"},
		{"is ended early", func(p, tv *line) { p.lapses, p.ended, tv.ended = days(130), 150*day, 151*day }, "130 0 0", "same"},
		{"is ended late", func(p, tv *line) { p.lapses, p.ended, tv.ended = days(130), 200*day, 200*day }, "130 0 190", "same"},
		{"lapses after a holiday", func(p, _ *line) { p.holidays, p.lapses = days(110, 200), days(110) }, "200 0 260", "same"},
		{"lapses after a bar", func(p, _ *line) { p.bars, p.lapses = days(110, 200), days(110) }, "200 0 260", "same"},
		{"is barred while unpaid", func(p, _ *line) { p.bars, p.lapses = days(140), days(130) }, "130 0 190", "same"},
		{"pauses while unpaid", func(p, _ *line) { p.holidays, p.lapses = days(140, 220), days(130, 140, 130) },
			"130 140 0, 220 0 280", "same"},
		{"pauses after leaving", func(p, _ *line) { p.holidays, p.lapses = days(200), days(130, 200) }, "130 0 190", "same"},
		{"is suspended", func(p, _ *line) { p.debts, p.lapses = days(140), days(130, 140) }, "130 0 190", "same"},
		{"is postpaid", func(p, _ *line) { p.prepaidUntil, p.cutOffs, p.debts = 0, days(130, 250), days(260) }, "130 250 0", ""},
		{"came unpaid", func(p, tv *line) { p.lapses, p.lapsedBefore, tv.lapsedBefore = days(100), 20*day, 20*day },
			"20 0 80", "same"},
		{"paid at its takeover", func(p, _ *line) { p.lapses, p.lapsedBefore = days(130), 20*day }, "130 0 190", "same"},
		{"pays no add-on after a holiday", func(p, tv *line) { p.holidays, tv.lapses = days(110, 200), days(110) }, "", "200 0 260"},
	} {
		plan := line{id: "plan", offering: &tariff.Offering{ID: "home"}, created: 100 * day, ended: forever,
			known: 400 * day, prepaidUntil: forever}
		tv := plan
		tv.id, tv.offering = "tv", &tariff.Offering{ID: "tv", Requires: []string{"home"}}
		c.set(&plan, &tv)
		spells, _ := derive("a", []*line{&plan, &tv}, 60*day)
		found := map[string][]string{}
		for _, s := range spells {
			found[s.Subscription] = append(found[s.Subscription], fmt.Sprint(s.Began/day, s.Ended/day, s.LeftAt/day))
		}
		for id, want := range map[string]string{"plan": c.plan, "tv": strings.Replace(c.addOn, "same", c.plan, 1)} {
			if got := strings.Join(found[id], ", "); got != want {
				t.Errorf("a line that %s: %s has %q, want %q", c.name, id, got, want)
			}
		}
	}
}
