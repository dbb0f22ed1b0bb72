// Package pool describes the address pools of a region, and does their arithmetic. The centre validates pools, and the
// region's state machine gives out their addresses.
package pool

import (
	"encoding/binary"
	"fmt"
	"math/bits"
	"net/netip"
	"strings"

	"meridian/internal/pure/feed"
)

// Kind is the kind of the setting that holds a Pool. Its key is the pool's name.
const Kind feed.SettingKind = "pool"

// Query asks a region for a list of Use. It has no subject.
const Query = "pools"

// HolderQuery asks a region for the Holder of the address that is its subject. Without one the response is empty.
const HolderQuery = "pool-holder"

// Holder is the subscription to which a pool gave an address last, if it has no open session.
type Holder struct {
	Subscription string `json:"subscription"`
	Account      string `json:"account"`
	Network      string `json:"network"`
	// Since is the time of the login in Unix seconds. If a session followed, it is before that session's end.
	Since int64 `json:"since"`
	// Epoch and Seq are the region's newest ledger entry.
	Epoch int64 `json:"epoch"`
	Seq   int64 `json:"seq"`
}

// Limits of a pool.
const (
	MaxSize   = 1 << 20 // addresses or prefixes of one family; of a larger IPv6 range, the first are used
	MaxRanges = 64      // of IPv4
)

// Family is what a pool gives out. A login gets one of each family that its pool has.
type Family int

// Families.
const (
	IPv4      Family = iota // Framed-IP-Address
	IPv6                    // Framed-IPv6-Prefix, a /64
	Delegated               // Delegated-IPv6-Prefix
	Families  = 3
)

// String is the name of the family's field in a Pool.
func (f Family) String() string { return [...]string{"ipv4", "ipv6", "delegated"}[f] }

// Pool is a set of addresses and the logins that get them.
type Pool struct {
	Serves          string   `doc:"The pool name in the offerings that it serves. Empty: the offerings that name no pool." json:"serves,omitempty" maxLength:"253"`
	NAS             []string `doc:"The NAS that it serves. Empty: every NAS without a pool of its own." json:"nas,omitempty" maxItems:"1000"`
	IPv4            []string `doc:"Networks (100.64.0.0/16) or ranges (100.64.0.10-100.64.0.99)." json:"ipv4,omitempty" maxItems:"64"`
	IPv6            string   `doc:"A network that is cut into /64 prefixes for the links." json:"ipv6,omitempty" maxLength:"64"`
	Delegated       string   `doc:"A network that is cut into delegated prefixes." json:"delegated,omitempty" maxLength:"64"`
	DelegatedLength int      `doc:"The length of a delegated prefix. The default is 56." json:"delegated_length,omitempty" maximum:"64" minimum:"32"`
	Static          bool     `doc:"A service keeps its addresses until it is terminated. Otherwise others may get them while it is offline." json:"static,omitempty"`
	AlarmPercent    int      `doc:"The use at which an alarm is raised. The default is 90." json:"alarm_percent,omitempty" maximum:"100" minimum:"1"`
}

// Defaults of a Pool.
const (
	DefaultDelegatedLength = 56
	DefaultAlarmPercent    = 90
)

// Use is how full one family of a pool is.
type Use struct {
	Pool   string `json:"pool"`
	Family string `enum:"ipv4,ipv6,delegated" json:"family"`
	Size   int    `json:"size"`
	Used   int    `doc:"Those that no other subscriber can get now." json:"used"`
	Alarm  bool   `doc:"The pool's alarm level is reached." json:"alarm"`
}

// Fault says what is wrong with a field of a Pool.
type Fault struct{ Field, Value, Message, Remedy string }

// Error implements error.
func (f *Fault) Error() string {
	return fmt.Sprintf("%s %q: %s: %s", f.Field, f.Value, f.Message, f.Remedy)
}

// Range is a run of prefixes of one length. An IPv4 address is a /32.
type Range struct {
	first  uint64 // an IPv4 address, or the upper half of an IPv6 one
	length int
	size   int
	v4     bool
}

func (r Range) shift() int {
	if r.v4 {
		return 0
	}
	return 64 - r.length
}

func (r Range) last() uint64 { return r.first + uint64(r.size)<<r.shift() - 1 }

func number(a netip.Addr) uint64 {
	b := a.As16()
	if a.Is4() {
		return uint64(binary.BigEndian.Uint32(b[12:]))
	}
	return binary.BigEndian.Uint64(b[:8])
}

// Space is the ranges of one family, in the order in which they are given out.
type Space []Range

// Size counts the prefixes.
func (s Space) Size() (n int) {
	for _, r := range s {
		n += r.size
	}
	return n
}

// At returns the i-th prefix, or an invalid one if there are fewer.
func (s Space) At(i int) netip.Prefix {
	for _, r := range s {
		if i >= r.size {
			i -= r.size
			continue
		}
		var b [16]byte
		binary.BigEndian.PutUint64(b[:], r.first+uint64(i)<<r.shift())
		if r.v4 {
			return netip.PrefixFrom(netip.AddrFrom4([4]byte(b[4:8])), r.length)
		}
		return netip.PrefixFrom(netip.AddrFrom16(b), r.length)
	}
	return netip.Prefix{}
}

