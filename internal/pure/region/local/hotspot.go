package local

import (
	"fmt"

	"meridian/internal/pure/feed"
)

// Actions of hotspot cards, whose code is a login. Target is the card's serial number. See docs/network/hotspot.md.
const (
	// HotspotLogin asks for a device's access. Data is a HotspotRequest. It writes no entry of its own.
	HotspotLogin Kind = "hotspot_login"
	// HotspotStart is a card's first use. Data is a HotspotReport.
	HotspotStart Kind = "hotspot_start"
	// HotspotTally says that a card has used another tenth of its volume. Data is a HotspotReport.
	HotspotTally Kind = "hotspot_tally"
)

// Settings of a batch of hotspot cards.
const (
	HotspotTermsSetting feed.SettingKind = "hotspot_terms" // HotspotTerms; the key is the batch's number
	HotspotCodesSetting feed.SettingKind = "hotspot_codes" // HotspotCodes; the same key
	HotspotKnownSetting feed.SettingKind = "hotspot_known" // HotspotKnown; the key is HotspotCard.KnownKey
)

// Refusals of a HotspotLogin.
const (
	HotspotBlocked Refusal = "hotspot_blocked" // or the region no longer has its batch
	HotspotExpired Refusal = "hotspot_expired" // it was not used by its last day
	HotspotUsedUp  Refusal = "hotspot_used_up" // its time or its volume
	HotspotDevices Refusal = "hotspot_devices"
)

const (
	// HotspotDigits is the length of a card's code.
	HotspotDigits = 16
	// HotspotGroup is how many cards share a HotspotKnown, so that a use sends the region a short row.
	HotspotGroup = 50
)

// HotspotTerms is what each card of a batch gives. A limit of 0 is none.
type HotspotTerms struct {
	Issued  int64 `json:"issued"` // Unix microseconds. It tells batches apart, since a restored centre uses numbers again
	Size    int64 `json:"size"`
	Until   int64 `json:"until"` // Unix seconds: the end of the last day
	Seconds int64 `json:"seconds"`
	Bytes   int64 `json:"bytes"`
	Devices int   `json:"devices"`
	DownBps int64 `json:"down_bps"`
	UpBps   int64 `json:"up_bps"`
	Blocked bool  `json:"blocked"` // unused cards are refused
}

// Ends returns when a card ends that was first used at an instant. Both are Unix seconds.
func (t *HotspotTerms) Ends(first int64) int64 {
	if t.Seconds == 0 {
		return t.Until
	}
	return first + t.Seconds
}

// HotspotCodes has the CodeHash of each card, in the order of the serial numbers.
type HotspotCodes struct {
	Issued int64    `json:"issued"`
	Hashes []string `json:"hashes"`
}

// HotspotCard names one card.
type HotspotCard struct {
	Batch    int64 `json:"batch"`
	Position int64 `json:"position"` // from 1
	Issued   int64 `json:"issued"`
}

// Serial is the card's serial number.
func (c HotspotCard) Serial() string { return fmt.Sprintf("%d-%04d", c.Batch, c.Position) }

// KnownKey is the key of the HotspotKnown that has the card.
func (c HotspotCard) KnownKey() string { return fmt.Sprint(c.Batch, ".", (c.Position-1)/HotspotGroup) }

// HotspotUse is how far a card has been used.
type HotspotUse struct {
	First   int64 `json:"first,omitempty"` // Unix seconds; 0 while it is unused
	Bytes   int64 `json:"bytes,omitempty"`
	Blocked bool  `json:"blocked,omitempty"`
}

// Merge returns what is known from both. Order and repetition do not matter.
func (u HotspotUse) Merge(o HotspotUse) HotspotUse {
	if u.First == 0 || o.First != 0 && o.First < u.First {
		u.First = o.First
	}
	return HotspotUse{u.First, max(u.Bytes, o.Bytes), u.Blocked || o.Blocked}
}

// HotspotKnown is what the centre knows of a group of cards. A new epoch continues from it.
type HotspotKnown struct {
	Issued int64                `json:"issued"`
	Cards  map[int64]HotspotUse `json:"cards"` // by position
}

// Add merges a card's use in. It forgets an earlier batch with the same number.
func (k *HotspotKnown) Add(c HotspotCard, u HotspotUse) {
	if k.Issued != c.Issued || k.Cards == nil {
		*k = HotspotKnown{c.Issued, map[int64]HotspotUse{}}
	}
	k.Cards[c.Position] = k.Cards[c.Position].Merge(u)
}

// HotspotRequest is a device's login with a card whose code a node has recognised.
type HotspotRequest struct {
	HotspotCard
	Hash    string `json:"hash"`
	NAS     string `json:"nas"`
	Session string `json:"session"` // Acct-Session-Id, if the request has one
	Station string `json:"station"` // Calling-Station-Id
}

// HotspotReport tells the centre of a card's use.
type HotspotReport struct {
	HotspotCard
	HotspotUse
}

// HotspotHash returns the CodeHash of a login, or "" if that is not in the form of a card's code.
func HotspotHash(region, login string) string {
	if digits := Digits(login); len(digits) == HotspotDigits {
		return CodeHash(region, digits)
	}
	return ""
}
