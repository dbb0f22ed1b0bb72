//meridian:norace

package entities

import (
	"strings"
	"testing"
	"time"
)

// Two series that give the same number must have been refused.
func FuzzSeriesThatCollideAreFound(f *testing.F) {
	f.Add("INV-{year}-", "INV-2027-", uint32(5), uint8(6))
	f.Add("A", "a1", uint32(15), uint8(1))
	f.Add("{year}", "", uint32(1), uint8(3))
	f.Add("X{year}", "X20", uint32(27001), uint8(2))
	f.Fuzz(func(t *testing.T, a, b string, seq uint32, digits uint8) {
		first, second := NumberSeries{Prefix: a, First: 1, Digits: int(digits%12) + 1}, NumberSeries{Prefix: b, First: 1}
		if first.validate() != nil || second.validate() != nil {
			return
		}
		date := time.Date(2027, time.March, 1, 0, 0, 0, 0, time.UTC)
		rest, found := strings.CutPrefix(strings.ToUpper(first.Format(int64(seq), date)), strings.ToUpper(strings.ReplaceAll(b, yearMark, "2027")))
		if found && rest != "" && isDigits(rest, len(rest)) && !mayCollide(a, b) {
			t.Errorf("%q and %q both give %s", a, b, first.Format(int64(seq), date))
		}
	})
}