// Has reports whether p is one of the prefixes.
func (s Space) Has(p netip.Prefix) bool {
	if len(s) == 0 || p.Bits() != s[0].length || p != p.Masked() {
		return false
	}
	n := number(p.Addr())
	for _, r := range s {
		if r.v4 == p.Addr().Is4() && r.first <= n && n <= r.last() {
			return true
		}
	}
	return false
}

// Around returns the prefix of the space that contains an address.
func (s Space) Around(ip netip.Addr) (p netip.Prefix, found bool) {
	if len(s) == 0 {
		return p, false
	}
	p, err := ip.Prefix(s[0].length)
	return p, err == nil && s.Has(p)
}

// Overlaps reports whether two spaces have an address in common.
func (s Space) Overlaps(other Space) bool {
	for _, a := range s {
		for _, b := range other {
			if a.v4 == b.v4 && a.first <= b.last() && b.first <= a.last() {
				return true
			}
		}
	}
	return false
}

// Spaces parses the pool's ranges. Its error is a *Fault.
func (p *Pool) Spaces() (out [Families]Space, err error) {
	if len(p.IPv4) > MaxRanges {
		return out, &Fault{"ipv4", "", "there are too many ranges", fmt.Sprintf("give at most %d", MaxRanges)}
	}
	for _, text := range p.IPv4 {
		r, ok := parseIPv4(text)
		switch {
		case !ok:
			return out, &Fault{"ipv4", text, "this is not an IPv4 network or range", "write it as 100.64.0.0/16 or 100.64.0.10-100.64.0.99"}
		case out[IPv4].Overlaps(Space{r}):
			return out, &Fault{"ipv4", text, "it overlaps another range of the pool", "list each address once"}
		case out[IPv4].Size()+r.size > MaxSize:
			return out, &Fault{"ipv4", text, "the pool is too large", fmt.Sprintf("give a pool at most %d addresses", MaxSize)}
		}
		out[IPv4] = append(out[IPv4], r)
	}
	if out[IPv6], err = parseIPv6(IPv6, p.IPv6, 64); err != nil {
		return out, err
	}
	if out[Delegated], err = parseIPv6(Delegated, p.Delegated, p.delegatedLength()); err != nil {
		return out, err
	}
	switch {
	case out[IPv6].Overlaps(out[Delegated]):
		return out, &Fault{"delegated", p.Delegated, "it overlaps the network of the links", "use two separate networks"}
	case len(out[IPv4])+len(out[IPv6])+len(out[Delegated]) == 0:
		return out, &Fault{"ipv4", "", "the pool has no addresses", "give IPv4 ranges, an IPv6 network or a network to delegate"}
	}
	return out, nil
}

func (p *Pool) delegatedLength() int {
	if p.DelegatedLength == 0 {
		return DefaultDelegatedLength
	}
	return p.DelegatedLength
}

// parseIPv4 leaves out the first and last address of a network, unless it has only those.
func parseIPv4(text string) (Range, bool) {
	var first, last uint64
	if from, to, ok := strings.Cut(text, "-"); ok {
		a, errA := netip.ParseAddr(strings.TrimSpace(from))
		b, errB := netip.ParseAddr(strings.TrimSpace(to))
		if errA != nil || errB != nil || !a.Is4() || !b.Is4() || b.Less(a) {
			return Range{}, false
		}
		first, last = number(a), number(b)
	} else {
		p, err := netip.ParsePrefix(text)
		if err != nil || !p.Addr().Is4() || p != p.Masked() {
			return Range{}, false
		}
		first = number(p.Addr())
		if last = first + 1<<(32-p.Bits()) - 1; p.Bits() < 31 {
			first, last = first+1, last-1
		}
	}
	const multicast = 224 << 24 // RADIUS gives the last two addresses a meaning of their own
	return Range{first: first, length: 32, size: int(min(last-first+1, MaxSize+1)), v4: true}, first > 0 && last < multicast
}

func parseIPv6(f Family, text string, length int) (Space, error) {
	if text == "" {
		return nil, nil
	}
	p, err := netip.ParsePrefix(text)
	switch {
	case length < 32 || length > 64:
		return nil, &Fault{"delegated_length", fmt.Sprint(length), "this length is not supported", "use 32 to 64; 56 and 48 are usual"}
	case err != nil || !p.Addr().Is6() || p.Addr().Is4In6() || p != p.Masked():
		return nil, &Fault{f.String(), text, "this is not an IPv6 network", "write it as 2001:db8:100::/40"}
	case p.Bits() > length:
		return nil, &Fault{f.String(), text, fmt.Sprintf("it is smaller than one /%d", length), "give a larger network"}
	}
	return Space{{first: number(p.Addr()), length: length, size: 1 << min(length-p.Bits(), bits.TrailingZeros(MaxSize))}}, nil
}

// Addresses are what one login is given, by family. Those that it is not given are invalid.
type Addresses [Families]netip.Prefix

// String joins the addresses with commas, for the result of a command.
func (a *Addresses) String() string {
	b := make([]byte, 0, 80)
	for i, p := range a {
		if i > 0 {
			b = append(b, ',')
		}
		if p.IsValid() {
			b = p.AppendTo(b)
		}
	}
	return string(b)
}

// ParseAddresses reads what Addresses.String wrote.
func ParseAddresses(text string) (a Addresses) {
	for i := range a {
		var part string
		if part, text, _ = strings.Cut(text, ","); part != "" {
			a[i], _ = netip.ParsePrefix(part) // an invalid one is not given
		}
	}
	return a
}
