//meridian:norace

package counter

import (
	"fmt"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"meridian/edge/session"
)

const mb = 1_000_000

// line is a session of 100 Mbit/s, which may burst to twice that.
type line struct {
	Session
	Resets
	doubts int
}

func (l *line) report(r session.Report) {
	l.Speed, r.Event = session.Speed{In: 25 * mb, Out: 25 * mb}, r.Seconds
	read, doubtful := l.Read(l.Session, r)
	l.Meter.Advance(0, read, l.Speed)
	if l.Gigawords = l.Gigawords || r.Giga; doubtful {
		l.doubts++
	}
}

func TestTheSmallerReading(t *testing.T) {
	for _, c := range []struct {
		name    string
		reports string // minute and MB; g marks Gigawords
		total   uint64
		doubts  int
	}{
		{"a Stop with zeros", "6 100, 11 0", 100, 1},
		{"zeros near the end", "6 4200, 11 0", 4200, 1},
		{"zeros once", "6 100, 11 0, 16 130", 130, 1},
		{"a wrap", "6 4200, 11 4400", 4400, 0},
		{"a wrap of a slow line", "4000 4100, 4005 4500", 4500, 0},
		{"wraps of a fast line", "5 3000, 10 6000, 15 9000, 20 12000", 12000, 0},
		{"more than the line carries", "1 1400, 2 4400", 1400, 1},
		{"a reset", "6 100, 11 5", 100, 1},
		{"a reset that goes on", "6 100, 11 5, 16 20, 21 150", 250, 1},
		{"a late report from before a reset", "6 100, 11 5, 16 20, 6 100, 16 20", 120, 1},
		{"a reset with Gigawords", "600 g90000, 605 g5, 610 g20", 90020, 1},
		{"no reset after all", "600 g90000, 605 g5, 610 g20, 615 g90100", 90100, 2},
		{"no wrap after Gigawords", "6 g4200, 11 4400", 4200, 1},
		{"a Stop without Gigawords", "6 g5000, 11 5100", 5100, 0},
		{"a Stop without counters after 4 GiB", "6 g5000, 11 0", 5000, 1},
	} {
		var l line
		for text := range strings.SplitSeq(c.reports, ", ") {
			r := session.Report{Giga: strings.Contains(text, "g")}
			if _, err := fmt.Sscan(strings.ReplaceAll(text, "g", ""), &r.Seconds, &r.Out); err != nil {
				t.Fatal(err)
			}
			if r.Seconds, r.Out = 60*r.Seconds, r.Out*mb; !r.Giga {
				r.Out %= wrap
			}
			l.report(r)
		}
		if l.Meter.Out != c.total*mb || l.doubts != c.doubts {
			t.Errorf("%s: %d bytes and %d doubts, want %d MB and %d", c.name, l.Meter.Out, l.doubts, c.total, c.doubts)
		}
	}
}

func TestAResetOfOneDirectionRulesOutAWrapOfTheOther(t *testing.T) {
	var l line
	l.report(session.Report{Seconds: 3600, In: 100 * mb, Out: 4200 * mb})
	l.report(session.Report{Seconds: 3900, In: 1 * mb, Out: 9 * mb})
	if l.Meter.Out != 4200*mb {
		t.Errorf("%d bytes", l.Meter.Out)
	}
}

// A line of any steady speed reports at a real interval, and now and then without counters.
func TestZerosNeverCostMore(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		minutes := rapid.SampledFrom([]uint64{1, 5, 15, 60}).Draw(t, "interval")
		usual := rapid.Uint64Range(1, min(minutes*500*mb, 2500*mb)).Draw(t, "bytes in an interval")
		giga := rapid.Bool().Draw(t, "Gigawords")
		var l line
		var used uint64
		r, exact := session.Report{Giga: giga}, true
		for range rapid.IntRange(1, 40).Draw(t, "reports") {
			used += rapid.Uint64Range(usual, usual+usual/2).Draw(t, "bytes")
			if r.Seconds, r.Out = r.Seconds+int64(minutes)*60, used; !giga { //nolint:gosec // at most 60
				r.Out %= wrap
			}
			absent := rapid.IntRange(0, 9).Draw(t, "absent") == 9
			if exact = (exact || giga) && !absent; absent {
				l.report(session.Report{Seconds: r.Seconds})
			} else {
				l.report(r)
			}
			if l.Meter.Out > used || exact && l.Meter.Out != used {
				t.Fatalf("%d bytes are counted, and %d were used", l.Meter.Out, used)
			}
		}
	})
}
