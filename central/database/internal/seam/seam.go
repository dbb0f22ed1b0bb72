// Package seam holds what package cockroach shares with its own tests. An export_test.go would do the same, but would
// make Go compile the whole centre a second time for those tests.
package seam

import (
	"fmt"
	"io/fs"
	"strings"
	"time"
)

// Migration is a run of migrations.
type Migration struct {
	Files  fs.FS             // holds migrations/*.sql
	Lease  time.Duration     // how long others wait for a runner that died
	Before func(file string) // is called before each statement

	SpreadOnPostgres bool // replaces the sequential indexes as on CockroachDB, by plain copies
}

// WaitingFeeds looks for the last change of each region, in the order of an index: the first ones
// may have been taken, and with no order PostgreSQL reads all that waits for other regions.
func WaitingFeeds(regions int) string {
	asked := make([]string, regions)
	for i := range asked {
		asked[i] = fmt.Sprintf(`(SELECT region FROM feed_pending WHERE region = $%d
			ORDER BY class DESC, rank DESC, kind DESC, version DESC, entity DESC LIMIT 1)`, i+1)
	}
	return strings.Join(asked, ` UNION ALL `)
}
