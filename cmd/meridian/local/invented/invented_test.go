//meridian:norace

package invented_test

import (
	"testing"

	"meridian/cmd/meridian/local/invented"
)

func TestPeopleDiffer(t *testing.T) {
	seen := map[string]int{}
	once := func(n int, text string) {
		if other, ok := seen[text]; ok {
			t.Errorf("persons %d and %d share %q", other, n, text)
		}
		seen[text] = n
	}
	for n := range 798 {
		p := invented.Nth(n)
		once(n, p.Name)
		once(n, p.Phone)
		if n < 100 { // the demo makes logins of these
			once(n, p.Latin)
		}
	}
}
