package trial

import (
	"regexp"
	"strings"

	"meridian/internal/pure/charging"
	"meridian/internal/pure/rating"
)

// rounded is a telephone number that a spreadsheet took for an amount: 4.91512E+11.
var rounded = regexp.MustCompile(`^\+?[0-9]([.,][0-9]+)?[eE]\+?[0-9]+$`)

// called returns an event's destination in the form that the component's prefixes know, as an edge node does.
// It warns whenever the destination leaves the event at the rate without a zone, or might mean another zone.
func (t *Trial) called(e *Event, v *version, component int) (string, bool) {
	if e.Zone != "" || !v.plan.Zoned(component) {
		return e.Destination, true
	}
	if rounded.MatchString(e.Destination) {
		t.faults.add(e.Line, "destination", e.Destination, "is a number that a spreadsheet has rounded", "format the column as text and export it again")
		return "", false
	}
	n, ok := v.plan.Number(e.Destination, component)
	if !ok && !strings.HasPrefix(e.Destination, "*") { // a service code such as *100#
		t.faults.add(e.Line, "destination", e.Destination, "is not a phone number", "write it like +4930123456, or name its zone in the column zone")
		return "", false
	}
	warn := func(kind, what, remedy string) {
		t.warnings.add(kind, t.faults.file, e.Line, "destination", e.Destination, what, remedy)
	}
	zone, priced := v.plan.Zone(component, n.Number)
	switch {
	case n.Doubt != "":
		what, remedy, _ := strings.Cut(n.Doubt, ": ")
		warn(remedy, what, remedy)
	case zone != 0 || !priced:
	case e.Destination == "":
		warn("no number", "is empty, so the rate without a zone applies", "fill in destination or zone")
	default:
		warn("no prefix", "matches no prefix, so the rate without a zone applies", "add its prefix to a zone if it should cost otherwise")
	}
	return n.Number, true
}

// payable is a session's total, rounded as what is to be paid. It includes what rated_by components have charged.
func payable(plan *rating.Plan, component int, s *charging.Session) string {
	if len(s.Others) == 0 {
		return plan.Payable(component, s.State).String()
	}
	shares := []rating.Share{{Component: component, State: s.State}}
	for _, other := range s.Others {
		shares = append(shares, rating.Share(other))
	}
	return plan.PayableOf(shares).String()
}
