package journal

import (
	"slices"
	"strings"
)

// IPv6 returns the IPv6 address and prefixes of a usage record's session, which a region writes from
// feature level 6 on. They stand in Ref, separated by spaces: a usage record has no other use for
// that field, so every version of the centre can read the entry.
func (e *Entry) IPv6() []string {
	if e.Usage == nil || e.Kind == KindNASTotals {
		return nil
	}
	addresses, _, _ := strings.Cut(e.Ref, circuitMark)
	return slices.DeleteFunc(strings.Fields(addresses), func(word string) bool { return strings.Contains(word, "=") })
}
