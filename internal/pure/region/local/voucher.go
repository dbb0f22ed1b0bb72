package local

import (
	"crypto/pbkdf2"
	"crypto/sha256"
	"encoding/hex"
	"strings"
	"unicode"

	"meridian/internal/pure/feed"
	"meridian/internal/pure/invariant"
	"meridian/internal/pure/money"
)

// Actions on vouchers that are bound to a region. Only that region decides who gets one.
const (
	// Voucher redeems the code in Data. The region lends the value until the centre has made it a payment. The code
	// stays in the entry: it is spent, and it proves to the centre that the region saw the card.
	Voucher Kind = "voucher"
	// VoucherClaim keeps the voucher with the serial number Target for Account, whom the centre then pays.
	VoucherClaim Kind = "voucher_claim"
)

// Settings of a bound batch. The key is its number.
const (
	BatchSetting feed.SettingKind = "voucher_batch" // Batch
	GoneSetting  feed.SettingKind = "voucher_gone"  // Gone
)

// ClaimQuery asks a region for a VoucherClaim. The subject is the Action in JSON, and the answer is Claimed or a Refusal.
const (
	ClaimQuery = "voucher_claim"
	Claimed    = "claimed"
)

// Refusals of a voucher.
const (
	VoucherUnknown  Refusal = "voucher_unknown"
	VoucherGone     Refusal = "voucher_gone"  // redeemed or blocked
	VoucherYours    Refusal = "voucher_yours" // redeemed for this account
	VoucherExpired  Refusal = "voucher_expired"
	VoucherCurrency Refusal = "voucher_currency"
)

// CodeDigits is the length of a bound voucher's code. It is longer than the centre's, because whoever runs a node can
// search for codes that fit the hashes.
const CodeDigits = 20

// Batch is what a region holds of a batch.
type Batch struct {
	Amount   int64          `json:"amount"` // micro-units
	Currency money.Currency `json:"currency"`
	Until    int64          `json:"until"`  // Unix seconds
	Hashes   []string       `json:"hashes"` // in the order of the serial numbers
}

// Gone has a bit for each voucher of a batch that the centre knows as redeemed or blocked.
type Gone struct {
	Bits []byte `json:"bits"`
}

// Has reports whether the voucher at a position, from 1, is gone.
func (g *Gone) Has(position int) bool {
	return position/8 < len(g.Bits) && g.Bits[position/8]&(1<<(position%8)) != 0
}

// Add marks the voucher at a position as gone.
func (g *Gone) Add(position int) {
	g.Bits = append(g.Bits, make([]byte, max(position/8+1-len(g.Bits), 0))...)
	g.Bits[position/8] |= 1 << (position % 8)
}

// Digits returns a code as it was typed without spaces and hyphens, and with Arabic-Indic digits replaced. It returns ""
// if anything else is in it.
func Digits(code string) string {
	digits := strings.Map(func(r rune) rune {
		switch {
		case r == '-' || unicode.IsSpace(r):
			return -1
		case r >= '٠' && r <= '٩':
			return r - '٠' + '0'
		}
		return r
	}, code)
	if strings.Trim(digits, "0123456789") != "" {
		return ""
	}
	return digits
}

// CodeHash is what a region holds of a code. It takes about 0.1 ms.
func CodeHash(region, code string) string {
	sum, err := pbkdf2.Key(sha256.New, code, []byte("meridian/voucher/"+region), 256, 16)
	invariant.Check(err == nil, "hash a code: %v", err)
	return hex.EncodeToString(sum)
}
