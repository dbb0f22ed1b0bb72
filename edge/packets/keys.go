package packets

import (
	"unicode"
	"unicode/utf8"

	"meridian/radius/attr"
)

// Key finds entries without reading all files. Different things may have the same key, so a search checks what it finds.
type Key uint32

// The keys are FNV-1a, and are stored in the files.
const (
	keyBasis Key = 2166136261
	keyPrime Key = 16777619
)

// LoginKey ignores letter case, spaces and the realm.
func LoginKey(login string) Key {
	k := keyBasis
	for _, r := range login {
		switch {
		case r == '@':
			return k
		case r == ' ':
			continue
		case r >= utf8.RuneSelf || 'A' <= r && r <= 'Z':
			r = unicode.ToLower(r)
		}
		k = (k ^ Key(r)) * keyPrime
	}
	return k
}

// StationKey is the same for all notations of a MAC address, some of which leave out zeros.
func StationKey(station string) Key {
	k := keyBasis + 1
	for i := range len(station) {
		if c := station[i] | 0x20; '1' <= c && c <= '9' || 'a' <= c && c <= 'f' {
			k = (k ^ Key(c)) * keyPrime
		}
	}
	return k
}

// SessionKey is the key of an Acct-Session-Id.
func SessionKey(id []byte) Key {
	k := keyBasis + 2
	for _, c := range id {
		k = (k ^ Key(c)) * keyPrime
	}
	return k
}

// ReceiptKey is the key of the receipts with a tag.
func ReceiptKey(tag uint64) Key { return Key(tag>>32 ^ tag) }

// appendKeys appends the keys under which the entry is found.
func (e *Entry) appendKeys(dst []Key) []Key {
	if len(e.Receipt) > 0 {
		return append(dst, ReceiptKey(e.Tag))
	}
	if e.Login != "" {
		dst = append(dst, LoginKey(e.Login))
	}
	if e.Subscription != "" {
		dst = append(dst, LoginKey(e.Subscription))
	}
	if e.Station != "" {
		dst = append(dst, StationKey(e.Station))
	}
	if id := e.Request.Bytes(attr.AcctSessionID); len(id) > 0 {
		dst = append(dst, SessionKey(id))
	}
	return dst
}
