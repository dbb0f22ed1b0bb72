package enrolment

import (
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"errors"
	"net"
	"strings"

	"meridian/replication/identity"
)

const (
	tokenPrefix = "meridian-join-1."
	// MaxToken bounds the text of a token, in bytes.
	MaxToken = 1024
)

// Token is what an admin carries from `ctl region invite` to `meridian join`.
type Token struct {
	Region    string
	Address   string // the centre's enrolment listener, host:port
	Authority string // SHA-256 of the CA certificate, in hexadecimal
	Secret    string
}

// NewSecret returns a random secret and the hash by which the centre knows it.
func NewSecret() (secret, hashHex string) {
	secret = rand.Text()
	return secret, hex.EncodeToString(hashOf(secret))
}

func hashOf(secret string) []byte {
	sum := sha256.Sum256([]byte(secret))
	return sum[:]
}

// String returns the token as one word that needs no quoting in a shell.
func (t Token) String() string {
	return tokenPrefix + strings.Join([]string{t.Region, base64.RawURLEncoding.EncodeToString([]byte(t.Address)), t.Authority, t.Secret}, ".")
}

// ParseToken reads the form that String writes. Errors never repeat the text.
func ParseToken(text string) (Token, error) {
	const secretLength = 26
	rest, ok := strings.CutPrefix(strings.TrimSpace(text), tokenPrefix)
	if !ok {
		return Token{}, errors.New("this is not an invitation: use the line from `meridian ctl region invite`, which begins with meridian-join")
	}
	damaged := errors.New("the invitation is incomplete or damaged: copy the whole line again")
	parts := strings.Split(rest, ".")
	if len(parts) != 4 || len(rest) > MaxToken {
		return Token{}, damaged
	}
	address, err1 := base64.RawURLEncoding.DecodeString(parts[1])
	_, _, err2 := net.SplitHostPort(string(address))
	sum, err3 := hex.DecodeString(parts[2])
	named := identity.ValidName(parts[0]) || parts[0] == CentreServer
	if errors.Join(err1, err2, err3) != nil || len(sum) != sha256.Size || !named || len(parts[3]) != secretLength {
		return Token{}, damaged
	}
	return Token{Region: parts[0], Address: string(address), Authority: parts[2], Secret: parts[3]}, nil
}
