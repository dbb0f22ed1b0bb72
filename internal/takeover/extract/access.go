package extract

import (
	"cmp"
	"encoding/hex"
	"fmt"
	"net"
	"net/netip"
	"strings"
	"time"

	"meridian/internal/pure/money"
	"meridian/internal/takeover/pack"
)

// subscription writes a subscription, without an address or a binding that Meridian could not use, and the old system's
// answer to its login. An answer that has only a reason is a reject.
func (x *extraction) subscription(s pack.Subscription, a pack.Access) {
	if s.Login == "" {
		x.leaveOut(s.Origin, s.Account, 0, "the login is empty")
		return
	}
	if _, err := netip.ParseAddr(s.Address); err != nil && s.Address != "" {
		x.changed(s.Origin, s.Account, "the fixed address %.60q is not an IP address, and is not carried over", s.Address)
		s.Address = ""
	} else if s.Address == "0.0.0.0" || strings.HasPrefix(s.Address, "255.255.255.") { // the NAS or the user chooses (RFC 2865, section 5.8)
		s.Address = ""
	}
	if typed := s.MAC; typed != "" {
		if s.MAC = parseMAC(typed); s.MAC == "" {
			x.changed(s.Origin, s.Account, "the caller id %.60q is not one MAC address, so the login is not bound", typed)
		}
	}
	if s.Password == "" && s.PasswordType != anyPassword && s.Status != "closed" {
		x.changed(s.Origin, s.Account, "the login has no password: set one, or identify the line by a login rule")
	}
	write(x, s)
	a.Origin, a.Login, a.Subscription, a.Address = s.Origin, s.Login, s.ID, s.Address
	x.answer(a)
}

// answer writes a row of access.csv.
func (x *extraction) answer(a pack.Access) {
	if a.Answer == "" && a.Reason != "" {
		a = pack.Access{Origin: a.Origin, Login: a.Login, Subscription: a.Subscription, Answer: pack.Reject, Reason: a.Reason}
	}
	if a.Answer = cmp.Or(a.Answer, pack.Accept); a.Login != "" {
		write(x, a)
	}
}

// parseMAC returns "" for a text that is not one MAC address.
func parseMAC(text string) string {
	mac, err := hex.DecodeString(strings.NewReplacer(":", "", "-", "", ".", "").Replace(text))
	if err != nil || len(mac) != 6 || isAddressOrNetwork(text) {
		return ""
	}
	return strings.ToUpper(net.HardwareAddr(mac).String())
}

// after adds a period as the package writes it. A month that is too short ends the period on its last day.
func (x *extraction) after(from time.Time, period string) time.Time {
	n, unit := 1, "month"
	_, _ = fmt.Sscan(period, &n, &unit) // an empty period is a month
	from, n = from.In(x.zone), max(n, 1)
	switch strings.TrimSuffix(unit, "s") {
	case "minute":
		return from.Add(time.Duration(n) * time.Minute)
	case "hour":
		return from.Add(time.Duration(n) * time.Hour)
	case "day":
		return bounded(from.AddDate(0, 0, n))
	case "year":
		n *= 12
	}
	end := from.AddDate(0, n, 0)
	if end.Day() != from.Day() {
		end = end.AddDate(0, 0, -end.Day())
	}
	return bounded(end)
}

// renewal is a service whose fee the old system takes from the balance.
type renewal struct {
	next   time.Time
	period string
	price  money.Amount
	ends   *time.Time // is lowered to the first fee that cannot be paid

	fullPrice money.Amount
	fullFrom  time.Time // the end of a discount, if it has one
}

// maxRenewals is how many fees of one account runOut follows. Money that lasts longer counts as endless.
const maxRenewals = 4000

// runOut finds when each service of an account stops for lack of money.
func (x *extraction) runOut(funds money.Amount, services ...renewal) {
	for range maxRenewals {
		var first *renewal
		for i := range services {
			if s := &services[i]; s.price > 0 && !s.next.IsZero() && (s.ends.IsZero() || s.next.Before(*s.ends)) &&
				(first == nil || s.next.Before(first.next)) {
				first = s
			}
		}
		if first != nil && !first.fullFrom.IsZero() && !first.next.Before(first.fullFrom) {
			first.price = first.fullPrice
		}
		switch {
		case first == nil:
			return
		case funds < first.price:
			*first.ends = first.next
		default:
			funds, first.next = funds-first.price, x.after(first.next, first.period)
		}
	}
}

// maxUnknown is how many payments of one unknown method are listed.
const maxUnknown = 100

// unknownMethod lists a payment whose method says nothing about where the money is.
func (x *extraction) unknownMethod(p pack.Payment, name string) {
	if x.unknown[name]++; x.unknown[name] <= maxUnknown {
		x.doubt(p.Origin, p.Account, p.Amount, "the payment method %.60q is unknown, and was read as other", name)
	} else {
		x.note("Only the first %d payments of an unknown method are listed.", maxUnknown)
	}
}

// classify sets a payment's method by the name that the site gave it. A method that has no name is listed by its code.
func (x *extraction) classify(p *pack.Payment, name, code string) {
	if p.Method = methodOf(name); p.Method == "" {
		p.Method = "other"
		x.unknownMethod(*p, cmp.Or(code, name))
	}
}
