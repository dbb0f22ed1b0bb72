package doctor

import (
	"fmt"
	"time"

	"meridian/central/database/embedded"
)

// Embedded judges the version of the database that meridian up runs. Only that major version opens its data, and an
// upgrade of the operating system can remove it.
func Embedded(v embedded.Versions, now time.Time) Finding {
	const name, how = "embedded database", ` See "A newer PostgreSQL" in docs/start/install.md.`
	// One major version appears each autumn, and is supported for five years: 15 until November 2027.
	ends := time.Date(2012+v.Data, time.November, 1, 0, 0, 0, 0, time.UTC)
	found := fmt.Sprintf("only PostgreSQL %d opens its data", v.Data)
	switch {
	case !v.Installed:
		return check(name, false, Problem, found+", and is not installed", "Install it, or restore a backup on a newer version."+how)
	case v.Newest > v.Data:
		return check(name, false, Advice, fmt.Sprintf("%s, and %d is installed too", found, v.Newest),
			"Move the data with a backup and a restore before you remove the old version."+how)
	}
	return check(name, now.AddDate(2, 0, 0).Before(ends), Advice, found+", and is supported until "+ends.Format("January 2006"),
		"Before you upgrade the operating system, stop Meridian and make a backup, which restores on a newer version."+how)
}
