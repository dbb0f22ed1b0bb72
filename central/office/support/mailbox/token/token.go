// Package token makes the secrets by which the recipient of a ticket's message can reply to it or rate it without
// signing in. A token is the ticket's number and a keyed hash of it, so nothing is stored. No token lets anybody read.
package token

import (
	"crypto/hmac"
	"encoding/hex"
	"regexp"
	"strings"

	"meridian/central/base/datakey"
)

// Purpose is what a token allows.
type Purpose string

// Purposes.
const (
	Reply  Purpose = "ticket reply"
	Survey Purpose = "ticket survey"
)

var form = regexp.MustCompile(`t([0-9]{1,20})x[0-9a-f]{24}`)

// Make returns a ticket's token.
func Make(key *datakey.Key, p Purpose, ticket string) (string, error) {
	sum, err := key.Sum(string(p), []byte(ticket))
	if err != nil {
		return "", err
	}
	return "t" + ticket + "x" + hex.EncodeToString(sum[:12]), nil
}

// Find returns the ticket of the first valid token in a text, or "".
func Find(key *datakey.Key, p Purpose, text string) string {
	for _, m := range form.FindAllStringSubmatch(strings.ToLower(text), 100) {
		if want, err := Make(key, p, m[1]); err == nil && hmac.Equal([]byte(want), []byte(m[0])) {
			return m[1]
		}
	}
	return ""
}

// Hide takes the tokens out of a text that others will read.
func Hide(text string) string { return form.ReplaceAllString(text, "…") }
