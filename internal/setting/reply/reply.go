// Package reply has the settings that say what an accepted login gets: dictionaries, vendor profiles, extra attributes
// and the walled garden. The centre writes them and the edges read them. It also has the types in which a region
// reports its RADIUS settings and the outcome of a test login.
package reply

import (
	"errors"
	"fmt"
	"maps"
	"slices"

	"meridian/internal/pure/feed"
	"meridian/radius/dictionary"
)

// Kinds of settings.
const (
	KindDictionary   feed.SettingKind = "radius-dictionary"  // a dictionary's text, of all regions, by name
	KindProfile      feed.SettingKind = "radius-profile"     // a nasprofile.Spec, of one region or all, by name
	KindNAS          feed.SettingKind = "reply-nas"          // Extra, of one region, by NAS
	KindOffering     feed.SettingKind = "reply-offering"     // Extra, of one region or all, by offering
	KindSubscription feed.SettingKind = "reply-subscription" // Extra, of all regions so that it follows a move, by subscription
	KindGarden       feed.SettingKind = "walled-garden"      // Garden, of one region, under GardenKey
	KindDailyLogin   feed.SettingKind = "daily-login"        // true, of one region, by a NAS whose sessions must end without CoA

	GardenKey = "region"
)

// Extra is a list of extra reply attributes.
type Extra struct {
	Profile    string   `doc:"For a NAS: the profile to use in place of its vendor's." json:"profile,omitempty" maxLength:"64"`
	Attributes []string `doc:"Lines such as Framed-MTU = 1492." json:"attributes,omitempty"`
}

// Garden says which blocked subscribers a region accepts with restricted access.
type Garden struct {
	Filter     string   `doc:"The name of the filter or address list on the NAS." json:"filter" maxLength:"64" minLength:"1"`
	IPv6       bool     `doc:"The filter covers IPv6 too. Only then do sessions get IPv6 prefixes." json:"ipv6,omitempty"`
	Reasons    []string `doc:"Of unpaid, no_balance, over_limit, suspended, paused and barred. By default the first four." json:"reasons,omitempty" maxItems:"6"`
	NAS        []string `doc:"The NAS that have the filter. By default every NAS with a CoA address." json:"nas,omitempty" maxItems:"1000"`
	SpeedKbps  int64    `doc:"In each direction. By default 1000." json:"speed_kbps,omitempty"`
	Minutes    int64    `doc:"The Session-Timeout. By default 60." json:"minutes,omitempty"`
	Attributes []string `doc:"Extra attributes, such as a redirection URL." json:"attributes,omitempty"`
}

// DefaultGarden has the values of the fields that are left out.
func DefaultGarden() Garden {
	return Garden{Reasons: []string{"unpaid", "no_balance", "over_limit", "suspended"}, SpeedKbps: 1000, Minutes: 60}
}

// GardenReasons lists the refusals that a garden can replace, as the login log names them.
func GardenReasons() []string { return append(DefaultGarden().Reasons, "paused", "barred") }

// Dictionary adds uploaded dictionaries to the built-in one. Those that fail are left out, and named in the error.
func Dictionary(texts map[string]*string) (*dictionary.Dictionary, error) {
	all := dictionary.Builtin()
	var faults []error
	for _, name := range slices.Sorted(maps.Keys(texts)) {
		d, err := dictionary.Parse(*texts[name])
		if err == nil {
			d, err = all.With(d)
		}
		if err != nil {
			faults = append(faults, fmt.Errorf("dictionary %s: %w", name, err))
			continue
		}
		all = d
	}
	return all, errors.Join(faults...)
}
