//meridian:norace

package cgnat

import (
	"fmt"
	"net/netip"
	"strings"
	"testing"
	"time"

	"meridian/central/office/platform/projection/natlog"
)

func clock(text string) time.Time {
	t, _ := time.Parse(time.DateTime, "2026-03-10 "+(text + ":00")[:8])
	return t
}

// reports reads events such as "10:00 + a" of the ports 2048 to 2559. The signs are + allocated, - released, = held,
// * all released and . session ended. A holder in capitals has a RADIUS session.
func reports(text string) (events []natlog.Event) {
	for report := range strings.SplitSeq(text, ", ") {
		f := strings.Fields(report)
		e := natlog.Event{At: clock(f[0]), Private: f[2], FirstPort: 2048, LastPort: 2559, Seq: int64(len(events)),
			Op: map[string]int{"+": natlog.Allocated, "-": natlog.Released, "=": natlog.Held, "*": natlog.Released, ".": natlog.Ended}[f[1]]}
		if f[1] == "*" || f[1] == "." {
			e.FirstPort, e.LastPort = 0, 0
		}
		if f[2] < "a" {
			e.SessionID = f[2]
		}
		events = append(events, e)
	}
	return events
}

func summary(found []NATTranslation) string {
	var parts []string
	for _, t := range found {
		parts = append(parts, fmt.Sprint(t.Private, t.Doubts))
	}
	return strings.Join(parts, " ")
}

func TestBlocks(t *testing.T) {
	for _, c := range []struct{ reports, at, want string }{
		{"10:00 + a, 10:30 - a", "10:15", "a[]"},
		{"10:00 + a, 10:30 - a", "10:31", ""},
		{"10:00 + a, 10:30 - a", "09:59", ""},
		{"10:00 + a, 10:30 - a", "09:59:50", "a[near_boundary]"},
		{"10:00 + a, 10:30 - a", "10:00:30", "a[near_boundary]"},
		{"10:00 + a, 10:30 - a", "10:29:30", "a[near_boundary]"},
		{"10:00 + a, 10:30 - a, 10:30 + b", "10:30:10", "a[near_boundary] b[near_boundary]"},
		{"10:00 + a, 10:30 + b, 10:30:02 - a, 11:00 - b", "10:15", "a[]"},
		{"10:00 + a, 10:30 + b, 10:30:02 - a, 11:00 - b", "10:45", "b[]"},
		{"10:00 + a, 11:00 + b", "10:45", "a[release_lost]"},
		{"10:00 + a, 11:00 + b, 12:00 - b", "11:30", "b[]"},
		{"10:00 + a, 11:00 + b, 12:00 - b", "12:30", ""},
		{"10:00 + a, 11:00 + a", "10:45", "a[release_lost]"},
		{"10:00 + a, 11:00 - b", "10:45", "a[release_lost] b[allocation_lost]"},
		{"10:00 + a, 10:20 + b, 10:40 - b, 11:00 - a", "10:30", "a[release_lost] b[]"},
		{"10:00 + a, 10:20 + b, 10:40 - b, 11:00 * a", "10:30", "b[]"},
		{"10:00 + a, 10:30 - a, 12:00 - b", "10:15", "a[]"},
		{"10:00 + a, 10:30 - a, 12:00 - b", "11:00", "b[allocation_lost]"},
		{"10:00 + a, 10:30 * a", "10:15", "a[]"},
		{"10:00 + a, 10:30 - a, 11:00 * a", "11:00", ""},
		{"10:00 + A", "10:15", "A[not_reported_since]"},
		{"10:00 + A, 10:20 = A", "10:15", "A[]"},
		{"10:00 + A, 10:20 + A", "10:15", "A[]"},
		{"10:20 = A", "10:15", "A[allocation_lost]"},
		{"10:00 + A, 10:30 . A", "10:15", "A[release_lost]"},
		{"10:00 + A, 10:30 . A", "10:31", ""},
		{"10:00 + A, 10:29:59 . A, 10:30 - A", "10:15", "A[]"},
	} {
		if got := summary(Blocks(reports(c.reports), 2559, clock(c.at))); got != c.want {
			t.Errorf("%s; at %s: %q, want %q", c.reports, c.at, got, c.want)
		}
	}
	events := reports("10:00 + a, 10:30 - a")
	events[1].LastPort, events[1].Private = 0, ""
	if got := summary(Blocks(events, 2559, clock("10:15"))) + summary(Blocks(events, 2560, clock("10:15"))); got != "a[]" {
		t.Errorf("with a release that has only the first port: %q", got)
	}
	events[0].LastPort = 0
	if got := summary(Blocks(events, 2559, clock("10:15"))); got != "a[block_size_unknown]" {
		t.Errorf("without a last port: %q", got)
	}
}

