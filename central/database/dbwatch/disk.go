package dbwatch

import (
	"fmt"
	"slices"
	"syscall"
	"time"

	"meridian/internal/process/expiry"
)

const (
	day = 24 * time.Hour
	// leastFree is room for the embedded database's write-ahead log at its largest.
	leastFree = 2 << 30
	// The trend is taken over the last trendOver, once the samples span trendAfter. A shorter time would mistake one
	// import or backup for a trend.
	trendAfter, trendOver = 2 * day, 7 * day
)

// disk follows the free space of a database on this machine.
type disk struct {
	dir     string
	samples []sample // oldest first
}

type sample struct {
	at   time.Time
	free int64
}

func (d *disk) measure() error {
	if d.dir == "" {
		return nil
	}
	var fs syscall.Statfs_t
	if err := syscall.Statfs(d.dir, &fs); err != nil {
		return fmt.Errorf("measure the free space of %s: %w", d.dir, err)
	}
	d.add(sample{time.Now(), int64(fs.Bavail * uint64(fs.Bsize))}) //meridian:wallclock
	return nil
}

func (d *disk) add(s sample) {
	d.samples = append(slices.DeleteFunc(d.samples, func(old sample) bool { return s.at.Sub(old.at) > trendOver }), s)
}

func (d *disk) problem() error {
	if len(d.samples) == 0 {
		return nil
	}
	first, last := d.samples[0], d.samples[len(d.samples)-1]
	if last.free < leastFree {
		return fmt.Errorf("%d MiB are free on the disk of %s: free some space", last.free>>20, d.dir)
	}
	span := last.at.Sub(first.at)
	if span < trendAfter {
		return nil
	}
	daily := (first.free - last.free) / int64(span/time.Hour) * 24
	if daily > 0 && last.free/daily < int64(expiry.Month/day) {
		return fmt.Errorf("the disk of %s loses %d MiB a day, and is full in %d days: free some space, or enlarge it",
			d.dir, daily>>20, last.free/daily)
	}
	return nil
}
