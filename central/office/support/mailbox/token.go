package mailbox

import (
	"crypto/hmac"
	"encoding/hex"
	"regexp"
	"strings"

	"meridian/central/base/datakey"
)

// This file makes the secrets by which the recipient of a ticket's message can reply to it or rate it without
// signing in. A token is the ticket's number and a keyed hash of it, so nothing is stored. No token lets anybody read.

// TokenPurpose is what a token allows.
type TokenPurpose string

// Purposes.
const (
	ReplyToken  TokenPurpose = "ticket reply"
	SurveyToken TokenPurpose = "ticket survey"
)

var tokenForm = regexp.MustCompile(`t([0-9]{1,20})x[0-9a-f]{24}`)

// MakeToken returns a ticket's token.
func MakeToken(key *datakey.Key, p TokenPurpose, ticket string) (string, error) {
	sum, err := key.Sum(string(p), []byte(ticket))
	if err != nil {
		return "", err
	}
	return "t" + ticket + "x" + hex.EncodeToString(sum[:12]), nil
}

// FindToken returns the ticket of the first valid token in a text, or "".
func FindToken(key *datakey.Key, p TokenPurpose, text string) string {
	for _, m := range tokenForm.FindAllStringSubmatch(strings.ToLower(text), 100) {
		if want, err := MakeToken(key, p, m[1]); err == nil && hmac.Equal([]byte(want), []byte(m[0])) {
			return m[1]
		}
	}
	return ""
}

// hideTokens takes the tokens out of a text that others will read.
func hideTokens(text string) string { return tokenForm.ReplaceAllString(text, "…") }
