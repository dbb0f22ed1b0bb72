package uptime

import (
	"cmp"
	"slices"
	"strings"
)

// MaxPrefix is the most bytes of a prefix, which is also the most that a RADIUS attribute has.
const MaxPrefix = 253

// The names of a place, by which sessions can be grouped.
const (
	ByPort    = "port"
	ByCircuit = "circuit"
	ByRemote  = "remote" // the remote id, followed by the circuit id
)

const afterRemote = " / "

// Place is where a line is attached.
type Place struct {
	NAS     string `json:"nas,omitempty"`
	Port    string `json:"port,omitempty"`    // NAS-Port-Id, or else NAS-Port
	Circuit string `json:"circuit,omitempty"` // see Circuit
}

// Circuit joins the two ids of DHCP option 82 or of a PPPoE intermediate agent. It is empty if both are.
func Circuit(circuit, remote string) string {
	if circuit == "" && remote == "" {
		return ""
	}
	return cmp.Or(remote, "-") + afterRemote + cmp.Or(circuit, "-")
}

// Name returns one of the place's names, or "" if it has no such name.
func (p Place) Name(by string) string {
	remote, circuit, _ := strings.Cut(p.Circuit, afterRemote)
	switch {
	case by == ByPort:
		return p.Port
	case by == ByCircuit && circuit != "-":
		return circuit
	case by == ByRemote && remote != "-":
		return p.Circuit
	}
	return ""
}

// Under reports whether any of the place's names has a prefix.
func (p Place) Under(prefix string) bool {
	return HasPrefix(p.Port, prefix) || HasPrefix(p.Name(ByCircuit), prefix) || HasPrefix(p.Name(ByRemote), prefix)
}

// HasPrefix is strings.HasPrefix, except that it divides no number: olt-1 is not a prefix of olt-12. A binary id can be
// divided anywhere.
func HasPrefix(name, prefix string) bool {
	rest, ok := strings.CutPrefix(name, prefix)
	if !ok || rest == "" || prefix == "" {
		return ok
	}
	binary := strings.HasPrefix(prefix[strings.LastIndexByte(prefix, ' ')+1:], "0x")
	return binary || !isDigit(prefix[len(prefix)-1]) || !isDigit(rest[0])
}

func isDigit(c byte) bool { return c >= '0' && c <= '9' }

// Group is the sessions whose names have a prefix.
type Group struct {
	Prefix   string `json:"prefix"`
	Sessions int    `json:"sessions"`
}

// Groups divides the names that have a prefix at the first word in which they differ. The largest group comes first.
func Groups(names []string, prefix string) []Group {
	counts := map[string]int{}
	for _, name := range names {
		if name != "" && HasPrefix(name, prefix) {
			counts[withNextWord(name, len(prefix))]++
		}
	}
	groups := make([]Group, 0, len(counts))
	for longer, n := range counts {
		groups = append(groups, Group{longer, n})
	}
	if len(groups) == 1 && groups[0].Prefix != prefix {
		return Groups(names, groups[0].Prefix)
	}
	slices.SortFunc(groups, func(a, b Group) int { return cmp.Or(b.Sessions-a.Sessions, cmp.Compare(a.Prefix, b.Prefix)) })
	return groups
}

// withNextWord cuts a name at the end of the first word after a position.
func withNextWord(name string, after int) string {
	const separators = " /:.#;"
	rest := strings.TrimLeft(name[after:], separators)
	if end := strings.IndexAny(rest, separators); end >= 0 {
		return name[:len(name)-len(rest)+end]
	}
	return name
}
