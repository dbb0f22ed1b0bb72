// Package loginrule has the settings that say which subscription a RADIUS request is of: the rules of a region or NAS,
// the identifiers and aliases of subscriptions, and their bindings. The centre writes them and the edges read them.
package loginrule

import (
	"slices"
	"strings"

	"meridian/internal/pure/feed"
)

// Kinds of settings.
const (
	KindRules      feed.SettingKind = "login-rules"   // Rules, of one region, by RulesKey
	KindAlias      feed.SettingKind = "login-alias"   // a subscription's id, of one region, by the alias
	KindIdentifier feed.SettingKind = "login-id"      // a subscription's id, of all regions, by Identifier.Key
	KindBinding    feed.SettingKind = "login-binding" // Binding, of all regions, by subscription
	// KindHandover is when a subscription got its login from another holder, in Unix seconds. It is of all regions, by
	// subscription. Certificates that were issued before then do not open the login.
	KindHandover feed.SettingKind = "login-handover"
)

// Query asks a region for what it has learned of a subscription. The response is a Learned.
const Query = "login-binding"

// Rules say how a NAS's requests are matched to subscriptions. Those of a NAS replace its region's as a whole.
type Rules struct {
	IgnoreCase    bool     `doc:"Match logins in any letter case." json:"ignore_case,omitempty"`
	Trim          bool     `doc:"Ignore spaces around a login." json:"trim,omitempty"`
	Realms        []string `doc:"Realms to strip from user@realm, realm/user and realm\\user." json:"realms,omitempty" maxItems:"100"`
	IdentifyBy    []string `doc:"Types of identifiers to look up: circuit, remote, port, imsi, msisdn, mac." json:"identify_by,omitempty" maxItems:"6"`
	NoPassword    bool     `doc:"A request that matches an identifier needs no password." json:"no_password,omitempty"`
	BindMAC       bool     `doc:"Bind a subscription to the MAC address of its first login." json:"bind_mac,omitempty"`
	BindLine      bool     `doc:"Bind a subscription to the line of its first login." json:"bind_line,omitempty"`
	AuthorizeOnly bool     `doc:"Accept Service-Type Authorize-Only without a password." json:"authorize_only,omitempty"`
}

const nasPrefix = "nas:"

// RulesKey is the key of a NAS's rules, or of the region's if nas is empty.
func RulesKey(nas string) string { return nasPrefix + nas }

// NASOfKey reverses RulesKey.
func NASOfKey(key string) string { return strings.TrimPrefix(key, nasPrefix) }

// Uses reports whether identifiers of a type are looked up.
func (r *Rules) Uses(kind string) bool { return slices.Contains(r.IdentifyBy, kind) }

// Forms appends to dst the names under which a User-Name is looked up, the best first.
func (r *Rules) Forms(dst []string, name string) []string {
	dst = append(dst, name)
	if trimmed := strings.TrimSpace(name); r.Trim && trimmed != name {
		name, dst = trimmed, append(dst, trimmed)
	}
	ours := func(realm string) bool {
		return slices.ContainsFunc(r.Realms, func(own string) bool { return strings.EqualFold(own, realm) })
	}
	if at := strings.LastIndexByte(name, '@'); at > 0 && ours(name[at+1:]) {
		return append(dst, name[:at])
	}
	if at := strings.IndexAny(name, `/\`); at > 0 && ours(name[:at]) {
		return append(dst, name[at+1:])
	}
	return dst
}

// Fold returns the text that all spellings of a login share.
func Fold(name string) string { return strings.ToLower(name) }

// AtDevice is the login of a further service of a name, which a request gets if it comes from that MAC address. The
// address is as ParseMAC returns it.
func AtDevice(name, mac string) string { return name + "#" + mac }

// Binding is what staff have said about a subscription's binding.
type Binding struct {
	MAC    string `json:"mac,omitempty"`    // holds at every NAS, in place of a learned one
	Exempt bool   `json:"exempt,omitempty"` // nothing is learned or checked
	Reset  int64  `json:"reset,omitempty"`  // grows with each reset; what was learned under a lower one is void
}

// Place is a device and a line. An empty field is not known.
type Place struct {
	MAC  string `json:"mac,omitempty"`
	Line string `json:"line,omitempty"`
}

// Learned is the place of a subscription's first login after a reset.
type Learned struct {
	Place
	Reset int64 `json:"reset,omitempty"` // as in Binding
}

// Under returns the place, or nothing if the binding has been reset since.
func (l Learned) Under(reset int64) Place {
	if l.Reset < reset {
		return Place{}
	}
	return l.Place
}
