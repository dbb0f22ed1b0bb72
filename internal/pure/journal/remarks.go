package journal

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// Remarks are what a usage record says beside its counters, from feature level 9 on. They are words in Ref, between
// the IPv6 addresses and the circuit. An older centre ignores them, because they are not addresses.
type Remarks struct {
	// Readdressed says that the session's addresses changed after the time Since. Former lists those that it had then.
	Readdressed bool
	Since       int64
	Former      []string

	OneWay    [][2]int64 // from and to of the intervals with traffic in one direction only
	Unbounded bool       // a condition of the overrun bound did not hold

	// From level 10 on.
	Given  []string // networks that the Access-Accept gave, and the NAS has not reported
	Routes string   // routed blocks and further prefixes that the NAS has reported, separated by commas
	Clock  Clock
	Origin Origin
}

// Origin says that a session continues one that other regions have rated, because its NAS has moved. That one has the
// same NAS and id.
type Origin struct {
	Start   int64  // of the session in the first region
	Records uint32 // that those regions have written; 0 if it continues none
}

// Networks lists Given and Routes.
func (m *Remarks) Networks() []string {
	return slices.Concat(m.Given, strings.FieldsFunc(m.Routes, func(r rune) bool { return r == ',' }))
}

// Append adds the remarks of a record that begins at from to its Ref.
func (m *Remarks) Append(ref string, from int64) string {
	if m.Readdressed {
		ref += " was=" + strings.Join(append([]string{strconv.FormatInt(m.Since, 10)}, m.Former...), ",")
	}
	if len(m.Given) > 0 {
		ref += " given=" + strings.Join(m.Given, ",")
	}
	if m.Routes != "" {
		ref += " routes=" + m.Routes
	}
	if m.Clock != (Clock{}) {
		ref += " clock=" + m.Clock.word()
	}
	if m.Origin.Records > 0 {
		ref += fmt.Sprintf(" origin=%d+%d", m.Origin.Start, m.Origin.Records)
	}
	separator := " one-way="
	for _, x := range m.OneWay {
		ref += fmt.Sprintf("%s%d+%d", separator, x[0]-from, x[1]-x[0])
		separator = ","
	}
	if m.Unbounded {
		ref += " bound=none"
	}
	return ref
}

// Remarks returns those of a usage record. A word that it cannot read is left out.
func (e *Entry) Remarks() (m Remarks) {
	if e.Usage == nil {
		return m
	}
	for word := range strings.FieldsSeq(e.Ref) {
		switch name, value, _ := strings.Cut(word, "="); name {
		case "was":
			parts := strings.Split(value, ",")
			if since, err := strconv.ParseInt(parts[0], 10, 64); err == nil {
				m.Readdressed, m.Since, m.Former = true, since, parts[1:]
			}
		case "given":
			m.Given = strings.Split(value, ",")
		case "routes":
			m.Routes = value
		case "clock":
			m.Clock = readClock(value)
		case "origin":
			if _, err := fmt.Sscanf(value, "%d+%d", &m.Origin.Start, &m.Origin.Records); err != nil {
				m.Origin = Origin{}
			}
		case "one-way":
			m.OneWay = readIntervals(value, e.Usage.From)
		case "bound":
			m.Unbounded = true
		}
	}
	return m
}

func readIntervals(list string, from int64) (intervals [][2]int64) {
	for text := range strings.SplitSeq(list, ",") {
		var offset, length int64
		if _, err := fmt.Sscanf(text, "%d+%d", &offset, &length); err == nil {
			intervals = append(intervals, [2]int64{from + offset, from + offset + length})
		}
	}
	return intervals
}
