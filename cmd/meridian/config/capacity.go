package config

import "cmp"

const (
	leastConnections = 8
	// By default, two servers fit into the 100 connections of a stock PostgreSQL.
	leastDefaultConnections, mostDefaultConnections = 16, 40
)

// capacity returns the size of the pool and the number of workers.
func (l *loader) capacity(s Central, cpus int) (connections int32, workers int) {
	pool := cmp.Or(s.StoreConnections, int64(min(max(4*cpus, leastDefaultConnections), mostDefaultConnections)))
	if pool < leastConnections && !l.faulty("store_connections") {
		l.fault("store_connections", "%d is too few: use at least %d, or 0 for the default", pool, leastConnections)
	}
	if s.Workers > pool/4 && !l.faulty("workers") && !l.faulty("store_connections") {
		l.fault("workers", "%d workers would leave the API no connection: use at most %d, or set store_connections to %d",
			s.Workers, pool/4, 4*s.Workers)
	}
	return int32(pool), int(cmp.Or(s.Workers, pool/4)) //nolint:gosec // the fields' tags bound them
}
