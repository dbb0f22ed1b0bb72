package vouchers

import (
	"crypto/rand"
	"fmt"
	"math/big"
	"strconv"
	"strings"

	"meridian/central/base/fault"
	"meridian/internal/pure/invariant"
	"meridian/internal/pure/region/local"
)

const codeDigits = 16

// longCodes reports whether a batch's codes are worth money to whoever finds them from a region's hashes.
func (b *Batch) longCodes() bool { return b.Region != "" && b.Hotspot == nil }

// newCode returns random digits in groups of four.
func newCode(long bool) string {
	groups := make([]string, codeDigits/4)
	if long {
		groups = make([]string, local.CodeDigits/4)
	}
	for i := range groups {
		n, err := rand.Int(rand.Reader, big.NewInt(10_000))
		invariant.Check(err == nil, "the system's random source does not fail: %v", err)
		groups[i] = fmt.Sprintf("%04d", n.Int64())
	}
	return strings.Join(groups, "-")
}

// hash returns the stored form of a code, which may have spaces, hyphens and Arabic-Indic digits.
func (s *service) hash(code string) ([]byte, error) {
	digits := local.Digits(code)
	if len(digits) != codeDigits && len(digits) != local.CodeDigits {
		return nil, fault.Bad("code", "", "a voucher's code has 16 or 20 digits", "check the code")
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
