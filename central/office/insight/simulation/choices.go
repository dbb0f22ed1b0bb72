package simulation

import (
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"net"
	"net/netip"
	"time"

	"meridian/internal/setting/simtraffic"
)

// The habits of an account.
const (
	onTime = "on_time"
	late   = "late"
	never  = "never"
	// badLine pays on time. Its sessions drop, and carry little.
	badLine = "bad_line"
)

const (
	secondsPerDay = 86400
	daysPerMonth  = 30
	gigabyte      = 1_000_000_000
	// thrift is how many times less a subscriber uses who pays for usage alone.
	thrift = 10
	// badLineLoss is how many times less a bad line carries.
	badLineLoss = 5
	// window is how long before midnight a session may begin, in seconds. Usage that is over an hour old would be behind
	// the region's watermark, and count as an adjustment.
	window = 55 * 60
)

// day is a date, counted from 1 January 1970.
type day int64

func dateOf(t time.Time) day {
	return day(time.Date(t.Year(), t.Month(), t.Day(), 0, 0, 0, 0, time.UTC).Unix() / secondsPerDay)
}

func (d day) String() string { return time.Unix(int64(d)*secondsPerDay, 0).UTC().Format(time.DateOnly) }

// draw returns a number that depends on the seed and the arguments alone. It is not negative.
func (s *Simulation) draw(what, key string, d day) int64 {
	sum := sha256.Sum256(fmt.Appendf(nil, "%d/%s/%d/%s", s.Seed, what, d, key))
	return int64(binary.BigEndian.Uint64(sum[:]) >> 1) //nolint:gosec // 63 bits
}

// between draws a number from least to most.
func (s *Simulation) between(least, most int64, what, key string, d day) int64 {
	return least + s.draw(what, key, d)%(most-least+1)
}

func (s *Simulation) habit(a *account) string {
	if named := s.Habits[a.id]; named != "" {
		return named
	}
	switch n := s.between(0, 99, "habit", a.key, 0); {
	case n < s.NeverPercent:
		return never
	case n < s.NeverPercent+s.LatePercent:
		return late
	}
	return onTime
}

// payDay is when an account pays an invoice that is due on a day.
func (s *Simulation) payDay(a *account, due day) day {
	if s.habit(a) == late {
		return due + day(s.between(3, 25, "invoice", a.key, due))
	}
	return due - day(s.between(1, 10, "invoice", a.key, due))
}

// topUpDay is when a prepaid account tops up for a fee that is due on a day.
func (s *Simulation) topUpDay(a *account, due day) day {
	if s.habit(a) == late {
		return due + day(s.between(2, 9, "fee", a.key, due))
	}
	return due - day(s.between(1, 3, "fee", a.key, due))
}

// online reports whether a subscriber has a session on a day. Any 30 days in a row have SessionsPerMonth of them.
func (s *Simulation) online(login string, d day) bool {
	phase := s.between(0, daysPerMonth-1, "days", login, 0)
	return (int64(d)+phase)*s.SessionsPerMonth%daysPerMonth < s.SessionsPerMonth
}

// daysOnline counts the days with a session among some days that end with last.
func (s *Simulation) daysOnline(login string, last, days day) (n int64) {
	for d := last - days + 1; d <= last; d++ {
		if s.online(login, d) {
			n++
		}
	}
	return n
}

// session invents a subscriber's session in the last hour of a day, which ends at midnight in Unix seconds.
func (s *Simulation) session(login string, d day, midnight int64, thrifty bool) simtraffic.Session {
	bytes := s.GigabytesPerMonth * gigabyte / s.SessionsPerMonth / 100 / 100 *
		s.between(25, 175, "appetite", login, 0) * s.between(50, 150, "volume", login, d)
	if thrifty {
		bytes /= thrift
	}
	seconds := s.between(window*2/3, window-1, "length", login, d)
	line := sha256.Sum256([]byte(login))
	return simtraffic.Session{
		ID: d.String() + "-" + tag(login), Login: login, Seconds: seconds, Bytes: bytes,
		End:     midnight - s.between(1, window-seconds, "end", login, d),
		Station: net.HardwareAddr{2, line[0], line[1], line[2], line[3], line[4]}.String(),
		Address: netip.AddrFrom4([4]byte{100, 64 | line[5]>>2, line[6], line[7]}).String(), // RFC 6598
	}
}

// tag stands for a login in ids, which outlive the erasure of a customer.
func tag(login string) string {
	sum := sha256.Sum256([]byte(login))
	return fmt.Sprintf("%x", sum[8:16])
}
