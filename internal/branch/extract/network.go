package extract

import (
	"encoding/hex"
	"net"
	"net/netip"
	"strings"

	"meridian/internal/branch/pack"
	"meridian/internal/money"
)

func isAddressOrNetwork(text string) bool {
	_, notAddress := netip.ParseAddr(text)
	_, notNetwork := netip.ParsePrefix(text)
	return notAddress == nil || notNetwork == nil
}

// subscription writes a subscription, without an address or a binding that Meridian could not use.
func (x *extraction) subscription(s pack.Subscription) {
	if s.Login == "" {
		x.leaveOut(s.Origin, s.Account, 0, "the login is empty")
		return
	}
	if _, err := netip.ParseAddr(s.Address); err != nil && s.Address != "" {
		x.changed(s.Origin, s.Account, "the fixed address %.60q is not an IP address, and is not carried over", s.Address)
		s.Address = ""
	} else if strings.HasPrefix(s.Address, "255.255.255.") { // the NAS or the user chooses (RFC 2865, section 5.8)
		s.Address = ""
	}
	if s.MAC != "" {
		mac, err := hex.DecodeString(strings.Map(func(r rune) rune {
			if r == ':' || r == '-' || r == '.' {
				return -1
			}
			return r
		}, s.MAC))
		if err != nil || len(mac) != 6 || isAddressOrNetwork(s.MAC) {
			x.changed(s.Origin, s.Account, "the caller id %.60q is not one MAC address, so the login is not bound", s.MAC)
			mac = nil
		}
		s.MAC = strings.ToUpper(net.HardwareAddr(mac).String())
	}
	if s.Password == "" && s.Status != "closed" {
		x.changed(s.Origin, s.Account, "the login has no password: set one, or identify the line by a login rule")
	}
	write(x, s)
}

// kbps reads bits per second, with k, M or G.
func kbps(text string) (int64, bool) {
	text = strings.ToLower(text)
	digits := strings.TrimRight(text, "kmg")
	divisor := map[string]int64{"": 1e9, "k": 1e6, "m": 1e3, "g": 1}[text[len(digits):]]
	millionths, err := money.Parse(digits)
	if err != nil || divisor == 0 || millionths < 0 {
		return 0, false
	}
	return max(int64(millionths)/divisor, min(int64(millionths), 1)), true // 0 would mean no limit
}

// rateLimit reads MikroTik's rx/tx, where the router receives the upload. It drops the burst values.
func rateLimit(text string) (down, up int64, ok bool) {
	rate, _, _ := strings.Cut(strings.TrimSpace(text), " ")
	rx, tx, both := strings.Cut(rate, "/")
	if !both {
		tx = rx
	}
	up, upOK := kbps(rx)
	down, downOK := kbps(tx)
	return down, up, upOK && downOK
}
