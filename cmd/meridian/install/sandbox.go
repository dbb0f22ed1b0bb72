package install

import (
	"cmp"
	"time"

	"meridian/cmd/meridian/cli/exitcode"
	"meridian/internal/process/clockfile"
	"meridian/internal/pure/zones"
)

// AsSandbox has Configure create a sandbox that begins at start, which is a time in the zone or empty for now. A
// sandbox that exists keeps its clock, and any other installation is refused.
func (d *Dir) AsSandbox(start, zone string) (err error) {
	if d.Prepared && !d.Sandbox || d.Kind == Centre || d.Kind == Node {
		return exitcode.Misuse("%s is a production installation, which cannot become a sandbox: choose an empty --dir, "+
			"or copy its data with meridian restore --sandbox", d.root)
	}
	if start == "" {
		d.start = time.Now()
		return nil
	}
	location, err := zones.Load(zones.Latest, cmp.Or(zone, d.Options.Zone, "UTC"))
	if err != nil {
		return exitcode.Misuse("--zone: %w", err)
	}
	for _, layout := range []string{time.DateOnly, "2006-01-02 15:04", time.RFC3339} {
		at, err := time.ParseInLocation(layout, start, location)
		if year := at.UTC().Year(); err == nil && year >= clockfile.FirstYear && year <= clockfile.LastYear {
			d.start = at
			return nil
		}
	}
	return exitcode.Misuse("--start is %q: write a time in the years %d to %d, such as 2027-01-15 or '2027-01-15 09:30'",
		start, clockfile.FirstYear, clockfile.LastYear)
}
