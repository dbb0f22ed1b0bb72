package corerows

import (
	"context"
	"time"

	"meridian/central/base/store"
	"meridian/central/core/regions/enrolment"
	"meridian/central/database/db"
)

// NoteServer records that a server of the centre is running, and forgets those that were last seen before since.
func NoteServer(ctx context.Context, tx store.Tx, s enrolment.Server, now, since time.Time) error {
	if err := exec(ctx, tx, "forget servers", `DELETE FROM centre_servers WHERE link > '' AND seen_at < $1`, since); err != nil {
		return err
	}
	return exec(ctx, tx, "note a server", `INSERT INTO centre_servers (link, enrolment, seen_at) VALUES ($1, $2, $3)
		ON CONFLICT (link) DO UPDATE SET enrolment = excluded.enrolment, seen_at = excluded.seen_at`, s.Link, s.Enrolment, now)
}

// Servers lists the centre's servers.
func Servers(ctx context.Context, tx store.Tx) ([]enrolment.Server, error) {
	return db.Rows[enrolment.Server](ctx, tx, "list servers", `SELECT link, enrolment FROM centre_servers WHERE link > '' ORDER BY link`)
}

// SealedKeys are a region's key files, sealed with the data key.
type SealedKeys struct {
	Region string
	Sealed []byte
}

// SaveRegionKeys stores a region's keys. Unless replace is set, keys that are already stored stay.
func SaveRegionKeys(ctx context.Context, tx store.Tx, k SealedKeys, replace bool) error {
	return exec(ctx, tx, "store a region's keys", `INSERT INTO region_keys (region, sealed) VALUES ($1, $2)
		ON CONFLICT (region) DO UPDATE SET sealed = excluded.sealed WHERE $3::BOOL`, k.Region, k.Sealed, replace)
}

// RegionKeys returns the stored keys of one region, or of all if region is empty.
func RegionKeys(ctx context.Context, tx store.Tx, region string) ([]SealedKeys, error) {
	return db.Rows[SealedKeys](ctx, tx, "read regions' keys",
		`SELECT region, sealed FROM region_keys WHERE region > '' AND $1::TEXT IN ('', region)`, region)
}
