//meridian:norace

package fleet

import (
	"testing"
	"time"
)

const day = 24 * time.Hour

// write adds hours in which the ledger grows by perHour entries of 100 bytes.
func write(g *Growth, hours int, perHour uint64) {
	g.Add(g.last)
	for range hours * 4 {
		g.Add(Reading{g.last.At.Add(time.Hour / 4), g.last.Entries + perHour/4, g.last.Bytes + perHour/4*100})
	}
}

func TestTheFirstLimitEndsTheTimeOffline(t *testing.T) {
	var g Growth
	write(&g, 24, 1_000_000) // forgotten after another day
	write(&g, 30, 1000)
	for limit, c := range map[string]struct {
		change func(*Room)
		want   time.Duration
	}{
		LimitAge:         {func(*Room) {}, 30 * day},
		LimitCertificate: {func(r *Room) { r.Certificate = -day }, 0},
		LimitEntries:     {func(r *Room) { r.Entries = 48_000 }, 2 * day},
		LimitBytes:       {func(r *Room) { r.Bytes = 7_200_000 }, 3 * day},
		LimitDisk:        {func(r *Room) { r.DiskBytes = 1_200_000 }, day / 2},
	} {
		room := Room{Age: 30 * day, Certificate: 60 * day, Entries: 1 << 40, Bytes: 1 << 40, DiskBytes: 1 << 40}
		c.change(&room)
		if got, want := g.Lasts(room), (Endurance{int64(c.want.Seconds()), limit}); got != want {
			t.Errorf("got %+v, want %+v", got, want)
		}
	}
}

func TestWithoutARateOnlyAUsedUpSizeCounts(t *testing.T) {
	var g Growth
	write(&g, 2, 1000)
	g.Add(Reading{At: g.last.At}) // a new epoch
	g.Add(Reading{g.last.At.Add(time.Minute), 5000, 500_000})
	room := Room{Age: 30 * day, Certificate: 60 * day, Entries: 10, Bytes: 10, DiskBytes: 10}
	if got := g.Lasts(room); got.Limit != LimitAge {
		t.Errorf("after a minute: %+v", got)
	}
	room.DiskBytes = -1
	if got := g.Lasts(room); got != (Endurance{0, LimitDisk}) {
		t.Errorf("with a low disk: %+v", got)
	}
}
