//meridian:norace

package catalog

import (
	"fmt"
	"testing"
)

// By hand, in days from now. Each row: what is published, what is about to be, and which
// versions will not hold that were to.
func TestOvertaken(t *testing.T) {
	for _, c := range []struct {
		name       string
		old, fresh []term
		want       string
	}{
		{"one to come", []term{{1, -9, 0}, {2, 5, 0}}, []term{{from: 1}}, "2"},
		{"all that are to come", []term{{1, -9, 0}, {2, 5, 9}, {3, 9, 0}}, []term{{from: 1}}, "2 3"},
		{"only what comes after it", []term{{1, -9, 0}, {2, 5, 0}, {3, 9, 0}}, []term{{from: 7}}, "3"},
		{"one behind a sale of two days", []term{{1, -9, 0}, {2, 5, 0}, {3, 1, 3}}, []term{{from: 2}}, "2"},
		{"not one that a newer one had overtaken", []term{{1, 5, 0}, {2, 4, 0}}, []term{{from: 1}}, "2"},
		{"a sale that ends before", []term{{1, -9, 0}, {2, 5, 0}}, []term{{from: 1, until: 5}}, ""},
		{"a sale that ends after it began", []term{{1, -9, 0}, {2, 5, 0}}, []term{{from: 1, until: 6}}, ""},
		{"a sale of all its time", []term{{1, -9, 0}, {2, 5, 7}}, []term{{from: 1, until: 7}}, "2"},
		{"two drafts of a part each", []term{{1, -9, 0}, {2, 5, 7}}, []term{{from: 1, until: 6}, {from: 6}}, "2"},
		{"one that is published again", []term{{1, -9, 0}, {2, 5, 0}}, []term{{from: 1}, {from: 5}}, ""},
		{"what is in force ends, as it should", []term{{1, -9, 0}}, []term{{from: 1}}, ""},
	} {
		got := ""
		for _, x := range overtaken(c.old, c.fresh, 0) {
			got += fmt.Sprintf(" %d", x.version)
		}
		if c.want != "" {
			c.want = " " + c.want
		}
		if got != c.want {
			t.Errorf("%s: versions%s, want%s", c.name, got, c.want)
		}
	}
}
