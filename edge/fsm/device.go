package fsm

import (
	"net/netip"
	"strings"

	"meridian/edge/command"
)

// differ reports whether two values are both present and not the same.
func differ(a, b string) bool { return a != "" && b != "" && a != b }

// otherNAS reports whether two requests of one registered NAS come from different devices.
func otherNAS(a, b *command.Attributes) bool {
	if a == nil || b == nil {
		return false
	}
	return differ(a.NASIdentifier, b.NASIdentifier) || differ(a.NASIP, b.NASIP) || differ(a.NASIPv6, b.NASIPv6) || differ(a.Source, b.Source)
}

// sameStation reports whether two Calling-Station-Ids are present and name the same subscriber device.
func sameStation(a, b string) bool {
	return a != "" && b != "" && (a == b || stationKey(a) == stationKey(b))
}

// otherStation reports whether two Calling-Station-Ids are present and name different subscriber devices.
func otherStation(a, b string) bool { return a != "" && b != "" && !sameStation(a, b) }

// stationKey is the part of a Calling-Station-Id that stays the same when a device reconnects: a MAC address
// without separators in lower case, or an IP address without its UDP or TCP port.
func stationKey(station string) string {
	if mac, ok := bareMAC(station); ok {
		return mac
	}
	host := station
	if end := strings.LastIndexAny(station, "[="); end > 0 { // 192.0.2.1[4500] or 192.0.2.1=1194
		host = station[:end]
	}
	if addr, err := netip.ParseAddr(host); err == nil {
		return addr.Unmap().String()
	}
	if addr, err := netip.ParseAddrPort(station); err == nil {
		return addr.Addr().Unmap().String()
	}
	return station
}

// bareMAC accepts twelve hexadecimal digits, alone or in groups of two, four or six.
func bareMAC(s string) (string, bool) {
	var digits [12]byte
	n := 0
	for i := range len(s) {
		switch c := s[i]; {
		case (c == ':' || c == '-' || c == '.') && n%2 == 0:
		case n < len(digits) && (c >= '0' && c <= '9' || c|0x20 >= 'a' && c|0x20 <= 'f'):
			digits[n] = c | 0x20
			n++
		default:
			return "", false
		}
	}
	return string(digits[:]), n == len(digits)
}

// realPort reports whether a port names one line. Many NAS send 0 for every session.
func realPort(port string) bool { return port != "" && port != "0" }

// bareName is a user name without realm or domain, with ASCII letters in lower case.
func bareName(name string) string {
	name, _, _ = strings.Cut(name[strings.LastIndexByte(name, '\\')+1:], "@")
	return strings.Map(func(r rune) rune {
		if r >= 'A' && r <= 'Z' {
			return r + 'a' - 'A'
		}
		return r
	}, name)
}

// place is where a login or a session is: its NAS, the device behind that address, and its line.
type place struct {
	nas    string
	device *command.Attributes // nil = not known
	line
}

func (sess *Session) place() place {
	p := place{nas: sess.nas(), line: line{sess.CallingStation, sess.NASPort}}
	if sess.details != nil {
		p.device = &sess.details.Attributes
	}
	return p
}

// loginPlace is the session's place as its Access-Request gave it, if that is known.
func (sess *Session) loginPlace() place {
	p := sess.place()
	if sess.details != nil && sess.details.login != (line{}) {
		p.line = sess.details.login
	}
	return p
}

func (r *Reservation) place() place {
	p := place{nas: r.NAS, line: line{r.CallingStation, r.NASPort}}
	if r.details != nil {
		p.device = &r.details.Attributes
	}
	return p
}

func placeOf(c *command.Accounting) place {
	return place{nas: c.NAS, device: &c.Details.Attributes, line: line{c.CallingStation, c.NASPort}}
}

// beside reports whether two places are on the same NAS device and name no different subscriber devices.
func (p place) beside(q place) bool {
	return p.nas == q.nas && !otherNAS(p.device, q.device) && !otherStation(p.station, q.station)
}

// agrees reports whether no attribute that both places have differs.
func (p place) agrees(q place) bool { return p.beside(q) && !differ(p.port, q.port) }

// sameLine reports whether two places are one port, which carries one session at a time.
func (p place) sameLine(q place) bool { return realPort(p.port) && p.port == q.port && p.beside(q) }
