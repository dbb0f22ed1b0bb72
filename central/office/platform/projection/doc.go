// Package projection turns the regions' ledgers into tables that SQL can read: network sessions and
// their addresses, traffic and charges by day, and whether each subscription is paid.
//
// It prices nothing. See docs/development/design/projections.md.
package projection

// maxUnix is the last second of the year 9998. Later times are clamped, so that both databases and
// JSON can hold them.
const maxUnix = 253370764799
