package vouchers

import (
	"crypto/rand"
	"fmt"
	"math/big"
	"strconv"
	"strings"
	"unicode"

	"meridian/central/fault"
	"meridian/internal/invariant"
)

const codeDigits = 16

// newCode returns random digits in groups of four.
func newCode() string {
	n, err := rand.Int(rand.Reader, big.NewInt(1e16))
	invariant.Check(err == nil, "the system's random source does not fail: %v", err)
	d := fmt.Sprintf("%0*d", codeDigits, n.Int64())
	return d[:4] + "-" + d[4:8] + "-" + d[8:12] + "-" + d[12:]
}

// hash returns the stored form of a code, which may have spaces, hyphens and Arabic-Indic digits.
func (s *service) hash(code string) ([]byte, error) {
	digits := strings.Map(func(r rune) rune {
		switch {
		case r == '-' || unicode.IsSpace(r):
			return -1
		case r >= '٠' && r <= '٩':
			return r - '٠' + '0'
		}
		return r
	}, code)
	if len(digits) != codeDigits || strings.Trim(digits, "0123456789") != "" {
		return nil, fault.Bad("code", "", "a voucher's code has 16 digits", "check the code")
	}
	return s.DataKey.Sum("voucher", []byte(digits))
}

func serialNumber(batch, seq int64) string { return fmt.Sprintf("%d-%04d", batch, seq) }

// parseSerial returns zeros, which no voucher has, for what is not a serial number.
func parseSerial(serial string) (batch, seq int64) {
	first, second, _ := strings.Cut(serial, "-")
	batch, err1 := strconv.ParseInt(first, 10, 64)
	seq, err2 := strconv.ParseInt(second, 10, 64)
	if err1 != nil || err2 != nil {
		return 0, 0
	}
	return batch, seq
}
