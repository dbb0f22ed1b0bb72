// Package setting carries settings from the centre to the regions. A setting is a JSON document named by a kind and a
// key, for one region or for all.
//
// It travels as a revoked feed.Operator row, because the first release stops its feed at a row of an unknown kind. That
// release stores the row like any other and admits nobody by it, so old and new replicas stay equal.
package setting

import (
	"strings"

	"meridian/internal/pure/feed"
)

// Kind names a type of settings. It has no slash.
type Kind string

// Ref names one setting. An empty Region means all regions.
type Ref struct {
	Kind   Kind
	Region string
	Key    string
}

const prefix = "setting/"

// ID is the id of the setting's feed row.
func (r Ref) ID() string { return prefix + string(r.Kind) + "/" + r.Region + "/" + r.Key }

// Row is the feed row that gives a setting a value. An empty value deletes it.
func (r Ref) Row(value string) *feed.Operator {
	return &feed.Operator{ID: r.ID(), Role: value, Revoked: true}
}

// Read returns the setting that a feed row carries. ok is false for the row of a user.
func Read(row *feed.Operator) (ref Ref, value string, ok bool) {
	rest, ok := strings.CutPrefix(row.ID, prefix)
	if !ok || !row.Revoked {
		return Ref{}, "", false
	}
	kind, rest, _ := strings.Cut(rest, "/")
	region, key, ok := strings.Cut(rest, "/")
	return Ref{Kind(kind), region, key}, row.Role, ok
}
