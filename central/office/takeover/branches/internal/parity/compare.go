package parity

import (
	"fmt"
	"net/netip"
	"slices"
	"time"

	"meridian/central/office/sales/changes/moves"
	"meridian/internal/format/passhash"
	"meridian/internal/pure/region/loginrule"
	"meridian/internal/takeover/shadow"
)

// Sources of an old answer.
const (
	Rules  = "rules"  // the package's access.csv
	Log    = "log"    // the old server's authentication log
	Asked  = "asked"  // the old server, asked with the package's password
	Shadow = "shadow" // the old server's answer to a real login that a region has proxied
)

// Values of a Difference.
const (
	Accept    = "accept"
	Reject    = "reject"
	Never     = "never"
	Unlimited = "unlimited"
	Unknown   = "unknown"
)

const (
	day = 24 * 3600
	// MaxAge is how long before the extract an answer still counts. Beside the package's own, it counts for one day.
	MaxAge = 31 * day * time.Second
	// sameEnd is how far two ends may be apart: a calendar fee moves to the nearest midnight.
	sameEnd = day / 2
)

// Old is one answer of the old system. Times are Unix seconds.
type Old struct {
	Source       string `json:"Source"`
	Login        string `json:"Login"`
	Subscription string `json:"Subscription"`
	Reason       string `json:"Reason"`
	Address      string `json:"Address"`
	MAC          string `json:"MAC"`
	At           int64  `json:"At"`
	EndsAt       int64  `json:"EndsAt"`
	DownKbps     int64  `json:"DownKbps"`
	UpKbps       int64  `json:"UpKbps"`
	Accepted     bool   `json:"Accepted"`
	SpeedUnknown bool   `json:"SpeedUnknown"`
	InRealm      bool   `json:"InRealm"`

	// These are set for an answer whose whole reply was seen. NAS is empty if the server was asked.
	NAS    string `json:"NAS,omitempty"`
	Route  string `json:"Route,omitempty"`
	Method string `json:"Method,omitempty"`
	Reply  string `json:"Reply,omitempty"`
	Whole  bool   `json:"Whole,omitempty"`
	NotPPP bool   `json:"NotPPP,omitempty"`
	Shared bool   `json:"-"` // it may be about another branch of the region
}

// Difference is one way in which Meridian would answer a login otherwise.
type Difference struct {
	Cause, Old, New, Reason string
	Sources, NAS            []string
}

// Compare returns the differences between a login's old answers and a service that Forecast has seen, one for each
// cause. s is nil if Meridian would not have the login. lastPayment is the account's. compared is false if no answer counts.
func Compare(s *Service, answers []Old, extracted, lastPayment int64) (list []Difference, compared bool) {
	for i := 0; s != nil && i < len(s.Known); i++ {
		list = merge(list, s.Known[i], Rules)
	}
	for i := range answers {
		old := &answers[i]
		if outdated(old, answers, extracted, lastPayment) {
			continue
		}
		compared = true
		for _, d := range s.differences(old) {
			d.Reason = old.Reason
			list = merge(list, d, old.Source)
		}
	}
	if slices.ContainsFunc(list, func(d Difference) bool { return d.Cause == Admitted }) { // it explains the refusals
		list = slices.DeleteFunc(list, func(d Difference) bool { return d.Cause == Refused })
	}
	return list, compared
}

// merge adds a difference, or only its source and its NAS if the list has it.
func merge(list []Difference, d Difference, source string) []Difference {
	at := slices.IndexFunc(list, func(x Difference) bool {
		return x.Cause == d.Cause && (d.Cause != Reply || x.Old == d.Old && x.New == d.New)
	})
	if at < 0 {
		at, list = len(list), append(list, d)
	}
	union := func(a []string, b ...string) []string {
		return slices.Compact(slices.Sorted(slices.Values(slices.Concat(a, b))))
	}
	list[at].Sources, list[at].NAS = union(list[at].Sources, source), union(list[at].NAS, d.NAS...)
	return list
}

// takes reports whether Meridian can check the service's password by a method.
func (s *Service) takes(method string) bool {
	switch method {
	case shadow.CHAP:
		return passhash.IsClear(s.PasswordType) || s.PasswordType == passhash.Any
	case shadow.MSCHAP2:
		return passhash.IsClear(s.PasswordType) || s.PasswordType == passhash.NT
	}
	return method != shadow.MSCHAP1
}

