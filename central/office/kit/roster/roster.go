// Package roster divides the background work among the servers of a centre.
//
// Each server holds a lease on its place in the roster. The regions are dealt out to the servers in order, and the
// first server sends the messages. The roster only avoids wasted work: each piece of work is also safe when two
// servers do it at once, as they may just after a change, or beside a server of an earlier release.
package roster

import (
	"context"
	"slices"
	"sync/atomic"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/corerows"
	"meridian/central/database/db"
)

// RenewEvery is how often a server must call Renew. Its lease lasts three times as long.
const RenewEvery = 5 * time.Second

// Leases go by the database's clock, so the servers' clocks need not agree.
const live = `FROM roster WHERE server > '' AND leased_until > now()`

// State is a query whose value changes when Load would read something else.
const State = `SELECT (SELECT string_agg(server, ' ' ORDER BY server) ` + live + `) ||
	(SELECT count(*) FROM ` + corerows.RegionNames + ` AS r)::TEXT`

// Others finds a server besides $1 that was there lately. A sole server lets its lease end, and so keeps all the work.
const Others = `SELECT 1 FROM roster WHERE server > '' AND server <> $1 AND leased_until > now() - INTERVAL '1 hour'`

// Roster is one server's view. A nil Roster is that of a sole server, which has all the work.
type Roster struct {
	DB     store.Runner
	Server string
	HasKey bool // the server has the data key, which it needs to send messages

	view atomic.Pointer[view]
}

type view struct{ Servers, Regions []string }

// Renew takes or extends this server's lease.
func (r *Roster) Renew(ctx context.Context) error {
	return r.exec(ctx, `INSERT INTO roster (server, has_key, leased_until) VALUES ($1, $2, now() + INTERVAL '15 seconds')
		ON CONFLICT (server) DO UPDATE SET has_key = excluded.has_key, leased_until = excluded.leased_until`,
		r.Server, r.HasKey)
}

// Leave hands this server's work to the others at once. It also deletes the rows of servers that died long ago.
func (r *Roster) Leave(ctx context.Context) error {
	return r.exec(ctx, `DELETE FROM roster WHERE server > ''
		AND (server = $1 OR leased_until < now() - INTERVAL '1 hour')`, r.Server)
}

func (r *Roster) exec(ctx context.Context, sql string, args ...any) error {
	return r.DB.Do(ctx, "roster.lease", func(ctx context.Context, tx store.Tx) error {
		_, err := db.Exec(ctx, tx, "change a server's lease", sql, args...)
		return err
	})
}

// Load reads the servers and the regions.
func (r *Roster) Load(ctx context.Context) error {
	v, err := store.Read(ctx, r.DB, "roster.load", func(ctx context.Context, tx store.Tx) (view, error) {
		return db.Row[view](ctx, tx, "read the roster", `SELECT
			(SELECT array_agg(server ORDER BY has_key DESC, server) `+live+`) AS servers,
			(SELECT array_agg(name ORDER BY name) FROM `+corerows.RegionNames+` AS r) AS regions`)
	})
	if err == nil {
		r.view.Store(&v)
	}
	return err
}

func (r *Roster) current() view {
	if r == nil || r.view.Load() == nil {
		return view{}
	}
	return *r.view.Load()
}

// Owns reports whether this server works for a region. In doubt it does.
func (r *Roster) Owns(region string) bool {
	v := r.current()
	n := slices.Index(v.Regions, region)
	return n < 0 || len(v.Servers) == 0 || v.Servers[n%len(v.Servers)] == r.Server
}

// First reports whether this server does the work that is not divided.
func (r *Roster) First() bool {
	v := r.current()
	return len(v.Servers) == 0 || v.Servers[0] == r.Server
}
