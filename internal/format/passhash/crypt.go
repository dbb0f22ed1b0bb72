package passhash

import (
	"bytes"
	"crypto/md5" //nolint:gosec // the old system chose the algorithm
	"crypto/sha256"
	"crypto/sha512"
	"errors"
	"fmt"
	"hash"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/crypto/bcrypt"
)

// Limits on the work that one login may cost.
const (
	maxBcryptCost = 12
	maxRounds     = 1_000_000
)

const alphabet = "./0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz"

var (
	errCrypt = errors.New("not a crypt hash of DES, MD5 ($1$), bcrypt ($2a$, $2b$, $2y$) or SHA-2 ($5$, $6$)")
	errCost  = fmt.Errorf("the hash is too slow to check: the limits are bcrypt cost %d and %d rounds", maxBcryptCost, maxRounds)
)

// The order in which each scheme writes the bytes of its digest, the least significant first.
var (
	md5Order    = []byte{12, 6, 0, 13, 7, 1, 14, 8, 2, 15, 9, 3, 5, 10, 4, 11}
	sha256Order = []byte{20, 10, 0, 11, 1, 21, 2, 22, 12, 23, 13, 3, 14, 4, 24, 5, 25, 15, 26, 16, 6, 17, 7, 27, 8, 28, 18, 29, 19, 9, 30, 31}
	sha512Order = []byte{42, 21, 0, 1, 43, 22, 23, 2, 44, 45, 24, 3, 4, 46, 25, 26, 5, 47, 48, 27, 6, 7, 49, 28, 29, 8, 50, 51, 30, 9, 10, 52, 31,
		32, 11, 53, 54, 33, 12, 13, 55, 34, 35, 14, 56, 57, 36, 15, 16, 58, 37, 38, 17, 59, 60, 39, 18, 19, 61, 40, 41, 20, 62, 63}
)

func encoded(text string, length int) bool {
	return len(text) == length && strings.Trim(text, alphabet) == ""
}

// parseCrypt returns the check of a crypt(3) hash.
func parseCrypt(text string) (matches func(password []byte) bool, err error) {
	if encoded(text, 13) {
		return func(p []byte) bool { return equal(desCrypt(p, text[:2]), text[2:]) }, nil
	}
	parts, rounds := strings.Split(text, "$"), 5000
	if len(parts) == 5 && (parts[1] == "5" || parts[1] == "6") {
		number, named := strings.CutPrefix(parts[2], "rounds=")
		if rounds, err = strconv.Atoi(number); err != nil || !named || rounds < 1000 {
			return nil, errCrypt
		}
		parts = slices.Delete(parts, 2, 3)
	}
	if len(parts) != 4 || parts[0] != "" || len(parts[2]) > 16 {
		return nil, errCrypt
	}
	switch scheme, salt, sum := parts[1], []byte(parts[2]), parts[3]; {
	case rounds > maxRounds:
		return nil, errCost
	case scheme == "1" && encoded(sum, 22):
		return func(p []byte) bool { return equal(encode(md5Crypt(p, salt), md5Order), sum) }, nil
	case scheme == "5" && encoded(sum, 43):
		return func(p []byte) bool { return equal(encode(shaCrypt(sha256.New, p, salt, rounds), sha256Order), sum) }, nil
	case scheme == "6" && encoded(sum, 86):
		return func(p []byte) bool { return equal(encode(shaCrypt(sha512.New, p, salt, rounds), sha512Order), sum) }, nil
	case (scheme == "2a" || scheme == "2b" || scheme == "2y") && len(salt) == 2 && encoded(sum, 53):
		if cost, err := bcrypt.Cost([]byte(text)); err != nil {
			return nil, errCrypt
		} else if cost > maxBcryptCost {
			return nil, errCost
		}
		return func(p []byte) bool { return bcrypt.CompareHashAndPassword([]byte(text), p) == nil }, nil
	}
	return nil, errCrypt
}

func md5Crypt(password, salt []byte) []byte {
	input := slices.Concat(password, []byte("$1$"), salt, cycle(sumOf(md5.New, password, salt, password), len(password)))
	for n := len(password); n > 0; n >>= 1 {
		if n&1 == 1 {
			input = append(input, 0)
		} else {
			input = append(input, password[0])
		}
	}
	return stretch(md5.New, sumOf(md5.New, input), password, salt, 1000)
}

func shaCrypt(algorithm func() hash.Hash, password, salt []byte, rounds int) []byte {
	alternate := sumOf(algorithm, password, salt, password)
	input := slices.Concat(password, salt, cycle(alternate, len(password)))
	for n := len(password); n > 0; n >>= 1 {
		if n&1 == 1 {
			input = append(input, alternate...)
		} else {
			input = append(input, password...)
		}
	}
	sum := sumOf(algorithm, input)
	password = cycle(sumOf(algorithm, bytes.Repeat(password, len(password))), len(password))
	salt = cycle(sumOf(algorithm, bytes.Repeat(salt, 16+int(sum[0]))), len(salt))
	return stretch(algorithm, sum, password, salt, rounds)
}

// cycle repeats b up to n bytes.
func cycle(b []byte, n int) []byte { return bytes.Repeat(b, n/len(b)+1)[:n] }

// stretch is the loop that the MD5 and SHA-2 schemes share.
func stretch(algorithm func() hash.Hash, sum, password, salt []byte, rounds int) []byte {
	d := algorithm()
	for i := range rounds {
		first, last := sum, password
		if i%2 == 1 {
			first, last = last, first
		}
		d.Reset()
		d.Write(first)
		if i%3 != 0 {
			d.Write(salt)
		}
		if i%7 != 0 {
			d.Write(password)
		}
		d.Write(last)
		sum = d.Sum(sum[:0])
	}
	return sum
}

func encode(sum, order []byte) (out []byte) {
	var pending, bits uint
	for _, i := range order {
		pending |= uint(sum[i]) << bits
		for bits += 8; bits >= 6; bits -= 6 {
			out, pending = append(out, alphabet[pending&63]), pending>>6
		}
	}
	return append(out, alphabet[pending]) // no digest's length is a multiple of 3
}
