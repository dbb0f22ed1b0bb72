// Package oldreply reads the RADIUS attributes that an old system sends, and turns them into Meridian's extra attributes.
package oldreply

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
)

// Pair is one attribute of a reply.
type Pair struct{ Name, Value string }

// Key is the attribute's name in lower case.
func (p Pair) Key() string { return strings.ToLower(p.Name) }

// String writes the pair as a line that Parse reads.
func (p Pair) String() string { return p.Name + " = " + strconv.Quote(p.Value) }

// Parse reads lines of the form Name = value. The value may be in quotes, and the operator may be := or +=.
func Parse(text string) (pairs []Pair) {
	for line := range strings.Lines(text) {
		name, value, _ := strings.Cut(line, "=")
		p := Pair{strings.Trim(name, " \t\r\n+:"), strings.TrimSpace(value)}
		if plain, err := strconv.Unquote(p.Value); err == nil {
			p.Value = plain
		}
		if p.Name != "" {
			pairs = append(pairs, p)
		}
	}
	return pairs
}

// Format reverses Parse.
func Format(pairs []Pair) string {
	lines := make([]string, len(pairs))
	for i, p := range pairs {
		lines[i] = p.String()
	}
	return strings.Join(lines, "\n")
}

var (
	shaping = regexp.MustCompile(`filter-id|avpair|av-pair|address-list|mikrotik-group|mark-id|rate|speed|bandwidth|qos|` +
		`policy|sla-prof|mpd-limit|service-(info|activate|name)|account-info`)
	personal = regexp.MustCompile(`route|prefix|netmask|interface-id|ipv6-address|ip-address`)
	secret   = regexp.MustCompile(`password|secret|psk|key|^attr-`)
)

// MayShape reports whether a NAS may choose a speed by the attribute.
func (p Pair) MayShape() bool { return shaping.MatchString(p.Key()) }

// IsPersonal reports whether the attribute belongs to one subscriber, and never to a plan.
func (p Pair) IsPersonal() bool {
	return personal.MatchString(strings.ToLower(p.String())) || p.Masked() != p
}

// Masked hides a value that may be secret, which includes that of an attribute without a name.
func (p Pair) Masked() Pair {
	if secret.MatchString(p.Key()) {
		p.Value = "•••"
	}
	return p
}

// Vendor returns the NAS profile whose speed attribute this is, or whose vendor defines it, or "".
func (p Pair) Vendor() string {
	prefix, _, _ := strings.Cut(p.Key(), "-")
	switch prefix {
	case "mikrotik", "cisco", "huawei":
		return prefix
	case "erx", "unisphere":
		return "juniper"
	case "alc":
		return "nokia"
	case "wispr", "chillispot", "coovachilli":
		return "generic"
	}
	return ""
}

// template reports false for a value that the old server computed, or that cannot be read.
func (p Pair) template() (Pair, bool) {
	if strings.Contains(p.Value, "%{") || strings.HasPrefix(p.Value, "`") {
		return p, false
	}
	if p.Key() == RateLimit {
		var ok bool
		p.Value, ok = rateTemplate(p.Value)
		return p, ok
	}
	p.Value = strings.ReplaceAll(p.Value, "{", "{{")
	return p, true
}

// Templates returns the reply of a login with a speed as extra attributes. A speed becomes a placeholder, and a burst a
// share of it, so that a change of plan or a slowdown for debt still has its effect.
func Templates(reply string, downKbps, upKbps int64) (list []Pair) {
	for _, p := range Parse(reply) {
		if t, ok := p.speedTemplate(downKbps*1000, upKbps*1000); ok {
			list = append(list, t)
		} else if t, ok := p.template(); ok {
			list = append(list, t)
		}
	}
	return list
}

// Lines writes templates as a list of extra attributes. A repeated attribute is sent beside the first.
func Lines(templates []Pair) []string {
	lines, seen := make([]string, len(templates)), map[string]bool{}
	for i, p := range templates {
		lines[i] = p.String()
		if seen[p.Key()] {
			lines[i] = fmt.Sprintf("%s += %q", p.Name, p.Value)
		}
		seen[p.Key()] = true
	}
	return lines
}
