package analytics

import (
	"context"
	"fmt"
	"hash/crc32"
	"maps"
	"slices"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/kit/settings"
	"meridian/central/office/platform/projection"
	"meridian/central/office/platform/projection/rollup"
)

// checksums has a checksum of each day or month of a view, and says which state of the database they are of. They are
// kept in the database, so a restore takes them back with the rows.
type checksums struct {
	Sums map[string]string `json:"sums"`

	Columns  uint32           `json:"columns"`
	Day      time.Time        `json:"day"` // on which they were taken
	Versions map[string]int64 `json:"versions"`
	Mark     projection.Mark  `json:"mark"`
	Owners   owners           `json:"owners"`
}

func (t table) checksumsRow() settings.Row {
	return settings.Row{Table: "analytics_state", Column: "value", Key: settings.Key{"name": "checksums of " + t.name}}
}

// readChecksums brings the checksums of the last export up to date. doubtful returns further days to compare, given
// the checksums that are known.
func (e *exporter) readChecksums(
	ctx context.Context, tx store.Tx, t table, doubtful func(known map[string]string) []string,
) (*checksums, error) {
	now := &checksums{Columns: crc32.ChecksumIEEE(fmt.Append(nil, t.stored)), Day: e.today()}
	was, err := settings.Load(ctx, tx, t.checksumsRow(), checksums{})
	if err != nil {
		return nil, err
	}
	changed, complete, err := t.changedDays(ctx, tx, &was, now)
	if err != nil {
		return nil, err
	}
	if !complete {
		now.Sums = map[string]string{}
		return now, now.add(ctx, tx, t, `analytics.`+t.name)
	}
	days := slices.Concat(doubtful(was.Sums), t.layout.folders(append(changed, monthInTurn(&was, now.Day)...)))
	days = slices.Compact(slices.Sorted(slices.Values(days)))
	now.Sums = was.Sums
	for _, day := range days {
		delete(now.Sums, day)
	}
	return now, now.add(ctx, tx, t, t.ofDays(), days)
}

// add takes the checksums of some rows, in any order.
func (c *checksums) add(ctx context.Context, tx store.Tx, t table, rows string, args ...any) error {
	key := t.layout.key()
	hash := hashOf(`region, ` + t.cells())
	days, err := db.Rows[struct{ Folder, Sum string }](ctx, tx, "compare "+t.name,
		`SELECT `+key+`::TEXT AS folder, sum(`+hash+`)::TEXT AS sum FROM `+rows+` GROUP BY `+key, args...)
	for _, d := range days {
		c.Sums[d.Folder] = fmt.Sprintf("%08x-%s\n", c.Columns, d.Sum)
	}
	return err
}

// hashOf returns the SQL of a number that depends on a list of texts.
func hashOf(texts string) string {
	return `('x' || substr(md5(ARRAY[` + texts + `]::TEXT), 1, 15))::BIT(60)::INT8`
}

// monthInTurn returns the days of one past month, another on each day. Comparing it finds the changes that leave no
// trace, such as direct edits in the database.
func monthInTurn(c *checksums, today time.Time) []time.Time {
	const layout = "2006-01"
	months := map[string]bool{}
	for day := range c.Sums {
		if month := day[:len(layout)]; month < today.Format(layout) {
			months[month] = true
		}
	}
	if len(months) == 0 {
		return nil
	}
	turn := today.Unix() / (24 * 60 * 60) % int64(len(months))
	first, _ := time.Parse(layout, slices.Sorted(maps.Keys(months))[turn]) // the database wrote the day
	return period{first, first.AddDate(0, 1, 0)}.days()
}

// changedDays returns the days whose rows may have changed between two checksums, and notes the present state in the
// second. If complete is false, any day may have.
func (t table) changedDays(
	ctx context.Context, tx store.Tx, was, now *checksums,
) (days []time.Time, complete bool, _ error) {
	if t.changes == nil {
		return nil, false, nil
	}
	if err := now.readState(ctx, tx, t, was); err != nil {
		return nil, false, err
	}
	spans, complete := now.Mark.Since(was.Mark)
	if !complete || was.Columns != now.Columns || now.Owners.Known != was.Owners.All || was.Day.After(now.Day) {
		return nil, false, nil
	}
	// A day to either side allows for time zones, long transactions and the lag of a replica.
	recent := period{was.Day.AddDate(0, 0, -1), now.Day.AddDate(0, 0, 2)}
	days = recent.days()
	for _, name := range t.changes.rollUps {
		found, err := rollup.ChangedSince(ctx, tx, name, was.Versions[name])
		if err != nil {
			return nil, false, err
		}
		days = append(days, found...)
	}
	if t.changes.more == nil {
		return days, true, nil
	}
	found, err := t.changes.more(ctx, tx, recent.From, spans)
	return append(days, found...), true, err
}

func (c *checksums) readState(ctx context.Context, tx store.Tx, t table, was *checksums) error {
	rollUps, err := rollup.Read(ctx, tx)
	if err != nil {
		return err
	}
	c.Versions = map[string]int64{}
	for _, name := range t.changes.rollUps {
		c.Versions[name] = rollUps.States[name].Version
	}
	if c.Mark, err = projection.ReadMark(ctx, tx); err != nil {
		return err
	}
	if t.layout == byDay { // the monthly rows store their owners
		c.Owners, err = readOwners(ctx, tx, was.Owners.Newest)
	}
	return err
}
