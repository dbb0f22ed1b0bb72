package compat_test

import (
	"fmt"
	"strings"
	"testing"

	"meridian/internal/tests/compat"
)

func TestNewExportedNamesNeedAReason(t *testing.T) {
	const release = "p\n\tOpen: func()\n\tStats: type\np.Stats\n\t(is): struct\n\tName: field string\n"
	for _, c := range []struct{ name, added, listed, want string }{
		{"nothing", "", "", ""},
		{"a function", "p\n\tClose: func()\n", "", "p.Close is a new exported name"},
		{"a field", "p.Stats\n\tAge: field int\n", "", "p.Stats.Age is a new exported name"},
		{"a package", "q\n\tOpen: func()\n", "", "q.Open is a new exported name"},
		{"a property of a type", "p.Stats\n\t(comparable)\n", "", ""},
		{"a listed type", "p\n\tID: type\np.ID\n\tString: method() string\n", "p\n\tID: a response\n", ""},
		{"no reason", "p\n\tClose: func()\n", "p\n\tClose\n", "p.Close is a new exported name"},
		{"a released name in the list", "", "p\n\tOpen: it was new\n", "lists p.Open, which is released or gone"},
	} {
		baselines := compat.Baselines(folder(t, map[string]string{"v1/go.txt": release, "exported.txt": c.listed}))
		tree, err := compat.Parse(release + c.added)
		must(t, err)
		err = baselines.CheckAdditions(tree)
		if (err == nil) != (c.want == "") || !strings.Contains(fmt.Sprint(err), c.want) {
			t.Errorf("%s: got %v, want %q", c.name, err, c.want)
		}
	}
}