// outdated reports whether something that happened later explains an answer that was seen.
func outdated(old *Old, all []Old, extracted, lastPayment int64) bool {
	if old.Source == Rules {
		return false
	}
	if old.At < extracted-int64(MaxAge/time.Second) || !old.Accepted && old.At < lastPayment {
		return true
	}
	return slices.ContainsFunc(all, func(other Old) bool {
		switch {
		case other.Source == Rules:
			return old.At < extracted-day
		case other.Accepted == old.Accepted:
			return false
		case old.Accepted:
			return other.At > old.At+day
		}
		return other.At > old.At || old.Source != Asked && other.At >= old.At-day // a mistyped password
	})
}

// refusal returns the cause for which Meridian would refuse a login at a time, or "".
func (s *Service) refusal(at int64, mac string) string {
	switch mac = loginrule.ParseMAC(mac); {
	case s == nil:
		return Missing
	case s.EndsAt != 0 && at >= s.EndsAt:
		return Ended
	case s.Barred, at < s.StartsAt:
		return Blocked
	case s.Suspended, s.stops != 0 && at >= s.stops:
		return Unpaid
	case s.NoPassword:
		return Password
	case mac != "" && s.MAC != "" && mac != loginrule.ParseMAC(s.MAC):
		return Device
	}
	return ""
}

func (s *Service) differences(old *Old) (list []Difference) {
	switch why := s.refusal(old.At, old.MAC); {
	case why != "" && (!old.Accepted || why == Missing && old.InRealm):
		return nil
	case why == Missing && old.Shared:
		return []Difference{{Cause: OtherBranch, Old: Accept, New: Reject}}
	case why != "":
		return []Difference{{Cause: why, Old: Accept, New: Reject}}
	case !old.Accepted && (old.Source == Log || old.Source == Shadow):
		return []Difference{{Cause: Refused, Old: Reject, New: Accept}}
	case !old.Accepted:
		return []Difference{{Cause: Admitted, Old: Reject, New: Accept}}
	}
	if !s.takes(old.Method) {
		list = append(list, Difference{Cause: Method, Old: old.Method, New: Reject})
	}
	if old.Whole {
		list = append(list, s.Reply.compareSeen(old)...)
	}
	// A reply may have its speed in an unknown attribute, for the time of day, and an address from a pool.
	exact, p := old.Source == Rules, &s.Offering.Profile
	down, up := p.DownBps/1000, p.UpBps/1000
	switch {
	case old.SpeedUnknown && down+up == 0 && s.Reply.shapes: // its attributes set the speed, as before
	case old.SpeedUnknown && down+up == 0:
		list = append(list, Difference{Cause: Speed, Old: Unknown, New: Unlimited})
	case old.SpeedUnknown: // a person has chosen the offering
		list = append(list, Difference{Cause: SpeedUnknown, Old: Unknown, New: speed(down, up)})
	case !exact && (old.DownKbps+old.UpKbps == 0 || s.Offering.Switched()):
	case !moves.SameSpeed(old.DownKbps, down) || !moves.SameSpeed(old.UpKbps, up):
		list = append(list, Difference{Cause: Speed, Old: speed(old.DownKbps, old.UpKbps), New: speed(down, up)})
	}
	if was, is := address(old.Address), address(s.Address); was != is && (exact || was != "" && is != "") {
		list = append(list, Difference{Cause: Address, Old: was, New: is})
	}
	end := s.stops
	if s.EndsAt != 0 && (end == 0 || s.EndsAt < end) {
		end = s.EndsAt
	}
	if cause := s.endCause(old.EndsAt, end); exact && cause != "" {
		list = append(list, Difference{Cause: cause, Old: date(old.EndsAt), New: date(end)})
	}
	return list
}

// endCause compares two ends of service, where 0 is never.
func (s *Service) endCause(old, end int64) string {
	same := func(a, b int64) bool { return max(a-b, b-a) <= sameEnd }
	switch {
	case same(old, end), end == 0 && s.beyond != 0 && old > s.beyond:
		return ""
	case old == 0 && end == s.stops && s.Offering.Grandfathered && s.Offering.IntoDebt != "": // the old system's own rule
		return ""
	case old == 0 && end == s.stops:
		return StopsUnpaid
	case old == 0, end != 0 && end < old:
		return EndsEarlier
	case s.renews != 0 && same(old, s.renews):
		return Renews
	}
	return EndsLater
}

func speed(down, up int64) string {
	if down == 0 && up == 0 {
		return Unlimited
	}
	return fmt.Sprintf("%d/%d", down, up)
}

func address(text string) string {
	if ip, err := netip.ParseAddr(text); err == nil {
		return ip.Unmap().String()
	}
	return text
}

func date(at int64) string {
	if at == 0 {
		return Never
	}
	return time.Unix(at, 0).UTC().Format(time.RFC3339)
}
