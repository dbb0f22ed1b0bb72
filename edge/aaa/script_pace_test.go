package aaa

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"meridian/internal/pure/tariff"
)

// Scripts count in seconds, on a line too slow to wrap a counter in that time. So each is played again as a real router
// would: with reports five times as far apart, on a line of 1 Gbit/s, and with a last Stop that has no counters.

const realPace = 5

// atRealPace gives the script's offerings that speed and interval.
func atRealPace(offerings []any) []any {
	for _, o := range offerings {
		if o, ok := o.(*tariff.Offering); ok {
			o.Profile.UpBps, o.Profile.DownBps = 1e9, 1e9
			o.Profile.InterimSeconds *= realPace
			o.Reservation.TTLSeconds *= realPace
		}
	}
	return offerings
}

// stretch returns a step at the real pace. It is false for a check of something that the pace changes.
func (s *stage) stretch(op string, arguments []string) (_ []string, kept bool) {
	arguments = slices.Clone(arguments)
	times := func(v string) string { return strconv.FormatInt(realPace*s.number(v), 10) }
	switch op {
	case "sleep":
		arguments[0] = times(arguments[0])
	case "limit", "bound", "interval", "held", "owes":
		return nil, false
	case "charged":
		return arguments, !s.timed
	case "subscriber":
		s.timed = s.timed || arguments[1] == "minutes"
	}
	for i, a := range arguments {
		name, v, _ := strings.Cut(a, "=")
		if slices.Contains([]string{"time", "delay", "Acct-Session-Time", "Acct-Delay-Time"}, name) ||
			name == "clock" && len(v) <= 2 { // so few seconds are a delay, and no wrong clock
			arguments[i] = name + "=" + times(v)
		}
	}
	if op == "interim" || op == "stop" {
		s.lastReport = arguments
	}
	return arguments, true
}

// stopWithoutCounters ends the session of the last report five minutes later, which must cost nothing.
func (s *stage) stopWithoutCounters() {
	if s.lastReport == nil || s.timed {
		return
	}
	const minutes = 300
	var stop []string
	for _, a := range s.lastReport {
		switch name, v, _ := strings.Cut(a, "="); {
		case name == "time", name == "Acct-Session-Time":
			stop = append(stop, name+"="+strconv.FormatInt(s.number(v)+minutes, 10))
		case name != "in" && name != "out" && !strings.HasSuffix(name, "-Octets") && !strings.HasPrefix(name, "alc"):
			stop = append(stop, a)
		}
	}
	s.paced = false
	before := s.spentByAll()
	s.play("sleep", []string{strconv.Itoa(minutes)})
	s.play("stop", stop)
	s.want(s.spentByAll(), before)
}

// ownPace matches the cases that are about a certain speed, interval or timeout. TestALostStartAtARealInterval has those
// whose Start is lost.
var ownPace = regexp.MustCompile(
	`, Start lost$|^(Junos|Nokia|the first Stop is held up|the replaced one goes on for hours|more than the line can carry.*)$`)

// By the first interim update, the login's reservation has ended. Only the name or the Class then says whose it is.
func TestALostStartAtARealInterval(t *testing.T) {
	const lost, nobody = "login user=ann mac=A; sleep 300; interim id=a mac=A time=300 out=1MB ", "; charged ann 0; charged bob 0"
	const again = "; sleep 300; interim id=a mac=A time=600 out=2MB "
	playScripts(t, []script{
		{"its login", "generic", lost + "user=ann; charged ann 0.002"},
		{"its Class", "generic", lost + "user=ann@isp class=sub-ann/prepaid-volume@1; charged ann 0.002"},
		{"neither", "generic", lost + "user=ann@isp" + nobody},
		{"another's name", "generic", lost + "user=bob class=sub-ann/x@1" + again + "user=bob class=sub-ann/x@1" + nobody},
		{"another's Class", "generic", lost + "user=ann class=sub-bob/x@1" + nobody},
	})
}

// atBothPaces runs a case as it is written, and at the real pace.
func atBothPaces(t *testing.T, name string, run func(t *testing.T, paced bool) *stage) {
	t.Helper()
	t.Run(name, func(t *testing.T) { run(t, false) })
	if ownPace.MatchString(name) {
		return
	}
	t.Run(name+", at a real pace", func(t *testing.T) { run(t, true).stopWithoutCounters() })
}
