package corerows

import (
	"context"

	"meridian/central/base/store"
	"meridian/central/database/cockroach"
	"meridian/central/database/db"
)

// Copy tells a database from a restored copy of it.
type Copy struct {
	Table    string // a table's id, which changes when the database is loaded from a dump
	Server   string // see cockroach.Origin. A standby has the same, so a failover is not taken for a restore.
	Reported int64  // when a region or a server last reported that the database has lost history, in Unix microseconds
	Failover int64  // when a server last found a new primary that lacks acknowledged commits
}

// lastReport is Copy.Reported. The servers' own findings have no region.
const lastReport = `greatest((SELECT coalesce(max(at_us), 0) FROM restore_findings WHERE region = ''),
	(SELECT coalesce(max(f.at_us), 0) FROM regions AS r JOIN restore_findings AS f ON f.region = r.name AND f.kind = 'restore'))`

// Identify returns the marks of this copy of the database.
func Identify(ctx context.Context, tx store.Tx) (Copy, error) {
	c, err := db.Row[Copy](ctx, tx, "identify the database", `SELECT 'number_series'::REGCLASS::OID::TEXT AS "table",
		`+lastReport+` AS reported,
		(SELECT coalesce(max(at_us), 0) FROM restore_findings WHERE region = '' AND kind = 'failover') AS failover`)
	if err == nil {
		c.Server, err = cockroach.Origin(ctx, tx)
	}
	return c, err
}

// VoidInvitations deletes the unused invitations for nodes. A restored database has some that were used after its backup.
func VoidInvitations(ctx context.Context, tx store.Tx) error {
	return exec(ctx, tx, "void invitations", `DELETE FROM invitations WHERE used_by = ''`)
}

// CopyMark is an SQL expression for the marks of Identify that can change while a connection stays open.
const CopyMark = `'number_series'::REGCLASS::OID::TEXT || ' ' || ` + lastReport + `::TEXT`
