package realm

import (
	"crypto/sha256"
	"encoding/hex"
	"strings"

	"meridian/internal/pure/feed"
)

// Kinds of settings that say whose a login is, while an old server stands behind a region.
const (
	// KindKept is a Kept under KeptKey. A region forgets a subscription that has ended or moved away, but must not proxy
	// its login: the old server may still accept it.
	KindKept feed.SettingKind = "kept-login"
	// KindHandedBack is true under the WaveOf the subscriptions that a roll-back has returned to the old server.
	KindHandedBack feed.SettingKind = "handed-back"
)

// Kept has the subscriptions' ids by the Spelling of their logins, which differ only in letter case.
type Kept map[string]string

// Spelling is a hash of a login, because the setting outlives the erasure of its customer.
func Spelling(login string) string {
	sum := sha256.Sum256([]byte(login))
	return hex.EncodeToString(sum[:12])
}

// KeptKey is the key of a login in any letter case.
func KeptKey(login string) string { return Spelling(strings.ToLower(login)) }

// WaveOf returns the beginning that the ids of a wave's subscriptions share.
func WaveOf(subscription string) string {
	return subscription[:min(len(subscription), len("s-01234567"))]
}
