package care

import "crypto/rand"

// NewPassword returns 12 characters (60 bits) that are easy to read out: no capitals, and no i, l, o or 1.
func NewPassword() string {
	const alphabet = "abcdefghjkmnpqrstuvwxyz023456789"
	password := make([]byte, 12)
	rand.Read(password)
	for i, b := range password {
		password[i] = alphabet[int(b)%len(alphabet)]
	}
	return string(password)
}
