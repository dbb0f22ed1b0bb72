package fsm

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"meridian/edge/command"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/tariff"
)

// homeLine is a session that began at 08:00:01 UTC, and uses 1000 bytes a second.
type homeLine struct {
	*region
	address string
}

func newHomeLine(r *region) *homeLine {
	l := &homeLine{r, "10.0.0.1"}
	l.send(command.Start)
	return l
}

func (l *homeLine) send(status command.Status) {
	seconds := l.now - t0 - 1
	l.addressed(status, "u", l.address, t0+1, seconds, uint64(seconds)*1000)
}

// stay sends an Interim-Update every five minutes, and returns the records of that time.
func (l *homeLine) stay(minutes int) (records []*journal.UsageRecord) {
	before := len(l.entries)
	for range minutes / 5 {
		l.tick(300)
		l.send(command.Interim)
	}
	for _, e := range l.entries[before:] {
		if e.Kind == journal.KindUsage {
			records = append(records, e.Usage)
		}
	}
	return records
}

func TestAFlatRateLineWritesOneRecordADay(t *testing.T) {
	plan := flat()
	plan.Zone, plan.TZData = "Asia/Kolkata", "2025c"
	const ahead = 5*3600 + 1800
	l := newHomeLine(newRegion(t, 100*eur, plan))
	l.want("records of the first hour", len(l.stay(65)), 1)
	l.want("records until the next day", len(l.stay(12*60)), 1)
	l.reloaded()
	records := l.stay(3 * 24 * 60)
	l.want("records of three days", len(records), 3)
	for _, u := range records {
		l.want("seconds after midnight", (u.To+ahead)%86400, int64(1))
		l.want("bytes", u.OutOctets, uint64(86400*1000))
		for r := range u.Reports() {
			if (r.From+ahead)/3600 != (r.To-1+ahead)/3600 && r.To-r.From > 300 || r.Octets != uint64(r.To-r.From)*1000 {
				t.Errorf("the timeline has %+v, which is neither within an hour nor one request", r)
			}
		}
		if len(u.Timeline) > 400 {
			t.Errorf("a day's timeline takes %d bytes", len(u.Timeline))
		}
	}
	l.want("the watermark", l.s.ClosedUntil, hourOf(l.now-3600))
	l.want("records that billing waits for", l.s.OpenRecords(l.now, nil), 0)
	live, _ := l.s.Live("sub")
	l.want("the open day", live.Sessions[0].OpenDay, "2027-01-19")
}

func TestOtherLinesKeepHourlyRecords(t *testing.T) {
	old := newRegion(t, 100*eur, flat())
	old.lowerLevel(command.LevelAlwaysOn - 1)
	for name, r := range map[string]*region{"level 7": old, "metered": newRegion(t, 100*eur, perGigabyte())} {
		r.want(name, len(newHomeLine(r).stay(24*60+5)), 24)
	}
}

func TestANewAddressIsRecordedAtOnce(t *testing.T) {
	l := newHomeLine(newRegion(t, 100*eur, flat()))
	l.stay(5 * 60)
	l.address = "10.0.0.2"
	var got []string
	for _, u := range l.stay(5) {
		got = append(got, fmt.Sprint(u.FramedIP, " until minute ", (u.To-t0)/60))
	}
	l.want("records", fmt.Sprint(got), "[10.0.0.1 until minute 300 10.0.0.2 until minute 305]")
	l.want("later records", len(l.stay(5*60)), 0)
}

// Whatever happens to a line, its records add up, and only a daily record that a watermark has announced begins before it.
func TestDailyRecordsLoseNothing(t *testing.T) {
	for seed := range uint64(30) {
		rng := rand.New(rand.NewPCG(seed, 1))
		l := newHomeLine(newRegion(t, 10_000*eur, flat(), perGigabyte()))
		for step := range 30 {
			l.stay(5 + rng.IntN(600))
			switch rng.IntN(6) {
			case 0:
				l.address = fmt.Sprint("10.0.1.", step)
			case 1:
				l.order(fmt.Sprint("o", step), feed.Order{Action: feed.ActionChange, Offering: []string{"flat", "volume"}[rng.IntN(2)]})
			case 2:
				l.tick(rng.Int64N(3 * 3600))
			case 3:
				l.apply(&command.SetMode{Mode: []command.Mode{command.Isolated, command.Connected}[rng.IntN(2)]})
			case 4:
				l.ok(&command.CutAll{Limit: 1})
			default:
				l.reloaded()
			}
		}
		l.send(command.Stop)
		var mark journal.Entry
		var bytes uint64
		for _, e := range l.entries {
			if e.Kind == journal.KindWatermark {
				mark = e
			}
			if e.Kind != journal.KindUsage {
				continue
			}
			bytes += e.Usage.OutOctets
			earliest := mark.Quantity
			if e.Usage.Unpriced() {
				earliest -= mark.DailyLag()
			}
			if e.Usage.From < earliest && e.Detail != journal.Adjustment {
				t.Fatalf("seed %d: record %d begins %d s too early", seed, e.Cut, earliest-e.Usage.From)
			}
		}
		l.want("bytes", bytes, uint64(l.now-t0-1)*1000)
		l.want("hours held", len(l.s.behind)+len(l.s.daily), 0)
	}
}

func TestThirtyDaysOfflineFitALinesShareOfTheBacklog(t *testing.T) {
	for _, plan := range []*tariff.Offering{flat(), perGigabyte()} {
		l := newHomeLine(newRegion(t, 1000*eur, plan))
		l.ok(&command.SetMode{Mode: command.Isolated})
		l.stay(30 * 24 * 60)
		entries, bytes := 0, 0
		for _, e := range l.entries {
			if e.Account != "" {
				entries, bytes = entries+1, bytes+len(e.Encode())
			}
		}
		if t.Logf("%s: %d entries, %d bytes", plan.ID, entries, bytes); entries > backlogEntriesEach || bytes > backlogBytesEach {
			t.Error("that is more than a subscription adds to the limits")
		}
	}
}

func TestLimitsGrowWithTheSubscribers(t *testing.T) {
	r := newRegion(t, 0, perGigabyte())
	r.want("of a small region", r.s.PolicyInForce(), command.DefaultPolicy())
	r.manySubscribers(2999)
	r.s.Policy.TombstoneLife = 365 * 86400
	r.want("ten sessions a day for a year", r.s.SessionBounds()[2].Most, int64(3000*10*365))
	r.s.Policy.MaxTombstones = 500
	r.want("a cap", r.s.SessionBounds()[2].Most, int64(500))
}
