package signin

import (
	"context"
	"crypto/rand"
	"crypto/subtle"
	"encoding/base64"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"golang.org/x/crypto/argon2"
	"golang.org/x/text/unicode/norm"

	"meridian/central/base/fault"
)

// Lengths of a password, in characters.
const (
	MinPassword = 12
	MaxPassword = 128
)

const (
	// The argon2id costs of new hashes. A stored hash names its own.
	hashKiB, hashPasses = 19 << 10, 2
	saltSize, hashSize  = 16, 32
	hashHeader          = "$argon2id$v=19$m=%d,t=%d,p=1"
	// A stored hash with higher costs is damaged, and is not computed.
	maxKiB, maxPasses = 256 << 10, 16

	// maxHashing bounds the processor time and memory that sign-ins take from settlement. A request
	// waits at most hashWait for its turn.
	maxHashing = 2
	hashWait   = 10 * time.Second
)

var errDamagedHash = errors.New("the stored password hash is damaged")

// checkNewPassword refuses passwords that are short or trivial.
func checkNewPassword(field, password, login string) error {
	const remedy = "use a few unrelated words, or a password manager"
	letters := []rune(strings.ToLower(password))
	switch {
	case !utf8.ValidString(password) || len(letters) < MinPassword || len(letters) > MaxPassword:
		return fault.Bad(field, "", "the password must have 12 to 128 characters", remedy)
	case len(slices.Compact(slices.Sorted(slices.Values(letters)))) < 5, utf8.RuneCountInString(withoutCommonParts(string(letters), login)) < 5:
		return fault.Bad(field, "", "the password is too easy to guess", remedy)
	}
	return nil
}

func withoutCommonParts(password, login string) string {
	for _, common := range []string{"password", "meridian", "qwertyuiop", "qwerty", "1234567890", "123456789", "12345678", "123456", strings.ToLower(login)} {
		if len(common) > 2 {
			password = strings.ReplaceAll(password, common, "")
		}
	}
	return password
}

// hasher computes argon2id, a few at a time.
type hasher chan struct{}

func (h hasher) derive(ctx context.Context, password string, salt []byte, kib, passes uint32) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, hashWait)
	defer cancel()
	select {
	case h <- struct{}{}:
		defer func() { <-h }()
	case <-ctx.Done():
		return nil, fault.New(fault.Unavailable, "", "", "the server is busy with too many sign-ins", "try again in a minute")
	}
	// Keyboards differ in how they encode the same letters.
	return argon2.IDKey([]byte(norm.NFKC.String(password)), salt, passes, kib, 1, hashSize), nil
}

// hash returns a new hash in the PHC string format.
func (h hasher) hash(ctx context.Context, password string) (string, error) {
	salt := make([]byte, saltSize)
	rand.Read(salt)
	sum, err := h.derive(ctx, password, salt, hashKiB, hashPasses)
	b64 := base64.RawStdEncoding.EncodeToString
	return fmt.Sprintf(hashHeader+"$%s$%s", hashKiB, hashPasses, b64(salt), b64(sum)), err
}

// matches checks a password. It takes as long for an empty hash, which nothing matches, so that
// the time does not reveal which logins exist.
func (h hasher) matches(ctx context.Context, hash, password string) (bool, error) {
	if len(password) > MaxPassword*utf8.UTFMax {
		return false, nil
	}
	if hash == "" {
		_, err := h.hash(ctx, password)
		return false, err
	}
	var kib, passes uint32
	parts := strings.Split(hash, "$")
	if _, err := fmt.Sscanf(hash, hashHeader, &kib, &passes); err != nil || len(parts) != 6 || kib > maxKiB || passes < 1 || passes > maxPasses {
		return false, errDamagedHash
	}
	salt, badSalt := base64.RawStdEncoding.DecodeString(parts[4])
	want, badSum := base64.RawStdEncoding.DecodeString(parts[5])
	if badSalt != nil || badSum != nil {
		return false, errDamagedHash
	}
	got, err := h.derive(ctx, password, salt, kib, passes)
	return err == nil && subtle.ConstantTimeCompare(got, want) == 1, err
}
