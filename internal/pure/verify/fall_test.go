package verify

import (
	"fmt"
	"strings"
	"testing"

	"meridian/internal/pure/journal"
)

// A session is given back no more than it paid, and forgiven no more than it owed,
// over all its cuts; what counts by period, over those of its subscription.
func TestNothingIsGivenBackThatWasNotPaid(t *testing.T) {
	charge, overrun, refund, reversed := journal.KindCharge, journal.KindOverrun, journal.KindRefund, journal.KindReversed
	type entry struct {
		kind   journal.Kind
		amount int64
	}
	for _, c := range []struct {
		name string
		list []entry
		want string // "" = all is well
	}{
		{"paid and given back", []entry{{charge, 9}, {refund, 4}, {charge, 1}, {refund, 6}}, ""},
		{"owed and forgiven", []entry{{charge, 4}, {overrun, 6}, {reversed, 5}, {reversed, 1}}, ""},
		{"more than was paid", []entry{{charge, 4}, {overrun, 6}, {refund, 5}}, "that leaves -1 paid and 6 owed"},
		{"more than was owed", []entry{{charge, 9}, {overrun, 1}, {reversed, 2}}, "that leaves 9 paid and -1 owed"},
	} {
		var w *walk
		for _, subscription := range []string{"", "s"} {
			w = &walk{a: &audit{}, region: &Region{Name: "north"}, sessions: map[journal.SessionKey]*ledgerSession{}, bore: map[string]*borne{}}
			w.group = group{open: true, cut: 1, counted: subscription}
			for i, e := range c.list {
				if subscription != "" { // each of another session
					w.group.session.ID = fmt.Sprint(i)
				}
				w.charge(&journal.Entry{Kind: e.kind, Amount: e.amount, Unit: "EUR", Session: w.group.session, Cut: 1})
			}
			got := w.a.v4.first
			if (got == "") != (c.want == "") || !strings.Contains(got, c.want) || w.a.v2.faults > 0 {
				t.Errorf("%s: found %q, want %q", c.name, got, c.want)
			}
		}
		var sum int64
		for _, e := range c.list {
			if e.kind == charge || e.kind == overrun {
				sum += e.amount
			} else {
				sum -= e.amount
			}
		}
		if w.group.paid != wideOf(sum) {
			t.Errorf("%s: the cut's entries come to %s, want %d", c.name, w.group.paid, sum)
		}
	}
}
