// Package passhash checks passwords against the hashes that other systems stored. Meridian makes no such hashes.
package passhash

import (
	"crypto/md5"  //nolint:gosec // the old system chose the algorithm
	"crypto/sha1" //nolint:gosec // likewise
	"crypto/sha256"
	"crypto/sha512"
	"crypto/subtle"
	"encoding/base64"
	"encoding/hex"
	"errors"
	"fmt"
	"hash"
	"strings"

	"meridian/internal/pure/mschap"
)

// Types of hashes. Only Crypt and the types in salted have a salt.
const (
	NT    = "nt"
	MD5   = "md5"
	SHA1  = "sha1"
	SHA2  = "sha2" // SHA-224, SHA-256, SHA-384 or SHA-512, by length
	Crypt = "crypt"
	// Any is no hash: the old system accepted every password, as for a voucher whose name is its secret.
	Any = "any"
)

// salted returns the algorithm of a type whose value is the digest of password and salt, and then the salt.
func salted(kind string) func() hash.Hash {
	switch kind {
	case "smd5":
		return md5.New
	case "ssha":
		return sha1.New
	case "ssha224":
		return sha256.New224
	case "ssha256":
		return sha256.New
	case "ssha384":
		return sha512.New384
	case "ssha512":
		return sha512.New
	}
	return nil
}

const (
	maxText     = 256 // of a hash
	maxPassword = 128 // RFC 2865 section 5.2
)

// IsClear reports whether a password type means that the password is not hashed.
func IsClear(kind string) bool { return kind == "" || kind == "clear" }

// Hash is a hashed password. The zero value matches nothing.
type Hash struct {
	kind  string
	value string // the digest's bytes, or the text of crypt(3)
}

// Parse reads a digest in hexadecimal or base64, or a text of crypt(3). Its errors never quote the hash.
func Parse(kind, text string) (Hash, error) {
	if text = strings.TrimSpace(text); len(text) > maxText {
		return Hash{}, errors.New("the hash is too long")
	}
	sum, err := hex.DecodeString(strings.TrimPrefix(strings.ToLower(text), "0x"))
	if err != nil {
		sum, err = base64.StdEncoding.DecodeString(text)
	}
	switch kind {
	case Any:
		return Hash{kind: Any}, nil
	case Crypt:
		if _, err := parseCrypt(text); err != nil {
			return Hash{}, err
		}
		return Hash{kind, text}, nil
	case NT, MD5, SHA1, SHA2:
		if h := (Hash{kind, string(sum)}); err == nil && len(h.digest(nil)) == len(sum) && len(sum) > 0 {
			return h, nil
		}
		return Hash{}, fmt.Errorf("not an unsalted %s hash in hexadecimal or base64", kind)
	}
	switch algorithm := salted(kind); {
	case algorithm == nil:
		return Hash{}, errors.New("the password type is not clear, nt, md5, sha1, sha2, crypt, smd5, ssha, ssha224, ssha256, ssha384, ssha512 or any")
	case err != nil || len(sum) <= algorithm().Size():
		return Hash{}, fmt.Errorf("not a %s hash with its salt in hexadecimal or base64", kind)
	}
	return Hash{kind, string(sum)}, nil
}

// Bytes is what is stored in place of the password. It begins with NUL, which no password contains.
func (h Hash) Bytes() []byte { return []byte("\x00" + h.kind + ":" + h.value) }

// Stored reverses Bytes. It returns false for a clear password.
func Stored(stored []byte) (Hash, bool) {
	if len(stored) == 0 || stored[0] != 0 {
		return Hash{}, false
	}
	kind, value, _ := strings.Cut(string(stored[1:]), ":")
	return Hash{kind, value}, true
}

// NT returns the NT hash, which MS-CHAPv2 needs, or nil if the hash is of another type.
func (h Hash) NT() []byte {
	if h.kind != NT {
		return nil
	}
	return []byte(h.value)
}

// Slow reports whether Matches may take milliseconds.
func (h Hash) Slow() bool { return h.kind == Crypt }

// MatchesAll reports whether the type is Any.
func (h Hash) MatchesAll() bool { return h.kind == Any }

// Matches reports whether the hash is of this password.
func (h Hash) Matches(password []byte) bool {
	if h.MatchesAll() {
		return true
	}
	if len(password) == 0 || len(password) > maxPassword || h.value == "" {
		return false
	}
	if h.kind == Crypt {
		matches, err := parseCrypt(h.value)
		return err == nil && matches(password)
	}
	if algorithm := salted(h.kind); algorithm != nil {
		size := min(algorithm().Size(), len(h.value))
		return equal(sumOf(algorithm, password, []byte(h.value[size:])), h.value[:size])
	}
	return equal(h.digest(password), h.value)
}

func equal(a []byte, b string) bool { return subtle.ConstantTimeCompare(a, []byte(b)) == 1 }

// digest hashes a password the way h was hashed. It returns nil if it cannot.
func (h Hash) digest(password []byte) []byte {
	switch h.kind {
	case NT:
		if nt, err := mschap.NTHash(string(password)); err == nil {
			return nt[:]
		}
	case MD5:
		return sumOf(md5.New, password)
	case SHA1:
		return sumOf(sha1.New, password)
	case SHA2:
		for _, algorithm := range []func() hash.Hash{sha256.New, sha512.New, sha256.New224, sha512.New384} {
			if algorithm().Size() == len(h.value) {
				return sumOf(algorithm, password)
			}
		}
	}
	return nil
}

func sumOf(algorithm func() hash.Hash, parts ...[]byte) []byte {
	d := algorithm()
	for _, part := range parts {
		d.Write(part)
	}
	return d.Sum(nil)
}
