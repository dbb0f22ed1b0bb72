package entitlement

import (
	"crypto/ed25519"
	"encoding/base64"
)

// TokenKey is the key of a viewer's setting of KindToken.
func TokenKey(platform, subscription string) string { return platform + "/" + subscription }

func signed(subscription, generation string) []byte {
	return []byte(generation + "\x00" + subscription)
}

// NewToken returns a viewer's token: a signature and the subscription's id, in base64url. generation is the value of
// the viewer's setting of KindToken, or empty.
func NewToken(key ed25519.PrivateKey, subscription, generation string) string {
	return base64.RawURLEncoding.EncodeToString(append(ed25519.Sign(key, signed(subscription, generation)), subscription...))
}

// Token is a viewer's token that is yet to be verified.
type Token struct {
	Subscription string
	signature    []byte
}

// ParseToken reads the result of NewToken.
func ParseToken(text string) (_ Token, ok bool) {
	raw, err := base64.RawURLEncoding.Strict().DecodeString(text)
	if err != nil || len(raw) <= ed25519.SignatureSize {
		return Token{}, false
	}
	return Token{string(raw[ed25519.SignatureSize:]), raw[:ed25519.SignatureSize]}, true
}

// Issued reports whether the centre made the token for this platform and generation.
func (m *MediaServer) Issued(t Token, generation string) bool {
	return len(m.PublicKey) == ed25519.PublicKeySize && ed25519.Verify(m.PublicKey, signed(t.Subscription, generation), t.signature)
}