func TestStretch(t *testing.T) {
	for _, c := range []struct {
		spans  string // ! is a break
		until  int64
		timely bool
		want   Doubt
	}{
		{"10:00-10:01 10:01-10:20", 0, true, ""},
		{"10:00-10:01 10:01-10:20 10:20!10:21", 0, true, ""},
		{"10:00-10:01 10:01-10:14", 0, true, Silent},
		{"10:00-10:01 10:01!10:02 10:02-10:20", 0, true, Gap},
		{"10:00-10:01 10:02-10:20", 0, true, Gap},
		{"10:00-10:01 10:00-10:01 10:01-10:20", 0, true, ""},
		{"15:00-15:01 15:01-15:02", 0, false, Silent},
		{"15:00-15:01 15:01-15:02 15:02!15:03", 2, false, ""},
		{"15:00-15:01 15:01!15:01 15:01-15:02", 3, false, Gap},
		{"", 2, false, Gap},
	} {
		s := Stretch{From: natlog.Event{At: clock("10:00"), Seq: 1, Timely: c.timely}}
		if c.until > 0 {
			s.Until = &natlog.Event{Seq: c.until}
		}
		var spans []natlog.Span
		for i, text := range strings.Fields(c.spans) {
			spans = append(spans, natlog.Span{Seq: int64(i + 1), From: clock(text[:5]), To: clock(text[6:]), Unbroken: text[5] == '-'})
		}
		if got := s.Judge(spans, clock("10:15")); got != c.want {
			t.Errorf("%+v: %q", c, got)
		}
	}
}

// FuzzRule wants every valid rule to give each of its ports to one private address, in both directions.
func FuzzRule(f *testing.F) {
	f.Add("100.64.0.0/25", "203.0.113.5", uint16(0), uint16(504), uint16(0), uint32(7))
	f.Add("100.64.0.1 - 100.64.3.254", "203.0.113.0/27", uint16(2000), uint16(1000), uint16(32), uint32(1021))
	f.Add("0.0.0.0/0", "0.0.0.0/0", uint16(65535), uint16(1), uint16(0), uint32(1<<32-1))
	f.Add("::/0", "-", uint16(1), uint16(0), uint16(9), uint32(0))
	f.Fuzz(func(t *testing.T, private, public string, first, ports, shared uint16, n uint32) {
		r := NATRule{Private: private, Public: public, FirstPort: int(first), Ports: int(ports), SharedBy: int(shared)}
		if r.complete(clock("09:00")) != nil {
			return
		}
		inside := parseAddresses(r.Private)
		i := int64(n) % inside.count
		ip, port := netip.MustParseAddr(r.used().at(i/int64(r.SharedBy))), r.FirstPort+int(i%int64(r.SharedBy)+1)*r.Ports-1
		if got := summary(r.Translate(ip, port, clock("10:00"))); got != inside.at(i)+"[]" || port >= allPorts || !r.clashes(&r) {
			t.Errorf("%+v: %s port %d is of %q, want %s", r, ip, port, got, inside.at(i))
		}
	})
}
