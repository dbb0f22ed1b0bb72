package oldreply

import (
	"fmt"
	"math/big"
	"slices"
	"strings"

	"meridian/internal/pure/money"
)

// RateLimit is the Key of MikroTik's attribute for speeds.
const RateLimit = "mikrotik-rate-limit"

// SpeedAttributes lists the pairs of attributes for download and upload, with the unit of their values.
func SpeedAttributes() [][3]string {
	return [][3]string{
		{"wispr-bandwidth-max-down", "wispr-bandwidth-max-up", ""},
		{"huawei-output-average-rate", "huawei-input-average-rate", ""},
		{"ascend-xmit-rate", "ascend-data-rate", ""},
		{"chillispot-bandwidth-max-down", "chillispot-bandwidth-max-up", "k"},
		{"coovachilli-bandwidth-max-down", "coovachilli-bandwidth-max-up", "k"},
		{"pppd-downstream-speed-limit", "pppd-upstream-speed-limit", "k"},
		{"rp-downstream-speed-limit", "rp-upstream-speed-limit", "k"},
		{"zte-rate-ctrl-scr-down", "zte-rate-ctrl-scr-up", "k"},
		{"huawei-output-peak-rate", "huawei-input-peak-rate", ""},
	}
}

// Bps reads bits per second, with k, M or G.
func Bps(text string) (int64, bool) {
	text = strings.ToLower(text)
	digits := strings.TrimRight(text, "kmg")
	factor := map[string]int64{"": 1, "k": 1e3, "m": 1e6, "g": 1e9}[text[len(digits):]]
	millionths, err := money.Parse(digits)
	if err != nil || factor == 0 || millionths < 0 {
		return 0, false
	}
	bps, err := money.MulDiv(int64(millionths), factor, 1e6, money.HalfUp)
	return bps, err == nil
}

// Rates reads MikroTik's rx/tx, where the router receives the upload. One rate alone is for both directions.
func Rates(text string) (down, up int64, ok bool) {
	rx, tx, both := strings.Cut(text, "/")
	if !both {
		tx = rx
	}
	up, upOK := Bps(rx)
	down, downOK := Bps(tx)
	return down, up, upOK && downOK
}

// share writes a rate as a placeholder for a share of a speed.
func share(placeholder string, rate, speed int64) string {
	if rate == speed {
		return "{" + placeholder + "}"
	}
	if rate == 0 || speed == 0 {
		return fmt.Sprint(rate)
	}
	ratio := big.NewRat(rate, speed)
	percent := new(big.Rat).Mul(ratio, big.NewRat(100, 1))
	if percent.IsInt() && rate/10 < speed {
		return fmt.Sprintf("{%s %s%%}", placeholder, percent.RatString())
	}
	return fmt.Sprintf("{%s %s}", placeholder, ratio)
}

func (p Pair) speedTemplate(down, up int64) (Pair, bool) {
	for _, names := range SpeedAttributes() {
		direction := slices.Index(names[:2], p.Key())
		if direction < 0 {
			continue
		}
		placeholder, speed := "down", down
		if direction == 1 {
			placeholder, speed = "up", up
		}
		if names[2] == "k" {
			placeholder += "_kbit"
		}
		rate, ok := Bps(p.Value + names[2])
		return Pair{p.Name, share(placeholder, rate, speed)}, ok && (speed > 0 || rate == 0)
	}
	return p, false
}

// rewriteRates rewrites the fields of a Mikrotik-Rate-Limit that are rates: the limit, the burst, its threshold, and
// after the burst's time and the priority the guaranteed rate.
func rewriteRates(value string, write func(down, up int64) string) (string, bool) {
	fields := strings.Fields(value)
	for i, field := range fields {
		if i == 3 || i == 4 {
			continue
		}
		down, up, ok := Rates(field)
		if !ok {
			return value, false
		}
		fields[i] = write(down, up)
	}
	return strings.Join(fields, " "), len(fields) > 0
}

func rateTemplate(value string) (string, bool) {
	limit, _, _ := strings.Cut(strings.TrimSpace(value), " ")
	speedDown, speedUp, _ := Rates(limit)
	return rewriteRates(value, func(down, up int64) string { // a plan's speed is in whole kbit/s
		return share("up_rate", up, speedUp/1000*1000) + "/" + share("down_rate", down, speedDown/1000*1000)
	})
}

// Normal returns the pair with its rates in bit/s, so that 10M equals 10000k. It reports false for a speed of zero,
// which means the same as no attribute.
func (p Pair) Normal() (Pair, bool) {
	if p.Key() == RateLimit {
		p.Value, _ = rewriteRates(p.Value, func(down, up int64) string { return fmt.Sprint(up, "/", down) })
		return p, p.Value != "0/0"
	}
	_, zero := p.speedTemplate(0, 0)
	return p, !zero
}
