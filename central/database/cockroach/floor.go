package cockroach

import (
	"context"
	"fmt"
	"regexp"

	"github.com/jackc/pgx/v5"
)

// Release is a release's number without its patch, as 100 * major + minor.
type Release int64

// Only the previous release may run beside this one.
const (
	ThisRelease     Release = 6
	PreviousRelease Release = 5
)

const (
	minorsPerMajor     = 100
	codeUndefinedTable = "42P01"
)

func (r Release) String() string { return fmt.Sprintf("%d.%d.0", r/minorsPerMajor, r%minorsPerMajor) }

// ReleaseOf reads a version such as 0.5.0-dev+32284e87.
func ReleaseOf(version string) (r Release, ok bool) {
	var major, minor Release
	_, err := fmt.Sscanf(version, "%d.%d", &major, &minor)
	return major*minorsPerMajor + minor, err == nil
}

// floorMigration creates the table of the floor.
const floorMigration = "migrations/20270105190001_schema_floor.sql"

const floorAbove = `SELECT oldest FROM schema_floor WHERE id = 1 AND oldest > $1`

// CheckFloor returns ErrMigration if the database names a later release as the oldest that may serve it.
func (db *DB) CheckFloor(ctx context.Context) error { return checkFloor(ctx, db.pool) }

// FloorRose is the probe that says when CheckFloor begins to fail.
func FloorRose() Probe {
	return Probe{Every: WatchTick, Due: []string{floorAbove}, Args: func() []any { return []any{int64(ThisRelease)} }}
}

// rowReader is a pool or a connection.
type rowReader interface {
	QueryRow(ctx context.Context, sql string, args ...any) pgx.Row
}

func checkFloor(ctx context.Context, from rowReader) error {
	var floor int64
	err := from.QueryRow(ctx, `SELECT coalesce((`+floorAbove+`), 0)`, int64(ThisRelease)).Scan(&floor)
	switch {
	case sqlState(err) == codeUndefinedTable: // no release from 0.6.0 has migrated it yet
		return nil
	case err != nil:
		return fmt.Errorf("read the schema floor: %w", classify(err))
	case floor == 0:
		return nil
	}
	return fmt.Errorf("%w: a later release has upgraded the database, which now needs %s or later, but this program is %s: "+
		"install the release that upgraded it", ErrMigration, Release(floor), ThisRelease)
}

var afterStep = regexp.MustCompile(`(?m)^-- after step: (\S+)$`)

// AwaitedSteps returns the upgrade steps that a migration names in lines "-- after step: NAME".
func AwaitedSteps(migration string) (names []string) {
	for _, line := range afterStep.FindAllStringSubmatch(migration, -1) {
		names = append(names, line[1])
	}
	return names
}

// waitsForSteps reports whether a migration removes something that an upgrade step may still read. The steps need a
// running server, so such a migration is left to a later start.
func waitsForSteps(ctx context.Context, c *pgx.Conn, migration string) (bool, error) {
	names := AwaitedSteps(migration)
	if len(names) == 0 {
		return false, nil
	}
	var done int
	err := c.QueryRow(ctx, `SELECT count(*) FROM upgrade_steps WHERE name = ANY($1::TEXT[]) AND finished AND final`,
		names).Scan(&done)
	if err != nil {
		return false, fmt.Errorf("read the upgrade steps: %w", classify(err))
	}
	return done < len(names), nil
}
