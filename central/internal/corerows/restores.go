package corerows

import (
	"context"
	"strings"

	"meridian/central/office/db"
	"meridian/central/store"
)

// Copy tells a database from a restored copy of it.
type Copy struct {
	Table    string // a table's id, which changes when the database is loaded from a dump
	Server   string // PostgreSQL's system identifier. A standby has the same, so a failover is not taken for a restore.
	Reported int64  // when a region last reported that the database has lost history, in Unix microseconds
}

// Identify returns the marks of this copy of the database.
func Identify(ctx context.Context, tx store.Tx) (Copy, error) {
	found, err := db.Row[struct {
		Version, Relation string
		Reported          int64
	}](ctx, tx, "identify the database", `SELECT version() AS version, 'number_series'::REGCLASS::OID::TEXT AS relation,
		(SELECT coalesce(max(f.at_us), 0) FROM regions AS r
			JOIN restore_findings AS f ON f.region = r.name AND f.kind = 'restore') AS reported`)
	c := Copy{Table: found.Relation, Reported: found.Reported}
	if err == nil && strings.HasPrefix(found.Version, "PostgreSQL") {
		c.Server, err = db.Value[string](ctx, tx, "identify the database server", `SELECT system_identifier::TEXT FROM pg_control_system()`)
	}
	return c, err
}

// VoidInvitations deletes the unused invitations for nodes. A restored database has some that were used after its backup.
func VoidInvitations(ctx context.Context, tx store.Tx) error {
	return exec(ctx, tx, "void invitations", `DELETE FROM invitations WHERE used_by = ''`)
}
