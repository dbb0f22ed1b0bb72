//meridian:norace

package view

import (
	"slices"
	"testing"
	"time"

	"meridian/internal/web"
)

func TestBarsDoNotOverlap(t *testing.T) {
	start := time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC)
	day := func(n int) time.Time { return start.AddDate(0, 0, n) }
	period := func(plan, fee string, from, until int) row {
		return row{shape: charged, plan: plan, fee: fee, from: day(from), until: day(until)}
	}
	ended := period("a", "", 0, 100)
	ended.servedUntil = day(40)
	refund := row{shape: returned, from: day(50), until: day(100)}
	type box struct {
		x, width string
		y        int
	}
	const top, second = labelHeight, labelHeight + laneHeight
	for name, c := range map[string]struct {
		rows []row
		want []box
	}{
		"a new plan ends the old one's bar": {
			[]row{period("a", "", 0, 100), period("b", "", 30, 100)}, []box{{"0.00%", "30.00%", top}, {"30.00%", "70.00%", top}},
		},
		"a plan that was left at once has no bar": {
			[]row{period("a", "", 0, 100), period("b", "", 0, 100)}, []box{{"0.00%", "100.00%", top}},
		},
		"refunded days are not drawn as charged": {[]row{ended}, []box{{"0.00%", "40.00%", top}}},
		"two fees of a plan run side by side": {
			[]row{period("a", "line", 0, 100), period("a", "router", 0, 50)}, []box{{"0.00%", "100.00%", top}, {"0.00%", "50.00%", second}},
		},
		"two refunds of the same days": {
			[]row{refund, refund}, []box{{"50.00%", "50.00%", top}, {"50.00%", "50.00%", top + stripHeight}},
		},
	} {
		var got []box
		for _, m := range barOf(web.WithLocale(t.Context(), web.Locale{Language: "en", Zone: time.UTC, Now: start}), c.rows).marks {
			got = append(got, box{m.x, m.width, m.y})
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: the marks are %+v, want %+v", name, got, c.want)
		}
	}
}
