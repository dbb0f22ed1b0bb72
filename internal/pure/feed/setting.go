package feed

import (
	"strings"
)

// This file carries settings from the centre to the regions. A setting is a JSON document named by a kind and a
// key, for one region or for all.
//
// It travels as a revoked Operator row, because the first release stops its feed at a row of an unknown kind. That
// release stores the row like any other and admits nobody by it, so old and new replicas stay equal.

// SettingKind names a type of settings. It has no slash.
type SettingKind string

// SettingRef names one setting. An empty Region means all regions.
type SettingRef struct {
	Kind   SettingKind
	Region string
	Key    string
}

const settingPrefix = "setting/"

// ID is the id of the setting's feed row.
func (r SettingRef) ID() string { return settingPrefix + string(r.Kind) + "/" + r.Region + "/" + r.Key }

// Row is the feed row that gives a setting a value. An empty value deletes it.
func (r SettingRef) Row(value string) *Operator {
	return &Operator{ID: r.ID(), Role: value, Revoked: true}
}

// ReadSetting returns the setting that a feed row carries. ok is false for the row of a user.
func ReadSetting(row *Operator) (ref SettingRef, value string, ok bool) {
	rest, ok := strings.CutPrefix(row.ID, settingPrefix)
	if !ok || !row.Revoked {
		return SettingRef{}, "", false
	}
	kind, rest, _ := strings.Cut(rest, "/")
	region, key, ok := strings.Cut(rest, "/")
	return SettingRef{SettingKind(kind), region, key}, row.Role, ok
}
