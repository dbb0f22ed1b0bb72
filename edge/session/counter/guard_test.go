package counter

import (
	"math"
	"testing"

	"pgregory.net/rapid"

	"meridian/edge/session"
)

// A line of 100 Mbit/s uses any part of its speed. Some of its reports have garbage in Gigawords or no counters, and
// earlier ones come again. Each sane report must bring the meter to what was used.
func TestGarbageNeitherCostsNorHidesUsage(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		interval := rapid.SampledFrom([]int64{60, 300, 3600}).Draw(t, "interval")
		s := Session{Speed: session.Speed{In: 25 * mb, Out: 25 * mb}, Gigawords: true}
		var guard Guard
		var resets Resets
		var sent []session.Report
		var used uint64
		report := func(r session.Report) Reading {
			read := guard.Read(s, &resets, r, Arrival{})
			s.Meter.Advance(0, read.Report, s.Speed)
			if s.Meter.Out > used {
				t.Fatalf("%d bytes are counted, and %d were used", s.Meter.Out, used)
			}
			return read
		}
		garbage := rapid.Uint64Range(100_000, math.MaxUint32).Draw(t, "Gigawords") << 32
		for i := range rapid.Int64Range(1, 40).Draw(t, "reports") {
			used += rapid.Uint64Range(1, unsigned(interval)*12*mb).Draw(t, "bytes")
			r := session.Report{Seconds: (i + 1) * interval, Out: used, Giga: true}
			switch rapid.IntRange(0, 5).Draw(t, "fault") {
			case 0:
				r.Out += garbage
				report(r)
			case 1:
				r.Out = 0
				report(r)
			default:
				if read := report(r); s.Meter.Out != used || read.Refused != (session.Delta{}) {
					t.Fatalf("%d bytes are counted and %d refused, and %d were used", s.Meter.Out, read.Refused.Out, used)
				}
			}
			if sent = append(sent, r); rapid.Bool().Draw(t, "a copy") {
				report(rapid.SampledFrom(sent).Draw(t, "of"))
			}
		}
	})
}

// A line of 100 Mbit/s reports after ten minutes, and ends ten seconds later.
func TestAStopMayBringWhatTheLastReportLeftOut(t *testing.T) {
	for _, c := range []struct{ sent, want uint64 }{
		{7_500 * mb, 7_500 * mb}, // the report had the counters of the first seconds
		{1 << 50, 100 * mb},
	} {
		s := Session{Speed: session.Speed{In: 25 * mb, Out: 25 * mb}, Gigawords: true}
		s.Meter.Advance(0, session.Report{Seconds: 600, Out: 100 * mb, Giga: true}, s.Speed)
		stop := session.Report{Seconds: 610, Out: c.sent, Giga: true}
		read := new(Guard).Read(s, new(Resets), stop, Arrival{Last: true, Lag: 600})
		if read.Out != c.want || read.Refused.Out != c.sent-c.want {
			t.Errorf("of %d bytes, %d are counted and %d refused; want %d counted", c.sent, read.Out, read.Refused.Out, c.want)
		}
	}
}
