package cgnat

import (
	"encoding/binary"
	"fmt"
	"net/netip"
	"strconv"
	"strings"
	"time"

	"meridian/central/base/fault"
	"meridian/central/office/platform/projection/natlog"
)

const (
	allPorts         = 1 << 16
	defaultFirstPort = 1024
)

// NATRuleName names a rule.
type NATRuleName struct {
	Region string `flag:",required" help:"the region's {name}" json:"region" minLength:"1"`
	Name   string `flag:",required" help:"the rule's {name}" json:"name" pattern:"^[A-Za-z0-9][A-Za-z0-9._-]{0,63}$" patternDescription:"up to 64 letters, digits, dots, hyphens and underscores"`
}

// NATRule gives each private address, in order, the next ports of the public addresses.
type NATRule struct {
	NATRuleName
	NAS       string     `doc:"The NAS that gives out the private addresses. Without it, any of the region." help:"the {id} of the NAS that gives out the private addresses (default: any of the region)" json:"nas,omitempty" maxLength:"200"`
	Private   string     `doc:"An IPv4 network, whose first and last addresses count too, or a range such as 100.64.0.1-100.64.0.126." flag:",required" help:"the private {addresses}: a network or a range" json:"private" maxLength:"64"`
	Public    string     `doc:"An IPv4 address, network or range." flag:",required" help:"the public {addresses}: an address, a network or a range" json:"public" maxLength:"64"`
	FirstPort int        `doc:"The default is 1024." help:"the first {port} that is given out (default: 1024)" json:"first_port,omitempty" maximum:"65535" minimum:"0"`
	Ports     int        `doc:"How many ports each private address has." flag:",required" help:"{number} of ports for each private address" json:"ports" maximum:"65535" minimum:"1"`
	SharedBy  int        `doc:"How many private addresses share a public one. The default is as many as fit." help:"{number} of private addresses for each public one (default: as many as fit)" json:"shared_by,omitempty" maximum:"65535" minimum:"0"`
	From      *time.Time `doc:"Since when the device has translated so. The default is now." json:"from,omitempty"`
	Until     *time.Time `doc:"Absent while the rule is in use." json:"until,omitempty"`
}

// addresses is a range of IPv4 addresses as numbers.
type addresses struct{ first, count int64 }

func number(ip netip.Addr) int64 { return int64(binary.BigEndian.Uint32(ip.AsSlice())) }

func (a addresses) at(i int64) string {
	return netip.AddrFrom4([4]byte(binary.BigEndian.AppendUint32(nil, uint32(a.first+i)))).String() //nolint:gosec // within the range
}

// parseAddresses reads an address, a network or a range. The count is 0 for any other text.
func parseAddresses(text string) addresses {
	if p, err := netip.ParsePrefix(text); err == nil && p.Addr().Is4() && p == p.Masked() {
		return addresses{number(p.Addr()), 1 << (32 - p.Bits())}
	}
	from, to, isRange := strings.Cut(text, "-")
	if !isRange {
		to = from
	}
	first, _ := netip.ParseAddr(strings.TrimSpace(from))
	last, _ := netip.ParseAddr(strings.TrimSpace(to))
	if !first.Is4() || !last.Is4() || last.Less(first) {
		return addresses{}
	}
	return addresses{number(first), number(last) - number(first) + 1}
}

// complete fills in the defaults and validates the rule.
func (r *NATRule) complete(now time.Time) error {
	var c fault.Collector
	r.Private, r.Public = strings.TrimSpace(r.Private), strings.TrimSpace(r.Public)
	private, public := parseAddresses(r.Private), parseAddresses(r.Public)
	const notAddresses = "this is not an IPv4 address, network or range"
	c.Need(private.count > 0, "private", r.Private, notAddresses, "write it as 100.64.0.0/25 or 100.64.0.1-100.64.0.126")
	c.Need(public.count > 0, "public", r.Public, notAddresses, "write it as 203.0.113.5 or 203.0.113.0/28")
	if r.FirstPort == 0 {
		r.FirstPort = defaultFirstPort
	}
	fit := (allPorts - r.FirstPort) / max(r.Ports, 1)
	c.Need(r.Ports > 0 && fit > 0, "ports", strconv.Itoa(r.Ports), "so many ports do not fit after the first port", "give fewer ports, or a lower first port")
	if r.SharedBy == 0 {
		r.SharedBy = fit
	}
	c.Need(r.SharedBy <= fit, "shared_by", strconv.Itoa(r.SharedBy),
		fmt.Sprintf("a public address has ports for %d private ones", fit), "give a lower number, or fewer ports")
	if r.From == nil {
		r.From = &now
	}
	r.From = new(r.From.Truncate(time.Second).UTC())
	c.Need(r.From.Unix() > 0 && r.From.Year() < 9999, "from", r.From.Format(time.RFC3339), "the time is out of range", "check the year")
	if r.Until != nil {
		r.Until = new(r.Until.Truncate(time.Second).UTC())
		c.Need(r.Until.After(*r.From) && r.Until.Year() < 9999, "until", r.Until.Format(time.RFC3339), "the end must be after the rule's start",
			"give a later time, or remove a rule that was never used")
	}
	if err := c.Err(); err != nil {
		return err
	}
	if need := r.used().count; need > public.count {
		return fault.Bad("public", r.Public, fmt.Sprintf("the private addresses need %d public ones", need), "give more public addresses, or fewer ports")
	}
	return nil
}

// used returns the public addresses that have a private one.
func (r *NATRule) used() addresses {
	shared := int64(r.SharedBy)
	return addresses{parseAddresses(r.Public).first, (parseAddresses(r.Private).count + shared - 1) / shared}
}

// clashes reports whether two rules give out the same port at the same time.
func (r *NATRule) clashes(o *NATRule) bool {
	before := func(a, b *NATRule) bool {
		ports := int64(a.Ports) * min(int64(a.SharedBy), parseAddresses(a.Private).count)
		return a.Until != nil && !a.Until.After(*b.From) || a.used().first+a.used().count <= b.used().first || int64(a.FirstPort)+ports <= int64(b.FirstPort)
	}
	return !before(r, o) && !before(o, r)
}

// Translate returns the private address of a port, or those of all ports if it is 0.
func (r *NATRule) Translate(ip netip.Addr, port int, at time.Time) (out []NATTranslation) {
	if !ip.Is4() || at.Before(r.From.Add(-natlog.Margin)) || r.Until != nil && at.After(r.Until.Add(natlog.Margin)) {
		return nil
	}
	private, before := parseAddresses(r.Private), (number(ip)-r.used().first)*int64(r.SharedBy)
	for i := 0; i < r.SharedBy && before >= 0 && before+int64(i) < private.count; i++ {
		first := r.FirstPort + i*r.Ports
		if port != 0 && (port < first || port >= first+r.Ports) {
			continue
		}
		t := NATTranslation{Source: ByRule, Region: r.Region, Rule: r.Name, NAS: r.NAS, Private: private.at(before + int64(i)),
			FirstPort: first, LastPort: first + r.Ports - 1, From: r.From, To: r.Until}
		t.DoubtIf(Near(at, *r.From) || r.Until != nil && Near(at, *r.Until), NearBoundary)
		out = append(out, t)
	}
	return out
}
