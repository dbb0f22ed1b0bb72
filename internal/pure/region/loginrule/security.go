package loginrule

import "meridian/internal/pure/feed"

// KindSecurity is a Security, of one region, by the NAS's id.
const KindSecurity feed.SettingKind = "nas-security"

// Policies for an Access-Request without Message-Authenticator.
const (
	Auto     = "auto"     // accepted until the NAS has sent one
	Require  = "require"  // dropped
	Optional = "optional" // accepted
)

// Security says how the packets of one NAS are authenticated.
type Security struct {
	MessageAuthenticator string `json:"message_authenticator,omitempty"` // empty means Auto
	OldSecret            []byte `json:"old_secret,omitempty"`            // sealed with SecretAAD
	OldUntil             int64  `json:"old_until,omitempty"`             // Unix seconds
}

// SecretAAD is the associated data with which the secrets of a NAS are sealed.
func SecretAAD(nas string) string { return "nas/" + nas }

// Overlaps reports whether the old secret is still accepted at a time in Unix seconds. s may be nil.
func (s *Security) Overlaps(now int64) bool {
	return s != nil && len(s.OldSecret) > 0 && now < s.OldUntil
}
